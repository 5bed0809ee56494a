//! A message as HTML. Signs that the page leaves as they were typed (web/src/core/markdown) stay here, too.
//!
//! Must hold: markup of HTML stays text, nothing is loaded, and a link leads only to the web or to a mail.

use std::ops::Range;

use content::commonmark::{is_formatting, masked_for_display};
use content::scripts::without_sentence;
use linkify::{LinkFinder, LinkKind};
use proto::marks;
use pulldown_cmark::{Event, LinkType, Options, Parser, Tag, TagEnd, html};

const SCHEMES: [&str; 3] = ["https://", "http://", "mailto:"];

pub(super) fn rendered(markdown: &str) -> String {
    let options = Options::ENABLE_STRIKETHROUGH | Options::ENABLE_TABLES;
    let mut events: Vec<Event<'_>> = Vec::new();
    // What was typed up to here is among the events, or is formatting.
    let mut shown_to = 0;
    let (mut open, mut is_code) = (Vec::new(), false);
    let masked = masked_for_display(markdown);
    for (event, range) in Parser::new_ext(&masked, options).into_offset_iter() {
        let typed = |from: usize, to: usize| markdown.get(from..to).unwrap_or_default();
        match event {
            Event::Start(tag) => {
                is_code = matches!(tag, Tag::CodeBlock(_));
                // Nothing counts within an element that is shown as it was typed.
                let is_inside = open.last() == Some(&None);
                let tag = kept(tag, markdown, range.clone()).filter(|_| !is_inside);
                open.push(tag.as_ref().map(Tag::to_end));
                match tag {
                    Some(tag) => events.push(Event::Start(tag)),
                    None if is_inside => {}
                    None => {
                        add_text(&mut events, typed(range.start, range.end));
                        shown_to = range.end;
                    }
                }
            }
            Event::End(_) => {
                events.extend(open.pop().flatten().map(Event::End));
                is_code = false;
            }
            _ if open.last() == Some(&None) => {}
            Event::Text(text) if is_code => events.push(Event::Text(text)),
            // CommonMark would decode `&amp;`, and drop a backslash before a sign.
            Event::Text(_) | Event::Html(_) | Event::InlineHtml(_) => {
                let is_escaped = typed(shown_to, range.start).ends_with('\\')
                    && !open.contains(&Some(TagEnd::TableCell));
                add_text(
                    &mut events,
                    typed(range.start - usize::from(is_escaped), range.end),
                );
                shown_to = range.end;
            }
            Event::SoftBreak => events.push(Event::HardBreak),
            Event::HardBreak => {
                add_text(&mut events, typed(range.start, range.end).trim());
                events.push(Event::HardBreak);
            }
            other => events.push(other),
        }
    }
    let mut out = String::new();
    html::push_html(&mut out, with_addresses(events).into_iter());
    marks::removed(&out)
}

/// `None`: the element is shown as it was typed.
fn kept<'m>(tag: Tag<'m>, markdown: &str, range: Range<usize>) -> Option<Tag<'m>> {
    match tag {
        Tag::HtmlBlock => Some(Tag::Paragraph),
        Tag::Emphasis | Tag::Strong | Tag::Strikethrough
            if !is_formatting(markdown, range.start..range.end) =>
        {
            None
        }
        // A link within the chat leads nowhere in an export, so only its label is shown.
        Tag::Link { dest_url, .. } if dest_url.starts_with("#/rooms/") => Some(Tag::Emphasis),
        Tag::Link {
            link_type,
            dest_url,
            title,
            id,
        }
        | Tag::Image {
            link_type,
            dest_url,
            title,
            id,
        } => SCHEMES
            .iter()
            .any(|scheme| dest_url.starts_with(scheme))
            .then_some(Tag::Link {
                link_type,
                dest_url,
                title,
                id,
            }),
        other => Some(other),
    }
}

fn add_text(events: &mut Vec<Event<'_>>, text: &str) {
    match events.last_mut() {
        Some(Event::Text(earlier)) if earlier.len() < proto::limits::LINK_BYTES_MAX => {
            *earlier = format!("{earlier}{text}").into()
        }
        _ => events.push(Event::Text(text.to_owned().into())),
    }
}

/// Makes links of the addresses that stand in the text.
fn with_addresses(events: Vec<Event<'_>>) -> Vec<Event<'_>> {
    let (mut all, mut finder, mut depth) = (Vec::new(), LinkFinder::new(), 0);
    finder.kinds(&[LinkKind::Url]);
    for event in events {
        match &event {
            Event::Start(Tag::Link { .. } | Tag::CodeBlock(_)) => depth += 1,
            Event::End(TagEnd::Link | TagEnd::CodeBlock) => depth -= 1,
            Event::Text(text) if depth == 0 => {
                for span in text.split(marks::ALL).flat_map(|part| finder.spans(part)) {
                    let (whole, plain) = (span.as_str(), |text: &str| {
                        Event::Text(text.to_owned().into())
                    });
                    if span.kind().is_some()
                        && SCHEMES.iter().any(|scheme| whole.starts_with(scheme))
                    {
                        let (url, sentence) = whole.split_at(without_sentence(whole).len());
                        let link = Tag::Link {
                            link_type: LinkType::Autolink,
                            dest_url: url.to_owned().into(),
                            title: "".into(),
                            id: "".into(),
                        };
                        all.extend([
                            Event::Start(link),
                            plain(url),
                            Event::End(TagEnd::Link),
                            plain(sentence),
                        ]);
                    } else {
                        all.push(plain(whole));
                    }
                }
                continue;
            }
            _ => {}
        }
        all.push(event);
    }
    all
}

#[cfg(test)]
mod tests {
    use super::rendered;

    #[test]
    fn keeps_what_people_wrote_as_text() {
        for (written, shown) in [
            ("**a**\nb", "<strong>a</strong><br />\nb"),
            ("\u{206a}# *a\u{206a}* %*% b %*%", "# *a* %*% b %*%"),
            (
                "a\u{206b}**\u{206b}b,\u{206b}**\u{206b}c",
                "a<strong>b,</strong>c",
            ),
            (
                "これは**「重要」**な点です。**注意：**API `「*a`",
                "これは<strong>「重要」</strong>な点です。<strong>注意：</strong>API <code>「*a</code>",
            ),
            (
                "이것은**(중요)**입니다",
                "이것은<strong>(중요)</strong>입니다",
            ),
            ("価格は~~50~~40", "価格は<del>50</del>40"),
            ("好的~~谢谢~~", "好的~~谢谢~~"),
            (
                "https://a.exampleを見て",
                "<a href=\"https://a.example\">https://a.example</a>を見て",
            ),
            ("[a](#/rooms/1/2)", "<em>a</em>"),
            ("<script>x</script>", "&lt;script&gt;x&lt;/script&gt;"),
            ("[*a*](javascript:x) b", "[*a*](javascript:x) b"),
            (
                "&amp; \\\\server\\_new 2*3*4 __init__.py",
                "&amp;amp; \\\\server\\_new 2*3*4 __init__.py",
            ),
            (
                "![a](https://a.example/b.png)",
                "<a href=\"https://a.example/b.png\">a</a>",
            ),
            (
                "see https://a.example/a_b.",
                "see <a href=\"https://a.example/a_b\">https://a.example/a_b</a>.",
            ),
        ] {
            assert_eq!(rendered(written), format!("<p>{shown}</p>\n"));
        }
    }
}
