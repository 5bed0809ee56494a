//! The pictures of profiles, and custom emoji.

use std::collections::BTreeSet;

use content::emoji::is_standard_name;
use content::media_type;
use content::tones;
use frames::{FindingReason, ImportStep};
use proto::limits::CUSTOM_EMOJI_MAX;
use proto::v1::import::Step;
use proto::v1::missing_file::Reason;
use proto::v1::{ImportPicture, Role};

use super::uploads::Lack;
use super::{Mode, Run};
use crate::limits::{EMOJI_PICTURE_BYTES_MAX, PROFILE_PICTURE_BYTES_MAX};
use crate::source::{Content, keys};
use crate::{Error, PictureKind};

struct Picture<'c> {
    key: String,
    owner: u64,
    /// Empty: the picture of a profile.
    emoji: String,
    /// Its name in findings.
    place: String,
    content: &'c Content,
}

impl<'a> Run<'a> {
    pub(super) fn pictures(&mut self) -> Result<(), Error> {
        let mut pictures = self.profile_pictures();
        pictures.extend(self.emoji()?);
        pictures.retain(|picture| !self.plan.known.contains_key(&picture.key));
        let linked_emoji = pictures
            .iter()
            .filter(|one| !one.emoji.is_empty() && matches!(one.content, Content::Linked { .. }))
            .count();
        if linked_emoji > 0 && self.options.fetcher.is_none() {
            let detail = format!(
                "custom emoji that the export only links to: {linked_emoji}. Fetch linked files to import them"
            );
            self.contents
                .note(None, "emoji.json", FindingReason::Omitted, &detail)?;
        }
        if !pictures.is_empty() {
            self.progress
                .begin(ImportStep::People, pictures.len() as u64)?;
        }
        pictures.into_iter().try_for_each(|picture| {
            self.picture(picture)
                .and_then(|()| self.progress.advance(1))
        })
    }

    /// An account that someone uses keeps its looks.
    fn profile_pictures(&self) -> Vec<Picture<'a>> {
        let is_unclaimed = |id| {
            self.plan
                .account(id)
                .is_some_and(|account| account.is_unclaimed)
        };
        let people = self
            .contents
            .people
            .iter()
            .zip(&self.plan.people)
            .filter(|(_, target)| target.id == 0 || is_unclaimed(target.id));
        let pictures = people.filter_map(|(person, target)| {
            Some(Picture {
                content: person.picture.as_ref()?,
                key: keys::named(&self.plan.source, "picture", &person.id),
                owner: target.id,
                emoji: String::new(),
                place: format!("the profile photo of {}", person.name),
            })
        });
        pictures.collect()
    }

    fn emoji(&self) -> Result<Vec<Picture<'a>>, Error> {
        // An export names no creator, and a creator may delete an emoji. So it is someone who cannot sign in, if
        // there is one.
        let accounts = self.plan.outline.people.iter();
        let owner = accounts
            .min_by_key(|one| (one.active && one.role() != Role::Bot, one.role))
            .map_or(0, |one| one.user);
        let mut names: BTreeSet<String> = self
            .plan
            .outline
            .emoji
            .iter()
            .map(|one| one.name.clone())
            .collect();
        let mut pictures = Vec::new();
        for emoji in &self.contents.emoji {
            let (name, place) = (
                tones::custom_name(&emoji.name).unwrap_or_default(),
                format!("the emoji {}", emoji.name),
            );
            if names.contains(&name) {
                continue;
            }
            if name.is_empty() || is_standard_name(&name) {
                self.contents.note(
                    None,
                    &place,
                    FindingReason::PictureUnusable,
                    "a standard emoji has the same name",
                )?;
            } else if names.len() as u64 >= CUSTOM_EMOJI_MAX {
                self.contents.note(
                    None,
                    &place,
                    FindingReason::Limit,
                    "a team can have at most 2,000 custom emoji",
                )?;
            } else {
                names.insert(name.clone());
                let key = keys::named(&self.plan.source, "emoji", &name);
                pictures.push(Picture {
                    key,
                    owner,
                    emoji: name,
                    place,
                    content: &emoji.picture,
                });
            }
        }
        Ok(pictures)
    }

    fn picture(&mut self, picture: Picture<'_>) -> Result<(), Error> {
        let Picture {
            key,
            owner,
            emoji,
            place,
            content,
        } = picture;
        let is_import = self.options.mode == Mode::Import;
        // Every profile of Slack has a link, so a finding for each would bury the others.
        if matches!(content, Content::Linked { .. })
            && (self.options.fetcher.is_none() || !is_import)
        {
            return Ok(());
        }
        let (kind, bytes_max) = if emoji.is_empty() {
            (PictureKind::Profile, PROFILE_PICTURE_BYTES_MAX)
        } else {
            (PictureKind::Emoji, EMOJI_PICTURE_BYTES_MAX)
        };
        let read = match self.lack(content, bytes_max) {
            Some(lack) => Err(lack),
            None => self.with_content(content, bytes_max, |_, _, content| {
                let mut bytes = Vec::new();
                content
                    .read_to_end(&mut bytes)
                    .map_err(|error| Error::Input(format!("cannot read {place}: {error}")))?;
                Ok(bytes)
            })?,
        };
        let why = match read {
            Ok(bytes) if !media_type::OF_BROWSERS.contains(&media_type::of(&bytes)) => {
                "it is not PNG, JPEG, GIF or WebP".to_owned()
            }
            Ok(bytes) => match self.cluster.convert_picture(kind, bytes.into())? {
                None => "it is damaged, or has too many pixels".to_owned(),
                Some(bytes) if is_import => {
                    let name = media_type::of(&bytes).replace("image/", "picture.");
                    let file =
                        self.upload(owner, &name, bytes.len() as u64, &mut bytes.as_slice())?;
                    return self
                        .submit(owner, Step::Picture(ImportPicture { key, file, emoji }))
                        .map(drop);
                }
                Some(_) if self.options.mode == Mode::Check => {
                    return self
                        .contents
                        .note(None, &place, FindingReason::Missing, "picture");
                }
                Some(_) => return Ok(()),
            },
            Err(Lack::FetchFailed(why)) => why,
            Err(Lack::Stated(Reason::TooLarge)) => {
                format!("it is larger than {} KiB", bytes_max >> 10)
            }
            Err(Lack::Stated(_)) => "the image file is not in the export".to_owned(),
        };
        self.contents
            .note(None, &place, FindingReason::PictureUnusable, &why)
    }
}
