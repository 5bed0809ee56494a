//! The names of reactions in Slack and Mattermost, with their skin tones.

use proto::limits::{EMOJI_BYTES_MAX, EMOJI_NAME_BYTES_MAX};

use crate::emoji::{by_name, name_of};

/// Mattermost's suffixes. The longer ones come first, because they end like others.
const TONES: [(&str, char); 5] = [
    ("_medium_light_skin_tone", '🏼'),
    ("_medium_dark_skin_tone", '🏾'),
    ("_light_skin_tone", '🏻'),
    ("_medium_skin_tone", '🏽'),
    ("_dark_skin_tone", '🏿'),
];

/// The emoji for a name, or `:name:` for a custom one. Slack counts all tones as one reaction, so its tone is
/// dropped.
pub fn reaction(name: &str) -> Option<String> {
    let name = name
        .split("::")
        .next()
        .unwrap_or_default()
        .trim_matches(':');
    let toned = TONES.iter().find_map(|(suffix, tone)| {
        let mut signs = by_name(name.strip_suffix(suffix)?)?.chars();
        let first = signs.next()?;
        Some(format!(
            "{first}{tone}{}",
            signs.as_str().trim_start_matches('\u{fe0f}')
        ))
    });
    let is_sign = |c: char| !c.is_alphabetic() && !c.is_control() && !c.is_whitespace();
    let is_emoji = !name.is_ascii() && name.len() <= EMOJI_BYTES_MAX && name.chars().all(is_sign);
    let standard = toned.or_else(|| {
        by_name(name)
            .or_else(|| is_emoji.then_some(name))
            .map(str::to_owned)
    });
    standard.or_else(|| custom_name(name).map(|name| format!(":{name}:")))
}

/// A valid name for a custom emoji. Other letters, which Slack allows, become their numbers.
pub fn custom_name(name: &str) -> Option<String> {
    let letter = |c: char| match c {
        'a'..='z' | '0'..='9' | '_' | '-' | '+' => c.to_string(),
        _ if c.is_ascii() => "_".to_owned(),
        _ => format!("{:x}", u32::from(c)),
    };
    let mut name: String = name.to_lowercase().chars().map(letter).collect();
    name.truncate(EMOJI_NAME_BYTES_MAX);
    Some(name).filter(|name| !name.is_empty())
}

/// The name that [`reaction`] turns into this emoji. One that has no name stands for itself.
pub fn mattermost_name(emoji: &str) -> String {
    let toned = TONES.iter().find_map(|(suffix, tone)| {
        let (first, rest) = emoji
            .split_once(*tone)
            .filter(|(first, _)| first.chars().count() == 1)?;
        Some(format!("{}{suffix}", name_of(&format!("{first}{rest}"))?))
    });
    toned.unwrap_or_else(|| {
        name_of(emoji)
            .unwrap_or_else(|| emoji.trim_matches(':'))
            .to_owned()
    })
}

/// The name by which a bot for Slack knows a reaction, such as `+1::skin-tone-4`.
pub fn slack_name(emoji: &str) -> String {
    let name = mattermost_name(emoji);
    let toned = TONES.iter().filter(|(_, tone)| emoji.contains(*tone));
    let mut toned = toned.filter_map(|(suffix, tone)| {
        let number = u32::from(*tone) - u32::from('🏻') + 2;
        Some(format!(
            "{}::skin-tone-{number}",
            name.strip_suffix(suffix)?
        ))
    });
    toned.next().unwrap_or_else(|| name.clone())
}

/// As [`reaction`], but with the tone of a name from [`slack_name`].
pub fn toned_reaction(name: &str) -> Option<String> {
    let toned = name
        .trim_matches(':')
        .split_once("::")
        .and_then(|(base, tone)| {
            let tone = by_name(tone)?;
            let (suffix, _) = TONES.iter().find(|(_, known)| tone.contains(*known))?;
            by_name(base).and_then(|_| reaction(&format!("{base}{suffix}")))
        });
    toned.or_else(|| reaction(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn brings_every_reaction_back_from_its_name() {
        for emoji in ["👍", "👍🏽", "👋🏼", "✌🏿", "🤷🏻‍♀️", "❤️", "🇩🇪", "✓", ":our-logo:"]
        {
            assert_eq!(reaction(&mattermost_name(emoji)).as_deref(), Some(emoji));
            assert_eq!(toned_reaction(&slack_name(emoji)).as_deref(), Some(emoji));
        }
        assert_eq!(slack_name("👍🏽"), "+1::skin-tone-4");
        assert_eq!(mattermost_name("👍🏽"), "+1_medium_skin_tone");
    }

    #[test]
    fn reads_the_names_of_slack() {
        assert_eq!(reaction("+1::skin-tone-3").as_deref(), Some("👍"));
        assert_eq!(reaction("Party Parrot").as_deref(), Some(":party_parrot:"));
        assert_eq!(reaction("了解").as_deref(), Some(":4e8689e3:"));
        assert_eq!(reaction(""), None);
    }
}
