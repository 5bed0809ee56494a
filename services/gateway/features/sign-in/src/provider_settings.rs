//! A provider's settings between JSON and the state: defaults, checks, and the secret.
//!
//! Must hold: no answer has the secret, and a stored one is never sent to another address.

use proto::v1::provider::Kind;
use proto::v1::{self, LdapDirectory, OpenIdProvider, Provider};
use reqwest::Url;

use super::clients::certificates::certificates;
use crate::openid::public_issuers::admits_strangers;
use frames::ids::UserId;
use frames::{
    AccountRole, DirectorySettings, GroupLoss, GroupMapping, HeldSync, OpenIdSettings,
    ProviderEntry, ProviderSettings, RoleLoss, RoleMapping,
};
use gateway_core::errors::Error;

pub(super) fn secret_of(provider: &Provider) -> &str {
    match &provider.kind {
        Some(Kind::Openid(openid)) => &openid.client_secret,
        Some(Kind::Directory(directory)) => &directory.bind_password,
        None => "",
    }
}

/// Where the secret goes. A slash at the end leads to the same server.
fn address_of(provider: &Provider) -> &str {
    match &provider.kind {
        Some(Kind::Openid(openid)) => openid.issuer.trim_end_matches('/'),
        Some(Kind::Directory(directory)) => directory.url.trim_end_matches('/'),
        None => "",
    }
}

/// What gives the provider's ids of people their meaning.
pub(super) fn source_of_ids(provider: &Provider) -> String {
    match provider.directory() {
        Some(directory) => directory.id_attribute.to_ascii_lowercase(),
        None => address_of(provider).to_owned(),
    }
}

/// `stored`: the provider that these settings replace. The state machine checks sizes and roles.
pub(super) fn from_json(
    settings: ProviderSettings,
    stored: Option<&Provider>,
) -> Result<Provider, Error> {
    // Secrets are pasted, often with a line break.
    let typed = settings
        .secret
        .map(|secret| secret.0.trim_matches(['\r', '\n']).to_owned());
    let secret = typed
        .clone()
        .unwrap_or_else(|| stored.map(secret_of).unwrap_or_default().to_owned());
    let kind = match (settings.openid, settings.directory) {
        (Some(openid), None) => {
            let mut openid = openid_from_json(&openid, secret.trim())?;
            // A request that omits this setting keeps its value.
            let earlier = stored.and_then(|one| one.openid()?.recheck_minutes);
            openid.recheck_minutes = openid.recheck_minutes.or(earlier);
            Kind::Openid(openid)
        }
        (None, Some(directory)) => Kind::Directory(directory_from_json(&directory, secret)?),
        _ => {
            return Err(Error::bad_request(
                "provider: send either openid or directory",
            ));
        }
    };
    let certificate = settings
        .certificate
        .trim_matches(|c: char| c.is_whitespace() || c == '\u{feff}');
    if !certificate.is_empty()
        && (certificates(certificate).is_none() || certificate.contains("PRIVATE KEY"))
    {
        return Err(Error::invalid_field(
            "certificate",
            "must be one or more PEM certificates, each starting with -----BEGIN \
             CERTIFICATE-----, and must not include a private key",
        ));
    }
    let role = |role: AccountRole| i32::from(role.to_wire());
    let roles = settings.roles.iter().map(|one| {
        let (group, role) = (required("roles: group", &one.group)?, role(one.role));
        Ok(v1::RoleMapping { group, role })
    });
    let groups = settings.groups.iter().map(|one| {
        let (group, id) = (required("groups: group", &one.group)?, one.id);
        Ok(v1::GroupMapping { group, id })
    });
    let allowed_groups = settings
        .allowed_groups
        .iter()
        .map(|one| required("allowed_groups", one));
    let provider = Provider {
        id: stored.map_or(0, |one| one.id),
        version: stored.map_or(0, |one| one.version),
        name: settings.name.trim().to_owned(),
        enabled: settings.enabled,
        creates_accounts: settings.creates_accounts,
        links_by_address: settings.links_by_address,
        trusts_addresses: settings.trusts_addresses,
        allowed_domains: settings
            .allowed_domains
            .iter()
            .map(|one| domain(one))
            .collect::<Result<_, _>>()?,
        allowed_groups: allowed_groups.collect::<Result<_, _>>()?,
        default_role: role(settings.default_role),
        roles: roles.collect::<Result<_, Error>>()?,
        groups: groups.collect::<Result<_, Error>>()?,
        certificate: certificate.to_owned(),
        kind: Some(kind),
        ..Provider::default()
    };
    let has_moved = stored.is_some_and(|stored| address_of(stored) != address_of(&provider));
    if has_moved && typed.is_none() && !secret_of(&provider).is_empty() {
        return Err(Error::invalid_field(
            "secret",
            "enter it again, because the URL has changed",
        ));
    }
    if provider.directory().is_some()
        && !provider.allowed_domains.is_empty()
        && !provider.trusts_addresses
    {
        return Err(Error::invalid_field(
            "allowed_domains",
            "LDAP servers do not verify email addresses, so you must also \
             turn on trusts_addresses",
        ));
    }
    Ok(provider)
}

fn openid_from_json(settings: &OpenIdSettings, secret: &str) -> Result<OpenIdProvider, Error> {
    // People paste the address of the document instead of the issuer.
    let issuer = settings
        .issuer
        .trim()
        .trim_end_matches("/.well-known/openid-configuration");
    if !is_plain_url(issuer, &["https", "http"]) {
        return Err(Error::invalid_field(
            "issuer",
            "must be a URL such as https://id.example.org/realms/team",
        ));
    }
    let scopes = or_default(&settings.scopes, "openid email profile").replace(',', " ");
    let others = scopes.split_whitespace().filter(|scope| *scope != "openid");
    Ok(OpenIdProvider {
        issuer: issuer.to_owned(),
        client_id: required("client_id", &settings.client_id)?,
        client_secret: secret.to_owned(),
        scopes: std::iter::once("openid")
            .chain(others)
            .collect::<Vec<_>>()
            .join(" "),
        groups_claim: or_default(&settings.groups_claim, "groups"),
        checks_second_factor: settings.checks_second_factor,
        recheck_minutes: settings.recheck_minutes,
    })
}

fn directory_from_json(
    settings: &DirectorySettings,
    secret: String,
) -> Result<LdapDirectory, Error> {
    if !is_plain_url(settings.url.trim(), &["ldaps", "ldap"]) {
        return Err(Error::invalid_field(
            "url",
            "must be ldaps://HOST, or ldap://HOST for StartTLS",
        ));
    }
    let bind_dn = settings.bind_dn.trim().to_owned();
    // A directory may take a name without a password as an anonymous visit.
    if !bind_dn.is_empty() && secret.is_empty() {
        return Err(Error::invalid_field(
            "secret",
            "enter the service account's password",
        ));
    }
    let filter = or_default(&settings.filter, "(objectClass=inetOrgPerson)");
    Ok(LdapDirectory {
        url: settings.url.trim().to_owned(),
        bind_dn,
        bind_password: secret,
        base_dn: required("base_dn", &settings.base_dn)?,
        filter: if filter.starts_with('(') {
            filter
        } else {
            format!("({filter})")
        },
        login_attribute: attribute("login_attribute", &settings.login_attribute, "uid")?,
        id_attribute: attribute("id_attribute", &settings.id_attribute, "entryUUID")?,
        name_attribute: attribute("name_attribute", &settings.name_attribute, "cn")?,
        email_attribute: attribute("email_attribute", &settings.email_attribute, "mail")?,
        groups_attribute: attribute("groups_attribute", &settings.groups_attribute, "memberOf")?,
        compare_minutes: settings.compare_minutes,
    })
}

fn is_plain_url(text: &str, schemes: &[&str]) -> bool {
    text.parse::<Url>().is_ok_and(|url| {
        schemes.contains(&url.scheme())
            && url.has_host()
            && url.username().is_empty()
            && url.password().is_none()
            && url.query().is_none()
            && url.fragment().is_none()
    })
}

fn or_default(text: &str, default: &str) -> String {
    Some(text.trim())
        .filter(|text| !text.is_empty())
        .unwrap_or(default)
        .to_owned()
}

fn required(field: &str, text: &str) -> Result<String, Error> {
    match text.trim() {
        "" => Err(Error::invalid_field(field, "must not be empty")),
        text => Ok(text.to_owned()),
    }
}

fn domain(text: &str) -> Result<String, Error> {
    let domain = text.trim().trim_start_matches('@').to_lowercase();
    match !domain.is_empty()
        && domain
            .chars()
            .all(|c| c.is_alphanumeric() || ".-".contains(c))
    {
        true => Ok(domain),
        false => Err(Error::invalid_field(
            "allowed_domains",
            "each must be a domain such as example.org",
        )),
    }
}

/// It becomes part of a filter.
fn attribute(field: &str, text: &str, default: &str) -> Result<String, Error> {
    let name = or_default(text, default);
    match name
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || ".-".contains(c))
    {
        true => Ok(name),
        false => Err(Error::invalid_field(
            field,
            &format!("must be an attribute name, such as {default}"),
        )),
    }
}

pub(super) fn to_json(provider: Provider) -> ProviderEntry {
    let role = |number: i32| AccountRole::from_wire(v1::Role::try_from(number).unwrap_or_default());
    let has_secret = !secret_of(&provider).is_empty();
    let needs_restriction = admits_strangers(&provider);
    let openid = provider.openid().cloned().map(|one| OpenIdSettings {
        issuer: one.issuer,
        client_id: one.client_id,
        scopes: one.scopes,
        groups_claim: one.groups_claim,
        checks_second_factor: one.checks_second_factor,
        recheck_minutes: Some(provider.sync_minutes()),
    });
    let directory = provider.directory().cloned().map(|one| DirectorySettings {
        url: one.url,
        bind_dn: one.bind_dn,
        base_dn: one.base_dn,
        filter: one.filter,
        login_attribute: one.login_attribute,
        id_attribute: one.id_attribute,
        name_attribute: one.name_attribute,
        email_attribute: one.email_attribute,
        groups_attribute: one.groups_attribute,
        compare_minutes: one.compare_minutes,
    });
    let roles = provider.roles.into_iter().map(|one| RoleMapping {
        group: one.group,
        role: role(one.role),
    });
    let groups = provider.groups.into_iter().map(|one| GroupMapping {
        group: one.group,
        id: one.id,
    });
    let role_loss = |one: &v1::SyncLoss| RoleLoss {
        role: role(i32::try_from(one.id).unwrap_or_default()),
        affected: one.affected,
        total: one.total,
    };
    let group_loss = |one: &v1::SyncLoss| GroupLoss {
        id: one.id,
        affected: one.affected,
        total: one.total,
    };
    ProviderEntry {
        id: provider.id,
        has_secret,
        compared_ms: provider.compared_ms,
        held_sync: provider.held_sync.map(|held| HeldSync {
            affected: held.affected,
            total: held.total,
            users: held.users.into_iter().map(UserId).collect(),
            removed: held.removed,
            roles: held.roles.iter().map(role_loss).collect(),
            groups: held.groups.iter().map(group_loss).collect(),
        }),
        unchecked_accounts: 0,
        logout_url: None,
        needs_restriction,
        provider: ProviderSettings {
            name: provider.name,
            enabled: provider.enabled,
            creates_accounts: provider.creates_accounts,
            links_by_address: provider.links_by_address,
            trusts_addresses: provider.trusts_addresses,
            allowed_domains: provider.allowed_domains,
            allowed_groups: provider.allowed_groups,
            default_role: role(provider.default_role),
            roles: roles.collect(),
            groups: groups.collect(),
            certificate: provider.certificate,
            secret: None,
            openid,
            directory,
        },
    }
}
