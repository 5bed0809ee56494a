//! Brings the bytes of a file from the archive, or from its link, onto the replicas.

use std::io::Read;

use content::media_type;
use frames::FindingReason;
use proto::limits::FILE_CHUNK_BYTES_MAX;
use proto::v1::import::Step;
use proto::v1::missing_file::Reason;
use proto::v1::{AppendFile, CreateFile, outcome};

use super::Run;
use crate::Error;
use crate::source::{Attachment, Content};

/// Why a file has no content.
#[derive(Debug)]
pub(super) enum Lack {
    Stated(Reason),
    FetchFailed(String),
}

impl Lack {
    pub(super) const fn reason(&self) -> Reason {
        match self {
            Self::Stated(reason) => *reason,
            Self::FetchFailed(_) => Reason::NotIncluded,
        }
    }

    pub(super) fn finding(&self, name: &str) -> (FindingReason, String) {
        let reason = match self {
            Self::FetchFailed(why) => {
                return (FindingReason::FetchFailed, format!("{name}: {why}"));
            }
            Self::Stated(Reason::NotIncluded) => FindingReason::FileNotIncluded,
            Self::Stated(Reason::Deleted) => FindingReason::FileDeleted,
            Self::Stated(Reason::Withheld) => FindingReason::FileWithheld,
            Self::Stated(Reason::TooLarge) => FindingReason::FileTooLarge,
        };
        (reason, name.to_owned())
    }
}

impl Run<'_> {
    /// What is known against a file before anything is read or requested.
    pub(super) fn lack(&self, content: &Content, bytes_max: u64) -> Option<Lack> {
        let size = match content {
            Content::Absent(reason) => {
                return Some(Lack::Stated(Reason::try_from(*reason).unwrap_or_default()));
            }
            Content::External => return Some(Lack::Stated(Reason::NotIncluded)),
            Content::Linked { .. } if self.options.fetcher.is_none() => {
                return Some(Lack::Stated(Reason::NotIncluded));
            }
            Content::Linked { size, .. } => *size,
            Content::Included(entry) => self.archive.entries[*entry].size,
        };
        (size > bytes_max).then_some(Lack::Stated(Reason::TooLarge))
    }

    pub(super) fn upload_attachment(
        &mut self,
        owner: u64,
        file: &Attachment,
    ) -> Result<Result<u64, Lack>, Error> {
        self.with_content(
            &file.content,
            self.options.file_bytes_max,
            |run, size, bytes| run.upload(owner, &file.name, size, bytes),
        )
    }

    /// Calls `use_it` with the size and the bytes.
    pub(super) fn with_content<T>(
        &mut self,
        content: &Content,
        bytes_max: u64,
        use_it: impl FnOnce(&mut Self, u64, &mut dyn Read) -> Result<T, Error>,
    ) -> Result<Result<T, Lack>, Error> {
        let (archive, options) = (self.archive, self.options);
        match (content, &options.fetcher) {
            (Content::Included(entry), _) => archive
                .read(*entry, |bytes| {
                    use_it(self, archive.entries[*entry].size, bytes)
                })
                .map(Ok),
            (
                Content::Linked {
                    url,
                    size,
                    media_type,
                },
                Some(fetcher),
            ) => {
                let wanted = super::fetch::Wanted {
                    url,
                    size: *size,
                    media_type,
                    bytes_max,
                };
                match fetcher.download(&wanted, &options.scratch, &mut self.progress)? {
                    Ok((size, mut file)) => use_it(self, size, &mut file).map(Ok),
                    Err(lack) => Ok(Err(lack)),
                }
            }
            _ => Ok(Err(Lack::Stated(Reason::NotIncluded))),
        }
    }

    /// An upload that a killed import leaves behind expires like any other.
    pub(super) fn upload(
        &mut self,
        owner: u64,
        name: &str,
        size: u64,
        content: &mut dyn Read,
    ) -> Result<u64, Error> {
        let mut chunk_at = |offset: u64| {
            let mut data = vec![0; FILE_CHUNK_BYTES_MAX.min((size - offset) as usize)];
            let read = content.read_exact(&mut data).map(|()| data);
            read.map_err(|error| {
                Error::Input(format!("cannot read {name:?} from the export: {error}"))
            })
        };
        let mut first = chunk_at(0)?;
        let mut media_type = media_type::of(&first);
        let (width, height) = content::picture_size::of(&first).unwrap_or_default();
        let new = CreateFile {
            name: name.to_owned(),
            size,
            width,
            height,
            total_bytes_max: self.options.total_bytes_max,
            ..CreateFile::default()
        };
        let outcome::Result::FileCreated(created) = self.submit(owner, Step::CreateFile(new))?
        else {
            return Err(Error::wrong_answer());
        };
        for offset in (0..size).step_by(FILE_CHUNK_BYTES_MAX) {
            let data = if offset == 0 {
                std::mem::take(&mut first)
            } else {
                chunk_at(offset)?
            };
            let media_type = std::mem::take(&mut media_type).to_owned();
            let chunks = vec![self.cluster.store_chunk(created.file, data.into())?];
            self.submit(
                owner,
                Step::AppendFile(AppendFile {
                    file: created.file,
                    offset,
                    chunks,
                    media_type,
                }),
            )?;
            self.progress.advance(0)?;
        }
        Ok(created.file)
    }
}
