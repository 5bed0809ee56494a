//! A later import replaces texts in place.

use proto::v1::command::Body;
use proto::v1::import::Step;
use proto::v1::import_entry::Kind;
use proto::v1::*;

use crate::support::history::{GENERAL, entry, import, retention, said};
use crate::support::sign_in::{ADMIN, ANN, BEN, NO_ONE, OWNER, Team};
use crate::support::{cid, delete, edit, token};

fn correct(keys: &[u64], text: &str) -> Body {
    let texts = keys.iter().map(|key| ImportCorrection {
        key: cid(*key).to_vec(),
        text: text.to_owned(),
    });
    import(
        0,
        Step::Corrections(ImportCorrections {
            room: GENERAL,
            texts: texts.collect(),
        }),
    )
}

#[test]
fn replaces_a_text_and_its_search_terms_without_an_edit_or_a_mention() {
    let mut team = Team::new();
    team.import(GENERAL, [said(1, ANN, "running")]);
    assert_eq!(team.hits("running"), 1);
    team.applied(NO_ONE, correct(&[1], "done @Ben"));
    let message = team.messages(GENERAL).remove(0);
    assert_eq!(
        (&*message.body, message.state.unwrap().edited_seq),
        ("done @Ben", 0)
    );
    let seen = team.joined(BEN, GENERAL);
    assert_eq!((seen.unread, seen.mentions), (0, 0));
    assert_eq!((team.hits("running"), team.hits("done")), (0, 1));
    assert_eq!(
        team.applied(NO_ONE, correct(&[1, 99], "done @Ben")).effects,
        []
    );
}

#[test]
fn skips_texts_that_were_edited_or_deleted_since() {
    let mut team = Team::new();
    let head = team.head(GENERAL);
    team.import(GENERAL, [1, 2, 3].map(|key| said(key, ANN, "old")));
    for (key, of) in [(4, 1), (5, 2), (6, 3), (7, 3)] {
        team.import(
            GENERAL,
            [entry(key, ANN, of, Kind::Edit("edited".to_owned()))],
        );
    }
    team.fixture
        .fresh(|cid| edit(cid, ANN, GENERAL, head + 1, "mine"));
    team.fixture
        .fresh(|cid| delete(cid, ANN, GENERAL, head + 2));
    assert_eq!(
        team.applied(NO_ONE, correct(&[1, 2, 3, 4, 5, 6], "new"))
            .effects,
        []
    );
    team.applied(NO_ONE, correct(&[7], "new"));
    assert_eq!(team.texts(GENERAL), ["mine", "new"]);
}

#[test]
fn rejects_admins_and_oversized_steps() {
    let mut team = Team::new();
    team.import(GENERAL, [said(1, ANN, "old")]);
    let long = "x".repeat(machine::limits::MESSAGE_BYTES_MAX + 1);
    for (author, body, code) in [
        (ADMIN, correct(&[1], "new"), RefusalCode::Forbidden),
        (NO_ONE, correct(&[1; 51], "new"), RefusalCode::BadRequest),
        (NO_ONE, correct(&[1], &long), RefusalCode::BadRequest),
    ] {
        assert_eq!(team.send(author, body), Err(code));
    }
    assert_eq!(team.texts(GENERAL), ["old"]);
}

#[test]
fn a_legal_hold_keeps_the_replaced_text() {
    for (version, shown, kept) in [
        (14, "old", &["old"][..]),
        (15, "new", &["old (hidden)", "new"]),
    ] {
        let mut team = Team::of_version(version);
        team.import(GENERAL, [said(1, ANN, "old")]);
        team.applied(OWNER, retention(GENERAL, 0, true));
        team.applied(NO_ONE, correct(&[1], "new"));
        assert_eq!(team.texts(GENERAL), [shown]);
        assert_eq!(team.kept(GENERAL), kept);
    }
}

#[test]
fn restores_no_topic_of_an_erased_account() {
    let mut team = Team::new();
    team.import(GENERAL, [entry(1, ANN, 0, Kind::Topic("old".to_owned()))]);
    let erase = EraseAccount {
        user: ANN,
        messages: true,
        session: token(ADMIN),
        rooms: false,
    };
    assert_eq!(team.outline("").rooms[0].topic, "old");
    team.applied(ADMIN, Body::EraseAccount(erase));
    team.run_retention();
    team.applied(NO_ONE, correct(&[1], "old"));
    assert_eq!(team.outline("").rooms[0].topic, "");
}
