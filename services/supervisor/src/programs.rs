//! Finds the programs of the services.

use std::path::PathBuf;

use anyhow::{Context, bail};
use local_cluster::kind::Kind;

/// Where `up` finds the programs of the services.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Services {
    /// In the directory of this program: `replica`, `gateway` and `membership`. For tests.
    Beside,
    /// In this program, as its commands `replica`, `gateway` and `membership`.
    Included,
}

#[derive(Debug, Clone)]
pub(crate) enum Programs {
    /// One program per service, in this directory.
    Separate(PathBuf),
    /// One program for all; the service is its first argument.
    Single(PathBuf),
}

impl Programs {
    pub(crate) fn find(services: Services) -> anyhow::Result<Self> {
        let this = std::env::current_exe().context("cannot locate this binary")?;
        if services == Services::Included {
            return Ok(Self::Single(this));
        }
        let directory = this
            .parent()
            .context("cannot find this binary's directory")?
            .to_owned();
        for kind in Kind::SERVICES {
            let path = directory.join(kind.program());
            if !path.exists() {
                bail!(
                    "{} is missing: it must be in the same directory as chatterctl. \
                     Alternatively, use the `chatterbox` binary, which includes all services \
                     (`cargo build -p chatterbox`)",
                    path.display()
                );
            }
        }
        Ok(Self::Separate(directory))
    }

    /// The program that runs a service, and its arguments.
    pub(crate) fn command(&self, kind: Kind) -> (PathBuf, Vec<String>) {
        let args = match (kind, self) {
            (Kind::Archiver, _) => vec!["archive".to_owned(), "run".to_owned()],
            (_, Self::Separate(_)) => Vec::new(),
            (_, Self::Single(_)) => vec![kind.program().to_owned()],
        };
        match self {
            Self::Separate(directory) => (directory.join(kind.program()), args),
            Self::Single(program) => (program.clone(), args),
        }
    }
}
