//! Keywords in notification preferences, and the event that reports a change of preferences.

use proto::v1::notification::Reason;
use proto::v1::{
    ChangeNotifications, NotificationPreferences, PreferencesChanged, command::Body, outcome,
    user_event,
};

use super::{ANN, BEN, GENERAL, do_as, is_done, notified, people, posted, read_all};
use crate::support::{Fixture, command, sign_up, user_effects};

pub(super) fn keyword(keyword: &str) -> Body {
    let preferences = Some(NotificationPreferences {
        keywords: vec![keyword.to_owned()],
        ..NotificationPreferences::default()
    });
    Body::ChangeNotifications(ChangeNotifications { preferences })
}

#[test]
fn matches_keywords_as_the_page_does() {
    let cases = include_str!("../../../../../../../tests/support/cases/keywords.json");
    let cases: Vec<serde_json::Value> = serde_json::from_str(cases).unwrap();
    let mut fixture = people();
    for case in cases {
        let change = keyword(case["keyword"].as_str().unwrap());
        assert!(is_done(&do_as(&mut fixture, BEN, change)), "{case}");
        posted(&mut fixture, ANN, GENERAL, case["text"].as_str().unwrap());
        let expected = (case["matches"] == true).then_some((BEN, Reason::Keyword));
        assert_eq!(notified(&fixture), Vec::from_iter(expected), "{case}");
        read_all(&mut fixture);
    }
}

#[test]
fn keeps_only_the_latest_event_about_preferences() {
    let mut fixture = people();
    let before = fixture.machine.applied().slot;
    do_as(&mut fixture, BEN, keyword("one"));
    let (_, effects) = fixture.one_applied(command(1, BEN, keyword("two")));
    let changed = user_event::Kind::PreferencesChanged(PreferencesChanged {});
    assert_eq!(user_effects(&effects)[0].kind, Some(changed));
    assert_eq!(fixture.replayed_after(before), effects);
}

#[test]
fn treats_preferences_as_the_releases_do_until_all_replicas_are_upgraded() {
    let mut fixture = Fixture::new();
    let first = fixture.log.released_batch(vec![sign_up(1, "Ann", 1)]);
    let changes = vec![
        command(2, ANN, keyword("🚨")),
        command(3, ANN, keyword("fire")),
    ];
    let second = fixture.log.released_batch(changes);
    let applied = fixture.machine.apply(&[first, second]).unwrap().remove(1);
    let result = |index: usize| applied.outcomes[index].result.as_ref().unwrap();
    assert!(matches!(result(0), outcome::Result::Refusal(_)));
    assert!(is_done(result(1)));
    assert_eq!(applied.effects, []);
}
