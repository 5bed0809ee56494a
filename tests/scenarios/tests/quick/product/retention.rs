//! What retention and the erasure of an account delete leaves every file of every replica, although no
//! user writes afterwards.

use anyhow::{Result, ensure};
use scenarios::client::GENERAL;
use scenarios::slack_export::{SlackExport, import};
use serde_json::json;

use super::support::chat::Chat;
use super::support::clock::DAY_MS;
use super::support::user::{User, column};
use super::support::wait::{Deadline, TIMEOUT};

/// Waits until the messages of the room have these texts. That of an expired one is empty.
async fn until_left(user: &User, room: u64, texts: &[&str]) -> Result<()> {
    let deadline = Deadline::start();
    loop {
        let found = user.texts(room).await?;
        if found == json!(texts) {
            return Ok(());
        }
        deadline.retry(&format!("room {room} has {found}")).await?;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn removes_expired_texts_and_files_from_all_replicas() -> Result<()> {
    let mut chat = Chat::start_replicated(3, &[]).await?;
    let folder = tempfile::tempdir()?;
    let mut export = SlackExport::new(folder.path().to_owned())?;
    export.person("U1", "Hanna")?;
    export.channel("C1", "general", &["U1"])?;
    export.channel("C2", "evidence", &["U1"])?;
    let file = export.file("F1", "bassoonist.txt", b"harpsichordist")?;
    export.message(
        "general",
        json!({"user": "U1", "text": "xylophonist", "files": [file]}),
    )?;
    export.message("evidence", json!({"user": "U1", "text": "trombonist"}))?;
    let (report, is_imported) = import(&chat.cluster, "slack", export.folder(), &[]).await?;
    ensure!(is_imported, "{report}");
    let owner = chat.owner.clone();
    owner.post(GENERAL, "percussionist").await?;
    let expired = ["xylophonist", "bassoonist", "harpsichordist"];
    chat.until_stored(&expired).await?;

    let hold = format!(
        "PUT rooms/{}/retention",
        owner.id_of("rooms", "evidence").await?
    );
    owner
        .expect(204, &hold, json!({"days": 0, "hold": true}))
        .await?;
    let preview = owner.get("retention?days=2").await?;
    assert_eq!(column(&preview["rooms"], "due"), json!([1, 0]));
    owner
        .expect(204, "PUT retention", json!({"days": 2}))
        .await?;
    until_left(&owner, GENERAL, &["", "percussionist"]).await?;
    chat.until_wiped(&expired).await?;

    // Now only the time makes a message due.
    chat.clock.advance(2 * DAY_MS)?;
    until_left(&owner, GENERAL, &["", ""]).await?;
    chat.until_wiped(&["percussionist"]).await?;
    chat.until_stored(&["trombonist"]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn removes_an_erased_account_from_all_replicas() -> Result<()> {
    let mut chat = Chat::start_replicated(3, &[]).await?;
    let folder = tempfile::tempdir()?;
    let mut export = SlackExport::new(folder.path().to_owned())?;
    export.person("U1", "Zebulon")?;
    export.person("U2", "Hanna")?;
    export.channel("C1", "general", &["U1", "U2"])?;
    export.direct("D1", ["U1", "U2"])?;
    let file = export.file("F1", "bassoonist.txt", b"harpsichordist")?;
    export.message(
        "general",
        json!({"user": "U1", "text": "xylophonist", "files": [file]}),
    )?;
    export.message("general", json!({"user": "U2", "text": "kept"}))?;
    export.message("D1", json!({"user": "U1", "text": "percussionist"}))?;
    let (report, is_imported) = import(&chat.cluster, "slack", export.folder(), &[]).await?;
    ensure!(is_imported, "{report}");
    let names = ["zebulon", "zebulon@example.org"];
    let texts = [
        "xylophonist",
        "bassoonist",
        "harpsichordist",
        "percussionist",
    ];
    chat.until_stored(&[&names[..], &texts].concat()).await?;

    // No message is deleted, so the erasure alone has to start the wipe.
    let user = chat.owner.id_of("people", "Zebulon").await?;
    let erase = format!("POST people/{user}/erase");
    chat.owner
        .expect(204, &erase, json!({"messages": false}))
        .await?;
    chat.until_wiped(&names).await?;
    let name = format!("Former member {user}");
    let message = chat.owner.wait_for_message(GENERAL, "xylophonist").await?;
    assert_eq!(message["author"]["name"], name);
    let people = chat.owner.get("people").await?;
    assert_eq!(
        column(&people["people"], "erased"),
        json!([null, true, null])
    );

    let owner = chat.gateway.sign_in("Olga").await?;
    owner.expect(204, &erase, json!({"messages": true})).await?;
    until_left(&owner, GENERAL, &["", "kept"]).await?;
    chat.until_wiped(&texts).await
}

#[tokio::test(flavor = "multi_thread")]
async fn replays_no_erased_name_to_a_socket_that_resumes() -> Result<()> {
    let chat = Chat::start().await?;
    let zebulon = chat.member("Zebulon").await?;
    // The gateway keeps the recent events of a room while it has a subscriber.
    let (mut present, mut absent) = (chat.owner.connect().await?, chat.owner.connect().await?);
    absent
        .read_to(GENERAL, chat.owner.post(GENERAL, "before").await?, TIMEOUT)
        .await?;
    let missed = zebulon.post(GENERAL, "missed").await?;
    let erase = format!("POST people/{}/erase", zebulon.id);
    zebulon
        .expect(204, &erase, json!({"messages": false}))
        .await?;
    present
        .read_to(GENERAL, chat.owner.post(GENERAL, "after").await?, TIMEOUT)
        .await?;

    absent.connect().await?;
    absent.read_to(GENERAL, missed, TIMEOUT).await?;
    assert_eq!(
        absent.events[&GENERAL][&missed]["author"]["name"],
        "Former member 2"
    );
    Ok(())
}
