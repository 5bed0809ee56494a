//! `chatterbox export`.

use std::io::{BufWriter, Write as _};
use std::path::Path;
use std::process::ExitCode;

use anyhow::{Context as _, bail, ensure};
use cluster_client::terminal::Output;
use jiff::tz::TimeZone;
use proto::names::Target;
use proto::v1::{Outline, OutlineRoom, RoomKind};
use tempfile::NamedTempFile;
use tokio::task::block_in_place;
use transfer::export::{self, Selected, Team, Wanted};

use super::args::ExportArgs;
use super::operator::Operator;
use super::report::counts;

const CHECKSUM: &str = "Manifest SHA-256 (also recorded in the audit log)";

pub(crate) fn run(args: &ExportArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let name = args.file.display();
    ensure!(
        !args.file.exists(),
        "{name} already exists: choose another file name"
    );
    // The file gets its name only when it is whole, and only its owner can read it.
    let folder = args
        .file
        .parent()
        .filter(|folder| !folder.as_os_str().is_empty());
    let file = NamedTempFile::with_prefix_in(
        "unfinished-export-",
        folder.unwrap_or_else(|| Path::new(".")),
    );
    let file = file.with_context(|| format!("cannot write {name}"))?;
    let (text, lost) = block_in_place(|| write(args, &file))?;
    file.as_file()
        .sync_all()
        .with_context(|| format!("cannot write {name}"))?;
    file.persist_noclobber(&args.file)
        .with_context(|| format!("cannot write {name}"))?;
    output.line(&text)?;
    ensure!(
        lost.is_empty(),
        "{name} is incomplete, because no replica has the content of these files. Run `chatterbox \
         verify --deep`:\n{}",
        lost.join("\n")
    );
    Ok(ExitCode::SUCCESS)
}

/// Returns the summary, and the files whose content is lost.
fn write(args: &ExportArgs, file: &NamedTempFile) -> anyhow::Result<(String, Vec<String>)> {
    let (cluster, name) = (Operator::connect(&args.cluster)?, args.file.display());
    let mut out = BufWriter::new(file.as_file());
    if let Some(wanted) = &args.room {
        let outline = transfer::outline(&cluster, "")?;
        let room = find_room(&outline, wanted, args.private)?;
        export::room_for_operator(&cluster, &outline, room, &args.language, &mut out)?;
        out.flush()
            .with_context(|| format!("cannot write {name}"))?;
        return Ok((format!("Exported the room {wanted} to {name}."), Vec::new()));
    }
    let selection = &args.selection;
    if selection.messages {
        let wanted = Wanted {
            people: selection.people.clone(),
            rooms: selection.rooms.clone(),
            from: selection.from,
            to: selection.to,
            time_zone: selection.time_zone.clone().unwrap_or(TimeZone::UTC),
            conversations: selection.conversations,
        };
        let selected = Selected::find(&cluster, wanted)?;
        selected.record(&cluster)?;
        let (hash, lost) = selected.write(&cluster, &mut out)?;
        return Ok((
            format!("Exported the selected messages to {name}.\n{CHECKSUM}: {hash}"),
            lost,
        ));
    }
    let exported = Team::begin(&cluster, args.private)?.write(&cluster, &mut out)?;
    let hint = if args.private {
        ""
    } else {
        "\nPrivate rooms and direct messages were not exported; add --private to include them."
    };
    let missing = match exported.missing_files {
        0 => String::new(),
        count => format!("\nFiles without content, of which only the name was exported: {count}."),
    };
    let text = match args.json {
        true => serde_json::to_string(&exported)?,
        false => format!(
            "{name} contains {}.{missing}{hint}\n{CHECKSUM}: {}",
            counts(exported.counts),
            exported.manifest_sha256
        ),
    };
    Ok((text, exported.lost_files))
}

fn find_room<'o>(
    outline: &'o Outline,
    wanted: &str,
    with_private: bool,
) -> anyhow::Result<&'o OutlineRoom> {
    let rooms = outline
        .rooms
        .iter()
        .filter(|room| with_private || room.kind() == RoomKind::Public);
    let target = match Target::room(wanted) {
        // A name such as 2026 works without `#`.
        Target::Id(id) if outline.rooms.iter().all(|room| room.room != id) => Target::Name(wanted),
        target => target,
    };
    let found = target.resolve(rooms, |room| (room.room, &room.name));
    match found.with_context(|| format!("--room {wanted}"))? {
        Some(room) => Ok(room),
        None if with_private => bail!(
            "there is no room {wanted:?}: use the room's name, or the id from its URL in the \
             web app"
        ),
        None => {
            bail!(
                "there is no public room {wanted:?}: for a private room or direct message, add \
             --private"
            )
        }
    }
}
