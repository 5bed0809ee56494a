//! Whom a reply notifies, and until when.

use machine::UserId;
use proto::v1::notification::Reason;

use super::{ANN, BEN, CID, GENERAL, notified, people, posted, read_all};
use crate::features::threads::{follow, read_thread, replied};
use crate::support::mark_read;

#[test]
fn notifies_followers_and_not_those_who_left() {
    let mut f = people();
    let root = posted(&mut f, BEN, GENERAL, "a question");
    follow(&mut f, CID, root, true);
    replied(&mut f, ANN, root, "one");
    assert_eq!(notified(&f), [(BEN, Reason::Thread), (CID, Reason::Thread)]);
    read_all(&mut f);
    follow(&mut f, BEN, root, false);
    replied(&mut f, ANN, root, "two");
    assert_eq!(notified(&f), [(CID, Reason::Thread)]);
    replied(&mut f, ANN, root, "@Ben, come back");
    assert_eq!(
        notified(&f),
        [(BEN, Reason::Mention), (CID, Reason::Thread)]
    );
}

#[test]
fn keeps_a_reply_due_until_its_thread_is_read() {
    let mut f = people();
    let root = posted(&mut f, ANN, GENERAL, "a plan");
    let seq = replied(&mut f, ANN, root, "@Ben, please approve");
    f.fresh(|cid| mark_read(cid, BEN, GENERAL, seq));
    let mut reader = f.machine.reader().unwrap();
    let mut mention = || {
        let hit = reader
            .mentions(UserId(BEN), None, 1)
            .unwrap()
            .value
            .hits
            .remove(0);
        (hit.reply_to, hit.thread_only, hit.unread)
    };
    assert_eq!(notified(&f), [(BEN, Reason::Mention)]);
    assert_eq!(mention(), (root, true, true));
    read_thread(&mut f, BEN, root, seq, false);
    assert_eq!(notified(&f), []);
    assert_eq!(mention(), (root, true, false));
}

#[test]
fn calls_the_whole_room_from_a_reply_until_the_room_is_read() {
    let mut f = people();
    let root = posted(&mut f, ANN, GENERAL, "a plan");
    let seq = replied(&mut f, ANN, root, "@room, it is decided");
    assert_eq!(notified(&f), [(BEN, Reason::Room), (CID, Reason::Room)]);
    f.fresh(|cid| mark_read(cid, BEN, GENERAL, seq));
    assert_eq!(notified(&f), [(CID, Reason::Room)]);
}

#[test]
fn settles_an_answered_mention_and_keeps_earlier_messages_unread() {
    let mut f = people();
    posted(&mut f, ANN, GENERAL, "an earlier message");
    let root = posted(&mut f, ANN, GENERAL, "@Ben, please approve");
    let mut reader = f.machine.reader().unwrap();
    let mut seen_by_ben = || {
        let state = reader.user_state(UserId(BEN)).unwrap().value.unwrap();
        let room = &state.rooms[0];
        let counts = room
            .without_threads
            .map_or((room.unread, room.mentions), |rest| {
                (rest.unread, rest.mentions)
            });
        let hits = reader.mentions(UserId(BEN), None, 9).unwrap().value.hits;
        (counts, Vec::from_iter(hits.iter().map(|hit| hit.unread)))
    };
    replied(&mut f, CID, root, "not the answer");
    assert_eq!(seen_by_ben(), ((2, 1), vec![true]));
    replied(&mut f, BEN, root, "approved");
    assert_eq!(seen_by_ben(), ((2, 0), vec![false]));
    assert!(!notified(&f).contains(&(BEN, Reason::Mention)));
    replied(&mut f, ANN, root, "@room, anyone else?");
    assert_eq!(seen_by_ben(), ((3, 1), vec![true, false]));
    replied(&mut f, BEN, root, "still me");
    assert_eq!(seen_by_ben(), ((3, 0), vec![false, false]));
}
