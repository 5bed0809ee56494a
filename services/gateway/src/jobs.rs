//! Puts the jobs of all features onto the runner.

use std::sync::Arc;

use gateway_chat::huddles::job::HuddleJob;
use gateway_chat::reminders::job::ReminderJob;
use gateway_chat::retention::job::RetentionJob;
use gateway_config::Options;
use gateway_core::presence::PresenceService;
use gateway_core::replicas::Replicas;
use gateway_integrations::programs::delivery::WebhookJob;
use gateway_notifications::job::PushJob;
use gateway_notifications::mail::MailJob;
use gateway_previews::job::LinkPreviewJob;
use gateway_shared::files::Files;
use gateway_shared::jobs::Jobs;
use gateway_shared::outgoing::{Senders, for_link_previews};
use gateway_sign_in::SignIn;
use gateway_sign_in::expiry::ExpiryJob;
use gateway_sign_in::sync::SyncJob;
use gateway_slack::Slack;
use gateway_slack::request_url::job::BotJob;

/// Starts the runner. Without `outgoing` or `mailer`, the kinds that need it are left out.
pub(crate) fn start(
    options: &Options,
    replicas: &Replicas,
    files: &Files,
    presence: &Arc<PresenceService>,
    Senders { mailer, outgoing }: &Senders,
    sign_in: &SignIn,
    slack: &Slack,
) -> Jobs {
    let mut jobs = Jobs::start(replicas.clone());
    jobs.add(ReminderJob::new(replicas));
    jobs.add(ExpiryJob::new(replicas));
    jobs.add(HuddleJob::new(replicas, &presence.huddles));
    jobs.add(RetentionJob::new(replicas.clone()));
    jobs.add(SyncJob(sign_in.clone()));
    if let Some(outgoing) = outgoing {
        jobs.add(PushJob::new(replicas, presence, outgoing, options));
        jobs.add(WebhookJob::new(replicas, outgoing));
        jobs.add(BotJob::new(slack));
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
