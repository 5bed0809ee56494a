//! The seeds of the quick tier, and proof that the oracle and the shrinker work.

use proto::v1::command::Body;
use proto::v1::proof::First;
use proto::v1::{
    AddMember, Batch, Command, CreateAccount, CreateHook, CreateRoom, DeleteHook, DeleteMessage,
    ExpireMessages, Nonce, PostMessage, Proof, Role, SetActive, SetPassword, SetRetention, SetRole,
    StartSession,
};

use crate::life::Life;
use crate::marks::{mark, marks_in};
use crate::shrink::shrink;
use crate::{Content, Coverage, Origin, Proposal, Run, Step};

/// At least this many seeds run, and more until every goal is reached. So a change of the generator
/// or of the machine needs no search for lucky seeds.
const SEEDS_MIN: u64 = 16;
const SEEDS_MAX: u64 = 300;

#[test]
fn keeps_every_invariant_and_reaches_every_goal() {
    let mut coverage = Coverage::default();
    for seed in 0..SEEDS_MAX {
        match Run::of_seed(seed).result {
            Ok(report) => coverage.add(&report.coverage),
            Err(violation) => {
                panic!("VIOLATION seed={seed} {violation}\n  shrink: make sim OF=life SEED={seed}")
            }
        }
        if seed + 1 >= SEEDS_MIN && coverage.missed().is_empty() {
            return;
        }
    }
    panic!("{SEEDS_MAX} seeds miss {:?}", coverage.missed());
}

#[test]
fn repeats_a_life_from_its_seed_and_from_its_steps() {
    let (first, second) = (Run::of_seed(1), Run::of_seed(1));
    assert!(first.steps == second.steps, "a seed has two lives");
    let again = Run::of_steps(second.origin, second.steps).result.unwrap();
    let first = first.result.unwrap();
    assert_eq!(first.digest, again.digest);
    assert_eq!(first.coverage, again.coverage);
}

fn command(number: u8, author: u64, body: Body) -> Command {
    Command {
        cid: vec![number; 16].into(),
        author,
        body: Some(body),
        ..Default::default()
    }
}

fn batch(slot: u64, commands: Vec<Command>) -> Step {
    batch_of_version(machine::limits::BATCH_VERSION, slot, commands)
}

fn batch_of_version(version: u32, slot: u64, commands: Vec<Command>) -> Step {
    Step::Propose(Proposal {
        slot,
        at_ms: slot,
        commits: true,
        content: Content::Batch(Batch {
            version,
            commands,
            ..Default::default()
        }),
    })
}

fn sign_up(number: u8) -> Command {
    let account = CreateAccount {
        name: format!("Ann {number}"),
        token_hash: vec![number; 32],
        trial: true,
        ..Default::default()
    };
    command(number, 0, Body::CreateAccount(account))
}

fn create_private_room(number: u8) -> Command {
    let room = CreateRoom {
        name: mark(number.into()),
        private: true,
        ..Default::default()
    };
    command(number, 1, Body::CreateRoom(room))
}

fn post(number: u8, room: u64) -> Command {
    let message = PostMessage {
        room,
        body: mark(number.into()),
        ..Default::default()
    };
    command(number, 1, Body::PostMessage(message))
}

/// The owner has written the third event of the private room 2.
fn owner_with_a_secret() -> Life {
    let commands = vec![sign_up(1), create_private_room(2), post(3, 2)];
    Life::after(Origin::Empty, &[batch(1024, commands)]).unwrap()
}

/// Gives the oracle a false belief, so that the correct machine looks like one with a bug.
fn violated_with(belief: fn(&mut Life), step: &Step) -> Option<&'static str> {
    let mut life = owner_with_a_secret();
    belief(&mut life);
    life.take(step).err().map(|violation| violation.invariant)
}

fn is_no_member(life: &mut Life) {
    life.team.rooms.get_mut(&2).unwrap().members.clear();
}

#[test]
fn reports_what_a_query_must_not_show() {
    let inspect = Step::Inspect { seed: 0 };
    assert_eq!(violated_with(|_| {}, &inspect), None);
    assert_eq!(violated_with(is_no_member, &inspect), Some("private"));
    let is_no_admin = |life: &mut Life| life.team.accounts.get_mut(&1).unwrap().role = Role::Member;
    assert_eq!(violated_with(is_no_admin, &inspect), Some("private"));
    let is_deleted = |life: &mut Life| life.team.deleted.extend([(2, 3)]);
    assert_eq!(violated_with(is_deleted, &inspect), Some("private"));
}

#[test]
fn reports_a_wrong_count_a_missed_expiry_and_what_remains_of_an_erased_account() {
    let inspect = Step::Inspect { seed: 0 };
    let is_foreign = |life: &mut Life| life.team.messages[0].author = 2;
    assert_eq!(violated_with(is_foreign, &inspect), Some("unread"));
    let is_erased = |life: &mut Life| life.team.history.erased.extend([(1, false)]);
    assert_eq!(violated_with(is_erased, &inspect), Some("erased"));

    let step = command(4, 0, Body::ExpireMessages(ExpireMessages { room: 2 }));
    let Step::Propose(proposal) = batch(1025, vec![step]) else {
        unreachable!("a batch is proposed");
    };
    let much_later = Step::Propose(Proposal {
        at_ms: 1 << 40,
        ..proposal
    });
    assert_eq!(violated_with(|_| {}, &much_later), None);
    let has_rule = |life: &mut Life| life.team.history.rules.entry(0).or_default().days = 1;
    assert_eq!(violated_with(has_rule, &much_later), Some("as-due"));
}

#[test]
fn reports_that_the_rules_of_1_1_lose_a_message_under_a_hold() {
    let hold = SetRetention {
        room: 2,
        hold: true,
        ..Default::default()
    };
    let delete = DeleteMessage { room: 2, seq: 3 };
    for (version, violated) in [(14, Some("preserved")), (15, None)] {
        let commands = vec![sign_up(1), create_private_room(2), post(3, 2)];
        let mut life =
            Life::after(Origin::Empty, &[batch_of_version(version, 1024, commands)]).unwrap();
        life.team.version = 15;
        let steps = [
            batch_of_version(version, 1025, vec![command(4, 1, Body::SetRetention(hold))]),
            batch_of_version(
                version,
                1026,
                vec![command(5, 1, Body::DeleteMessage(delete))],
            ),
        ];
        let ended = steps.iter().try_fold(life, Life::take).and_then(Life::end);
        assert_eq!(ended.err().map(|violation| violation.invariant), violated);
    }
}

#[test]
fn reports_that_the_rules_of_1_1_leave_a_room_without_a_manager() {
    let added = AddMember { room: 2, user: 3 };
    let left = SetActive {
        user: 2,
        ..Default::default()
    };
    for (version, violated) in [(14, Some("manageable")), (15, None)] {
        let mut create = create_private_room(4);
        create.author = 2;
        let commands = vec![
            sign_up(1),
            sign_up(2),
            sign_up(3),
            create,
            command(5, 2, Body::AddMember(added)),
            command(6, 1, Body::SetActive(left)),
        ];
        let mut life =
            Life::after(Origin::Empty, &[batch_of_version(version, 1024, commands)]).unwrap();
        life.team.version = 15;
        assert_eq!(
            life.end().err().map(|violation| violation.invariant),
            violated
        );
    }
}

#[test]
fn reports_a_token_that_outlives_its_parent() {
    let has_ended_parent = |life: &mut Life| life.team.parents.extend([(vec![1; 32], vec![9; 32])]);
    let violated = violated_with(has_ended_parent, &Step::Inspect { seed: 0 });
    assert_eq!(violated, Some("ends-with-parent"));
}

#[test]
fn reports_a_command_without_permission() {
    let posts = batch(1025, vec![post(4, 2)]);
    assert_eq!(violated_with(|_| {}, &posts), None);
    assert_eq!(violated_with(is_no_member, &posts), Some("permitted"));
}

#[test]
fn reports_a_sign_in_with_a_used_challenge_or_without_the_second_factor() {
    let password = SetPassword {
        password: "$argon2id$".to_owned(),
        kept_token_hash: vec![1; 32],
        ..Default::default()
    };
    let nonce = Nonce {
        hash: vec![5; 32],
        until_ms: 60_000,
    };
    let start = StartSession {
        token_hash: vec![6; 32],
        proof: Some(Proof {
            provider_session: Vec::new(),
            first: Some(First::PasswordSlot(1025)),
            second: None,
            nonces: vec![nonce],
        }),
        ..Default::default()
    };
    let commands = vec![
        command(4, 1, Body::SetPassword(password)),
        command(5, 1, Body::StartSession(start)),
    ];
    let signs_in = batch(1025, commands);
    assert_eq!(violated_with(|_| {}, &signs_in), None);
    let is_used = |life: &mut Life| {
        life.team.sign_in.nonces.push(Nonce {
            hash: vec![5; 32],
            until_ms: 60_000,
        })
    };
    assert_eq!(violated_with(is_used, &signs_in), Some("counts-once"));
    let has_app = |life: &mut Life| life.team.sign_in.factors.entry(1).or_default().step = Some(1);
    assert_eq!(violated_with(has_app, &signs_in), Some("second-factor"));
    let is_admin = |life: &mut Life| life.team.accounts.get_mut(&1).unwrap().role = Role::Admin;
    assert_eq!(
        violated_with(is_admin, &Step::Inspect { seed: 0 }),
        Some("as-granted")
    );
}

#[test]
fn keeps_an_old_webhook_after_a_deletion_without_a_cid() {
    let create = CreateHook {
        name: "Builds".to_owned(),
        secret_hash: vec![2; 32],
        room: 1,
        ..Default::default()
    };
    let promote = SetRole {
        user: 2,
        role: Role::Admin.into(),
    };
    let delete = command(4, 1, Body::DeleteHook(DeleteHook { hook: 2 }));
    let mut without_cid = delete.clone();
    without_cid.cid.clear();
    let commands = vec![
        sign_up(1),
        command(2, 1, Body::CreateHook(create)),
        command(3, 1, Body::SetRole(promote)),
        without_cid,
        delete,
    ];
    let steps = [
        batch_of_version(11, 1024, commands),
        Step::Inspect { seed: 0 },
    ];
    let life = Life::after(Origin::Empty, &steps).unwrap();
    let bot = &life.team.accounts[&2];
    assert!(bot.is_admin() && !bot.active);
}

#[test]
fn shrinks_a_failure_to_its_cause() {
    // The machine fails on a command without a body, which no leader proposes.
    let mut unknown = post(9, 1);
    unknown.body = None;
    let steps = vec![
        batch(1024, vec![sign_up(1), sign_up(2)]),
        Step::CheckForDamage,
        batch(1025, vec![post(3, 1)]),
        batch(1026, vec![post(4, 1), unknown.clone(), post(5, 1)]),
    ];
    let shrunk = Run::of_steps(Origin::Empty, steps).shrunk();
    assert_eq!(shrunk.steps, [batch(1026, vec![unknown])]);
    assert!(shrunk.result.is_err());
}

#[test]
fn keeps_steps_that_fail_only_together() {
    let steps: Vec<Step> = (0..50).map(|seed| Step::Replay { seed }).collect();
    let cause = [3, 24, 25, 49].map(|seed| Step::Replay { seed });
    let shrunk = shrink(steps, |steps| cause.iter().all(|one| steps.contains(one)));
    assert_eq!(shrunk, cause);
}

#[test]
fn finds_only_whole_marks() {
    let text = format!("marker {}, mark1… markx a{}b", mark(12), mark(7));
    assert_eq!(marks_in(&text).collect::<Vec<_>>(), [12, 7]);
}
