//! Mails about unread mentions and direct messages.
//!
//! Each gateway polls for mails that are due, and claims each in the log, so that only one gateway
//! sends it. If the mail server cannot take it for now, the gateway gives the claim back. Links in
//! mails work without signing in: [`link`] proves that this cluster made them.

pub(crate) mod link;
pub(crate) mod mailer;
mod text;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use ops::clock::now_ms;
use proto::v1::{
    ClaimMail, ListMailAddressesRequest, ListMentionsRequest, MailAddress, SearchHit, command,
};
use tokio::time::sleep;
use uuid::Uuid;

use crate::app::App;
use crate::features::notifications::{preferences, schedule};
use crate::shared::errors::Error;
use crate::shared::limits::{
    COMMAND_RETRY_PAUSE, MAIL_INTERVAL, MAIL_MESSAGES_EXAMINED, MAIL_MESSAGES_MAX,
    MAIL_RETRY_PAUSE_MS, SEARCH_PAGE_MAX,
};
use crate::shared::replicas::cluster::SHARD;
use crate::shared::replicas::reads::{Page, ReplicaClient};
use crate::shared::replicas::router::accepted;
use frames::ids::{Cid, Seq, Slot, UserId};
use frames::{EventKind, NotificationLevel, RoomKind};

use mailer::{Failure, Mailer};
use text::UnreadRoom;

/// Runs as long as the gateway.
pub(crate) async fn run(app: Arc<App>, mailer: Mailer) {
    // When to try again, for the users whose last mail could not be sent.
    let mut retries: HashMap<u64, u64> = HashMap::new();
    loop {
        // Gateways that start together do not claim together.
        let jitter = Duration::from_millis(rand::random_range(0..2000));
        sleep(MAIL_INTERVAL + jitter).await;
        let Ok(addresses) = addresses(&app).await else {
            continue;
        };
        retries.retain(|_, at_ms| *at_ms > now_ms());
        let pause_ms = u64::from(app.options.mail_hours) * 3_600_000;
        for address in addresses {
            let is_paused = !address.skips_pause && address.sent_ms + pause_ms > now_ms();
            let is_at_page = app.presence.is_active(UserId(address.user));
            if is_paused || is_at_page || retries.contains_key(&address.user) {
                continue;
            }
            // The pause counts from the start of the attempt.
            let retry_ms = now_ms() + MAIL_RETRY_PAUSE_MS;
            match remind(&app, &mailer, &address).await {
                Ok(Some(Failure::Temporary)) => {
                    retries.insert(address.user, retry_ms);
                    give_back(&app, &address).await;
                }
                Ok(Some(Failure::Permanent) | None) => {}
                Err(error) => tracing::debug!(?error, "cannot prepare a mail, will retry"),
            }
        }
    }
}

async fn addresses(app: &App) -> Result<Vec<MailAddress>, Error> {
    let min_slot = app.reads.at_least(Slot(0));
    let request = ListMailAddressesRequest {
        min_slot: min_slot.0,
        ..Default::default()
    };
    let ask = |mut chat: ReplicaClient| async move { chat.list_mail_addresses(request).await };
    let found = app.reads.read(min_slot, ask).await;
    Ok(found
        .map_err(|status| Error::from_status(&status))?
        .addresses)
}

/// Sends a mail if the user has not read what came since the last one, and has had time to. Returns
/// the failure of a mail that was claimed but not sent.
async fn remind(
    app: &App,
    mailer: &Mailer,
    address: &MailAddress,
) -> Result<Option<Failure>, Error> {
    let user = UserId(address.user);
    let (unread, oldest_ms) = unread_rooms(app, user, address.sent_ms).await?;
    // The oldest message decides, or each new one would postpone the mail.
    let delay_ms = u64::from(app.options.mail_after_minutes) * 60_000;
    if unread.is_empty() || oldest_ms + delay_ms > now_ms() {
        return Ok(None);
    }
    let settings = preferences::read(&app.replicas, user, Slot(0)).await?;
    let wishes = settings.preferences.unwrap_or_default();
    if schedule::is_quiet(&wishes, now_ms()) {
        return Ok(None);
    }
    // The link is made before the claim, because a failure after it would lose the mail.
    let stop = format!("{}{}", mailer.page, link::stop(app, address).await?);
    let words = text::of(&address.language);
    let count: u32 = unread.iter().map(|summary| summary.count).sum();
    let body = match wishes.hide_text {
        true => words.reminder_without_text(count, &mailer.page, &stop),
        false => words.reminder(&unread, &mailer.page, &stop),
    };
    let claim = ClaimMail {
        user: user.0,
        sent_ms: address.sent_ms,
        unsent_since_ms: 0,
    };
    if !submit(app, claim).await? {
        return Ok(None);
    }
    let subject = (words.reminder_subject)(count);
    let sent = mailer.send(&address.address, &subject, body, Some(stop));
    Ok(sent.await.err())
}

/// Undoes the claim of a mail that was not sent, so that any gateway tries again. `before`: the
/// address as it was read for that claim.
async fn give_back(app: &App, before: &MailAddress) {
    let addresses = through_outage(|| addresses(app)).await;
    // The user may have removed or confirmed an address in the meantime.
    let is_claimed = |found: &MailAddress| {
        found.user == before.user && found.address == before.address && !found.skips_pause
    };
    let Some(claimed) = addresses.unwrap_or_default().into_iter().find(is_claimed) else {
        return;
    };
    // Every attempt names the same claim. If one took effect without a response, and another gateway
    // has claimed the mail since, the next one is refused and the mail is not sent twice.
    let claim = ClaimMail {
        user: claimed.user,
        sent_ms: claimed.sent_ms,
        unsent_since_ms: before.sent_ms,
    };
    through_outage(|| submit(app, claim)).await;
}

/// Repeats a step of [`give_back`] until the replicas respond. That delays no other mail, because
/// none can be claimed meanwhile. `None`: the step has failed for good.
async fn through_outage<T, F>(step: impl Fn() -> F) -> Option<T>
where
    F: Future<Output = Result<T, Error>>,
{
    let mut is_logged = false;
    loop {
        match step().await {
            Ok(value) => return Some(value),
            Err(error) if !error.is_temporary() => {
                tracing::warn!(%error, "cannot reschedule a mail, so it is lost");
                return None;
            }
            Err(error) if !is_logged => {
                tracing::warn!(%error, "cannot reschedule a mail, will retry");
                is_logged = true;
            }
            Err(_) => {}
        }
        sleep(COMMAND_RETRY_PAUSE).await;
    }
}

/// Returns whether the claim was accepted. It is not if another gateway was first.
async fn submit(app: &App, claim: ClaimMail) -> Result<bool, Error> {
    let body = command::Body::ClaimMail(claim);
    let outcome = app.router.execute(UserId(0), Cid(Uuid::now_v7()), body);
    Ok(accepted(outcome.await?).is_ok())
}

/// The newest messages of all rooms that mention the user.
async fn latest_mentions(app: &App, user: UserId) -> Result<Vec<SearchHit>, Error> {
    let min_slot = app.reads.at_least(Slot(0));
    let request = ListMentionsRequest {
        shard: SHARD,
        user: user.0,
        cursor: 0,
        limit: SEARCH_PAGE_MAX,
        min_slot: min_slot.0,
    };
    let ask = |mut chat: ReplicaClient| async move { chat.list_mentions(request).await };
    let found = app.reads.read(min_slot, ask).await;
    Ok(found.map_err(|status| Error::from_status(&status))?.hits)
}

/// The unread mentions and direct messages since the last mail, by room, and the time of the oldest.
async fn unread_rooms(
    app: &App,
    user: UserId,
    since_ms: u64,
) -> Result<(Vec<UnreadRoom>, u64), Error> {
    let state = app.reads.user_state(user, Slot(0)).await?;
    let (mut unread, mut oldest_ms) = (Vec::new(), u64::MAX);
    let latest_mentions = match state.rooms.iter().any(|room| room.mentions > 0) {
        true => latest_mentions(app, user).await?,
        false => Vec::new(),
    };
    for room in state.rooms {
        let is_muted = room.level == NotificationLevel::Nothing || room.muted_until_ms > now_ms();
        if room.mentions == 0 || is_muted || room.system {
            continue;
        }
        let is_direct = room.about.kind == RoomKind::Direct;
        // In a busy room, the last mention can be far behind the newest events.
        let hits = latest_mentions.iter().filter(|hit| hit.room == room.id.0);
        let last = hits.map(|hit| hit.seq).max().filter(|_| !is_direct);
        let page = Page::Before(Seq(last.unwrap_or(room.head.0) + 1));
        let page = app
            .reads
            .history(user, room.id, page, MAIL_MESSAGES_EXAMINED, Slot(0))
            .await?;
        let mut summary = UnreadRoom {
            room: (!is_direct).then(|| room.name.clone()),
            count: 0,
            messages: Vec::new(),
        };
        for event in page.events {
            let EventKind::Message {
                body,
                mentions,
                deleted: false,
                ..
            } = event.kind
            else {
                continue;
            };
            let notifies = is_direct || mentions.iter().any(|one| *one == user || one.0 == 0);
            if notifies && event.seq > room.read && event.author.id != user && event.ts > since_ms {
                summary.count += 1;
                oldest_ms = oldest_ms.min(event.ts);
                summary.messages.push((event.author.name, body));
            }
        }
        let surplus = summary.messages.len().saturating_sub(MAIL_MESSAGES_MAX);
        summary.messages.drain(..surplus);
        if summary.count > 0 {
            unread.push(summary);
        }
    }
    Ok((unread, oldest_ms))
}
