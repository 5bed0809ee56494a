//! The names of files, tidied when they arrive.
//!
//! Must hold: a name leaves no directory and hides no extension. Whatever the file was called, it gets a
//! name that can be saved on every system.

use proto::limits::FILE_NAME_BYTES_MAX;

/// For a file without a usable name.
const UNNAMED: &str = "file";

/// The name under which a file is stored.
pub fn tidy(name: &str) -> String {
    // Some programs send the whole path.
    let name = name.rsplit(['/', '\\']).next().unwrap_or_default();
    let name: String = name
        .chars()
        .filter(|c| !c.is_control() && !turns_text(*c))
        .collect();
    // Cutting comes before the other checks, because it can leave a dot at the end, or a device's name.
    let name = shorten(trim(&name), FILE_NAME_BYTES_MAX);
    match trim(&name) {
        "" => UNNAMED.to_owned(),
        name if is_reserved(name) => {
            trim(&shorten(&format!("_{name}"), FILE_NAME_BYTES_MAX)).to_owned()
        }
        name => name.to_owned(),
    }
}

/// Keeps one dot directly before the name, as in `.gitignore`.
fn trim(name: &str) -> &str {
    let is_padding = |c: char| c.is_whitespace() || c == '.';
    let name = name.trim_end_matches(is_padding);
    let start = name.len() - name.trim_start_matches(is_padding).len();
    &name[start - usize::from(name[..start].ends_with('.'))..]
}

/// Marks that change the direction of text: they would show `gpj.exe` as `exe.jpg`.
pub const fn turns_text(c: char) -> bool {
    matches!(c, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Names of devices, under which Windows saves no file.
pub fn is_reserved(name: &str) -> bool {
    let stem = name
        .split('.')
        .next()
        .unwrap_or_default()
        .to_ascii_uppercase();
    let numbered = |device: &str| {
        let number = stem.strip_prefix(device);
        number.is_some_and(|number| number.len() == 1 && number.as_bytes()[0].is_ascii_digit())
    };
    matches!(stem.as_str(), "CON" | "PRN" | "AUX" | "NUL") || numbered("COM") || numbered("LPT")
}

/// Cuts before the extension.
fn shorten(name: &str, bytes_max: usize) -> String {
    if name.len() <= bytes_max {
        return name.to_owned();
    }
    let extension = name.rfind('.').map_or("", |dot| &name[dot..]);
    // A longer one is no extension.
    let extension = if extension.len() > 16 { "" } else { extension };
    let stem = &name[..name.floor_char_boundary(bytes_max - extension.len())];
    format!("{}{extension}", stem.trim_end())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stores_names_that_every_system_can_save() {
        for (sent, stored) in [
            ("Hafenplan März.pdf", "Hafenplan März.pdf"),
            ("図面 (最終).png", "図面 (最終).png"),
            ("C:\\Users\\ann\\plan.pdf", "plan.pdf"),
            ("../../etc/passwd", "passwd"),
            ("photo\u{202e}gpj.exe", "photogpj.exe"),
            ("a\r\nSet-Cookie: x.txt", "aSet-Cookie: x.txt"),
            (" .htaccess. ", ".htaccess"),
            (".gitignore", ".gitignore"),
            ("...env.local", ".env.local"),
            (". notes", "notes"),
            ("con.txt", "_con.txt"),
            ("COM1", "_COM1"),
            ("COMMON.md", "COMMON.md"),
            ("..", "file"),
            ("", "file"),
        ] {
            assert_eq!(tidy(sent), stored, "{sent:?}");
        }
    }

    #[test]
    fn cuts_long_names_before_the_extension() {
        let name = tidy(&format!("{}.tar.gz", "ä".repeat(200)));
        assert!(
            name.len() <= FILE_NAME_BYTES_MAX && name.ends_with("ä.gz"),
            "{name}"
        );
        assert_eq!(tidy(&"x".repeat(300)).len(), FILE_NAME_BYTES_MAX);
        assert_eq!(tidy(&format!("con{}x.txt", " ".repeat(300))), "_con.txt");
        assert_eq!(
            tidy(&format!("a{}{}", ".".repeat(300), "b".repeat(20))),
            "a"
        );
    }
}
