//! Names of emoji in colons, as programs write them: `:fire:`.

use std::collections::HashMap;
use std::sync::LazyLock;

/// More than the longest name has.
const NAME_BYTES_MAX: usize = 64;

/// The table of Slack and Mattermost: in each line an emoji and its names, the usual one first.
const TABLE: &str = include_str!("../emoji/names.txt");

static BY_NAME: LazyLock<HashMap<&str, &str>> = LazyLock::new(|| {
    let rows = TABLE.lines().filter_map(|line| line.split_once(' '));
    rows.flat_map(|(emoji, names)| names.split(' ').map(move |name| (name, emoji)))
        .collect()
});

static BY_EMOJI: LazyLock<HashMap<String, &str>> = LazyLock::new(|| {
    let rows = TABLE.lines().filter_map(|line| line.split_once(' '));
    rows.filter_map(|(emoji, names)| {
        Some((emoji.replace(AS_PICTURE, ""), names.split(' ').next()?))
    })
    .collect()
});

/// The variation selector, in which keyboards differ.
const AS_PICTURE: char = '\u{fe0f}';

/// Names that programs written for Slack use, and that GitHub's table (gemoji) lacks. A test writes
/// them into the page's sources.
const SLACK_NAMES: &[(&str, &str)] = &[
    ("thinking_face", "🤔"),
    ("robot_face", "🤖"),
    ("octagonal_sign", "🛑"),
    ("siren", "🚨"),
    ("large_red_circle", "🔴"),
    ("large_orange_circle", "🟠"),
    ("large_yellow_circle", "🟡"),
    ("large_green_circle", "🟢"),
    ("blue_circle", "🔵"),
    ("large_purple_circle", "🟣"),
    ("large_red_square", "🟥"),
    ("large_orange_square", "🟧"),
    ("large_yellow_square", "🟨"),
    ("large_green_square", "🟩"),
    ("large_blue_square", "🟦"),
    ("double_vertical_bar", "⏸️"),
    ("black_square_for_stop", "⏹️"),
    ("ladybug", "🐞"),
    ("satellite_antenna", "📡"),
    ("rain_cloud", "🌧️"),
    ("spiral_calendar_pad", "🗓️"),
    ("spiral_note_pad", "🗒️"),
    ("shopping_trolley", "🛒"),
    ("skin-tone-2", "🏻"),
    ("skin-tone-3", "🏼"),
    ("skin-tone-4", "🏽"),
    ("skin-tone-5", "🏾"),
    ("skin-tone-6", "🏿"),
];

pub fn by_name(name: &str) -> Option<&'static str> {
    let retired = || (name == "simple_smile").then_some("🙂");
    BY_NAME
        .get(name)
        .copied()
        .or_else(|| on_the_page(name))
        .or_else(retired)
}

/// The name that Slack and Mattermost have for an emoji without a skin tone.
pub fn name_of(emoji: &str) -> Option<&'static str> {
    BY_EMOJI.get(&emoji.replace(AS_PICTURE, "")).copied()
}

fn on_the_page(name: &str) -> Option<&'static str> {
    let in_slack = || Some(SLACK_NAMES.iter().find(|(known, _)| *known == name)?.1);
    let in_gemoji = emojis::get_by_shortcode(name).map(emojis::Emoji::as_str);
    in_gemoji.or_else(in_slack)
}

/// Whether the page uses this name for a standard emoji, so that no custom one can have it.
pub fn is_standard_name(name: &str) -> bool {
    on_the_page(name).is_some()
}

/// Replaces the names outside of words and addresses.
pub fn with_emoji(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, after)) = rest.split_once(':') {
        out.push_str(before);
        rest = after;
        let is_apart = !out.ends_with(|c: char| c.is_alphanumeric() || c == '/' || c == ':');
        let end = after
            .bytes()
            .take(NAME_BYTES_MAX)
            .position(|byte| byte == b':');
        let found = end.filter(|_| is_apart).and_then(|end| {
            let emoji = by_name(after.get(..end)?)?;
            Some((emoji, after.get(end + 1..)?))
        });
        match found {
            Some((emoji, after)) => {
                out.push_str(emoji);
                rest = after;
            }
            None => out.push(':'),
        }
    }
    out.push_str(rest);
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gives_the_page_the_names_of_slack() {
        const PAGE: &str = "../../../web/src/features/emoji/slack-emoji.ts";
        const UPDATE: &str = "UPDATE=1 cargo test -p content emoji";
        let mut wanted = format!(
            "// Slack's names of emoji that gemoji lacks or uses differently. Generated: {UPDATE}\n\n\
             export const SLACK_NAMES: readonly (readonly [string, string])[] = [\n"
        );
        for (name, emoji) in SLACK_NAMES {
            assert!(
                emojis::get_by_shortcode(name).is_none(),
                "gemoji has {name}"
            );
            wanted.push_str(&format!("  [\"{name}\", \"{emoji}\"],\n"));
        }
        for (name, emoji) in std::collections::BTreeMap::from_iter(BY_NAME.iter()) {
            if emojis::get_by_shortcode(name).is_some_and(|other| other.as_str() != *emoji) {
                wanted.push_str(&format!("  [\"{name}\", \"{emoji}\"],\n"));
            }
        }
        wanted.push_str("];\n");
        testkit::assert_generated(PAGE, &wanted, UPDATE);
    }

    #[test]
    fn replaces_names_of_emoji() {
        for (theirs, ours) in [
            (":fire: on :x:", "🔥 on ❌"),
            (":otter: :south_georgia_south_sandwich_islands:", "🦦 🇬🇸"),
            (":face_palm: :flag-de: :satellite:", "🤦 🇩🇪 🛰️"),
            (":wave::skin-tone-4:", "👋🏽"),
            (
                "12:100:30 a:x:b http://a/:x:",
                "12:100:30 a:x:b http://a/:x:",
            ),
            (":our_logo: ::: :", ":our_logo: ::: :"),
        ] {
            assert_eq!(with_emoji(theirs), ours);
        }
    }
}
