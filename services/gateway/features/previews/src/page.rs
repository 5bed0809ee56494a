//! Reads what an HTML page says about itself: Open Graph, a Twitter card, or its title. Pure.
//!
//! Must hold: whatever the page contains, the result is a few short lines of visible text.

use std::collections::BTreeMap;

use content::encoding;
use encoding_rs::{Encoding, UTF_8};
use html5gum::{DefaultEmitter, StartTag, Token, Tokenizer};

use crate::limits::LINK_PICTURES_TRIED_MAX;
use frames::limits::{LINK_DESCRIPTION_CHARS_MAX, LINK_SITE_CHARS_MAX, LINK_TITLE_CHARS_MAX};

/// The names of the `meta` elements for each part of a preview, the best first.
const SITE: &[&str] = &["og:site_name"];
const TITLE: &[&str] = &["og:title", "twitter:title"];
const DESCRIPTION: &[&str] = &["og:description", "twitter:description", "description"];
const CARD_PICTURE: &[&str] = &["twitter:image", "twitter:image:src"];

/// Each part is empty if the page lacks it.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Summary {
    pub(super) site: String,
    pub(super) title: String,
    pub(super) description: String,
    /// The addresses of its pictures, the best first. They may be relative to `base`.
    pub(super) pictures: Vec<String>,
    /// An address, which may be relative to that of the page.
    pub(super) base: String,
}

/// `content` may end anywhere. As in browsers, a byte order mark counts more than the header
/// `content_type`, and that more than the page's own declaration.
pub(super) fn summarise(content: &[u8], content_type: &str) -> Summary {
    let elements = decode(content, content_type);
    let title = elements.first(TITLE).or(elements.title.as_deref());
    let line = |text: Option<&str>, chars_max| line(text.unwrap_or_default(), chars_max);
    Summary {
        site: line(elements.first(SITE), LINK_SITE_CHARS_MAX),
        title: line(title, LINK_TITLE_CHARS_MAX),
        description: line(elements.first(DESCRIPTION), LINK_DESCRIPTION_CHARS_MAX),
        pictures: elements.best_pictures(),
        base: elements.base.clone().unwrap_or_default(),
    }
}

/// Parses a page twice only if it turns out not to be in UTF-8.
fn decode(content: &[u8], content_type: &str) -> Elements {
    let marked = Encoding::for_bom(content).map(|(encoding, _)| encoding);
    let read_as = |encoding: &'static Encoding| Elements::of(&encoding.decode(content).0);
    if let Some(encoding) = marked.or_else(|| encoding::declared(content_type)) {
        return read_as(encoding);
    }
    let text = String::from_utf8_lossy(content);
    let elements = Elements::of(&text);
    let declared = elements.encoding.or_else(|| xml_encoding(&text));
    // A declaration that could be read as ASCII is not in UTF-16.
    let encoding =
        declared.map_or_else(|| encoding::guess(content, true), Encoding::output_encoding);
    if encoding == UTF_8 {
        elements
    } else {
        read_as(encoding)
    }
}

/// The encoding in a first line such as `<?xml version="1.0" encoding="ISO-8859-2"?>`.
fn xml_encoding(text: &str) -> Option<&'static Encoding> {
    let declaration = text.strip_prefix("<?xml")?.split_once('>')?.0;
    let value = declaration.split_once("encoding")?.1;
    Encoding::for_label(value.split(['"', '\'']).nth(1)?.as_bytes())
}

/// One line without marks that turn the direction of text, cut with an ellipsis.
pub(super) fn line(text: &str, chars_max: usize) -> String {
    let is_turning = |c: &char| matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let text: String = text.chars().filter(|c| !is_turning(c)).collect();
    let words = text.split(|c: char| c.is_whitespace() || c.is_control());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    let line = words.join(" ");
    match line.chars().nth(chars_max) {
        None => line,
        Some(_) => line.chars().take(chars_max - 1).chain(['…']).collect(),
    }
}

/// One `og:image` with the properties that follow it. Each address is empty if the page lacks it.
#[derive(Default)]
struct GraphPicture {
    url: String,
    secure_url: String,
}

/// The first element of each kind that matters, and all pictures.
#[derive(Default)]
struct Elements {
    metas: BTreeMap<String, String>,
    pictures: Vec<GraphPicture>,
    title: Option<String>,
    base: Option<String>,
    encoding: Option<&'static Encoding>,
}

impl Elements {
    fn of(html: &str) -> Self {
        let mut emitter = DefaultEmitter::default();
        // Without this, the content of scripts and titles would be read as markup.
        emitter.naively_switch_states(true);
        let (mut found, mut is_in_title, mut is_in_drawing) = (Self::default(), false, false);
        for token in Tokenizer::new_with_emitter(html, emitter).flatten() {
            match token {
                Token::StartTag(tag) => match tag.name.as_slice() {
                    b"meta" => found.add_meta(&tag),
                    b"base" if found.base.is_none() => found.base = attribute(&tag, "href"),
                    b"title" => is_in_title = found.title.is_none() && !is_in_drawing,
                    b"svg" => is_in_drawing = !tag.self_closing,
                    _ => {}
                },
                Token::String(text) if is_in_title => {
                    let title = found.title.get_or_insert_default();
                    title.push_str(&String::from_utf8_lossy(&text.value));
                }
                Token::EndTag(tag) => {
                    is_in_title = false;
                    is_in_drawing &= tag.name.as_slice() != b"svg";
                }
                _ => {}
            }
        }
        found
    }

    fn add_meta(&mut self, tag: &StartTag<()>) {
        let attribute = |name: &str| attribute(tag, name);
        let content = attribute("content").unwrap_or_default();
        let declared = match attribute("charset") {
            Some(label) => Encoding::for_label(label.as_bytes()),
            None => attribute("http-equiv").and_then(|_| encoding::declared(&content)),
        };
        self.encoding = self.encoding.or(declared);
        // Sites confuse the two attributes.
        for name in ["property", "name"].into_iter().filter_map(attribute) {
            if !content.is_empty() {
                self.add_property(name.to_ascii_lowercase(), &content);
            }
        }
    }

    fn add_property(&mut self, name: String, content: &str) {
        match (name.as_str(), self.pictures.last_mut()) {
            ("og:image" | "og:image:url", Some(last)) if last.url == content => {}
            ("og:image:secure_url", Some(last)) => content.clone_into(&mut last.secure_url),
            ("og:image" | "og:image:url" | "og:image:secure_url", _) => {
                self.pictures.push(GraphPicture {
                    url: content.to_owned(),
                    ..GraphPicture::default()
                });
            }
            _ => {
                self.metas.entry(name).or_insert_with(|| content.to_owned());
            }
        }
    }

    /// Open Graph prefers the first of several pictures.
    fn best_pictures(&self) -> Vec<String> {
        let graph = self.pictures.iter();
        let graph = graph.flat_map(|one| [one.secure_url.as_str(), one.url.as_str()]);
        let mut best: Vec<String> = Vec::new();
        for address in graph.chain(self.first(CARD_PICTURE)) {
            let is_new = !address.is_empty() && best.iter().all(|known| known != address);
            if is_new && best.len() < LINK_PICTURES_TRIED_MAX {
                best.push(address.to_owned());
            }
        }
        best
    }

    fn first(&self, names: &[&str]) -> Option<&str> {
        let found = names.iter().find_map(|name| self.metas.get(*name));
        found.map(String::as_str)
    }
}

fn attribute(tag: &StartTag<()>, wanted: &str) -> Option<String> {
    let mut all = tag.attributes.iter();
    let (_, value) = all.find(|(name, _)| name.as_slice() == wanted.as_bytes())?;
    Some(String::from_utf8_lossy(&value.value).trim().to_owned())
}

#[cfg(test)]
mod tests {
    use encoding_rs::{
        BIG5, EUC_KR, GBK, ISO_8859_2, SHIFT_JIS, WINDOWS_1250, WINDOWS_1251, WINDOWS_1252,
        WINDOWS_1253,
    };

    use super::*;

    fn title(html: &str) -> String {
        summarise(html.as_bytes(), "text/html").title
    }

    #[test]
    fn prefers_open_graph_to_a_card_and_a_card_to_the_title() {
        let plain = "<title>Plain</title><meta name=Description content='About it'>";
        let card = format!("{plain}<meta name=twitter:title content=Card>");
        let graph = format!(
            "{card}<meta property=og:title content=''><META content='Tom &amp; Jerry' property=og:title>\
             <meta property=og:site_name content=Films><meta property=og:image content=/a.png>"
        );
        assert_eq!([title(plain), title(&card)], ["Plain", "Card"]);
        let expected = Summary {
            site: "Films".to_owned(),
            title: "Tom & Jerry".to_owned(),
            description: "About it".to_owned(),
            pictures: vec!["/a.png".to_owned()],
            base: String::new(),
        };
        assert_eq!(summarise(graph.as_bytes(), "text/html"), expected);
    }

    #[test]
    fn lists_the_first_pictures_each_behind_its_secure_address() {
        let pictures = |metas: &[(&str, &str)]| {
            let meta = |(name, content): &(&str, &str)| {
                format!("<meta property={name} content={content}>")
            };
            let html: String = metas.iter().map(meta).collect();
            summarise(html.as_bytes(), "text/html").pictures
        };
        let (image, secure) = ("og:image", "og:image:secure_url");
        let second_is_secure = [(image, "a"), (image, "b"), (secure, "c"), (image, "d")];
        assert_eq!(pictures(&second_is_secure), ["a", "c", "b"]);
        let repeated = [(image, "a"), ("og:image:url", "a"), (secure, "b")];
        assert_eq!(pictures(&repeated), ["b", "a"]);
        assert_eq!(
            pictures(&[("twitter:image", "a"), (secure, "b")]),
            ["b", "a"]
        );
    }

    #[test]
    fn ignores_scripts_comments_and_drawings() {
        let html = "<script>'<title>Script</title>'</script><!-- <title>Comment</title> -->\
                    <svg><title>Icon</title></svg><title>a <b>bold</b> one</title><title>Next</title>";
        assert_eq!(title(html), "a <b>bold</b> one");
    }

    #[test]
    fn makes_one_short_line_of_any_text() {
        assert_eq!(title("<title>\n a\u{7}\tb \u{202e}c </title>"), "a b c");
        let long = title(&format!("<title>{}", "ä".repeat(10_000)));
        assert_eq!(long.chars().count(), LINK_TITLE_CHARS_MAX);
        assert!(long.ends_with("ä…"));
    }

    #[test]
    fn guesses_an_encoding_that_is_not_declared() {
        for (encoding, text) in [
            (GBK, "今天的会议改到下午三点，请大家准时参加"),
            (BIG5, "今天的會議改到下午三點，請大家準時參加"),
            (EUC_KR, "오늘 회의는 오후 세 시로 변경되었습니다"),
            (SHIFT_JIS, "今日の会議は午後三時に変更されました"),
            (
                WINDOWS_1250,
                "Spotkanie zespołu przełożono na środę, proszę przyjść",
            ),
            (WINDOWS_1251, "Встреча перенесена на среду"),
            (WINDOWS_1253, "Η συνάντηση μεταφέρθηκε για την Τετάρτη"),
        ] {
            let html = format!("<title>{text}</title>");
            assert_eq!(
                summarise(&encoding.encode(&html).0, "text/html").title,
                text
            );
        }
        let cut = "<title>Größe</title>ä".as_bytes().split_last().unwrap().1;
        assert_eq!(summarise(cut, "text/html").title, "Größe");
    }

    #[test]
    fn reads_the_declared_encoding() {
        let equivalent = "<meta http-equiv=Content-Type content='text/html; charset=windows-1251'>";
        let xml = "<?xml version='1.0' encoding='ISO-8859-2'?>";
        for (encoding, header, meta, text) in [
            (ISO_8859_2, "application/xhtml+xml", xml, "Łódź"),
            (UTF_8, "text/html; charset=latin1", "\u{feff}", "Größe"),
            (SHIFT_JIS, "text/html", "<meta charset=shift_jis>", "日本語"),
            (WINDOWS_1251, "text/html", equivalent, "Привет"),
            (UTF_8, "text/html; Charset=\"UTF-8\"", equivalent, "Größe"),
            (WINDOWS_1252, "text/html", "", "Größe"),
            (UTF_8, "text/html", "", "Größe"),
        ] {
            let html = format!("{meta}<title>{text}</title>");
            assert_eq!(summarise(&encoding.encode(&html).0, header).title, text);
        }
    }
}
