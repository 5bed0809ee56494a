//! Argon2id with memory that is reused for the next password.
//!
//! In: a password, and a cost or a PHC string to verify against.
//! Must hold: the memory keeps nothing of a password after the call.

use std::fmt;

use argon2::password_hash::phc::{Output, ParamsString, PasswordHash, Salt};
use argon2::{Algorithm, Argon2, Block, Params, Version};
use rand::Rng as _;

/// As RFC 9106 recommends.
const SALT_BYTES: usize = 16;
/// glibc gives an allocation above 32 MiB a mapping of its own, and may keep smaller ones for ever
/// after they are freed (mallopt(3), "dynamic mmap threshold"). Pages that no hash touches cost nothing.
const RESERVED_BLOCKS_MIN: usize = 33 * 1024;

/// The working memory of one thread: as large as the highest cost so far, 19 MiB by default.
/// Dropping it returns it to the system.
#[derive(Default)]
pub(super) struct Memory(Vec<Block>);

impl fmt::Debug for Memory {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "Memory({} KiB)", self.0.len())
    }
}

impl Memory {
    /// The PHC string of a password, with a random salt.
    pub(super) fn hash(&mut self, params: &Params, password: &[u8]) -> Option<String> {
        let (algorithm, version) = (Algorithm::Argon2id, Version::V0x13);
        let mut salt = [0; SALT_BYTES];
        rand::rng().fill(&mut salt);
        let argon2 = Argon2::new(algorithm, version, params.clone());
        let bytes = params.output_len().unwrap_or(Params::DEFAULT_OUTPUT_LEN);
        let output = self.output(&argon2, password, &salt, bytes)?;
        let hash = PasswordHash {
            algorithm: algorithm.ident(),
            version: Some(version.into()),
            params: ParamsString::try_from(params).ok()?,
            salt: Some(Salt::new(&salt).ok()?),
            hash: Some(output),
        };
        Some(hash.to_string())
    }

    /// Whether `phc` is the hash of this password, at the cost that `phc` names. `None`: it is not
    /// a PHC string of argon2.
    pub(super) fn verify(&mut self, password: &[u8], phc: &str) -> Option<bool> {
        let hash = PasswordHash::new(phc).ok()?;
        let algorithm = Algorithm::try_from(hash.algorithm.as_str()).ok()?;
        let version = hash.version.map(Version::try_from).transpose().ok()?;
        let params = Params::try_from(&hash).ok()?;
        let (salt, wanted) = (hash.salt?, hash.hash?);
        let argon2 = Argon2::new(algorithm, version.unwrap_or_default(), params);
        let output = self.output(&argon2, password, &salt, wanted.len())?;
        // `Output` compares in constant time.
        Some(output == wanted)
    }

    fn output(
        &mut self,
        argon2: &Argon2<'_>,
        password: &[u8],
        salt: &[u8],
        bytes: usize,
    ) -> Option<Output> {
        let blocks = argon2.params().block_count();
        if self.0.len() < blocks {
            // Freed before the larger one is allocated.
            self.0 = Vec::new();
            self.0.reserve_exact(blocks.max(RESERVED_BLOCKS_MIN));
            self.0.resize(blocks, Block::new());
        }
        let memory = self.0.get_mut(..blocks)?;
        let mut buffer = [0; Output::MAX_LENGTH];
        let output = buffer.get_mut(..bytes)?;
        let hashed = argon2.hash_password_into_with_memory(password, salt, output, &mut *memory);
        // The blocks would let an attacker guess the password faster than its hash does.
        memory.fill(Block::new());
        hashed.ok()?;
        Output::new(output).ok()
    }
}

#[cfg(test)]
mod tests {
    use argon2::password_hash::{PasswordHasher as _, PasswordVerifier as _};

    use super::*;

    /// The library verifies these hashes and the other way round, since accounts outlive versions
    /// of both.
    #[test]
    fn is_compatible_with_the_library() {
        let mut memory = Memory::default();
        for (kib, passes, lanes) in [(8, 1, 1), (64, 2, 1), (32, 3, 2), (8, 1, 1)] {
            let params = Params::new(kib, passes, lanes, None).unwrap();
            let ours = memory.hash(&params, b"correct horse").unwrap();
            let parsed = PasswordHash::new(&ours).unwrap();
            let library = Argon2::default();
            library.verify_password(b"correct horse", &parsed).unwrap();
            library.verify_password(b"correct", &parsed).unwrap_err();

            let library = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
            let theirs = library.hash_password_with_salt(b"correct horse", &[7; SALT_BYTES]);
            let theirs: PasswordHash = theirs.unwrap();
            let theirs = theirs.to_string();
            assert_eq!(theirs.len(), ours.len(), "{theirs} {ours}");
            assert_eq!(memory.verify(b"correct horse", &theirs), Some(true));
            assert_eq!(memory.verify(b"correct", &theirs), Some(false));
        }
    }

    #[test]
    fn rejects_malformed_hashes() {
        let mut memory = Memory::default();
        for phc in [
            "",
            "nonsense",
            "$argon2id$nonsense",
            "$argon2id$v=19$m=8,t=1,p=1",
            "$argon2id$v=19$m=8,t=1,p=1$AAAAAAAAAAAAAAAAAAAAAA",
            "$scrypt$ln=16,r=8,p=1$aM15713r3Xsvxbi31lqr1Q$nFNh2CVHVjNldFVKDHDlm4CbdRSCdEBsjjJxD+iCs5E",
        ] {
            assert_eq!(memory.verify(b"", phc), None, "{phc}");
        }
    }

    #[test]
    fn clears_the_memory_after_use() {
        let mut memory = Memory::default();
        let params = Params::new(64, 1, 1, None).unwrap();
        memory.hash(&params, b"correct horse").unwrap();
        let words = memory.0.iter().flat_map(|block| block.as_ref());
        assert_eq!(memory.0.len(), 64);
        assert!(words.into_iter().all(|word: &u64| *word == 0));
    }
}
