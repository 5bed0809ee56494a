//! The cells of a table for spreadsheets.
//!
//! Must hold: no name becomes a formula, whatever separator the program expects.

pub fn quoted(cell: &str) -> String {
    format!("\"{}\"", cell.replace('"', "\"\""))
}

/// What a person wrote. An apostrophe keeps a spreadsheet from calculating. It is also needed after a
/// semicolon or a line break: a German Excel begins a cell there.
pub fn text(written: &str) -> String {
    let mut safe = String::with_capacity(written.len());
    let mut begins = true;
    for letter in written.chars() {
        let is_formula = matches!(letter, '=' | '+' | '-' | '@' | '＝' | '＋' | '－' | '＠');
        if begins && is_formula {
            safe.push('\'');
        }
        begins = matches!(letter, ';' | ',' | '"' | '\t' | '\n' | '\r')
            || begins && letter.is_whitespace();
        safe.push(letter);
    }
    safe
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_names_from_becoming_formulas() {
        for (written, safe) in [
            ("Ann-Marie", "Ann-Marie"),
            ("ann@home", "ann@home"),
            ("-1", "'-1"),
            ("@SUM(A1)", "'@SUM(A1)"),
            ("＝1", "'＝1"),
            (" =1", " '=1"),
            ("Ann;=1", "Ann;'=1"),
            ("Ann\n=1", "Ann\n'=1"),
            ("Ann\"=1", "Ann\"'=1"),
        ] {
            assert_eq!(text(written), safe);
        }
    }
}
