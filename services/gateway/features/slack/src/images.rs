//! Fetches the external images in a bot's message or view.
//!
//! Must hold: no reader's browser contacts those servers. The gateway fetches only URLs from messages and views
//! that the reader can see, through the guard, and returns only pixels that it has encoded itself.

use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use content::media_type;
use quick_cache::Weighter;
use quick_cache::sync::Cache;
use tokio::time::Instant;

use super::actor::Actor;
use super::views::OpenView;
use super::{Slack, actions, objects};
use crate::limits::{
    IMAGE_FETCHES_MAX, IMAGE_FETCHES_PER_USER_MAX, IMAGE_RETRY_AFTER, IMAGES_CACHED_BYTES_MAX,
};
use frames::ErrorCode::NotFound;
use frames::ids::{Seq, UserId};
use gateway_blocks::Layout;
use gateway_core::errors::Error;
use gateway_core::limits::shares::Shares;
use gateway_shared::api::extract::{Caller, READ, path_id};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::fetch::{Content, fetch};
use gateway_shared::files::download;
use gateway_shared::limits::LINK_TIMEOUT;
use gateway_shared::rooms::room_id;
use images::conversion::Purpose;

/// How many pictures the cache is laid out for. It can have more.
const IMAGES_EXPECTED: usize = 200;

pub fn routes() -> Routes<Slack> {
    api_routes! {
        tag "rooms";
        get "/api/v1/rooms/{room}/messages/{seq}/images/{id}" => image,
            "getRoomMessageImage", "Get an image from a bot message's blocks",
            |op| op.path_text("id", ANY_TEXT)
                .responds(200, "The image, at most 800 × 800 pixels", &["image/png", "image/jpeg"])
                .responds(304, "Not modified: `If-None-Match` matches", &[])
                .fails(&[NotMember]);
        get "/api/v1/views/{id}/images/{image}" => view_image,
            "getViewImage", "Get an image from a modal or Home tab",
            |op| op.path_text("image", ANY_TEXT)
                .responds(200, "The image, at most 800 × 800 pixels", &["image/png", "image/jpeg"])
                .responds(304, "Not modified: `If-None-Match` matches", &[]);
    }
}

/// The picture, or when it could not be fetched.
type Fetched = Result<Bytes, Instant>;

#[derive(Clone)]
struct Size;

impl Weighter<String, Fetched> for Size {
    fn weight(&self, _: &String, fetched: &Fetched) -> u64 {
        fetched.as_ref().map_or(0, Bytes::len) as u64 + 200
    }
}

pub(super) struct Images {
    /// By their tags.
    cache: Cache<String, Fetched, Size>,
    fetches: Shares,
}

impl Default for Images {
    fn default() -> Self {
        Self {
            cache: Cache::with_weighter(IMAGES_EXPECTED, IMAGES_CACHED_BYTES_MAX, Size),
            fetches: Shares::new(IMAGE_FETCHES_MAX, IMAGE_FETCHES_PER_USER_MAX),
        }
    }
}

async fn image(
    State(slack): State<Slack>,
    Caller(caller): Caller<READ>,
    Path((room, seq, id)): Path<(String, String, String)>,
    headers: HeaderMap,
) -> Result<Response, Error> {
    let (room, seq) = (room_id(&room)?, Seq(path_id(&seq, "message")?));
    let found = actions::read(&Actor::new(&slack, &caller.user), room, seq).await?;
    let (_, message) = objects::parts(&found).ok_or_else(|| Error::no_such("message"))?;
    let mut images = Layout::of(&message.blocks).images.into_iter();
    let image = images
        .find(|image| image.id == id)
        .ok_or_else(|| Error::no_such("image"))?;
    // Another message, or an edit, may mean a newer picture at the same address.
    let edit = message.state.as_ref().map_or(0, |state| state.edited_seq);
    let tag = format!("\"{room}-{seq}-{edit}-{id}\"");
    respond(&slack, caller.user.id, &headers, tag, &image.url).await
}

async fn view_image(
    State(slack): State<Slack>,
    Caller(caller): Caller<READ>,
    Path((view, id)): Path<(String, String)>,
    headers: HeaderMap,
) -> Result<Response, Error> {
    let open = OpenView::find(&slack, &caller.user, &view).await?;
    let image = open.layout.images.iter().find(|image| image.id == id);
    let image = image.ok_or_else(|| Error::no_such("image"))?;
    let tag = format!("\"view-{}-{}-{id}\"", open.view.id, open.view.hash);
    respond(&slack, caller.user.id, &headers, tag, &image.url).await
}

async fn respond(
    slack: &Slack,
    user: UserId,
    headers: &HeaderMap,
    tag: String,
    url: &str,
) -> Result<Response, Error> {
    let (mut response, media_type) = match download::is_known(headers, &tag) {
        true => (StatusCode::NOT_MODIFIED.into_response(), "image/png"),
        false => {
            let content = slack.cached_image(user, &tag, url).await?;
            let media_type = media_type::of(&content);
            (content.into_response(), media_type)
        }
    };
    download::describe(response.headers_mut(), media_type, "picture", true, tag);
    Ok(response)
}

impl Slack {
    async fn cached_image(&self, user: UserId, tag: &String, url: &str) -> Result<Bytes, Error> {
        let Images { cache, fetches } = &self.images;
        let fetched = match cache.get(tag) {
            Some(Ok(content)) => Ok(content),
            Some(Err(at)) if at.elapsed() < IMAGE_RETRY_AFTER => Err(at),
            known => {
                if known.is_some() {
                    cache.remove(tag);
                }
                let _turn = fetches.acquire(user).await;
                cache
                    .get_or_insert_async(tag, self.fetch_image(user, url))
                    .await?
            }
        };
        fetched.map_err(|_| {
            Error::new(
                NotFound,
                "the image cannot be fetched or is larger than 1 MB",
            )
        })
    }

    async fn fetch_image(&self, user: UserId, url: &str) -> Result<Fetched, Error> {
        let (Some(outgoing), Ok(url)) = (&self.outgoing, url.parse()) else {
            return Ok(Err(Instant::now()));
        };
        let fetched = fetch(outgoing, url, Instant::now() + LINK_TIMEOUT).await;
        let fetched = fetched.inspect_err(
            |error| tracing::info!(%error, "cannot fetch an image for a bot's message"),
        );
        let Ok(Content::Picture(content)) = fetched.map(|fetched| fetched.content) else {
            return Ok(Err(Instant::now()));
        };
        match self.files.convert(user, Purpose::Link, content).await {
            Ok(picture) => Ok(Ok(picture.content.into())),
            Err(error) if error.is_temporary() => Err(error),
            Err(_) => Ok(Err(Instant::now())),
        }
    }
}
