//! The list of commands in `--help`, in groups. clap itself can only list them all in a row.

/// Each heading with its commands. A test fails if a command is missing.
const GROUPS: [(&str, &[&str]); 9] = [
    (
        "Run a cluster on this machine",
        &["up", "down", "set", "settings", "logs", "purge"],
    ),
    ("Run it on several servers", &["join", "server"]),
    ("Send and read messages", &["chat", "send", "demo"]),
    (
        "Inspect any cluster",
        &["status", "health", "verify", "log"],
    ),
    (
        "Maintain a cluster",
        &["setup-link", "node", "ca", "user", "compact"],
    ),
    ("Import and export", &["import", "export"]),
    ("Back up and recover", &["backup", "archive", "restore"]),
    ("Simulate failures", &["kill", "pause", "resume"]),
    ("Run one service", &["replica", "gateway", "membership"]),
];

/// The list stays one section `Commands:`, in which only commands are indented by two spaces, because
/// programs read it.
pub(crate) fn with_groups(program: clap::Command) -> clap::Command {
    let mut list = String::new();
    for (heading, names) in GROUPS {
        let commands = names
            .iter()
            .filter_map(|name| program.find_subcommand(name));
        for (index, command) in commands.enumerate() {
            if index == 0 {
                list.push_str(&format!(" {heading}\n"));
            }
            let about = command.get_about().map(ToString::to_string);
            let (name, about) = (command.get_name(), about.unwrap_or_default());
            list.push_str(&format!("  {name:<16}{about}\n"));
        }
    }
    program.help_template(format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\nCommands:\n{list}\n\
         `help COMMAND` explains a command and its options.\n\nOptions:\n{{options}}"
    ))
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::with_groups;
    use crate::cli::{Cli, with_services};

    #[test]
    fn lists_each_command_once_and_no_empty_group() {
        let program = with_services(Cli::command());
        let help = with_groups(program.clone()).render_help().to_string();
        for command in program.get_subcommands() {
            let line = format!("\n  {} ", command.get_name());
            let expected = usize::from(!command.is_hide_set());
            assert_eq!(help.matches(&line).count(), expected, "{line} in {help}");
        }
        assert!(help.contains("Commands:\n Run a cluster on this machine\n  up "));
        assert!(help.contains("Run one service"), "{help}");
    }
}
