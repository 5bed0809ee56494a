//! Makes the commands and the manual pages that a text names work as printed.

use std::path::Path;

use crate::local::plan::PACKAGE_DATA;
use crate::terminal::shell_word;

/// Adapts a text to the server with this data directory. Its commands are in backticks.
pub fn for_directory(text: &str, data: &Path) -> String {
    let is_package = data == Path::new(PACKAGE_DATA);
    let is_default = data.strip_prefix("./").unwrap_or(data) == Path::new("data");
    let command = |command: &str| match command.starts_with("chatterbox ") {
        true if is_package => format!("sudo {command}"),
        true if !is_default && !command.contains("--data") => {
            format!("{command} --data {}", shell_word(data.display()))
        }
        _ => command.to_owned(),
    };
    let adapt = |(index, part): (usize, &str)| match index % 2 {
        0 if is_package => part.replace("docs/", "/usr/share/doc/chatterbox/"),
        0 => part.to_owned(),
        _ => part
            .split(" && ")
            .map(command)
            .collect::<Vec<_>>()
            .join(" && "),
    };
    text.split('`')
        .enumerate()
        .map(adapt)
        .collect::<Vec<_>>()
        .join("`")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_the_data_directory_or_uses_sudo() {
        let text = "run `chatterbox down && chatterbox up` or `df`: docs/runbooks/bug.md";
        let adapted = |data: &str| for_directory(text, Path::new(data));
        assert_eq!(adapted("./data"), text);
        assert_eq!(
            adapted("/a b"),
            "run `chatterbox down --data '/a b' && chatterbox up --data '/a b'` or `df`: docs/runbooks/bug.md"
        );
        assert_eq!(
            adapted(PACKAGE_DATA),
            "run `sudo chatterbox down && sudo chatterbox up` or `df`: /usr/share/doc/chatterbox/runbooks/bug.md"
        );
    }
}
