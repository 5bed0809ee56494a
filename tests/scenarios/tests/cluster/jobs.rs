//! Mails, push notifications, calls of webhooks, reminders and scheduled messages all arrive at real
//! servers, while users write and the gateways and the leader are killed.

/// The servers and users of the product tests.
#[allow(dead_code, reason = "those tests use the rest")]
#[path = "../quick/product"]
mod product {
    pub(super) mod support;
}

use std::collections::BTreeSet;

use anyhow::{Context as _, Result, ensure};
use futures_util::future::try_join_all;
use scenarios::client::GENERAL;
use scenarios::flow::Flow;
use serde_json::{Value, json};

use product::support::browser::Browser;
use product::support::chat::Chat;
use product::support::clock::MINUTE_MS;
use product::support::program::Program;
use product::support::smtp::MailServer;
use product::support::user::User;
use product::support::wait::{Deadline, TIMEOUT};

/// Each round makes 200 jobs of each kind, and kills processes while they are under way.
const ROUNDS: usize = 5;
const USERS: usize = 200;
const PROGRAMS: usize = 10;
const BUILDS: usize = USERS / PROGRAMS;

const SETTINGS: [(&str, &str); 4] = [
    ("CHATTERBOX_GATEWAY_MAIL_AFTER_MINUTES", "0"),
    ("CHATTERBOX_GATEWAY_MAIL_HOURS", "0"),
    ("CHATTERBOX_GATEWAY_SIGN_UPS_PER_SECOND", "1000"),
    ("CHATTERBOX_GATEWAY_REQUESTS_PER_SECOND_ADDRESS", "10000"),
];

#[tokio::test(flavor = "multi_thread")]
async fn delivers_a_thousand_jobs_of_each_kind_while_gateways_and_leaders_die() -> Result<()> {
    let mut server = MailServer::start().await?;
    let mut chat = Chat::start_replicated(3, &[&server.settings()[..], &SETTINGS].concat()).await?;
    let mut second = chat.second_gateway()?;
    let (mut users, mut browsers, mut programs) = (Vec::new(), Vec::new(), Vec::new());
    for number in 0..USERS {
        let user = server.member(&chat, &format!("user{number}")).await?;
        browsers.push(Browser::subscribe(&user).await?);
        users.push(user);
    }
    for number in 0..PROGRAMS {
        let hook = json!({"name": format!("CI {number}"), "room": GENERAL, "words": ["build"]});
        programs.push(Program::register(&chat, hook).await?);
    }
    let flow = Flow::start(&chat.gateway.url, 2, 5).await?;

    for round in 0..ROUNDS {
        let text = format!("@room round {round}");
        schedule_messages(&mut chat, &users, round).await?;
        make_jobs(&chat, &users, round, &text).await?;
        // No request has been answered yet. Either gateway may hold the lease, so both die in the
        // even rounds. In the odd ones, one lives through the change of leader.
        let leader = chat.cluster.leader(TIMEOUT).await?;
        let mut victims = vec![&mut chat.cluster.replicas[leader].process];
        victims.extend((round != 1).then_some(&mut chat.cluster.gateways[0]));
        victims.extend((round != 3).then_some(&mut second));
        victims.iter_mut().for_each(|process| process.kill());
        for process in victims {
            process.restart()?;
        }
        let pushes = browsers
            .iter_mut()
            .map(|one| receive_push(&chat, one, &text));
        let calls = programs
            .iter_mut()
            .map(|one| receive_calls(&chat, one, round));
        let mails = receive_mails(&mut server, &text);
        let received = tokio::try_join!(try_join_all(pushes), try_join_all(calls), mails);
        received.with_context(|| format!("round {round}"))?;
        Box::pin(chat.cluster.ready(TIMEOUT)).await?;
    }

    ensure!(flow.end().await?.count() > 100, "there was hardly any load");
    let expected: Vec<String> = (0..ROUNDS)
        .map(|round| format!("⏰ round {round}"))
        .collect();
    for user in &users {
        let room = user.direct_room("Reminders").await?.context("a reminder")?;
        user.wait_for_message(room, &expected[ROUNDS - 1]).await?;
        assert_eq!(user.texts(room).await?, json!(expected), "{}", user.name);
    }
    require_each_scheduled_message_once(&chat, &users).await
}

/// Schedules a message of each user, and moves the clock so that all are due.
async fn schedule_messages(chat: &mut Chat, users: &[User], round: usize) -> Result<()> {
    let at_ms = chat.clock.now_ms() + MINUTE_MS;
    let message = json!({"room": GENERAL, "at_ms": at_ms, "body": format!("entry {round}")});
    for some in users.chunks(20) {
        let add = some
            .iter()
            .map(|user| user.expect(204, "POST later/scheduled", message.clone()));
        try_join_all(add).await?;
    }
    chat.clock.advance(MINUTE_MS)
}

async fn require_each_scheduled_message_once(chat: &Chat, users: &[User]) -> Result<()> {
    let deadline = Deadline::start();
    for user in users {
        while user.get("later").await?["scheduled"] != json!([]) {
            deadline.retry("a scheduled message is not sent").await?;
        }
    }
    let history = chat.owner.connect().await?.whole_history(GENERAL).await?;
    let expected: Vec<String> = (0..ROUNDS).map(|round| format!("entry {round}")).collect();
    for user in users {
        let own = history
            .iter()
            .filter(|event| event["author"]["id"] == user.id);
        let texts: Vec<&str> = own.filter_map(|event| event["body"].as_str()).collect();
        assert_eq!(texts, expected, "{}", user.name);
    }
    Ok(())
}

/// `mention` makes a mail and a push notification for each user.
async fn make_jobs(chat: &Chat, users: &[User], round: usize, mention: &str) -> Result<()> {
    let reminder = json!({"at_ms": chat.clock.now_ms(), "text": format!("round {round}")});
    for some in users.chunks(20) {
        let add = some
            .iter()
            .map(|user| user.expect(204, "POST reminders", reminder.clone()));
        try_join_all(add).await?;
    }
    for number in round * BUILDS..(round + 1) * BUILDS {
        chat.owner.post(GENERAL, &format!("build {number}")).await?;
    }
    chat.owner.post(GENERAL, mention).await?;
    Ok(())
}

/// A request of a gateway that has died does not count: the next gateway must repeat it.
async fn receive_push(chat: &Chat, browser: &mut Browser, text: &str) -> Result<()> {
    loop {
        let notification = browser.next(chat).await.context("a push notification")?;
        if notification.payload["body"] == text && !notification.request.is_abandoned() {
            return Ok(());
        }
    }
}

/// Messages may be repeated, but none may come before an earlier one was answered.
async fn receive_calls(chat: &Chat, program: &mut Program, round: usize) -> Result<()> {
    let number_of = |text: &Value| text.as_str()?.strip_prefix("build ")?.parse::<usize>().ok();
    let mut next = round * BUILDS;
    while next < (round + 1) * BUILDS {
        let call = program.next(chat).await.context("a call of a webhook")?;
        let number = number_of(&call.fields["text"]).context("a number")?;
        ensure!(number <= next, "build {number} came before build {next}");
        next += usize::from(number == next && !call.request.is_abandoned());
    }
    Ok(())
}

async fn receive_mails(server: &mut MailServer, text: &str) -> Result<()> {
    let mut recipients = BTreeSet::new();
    while recipients.len() < USERS {
        let mail = server.next().await;
        let mail = mail.with_context(|| format!("after {} mails", recipients.len()))?;
        if mail.body.contains(text) {
            recipients.insert(mail.recipient);
        }
    }
    Ok(())
}
