//! Holds the certificate in use and replaces it without a restart.
//!
//! Input: a directory that another program writes (the local authority, Kubernetes). Output: the
//! certificate for the next handshake. Must hold: invalid files never replace valid ones; open
//! connections continue with the certificate they started with, unless the peer's server is removed.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, PoisonError, RwLock};

use tokio::time::sleep;

use crate::authority::PEERS_HEADING;
use crate::expiry::{ExpiryWarning, days_left};
use crate::identity::{Identity, Role};
use crate::limits::POLL_INTERVAL;
use crate::material::{CA_FILE, CERTIFICATE_FILE, Error, Files, KEY_FILE, Material};
use crate::persistent_error::PersistentError;
use crate::stamps::Stamps;

/// Certificate and trusted authorities of this process.
#[derive(Debug)]
pub(crate) struct Trust {
    directory: PathBuf,
    current: RwLock<Arc<Material>>,
    /// Counts the changes of the trusted authorities, on a server that has a roster.
    generation: AtomicU64,
}

impl Trust {
    /// Reads the directory. The certificate must have one of these roles.
    pub(crate) fn load(directory: &Path, roles: &[Role]) -> Result<(Arc<Self>, Files), Error> {
        let files = Files::read(directory)?;
        let material = Material::new(&files, directory)?;
        if !roles.contains(&material.identity.role) {
            return Err(Error::Role {
                directory: directory.to_owned(),
                found: material.identity,
                expected: names(roles),
            });
        }
        let trust = Self {
            directory: directory.to_owned(),
            current: RwLock::new(Arc::new(material)),
            generation: AtomicU64::new(0),
        };
        Ok((Arc::new(trust), files))
    }

    pub(crate) fn current(&self) -> Arc<Material> {
        let current = self.current.read().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(&current)
    }

    pub(crate) fn generation(&self) -> u64 {
        self.generation.load(Ordering::Acquire)
    }

    pub(crate) fn identity(&self) -> Identity {
        self.current().identity.clone()
    }

    /// Polls the files until all other references to this object are dropped.
    pub(crate) async fn follow(self: Arc<Self>, mut current_files: Files) {
        let mut warning = ExpiryWarning::default();
        let mut persistent_error = PersistentError::default();
        let mut stamps = Stamps::new(&self.directory, &[CA_FILE, CERTIFICATE_FILE, KEY_FILE]);
        let mut error = String::new();
        while Arc::strong_count(&self) > 1 {
            let current = self.current();
            let expiry_and_serial = (current.expires, current.serial.as_str());
            warning.check("service", expiry_and_serial, &self.directory);
            sleep(POLL_INTERVAL).await;
            // Files that were refused may become valid by the passing of time.
            if !stamps.may_have_changed() && error.is_empty() {
                continue;
            }
            error = match self.reload(&mut current_files).await {
                Ok(()) => String::new(),
                Err(error) => error.to_string(),
            };
            if persistent_error.should_log(&error) {
                tracing::error!(
                    why = error,
                    "the new certificate cannot be used; the previous one stays in use"
                );
            }
        }
    }

    async fn reload(&self, current_files: &mut Files) -> Result<(), Error> {
        let directory = self.directory.clone();
        let before = current_files.clone();
        let reloaded = tokio::task::spawn_blocking(move || {
            let files = Files::read(&directory)?;
            if files == before {
                return Ok(None);
            }
            let material = Material::new(&files, &directory)?;
            Ok::<_, Error>(Some((files, material)))
        });
        // The task is aborted only when the runtime stops.
        let Ok(reloaded) = reloaded.await else {
            return Ok(());
        };
        let Some((files, material)) = reloaded? else {
            return Ok(());
        };
        let identity = self.identity();
        if material.identity != identity {
            return Err(Error::Role {
                directory: self.directory.clone(),
                found: material.identity,
                expected: identity.to_string(),
            });
        }
        tracing::info!(
            serial = material.serial,
            days = days_left(material.expires),
            "a new certificate is in use"
        );
        *self.current.write().unwrap_or_else(PoisonError::into_inner) = Arc::new(material);
        // Other tools may replace a CA on one machine after the other. Open connections bridge that gap.
        let has_peers = String::from_utf8_lossy(&files.ca).contains(PEERS_HEADING);
        if has_peers && files.ca != current_files.ca {
            self.generation.fetch_add(1, Ordering::Release);
        }
        *current_files = files;
        Ok(())
    }
}

fn names(roles: &[Role]) -> String {
    let names: Vec<&str> = roles.iter().map(|role| role.name()).collect();
    names.join(" or ")
}
