//! Suggests the known key closest to a mistyped one.

use strsim::levenshtein;

/// Edits that are always tolerated: two swapped letters, the most common typo, count as two.
const EDITS_ALWAYS: usize = 2;

/// The closest of `known`, unless it is too different to be a typo: at most two letters or a third
/// of them may differ, or one name must contain the other.
pub fn nearest<'a>(key: &str, known: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let (distance, near) = known.map(|known| (levenshtein(key, known), known)).min()?;
    let contains = !key.is_empty() && (near.contains(key) || key.contains(near));
    let edits_max = EDITS_ALWAYS.max(key.len().max(near.len()) / 3);
    (contains || distance <= edits_max).then_some(near)
}

#[cfg(test)]
mod tests {
    use super::nearest;

    #[test]
    fn suggests_only_similar_keys() {
        let known = ["listen", "data", "election_timeout_ms"];
        assert_eq!(nearest("lisen", known.into_iter()), Some("listen"));
        assert_eq!(
            nearest("election_timeout", known.into_iter()),
            Some("election_timeout_ms")
        );
        assert_eq!(nearest("listne", known.into_iter()), Some("listen"));
        assert_eq!(nearest("colour", known.into_iter()), None);
    }
}
