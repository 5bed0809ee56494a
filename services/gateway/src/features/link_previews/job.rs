//! Makes the previews of a message's links. The state lists the messages that wait, and one command
//! ends each job, so there is no progress to report. A site that fails is not asked again: a preview
//! that appears minutes later would move the conversation under its readers' eyes.

use bytes::Bytes;
use futures_util::future::join_all;
use proto::v1::{
    GetSettingsRequest, JobKind, LinkPreview, ListLinkPreviewJobsRequest, StoreLinkPreviews,
    command, effect,
};
use reqwest::Url;
use tokio::task::spawn_blocking;
use uuid::Uuid;

use super::fetch::{Content, Failure, fetch};
use super::links;
use super::page::{self, Summary};
use crate::features::files::Files;
use crate::features::files::preview::conversion::Purpose;
use crate::shared::config::Options;
use crate::shared::errors::Error;
use crate::shared::jobs::{Attempt, Found, Kind, Pace};
use crate::shared::limits::LINK_PREVIEW_PACE;
use crate::shared::outgoing::Outgoing;
use crate::shared::replicas::Replicas;
use frames::ids::{Cid, UserId};
use frames::limits::LINK_SITE_CHARS_MAX;

pub(crate) struct LinkPreviewJob {
    replicas: Replicas,
    files: Files,
    /// Reaches `link_preview_networks`, and not `outgoing_networks`.
    outgoing: Outgoing,
    /// The addresses of the chat itself, as far as the settings name them.
    own: Vec<Url>,
}

impl LinkPreviewJob {
    pub(crate) fn new(
        replicas: &Replicas,
        files: &Files,
        outgoing: Outgoing,
        options: &Options,
    ) -> Self {
        let own = std::iter::once(&options.public_url).chain(&options.public_origins);
        Self {
            replicas: replicas.clone(),
            files: files.clone(),
            outgoing,
            own: own.filter_map(|address| address.parse().ok()).collect(),
        }
    }

    /// The addresses of the chat, and that of calls: the page draws its own cards for both.
    async fn never_fetched(&self) -> Result<Vec<Url>, Error> {
        let request = GetSettingsRequest::default();
        let settings = self.replicas.reads.query(request).await?.settings;
        let template = settings.unwrap_or_default().call_url;
        let calls = template
            .split("{room}")
            .next()
            .and_then(|start| start.parse().ok());
        Ok(self.own.iter().cloned().chain(calls).collect())
    }

    /// `None`: the link leads to nothing that can be shown.
    async fn preview(
        &self,
        author: UserId,
        written: &str,
        url: &Url,
    ) -> Result<Option<LinkPreview>, Failure> {
        let fetched = fetch(&self.outgoing, url.clone()).await?;
        let (summary, picture) = match fetched.content {
            Content::Other => return Ok(None),
            Content::Picture(content) => (Summary::default(), Some(content)),
            Content::Page(content) => {
                let content_type = fetched.content_type;
                let summary = spawn_blocking(move || page::summarise(&content, &content_type));
                let summary = summary.await.unwrap_or_default();
                if summary.title.is_empty() {
                    return Ok(None);
                }
                let picture = self.fetch_picture(&fetched.url, &summary.picture).await;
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
        if let Some(content) = picture
            && let Err(error) = self.add_picture(author, content, &mut preview).await
        {
            tracing::debug!(%error, "cannot store the picture of a link");
        }
        Ok((preview.picture > 0 || !preview.title.is_empty()).then_some(preview))
    }

    /// A preview can do without its picture, so a failure is `None`.
    async fn fetch_picture(&self, page: &Url, address: &str) -> Option<Bytes> {
        let url = page.join(address).ok().filter(|_| !address.is_empty())?;
        match fetch(&self.outgoing, url).await.ok()?.content {
            Content::Picture(content) => Some(content),
            Content::Page(_) | Content::Other => None,
        }
    }

    /// The picture becomes a file of the author, and so counts against that user's space.
    async fn add_picture(
        &self,
        author: UserId,
        content: Bytes,
        preview: &mut LinkPreview,
    ) -> Result<(), Error> {
        let picture = self.files.convert(author, Purpose::Link, content).await?;
        let size = (picture.width, picture.height);
        preview.picture = self.files.store_picture(author, picture).await?.0;
        (preview.width, preview.height) = size;
        Ok(())
    }
}

impl Kind for LinkPreviewJob {
    /// The room and the `seq` of a message.
    type Key = (u64, u64);

    const KIND: JobKind = JobKind::LinkPreview;
    const PACE: Pace = LINK_PREVIEW_PACE;

    /// The state machine announces each new job, so messages without links cause no read.
    fn concerns(_: &effect::Kind) -> bool {
        false
    }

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
        let links = links::find(&job.text, &self.never_fetched().await?);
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
        let cid = Cid(Uuid::now_v7());
        match self.replicas.submit(UserId(0), cid, body).await {
            Ok(_) => {}
            Err(error) if error.is_temporary() => return Err(error),
            // The job remains, and its long pauses spare the sites.
            Err(refusal) => {
                let error = format!("A preview cannot be stored: {}", refusal.message);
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
