//! Writes the HTML pages of selected messages, their files, and `index.html`.
//!
//! Must hold: what people wrote stays text, and a page loads and runs nothing.

use std::collections::hash_map;
use std::fmt::Write as _;

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use proto::v1::RoomKind;

use super::Selected;
use super::entry::{Entry, Paths};
use crate::Error;
use crate::export::html::{END, escaped, head, text};
use crate::export::packer::Packer;
use crate::limits::HTML_PAGE_BYTES;

/// A room's page, or one of several.
struct Page {
    room: u64,
    part: u32,
    title: String,
    messages: u64,
}

impl Page {
    fn path(&self) -> String {
        format!("rooms/{}-{}.html", self.room, self.part)
    }
}

#[derive(Default)]
pub(super) struct Pages {
    pages: Vec<Page>,
    /// The content of the last page, which is not written yet.
    html: String,
    paths: Paths,
    /// The names of the files whose content is gone.
    unavailable: Vec<String>,
}

impl Pages {
    pub(super) fn add(&mut self, packer: &mut Packer<'_>, entry: &Entry<'_>) -> Result<(), Error> {
        let open = self
            .pages
            .last()
            .filter(|page| page.room == entry.room.room);
        if open.is_none() || self.html.len() >= HTML_PAGE_BYTES {
            let part = open.map_or(1, |page| page.part + 1);
            self.write_page(packer)?;
            self.pages.push(Page {
                room: entry.room.room,
                part,
                title: title(entry, part),
                messages: 0,
            });
        }
        for file in entry.attached {
            if let hash_map::Entry::Vacant(new) = self.paths.entry(file.file) {
                new.insert(packer.file(&format!("files/{}", file.file), file.file)?);
            }
        }
        if let Some(page) = self.pages.last_mut().filter(|_| entry.event == "sent") {
            page.messages += 1;
            let gone = entry.files(&self.paths).filter(|(_, path)| path.is_none());
            self.unavailable
                .extend(gone.map(|(name, _)| name.to_owned()));
        }
        self.html.push_str(&article(entry, &self.paths));
        Ok(())
    }

    fn write_page(&mut self, packer: &mut Packer<'_>) -> Result<(), Error> {
        let Some(page) = self.pages.last() else {
            return Ok(());
        };
        let (head, html) = (head(&page.title, "en"), std::mem::take(&mut self.html));
        let back = "<p><a href=\"../index.html\">All rooms</a></p>";
        packer.text(&page.path(), |out| {
            Ok(writeln!(out, "{head}{back}\n{html}{END}")?)
        })
    }

    /// Writes the last page and the index. Returns the paths of the files.
    pub(super) fn finish(
        mut self,
        packer: &mut Packer<'_>,
        selected: &Selected,
    ) -> Result<Paths, Error> {
        self.write_page(packer)?;
        let mut html =
            head("Export of selected messages", "en") + &request(selected) + "<h2>Rooms</h2><ul>";
        for page in &self.pages {
            let (path, title, count) = (page.path(), escaped(&page.title), page.messages);
            let plural = if count == 1 { "" } else { "s" };
            let _ = writeln!(
                html,
                "<li><a href=\"{path}\"><bdi>{title}</bdi></a>: {count} message{plural}</li>"
            );
        }
        html.push_str(match self.pages.is_empty() {
            true => "<li>No message matches.</li></ul>",
            false => "</ul>",
        });
        if !self.unavailable.is_empty() {
            html.push_str("<h2>Files that the server does not have</h2><ul>");
            for name in &self.unavailable {
                let _ = writeln!(html, "<li><bdi>{}</bdi></li>", escaped(name));
            }
            html.push_str("</ul>");
        }
        let more = "<p><a href=\"messages.csv\">messages.csv</a> has the same messages as a table. \
                    <a href=\"manifest.json\">manifest.json</a> has the SHA-256 checksum of every file.</p>";
        packer.text("index.html", |out| Ok(writeln!(out, "{html}{more}{END}")?))?;
        Ok(self.paths)
    }
}

fn title(entry: &Entry<'_>, part: u32) -> String {
    let room = entry.room;
    let mut title = match room.room_kind() {
        _ if room.room_deleted => format!("{} (deleted)", room.room_name),
        RoomKind::Direct => format!("{} (direct conversation)", room.room_name),
        RoomKind::Private => format!("#{} (private)", room.room_name),
        _ => format!("#{}", room.room_name),
    };
    if part > 1 {
        let _ = write!(title, ", part {part}");
    }
    title
}

/// What the owner has chosen, as a table.
fn request(
    Selected {
        wanted, outline, ..
    }: &Selected,
) -> String {
    let list = |names: Vec<&str>, all: &str| {
        if names.is_empty() {
            all.to_owned()
        } else {
            names.join("; ")
        }
    };
    let day = |day: Option<jiff::civil::Date>| {
        day.map_or_else(|| "Any date".to_owned(), |day| day.to_string())
    };
    let mut people = list(
        outline.people.iter().map(|one| &*one.name).collect(),
        "Everyone",
    );
    if wanted.conversations && !wanted.people.is_empty() {
        people.push_str(", and everyone else in their conversations");
    }
    let rows = [
        ("Team", outline.team.clone()),
        ("People", people),
        (
            "Rooms",
            list(outline.rooms.iter().map(|one| &*one.name).collect(), "All"),
        ),
        ("From", day(wanted.from)),
        ("To", day(wanted.to)),
        ("Time zone", wanted.zone_name().to_owned()),
        ("Exported", crate::export::time(outline.at_ms)),
    ];
    let rows = rows.iter().filter(|(_, value)| !value.is_empty());
    let rows = rows.map(|(name, value)| {
        format!(
            "<tr><th>{name}</th><td><bdi>{}</bdi></td></tr>",
            escaped(value)
        )
    });
    format!("<table>{}</table>", String::from_iter(rows))
}

fn article(entry: &Entry<'_>, paths: &Paths) -> String {
    let number = entry.message;
    let (class, what) = match entry.event {
        "sent" if entry.reply_to > 0 => (
            "",
            format!("message {number}, a reply to {}", entry.reply_to),
        ),
        "sent" => ("", format!("message {number}")),
        "topic" if entry.author == 0 => ("", "an erasure removed the topic".to_owned()),
        "topic" if entry.text.is_empty() => ("", "removed the topic".to_owned()),
        "topic" => ("", "set the topic".to_owned()),
        "edited" => ("change", format!("edited message {number}")),
        "replaced" => (
            "change",
            "later rewritten by an import or an erasure".to_owned(),
        ),
        "room_named" => ("", "named the room".to_owned()),
        "room_deleted" => ("", "deleted the room".to_owned()),
        "account_erased" => ("", "erased this account".to_owned()),
        "reaction_added" => ("change", "added a reaction".to_owned()),
        "reaction_removed" => ("change", "removed a reaction".to_owned()),
        _ if entry.author > 0 => ("change", format!("deleted message {number}")),
        _ => (
            "change",
            format!("message {number} was deleted by retention, an erasure or with its room"),
        ),
    };
    let hidden = match entry.hidden && entry.event != "deleted" {
        true => " · <mark>kept by a legal hold</mark>",
        false => "",
    };
    let mut html = format!(
        "<article class=\"{class}\"><header><b><bdi>{}</bdi></b> <small>{} · {what}{hidden}</small></header>",
        escaped(&entry.author_name),
        entry.time.strftime("%Y-%m-%d %H:%M:%S %Z"),
    );
    let (shown, typed) = (
        text(entry.text),
        escaped(&proto::marks::removed(entry.text)),
    );
    html.push_str(&shown);
    // Formatting hides characters, such as the URL of a link.
    let source = if shown.contains(&typed) { "" } else { &typed };
    for (name, source) in [
        ("As typed", source),
        ("Layout blocks", &escaped(entry.blocks)),
    ] {
        if !source.is_empty() {
            let _ = write!(
                html,
                "<details><summary><small>{name}</small></summary><pre>{source}</pre></details>"
            );
        }
    }
    for (name, path) in entry.files(paths) {
        let name = format!("<bdi>{}</bdi>", escaped(name));
        let _ = match path.and_then(|path| path.rsplit_once('/')) {
            Some((folder, file)) => {
                let file = utf8_percent_encode(file, NON_ALPHANUMERIC);
                write!(
                    html,
                    "<p>File: <a href=\"../{folder}/{file}\">{name}</a></p>"
                )
            }
            None => write!(html, "<p>File: {name} (not available)</p>"),
        };
    }
    html + "</article>\n"
}
