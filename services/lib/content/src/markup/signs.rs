//! Predicts whether the web app takes a run of `*`, `_` or `~` for formatting.
//!
//! The rules are in web/src/core/markdown/inline.ts. These are simpler, and each errs towards adding a mark.
//! `before` and `after` are the whole text on each side of the run.

/// If false, the run opens nothing.
pub(crate) fn may_open(before: &str, run: &str, after: &str) -> bool {
    let (last, next) = (last(before), first(after));
    if next.is_whitespace() || run.len() > 3 || run.len() == 1 && "./".contains(next) {
        return false;
    }
    // After a Chinese, Japanese or Korean letter, only stars and `~~` format.
    if !run.starts_with('*') && run != "~~" && ('ぁ'..='힣').contains(&last) {
        return false;
    }
    let is_border = "([{\"'-/".contains(last) || is_unknown(last);
    run == "**"
        || last.is_whitespace()
        || "*_~".contains(last)
        || is_border && !")]}\"',;".contains(next)
}

/// If false, the run closes nothing.
pub(crate) fn may_close(before: &str, run: &str, after: &str) -> bool {
    let (last, next) = (last(before), first(after));
    if " \t\n/,".contains(last) || run.len() > 3 {
        return false;
    }
    matches!(run, "**" | "~~")
        || ends_word(after)
        || "*_~".contains(next)
        || is_unknown(next)
        || next == '.' && !first(&after[1..]).is_ascii()
        || next == '/' && run.starts_with('*')
}

/// If true, signs around `content` format it. The arguments exclude the signs of directly nested formatting.
pub(crate) fn surely_formats(before: &str, content: &str, after: &str) -> bool {
    let is_emoji = |c| matches!(c, '\u{1f400}'..='\u{1f53d}' | '\u{1f600}'..='\u{1f64f}');
    let is_word = |c: char| {
        c.is_ascii_alphanumeric()
            || c.is_alphabetic() && matches!(c, 'À'..='ʯ' | 'Ά'..='ԯ' | 'א'..='ת' | 'ء'..='ي')
            || matches!(c, 'ぁ'..='ゖ' | 'ァ'..='ヺ' | '一'..='鿿' | '가'..='힣')
    };
    let start = first(content);
    let opens = match last(before) {
        ' ' | '\t' | '\n' | '\u{a0}' => !"./*_~".contains(start),
        '(' | '[' | '"' | '\'' | '“' => is_word(start),
        _ => false,
    };
    opens
        && content.trim_matches(|c: char| c.is_whitespace() || c == '\u{feff}') == content
        && content.contains(|c| is_word(c) || is_emoji(c))
        && !"/,*_~".contains(last(content))
        && ends_word(after)
}

fn ends_word(after: &str) -> bool {
    match after.strip_prefix('.').map(first) {
        Some(next) => !next.is_alphanumeric() && next != '_',
        None => " \t\n\u{a0})]}\"'”’,;:!?…|-".contains(first(after)),
    }
}

/// Emoji, scripts without spaces, and rare punctuation or white space.
fn is_unknown(c: char) -> bool {
    c.is_control() || !c.is_ascii() && (c > 'ԯ' || !c.is_alphabetic())
}

pub(crate) fn first(text: &str) -> char {
    text.chars().next().unwrap_or(' ')
}

pub(crate) fn last(text: &str) -> char {
    text.chars().next_back().unwrap_or(' ')
}
