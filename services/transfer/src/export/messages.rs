//! Reads the messages of a room page by page, and the content of files.

use std::io::Write;

use proto::v1::transfer_request::Kind as Request;
use proto::v1::transfer_response::Kind as Response;
use proto::v1::{ExportMessagesRequest, ExportedMessage, FileContent, OutlineRoom};

use crate::{Cluster, Error};

/// The request for the messages that are no reply.
pub(super) fn of_room(room: &OutlineRoom) -> ExportMessagesRequest {
    ExportMessagesRequest {
        room: room.room,
        head: room.head,
        ..ExportMessagesRequest::default()
    }
}

pub(super) fn each(
    cluster: &dyn Cluster,
    mut request: ExportMessagesRequest,
    mut take: impl FnMut(ExportedMessage) -> Result<(), Error>,
) -> Result<(), Error> {
    loop {
        let Response::Messages(page) = cluster.read(Request::Messages(request))? else {
            return Err(Error::wrong_answer());
        };
        page.messages.into_iter().try_for_each(&mut take)?;
        match page.next {
            0 => return Ok(()),
            next => request.after = next,
        }
    }
}

/// Takes the replies that are not deleted. The first release let a reply answer a reply; those come last.
pub(super) fn each_reply(
    cluster: &dyn Cluster,
    room: &OutlineRoom,
    root: &ExportedMessage,
    mut take: impl FnMut(ExportedMessage) -> Result<(), Error>,
) -> Result<(), Error> {
    let mut answered = Vec::from_iter(root.has_replies.then_some(root.seq));
    while let Some(replies_to) = answered.pop() {
        each(
            cluster,
            ExportMessagesRequest {
                replies_to,
                ..of_room(room)
            },
            |reply| {
                answered.extend(reply.has_replies.then_some(reply.seq));
                if reply.deleted { Ok(()) } else { take(reply) }
            },
        )?;
    }
    Ok(())
}

/// `None`: the file is deleted.
pub(super) fn content(cluster: &dyn Cluster, file: u64) -> Result<Option<FileContent>, Error> {
    match cluster.read(Request::Content(file))? {
        Response::Content(content) => Ok(Some(content).filter(|content| content.file.is_some())),
        _ => Err(Error::wrong_answer()),
    }
}

/// `false`: the file was deleted meanwhile, and only its beginning is written.
pub(super) fn copy(
    cluster: &dyn Cluster,
    file: u64,
    found: &FileContent,
    to: &mut dyn Write,
) -> Result<bool, Error> {
    for chunk in &found.chunks {
        match cluster.read_chunk(file, &chunk.sha256) {
            Ok(data) => to.write_all(&data)?,
            Err(_) if content(cluster, file)?.is_none() => return Ok(false),
            Err(error) => return Err(error),
        }
    }
    Ok(true)
}
