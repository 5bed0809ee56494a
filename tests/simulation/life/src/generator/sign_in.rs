//! Draws the commands on second factors, password links, providers and the terms of sessions.

use machine::limits;
use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::proof::{First, Second};
use proto::v1::{self, Role, change_own_sign_in, change_sign_in, provider, restore_access};
use sha2::{Digest as _, Sha256};

use crate::generator::draw::Draw;
use crate::team::{Account, GATEWAY, Purpose};

const NONCE_MS: u64 = 5 * 60 * 1000;
/// The provider that rejects people. It is never deleted, because the oracle does not know whom that would
/// deactivate.
const REPORTING_PROVIDER: u64 = 1;

impl Draw<'_> {
    pub(super) fn start_session(&mut self) -> (u64, Body) {
        let author = self.protected_person();
        let start = v1::StartSession {
            token_hash: self.hash(),
            device: self.device(),
            proof: self.proof(author),
        };
        (author, Body::StartSession(start))
    }

    pub(super) fn confirm_session(&mut self) -> (u64, Body) {
        let author = if self.chance(500) {
            self.account(Account::is_owner)
        } else {
            self.person()
        };
        let confirm = v1::ConfirmSession {
            session: self.session(author),
            proof: self.proof(author),
        };
        (author, Body::ConfirmSession(confirm))
    }

    pub(super) fn issue_ticket(&mut self) -> (u64, Body) {
        let ticket = v1::IssueTicket { hash: self.hash() };
        (self.person(), Body::IssueTicket(ticket))
    }

    pub(super) fn record_failed_sign_in(&mut self) -> (u64, Body) {
        let failed = v1::RecordFailedSignIn {
            user: self.protected_person(),
            method: self.variant(&[1, 2, 2, 2, 5]),
            provider: self.id(&[0, 1]),
            reason: self.word(&["", "wrong", "wrong", "a\nb"]),
        };
        (self.or_anybody(GATEWAY), Body::RecordFailedSignIn(failed))
    }

    pub(super) fn change_own_sign_in(&mut self) -> (u64, Body) {
        use change_own_sign_in::Change;
        let author = self.person();
        let change = match self.random.index(11) {
            0..3 => Change::AddTotp(v1::NewTotp {
                secret: self.bytes(20),
                step: self.near(10),
            }),
            3..6 => Change::AddPasskey(self.passkey()),
            6 => Change::RemoveTotp(true),
            7 => Change::RemovePasskey(self.passkey().id),
            8 => Change::ReplaceRecoveryCodes(true),
            9 => Change::UnlinkProvider(self.id(&[1, 2])),
            _ => Change::RemoveAddress(true),
        };
        let codes = if self.odd() {
            1
        } else {
            limits::RECOVERY_CODES
        };
        let change = v1::ChangeOwnSignIn {
            session: self.session(author),
            change: (!self.odd()).then_some(change),
            recovery_hashes: (0..codes).map(|_| self.unique_bytes(32)).collect(),
            nonce: self.chance(500).then(|| self.nonce()),
        };
        (author, Body::ChangeOwnSignIn(change))
    }

    pub(super) fn restore_access(&mut self) -> (u64, Body) {
        use restore_access::Change;
        // An operator sends it without an account.
        let author = if self.chance(400) {
            GATEWAY
        } else {
            self.account(Account::is_admin)
        };
        let (user, change) = match self.random.index(6) {
            0..3 => (self.target(author), Change::PasswordLink(self.hash())),
            3 => (self.protected_person(), Change::ClearSecondFactor(true)),
            4 => (
                self.target(author),
                Change::UnlinkProvider(self.id(&[1, 2])),
            ),
            _ if self.chance(500) => {
                let (user, address) = self.known_address();
                let link = v1::RequestPasswordLink {
                    user: 0,
                    secret_hash: self.hash(),
                    address,
                };
                (user, Change::MailedLink(link))
            }
            _ => (self.target(author), Change::MakeOwner(true)),
        };
        let restore = v1::RestoreAccess {
            session: self.session(author),
            user,
            change: (!self.odd()).then_some(change),
        };
        (author, Body::RestoreAccess(restore))
    }

    pub(super) fn request_password_link(&mut self) -> (u64, Body) {
        let (user, address) = self.known_address();
        let request = v1::RequestPasswordLink {
            user: self.or_anybody(user),
            secret_hash: self.hash(),
            address,
        };
        (self.or_anybody(GATEWAY), Body::RequestPasswordLink(request))
    }

    pub(super) fn use_password_link(&mut self) -> (u64, Body) {
        let links: Vec<Vec<u8>> = self.team.sign_in.links.keys().cloned().collect();
        let link = v1::UsePasswordLink {
            secret_hash: self.one_of(&links).cloned().unwrap_or_default(),
            password: self.password(),
        };
        (self.or_anybody(GATEWAY), Body::UsePasswordLink(link))
    }

    pub(super) fn change_sign_in(&mut self) -> (u64, Body) {
        use change_sign_in::Change;
        let author = self.account(Account::is_owner);
        let change = match self.random.index(10) {
            0..3 => Change::Policy(self.policy()),
            3 => Change::DeleteProvider(self.id(&[2, 3]).max(REPORTING_PROVIDER + 1)),
            4 => Change::Sync(v1::RequestSync {
                provider: self.provider_id(),
                approve: self.random.pick(&[0, 3]),
            }),
            _ => Change::Provider(self.provider()),
        };
        let change = v1::ChangeSignIn {
            session: self.session(author),
            change: (!self.odd()).then_some(change),
        };
        (author, Body::ChangeSignIn(change))
    }

    pub(super) fn apply_identity(&mut self) -> (u64, Body) {
        let team = self.team;
        // The occasions of a sync need a linked account, and few runs get that far.
        let occasion = match team.sign_in.identities.is_empty() {
            true => self.variant(&[0, 0, 0, 0, 1, 1, 2, 3]),
            false => self.variant(&[0, 1, 2, 2, 3, 3, 4, 4]),
        };
        let (provider, subject) = match self.one_of(&team.sign_in.identities) {
            Some((provider, subject, _)) if occasion > 1 || self.chance(300) => {
                (*provider, subject.clone())
            }
            _ => (
                self.provider_id(),
                self.word(&["a", "b", "c", "d", "e", ""]),
            ),
        };
        let author = match occasion == Occasion::Link as i32 {
            true => self.person(),
            false => self.or_anybody(GATEWAY),
        };
        let grants = self.chance(600).then(|| v1::Grants {
            is_default_role: self.chance(300),
            role: self.variant(&[0, 2, 3, 4, 5]),
            groups: vec![self.id(&[1, 2, 3])],
        });
        let apply = v1::ApplyIdentity {
            occasion,
            provider,
            version: self.provider_version(provider),
            subject,
            name: self.person_name(),
            address: if self.chance(400) {
                self.known_address().1
            } else {
                String::new()
            },
            grants,
            refresh_token: self.word(&["", "token"]),
            rejects_strangers: self.chance(50),
            session: self.session(author),
        };
        (author, Body::ApplyIdentity(apply))
    }

    pub(super) fn report_identity(&mut self) -> (u64, Body) {
        use v1::report_identity::Report;
        let report = match self.random.index(4) {
            0 => Report::Rotated(self.word(&["token", "other"])),
            1 => Report::Rejected(true),
            _ => Report::Logout(v1::ProviderLogout {
                provider_session: vec![1; self.random.pick(&[0, 32])],
                nonce: Some(self.nonce()),
            }),
        };
        let report = v1::ReportIdentity {
            provider: REPORTING_PROVIDER,
            subject: self.word(&["a", "b", "c", "d", "e", ""]),
            used_token_hash: Sha256::digest(b"token").to_vec(),
            report: (!self.odd()).then_some(report),
        };
        (self.or_anybody(GATEWAY), Body::ReportIdentity(report))
    }

    pub(super) fn finish_comparison(&mut self) -> (u64, Body) {
        let provider = self.provider_id();
        let finish = v1::FinishComparison {
            provider,
            version: self.provider_version(provider),
            held: self.chance(300).then(|| v1::HeldSync {
                affected: 3,
                total: 4,
                users: vec![1],
                removed: 1,
                roles: Vec::new(),
                groups: vec![v1::SyncLoss {
                    id: 1,
                    affected: 2,
                    total: 2,
                }],
            }),
            refresh_groups: Some(v1::GroupSources {
                id_token: false,
                userinfo: true,
            }),
            unconfirmed: vec![3, 2],
            unconfirmed_grants: vec![4],
            request: self.random.pick(&[0, u64::MAX]),
        };
        (self.or_anybody(GATEWAY), Body::FinishComparison(finish))
    }

    pub(super) fn end_expired_sessions(&mut self) -> (u64, Body) {
        (
            self.or_anybody(GATEWAY),
            Body::EndExpiredSessions(v1::EndExpiredSessions {}),
        )
    }

    fn person(&mut self) -> u64 {
        self.account(|account| account.purpose == Purpose::Person)
    }

    /// Often one with a second factor.
    fn protected_person(&mut self) -> u64 {
        let factors = self.team.sign_in.factors.iter();
        let users: Vec<u64> = factors
            .filter(|(_, one)| one.has_any())
            .map(|(user, _)| *user)
            .collect();
        match self.random.pick_any(&users) {
            Some(user) if self.chance(700) => self.or_anybody(user),
            _ => self.person(),
        }
    }

    /// The latest of the account, or else any session or token.
    pub(super) fn session(&mut self, user: u64) -> Vec<u8> {
        let team = self.team;
        match team.sign_in.sessions.get(&user) {
            Some(session) if !self.odd() => session.clone(),
            _ => self.secret().1,
        }
    }

    fn proof(&mut self, user: u64) -> Option<v1::Proof> {
        let known = &self.team.sign_in;
        let linked = known.identities.iter().rfind(|one| one.2 == user);
        let first = match linked {
            Some((provider, _, _)) if self.chance(600) => First::Provider(self.near(*provider)),
            _ => First::PasswordSlot(self.password_slot(user)),
        };
        let factors = known.factors.get(&user).cloned().unwrap_or_default();
        let second = match self.random.index(4) {
            0 => factors
                .step
                .map(|last| Second::TotpStep(self.near(last.wrapping_add(1)))),
            1 if self.odd() => Some(Second::RecoveryHash(self.hash())),
            1 => factors.codes.first().cloned().map(Second::RecoveryHash),
            2 if factors.has_any() => Some(Second::Passkey(self.passkey())),
            _ => None,
        };
        let proof = v1::Proof {
            first: self.chance(850).then_some(first),
            second,
            nonces: vec![self.nonce()],
            provider_session: vec![1; self.random.pick(&[0, 32])],
        };
        (!self.odd()).then_some(proof)
    }

    /// A new one, or now and then one that has counted.
    fn nonce(&mut self) -> v1::Nonce {
        let team = self.team;
        match self.one_of(&team.sign_in.nonces) {
            Some(used) if self.chance(150) => used.clone(),
            _ => v1::Nonce {
                hash: self.unique_bytes(32),
                until_ms: self.near(self.now_ms + NONCE_MS),
            },
        }
    }

    fn passkey(&mut self) -> v1::Passkey {
        v1::Passkey {
            id: vec![self.random.pick(&[1, 1, 1, 2])],
            name: self.word(&["Laptop", "Laptop", "Phone", ""]),
            key: self.bytes(8),
            state: self.bytes(4),
            ..Default::default()
        }
    }

    fn known_address(&mut self) -> (u64, String) {
        let all: Vec<(u64, String)> = self.team.sign_in.addresses.clone().into_iter().collect();
        self.one_of(&all).cloned().unwrap_or_default()
    }

    fn policy(&mut self) -> v1::SignInPolicy {
        let mut minutes = || {
            let minutes = self.random.pick(&[0, 0, 5, 600]);
            self.near_u32(minutes)
        };
        v1::SignInPolicy {
            session_minutes: minutes(),
            idle_minutes: minutes(),
            passwords_off: self.chance(200),
            second_factor: self.variant(&[0, 0, 1, 2]),
            help: self.word(&["", "Ask Ann"]),
            idle_since_ms: self.time(),
        }
    }

    fn provider_id(&mut self) -> u64 {
        let ids: Vec<u64> = self
            .team
            .sign_in
            .providers
            .iter()
            .map(|one| one.id)
            .collect();
        self.id(&ids)
    }

    fn provider_version(&mut self, id: u64) -> u64 {
        let known = self.team.sign_in.providers.iter().find(|one| one.id == id);
        self.near(known.map_or(0, |one| one.version))
    }

    /// Its secret has a mark that no one may see.
    fn provider(&mut self) -> v1::Provider {
        let id = if self.chance(500) {
            0
        } else {
            self.provider_id()
        };
        let secret = self.marked("secret ", 100);
        let kind = match self.chance(700) {
            true => provider::Kind::Openid(v1::OpenIdProvider {
                client_secret: secret,
                checks_second_factor: self.chance(300),
                ..Default::default()
            }),
            false => provider::Kind::Directory(v1::LdapDirectory {
                bind_password: secret,
                compare_minutes: self.near_u32(60),
                ..Default::default()
            }),
        };
        let group = self.chance(300).then(|| v1::GroupMapping {
            group: "crew".to_owned(),
            id: self.id(&[1, 2]),
        });
        v1::Provider {
            id,
            version: self.provider_version(id),
            name: "Staff".to_owned(),
            enabled: self.chance(900),
            creates_accounts: self.chance(800),
            links_by_address: self.chance(600),
            default_role: self.variant(&[Role::Member as i32, Role::Guest as i32]),
            groups: group.into_iter().collect(),
            kind: Some(kind),
            ..Default::default()
        }
    }
}
