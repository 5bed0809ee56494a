//! The links with which imported people claim their accounts. Each is a link for a new password.

use axum::Json;
use axum::extract::State;
use futures_util::{StreamExt as _, stream};
use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::get_credentials_request::Of;
use proto::v1::restore_access::Change;
use proto::v1::{
    ListSessionsRequest, OutlineRequest, Provider, RestoreAccess, TransferRequest,
    transfer_request, transfer_response,
};

use super::{SignIn, password_links};
use crate::admission::Person;
use crate::limits::CLAIM_LINKS_PARALLEL;
use crate::password::credentials;
use crate::password_links::LinkEmail;
use frames::ids::UserId;
use frames::{
    AccountRole, CLAIM_LINKS_MAX, ClaimLink, ClaimLinksAnswer, ErrorCode, MakeClaimLinks,
    UnclaimedAnswer, UnclaimedPerson,
};
use gateway_core::auth::{Identity, Token};
use gateway_core::errors::Error;
use gateway_shared::api::extract::{Admin, JsonBody, TrustedOrigin};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::credentials::secret_hash;
use gateway_shared::i18n::Language;

pub(crate) fn routes() -> Routes<SignIn> {
    api_routes! {
        tag "workspace";
        get "/api/v1/unclaimed" => list, "getUnclaimed",
            "List imported users who cannot sign in yet";
        post "/api/v1/unclaimed/links" => make_links, "createClaimLinks",
            "Create password links for imported users and optionally email them",
            |op| op.fails(&[ConfirmationNeeded]);
    }
}

async fn list(
    State(state): State<SignIn>,
    Admin(admin): Admin,
) -> Result<Json<UnclaimedAnswer>, Error> {
    Ok(Json(UnclaimedAnswer {
        people: state.unclaimed(&admin).await?,
    }))
}

/// Leaves out the people who have claimed their account meanwhile.
async fn make_links(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<MakeClaimLinks>,
) -> Result<Json<ClaimLinksAnswer>, Error> {
    if request.people.len() > CLAIM_LINKS_MAX {
        return Err(Error::bad_request(format!(
            "people: at most {CLAIM_LINKS_MAX} in one request"
        )));
    }
    state.auth.require_confirmed(&admin).await?;
    if request.mail {
        state.require_mailer()?;
    } else if admin.user.role != AccountRole::Owner {
        let message = "only an owner can see claim links: have them emailed, or ask an owner";
        return Err(Error::new(ErrorCode::Forbidden, message));
    }
    let (mut people, setup) = tokio::try_join!(state.unclaimed(&admin), state.setup())?;
    people.retain(|person| request.people.contains(&person.id));
    let links = stream::iter(people)
        .map(|person| state.claim_link(&admin, &request, setup.title(), person));
    Ok(Json(ClaimLinksAnswer {
        links: links.buffered(CLAIM_LINKS_PARALLEL).collect().await,
    }))
}

impl SignIn {
    /// The account, if no one can use it yet. The web app welcomes the user who claims it.
    pub(super) async fn unclaimed_account(&self, of: Of) -> Result<Option<UserId>, Error> {
        let found = credentials(&self.auth, of).await?;
        let Some(account) = found.filter(|one| {
            one.password.is_empty() && one.sign_in.iter().all(|ways| ways.identities.is_empty())
        }) else {
            return Ok(None);
        };
        // An account of an early release can have a session, but no password.
        let request = ListSessionsRequest { user: account.user };
        let sessions = self.replicas().reads.query(request).await?.sessions;
        Ok(sessions.is_empty().then_some(UserId(account.user)))
    }

    /// Admits a person who signs in, and says whether they claim an imported account by its email address.
    pub(super) async fn admit_to_sign_in(
        &self,
        provider: &Provider,
        person: &Person,
    ) -> Result<(UserId, bool), Error> {
        let mut unclaimed = None;
        if provider.links_by_address && !person.address.is_empty() {
            unclaimed = self
                .unclaimed_account(Of::Name(person.address.clone()))
                .await?;
        }
        let user = self.admit(provider, person, Occasion::SignIn, None).await?;
        Ok((user, unclaimed == Some(user)))
    }

    /// The outline has no check of its own, and the cache of sessions may still have the admin's earlier role.
    async fn unclaimed(&self, admin: &Identity) -> Result<Vec<UnclaimedPerson>, Error> {
        let request = TransferRequest {
            kind: Some(transfer_request::Kind::Outline(OutlineRequest::default())),
        };
        let found = self.replicas().reads.query_leader(request).await?;
        let Some(transfer_response::Kind::Outline(outline)) = found.and_then(|found| found.kind)
        else {
            return Err(Error::behind());
        };
        use proto::v1::Role::{Admin, Owner};
        if !outline.people.iter().any(|one| {
            one.user == admin.user.id.0 && one.active && matches!(one.role(), Owner | Admin)
        }) {
            return Err(Error::role_too_low());
        }
        let people = transfer::unclaimed(outline).map(|person| UnclaimedPerson {
            id: UserId(person.user),
            name: person.name,
            email: Some(person.address).filter(|address| !address.is_empty()),
        });
        Ok(people.collect())
    }

    async fn claim_link(
        &self,
        admin: &Identity,
        request: &MakeClaimLinks,
        team: &str,
        person: UnclaimedPerson,
    ) -> ClaimLink {
        if admin.user.role != AccountRole::Owner {
            let email = LinkEmail {
                user: person.id,
                name: &person.name,
                address: person.email.as_deref().unwrap_or_default(),
                team,
                language: Language::of(&request.language),
                template: "claim",
            };
            let error = self.mail_link_for_admin(admin, email).await.err();
            return ClaimLink {
                person,
                secret: None,
                mailed: error.is_none(),
                error: error.map(|error| error.message.into_owned()),
            };
        }
        let secret = Token::random().into_text();
        let stored = async {
            let change = Some(Change::PasswordLink(secret_hash(
                password_links::PURPOSE,
                &secret,
            )?));
            let body = Body::RestoreAccess(RestoreAccess {
                session: admin.token_hash.to_vec(),
                user: person.id.0,
                change,
            });
            self.replicas().submit_once(admin.user.id, body).await
        };
        if let Err(error) = stored.await {
            return ClaimLink {
                person,
                secret: None,
                mailed: false,
                error: Some(error.message.into_owned()),
            };
        }
        let sent = match (self.mailer.as_ref().filter(|_| request.mail), &person.email) {
            (Some(mailer), Some(address)) => {
                let link = mailer.link(&format!("#/password/{secret}"));
                let arguments = [("team", team), ("name", &person.name), ("link", &link)];
                let (subject, text) = Language::of(&request.language).email("claim", &arguments);
                Some(mailer.send_text(address, &subject, text).await)
            }
            _ => None,
        };
        let mailed = sent == Some(Ok(()));
        ClaimLink {
            person,
            secret: (!mailed).then_some(secret),
            mailed,
            error: sent.and_then(Result::err),
        }
    }
}
