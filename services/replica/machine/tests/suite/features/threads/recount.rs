//! Unread counts of threads (claim C5 in docs/consensus.md): after each step of a random
//! conversation, every count equals that of a naive model, which keeps messages and read markers
//! and counts from scratch.

use std::collections::{BTreeMap, BTreeSet};

use machine::UserId;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proto::v1::{Command, outcome};

use super::{GENERAL, follow_command, message, news, read_command};
use crate::support::{Fixture, command, delete, edit, join, leave, mark_read, room_effects};

const NAMES: [&str; 3] = ["Ann", "Ben", "Cid"];
const TEXTS: [&str; 7] = ["hi", "so", "yes", "@Ann", "@Ben", "@Ann @Cid", "@room"];

#[derive(Clone, Copy, Debug)]
enum Action {
    Post,
    Reply { also_in_room: bool },
    Edit,
    Delete,
    ReadRoom,
    ReadThread { unread: bool },
    Follow(bool),
    LeaveAndJoin,
}

#[derive(Clone, Copy, Debug)]
struct Step {
    user: u64,
    action: Action,
    text: &'static str,
    /// Chooses a message that is not a reply.
    thread: Index,
    /// Chooses any message.
    message: Index,
}

fn any_step() -> impl Strategy<Value = Step> {
    let action = prop_oneof![
        1 => Just(Action::Post),
        9 => prop::bool::weighted(0.2).prop_map(|also_in_room| Action::Reply { also_in_room }),
        2 => Just(Action::Edit),
        3 => Just(Action::Delete),
        1 => Just(Action::ReadRoom),
        4 => any::<bool>().prop_map(|unread| Action::ReadThread { unread }),
        3 => any::<bool>().prop_map(Action::Follow),
        1 => Just(Action::LeaveAndJoin),
    ];
    let choices = any::<(Index, Index)>();
    (1..=3_u64, action, select(TEXTS.to_vec()), choices).prop_map(
        |(user, action, text, (thread, message))| Step {
            user,
            action,
            text,
            thread,
            message,
        },
    )
}

struct Post {
    seq: u64,
    author: u64,
    text: &'static str,
    reply_to: u64,
    thread_only: bool,
    deleted: bool,
}

impl Post {
    fn names(&self, user: u64) -> bool {
        !self.deleted && self.text.contains(NAMES[user as usize - 1])
    }
}

#[derive(Default)]
struct Model {
    posts: BTreeMap<u64, Post>,
    /// The `seq` of each user's latest join.
    joined: BTreeMap<u64, u64>,
    room_markers: BTreeMap<u64, u64>,
    /// By user and thread: the marker of each follower.
    followed: BTreeMap<(u64, u64), u64>,
    /// The (user, thread) pairs for which `decide` has already run before the first reply.
    decided: BTreeSet<(u64, u64)>,
}

impl Model {
    fn last(&self, thread: u64) -> u64 {
        let replies = self
            .posts
            .iter()
            .filter(|(_, post)| post.reply_to == thread);
        replies.map(|(seq, _)| *seq).max().unwrap_or(thread)
    }

    /// Makes the user a follower if they wrote the thread's first message or are mentioned in it.
    /// This happens at most once, and only while the thread has no reply.
    fn decide(&mut self, user: u64, thread: u64, read: u64) {
        let root = &self.posts[&thread];
        let takes_part = root.author == user || root.names(user);
        if self.last(thread) == thread && self.decided.insert((user, thread)) && takes_part {
            self.followed.insert((user, thread), read);
        }
    }

    fn post(&mut self, seq: u64, post: Post) {
        let (thread, author) = (post.reply_to, post.author);
        if thread != 0 {
            for user in 1..=3 {
                self.decide(user, thread, seq - 1);
                if user == author || post.names(user) {
                    self.followed.entry((user, thread)).or_insert(seq - 1);
                }
            }
            if self.in_thread(author, thread).is_empty() {
                self.followed.insert((author, thread), seq);
            }
        }
        self.posts.insert(seq, post);
    }

    fn unread_after(&self, user: u64, read: u64) -> impl Iterator<Item = &Post> {
        let posts = self.posts.range(read + 1..).map(|(_, post)| post);
        posts.filter(move |post| !post.deleted && post.author != user)
    }

    fn in_thread(&self, user: u64, thread: u64) -> Vec<&Post> {
        let posts = self.unread_after(user, self.followed[&(user, thread)]);
        posts
            .filter(|post| post.thread_only && post.reply_to == thread)
            .collect()
    }

    fn news(&self, user: u64) -> Vec<(u64, u32, u32)> {
        let threads = self.followed.keys().rev().filter(|(of, _)| *of == user);
        let counts = threads.map(|&(_, thread)| {
            let posts = self.in_thread(user, thread);
            let mentions = posts.iter().filter(|post| post.names(user)).count();
            (thread, posts.len() as u32, mentions as u32)
        });
        counts.filter(|(_, unread, _)| *unread > 0).collect()
    }

    fn in_room(&self, user: u64, with_threads: bool) -> (u32, u32) {
        let posts = self.unread_after(user, self.room_markers[&user]);
        let posts: Vec<_> = posts
            .filter(|post| with_threads || !post.thread_only)
            .collect();
        let mentions = posts
            .iter()
            .filter(|post| post.names(user) || post.text == "@room")
            .filter(|post| with_threads || !self.has_answered(user, post));
        (posts.len() as u32, mentions.count() as u32)
    }

    fn has_answered(&self, user: u64, post: &Post) -> bool {
        let thread = match post.reply_to {
            0 => post.seq,
            thread => thread,
        };
        let mut later = self.posts.range(post.seq + 1..);
        later.any(|(_, reply)| reply.reply_to == thread && reply.author == user)
    }

    fn join(&mut self, user: u64, seq: u64) {
        self.joined.insert(user, seq);
        self.room_markers.insert(user, seq);
        self.followed.retain(|(of, _), _| *of != user);
        self.decided.retain(|(of, _)| *of != user);
    }
}

/// Returns the `seq` of the command's event, if it has one.
fn run(f: &mut Fixture, make: impl FnOnce(u64) -> Command) -> Option<u64> {
    let cid = f.fresh_cid();
    let (answer, effects) = f.one_applied(make(cid));
    let is_refused = matches!(answer.result, Some(outcome::Result::Refusal(_)));
    assert!(!is_refused, "{answer:?}");
    room_effects(&effects).first().map(|event| event.seq)
}

fn post(f: &mut Fixture, model: &mut Model, step: &Step, reply_to: u64, also_in_room: bool) {
    let Step { user, text, .. } = *step;
    let body = message(reply_to, text, also_in_room);
    let seq = run(f, |cid| command(cid, user, body)).unwrap();
    let thread_only = reply_to != 0 && !also_in_room && text != "@room";
    model.post(
        seq,
        Post {
            seq,
            author: user,
            text,
            reply_to,
            thread_only,
            deleted: false,
        },
    );
}

/// Applies a step to both the state machine and the model.
fn take(f: &mut Fixture, model: &mut Model, step: &Step) {
    if model.posts.is_empty() {
        post(f, model, step, 0, false);
    }
    let roots = model.posts.iter().filter(|(_, post)| post.reply_to == 0);
    let thread = *step.thread.get(&Vec::from_iter(roots.map(|(seq, _)| *seq)));
    let seq = *step
        .message
        .get(&Vec::from_iter(model.posts.keys().copied()));
    let (user, last) = (step.user, model.last(thread));
    let target = model.posts.get_mut(&seq).unwrap();
    match step.action {
        Action::Post => post(f, model, step, 0, false),
        Action::Reply { also_in_room } => post(f, model, step, thread, also_in_room),
        Action::Edit | Action::Delete if target.deleted => {}
        Action::Edit => {
            run(f, |cid| edit(cid, target.author, GENERAL, seq, step.text));
            target.text = step.text;
        }
        Action::Delete => {
            run(f, |cid| delete(cid, target.author, GENERAL, seq));
            target.deleted = true;
        }
        Action::ReadRoom => {
            run(f, |cid| mark_read(cid, user, GENERAL, seq));
            let marker = seq.max(model.room_markers[&user]);
            model.room_markers.insert(user, marker);
        }
        Action::ReadThread { unread } => {
            run(f, |cid| {
                command(cid, user, read_command(thread, seq, unread))
            });
            model.decide(user, thread, thread);
            if unread {
                let marker = model.followed.entry((user, thread)).or_insert(last);
                *marker = seq.max(model.joined[&user]).min(*marker);
            } else if let Some(marker) = model.followed.get_mut(&(user, thread)) {
                *marker = seq.min(last).max(*marker);
            }
        }
        Action::Follow(following) => {
            run(f, |cid| {
                command(cid, user, follow_command(thread, following))
            });
            model.decide(user, thread, thread);
            if following {
                model.followed.entry((user, thread)).or_insert(last);
            } else {
                model.followed.remove(&(user, thread));
            }
        }
        Action::LeaveAndJoin => {
            run(f, |cid| leave(cid, user, GENERAL));
            model.join(user, run(f, |cid| join(cid, user, GENERAL)).unwrap());
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn counts_unread_replies_like_the_model(steps in vec(any_step(), 20..60)) {
        let mut f = Fixture::with_people(&NAMES);
        let mut model = Model::default();
        for user in 1..=3 {
            // Event 1 creates the room, so each user's join has the `seq` `user + 1`.
            model.join(user, user + 1);
        }
        let mut reader = f.machine.reader().unwrap();
        for step in steps {
            take(&mut f, &mut model, &step);
            for user in 1..=3 {
                let room = reader.user_state(UserId(user)).unwrap().value.unwrap().rooms.remove(0);
                let all = (room.unread, room.mentions);
                let apart = room.without_threads.map_or(all, |rest| (rest.unread, rest.mentions));
                prop_assert_eq!(all, model.in_room(user, true), "{} after {:?}", user, step);
                prop_assert_eq!(apart, model.in_room(user, false), "{} after {:?}", user, step);
                prop_assert_eq!(news(&room), model.news(user), "{} after {:?}", user, step);
            }
        }
        reader.check_deeply().unwrap();
    }
}
