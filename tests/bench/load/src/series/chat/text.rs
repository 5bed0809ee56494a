//! The texts of a chat. Their words are as unevenly frequent as those of a language, because a search
//! index would have little to do with the same few words in every message.

use std::hash::{DefaultHasher, Hash, Hasher as _};

use crate::limits::MESSAGE_BYTES;

const VOCABULARY: f64 = 20_000.0;

/// The text of the message with this number, which a [board](crate::board) finds in it. It is the same
/// for every system and in every round.
pub(super) fn text(number: u64) -> String {
    let mut text = format!("n={number}");
    while text.len() < MESSAGE_BYTES {
        // Zipf's law: the logarithm of a word's rank is evenly distributed.
        let fraction = hash((number, text.len())) as f64 / u64::MAX as f64;
        let rank = VOCABULARY.powf(fraction) as u64;
        // Frequent words are short.
        let length = 2 + rank.max(1).ilog2() as usize / 2;
        let letters = hash(rank)
            .to_le_bytes()
            .map(|byte| char::from(b'a' + byte % 26));
        text.push(' ');
        text.extend(letters.into_iter().take(length));
    }
    text.truncate(MESSAGE_BYTES - 1);
    text + "."
}

fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    fn texts_have_a_few_common_words_and_many_rare_ones() {
        let mut counts = BTreeMap::<String, usize>::new();
        for number in 0..1000 {
            let text = text(number);
            assert_eq!(text.len(), MESSAGE_BYTES);
            assert!(text.starts_with(&format!("n={number} ")), "{text}");
            for word in text.split(' ').skip(1) {
                *counts.entry(word.to_owned()).or_default() += 1;
            }
        }
        assert!(counts.len() > 3000, "{}", counts.len());
        assert!(counts.values().any(|count| *count > 500));
    }
}
