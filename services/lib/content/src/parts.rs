//! Splits a text that is too long for one message.

use proto::limits::MESSAGE_BYTES_MAX;

/// Cuts at the ends of lines, into at most `count_max` messages of the largest size.
pub fn split(text: &str, count_max: usize) -> Vec<String> {
    const FENCE: &str = "```";
    let mut texts = Vec::new();
    let mut rest = text.trim().to_owned();
    while !rest.is_empty() && texts.len() < count_max {
        if rest.len() <= MESSAGE_BYTES_MAX {
            texts.push(rest);
            break;
        }
        let mut end = MESSAGE_BYTES_MAX - FENCE.len() - 1;
        // A link and its host stay in one message.
        while !rest.is_char_boundary(end) || rest.get(end..).is_some_and(|it| it.starts_with(" ("))
        {
            end -= 1;
        }
        let part = rest.get(..end).unwrap_or_default();
        let line_end = part.rfind('\n').filter(|at| *at > FENCE.len());
        let word_end = || {
            let spaces = part.rmatch_indices(' ').map(|(at, _)| at);
            let mut late = spaces.take_while(|at| *at > end / 2);
            let is_host = |at| rest.get(at..).is_some_and(|it| it.starts_with(" ("));
            Some(late.find(|at| !is_host(*at))? + 1)
        };
        let end = line_end.or_else(word_end).unwrap_or(end);
        let others = rest.split_off(end);
        let is_code = rest.matches(FENCE).count() % 2 == 1;
        let (after, before) = match is_code {
            true => (format!("\n{FENCE}"), format!("{FENCE}\n")),
            false => <(String, String)>::default(),
        };
        // The replicas refuse a message of white space alone.
        if !rest.trim_end().is_empty() {
            texts.push(format!("{}{after}", rest.trim_end()));
        }
        rest = format!("{before}{}", others.trim_start_matches('\n'));
    }
    texts
}
