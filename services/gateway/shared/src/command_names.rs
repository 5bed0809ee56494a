//! The names of slash commands, which bots and integrations share.

/// The web app's commands that a team cannot replace. A test compares them with
/// `web/src/features/slash-commands/commands.ts`.
const BUILT_IN: [&str; 6] = ["invite", "me", "remind", "shrug", "status", "topic"];

/// Turns `/Deploy`, as a phone's keyboard writes it, into `deploy`.
pub fn normalised(typed: &str) -> String {
    typed.trim().trim_start_matches('/').to_ascii_lowercase()
}

pub fn is_built_in(name: &str) -> bool {
    BUILT_IN.contains(&name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn knows_the_commands_of_the_page() {
        let path = "../../../web/src/features/slash-commands/commands.ts";
        let path = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
        let page = std::fs::read_to_string(path).expect("the page");
        let list = |start: &str| -> Vec<&str> {
            let list = page.split_once(start).expect("a list").1;
            let list = list.split_once("= [").expect("its start").1;
            let list = list.split_once(']').expect("its end").0;
            list.split('"').skip(1).step_by(2).collect()
        };
        let mut names = list("const COMMANDS");
        names.retain(|name| !list("const REPLACEABLE").contains(name));
        assert_eq!(names, BUILT_IN);
    }
}
