//! Follows second factors, password links and providers, and what providers and operators change.

use std::collections::BTreeMap;

use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::outcome::Result as Answer;
use proto::v1::proof::Second;
use proto::v1::{
    AccountCreated, ApplyIdentity, ChangeOwnSignIn, Nonce, Proof, Provider, RestoreAccess, Role,
    change_own_sign_in, change_sign_in, restore_access,
};

use crate::marks::Place;
use crate::team::{Account, Purpose, Team};

/// In this batch version, a sign-in demotes nobody while a sync awaits approval.
const SAFE_SYNCS_VERSION: u32 = 14;
/// From this batch version on, a sign-in takes away the provider's role unless it confirms it, and a
/// provider takes away no other.
const CONFIRMED_GRANTS_VERSION: u32 = 15;

#[derive(Default, Debug)]
pub(crate) struct SignIn {
    /// The session that each account has last begun or confirmed.
    pub(crate) sessions: BTreeMap<u64, Vec<u8>>,
    pub(crate) factors: BTreeMap<u64, Factors>,
    /// Those that have counted.
    pub(crate) nonces: Vec<Nonce>,
    /// Whether each password link was used, by its hash.
    pub(crate) links: BTreeMap<Vec<u8>, bool>,
    /// The last address that an account has named for signing in.
    pub(crate) addresses: BTreeMap<u64, String>,
    /// Also the deleted ones, in the order of their ids.
    pub(crate) providers: Vec<Provider>,
    /// The provider, the subject and the account of each link, including removed links.
    pub(crate) identities: Vec<(u64, String, u64)>,
    /// The provider and the account of each current link, and the role that the provider last granted.
    linked: BTreeMap<(u64, u64), Option<Role>>,
}

#[derive(Clone, Default, Debug)]
pub(crate) struct Factors {
    /// That of the last code; `None`: no app.
    pub(crate) step: Option<u64>,
    pub(crate) passkeys: Vec<Vec<u8>>,
    /// The unused recovery codes.
    pub(crate) codes: Vec<Vec<u8>>,
}

impl Factors {
    pub(crate) const fn has_any(&self) -> bool {
        self.step.is_some() || !self.passkeys.is_empty()
    }
}

impl Team {
    pub(crate) fn advance_version(&mut self, version: u32) {
        if self.version < CONFIRMED_GRANTS_VERSION && version >= CONFIRMED_GRANTS_VERSION {
            let SignIn {
                linked, providers, ..
            } = &mut self.sign_in;
            for ((provider, user), granted) in linked {
                let maps_roles = providers
                    .iter()
                    .any(|one| one.id == *provider && !one.roles.is_empty());
                *granted = self
                    .accounts
                    .get(user)
                    .map(|one| one.role)
                    .filter(|_| maps_roles);
            }
        }
        self.version = self.version.max(version);
    }

    /// For an accepted command.
    pub(super) fn learn_sign_in(&mut self, author: u64, body: &Body, answer: &Answer, slot: u64) {
        let known = &mut self.sign_in;
        match (body, answer) {
            (Body::CreateAccount(new), Answer::AccountCreated(created)) => {
                known.sessions.insert(created.user, new.token_hash.clone());
            }
            (Body::CreateSession(new), _) => {
                known.sessions.insert(author, new.token_hash.clone());
            }
            (Body::StartSession(new), _) => {
                known.learn_proof(author, &new.token_hash, new.proof.as_ref());
                self.secrets.push((author, new.token_hash.clone()));
                self.places.add(&new.device, Place::Account(author));
            }
            (Body::ConfirmSession(confirm), _) => {
                known.learn_proof(author, &confirm.session, confirm.proof.as_ref());
            }
            (Body::ChangeOwnSignIn(own), _) => known.learn_own_change(author, own),
            (Body::SetMailAddress(mail), _) if mail.signs_in => {
                known.addresses.insert(author, mail.address.clone());
            }
            (Body::RequestPasswordLink(request), _) => {
                known.links.insert(request.secret_hash.clone(), false);
            }
            (Body::UsePasswordLink(link), Answer::AccountCreated(account)) => {
                known.links.insert(link.secret_hash.clone(), true);
                self.change(account.user, |account| account.password_slot = slot);
            }
            (Body::ChangeSignIn(change), _) => match &change.change {
                Some(change_sign_in::Change::Provider(saved)) => {
                    known.learn_provider(saved, slot, self.version >= SAFE_SYNCS_VERSION);
                }
                Some(change_sign_in::Change::Sync(request)) => {
                    if let Some(provider) = known.provider(request.provider) {
                        provider.held_sync.take_if(|_| request.approve != 0);
                        provider.sync_request = slot;
                    }
                }
                _ => {}
            },
            (Body::FinishComparison(finish), _) => {
                if let Some(provider) = known.provider(finish.provider)
                    && provider.sync_request <= finish.request
                {
                    (provider.held_sync, provider.sync_request) = (finish.held.clone(), 0);
                }
            }
            (Body::RestoreAccess(restore), _) => self.learn_restored_access(restore),
            (Body::ApplyIdentity(apply), Answer::AccountCreated(account)) => {
                self.learn_identity(apply, account);
            }
            _ => {}
        }
    }

    fn learn_restored_access(&mut self, restore: &RestoreAccess) {
        use restore_access::Change;
        match &restore.change {
            Some(Change::PasswordLink(hash)) => {
                self.sign_in.links.insert(hash.clone(), false);
            }
            Some(Change::MailedLink(link)) => {
                self.sign_in.links.insert(link.secret_hash.clone(), false);
            }
            Some(Change::ClearSecondFactor(_)) => {
                self.sign_in.factors.remove(&restore.user);
            }
            Some(Change::MakeOwner(_)) => self.change(restore.user, |account| {
                (account.role, account.active) = (Role::Owner, true);
            }),
            Some(Change::UnlinkProvider(provider)) => {
                self.sign_in.linked.remove(&(*provider, restore.user));
            }
            None => {}
        }
    }

    fn learn_identity(&mut self, apply: &ApplyIdentity, found: &AccountCreated) {
        self.places.add(&apply.address, Place::Account(found.user));
        let known = &mut self.sign_in;
        known
            .identities
            .push((apply.provider, apply.subject.clone(), found.user));
        let is_new_link = !known.linked.contains_key(&(apply.provider, found.user));
        let earlier = known
            .linked
            .entry((apply.provider, found.user))
            .or_default();
        let provider = known.providers.iter().find(|one| one.id == apply.provider);
        let default_role = provider.and_then(|one| Role::try_from(one.default_role).ok());
        let confirms = self.version >= CONFIRMED_GRANTS_VERSION;
        let grants = match (apply.occasion(), &apply.grants) {
            (Occasion::Absent, _) => None,
            (Occasion::Unconfirmed, _) | (Occasion::SignIn | Occasion::Link, None) if confirms => {
                provider.map(Provider::default_grants)
            }
            (_, grants) => grants.clone(),
        };
        let before = self.accounts.get(&found.user).map(|one| one.role);
        let stays_guest =
            before == Some(Role::Guest) && grants.iter().any(|one| one.is_default_role);
        let is_manual =
            confirms && before.is_some_and(|role| role < earlier.unwrap_or(Role::Member));
        let only_promotes = self.version == SAFE_SYNCS_VERSION
            && provider.is_some_and(|one| one.held_sync.is_some())
            && apply.occasion() != Occasion::Present
            && !is_new_link
            && self.accounts.get(&found.user).is_some_and(|one| one.active);
        let account = self.accounts.entry(found.user).or_insert_with(|| Account {
            name: found.name.clone(),
            purpose: Purpose::Person,
            role: default_role.unwrap_or_default(),
            active: true,
            password_slot: 0,
        });
        account.name.clone_from(&found.name);
        if apply.occasion() != Occasion::Unconfirmed {
            account.active = apply.occasion() != Occasion::Absent;
        }
        let mut roles = [Role::Admin, Role::Moderator, Role::Member, Role::Guest].into_iter();
        let granted = roles.find(|role| grants.iter().any(|one| one.role == *role as i32));
        *earlier = granted.or(*earlier);
        if let Some(role) = granted
            && !account.is_owner()
            && !stays_guest
            && !((only_promotes || is_manual) && role > account.role)
        {
            account.role = role;
        }
    }
}

impl SignIn {
    fn learn_proof(&mut self, user: u64, session: &[u8], proof: Option<&Proof>) {
        self.sessions.insert(user, session.to_vec());
        let Some(proof) = proof else { return };
        self.nonces.extend_from_slice(&proof.nonces);
        let factors = self.factors.entry(user).or_default();
        match &proof.second {
            Some(Second::TotpStep(step)) => factors.step = Some(*step),
            Some(Second::RecoveryHash(hash)) => factors.codes.retain(|one| one != hash),
            Some(Second::Passkey(_)) | None => {}
        }
    }

    fn learn_own_change(&mut self, user: u64, own: &ChangeOwnSignIn) {
        use change_own_sign_in::Change;
        let factors = self.factors.entry(user).or_default();
        if !factors.has_any() || matches!(own.change, Some(Change::ReplaceRecoveryCodes(_))) {
            factors.codes.clone_from(&own.recovery_hashes);
        }
        match &own.change {
            Some(Change::AddTotp(new)) => factors.step = Some(new.step),
            Some(Change::RemoveTotp(_)) => factors.step = None,
            Some(Change::AddPasskey(new)) => factors.passkeys.push(new.id.clone()),
            Some(Change::RemovePasskey(id)) => factors.passkeys.retain(|one| one != id),
            Some(Change::UnlinkProvider(provider)) => {
                self.linked.remove(&(*provider, user));
            }
            _ => {}
        }
        if !factors.has_any() {
            factors.codes.clear();
        }
    }

    fn provider(&mut self, id: u64) -> Option<&mut Provider> {
        self.providers.iter_mut().find(|one| one.id == id)
    }

    /// No answer names the id of a new provider. It has the next one.
    fn learn_provider(&mut self, saved: &Provider, version: u64, has_safe_syncs: bool) {
        let next = self.providers.len() as u64 + 1;
        match self.provider(saved.id) {
            Some(known) => {
                let stops_syncing = !saved.enabled || (known.is_synced() && !saved.is_synced());
                *known = Provider {
                    version,
                    held_sync: known
                        .held_sync
                        .take_if(|_| has_safe_syncs && !stops_syncing),
                    ..saved.clone()
                }
            }
            None => self.providers.push(Provider {
                id: next,
                version,
                ..saved.clone()
            }),
        }
    }
}
