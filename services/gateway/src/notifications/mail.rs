//! Mails about unread mentions and direct messages.
//!
//! Each gateway polls for mails that are due, and claims each in the log, so that only one gateway
//! sends it. Links in mails work without signing in: [`link`] proves that this cluster made them.

pub(crate) mod link;
pub(crate) mod mailer;
mod text;

use std::sync::Arc;
use std::time::Duration;

use ops::clock::now_ms;
use proto::v1::{ClaimMail, ListMailAddressesRequest, MailAddress, command};
use tokio::time::sleep;
use uuid::Uuid;

use crate::app::App;
use crate::errors::Error;
use crate::frames::{EventKind, NotificationLevel, RoomKind};
use crate::ids::{Cid, Seq, Slot, UserId};
use crate::limits::{MAIL_INTERVAL, MAIL_MESSAGES_EXAMINED, MAIL_MESSAGES_MAX};
use crate::replicas::cluster::SHARD;
use crate::replicas::reads::{Page, ReplicaClient};
use crate::replicas::router::accepted;

use mailer::Mailer;
use text::UnreadRoom;

/// Runs as long as the gateway.
pub(crate) async fn run(app: Arc<App>, mailer: Mailer) {
    loop {
        // Gateways that start together do not claim together.
        let jitter = Duration::from_millis(rand::random_range(0..2000));
        sleep(MAIL_INTERVAL + jitter).await;
        let Ok(addresses) = addresses(&app).await else {
            continue;
        };
        let pause_ms = u64::from(app.options.mail_hours) * 3_600_000;
        for address in addresses {
            if address.sent_ms + pause_ms > now_ms() || app.presence.is_active(UserId(address.user))
            {
                continue;
            }
            if let Err(error) = remind(&app, &mailer, &address).await {
                tracing::debug!(?error, "no mail to a user for now");
            }
        }
    }
}

async fn addresses(app: &App) -> Result<Vec<MailAddress>, Error> {
    let min_slot = app.reads.at_least(Slot(0));
    let request = ListMailAddressesRequest {
        shard: SHARD,
        min_slot: min_slot.0,
    };
    let ask = |mut chat: ReplicaClient| async move { chat.list_mail_addresses(request).await };
    let found = app.reads.read(min_slot, ask).await;
    Ok(found
        .map_err(|status| Error::from_status(&status))?
        .addresses)
}

/// Sends a mail if the user has not read what came since the last one, and has had time to.
async fn remind(app: &App, mailer: &Mailer, address: &MailAddress) -> Result<(), Error> {
    let user = UserId(address.user);
    let (unread, newest_ms) = unread_rooms(app, user, address.sent_ms).await?;
    let delay_ms = u64::from(app.options.mail_after_minutes) * 60_000;
    if unread.is_empty() || newest_ms + delay_ms > now_ms() {
        return Ok(());
    }
    let body = command::Body::ClaimMail(ClaimMail {
        user: user.0,
        sent_ms: address.sent_ms,
    });
    let claimed = app
        .router
        .execute(UserId(0), Cid(Uuid::now_v7()), body)
        .await?;
    if accepted(claimed).is_err() {
        return Ok(());
    }
    let stop = link::make(
        app,
        link::Action::Stop,
        user,
        &address.address,
        &address.language,
    )
    .await?;
    let stop = format!("{}{stop}", mailer.page);
    let words = text::of(&address.language);
    let body = words.reminder(&unread, &mailer.page, &stop);
    let subject = (words.reminder_subject)(unread.iter().map(|summary| summary.count).sum());
    mailer
        .send(&address.address, &subject, body, Some(stop))
        .await;
    Ok(())
}

/// The unread mentions and direct messages since the last mail, by room, and the time of the newest.
async fn unread_rooms(
    app: &App,
    user: UserId,
    since_ms: u64,
) -> Result<(Vec<UnreadRoom>, u64), Error> {
    let state = app.reads.user_state(user, Slot(0)).await?;
    let (mut unread, mut newest_ms) = (Vec::new(), 0);
    for room in state.rooms {
        if room.mentions == 0 || room.level == NotificationLevel::Nothing || room.system {
            continue;
        }
        let page = Page::Before(Seq(room.head.0 + 1));
        let page = app
            .reads
            .history(user, room.id, page, MAIL_MESSAGES_EXAMINED, Slot(0))
            .await?;
        let is_direct = room.about.kind == RoomKind::Direct;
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
                newest_ms = newest_ms.max(event.ts);
                summary.messages.push((event.author.name, body));
            }
        }
        let surplus = summary.messages.len().saturating_sub(MAIL_MESSAGES_MAX);
        summary.messages.drain(..surplus);
        if summary.count > 0 {
            unread.push(summary);
        }
    }
    Ok((unread, newest_ms))
}
