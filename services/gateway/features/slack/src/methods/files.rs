//! `files.*`: creates, shares, lists, describes and deletes files. `upload.rs` receives the content at an upload URL.

use content::payload::text;
use proto::limits::{BOT_PAGE_MAX, FILES_PER_MESSAGE_MAX};
use proto::v1::list_shared_files_request::Type;
use proto::v1::{
    DeleteFile, DeleteMessage, File, GetFileResponse, ListSharedFilesRequest, PostMessage, command,
};
use serde_json::{Value, json};

use super::upload::UploadUrl;
use super::{Answer, Call};
use crate::actor::retrying;
use crate::draft::{Content, Draft};
use crate::failure::{Failure, NO_CHANNEL};
use crate::ids;
use crate::ids::{Channel, TEAM};
use crate::limits::{FILE_COUNT_DEFAULT, SHARED_FILES_MAX};
use crate::{objects, warnings};
use frames::ids::FileId;
use gateway_shared::files::metadata::Metadata;
use gateway_shared::files::records::{create, find, received};
use gateway_shared::files::upload::{Position, receive};

pub(super) async fn begin(call: &Call) -> Answer {
    let slack = &call.actor.slack;
    let name = call.arguments.required("filename")?;
    let size = call.arguments.required("length")?.parse();
    let size: u64 = size.map_err(|_| Failure::invalid("length must be the number of bytes"))?;
    let key = retrying(|| slack.key()).await?;
    let file = create_upload(call, &name, size).await?;
    let token = key.seal(&UploadUrl(call.caller.token_hash, file.0))?;
    let url = format!("{}slack/upload/{token}", call.addresses.api);
    Ok(json!({"upload_url": url, "file_id": ids::file(file.0)}))
}

async fn create_upload(call: &Call, name: &str, size: u64) -> Result<FileId, Failure> {
    // An attempt of unknown outcome leaves at worst an empty upload, which expires.
    let created = retrying(|| {
        let metadata = Metadata {
            name: name.to_owned(),
            ..Metadata::default()
        };
        create(&call.actor.slack.files, call.actor.id, size, metadata)
    });
    let created = created.await.map_err(Failure::from);
    created.map_err(|failure| failure.renamed("msg_too_long", "file_upload_size_restricted"))
}

/// The message with which a call shares its files.
struct Share {
    draft: Draft,
    room: u64,
    reply_to: u64,
}

impl Share {
    /// `None` if the call names no channel.
    async fn read(call: &Call) -> Result<Option<Self>, Failure> {
        let Call {
            actor, arguments, ..
        } = call;
        let channels = match arguments.text("channel_id").trim() {
            "" => arguments.words("channels"),
            channel => vec![channel.to_owned()],
        };
        if channels.len() > 1 {
            return Err(Failure::invalid(
                "a file can be shared in only one channel: upload it again for each channel",
            ));
        }
        let Some(channel) = channels.first() else {
            return Ok(None);
        };
        let content = Content {
            text: arguments.text("initial_comment"),
            ..Content::read(arguments)?
        };
        let draft = Draft::new(actor, content).await?;
        let room = actor.destination(channel).await?.id.0;
        let reply_to = call.thread(room).await?;
        Ok(Some(Self {
            draft,
            room,
            reply_to,
        }))
    }

    async fn post(mut self, call: &Call, files: &[File]) -> Result<(), Failure> {
        for some in files.chunks(FILES_PER_MESSAGE_MAX) {
            let like = PostMessage {
                room: self.room,
                reply_to: self.reply_to,
                files: some.iter().map(|file| file.file).collect(),
                ..PostMessage::default()
            };
            let posted = std::mem::take(&mut self.draft)
                .post(&call.actor, like)
                .await;
            posted.map_err(|failure| failure.renamed(NO_CHANNEL, "file_not_found"))?;
        }
        Ok(())
    }
}

pub(super) async fn complete(call: &Call) -> Answer {
    let named = call.arguments.objects("files", "invalid_arguments")?;
    if !(1..=SHARED_FILES_MAX).contains(&named.len()) {
        return Err(Failure::invalid(format!(
            "files must have 1 to {SHARED_FILES_MAX} entries"
        )));
    }
    let (mut files, mut times) = (Vec::new(), Vec::new());
    for one in &named {
        let found = file(call, &text(one, "id")).await?;
        times.push(found.created_ms);
        let is_whole = |file: &File| file.size == received(&found);
        let remedy = "upload the complete file to upload_url first";
        files.push(
            found
                .file
                .clone()
                .filter(is_whole)
                .ok_or_else(|| Failure::new("file_not_found", remedy))?,
        );
    }
    if let Some(share) = Share::read(call).await? {
        share.post(call, &files).await?;
    }
    let mut titles = named.iter().map(|one| text(one, "title")).zip(&files);
    let has_title = titles.any(|(title, file)| !title.is_empty() && title != file.name);
    let files = files
        .iter()
        .zip(times)
        .map(|(file, at_ms)| objects::file(file, call.actor.id.0, at_ms, &call.addresses));
    let mut answer = json!({"files": files.collect::<Value>()});
    if has_title {
        warnings::add(
            &mut answer,
            "title_ignored",
            "A file's title is always its name.",
        );
    }
    Ok(answer)
}

/// Slack's older upload, in a single request.
pub(super) async fn upload(call: &Call) -> Answer {
    let Call {
        actor, arguments, ..
    } = call;
    let (part_name, content) = match arguments.file.clone() {
        Some(part) => part,
        None if arguments.has("content") => {
            ("file.txt".to_owned(), arguments.text("content").into())
        }
        None => {
            let remedy = "send text as content, or a file as the form part named file";
            return Err(Failure::new("no_file_data", remedy));
        }
    };
    let share = Share::read(call).await?;
    let name = arguments.required("filename").unwrap_or(part_name);
    let size = content.len() as u64;
    let position = Position {
        user: actor.id,
        file: create_upload(call, &name, size).await?,
        offset: 0,
        size,
    };
    let id = ids::file(position.file.0);
    receive(actor.slack.files.clone(), position, content.into()).await?;
    if let Some(share) = share {
        share
            .post(call, file(call, &id).await?.file.as_slice())
            .await?;
    }
    describe(call, &id).await
}

/// A message cannot lose a single attachment, so a shared file is deleted with its message.
pub(super) async fn delete(call: &Call) -> Answer {
    const CANT_DELETE: &str = "cant_delete_file";
    let found = file(call, &call.arguments.required("file")?).await?;
    let (room, seq) = (found.room, found.seq);
    let id = found.file.unwrap_or_default().file;
    let not_own = || Failure::new(CANT_DELETE, "the caller can delete only its own uploads");
    let body = if seq > 0 {
        let linked = call.actor.message(room, ids::by_seq(seq)).await?;
        let own = objects::parts(&linked).filter(|(event, _)| event.author == call.actor.id.0);
        let (_, message) = own.ok_or_else(not_own)?;
        if !message.files.iter().map(|one| one.file).eq([id]) {
            let remedy = "this is not the only file of its message: use chat.delete instead";
            return Err(Failure::new(CANT_DELETE, remedy));
        }
        command::Body::DeleteMessage(DeleteMessage { room, seq })
    } else if found.sent || found.cacheable {
        return Err(not_own());
    } else {
        command::Body::DeleteFile(DeleteFile { file: id })
    };
    call.actor.submit(body).await.map(|_| json!({}))
}

pub(super) async fn info(call: &Call) -> Answer {
    describe(call, &call.arguments.required("file")?).await
}

async fn describe(call: &Call, id: &str) -> Answer {
    let found = file(call, id).await?;
    let mut file = objects::file(
        &found.file.unwrap_or_default(),
        call.actor.id.0,
        found.created_ms,
        &call.addresses,
    );
    // Only so can a bot learn the `ts` of the message that its upload has made.
    if found.seq > 0 {
        let room = call.actor.room(&ids::room(found.room)).await?;
        let message = call
            .actor
            .message(found.room, ids::by_seq(found.seq))
            .await?;
        let (channel, message) = (
            Channel::of(&room),
            objects::message(&message, &call.addresses),
        );
        let kind = set_channel(&mut file, channel);
        let mut share =
            json!({"ts": message["ts"], "team_id": TEAM, "share_user_id": message["user"]});
        if let Some(thread) = message.get("thread_ts") {
            share["thread_ts"] = thread.clone();
        }
        file["user"] = message["user"].clone();
        file["shares"][kind][channel.id()] = json!([share]);
    }
    Ok(json!({ "file": file }))
}

/// Adds the room in which a file is shared, and returns the room's key in `shares`.
fn set_channel(file: &mut Value, channel: Channel) -> &'static str {
    let (list, kind) = match channel.kind {
        "channel" => ("channels", "public"),
        "im" => ("ims", "private"),
        _ => ("groups", "private"),
    };
    (file[list], file["is_public"]) = (json!([channel.id()]), (kind == "public").into());
    kind
}

pub(super) async fn list(call: &Call) -> Answer {
    let Call {
        actor, arguments, ..
    } = call;
    let count = arguments
        .number("count", FILE_COUNT_DEFAULT)?
        .clamp(1, BOT_PAGE_MAX) as u64;
    let page = arguments.number("page", 1)?.max(1) as u64;
    let request = ListSharedFilesRequest {
        user: actor.id.0,
        room: match arguments.has_content("channel") {
            true => call.room().await?.id.0,
            false => 0,
        },
        owner: match arguments.has_content("user") {
            true => call.user_or_caller(true).await?.id.0,
            false => 0,
        },
        since_ms: arguments.time_ms("ts_from", "invalid_arguments")?,
        before_ms: match arguments.text("ts_to").as_str() {
            "" | "0" | "now" => 0,
            _ => arguments.time_ms("ts_to", "invalid_arguments")? + 1000,
        },
        types: file_types(&arguments.words("types"))?,
        offset: (page - 1).saturating_mul(count),
        limit: count as u32,
    };
    let (found, rooms) = (actor.query(request).await?, actor.rooms().await?);
    let files = found.files.into_iter().map(|one| {
        let mut file = objects::file(
            &one.file.unwrap_or_default(),
            one.owner,
            one.created_ms,
            &call.addresses,
        );
        if let Some(room) = rooms.iter().find(|room| room.id.0 == one.room) {
            set_channel(&mut file, Channel::of(room));
        }
        file
    });
    let (total, pages) = (found.total, found.total.div_ceil(count));
    let mut answer = json!({
        "files": files.collect::<Value>(),
        "paging": {"count": count, "total": total, "page": page, "pages": pages},
    });
    if found.truncated {
        let explanation =
            "Only the newest files were examined. Pass `channel` to list each room separately.";
        warnings::add(&mut answer, "files_truncated", explanation);
    }
    Ok(answer)
}

fn file_types(names: &[String]) -> Result<Vec<i32>, Failure> {
    if names.iter().any(|name| name == "all") {
        return Ok(Vec::new());
    }
    let remedy = "valid types are all, images, pdfs, zips, snippets, spaces and gdocs";
    let type_of = |name: &String| match name.as_str() {
        "images" => Ok(Type::Image.into()),
        "pdfs" => Ok(Type::Pdf.into()),
        "zips" => Ok(Type::Zip.into()),
        "snippets" | "spaces" | "gdocs" => Ok(Type::Unspecified.into()),
        _ => Err(Failure::new("unknown_type", remedy)),
    };
    names.iter().map(type_of).collect()
}

async fn file(call: &Call, id: &str) -> Result<GetFileResponse, Failure> {
    let id = FileId(ids::number(id, "F").unwrap_or_default());
    let found = retrying(|| find(&call.actor.slack.files, &call.caller, id, true)).await;
    found.map_err(|error| Failure::from(error).renamed(NO_CHANNEL, "file_not_found"))
}
