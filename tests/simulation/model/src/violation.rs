//! The rules that the model checks, and their violations.

use std::fmt;

/// Invariants and durability rules of `docs/consensus.md`, grouped by the check that covers them.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, PartialOrd, Ord)]
pub enum Rule {
    /// I1, I9: one value per slot, over all nodes and all time.
    Agreement,
    /// I3: a promise never decreases.
    Promise,
    /// I4, I19: one value per ballot and slot is sent, by the owner of the ballot.
    OneValue,
    /// I5, I6, D1, D2: what a message promises is durable when it is sent.
    PersistBeforeSend,
    /// I7, D3: what is decided is on the disks of a quorum.
    Chosen,
    /// I9, I16, D5: entries are applied in order, when they are decided and durable.
    Applied,
    /// I3, I16: decided rows are never overwritten or lost, and no row is replaced at a lower
    /// ballot.
    Rows,
    /// I12, R4: a slot belongs to one epoch, and an epoch begins on a complete prefix.
    Epochs,
    /// I15: a linearizable read sees everything acknowledged before it began.
    Reads,
    /// I20: the assertions of the core hold.
    Assertion,
    /// I20: no core halts.
    Halt,
}

impl Rule {
    pub const ALL: [Self; 11] = [
        Self::Agreement,
        Self::Promise,
        Self::OneValue,
        Self::PersistBeforeSend,
        Self::Chosen,
        Self::Applied,
        Self::Rows,
        Self::Epochs,
        Self::Reads,
        Self::Assertion,
        Self::Halt,
    ];

    /// The name on the command line and in reports.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Agreement => "agreement",
            Self::Promise => "promise",
            Self::OneValue => "one-value",
            Self::PersistBeforeSend => "persist-before-send",
            Self::Chosen => "chosen",
            Self::Applied => "applied",
            Self::Rows => "rows",
            Self::Epochs => "epochs",
            Self::Reads => "reads",
            Self::Assertion => "assertion",
            Self::Halt => "halt",
        }
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Violation {
    pub rule: Rule,
    pub text: String,
}

impl Violation {
    #[must_use]
    pub const fn new(rule: Rule, text: String) -> Self {
        Self { rule, text }
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.rule, self.text)
    }
}
