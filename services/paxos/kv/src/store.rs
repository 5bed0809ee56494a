//! The replicated state: a map, and the two commands that change it.

use std::collections::BTreeMap;

use paxos_node::StateMachine;

#[derive(Default)]
pub(crate) struct Store(BTreeMap<String, String>);

impl Store {
    /// The value of `key`, or `-` if it is missing.
    pub(crate) fn get(&self, key: &str) -> &str {
        self.0.get(key).map_or("-", String::as_str)
    }
}

impl StateMachine for Store {
    type Response = String;

    /// Executes a command, which is the client's request line. Every node applies the same commands
    /// in the same order, so a compare-and-swap needs no lock.
    fn apply(&mut self, command: &[u8]) -> String {
        let command = String::from_utf8_lossy(command);
        match command.split_whitespace().collect::<Vec<_>>()[..] {
            ["cas", key, expected, _] if self.get(key) != expected => {
                format!("differs {}", self.get(key))
            }
            ["put", key, value] | ["cas", key, _, value] => {
                self.0.insert(key.to_owned(), value.to_owned());
                "ok".to_owned()
            }
            _ => "error invalid command".to_owned(),
        }
    }

    fn snapshot(&self) -> Vec<u8> {
        postcard::to_allocvec(&self.0).unwrap_or_else(|_| unreachable!("a map of strings"))
    }

    fn restore(snapshot: &[u8]) -> Option<Self> {
        postcard::from_bytes(snapshot).ok().map(Self)
    }
}
