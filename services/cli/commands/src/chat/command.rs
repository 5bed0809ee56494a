//! Parses typed lines.

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Command {
    Send(String),
    Rooms,
    Join(String),
    Create(String),
    Leave,
    Who,
    Help,
    Quit,
    Empty,
    /// The error message.
    Invalid(String),
}

pub(super) const HELP: &str = "\
/rooms          list the rooms that you can join
/join ROOM      join or open a room, by name or as id:7
/create ROOM    create a room
/leave          leave this room
/who            list the members of this room
/quit           quit (or Ctrl+D)
Any other line is sent as a message. To send a message that begins with /, type //.";

pub(super) fn parse(line: &str) -> Command {
    if line.trim().is_empty() {
        return Command::Empty;
    }
    let Some(rest) = line.strip_prefix('/') else {
        return Command::Send(line.to_owned());
    };
    if rest.starts_with('/') {
        return Command::Send(rest.to_owned());
    }
    let (word, argument) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
    let argument = argument.trim();
    let name = argument.trim_start_matches('#');
    match (word, name.is_empty()) {
        ("join" | "create", true) => Command::Invalid(format!("/{word} requires a room name")),
        ("join" | "room", false) => Command::Join(argument.to_owned()),
        ("create", false) => Command::Create(name.to_owned()),
        ("rooms" | "list", _) => Command::Rooms,
        ("leave", _) => Command::Leave,
        ("who" | "members", _) => Command::Who,
        ("help" | "?", _) => Command::Help,
        ("quit" | "exit" | "q", _) => Command::Quit,
        _ => Command::Invalid(format!("unknown command /{word}; see /help")),
    }
}

#[cfg(test)]
mod tests {
    use super::{Command, parse};

    #[test]
    fn parses_commands_and_messages() {
        for (line, expected) in [
            ("", Command::Empty),
            ("  ", Command::Empty),
            (" hello ", Command::Send(" hello ".to_owned())),
            ("//join", Command::Send("/join".to_owned())),
            ("/join #general", Command::Join("#general".to_owned())),
            ("/create  tea ", Command::Create("tea".to_owned())),
            ("/rooms", Command::Rooms),
            ("/leave", Command::Leave),
            ("/who", Command::Who),
            ("/help", Command::Help),
            ("/quit", Command::Quit),
        ] {
            assert_eq!(parse(line), expected, "{line:?}");
        }
        for wrong in ["/join", "/create ", "/nonsense"] {
            assert!(matches!(parse(wrong), Command::Invalid(_)), "{wrong}");
        }
    }
}
