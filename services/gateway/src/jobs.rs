//! Puts the jobs of all features onto the runner.

use std::sync::Arc;

use crate::features::files::Files;
use crate::features::integrations::programs::delivery::WebhookJob;
use crate::features::link_previews::job::LinkPreviewJob;
use crate::features::notifications::job::PushJob;
use crate::features::notifications::mail::MailJob;
use crate::features::presence::PresenceService;
use crate::features::reminders::job::ReminderJob;
use crate::features::retention::job::RetentionJob;
use crate::features::sign_in::SignIn;
use crate::features::sign_in::expiry::ExpiryJob;
use crate::features::sign_in::sync::SyncJob;
use crate::shared::config::Options;
use crate::shared::jobs::Jobs;
use crate::shared::outgoing::{Senders, for_link_previews};
use crate::shared::replicas::Replicas;

/// Starts the runner. Without `outgoing` or `mailer`, the kinds that need it are left out.
pub(crate) fn start(
    options: &Options,
    replicas: &Replicas,
    files: &Files,
    presence: &Arc<PresenceService>,
    Senders { mailer, outgoing }: &Senders,
    sign_in: &SignIn,
) -> Jobs {
    let mut jobs = Jobs::start(replicas.clone());
    jobs.add(ReminderJob::new(replicas));
    jobs.add(ExpiryJob::new(replicas));
    jobs.add(RetentionJob(replicas.clone()));
    jobs.add(SyncJob(sign_in.clone()));
    if let Some(outgoing) = outgoing {
        jobs.add(PushJob::new(replicas, presence, outgoing, options));
        jobs.add(WebhookJob::new(replicas, outgoing));
        match for_link_previews(options) {
            Ok(outgoing) => jobs.add(LinkPreviewJob::new(replicas, files, outgoing, options)),
            Err(error) => {
                tracing::warn!(%error, "cannot set up TLS, so link previews are disabled")
            }
        }
    }
    if let Some(mailer) = mailer {
        jobs.add(MailJob::new(replicas, presence, mailer, options));
    }
    jobs
}
