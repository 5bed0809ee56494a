//! Invisible marks that keep a converted message looking as it did in Slack or Mattermost.
//!
//! Our Markdown has no escape character, and signs format only where a person would expect it. Converters add
//! these marks where that would change the text. Both are deprecated format characters: keyboards do not produce
//! them, names cannot contain them, and search ignores them. The web app reads them in core/markdown/marks.ts.

/// The next character is text. A line that contains this mark starts no code block or tab-separated table.
pub const LITERAL: char = '\u{206a}';

/// On both sides of `*`, `**` or `~~`, the sign formats wherever it is. Alone, it ends a word or a URL.
pub const BOUNDARY: char = '\u{206b}';

/// Both marks, as a pattern.
pub const ALL: [char; 2] = [LITERAL, BOUNDARY];

/// The text for a reader that does not render our Markdown.
pub fn removed(text: &str) -> String {
    text.replace(ALL, "")
}

/// Marks the signs of inline formatting and links in a text that is not Markdown, such as a user's name.
pub fn literal(text: &str) -> String {
    let mut marked = String::with_capacity(text.len());
    for c in text.chars() {
        if "*_~`[]".contains(c) {
            marked.push(LITERAL);
        }
        marked.push(c);
    }
    marked
}

/// Keeps a line of inline Markdown from starting a block. Otherwise `> 5 years` would lose its sign to a quote, and
/// `1. Mai` would be a list.
pub fn inline_only(line: &str) -> String {
    let word = line.split(' ').next().unwrap_or_default();
    let sign = word.trim_start_matches(|c: char| c.is_ascii_digit());
    let starts_block = match sign.len() < word.len() {
        true => matches!(sign, "." | ")"),
        false => {
            [">", "```", "~~~"].iter().any(|one| word.starts_with(one))
                || word.chars().all(|c| "#-+*_•·▪".contains(c))
        }
    };
    let mut marked = line.to_owned();
    if starts_block {
        marked.insert(word.len() - sign.len(), LITERAL);
    }
    marked
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_the_start_of_a_block_and_leaves_inline_formatting() {
        for expected in [
            "^> 5 years",
            "1^. Mai",
            "^# of guests",
            "^- 5",
            "^---",
            "^```",
            "**Pizza**",
            "`code`",
            "#general",
            "-5",
            "1.5 hours",
            "10",
        ] {
            let marked = inline_only(&expected.replace('^', ""));
            assert_eq!(marked.replace(LITERAL, "^"), expected);
        }
    }
}
