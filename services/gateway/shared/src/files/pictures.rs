//! Pictures that the chat itself stores: those of profiles, of custom emoji and of links.
//!
//! Must hold: only the process of previews decodes them, and what is stored is an upload that expires
//! unless a command gives it a place.

use axum::body::{Body, HttpBody as _};
use bytes::{Bytes, BytesMut};
use futures_util::{StreamExt as _, stream};
use proto::Reason;
use tokio::time::timeout;

use super::metadata::Metadata;
use super::preview::run_process;
use super::upload::{Position, receive};
use super::{Files, media_type, records};
use crate::limits::PICTURE_BODY_TIMEOUT;
use frames::ErrorCode;
use frames::ids::{FileId, UserId};
use gateway_core::errors::Error;
use images::conversion;
use images::conversion::{Picture, Purpose};

impl Files {
    /// Stores the picture in the body of a request as an upload of the user.
    pub async fn receive_picture(
        &self,
        user: UserId,
        purpose: Purpose,
        body: Body,
    ) -> Result<FileId, Error> {
        if body.size_hint().lower() > purpose.bytes_max() as u64 {
            return Err(too_large(purpose));
        }
        // The permit bounds the pictures that are in memory. Storing the result takes another one.
        let permit = self.begin_upload(user).await?;
        let content = timeout(PICTURE_BODY_TIMEOUT, read(purpose, body)).await;
        let content = content.map_err(|_| Error::bad_request("the image upload timed out"))??;
        let picture = self.convert(user, purpose, content).await?;
        drop(permit);
        self.store_picture(user, picture).await
    }

    /// Decodes a picture, and makes of it what the purpose needs.
    pub async fn convert(
        &self,
        user: UserId,
        purpose: Purpose,
        content: Bytes,
    ) -> Result<Picture, Error> {
        let (formats, names) = purpose.formats();
        let unreadable =
            || Error::bad_request(format!("the body must be a complete image: {names}"));
        if !formats.contains(&media_type::of(&content)) {
            return Err(unreadable());
        }
        let _turn = self.previews.turn.acquire(user).await;
        let content = stream::iter([Ok(content)]).boxed();
        let (output, status) = run_process(Some(purpose), content).await?;
        if status.code() == Some(conversion::TOO_MANY_PIXELS.into()) {
            let message = format!("the image can be at most {}", purpose.pixel_limit());
            return Err(Error::new(ErrorCode::TooLarge, message).because(Reason::IMAGE_TOO_LARGE));
        }
        let picture = Picture::from_output(&output).filter(|_| status.success());
        let picture = picture.filter(|one| formats.contains(&media_type::of(&one.content)));
        picture.ok_or_else(unreadable)
    }

    /// Stores a converted picture as an upload of the user.
    pub async fn store_picture(&self, user: UserId, picture: Picture) -> Result<FileId, Error> {
        let extension = media_type::of(&picture.content).trim_start_matches("image/");
        let metadata = Metadata {
            name: format!("picture.{extension}"),
            width: picture.width,
            height: picture.height,
            ..Metadata::default()
        };
        let size = picture.content.len() as u64;
        let file = records::create(self, user, size, metadata).await?;
        let position = Position {
            user,
            file,
            offset: 0,
            size,
        };
        if let Err(error) = receive(self.clone(), position, picture.content.into()).await {
            self.discard_upload(user, file).await;
            return Err(error);
        }
        Ok(file)
    }

    /// Deletes a file unless a command has given it a place.
    pub async fn discard_upload(&self, user: UserId, file: FileId) {
        if let Err(error) = records::delete(self, user, file).await {
            tracing::debug!(%file, %error, "cannot delete an unused image; it expires in a day");
        }
    }
}

async fn read(purpose: Purpose, body: Body) -> Result<Bytes, Error> {
    let (mut content, mut pieces) = (BytesMut::new(), body.into_data_stream());
    while let Some(piece) = pieces.next().await {
        let piece = piece.map_err(|_| Error::bad_request("the request body ended early"))?;
        if content.len() + piece.len() > purpose.bytes_max() {
            return Err(too_large(purpose));
        }
        content.extend_from_slice(&piece);
    }
    Ok(content.freeze())
}

fn too_large(purpose: Purpose) -> Error {
    let limit = match purpose.bytes_max() >> 10 {
        kib @ ..1024 => format!("{kib} KiB"),
        kib => format!("{} MiB", kib >> 10),
    };
    let message = format!("the image can be at most {limit}");
    Error::new(ErrorCode::TooLarge, message).because(Reason::IMAGE_TOO_LARGE)
}
