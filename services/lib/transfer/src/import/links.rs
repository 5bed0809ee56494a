//! Redirects links to the source's rooms and messages to the imported ones.
//!
//! A link keeps its visible text. Its new target is relative, because the importer does not know the web app's URL.

use content::links::host;
use reqwest::Url;

use super::Run;
use crate::source::keys::Key;
use crate::source::mentions::stretches;
use crate::{Error, Format, cluster};

impl Run<'_> {
    pub(super) fn may_have_links(&self, text: &str) -> bool {
        match self.options.format {
            Format::Slack => text.contains("slack.com/"),
            Format::Mattermost => !self.contents.is_ours && text.contains("/channels/"),
        }
    }

    pub(super) fn with_local_links(&self, text: &str) -> Result<String, Error> {
        redirect(text, |url| {
            let Some((channel, at_us)) = target(self.options.format, url) else {
                return Ok(None);
            };
            let rooms = self.plan.rooms_of(self.contents, &channel);
            let Some(at_us) = at_us else {
                return Ok(rooms.last().map(|room| format!("#/rooms/{room}")));
            };
            for room in rooms {
                let found = cluster::find(
                    self.cluster,
                    room,
                    &[Key::of_slack_message(&channel, at_us)],
                )?;
                if let Some(message) = found.iter().find(|one| one.seq != 0) {
                    return Ok(Some(format!("#/rooms/{room}/{}", message.seq)));
                }
            }
            Ok(None)
        })
    }
}

/// The id of the channel, and the message's `ts` in microseconds. Mattermost links to a post by an id that its
/// exports lack.
fn target(format: Format, url: &str) -> Option<(String, Option<u64>)> {
    let url = Url::parse(url).ok()?;
    let path: Vec<&str> = url
        .path_segments()?
        .filter(|part| !part.is_empty())
        .collect();
    let is_slack =
        format == Format::Slack && format!(".{}", url.host_str()?).ends_with(".slack.com");
    let (channel, digits) = match path[..] {
        [.., team, "channels", name] if format == Format::Mattermost => {
            return Some((format!("{team}/{name}").to_lowercase(), None));
        }
        _ if !is_slack => return None,
        ["archives" | "messages", channel] | ["client", _, channel] => {
            return Some((channel.to_owned(), None));
        }
        ["archives" | "messages", channel, message] => (channel, message.strip_prefix('p')?),
        ["client", _, _, "thread", thread] => thread.split_once('-')?,
        _ => return None,
    };
    Some((
        channel.to_owned(),
        Some(digits.replace('.', "").parse().ok()?),
    ))
}

/// Replaces the target of each link outside of code for which `resolve` has a new one.
fn redirect(
    text: &str,
    mut resolve: impl FnMut(&str) -> Result<Option<String>, Error>,
) -> Result<String, Error> {
    let mut out = String::with_capacity(text.len());
    for (mut rest, is_code) in stretches(text) {
        while let Some(at) = rest.find("https://").filter(|_| !is_code) {
            out.push_str(&rest[..at]);
            let mut words =
                rest[at..].split(|c: char| !c.is_ascii_graphic() || "<>()[]\"\\".contains(c));
            let url = words
                .next()
                .unwrap_or_default()
                .trim_end_matches(|c| ".,;:!?'*_~|".contains(c));
            rest = &rest[at + url.len()..];
            let is_label = rest
                .find(['[', ']', '\n'])
                .is_some_and(|at| rest[at..].starts_with("]("));
            match resolve(url)?.filter(|_| !is_label) {
                Some(local) if out.ends_with("](") => {
                    out.push_str(&local);
                    // The host that follows a bot's link is no longer its destination.
                    let shown = format!(") ({})", host(url).unwrap_or_default());
                    if rest.starts_with(&shown) {
                        rest = &rest[shown.len() - 1..];
                    }
                }
                Some(local) => out.push_str(&format!("[{url}]({local})")),
                None => out.push_str(url),
            }
        }
        out.push_str(rest);
    }
    Ok(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn redirects_links_but_keeps_labels_code_and_other_hosts() {
        let resolve = |url: &str| {
            Ok(target(Format::Slack, url).map(|(id, at)| format!("#{id}/{}", at.unwrap_or(0))))
        };
        for (text, expected) in [
            ("[a](URL) (a.slack.com)!", "[a](#C1/12)!"),
            ("see URL.", "see [URL](#C1/12)."),
            ("**URL** (URL)", "**[URL](#C1/12)** ([URL](#C1/12))"),
            ("[at URL](URL) `URL`", "[at URL](#C1/12) `URL`"),
            ("[a](https://app.slack.com/client/T1/C1)", "[a](#C1/0)"),
            (
                "[a](https://app.slack.com/client/T1/C2/thread/C1-1.2)",
                "[a](#C1/12)",
            ),
            (
                "https://noslack.com/archives/C1",
                "https://noslack.com/archives/C1",
            ),
            ("https://a.example/?to=URL", "https://a.example/?to=URL"),
        ] {
            let [text, expected] = [text, expected].map(|one| {
                one.replace(
                    "URL",
                    "https://a.slack.com/archives/C1/p12?thread_ts=1.1&cid=C1",
                )
            });
            assert_eq!(redirect(&text, resolve).unwrap(), expected);
        }
    }
}
