//! Names as Mattermost allows them: small Latin letters, digits and dashes.

use std::collections::{HashMap, HashSet};

use data_encoding::HEXLOWER;
use ring::digest::{SHA256, digest};
use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;

/// Leaves room for a number within Mattermost's 64.
const SLUG_BYTES_MAX: usize = 54;

/// Gives each id its own slug. A slug depends only on the names, so it is the same after a move.
pub(super) fn unique<'n>(
    names: impl Iterator<Item = (u64, &'n str)>,
    reserved: &[&str],
) -> HashMap<u64, String> {
    let mut names: Vec<_> = names.map(|(id, name)| (slug(name), name, id)).collect();
    // A name that is a slug already keeps itself.
    names.sort_unstable_by_key(|(slug, name, id)| (slug != name, *name, *id));
    let mut taken: HashSet<String> = reserved.iter().map(ToString::to_string).collect();
    let mut numbers: HashMap<String, u64> = HashMap::new();
    let mut slugs = HashMap::new();
    for (base, _, id) in names {
        let number = numbers.entry(base.clone()).or_insert(1);
        let mut slug = base.clone();
        while !taken.insert(slug.clone()) {
            *number += 1;
            slug = format!("{base}-{number}");
        }
        slugs.insert(id, slug);
    }
    slugs
}

pub(super) fn slug(name: &str) -> String {
    let plain: String = name
        .to_lowercase()
        .replace('ß', "ss")
        .nfd()
        .filter(|c| !is_combining_mark(*c))
        .collect();
    let words: Vec<&str> = plain
        .split(|c: char| !c.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty())
        .collect();
    let mut slug = words.join("-");
    slug.truncate(SLUG_BYTES_MAX);
    match slug.trim_end_matches('-') {
        "" => format!(
            "x{}",
            HEXLOWER.encode(&digest(&SHA256, name.as_bytes()).as_ref()[..4])
        ),
        short if short.len() == 1 => format!("x-{short}"),
        slug => slug.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gives_every_name_a_valid_slug_of_its_own() {
        let names = ["Jürgen Groß", "jurgen-gross", "All", "港", "X"];
        let slugs = unique((0..).zip(names), &["all"]);
        assert_eq!(
            [0, 1, 2, 4].map(|id| slugs[&id].as_str()),
            ["jurgen-gross-2", "jurgen-gross", "all-2", "x-x"]
        );
        assert!(slugs[&3].len() == 9 && slugs[&3].is_ascii());
    }
}
