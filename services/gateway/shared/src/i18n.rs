//! The texts of emails and push notifications, in the reader's language.
//!
//! The catalogues are the JSON files in `locales/`. A message that is missing, empty or malformed falls
//! back to English.

mod message;

use std::collections::BTreeMap;
use std::sync::OnceLock;

use proto::v1::GetNotificationPreferencesRequest;

use frames::ids::UserId;
use gateway_core::errors::Error;
use gateway_core::replicas::reads::Reads;
use message::{Arguments, PluralRule};

/// English comes first, because it is the fallback.
static LANGUAGES: [Language; 7] = [
    Language::new("en", include_str!("../locales/en.json"), singular_for_one),
    Language::new("de", include_str!("../locales/de.json"), singular_for_one),
    Language::new("es", include_str!("../locales/es.json"), singular_for_one),
    Language::new("fr", include_str!("../locales/fr.json"), singular_below_two),
    Language::new("ja", include_str!("../locales/ja.json"), no_singular),
    Language::new(
        "pt-BR",
        include_str!("../locales/pt-BR.json"),
        singular_below_two,
    ),
    Language::new(
        "zh-Hans",
        include_str!("../locales/zh-Hans.json"),
        no_singular,
    ),
];

const fn singular_for_one(count: u64) -> &'static str {
    if count == 1 { "one" } else { "other" }
}

const fn singular_below_two(count: u64) -> &'static str {
    if count < 2 { "one" } else { "other" }
}

const fn no_singular(_: u64) -> &'static str {
    "other"
}

pub struct Language {
    pub tag: &'static str,
    json: &'static str,
    plural: PluralRule,
    /// Parsed from `json` on first use.
    messages: OnceLock<BTreeMap<String, String>>,
}

impl Language {
    const fn new(tag: &'static str, json: &'static str, plural: PluralRule) -> Self {
        Self {
            tag,
            json,
            plural,
            messages: OnceLock::new(),
        }
    }

    /// The closest language to a tag: German for `de-AT`, and English if there is no translation.
    pub fn of(tag: &str) -> &'static Self {
        let primary = |tag: &str| tag.split(['-', '_']).next().map(str::to_ascii_lowercase);
        let exact = LANGUAGES
            .iter()
            .find(|one| one.tag.eq_ignore_ascii_case(tag));
        exact
            .or_else(|| {
                LANGUAGES
                    .iter()
                    .find(|one| primary(one.tag) == primary(tag))
            })
            .unwrap_or_else(Self::english)
    }

    pub fn english() -> &'static Self {
        &LANGUAGES[0]
    }

    pub async fn of_user(reads: &Reads, user: UserId) -> Result<&'static Self, Error> {
        let request = GetNotificationPreferencesRequest { user: user.0 };
        let preferences = reads.query(request).await?.preferences;
        Ok(Self::of(&preferences.unwrap_or_default().language))
    }

    pub fn text(&self, key: &str, arguments: &Arguments<'_>) -> String {
        self.translated(key, arguments)
            .or_else(|| Self::english().translated(key, arguments))
            .unwrap_or_else(|| key.to_owned())
    }

    /// The subject and the body of an email: the messages `KEY.subject` and `KEY.body`.
    pub fn email(&self, key: &str, arguments: &Arguments<'_>) -> (String, String) {
        let part = |name: &str| self.text(&format!("{key}.{name}"), arguments);
        (part("subject"), part("body") + "\n")
    }

    fn translated(&self, key: &str, arguments: &Arguments<'_>) -> Option<String> {
        let pattern = self.messages().get(key).filter(|text| !text.is_empty())?;
        message::format(pattern, arguments, self.plural, None)
    }

    fn messages(&self) -> &BTreeMap<String, String> {
        self.messages
            .get_or_init(|| serde_json::from_str(self.json).unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    fn placeholders(pattern: &str) -> BTreeSet<&str> {
        let names = pattern
            .split('{')
            .skip(1)
            .filter_map(|rest| rest.split([',', '}']).next());
        let is_name =
            |name: &&str| !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_lowercase());
        names.filter(is_name).collect()
    }

    #[test]
    fn every_catalogue_is_registered_and_has_the_english_placeholders() {
        let files = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/locales"));
        assert_eq!(files.unwrap().count(), LANGUAGES.len());
        for language in &LANGUAGES {
            let tag = language.tag;
            assert!(!language.messages().is_empty(), "{tag} is not valid JSON");
            for (key, pattern) in language.messages().iter().filter(|one| !one.1.is_empty()) {
                let names = placeholders(Language::english().messages().get(key).expect(key));
                assert_eq!(placeholders(pattern), names, "{tag}: {key}");
                assert!(!pattern.contains('\''), "{tag}: {key}: use ’ as apostrophe");
                for value in ["1", "2", "5"] {
                    let arguments: Vec<_> = names.iter().map(|name| (*name, value)).collect();
                    assert!(
                        language.translated(key, &arguments).is_some(),
                        "{tag}: {key}"
                    );
                }
            }
        }
    }

    #[test]
    fn chooses_the_closest_language() {
        let chosen = ["de-AT", "PT-br", "pt", "zh-CN", "den", ""].map(|tag| Language::of(tag).tag);
        assert_eq!(chosen, ["de", "pt-BR", "pt-BR", "zh-Hans", "en", "en"]);
    }

    #[test]
    fn falls_back_to_english_with_its_plural_rule() {
        for json in [
            "{}",
            r#"{"push.hidden": ""}"#,
            r#"{"push.hidden": "{typo}"}"#,
        ] {
            let language = Language::new("xx", json, no_singular);
            assert_eq!(
                language.text("push.hidden", &[("count", "1")]),
                "New message"
            );
        }
    }
}
