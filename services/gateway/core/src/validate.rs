//! Checks the messages, reactions and room names that users enter: docs/protocol.md, section 4.
//!
//! The state machine makes the final decision. These checks reject some invalid input earlier, with
//! a message that names the field.

use proto::Reason;
use proto::v1::{PostMessage, command};

use crate::errors::Error;
use crate::limits::{EMOJI_BYTES_MAX, MESSAGE_BYTES_MAX};
use frames::ErrorCode;
use frames::ids::{FileId, RoomId, Seq};
use proto::limits::ROOM_NAME_CHARS_MAX;

/// Checks the length and the ASCII characters. The state machine decides which other characters are allowed.
pub fn room_name(name: &str) -> Result<&str, Error> {
    let length = name.chars().count();
    if length == 0 || length > ROOM_NAME_CHARS_MAX {
        let message =
            format!("name: must have 1 to {ROOM_NAME_CHARS_MAX} characters, not {length}");
        return Err(Error::bad_request(message).because(Reason::INVALID_ROOM_NAME_LENGTH));
    }
    let allowed = |c: char| !c.is_ascii() || c.is_ascii_alphanumeric() || c == '-' || c == '_';
    match name.chars().find(|c| !allowed(*c)) {
        None => Ok(name),
        Some(other) => Err(Error::bad_request(format!(
            "name: can only contain letters, digits, - and _, not {other:?}"
        ))
        .because(Reason::INVALID_ROOM_NAME_CHARACTERS)),
    }
}

pub fn body(body: &str) -> Result<(), Error> {
    if body.len() > MESSAGE_BYTES_MAX {
        let message = format!(
            "body: has {} bytes, but at most {MESSAGE_BYTES_MAX} are allowed",
            body.len()
        );
        return Err(Error::new(ErrorCode::TooLarge, message).because(Reason::MESSAGE_TOO_LONG));
    }
    if body.trim().is_empty() {
        return Err(Error::bad_request("body: must not be blank").because(Reason::EMPTY_MESSAGE));
    }
    Ok(())
}

/// Only checks the size. The state machine decides which characters are allowed.
pub fn emoji(emoji: &str) -> Result<(), Error> {
    if (1..=EMOJI_BYTES_MAX).contains(&emoji.len()) {
        return Ok(());
    }
    Err(
        Error::bad_request(format!("emoji: must have 1 to {EMOJI_BYTES_MAX} bytes"))
            .because(Reason::INVALID_EMOJI),
    )
}

pub fn also_in_room(also_in_room: bool, reply_to: Option<frames::ids::Seq>) -> Result<(), Error> {
    if also_in_room && reply_to.is_none() {
        return Err(Error::bad_request(
            "also_in_room: is only valid for a reply; add reply_to",
        ));
    }
    Ok(())
}

/// Validates a new message and returns the command that posts it.
pub fn post_command(
    room: RoomId,
    body: String,
    reply_to: Option<Seq>,
    also_in_room: bool,
    files: &[FileId],
) -> Result<command::Body, Error> {
    if files.is_empty() || !body.is_empty() {
        self::body(&body)?;
    }
    self::also_in_room(also_in_room, reply_to)?;
    let reply_to = reply_to.map_or(0, |seq| seq.0);
    Ok(command::Body::PostMessage(PostMessage {
        room: room.0,
        body,
        reply_to,
        also_in_room,
        files: files.iter().map(|file| file.0).collect(),
        ..PostMessage::default()
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checks_names_of_rooms() {
        for good in ["general", "größe-2_b", "日本語", "हिन्दी", &*"x".repeat(64)]
        {
            assert!(room_name(good).is_ok(), "{good:?}");
        }
        for bad in ["", "a b", "a\tb", "a/b", "#x", &*"x".repeat(65)] {
            assert_eq!(
                room_name(bad).unwrap_err().code,
                ErrorCode::BadRequest,
                "{bad:?}"
            );
        }
    }

    #[test]
    fn checks_messages() {
        assert!(body(&"x".repeat(MESSAGE_BYTES_MAX)).is_ok());
        assert_eq!(
            body(&"x".repeat(MESSAGE_BYTES_MAX + 1)).unwrap_err().code,
            ErrorCode::TooLarge
        );
        assert_eq!(body(" \n\t").unwrap_err().code, ErrorCode::BadRequest);
    }
}
