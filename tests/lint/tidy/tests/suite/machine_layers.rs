//! The state machine's modules depend only on lower layers, and never on each other in a cycle.
//!
//! A *unit* is a feature or another top-level module. It depends on every unit that it names in a
//! path, including re-exports. Features also add methods to `Context` and `Reader`. Calling such a
//! method needs no import, so the call counts as a dependency on the unit that defines the method.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use anyhow::{Result, ensure};
use tidy::files;

const MACHINE: &str = "services/replica/machine/src/";

/// From bottom to top. All other modules are above these, and so are the re-exports in `lib.rs`.
const LAYERS: [&str; 9] = [
    "limits",
    "model",
    "storage",
    "names",
    "permissions",
    "policy",
    "search",
    "shared",
    "features",
];

/// The only types that may have methods outside the unit that defines them.
const EXTENSIBLE: [&str; 2] = ["Context", "Reader"];

/// The dependencies of each unit, with one example for the error message.
type Graph = BTreeMap<String, BTreeMap<String, String>>;

/// A top-level item of a file, such as an import, a function or an `impl` block.
struct Item<'a> {
    file: &'a str,
    module: Vec<&'a str>,
    tokens: Vec<&'a str>,
}

impl<'a> Item<'a> {
    /// The type of an `impl` block, unless the block implements a trait.
    fn self_type(&self) -> Option<&'a str> {
        let header = self.tokens.split(|token| *token == "{").next()?;
        let start = header.iter().position(|token| *token == "impl")?;
        if header.contains(&"fn") || header.contains(&"for") {
            return None;
        }
        let (mut depth, mut name) = (0, None);
        for &token in &header[start..] {
            match token {
                "<" => depth += 1,
                ">" => depth -= 1,
                "where" => break,
                _ if depth == 0 => name = Some(token),
                _ => {}
            }
        }
        name
    }

    /// The names that follow a keyword such as `fn`.
    fn declared(&self, keyword: &str) -> impl Iterator<Item = &'a str> {
        let pairs = self.tokens.windows(2);
        pairs.filter_map(move |pair| (pair[0] == keyword).then_some(pair[1]))
    }

    /// The paths that begin with `crate` or `super`, relative to the crate's root.
    fn paths(&self) -> Vec<Vec<&'a str>> {
        let (mut paths, mut rest) = (Vec::new(), self.tokens.as_slice());
        while !rest.is_empty() {
            rest = match rest {
                ["crate" | "super", "::", ..] => read_path(self.module.clone(), rest, &mut paths),
                _ => &rest[1..],
            };
        }
        paths
    }

    /// The methods of `owner` that the item may call. Types are not inferred: the receivers are
    /// `self`, variables declared with that type, and those named after it.
    fn calls(&self, owner: &str) -> Vec<&'a str> {
        let variable = owner.to_lowercase();
        let mut receivers = vec![owner, &variable];
        if self.self_type() == Some(owner) {
            receivers.extend(["self", "Self"]);
        }
        let mut tokens = self.tokens.clone();
        tokens.retain(|token| !matches!(*token, "&" | "mut") && !token.starts_with('\''));
        let mut calls = Vec::new();
        for window in tokens.windows(4) {
            match *window {
                [name, ":" | "=", source, next]
                    if source == owner || next == ";" && receivers.contains(&source) =>
                {
                    receivers.push(name)
                }
                [receiver, ".", method, "(" | "::"] | [receiver, "::", method, _]
                    if receivers.contains(&receiver) =>
                {
                    calls.push(method)
                }
                _ => {}
            }
        }
        calls
    }
}

/// Reads a path or a `use` tree below `path` into `paths`, and returns the tokens after it.
fn read_path<'a, 't>(
    mut path: Vec<&'a str>,
    mut tokens: &'t [&'a str],
    paths: &mut Vec<Vec<&'a str>>,
) -> &'t [&'a str] {
    loop {
        match tokens[0] {
            "{" => {
                while tokens[0] != "}" {
                    tokens = match tokens {
                        ["{" | ",", next, ..] if *next != "}" => {
                            read_path(path.clone(), &tokens[1..], paths)
                        }
                        _ => &tokens[1..],
                    };
                }
                return &tokens[1..];
            }
            "crate" => path.clear(),
            "super" => _ = path.pop(),
            "self" | "*" => {}
            name => path.push(name),
        }
        if tokens[1] != "::" {
            paths.push(path);
            return &tokens[1..];
        }
        tokens = &tokens[2..];
    }
}

/// The length of the token, comment or literal at the start of `code`.
fn token_length(code: &str) -> usize {
    let is_word = |c: char| c.is_alphanumeric() || c == '_';
    let after = |start: usize, end: &str| {
        code[start..]
            .find(end)
            .map_or(code.len(), |at| start + at + end.len())
    };
    let start: Vec<char> = code.chars().take(3).collect();
    match start[..] {
        ['/', '/', ..] => after(2, "\n"),
        [':', ':', ..] => 2,
        ['r', '#', '"'] => after(3, "\"#"),
        ['r', '"', ..] => after(2, "\""),
        ['"', ..] => {
            let mut end = 1;
            while code.as_bytes()[end] != b'"' {
                end += 1 + usize::from(code.as_bytes()[end] == b'\\');
            }
            end + 1
        }
        ['\'', '\\', _] => after(3, "'"),
        ['\'', _, '\''] => after(1, "'"),
        ['\'', ..] => 1 + token_length(&code[1..]),
        [first, ..] if !is_word(first) => first.len_utf8(),
        _ => code.find(|c| !is_word(c)).unwrap_or(code.len()),
    }
}

/// The items of a file. Tests are left out, because they may use any layer.
fn items<'a>(file: &'a str, mut code: &'a str) -> Vec<Item<'a>> {
    let (mut items, mut tokens, mut depth) = (Vec::new(), Vec::new(), 0);
    while !code.trim_start().is_empty() {
        let token;
        (token, code) = code.trim_start().split_at(token_length(code.trim_start()));
        match token {
            "{" | "[" | "(" => depth += 1,
            "}" | "]" | ")" => depth -= 1,
            _ if token.starts_with("//") => continue,
            _ => {}
        }
        tokens.push(token);
        if depth == 0 && matches!(token, "}" | ";") {
            let module = file.trim_end_matches(".rs").split('/').collect();
            items.push(Item {
                file,
                module,
                tokens: std::mem::take(&mut tokens),
            });
        }
    }
    items.retain(|item| {
        !item
            .tokens
            .starts_with(&["#", "[", "cfg", "(", "test", ")"])
    });
    items
}

fn unit_of(path: &[&str]) -> String {
    match path {
        ["features", feature, ..] => format!("features/{feature}"),
        [module, ..] => (*module).to_owned(),
        [] => "lib".to_owned(),
    }
}

fn layer_of(unit: &str) -> usize {
    let module = unit.split('/').next();
    LAYERS
        .iter()
        .position(|layer| Some(*layer) == module)
        .unwrap_or(LAYERS.len())
}

fn dependencies(items: &[Item<'_>]) -> Graph {
    let units: BTreeSet<String> = items.iter().map(|item| unit_of(&item.module)).collect();
    let mut methods = BTreeMap::new();
    for item in items {
        for method in item.declared("fn") {
            methods.insert((item.self_type(), method), unit_of(&item.module));
        }
    }
    let mut graph = Graph::new();
    for item in items {
        let from = unit_of(&item.module);
        let edges = graph.entry(from.clone()).or_default();
        for path in item.paths() {
            // A re-export in `lib.rs` or `features.rs`, or an import of all features, could lead anywhere.
            let to = Some(unit_of(&path)).filter(|to| units.contains(to) && to != "features");
            edges.insert(
                to.unwrap_or_else(|| "lib".to_owned()),
                format!("{} uses crate::{}", item.file, path.join("::")),
            );
        }
        for owner in EXTENSIBLE {
            for method in item.calls(owner) {
                if let Some(to) = methods.get(&(Some(owner), method)) {
                    edges.insert(to.clone(), format!("{} calls {owner}::{method}", item.file));
                }
            }
        }
        edges.remove(&from);
    }
    graph
}

/// The examples along the shortest cycle through `start`.
fn cycle_through<'a>(graph: &'a Graph, start: &'a String) -> Option<Vec<&'a str>> {
    let mut queue = VecDeque::from([(start, Vec::new())]);
    let mut seen = BTreeSet::new();
    while let Some((unit, trail)) = queue.pop_front() {
        for (next, example) in graph.get(unit).into_iter().flatten() {
            let trail = [trail.as_slice(), &[example.as_str()]].concat();
            if next == start {
                return Some(trail);
            }
            if seen.insert(next) {
                queue.push_back((next, trail));
            }
        }
    }
    None
}

/// `sources`: the path below `src` and the text of each file.
fn violations(sources: &[(&str, &str)]) -> Vec<String> {
    let items: Vec<Item<'_>> = sources
        .iter()
        .flat_map(|(file, code)| items(file, code))
        .collect();
    let graph = dependencies(&items);
    let mut found = Vec::new();
    for (from, edges) in &graph {
        for (to, example) in edges {
            if to == "lib" {
                found.push(format!("not imported from its own module: {example}"));
            } else if layer_of(to) > layer_of(from) {
                found.push(format!("points to a higher layer: {example}"));
            }
        }
    }
    let cycles = graph.keys().filter_map(|unit| cycle_through(&graph, unit));
    if let Some(cycle) = cycles.min_by_key(Vec::len) {
        found.push(format!("cycle: {}", cycle.join(", and ")));
    }
    let mut types = BTreeSet::new();
    for item in &items {
        let names = item.declared("struct").chain(item.declared("enum"));
        types.extend(names.map(|name| (unit_of(&item.module), name)));
    }
    for item in &items {
        if let Some(name) = item.self_type()
            && !EXTENSIBLE.contains(&name)
            && !types.contains(&(unit_of(&item.module), name))
        {
            found.push(format!(
                "extends another module's type: {name} in {}",
                item.file
            ));
        }
    }
    found
}

#[test]
fn state_machine_has_no_dependency_cycles() -> Result<()> {
    let files = files()?;
    let sources: Vec<(&str, &str)> = files
        .iter()
        .filter(|file| file.path.ends_with(".rs"))
        .filter_map(|file| Some((file.path.strip_prefix(MACHINE)?, file.text.as_str())))
        .collect();
    for layer in LAYERS {
        ensure!(
            sources.iter().any(|(file, _)| file.starts_with(layer)),
            "{MACHINE} has no module `{layer}`"
        );
    }
    let found = violations(&sources);
    ensure!(
        found.is_empty(),
        "move the item into the lower module, or into `shared`\n  {}",
        found.join("\n  ")
    );
    Ok(())
}

/// Adds a file to a crate in which `rooms` depends on `audit`.
fn violations_with(file: &str, code: &str) -> String {
    let rooms =
        "impl Context<'_> { fn join(&self) { self.record(); } } impl Reader { fn rooms(&self) {} }";
    let audit = "impl Context<'_> { fn record(&self) {} }";
    violations(&[
        ("features/rooms.rs", rooms),
        ("features/audit.rs", audit),
        (file, code),
    ])
    .join("\n")
}

#[test]
fn finds_planted_cycles() {
    for code in [
        "use crate::features::rooms::Room;",
        "use crate::features::{audit::{self, A as B}, rooms,};",
        "pub(crate) use super::super::rooms::*;",
        "fn f() { g('\"', \"//\"); crate::features::rooms::find(); }",
        "impl<'a> Context<'a> { fn f(&self) { self\n.join(); } }",
        "impl Context<'_> { fn f(&self) { let this = self; this.join(); } }",
        "impl Reader { fn f(&self) { g(Self::rooms); } }",
        "fn f(entry: &'a mut Context<'_>) { entry.join(); }",
    ] {
        let found = violations_with("features/audit/log.rs", code);
        assert!(found.starts_with("cycle"), "{code}: {found}");
    }
}

#[test]
fn finds_upward_and_hidden_dependencies() {
    for (code, expected) in [
        ("use crate::features::rooms;", "points to a higher layer"),
        ("fn f() { context.join(); }", "points to a higher layer"),
        ("use crate::Room;", "not imported from"),
        ("use crate::features;", "not imported from"),
        ("impl Error { fn f() {} }", "extends"),
    ] {
        let found = violations_with("storage/rows.rs", code);
        assert!(found.starts_with(expected), "{code}: {found}");
    }
}

#[test]
fn ignores_comments_tests_and_methods_of_other_types() {
    for code in [
        "/// See crate::features::rooms.\nfn f() {}",
        "#[cfg(test)] mod tests { use crate::features::rooms; }",
        "impl Context<'_> { fn f(&self) { names.join(); } }",
    ] {
        assert_eq!(violations_with("features/audit/log.rs", code), "");
    }
}
