//! Users run commands of other programs, which answer at once or later.

mod networks;

use anyhow::{Context as _, Result};
use scenarios::client::GENERAL;
use serde_json::{Value, json};
use tokio::net::TcpSocket;
use tokio::task::JoinHandle;

use super::support::chat::Chat;
use super::support::clock::MINUTE_MS;
use super::support::program::Program;
use super::support::user::{NO_BODY, User, assert_fields, column, secret};

const RUN_IN_GENERAL: &str = "POST rooms/1/commands";

async fn register(chat: &Chat) -> Result<Program> {
    let hook = json!({"name": "Deploy bot", "command": "/Deploy", "description": "Deploys"});
    Program::register(chat, hook).await
}

/// Runs a command in the background, so that the test can answer as the program. The result is what
/// only the user sees.
fn run(user: &User, text: &str) -> JoinHandle<Result<Value>> {
    let (user, body) = (user.clone(), json!({"text": text}));
    tokio::spawn(async move { user.expect(200, RUN_IN_GENERAL, body).await })
}

/// Runs `/deploy` without an immediate answer, and returns the address for later ones.
async fn response_url(chat: &Chat, program: &mut Program) -> Result<String> {
    let running = run(&chat.owner, "/deploy");
    let fields = program.next(chat).await?.fields;
    assert_eq!(running.await??, json!({"name": "Deploy bot"}));
    Ok(chat.local_url(fields["response_url"].as_str().context("an address")?))
}

#[tokio::test(flavor = "multi_thread")]
async fn shows_the_answer_to_the_caller_or_posts_it_for_the_room() -> Result<()> {
    let chat = Chat::start().await?;
    let zoe = chat.member("Zoë").await?;
    let guest = chat.user_with_role("Gus", "guest").await?;
    let mut program = register(&chat).await?;
    let commands = json!({"commands": [{"name": "deploy", "description": "Deploys"}]});
    assert_eq!(guest.get("commands").await?, commands);

    let running = run(&zoe, "/deploy größe & <b>*4*</b>  now");
    let call = program.expect(&chat, "größe & <b>*4*</b>  now").await?;
    let expected = json!({
        "command": "/deploy",
        "user_id": zoe.id.to_string(),
        "user_name": "Zoë",
        "channel_id": "1",
        "channel_name": "general",
        "team_domain": "chatterbox",
    });
    assert_fields(&call.fields, &expected);
    for name in ["team_id", "trigger_id"] {
        let value = call.fields[name].as_str();
        assert!(value.is_some_and(|value| !value.is_empty()), "{name}");
    }
    call.request.respond(200, &[], "*Which* service?")?;
    let private = json!({"name": "Deploy bot", "text": "**Which** service?"});
    assert_eq!(running.await??, private);

    // A guest cannot add the bot to the room, so the answer stays private.
    let for_room = json!({"response_type": "in_channel", "text": "Deploying *web*"});
    let running = run(&guest, "/deploy web");
    program.expect(&chat, "web").await?.reply(&for_room)?;
    let expected = json!({"text": "Deploying **web**", "not_posted": "forbidden"});
    assert_fields(&running.await??, &expected);
    assert_eq!(zoe.texts(GENERAL).await?, json!([]));

    let running = run(&zoe, "/deploy web");
    program.expect(&chat, "web").await?.reply(&for_room)?;
    assert_eq!(running.await??, json!({"name": "Deploy bot"}));
    let messages = guest.messages(GENERAL).await?;
    assert_eq!(column(&messages, "body"), json!(["Deploying **web**"]));
    assert_eq!(column(&messages, "shown_name"), json!(["Deploy bot"]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn gives_each_extra_response_to_its_own_audience() -> Result<()> {
    let chat = Chat::start().await?;
    let guest = chat.user_with_role("Gus", "guest").await?;
    let mut program = register(&chat).await?;
    let answer = json!({"response_type": "in_channel", "text": "*one* `**`", "extra_responses": [
        {"text": "secret"}, {"response_type": "in_channel", "text": "two"},
    ]});
    // A guest cannot add the bot to the room, and so sees everything alone.
    for (user, private) in [
        (&guest, "**one** `**`\ntwo\nsecret"),
        (&chat.owner, "secret"),
    ] {
        let running = run(user, "/deploy");
        program.next(&chat).await?.reply(&answer)?;
        assert_eq!(running.await??["text"], private);
    }
    assert_eq!(guest.texts(GENERAL).await?, json!(["**one** `**`", "two"]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn accepts_five_later_answers_for_half_an_hour_while_the_command_exists() -> Result<()> {
    let mut chat = Chat::start().await?;
    let mut program = register(&chat).await?;
    let url = response_url(&chat, &mut program).await?;
    let unused = response_url(&chat, &mut program).await?;
    let step = |text: &str| json!({"response_type": "in_channel", "text": text});

    let gateway = chat.gateway.clone();
    let at_once = tokio::try_join!(
        gateway.post(&url, step("step 1")),
        gateway.post(&url, step("step 2")),
        gateway.post(&url, step("step 3")),
    )?;
    assert_eq!(<[String; 3]>::from(at_once), ["200 ok"; 3]);
    assert_eq!(gateway.post(&url, json!({})).await?, "400 no_text");
    let private = json!({"text": "for Olga"});
    assert_eq!(gateway.post(&url, private).await?, "200 ok");
    let direct = chat.owner.direct_room("Deploy bot").await?;
    let texts = chat.owner.texts(direct.context("a direct room")?).await?;
    assert_eq!(texts, json!(["for Olga"]));

    // The last character belongs to the signature.
    let (signed, last) = unused.split_at(unused.len() - 1);
    let altered = format!("{signed}{}", if last == "A" { "Q" } else { "A" });
    assert_eq!(gateway.post(&altered, step("x")).await?, "404 expired_url");

    chat.restart().await?;
    chat.clock.advance(25 * MINUTE_MS)?;
    assert_eq!(gateway.post(&url, step("step 5")).await?, "200 ok");
    assert_eq!(gateway.post(&url, step("x")).await?, "404 expired_url");
    chat.clock.advance(5 * MINUTE_MS)?;
    assert_eq!(gateway.post(&unused, step("x")).await?, "404 expired_url");

    let url = response_url(&chat, &mut program).await?;
    let delete = format!("DELETE hooks/{}", program.id);
    chat.owner.expect(204, &delete, NO_BODY).await?;
    assert_eq!(gateway.post(&url, step("x")).await?, "404 expired_url");
    let command = json!({"text": "/deploy"});
    chat.owner.expect(404, RUN_IN_GENERAL, command).await?;
    assert_eq!(chat.owner.get("commands").await?, json!({"commands": []}));

    let mut texts: Vec<String> = serde_json::from_value(chat.owner.texts(GENERAL).await?)?;
    texts.sort();
    assert_eq!(texts, ["step 1", "step 2", "step 3", "step 5"]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn posts_later_answers_only_while_the_caller_is_in_the_room() -> Result<()> {
    let chat = Chat::start().await?;
    let mut program = register(&chat).await?;
    let zoe = chat.member("Zoe").await?;
    let running = run(&zoe, "/deploy");
    let fields = program.next(&chat).await?.fields;
    running.await??;
    let url = chat.local_url(fields["response_url"].as_str().context("an address")?);
    let answer = |text: &str| {
        let for_room = json!({"response_type": "in_channel", "text": text});
        chat.gateway.post(&url, for_room)
    };
    assert_eq!(answer("as a member").await?, "200 ok");

    let membership = |change: &str| json!({"t": change, "room": GENERAL, "user": zoe.id});
    chat.owner.over_socket(membership("remove")).await?;
    assert_eq!(answer("removed").await?, "200 ok");
    let direct = zoe.direct_room("Deploy bot").await?;
    let texts = zoe.texts(direct.context("a direct room")?).await?;
    assert_eq!(texts, json!(["removed"]));

    chat.owner.over_socket(membership("invite")).await?;
    chat.change(zoe.id, json!({"active": false})).await?;
    assert_eq!(answer("deactivated").await?, "404 expired_url");
    assert_eq!(chat.owner.texts(GENERAL).await?, json!(["as a member"]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn answers_a_guest_later_once_the_bot_shares_a_room() -> Result<()> {
    let chat = Chat::start().await?;
    let mut program = register(&chat).await?;
    let guest = chat.user_with_role("Gus", "guest").await?;
    let running = run(&guest, "/deploy");
    let fields = program.next(&chat).await?.fields;
    running.await??;
    let url = chat.local_url(fields["response_url"].as_str().context("an address")?);
    let answer = || chat.gateway.post(&url, json!({"text": "for Gus"}));
    assert_eq!(answer().await?, "403 action_prohibited");

    let url_of_member = response_url(&chat, &mut program).await?;
    let for_room = json!({"response_type": "in_channel", "text": "for all"});
    assert_eq!(chat.gateway.post(&url_of_member, for_room).await?, "200 ok");
    assert_eq!(answer().await?, "200 ok");
    let direct = guest.direct_room("Deploy bot").await?;
    let texts = guest.texts(direct.context("a direct room")?).await?;
    assert_eq!(texts, json!(["for Gus"]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_how_a_program_failed_and_does_not_call_it_again() -> Result<()> {
    let chat = Chat::start().await?;
    let mut program = register(&chat).await?;
    let long = "x".repeat(1_000_000);
    for (status, body, expected) in [
        (502, "<html>", json!({"failure": "refused", "status": 502})),
        (307, "", json!({"failure": "refused", "status": 307})),
        (200, "<!doctype html><h1>", json!({"failure": "unreadable"})),
        (200, &long, json!({"failure": "unreadable"})),
    ] {
        let running = run(&chat.owner, "/deploy");
        let call = program.next(&chat).await?;
        call.request.respond(status, &[("location", "/x")], body)?;
        assert_fields(&running.await??, &expected);
    }

    let running = run(&chat.owner, "/deploy");
    let _unanswered = program.next(&chat).await?;
    assert_eq!(running.await??["failure"], "timed_out");
    assert!(program.receiver.is_empty());

    // A port that is bound but does not listen refuses connections.
    let closed = TcpSocket::new_v4()?;
    closed.bind("127.0.0.1:0".parse()?)?;
    let url = format!("http://{}/", closed.local_addr()?);
    let hook = json!({"name": "Down", "command": "down", "url": url, "secret": secret()});
    chat.owner.expect(201, "POST outgoing-hooks", hook).await?;
    assert_eq!(run(&chat.owner, "/down").await??["failure"], "unreachable");
    assert_eq!(chat.owner.texts(GENERAL).await?, json!([]));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn refuses_taken_names_and_callers_who_cannot_write_in_the_room() -> Result<()> {
    let chat = Chat::start().await?;
    let (owner, program) = (&chat.owner, register(&chat).await?);
    let new = |command: Option<&str>, room: Option<u64>| {
        let url = &program.receiver.url;
        json!({"name": "New", "url": url, "secret": secret(), "command": command, "room": room})
    };
    let create = "POST outgoing-hooks";
    let built_in = owner.expect(409, create, new(Some("/Topic"), None)).await?;
    let message = "command: /topic is built in; choose another name";
    assert_eq!(built_in["error"]["message"], message);
    owner.expect(409, create, new(Some("deploy"), None)).await?;
    owner.expect(400, create, new(None, None)).await?;
    owner.expect(400, create, new(Some("x"), Some(1))).await?;
    let member = chat.member("Mia").await?;
    member.expect(403, create, new(Some("x"), None)).await?;

    let lab = owner.over_socket(json!({"t": "create", "name": "lab"}));
    let lab = lab.await?;
    let archive = json!({"t": "archive", "room": lab, "archived": true});
    let deactivated = chat.member("Dan").await?;
    chat.change(deactivated.id, json!({"active": false}))
        .await?;
    let route = format!("POST rooms/{lab}/commands");
    let command = json!({"text": "/deploy"});
    for (user, status, code) in [
        (member, 403, "not_member"),
        (chat.user_with_role("Gus", "guest").await?, 404, "not_found"),
        (chat.bot("Robot").await?, 404, "not_found"),
        (owner.token_with_scope("read").await?, 403, "forbidden"),
        (deactivated, 401, "unauthenticated"),
    ] {
        let refused = user.expect(status, &route, command.clone()).await?;
        assert_eq!(refused["error"]["code"], code, "{}", user.name);
    }
    owner.over_socket(archive).await?;
    let refused = owner.expect(403, &route, command).await?;
    assert_eq!(refused["error"]["code"], "room_archived");
    assert!(program.receiver.is_empty());
    Ok(())
}
