//! Uploads of files of any size: large ones in parts, which are repeated one by one after an error.

use std::fs::File;
use std::os::unix::fs::FileExt as _;
use std::path::Path;

use backon::BackoffBuilder as _;
use bytes::Bytes;
use rusty_s3::Method;
use rusty_s3::actions::CreateMultipartUpload;

use crate::limits::PARTS_MAX;
use crate::request::Proof;
use crate::{Bucket, Error};

impl Bucket {
    /// # Errors
    /// As [`Bucket::put`], and when the file cannot be read.
    pub async fn put_file(&self, name: &str, path: &Path) -> Result<(), Error> {
        self.put_open_file(name, &File::open(path)?).await
    }

    /// # Errors
    /// As [`Bucket::put_file`].
    pub async fn put_open_file(&self, name: &str, file: &File) -> Result<(), Error> {
        let length = file.metadata()?.len();
        let part_bytes = self.part_bytes.max(length.div_ceil(PARTS_MAX));
        if length <= part_bytes {
            return self.put(name, read(file, 0, length)?).await;
        }
        let create = self.request(Method::Post, name).query("uploads", "");
        let created = self.call(&create).await?.xml();
        let created = CreateMultipartUpload::parse_response(&created).map_err(|_| Error::Answer)?;
        let upload = created.upload_id();
        let sent = self.put_parts(name, upload, file, length, part_bytes).await;
        if sent.is_err() {
            // Otherwise the parts would be stored, and paid for, for ever.
            let abort = self.request(Method::Delete, name).query("uploadId", upload);
            let _ = self.call(&abort).await;
        }
        sent
    }

    async fn put_parts(
        &self,
        name: &str,
        upload: &str,
        file: &File,
        length: u64,
        part_bytes: u64,
    ) -> Result<(), Error> {
        let mut tags = Vec::new();
        for index in 0..length.div_ceil(part_bytes) {
            let offset = index * part_bytes;
            let part = read(file, offset, part_bytes.min(length - offset))?;
            let request = self
                .request(Method::Put, name)
                .query("partNumber", &(index + 1).to_string())
                .query("uploadId", upload);
            let request = request.content(part).await?;
            let answer = self.call(&request).await?;
            tags.push(answer.header("etag").ok_or(Error::Answer)?.to_owned());
        }
        let parts = self.list_of_parts(name, upload, &tags);
        self.complete(name, upload, parts, length).await
    }

    fn list_of_parts(&self, name: &str, upload: &str, tags: &[String]) -> Bytes {
        let (key, tags) = (self.key(name), tags.iter().map(String::as_str));
        let action = self
            .bucket
            .complete_multipart_upload(None, &key, upload, tags);
        Bytes::from(action.body())
    }

    async fn complete(
        &self,
        name: &str,
        upload: &str,
        parts: Bytes,
        length: u64,
    ) -> Result<(), Error> {
        let request = self.request(Method::Post, name).query("uploadId", upload);
        let request = request
            .body(parts)
            .expecting(Proof::Element("CompleteMultipartUploadResult"));
        let (mut pauses, mut is_retry) = (self.backoff.build(), false);
        loop {
            let Err(error) = self.call_once(&request).await else {
                return Ok(());
            };
            // An earlier attempt, whose answer was lost, may have completed the upload.
            if is_retry && (error.has_code("NoSuchUpload") || error.is_locked()) {
                let head = self.call(&self.request(Method::Head, name)).await;
                let length = length.to_string();
                if head.is_ok_and(|head| head.header("content-length") == Some(length.as_str())) {
                    return Ok(());
                }
            }
            self.prepare_retry(&mut pauses, error).await?;
            is_retry = true;
        }
    }
}

fn read(file: &File, offset: u64, length: u64) -> Result<Bytes, Error> {
    let length = usize::try_from(length).unwrap_or(usize::MAX);
    let mut part = vec![0; length];
    file.read_exact_at(&mut part, offset)?;
    Ok(part.into())
}
