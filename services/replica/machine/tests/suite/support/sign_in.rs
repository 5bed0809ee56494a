//! A team whose users have passwords and confirmed sessions, and the sign-in commands.

use machine::{AccountKey, Credentials, Role, UserId};
use proto::v1::command::Body;
use proto::v1::proof::{First, Second};
use proto::v1::{RefusalCode, apply_identity::Occasion, outcome, *};

use crate::support::workspace::{PHC, set_role};
use crate::support::{Fixture, command, token};

/// The author of actions by anonymous users, identity providers and operators.
pub const NO_ONE: u64 = 0;
pub const OWNER: u64 = 1;
pub const ADMIN: u64 = 2;
pub const ANN: u64 = 3;
pub const BEN: u64 = 4;

pub const MINUTE_MS: u64 = 60_000;

pub type Answer<T = ()> = Result<T, RefusalCode>;

/// A team in which each account's first session has the hash `token(id)`.
pub struct Team {
    pub fixture: Fixture,
}

impl Team {
    pub fn new() -> Self {
        Self::of_version(machine::limits::BATCH_VERSION)
    }

    /// A team under the rules of this batch version.
    pub fn of_version(version: u32) -> Self {
        let mut team = Self {
            fixture: Fixture::new(),
        };
        team.fixture.log.version = version;
        for (user, name) in (1..).zip(["Owner", "Admin", "Ann", "Ben"]) {
            team.send(NO_ONE, sign_up(name, user)).unwrap();
        }
        team.send(OWNER, set_role(ADMIN, Role::Admin)).unwrap();
        team
    }

    pub fn answer(&mut self, author: u64, body: Body) -> Answer<outcome::Result> {
        match self.fixture.fresh(|cid| command(cid, author, body)) {
            outcome::Result::Refusal(refusal) => Err(refusal.code()),
            done => Ok(done),
        }
    }

    pub fn send(&mut self, author: u64, body: Body) -> Answer {
        self.answer(author, body).map(drop)
    }

    pub fn wait(&mut self, ms: u64) {
        self.fixture.log.later_ms += ms;
    }

    /// The time of the last entry.
    pub fn now_ms(&self) -> u64 {
        self.fixture.machine.applied().timestamp.0
    }

    pub fn reader(&self) -> machine::Reader {
        self.fixture.machine.reader().unwrap()
    }

    pub fn fresh_hash(&mut self) -> Vec<u8> {
        token(self.fixture.fresh_cid())
    }

    pub fn credentials(&self, user: u64) -> Credentials {
        let key = AccountKey::User(UserId(user));
        self.reader().credentials(&key).unwrap().value.unwrap()
    }

    /// The account that a sign-in with this name or email address is for.
    pub fn found_by(&self, typed: &str) -> Option<u64> {
        let key = AccountKey::Name(typed.to_owned());
        let found = self.reader().credentials(&key).unwrap().value;
        found.map(|found| found.user.0)
    }

    pub fn factors(&self, user: u64) -> Factors {
        self.credentials(user).sign_in.factors.unwrap()
    }

    pub fn summary(&self, user: u64) -> SignInSummary {
        let people = self
            .reader()
            .sign_ins(machine::Caller::Gateway, user - 1, 1);
        people.unwrap().value.unwrap().remove(0)
    }

    /// The session's terms. `None` if there is no such device session.
    pub fn terms(&self, session: &[u8]) -> Option<SessionTerms> {
        self.reader().session(session).unwrap().value?.terms
    }

    /// The author and the record of each audit log entry, the newest first.
    pub fn audit(&self) -> Vec<(u64, AuditRecord)> {
        let entries = self.reader().audit(UserId(OWNER), 0, 200).unwrap().value;
        let entries = entries.unwrap().into_iter();
        entries
            .map(|entry| (entry.author, entry.record.unwrap()))
            .collect()
    }

    pub fn nonce(&mut self) -> Nonce {
        Nonce {
            hash: self.fresh_hash(),
            until_ms: self.now_ms() + self.fixture.log.later_ms + 5 * MINUTE_MS,
        }
    }

    /// A proof of identity for a sign-in, with these factors and a new nonce.
    pub fn proof(&mut self, first: Option<First>, second: Option<Second>) -> Proof {
        Proof {
            first,
            second,
            nonces: vec![self.nonce()],
            provider_session: Vec::new(),
        }
    }

    pub fn password(&self, user: u64) -> Option<First> {
        Some(First::PasswordSlot(self.credentials(user).password_slot))
    }

    /// Signs in with the proof, and returns the new session.
    pub fn start_with(&mut self, user: u64, proof: Proof) -> Answer<Vec<u8>> {
        let token_hash = self.fresh_hash();
        let start = StartSession {
            token_hash: token_hash.clone(),
            device: String::new(),
            proof: Some(proof),
        };
        self.send(user, Body::StartSession(start))
            .map(|()| token_hash)
    }

    pub fn start(
        &mut self,
        user: u64,
        first: Option<First>,
        second: Option<Second>,
    ) -> Answer<Vec<u8>> {
        let proof = self.proof(first, second);
        self.start_with(user, proof)
    }

    pub fn start_with_password(&mut self, user: u64, second: Option<Second>) -> Answer<Vec<u8>> {
        self.start(user, self.password(user), second)
    }

    /// Confirms a session with the password.
    pub fn confirm(&mut self, user: u64, session: &[u8]) -> Answer {
        let proof = Some(self.proof(self.password(user), None));
        self.send(
            user,
            Body::ConfirmSession(ConfirmSession {
                session: session.to_vec(),
                proof,
            }),
        )
    }

    pub fn change_own(&mut self, user: u64, change: change_own_sign_in::Change) -> Answer {
        self.change_own_at(user, &token(user), change)
    }

    /// Changes the user's own sign-in, offering the recovery codes `token(100)` to `token(109)`.
    pub fn change_own_at(
        &mut self,
        user: u64,
        session: &[u8],
        change: change_own_sign_in::Change,
    ) -> Answer {
        let change = ChangeOwnSignIn {
            session: session.to_vec(),
            change: Some(change),
            recovery_hashes: (100..110).map(token).collect(),
            nonce: None,
        };
        self.send(user, Body::ChangeOwnSignIn(change))
    }

    /// Changes the team's sign-in settings as the owner.
    pub fn change_team(&mut self, change: change_sign_in::Change) -> Answer {
        let change = ChangeSignIn {
            session: token(OWNER),
            change: Some(change),
        };
        self.send(OWNER, Body::ChangeSignIn(change))
    }

    pub fn set_policy(&mut self, change: impl FnOnce(&mut SignInPolicy)) -> Answer {
        let mut policy = SignInPolicy::default();
        change(&mut policy);
        self.change_team(change_sign_in::Change::Policy(policy))
    }

    pub fn providers(&self) -> Vec<Provider> {
        self.reader().providers().unwrap().value
    }

    /// Saves a changed copy of an identity provider, and returns it as it is stored.
    pub fn save(
        &mut self,
        provider: &Provider,
        change: impl FnOnce(&mut Provider),
    ) -> Answer<Provider> {
        let mut provider = provider.clone();
        change(&mut provider);
        self.change_team(change_sign_in::Change::Provider(provider))?;
        Ok(self
            .providers()
            .into_iter()
            .max_by_key(|one| one.version)
            .unwrap())
    }

    pub fn add_provider(&mut self) -> Provider {
        self.save(&staff(), |_| {}).unwrap()
    }

    /// Applies an identity that an identity provider has reported, and returns its account.
    pub fn apply(&mut self, author: u64, identity: ApplyIdentity) -> Answer<u64> {
        match self.answer(author, Body::ApplyIdentity(identity))? {
            outcome::Result::AccountCreated(account) => Ok(account.user),
            other => panic!("{other:?}"),
        }
    }

    pub fn link(&mut self, user: u64, provider: &Provider, subject: &str) -> Answer<u64> {
        let link = ApplyIdentity {
            session: token(user),
            ..identity(Occasion::Link, provider, subject)
        };
        self.apply(user, link)
    }

    pub fn restore(&mut self, author: u64, user: u64, change: restore_access::Change) -> Answer {
        let restore = RestoreAccess {
            session: token(author),
            user,
            change: Some(change),
        };
        self.send(author, Body::RestoreAccess(restore))
    }

    pub fn set_address(&mut self, user: u64, address: &str) {
        let set = SetMailAddress {
            address: address.to_owned(),
            language: "de".to_owned(),
            signs_in: true,
        };
        self.send(user, Body::SetMailAddress(set)).unwrap();
    }

    pub fn set_active(&mut self, user: u64, active: bool) {
        self.send(
            OWNER,
            Body::SetActive(SetActive {
                user,
                active,
                by_token: false,
            }),
        )
        .unwrap();
    }
}

pub fn sign_up(name: &str, token_number: u64) -> Body {
    Body::CreateAccount(CreateAccount {
        name: name.to_owned(),
        token_hash: token(token_number),
        password: PHC.to_owned(),
        trial: true,
        ..CreateAccount::default()
    })
}

/// The change that adds an authenticator app, confirmed with the TOTP code of time step 10.
pub fn new_app() -> change_own_sign_in::Change {
    change_own_sign_in::Change::AddTotp(NewTotp {
        secret: vec![1; 20],
        step: 10,
    })
}

pub fn passkey(id: u8) -> Passkey {
    Passkey {
        id: vec![id],
        name: "Laptop".to_owned(),
        key: vec![2],
        state: vec![3],
        ..Passkey::default()
    }
}

/// An identity provider that is not saved yet.
pub fn staff() -> Provider {
    Provider {
        name: "Staff".to_owned(),
        enabled: true,
        creates_accounts: true,
        default_role: Role::Member.to_wire().into(),
        kind: Some(provider::Kind::Openid(OpenIdProvider::default())),
        ..Provider::default()
    }
}

pub fn identity(occasion: Occasion, provider: &Provider, subject: &str) -> ApplyIdentity {
    ApplyIdentity {
        occasion: occasion.into(),
        provider: provider.id,
        version: provider.version,
        subject: subject.to_owned(),
        name: "Cleo".to_owned(),
        ..ApplyIdentity::default()
    }
}

/// A reset link that an admin has emailed to this address.
pub fn mailed_link(secret_hash: Vec<u8>, address: &str) -> restore_access::Change {
    restore_access::Change::MailedLink(proto::v1::RequestPasswordLink {
        user: 0,
        secret_hash,
        address: address.to_owned(),
    })
}
