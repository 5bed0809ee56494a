//! Downloads of any size: after an error they continue where they stopped.

use std::fs::File;
use std::os::unix::fs::FileExt as _;

use backon::BackoffBuilder as _;
use reqwest::StatusCode;
use rusty_s3::Method;

use crate::{Bucket, Error};

impl Bucket {
    /// Replaces the content of a file with that of an object. The caller syncs it.
    ///
    /// # Errors
    /// As [`Bucket::put`]; when there is no such object; when the file cannot be written.
    pub async fn get_file(&self, name: &str, file: &File) -> Result<(), Error> {
        let (mut written, mut furthest, mut pauses) = (0, 0, self.backoff.build());
        loop {
            let Err(error) = self.get_rest(name, file, &mut written).await else {
                return Ok(file.set_len(written)?);
            };
            // A large download may break any number of times, as long as it advances.
            if written > furthest {
                (furthest, pauses) = (written, self.backoff.build());
            }
            self.prepare_retry(&mut pauses, error).await?;
        }
    }

    async fn get_rest(&self, name: &str, file: &File, written: &mut u64) -> Result<(), Error> {
        let mut request = self.request(Method::Get, name);
        if *written > 0 {
            request = request.header("range", format!("bytes={written}-"));
        }
        let mut response = self.send(&request).await?;
        // A server may ignore the range.
        if response.status() != StatusCode::PARTIAL_CONTENT {
            *written = 0;
        }
        while let Some(piece) = self.unless_stalled(response.chunk()).await? {
            file.write_all_at(&piece, *written)?;
            *written += piece.len() as u64;
        }
        Ok(())
    }
}
