//! The path of a library as `LD_PRELOAD` takes it.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

/// The path itself, or a link to it if the path contains a space or a colon. The dynamic linker splits
/// the variable at these, and then starts the program without the library.
pub fn preloadable(library: &Path) -> io::Result<PathBuf> {
    if !library.to_string_lossy().contains([' ', ':']) {
        return Ok(library.to_owned());
    }
    let mut hasher = DefaultHasher::new();
    library.hash(&mut hasher);
    let link = std::env::temp_dir().join(format!("chatterbox-{:x}.so", hasher.finish()));
    match std::os::unix::fs::symlink(library, &link) {
        Err(error) if error.kind() != ErrorKind::AlreadyExists => Err(error),
        // Another test may have made the link, but any user may have made another one.
        _ if std::fs::read_link(&link)? == library => Ok(link),
        _ => Err(io::Error::other(format!("delete {}", link.display()))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_a_path_with_a_space() {
        let library = Path::new("/my projects/libinterpose.so");
        let link = preloadable(library).unwrap();
        assert!(!link.to_string_lossy().contains(' '), "{link:?}");
        assert_eq!(std::fs::read_link(&link).unwrap(), library);
        assert_eq!(preloadable(library).unwrap(), link);
        std::fs::remove_file(link).unwrap();
    }
}
