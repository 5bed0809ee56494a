//! `files.*`: the first and the last of the three steps of an upload, and what is known of a file.

use content::payload::text;
use proto::limits::FILES_PER_MESSAGE_MAX;
use proto::v1::{GetFileResponse, PostMessage};
use serde_json::{Value, json};

use super::upload::UploadUrl;
use super::{Answer, Call};
use crate::actor::retrying;
use crate::draft::{Content, Draft};
use crate::failure::{Failure, NO_CHANNEL};
use crate::ids;
use crate::ids::{Channel, TEAM};
use crate::limits::SHARED_FILES_MAX;
use crate::objects;
use frames::ids::FileId;
use gateway_shared::files::metadata::Metadata;
use gateway_shared::files::records::{create, find, received};

pub(super) async fn begin(call: &Call) -> Answer {
    let slack = &call.actor.slack;
    let name = call.arguments.required("filename")?;
    let size = call.arguments.required("length")?.parse();
    let size: u64 = size.map_err(|_| Failure::invalid("length must be the number of bytes"))?;
    let key = retrying(|| slack.key()).await?;
    // An attempt of unknown outcome leaves at worst an empty upload, which expires.
    let created = retrying(|| {
        let metadata = Metadata {
            name: name.clone(),
            ..Metadata::default()
        };
        create(&slack.files, call.actor.id, size, metadata)
    });
    let created = created.await.map_err(Failure::from);
    let file = created
        .map_err(|failure| failure.renamed("msg_too_long", "file_upload_size_restricted"))?;
    let token = key.seal(&UploadUrl(call.caller.token_hash, file.0))?;
    let url = format!("{}slack/upload/{token}", call.addresses.api);
    Ok(json!({"upload_url": url, "file_id": ids::file(file.0)}))
}

pub(super) async fn complete(call: &Call) -> Answer {
    let Call {
        actor, arguments, ..
    } = call;
    let named = arguments.objects("files", "invalid_arguments")?;
    if !(1..=SHARED_FILES_MAX).contains(&named.len()) {
        return Err(Failure::invalid(format!(
            "files must have 1 to {SHARED_FILES_MAX} entries"
        )));
    }
    let mut files = Vec::new();
    for one in &named {
        let found = file(call, &text(one, "id")).await?;
        let is_whole = |file: &proto::v1::File| file.size == received(&found);
        let remedy = "upload the complete file to upload_url first";
        files.push(
            found
                .file
                .clone()
                .filter(is_whole)
                .ok_or_else(|| Failure::new("file_not_found", remedy))?,
        );
    }
    let channels = match arguments.text("channel_id").trim() {
        "" => arguments.words("channels"),
        channel => vec![channel.to_owned()],
    };
    if channels.len() > 1 {
        return Err(Failure::invalid(
            "a file can be shared in only one channel: upload it again for each channel",
        ));
    }
    if let Some(channel) = channels.first() {
        let content = Content {
            text: arguments.text("initial_comment"),
            ..Content::read(arguments)?
        };
        let mut draft = Draft::new(actor, content).await?;
        let room = actor.destination(channel).await?.id.0;
        let reply_to = call.thread(room).await?;
        for some in files.chunks(FILES_PER_MESSAGE_MAX) {
            let like = PostMessage {
                room,
                reply_to,
                files: some.iter().map(|file| file.file).collect(),
                ..PostMessage::default()
            };
            let posted = std::mem::take(&mut draft).post(actor, like).await;
            posted.map_err(|failure| failure.renamed(NO_CHANNEL, "file_not_found"))?;
        }
    }
    let files = files
        .iter()
        .map(|file| objects::file(file, &call.addresses));
    Ok(json!({"files": files.collect::<Value>()}))
}

pub(super) async fn info(call: &Call) -> Answer {
    let found = file(call, &call.arguments.required("file")?).await?;
    let mut file = objects::file(&found.file.unwrap_or_default(), &call.addresses);
    file["created"] = (found.created_ms / 1000).into();
    for name in ["channels", "groups", "ims"] {
        file[name] = json!([]);
    }
    file["shares"] = json!({});
    // Only so can a bot learn the `ts` of the message that its upload has made.
    if found.seq > 0 {
        let room = call.actor.room(&format!("C{:08}", found.room)).await?;
        let message = call
            .actor
            .message(found.room, ids::by_seq(found.seq))
            .await?;
        let (channel, message) = (
            Channel::of(&room),
            objects::message(&message, &call.addresses),
        );
        let (list, kind) = match channel.kind {
            "channel" => ("channels", "public"),
            "im" => ("ims", "private"),
            _ => ("groups", "private"),
        };
        let mut share =
            json!({"ts": message["ts"], "team_id": TEAM, "share_user_id": message["user"]});
        if let Some(thread) = message.get("thread_ts") {
            share["thread_ts"] = thread.clone();
        }
        (file["user"], file[list]) = (message["user"].clone(), json!([channel.id()]));
        file["shares"][kind][channel.id()] = json!([share]);
    }
    Ok(json!({ "file": file }))
}

async fn file(call: &Call, id: &str) -> Result<GetFileResponse, Failure> {
    let id = FileId(ids::number(id, "F").unwrap_or_default());
    let found = retrying(|| find(&call.actor.slack.files, &call.caller, id, true)).await;
    found.map_err(|error| Failure::from(error).renamed(NO_CHANNEL, "file_not_found"))
}
