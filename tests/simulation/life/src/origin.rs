//! The state with which a life begins: none, or one that a release has written.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::Path;
use std::sync::OnceLock;

use flate2::read::GzDecoder;

use crate::violation::{Checked, Violation};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Origin {
    Empty,
    /// The data of the release `34fe70b`.
    Format7,
    /// The data of the release `2925fb2b`.
    Format14,
}

/// The batch versions that the releases write, and the current one.
pub(crate) const VERSIONS: [u32; 6] = [7, 11, 12, 13, 14, machine::limits::BATCH_VERSION];

/// A fixture is unpacked once per process, which takes longer than a life.
type Unpacked = OnceLock<Checked<Vec<u8>>>;

impl Origin {
    pub(crate) const ALL: [Self; 3] = [Self::Empty, Self::Format7, Self::Format14];

    pub(crate) const fn of_seed(seed: u64) -> Self {
        match seed % 8 {
            6 => Self::Format7,
            7 => Self::Format14,
            _ => Self::Empty,
        }
    }

    /// The batch version whose rules apply to the state.
    pub(crate) const fn version(self) -> u32 {
        match self {
            Self::Empty | Self::Format7 => VERSIONS[0],
            Self::Format14 => VERSIONS[1],
        }
    }

    /// The bytes of `state.db`; none for an empty state.
    pub(crate) fn state(self) -> Checked<Vec<u8>> {
        static FORMAT_7: Unpacked = OnceLock::new();
        static FORMAT_14: Unpacked = OnceLock::new();
        let (unpacked, fixture) = match self {
            Self::Empty => return Ok(Vec::new()),
            Self::Format7 => (&FORMAT_7, "state7-log2.tar.gz"),
            Self::Format14 => (&FORMAT_14, "state14-log2.tar.gz"),
        };
        let state = unpacked.get_or_init(|| {
            let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../scenarios/fixtures");
            let path = fixtures.join(fixture);
            unpack_state(&path).map_err(|error| Violation {
                invariant: "no-error",
                found: format!("cannot read {}: {error}", path.display()),
            })
        });
        state.clone()
    }
}

fn unpack_state(fixture: &Path) -> io::Result<Vec<u8>> {
    let mut files = tar::Archive::new(GzDecoder::new(File::open(fixture)?));
    for file in files.entries()? {
        let mut file = file?;
        if file.path()?.ends_with("backup/state.db") {
            let mut state = Vec::new();
            file.read_to_end(&mut state)?;
            return Ok(state);
        }
    }
    Err(io::Error::other("it has no backup/state.db"))
}
