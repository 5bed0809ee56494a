//! Works out every access change before the import changes anything, so a dry run lists exactly what it will do.
//!
//! Must hold: an import lowers or deactivates only accounts that it created, and never overrides an admin's
//! decision. What it leaves unchanged for these reasons is listed for review. [`rooms`] has the memberships.

mod rooms;

use std::collections::{BTreeMap, BTreeSet, HashMap};

use frames::{AccessChange, AccessChangeKind as Kind};
use proto::v1::import::Step;
use proto::v1::import_access::Change;
use proto::v1::{LocalChanges, OutlinePerson, Role, RoomKind};

use super::plan::Plan;
use super::{Options, access_step};
use crate::source::{Access, Contents, PersonIndex, RoomIndex};
use crate::{Cluster, Error, Format};

#[derive(Default)]
pub(super) struct Review {
    pub(super) changes: Vec<AccessChange>,
    /// The steps that take access away, each with the account that it concerns, or 0.
    pub(super) steps: Vec<(u64, Step)>,
    /// Memberships in the export that the import does not grant.
    pub(super) withheld: BTreeSet<(RoomIndex, PersonIndex)>,
}

struct Reviewer<'a> {
    cluster: &'a dyn Cluster,
    contents: &'a Contents,
    plan: &'a Plan,
    is_mattermost: bool,
    /// The people whom the export lists, by account. A mapping file can give several people one account.
    listed: BTreeMap<u64, Vec<PersonIndex>>,
    /// The keys under which earlier imports know each account, also if this export lacks the person.
    keys: HashMap<u64, Vec<&'a str>>,
    /// Accounts that this import makes guests.
    new_guests: BTreeSet<u64>,
    /// Accounts that stay active although the export has them as deactivated.
    departed: BTreeSet<u64>,
    /// Accounts that earlier imports added to these channels, and that the export no longer has at all.
    vanished: BTreeSet<u64>,
    review: Review,
}

pub(super) fn review(
    cluster: &dyn Cluster,
    contents: &Contents,
    plan: &Plan,
    options: &Options,
) -> Result<Review, Error> {
    let mut listed: BTreeMap<u64, Vec<PersonIndex>> = BTreeMap::new();
    for person in (0..plan.people.len()).filter(|at| contents.people[*at].is_listed) {
        listed
            .entry(plan.people[person].id)
            .or_default()
            .push(person);
    }
    let mut keys: HashMap<u64, Vec<&str>> = HashMap::new();
    for known in plan.known.values().filter(|known| known.is_account) {
        keys.entry(known.id).or_default().push(&known.key);
    }
    let mut reviewer = Reviewer {
        cluster,
        contents,
        plan,
        listed,
        keys,
        is_mattermost: options.format == Format::Mattermost,
        new_guests: BTreeSet::new(),
        departed: BTreeSet::new(),
        vanished: BTreeSet::new(),
        review: Review::default(),
    };
    if plan.is_older {
        let detail = "a newer export was already imported, so this export does not change roles or the \
         members of existing rooms; use --latest if this export is the newest";
        reviewer.list(Kind::OlderExport, "", None, detail);
    } else if let Some(local) = &plan.outline.local_changes {
        plan.outline
            .people
            .iter()
            .for_each(|account| reviewer.account(account, local));
    }
    (0..plan.people.len()).for_each(|person| reviewer.newcomer(person, options.keep_roles));
    // Roles change last: after an interruption, the next run must still see who is becoming a guest.
    let account_steps = std::mem::take(&mut reviewer.review.steps);
    (0..plan.rooms.len()).try_for_each(|room| reviewer.room(room))?;
    reviewer.other_rooms_of_new_guests();
    reviewer.unlisted_accounts();
    reviewer.bot_tokens();
    let mut review = reviewer.review;
    review.steps.extend(account_steps);
    review.changes.sort_by_key(|change| change.kind);
    Ok(review)
}

fn reads_public_rooms(account: &OutlinePerson) -> bool {
    !matches!(account.role(), Role::Guest | Role::Bot)
}

impl Reviewer<'_> {
    fn list(&mut self, kind: Kind, person: &str, room: Option<RoomIndex>, detail: &str) {
        self.review.changes.push(AccessChange {
            kind,
            person: person.to_owned(),
            room: room
                .map(|room| self.contents.rooms[room].name.clone())
                .unwrap_or_default(),
            detail: detail.to_owned(),
        });
    }

    fn account(&mut self, account: &OutlinePerson, local: &LocalChanges) {
        let (user, name, contents) = (account.user, &account.name, self.contents);
        let people = self.listed.get(&user).map_or(&[][..], Vec::as_slice);
        // Roles are ordered from the owner down.
        let best = people
            .iter()
            .map(|at| &contents.people[*at])
            .min_by_key(|one| (!one.is_active, one.role));
        let Some(person) = best.filter(|_| !account.is_erased) else {
            return;
        };
        let mut keys = self.keys.get(&user).into_iter().flatten();
        let follows_export =
            account.role() != Role::Owner && keys.any(|key| self.plan.known[*key].created_account);
        let has_other_email = people.iter().all(|at| {
            let address = &contents.people[*at].address;
            self.plan.people[*at].is_known
                && !address.is_empty()
                && !account.address.is_empty()
                && !address.eq_ignore_ascii_case(&account.address)
        });
        if has_other_email && self.is_mattermost {
            let detail = format!(
                "has the email address {} in the export: check that the username still belongs to the same person",
                person.address
            );
            self.list(Kind::NeedsReview, name, None, &detail);
        }
        if account.active && !person.is_active {
            if local.reactivated.binary_search(&user).is_ok() {
                self.list(
                    Kind::NeedsReview,
                    name,
                    None,
                    "is deactivated in the export, but was reactivated in Chatterbox",
                );
            } else if follows_export {
                self.list(
                    Kind::Deactivated,
                    name,
                    None,
                    "is deactivated, as in the export",
                );
                self.review
                    .steps
                    .push((user, access_step(Change::Deactivate(true))));
            } else {
                let detail =
                    "is deactivated in the export, but only an admin can deactivate this account";
                self.list(Kind::NeedsReview, name, None, detail);
                self.departed.insert(user);
            }
        }
        let role = person.role.min(Role::Guest);
        if role <= account.role().max(Role::Admin) {
            return;
        }
        let (title, reason) = match (person.role, person.role_reason) {
            (Role::Member, _) => ("member", "is not an admin in the export"),
            (Role::Bot, _) => ("guest", "is a bot in the export"),
            (_, "") => ("guest", "is a guest in the export"),
            (_, reason) => ("guest", reason),
        };
        if follows_export && local.role_changed.binary_search(&user).is_err() {
            self.list(
                Kind::RoleLowered,
                name,
                None,
                &format!("{reason}, and becomes a {title}"),
            );
            self.review
                .steps
                .push((user, access_step(Change::LowerRole(role.into()))));
            self.new_guests
                .extend((role == Role::Guest).then_some(user));
        } else if role == Role::Guest && account.active {
            let detail = format!(
                "{reason}, but keeps the role assigned in Chatterbox and can read all public rooms"
            );
            self.list(Kind::NeedsReview, name, None, &detail);
        }
    }

    fn newcomer(&mut self, index: PersonIndex, keeps_roles: bool) {
        let (plan, contents) = (self.plan, self.contents);
        let (person, target) = (&contents.people[index], &plan.people[index]);
        let (kind, detail) = match plan.account(target.id) {
            _ if target.is_known || !person.needs_account => return,
            Some(account) => {
                let email = match account.address.as_str() {
                    "" => "no confirmed email address",
                    address => address,
                };
                let detail = format!(
                    "this existing account (id:{}, {email}) gets the messages and direct messages of {}",
                    account.user, person.name
                );
                (Kind::Matched, detail)
            }
            None if !person.is_active => return,
            None if plan.is_older => (
                Kind::Deactivated,
                "is not in the newer export, and gets a deactivated account".to_owned(),
            ),
            None if !person.role_reason.is_empty() => (
                Kind::RoleLowered,
                format!("{}, and becomes a guest", person.role_reason),
            ),
            None if keeps_roles && person.role == Role::Admin => (
                Kind::NewAdmin,
                "becomes an admin, as in the export".to_owned(),
            ),
            None => return,
        };
        self.list(kind, &plan.person_names[index], None, &detail);
    }

    /// An export can be partial or cover one workspace of several, so absence from it deactivates no one.
    fn unlisted_accounts(&mut self) {
        let (plan, mut readers) = (self.plan, 0);
        for account in plan.outline.people.iter().filter(|account| account.active) {
            if self.vanished.contains(&account.user) {
                let detail =
                    "is no longer in the export: deactivate the account if this person has left";
                self.list(Kind::NeedsReview, &account.name, None, detail);
            }
            readers += usize::from(
                reads_public_rooms(account) && !self.listed.contains_key(&account.user),
            );
        }
        let mut people = self.contents.people.iter().zip(&plan.people);
        let adds_readers = !plan.is_older
            && people.any(|(person, target)| {
                target.id == 0 && person.is_active && person.role < Role::Guest
            });
        let targets: BTreeSet<u64> = plan.rooms.iter().map(|room| room.id).collect();
        let other_rooms = plan
            .outline
            .rooms
            .iter()
            .filter(|room| room.kind() == RoomKind::Public && !targets.contains(&room.room))
            .count();
        if adds_readers && other_rooms > 0 {
            let detail = format!(
                "existing public rooms that are not in the export, but that the imported \
                 members can read: {other_rooms}"
            );
            self.list(Kind::OtherReaders, "", None, &detail);
        }
        let mut rooms = plan.rooms.iter().zip(&plan.access);
        if readers > 0 && rooms.any(|(room, access)| !room.is_known && *access == Access::Public) {
            let detail = format!(
                "existing accounts that are not in the export, but can read the imported public \
                 rooms: {readers}"
            );
            self.list(Kind::OtherReaders, "", None, &detail);
        }
    }
}
