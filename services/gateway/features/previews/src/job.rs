//! Makes the previews of a message's links. The state lists the messages that wait, and one command
//! ends each job, so there is no progress to report. A site that fails is not asked again: a preview
//! that appears minutes later would move the conversation under its readers' eyes.

use bytes::Bytes;
use futures_util::future::join_all;
use proto::v1::{
    GetSettingsRequest, JobKind, LinkPreview, ListLinkPreviewJobsRequest, StoreLinkPreviews,
    command,
};
use reqwest::Url;
use tokio::task::spawn_blocking;
use tokio::time::Instant;

use super::links;
use super::page::{self, Summary};
use crate::limits::LINK_PREVIEW_PACE;
use frames::ids::UserId;
use frames::limits::LINK_SITE_CHARS_MAX;
use gateway_config::Options;
use gateway_core::errors::Error;
use gateway_core::limits::writes::{Exemption, exempt};
use gateway_core::replicas::Replicas;
use gateway_shared::fetch::{Content, Failure, fetch};
use gateway_shared::files::Files;
use gateway_shared::jobs::{Attempt, Found, Kind, Pace, Subscriber};
use gateway_shared::limits::LINK_TIMEOUT;
use gateway_shared::outgoing::Outgoing;
use images::conversion::{Picture, Purpose};

pub struct LinkPreviewJob {
    replicas: Replicas,
    files: Files,
    /// Reaches `link_preview_networks`, and not `outgoing_networks`.
    outgoing: Outgoing,
    /// The addresses of the chat itself, as far as the settings name them.
    own: Vec<Url>,
}

impl LinkPreviewJob {
    pub fn new(replicas: &Replicas, files: &Files, outgoing: Outgoing, options: &Options) -> Self {
        let own = std::iter::once(&options.public_url).chain(&options.public_origins);
        Self {
            replicas: replicas.clone(),
            files: files.clone(),
            outgoing,
            own: own.filter_map(|address| address.parse().ok()).collect(),
        }
    }

    async fn call_url(&self) -> Result<String, Error> {
        let request = GetSettingsRequest::default();
        let settings = self.replicas.reads.query(request).await?.settings;
        Ok(settings.unwrap_or_default().call_url)
    }

    /// `None`: the link leads to nothing that can be shown.
    async fn preview(
        &self,
        author: UserId,
        written: &str,
        url: &Url,
    ) -> Result<Option<LinkPreview>, Failure> {
        let fetched = fetch(&self.outgoing, url.clone(), Instant::now() + LINK_TIMEOUT).await?;
        let (summary, picture) = match fetched.content {
            Content::Other => return Ok(None),
            Content::Picture(content) => (Summary::default(), self.convert(author, content).await),
            Content::Page(content) => {
                let content_type = fetched.content_type;
                let summary = spawn_blocking(move || page::summarise(&content, &content_type));
                let summary = summary.await.unwrap_or_default();
                if summary.title.is_empty() {
                    return fetched.interruption.map_or(Ok(None), Err);
                }
                let picture = self.fetch_picture(author, fetched.url, &summary).await;
                (summary, picture)
            }
        };
        let mut preview = LinkPreview {
            url: written.to_owned(),
            site: match summary.site.is_empty() {
                true => page::line(url.host_str().unwrap_or_default(), LINK_SITE_CHARS_MAX),
                false => summary.site,
            },
            title: summary.title,
            description: summary.description,
            ..LinkPreview::default()
        };
        if let Some(picture) = picture
            && let Err(error) = self.add_picture(author, picture, &mut preview).await
        {
            tracing::debug!(%error, "cannot store a link preview image");
        }
        Ok((preview.picture > 0 || !preview.title.is_empty()).then_some(preview))
    }

    /// The first picture of a page that can be shown. A preview can do without, so a failure is `None`.
    async fn fetch_picture(&self, author: UserId, page: Url, summary: &Summary) -> Option<Picture> {
        let base = page.join(&summary.base).unwrap_or(page);
        let deadline = Instant::now() + LINK_TIMEOUT;
        for address in &summary.pictures {
            if Instant::now() < deadline
                && let Ok(url) = base.join(address)
                && let Ok(fetched) = fetch(&self.outgoing, url, deadline).await
                && let Content::Picture(content) = fetched.content
                && let Some(picture) = self.convert(author, content).await
            {
                return Some(picture);
            }
        }
        None
    }

    async fn convert(&self, author: UserId, content: Bytes) -> Option<Picture> {
        let converted = self.files.convert(author, Purpose::Link, content).await;
        converted
            .inspect_err(|error| tracing::debug!(%error, "cannot convert a link preview image"))
            .ok()
    }

    /// The picture becomes a file of the author, and so counts against that user's space.
    async fn add_picture(
        &self,
        author: UserId,
        picture: Picture,
        preview: &mut LinkPreview,
    ) -> Result<(), Error> {
        let size = (picture.width, picture.height);
        let store = self.files.store_picture(author, picture);
        preview.picture = exempt(Exemption::LinkPreview, store).await?.0;
        (preview.width, preview.height) = size;
        Ok(())
    }
}

/// The state machine announces each new job, so messages without links cause no read.
impl Subscriber for LinkPreviewJob {}

impl Kind for LinkPreviewJob {
    /// The room and the `seq` of a message.
    type Key = (u64, u64);

    const KIND: JobKind = JobKind::LinkPreview;
    const PACE: Pace = LINK_PREVIEW_PACE;

    async fn find(&self, _: bool) -> Result<Found<Self::Key>, Error> {
        // During an upgrade no replica may know this query, and asking the leader logs no warning.
        let request = ListLinkPreviewJobsRequest::default();
        let found = self.replicas.reads.query_leader(request).await?;
        let jobs = found.ok_or_else(Error::behind)?.jobs;
        Ok(Found {
            due: jobs.iter().map(|job| (job.room, job.seq)).collect(),
            ..Found::default()
        })
    }

    async fn attempt(&self, &(room, seq): &Self::Key) -> Result<Attempt, Error> {
        let request = ListLinkPreviewJobsRequest { room, seq };
        let found = self.replicas.reads.query_leader(request).await?;
        let Some(job) = found.and_then(|mut found| found.jobs.pop()) else {
            return Ok(Attempt::Idle);
        };
        let links = links::find(&job.text, &self.own, &self.call_url().await?);
        let mut requests = Vec::new();
        for (written, url) in &links {
            if !job.settled.contains(written) {
                requests.push(self.preview(UserId(job.author), written, url));
            }
        }
        let (mut previews, mut failure) = (Vec::new(), None);
        for result in join_all(requests).await {
            match result {
                Ok(preview) => previews.extend(preview),
                Err(error) => failure = Some(error),
            }
        }
        let body = command::Body::StoreLinkPreviews(StoreLinkPreviews {
            room,
            seq,
            version: job.version,
            links: links.into_iter().map(|(written, _)| written).collect(),
            previews,
        });
        match self.replicas.submit_once(UserId(0), body).await {
            Ok(_) => {}
            Err(error) if error.is_temporary() => return Err(error),
            // The job remains, and its long pauses spare the sites.
            Err(refusal) => {
                let error = format!("Cannot store a link preview: {}", refusal.message);
                let after = Self::PACE.retry_pause_max;
                return Ok(Attempt::Retry { error, after });
            }
        }
        Ok(match failure {
            None => Attempt::Done(None),
            Some(failure) => Attempt::GiveUp {
                error: failure.to_string(),
                progress: None,
            },
        })
    }
}
