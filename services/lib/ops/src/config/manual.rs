//! Generates the tables of settings in the manual.

use std::fmt::Write as _;
use std::io;

use super::{Settings, defaults, render};

/// Relative to the folder of a service, in which cargo runs its tests.
const MANUAL: &str = "../../docs/operate/settings.md";
const END: &str = "<!-- End of the generated table -->";

/// For a unit test of each service: compares the table in the manual with the declaration of `T`,
/// or writes it if the variable `UPDATE` is set.
///
/// # Errors
/// If the table is stale or missing.
pub fn check_manual<T: Settings>() -> io::Result<()> {
    let program = T::PROGRAM;
    let update = format!("UPDATE=1 cargo test -p {program} --lib config");
    let start = format!("<!-- Generated from config.rs of {program}: {update} -->");
    let committed = std::fs::read_to_string(MANUAL)?;
    let around = committed.split_once(&start).and_then(|(before, rest)| {
        let (_, after) = rest.split_once(END)?;
        Some((before, after))
    });
    let Some((before, after)) = around else {
        return Err(io::Error::other(format!(
            "{MANUAL} needs the lines `{start}` and `{END}`"
        )));
    };
    let wanted = format!("{before}{start}\n\n{}\n{END}{after}", table::<T>());
    if std::env::var_os("UPDATE").is_some() {
        return std::fs::write(MANUAL, wanted);
    }
    if committed != wanted {
        return Err(io::Error::other(format!(
            "{MANUAL} is stale: run `{update}` to regenerate it"
        )));
    }
    Ok(())
}

fn table<T: Settings>() -> String {
    let defaults = defaults::<T>();
    let mut out = "| Setting | Default | Meaning |\n|---|---|---|\n".to_owned();
    for (key, help) in T::FIELDS {
        let default = defaults.get(*key).and_then(render::literal);
        let default = match default.as_deref().map(|value| value.trim_matches('"')) {
            None | Some("" | "[]") => "empty".to_owned(),
            Some(value) => format!("`{value}`"),
        };
        // Writing to a String cannot fail.
        let _ = writeln!(out, "| `{key}` | {default} | {help} |");
    }
    out
}
