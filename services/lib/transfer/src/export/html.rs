//! A room as one page of HTML that needs no server.
//!
//! Must hold: what people wrote stays text, and the page loads and runs nothing.

use std::collections::{BTreeMap, HashMap};
use std::io::{self, Write};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use proto::v1::{ExportedMessage, File, Outline, OutlineRoom, RoomKind};

use super::markdown::rendered;
use super::packer::Hashing;
use super::{messages, time};
use crate::cluster::record;
use crate::limits::EMBEDDED_PICTURE_BYTES_MAX;
use crate::{Cluster, Error};
use content::media_type::OF_BROWSERS;
use content::scripts::is_right_to_left;
use proto::v1::record_transfer::Kind;

const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'";
const STYLE: &str = ":root{color-scheme:light dark}\
    body{font:16px/1.45 system-ui,sans-serif;max-width:50rem;margin:auto;padding:1rem;overflow-wrap:anywhere}\
    article{margin:1rem 0}article article,.change,blockquote{margin-left:.5rem;padding-left:.75rem;border-left:2px solid #8888}\
    p,ul,ol,pre{margin:.25rem 0}pre{overflow:auto;padding:.5rem;background:#8882}small{opacity:.75}\
    img{display:block;max-width:100%;max-height:24rem}td,th{padding:0 .5rem;text-align:start}th{overflow-wrap:normal}";

pub(super) const END: &str = "</main></body></html>";

struct Words {
    language: &'static str,
    saved: &'static str,
    edited: &'static str,
    pinned: &'static str,
    deleted: &'static str,
    file: &'static str,
}

const ENGLISH: Words = Words {
    language: "en",
    saved: "Saved on",
    edited: "edited",
    pinned: "pinned",
    deleted: "This message was deleted.",
    file: "File",
};
const GERMAN: Words = Words {
    language: "de",
    saved: "Gespeichert am",
    edited: "bearbeitet",
    pinned: "angeheftet",
    deleted: "Diese Nachricht wurde gelöscht.",
    file: "Datei",
};

struct Page<'a> {
    cluster: &'a dyn Cluster,
    names: HashMap<u64, &'a str>,
    words: &'a Words,
    out: &'a mut dyn Write,
}

/// The caller has checked who may read the room.
pub fn room(
    cluster: &dyn Cluster,
    outline: &Outline,
    room: &OutlineRoom,
    language: &str,
    out: &mut dyn Write,
) -> Result<(), Error> {
    let words = if language.starts_with("de") {
        &GERMAN
    } else {
        &ENGLISH
    };
    let title = if room.kind() == RoomKind::Direct {
        people_of(outline, room)
    } else {
        format!("#{}", room.name)
    };
    writeln!(
        out,
        "{}{}<p><small>{} {}</small></p>",
        head(&title, words.language),
        text(&room.topic),
        words.saved,
        shown_time(outline.at_ms)
    )?;
    let names = outline
        .people
        .iter()
        .map(|one| (one.user, one.name.as_str()))
        .collect();
    let mut page = Page {
        cluster,
        names,
        words,
        out,
    };
    messages::each(cluster, messages::threads(room), |root| {
        // A deleted message is shown only above its replies.
        let mut is_open = !root.deleted;
        if is_open {
            page.open(&root)?;
        }
        messages::each_reply(cluster, room, &root, |reply| {
            if !std::mem::replace(&mut is_open, true) {
                write!(page.out, "<article><p><small>{}</small></p>", words.deleted)?;
            }
            page.open(&reply)?;
            Ok(writeln!(page.out, "</article>")?)
        })?;
        Ok(page
            .out
            .write_all(if is_open { b"</article>\n" } else { b"" })?)
    })?;
    Ok(writeln!(page.out, "{END}")?)
}

/// The start of a page, up to its heading. [`END`] closes it.
pub(super) fn head(title: &str, language: &str) -> String {
    let title = escaped(title);
    format!(
        "<!doctype html>\n<html lang=\"{language}\"><head><meta charset=\"utf-8\">\
         <meta http-equiv=\"Content-Security-Policy\" content=\"{POLICY}\"><meta name=\"referrer\" content=\"no-referrer\">\
         <meta name=\"viewport\" content=\"width=device-width\"><title>{title}</title><style>{STYLE}</style></head>\n\
         <body><main><h1>{title}</h1>"
    )
}

/// A message's text or a topic, in its writing direction.
pub(super) fn text(body: &str) -> String {
    // `auto` goes by the first letter, which is Latin in an Arabic sentence that starts with "API".
    let direction = match is_right_to_left(body) {
        true => "rtl",
        false => "auto",
    };
    format!("<div dir=\"{direction}\">{}</div>", rendered(body))
}

/// As [`room`], and with entries in the audit log, because an operator is no member. Their hash is that of the page.
pub fn room_for_operator(
    cluster: &dyn Cluster,
    outline: &Outline,
    saved: &OutlineRoom,
    language: &str,
    out: &mut dyn Write,
) -> Result<(), Error> {
    let kind = if saved.kind() == RoomKind::Public {
        Kind::ExportPublic
    } else {
        Kind::ExportAll
    };
    record(cluster, kind, "")?;
    let mut hashing = Hashing::new(out);
    room(cluster, outline, saved, language, &mut hashing)?;
    record(cluster, kind, &hashing.listed("").sha256)
}

pub(super) fn people_of(outline: &Outline, room: &OutlineRoom) -> String {
    let people = outline
        .people
        .iter()
        .filter(|one| room.members.contains(&one.user));
    people
        .map(|one| one.name.as_str())
        .collect::<Vec<&str>>()
        .join(", ")
}

impl Page<'_> {
    /// Writes a message without the end of its element, so that its replies can follow.
    fn open(&mut self, message: &ExportedMessage) -> Result<(), Error> {
        let author = match (self.name(message.author), message.shown_name.as_str()) {
            (name, shown) if shown.is_empty() || shown == name => escaped(name),
            (name, shown) => escaped(&format!("{shown} ({name})")),
        };
        let marks = [
            (message.edited_ms > 0, self.words.edited),
            (message.pinned, self.words.pinned),
        ];
        let marks: String = marks
            .iter()
            .filter(|(has, _)| *has)
            .flat_map(|(_, mark)| [" · ", mark])
            .collect();
        write!(
            self.out,
            "<article><header><b><bdi>{author}</bdi></b> <small>{}{marks}</small></header>{}",
            shown_time(message.at_ms),
            text(&message.body)
        )?;
        for file in &message.files {
            self.picture(file)?;
            self.file_name(&file.name)?;
        }
        message
            .missing_files
            .iter()
            .try_for_each(|file| self.file_name(&file.name))?;
        let mut reactions: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        message.reactions.iter().for_each(|one| {
            reactions
                .entry(&one.emoji)
                .or_default()
                .push(self.name(one.user))
        });
        let reactions: Vec<String> = reactions
            .iter()
            .map(|(emoji, people)| format!("{emoji} {}", people.join(", ")))
            .collect();
        if !reactions.is_empty() {
            write!(
                self.out,
                "<p><small>{}</small></p>",
                escaped(&reactions.join(" · "))
            )?;
        }
        Ok(())
    }

    fn picture(&mut self, file: &File) -> Result<(), Error> {
        if file.size > EMBEDDED_PICTURE_BYTES_MAX
            || !OF_BROWSERS.contains(&file.media_type.as_str())
        {
            return Ok(());
        }
        let mut bytes = Vec::new();
        if let Some(found) = messages::content(self.cluster, file.file)?
            && messages::copy(self.cluster, file.file, &found, &mut bytes)?
        {
            write!(
                self.out,
                "<img alt=\"{}\" src=\"data:{};base64,{}\">",
                escaped(&file.name),
                file.media_type,
                STANDARD.encode(bytes)
            )?;
        }
        Ok(())
    }

    fn file_name(&mut self, name: &str) -> io::Result<()> {
        write!(
            self.out,
            "<p><small>{}: <bdi>{}</bdi></small></p>",
            self.words.file,
            escaped(name)
        )
    }

    fn name(&self, user: u64) -> &str {
        self.names.get(&user).copied().unwrap_or_default()
    }
}

fn shown_time(at_ms: u64) -> String {
    let time = time(at_ms);
    format!(
        "<time datetime=\"{time}\">{} UTC</time>",
        time.chars()
            .take("2026-01-01T00:00".len())
            .collect::<String>()
            .replace('T', " ")
    )
}

pub(super) fn escaped(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}
