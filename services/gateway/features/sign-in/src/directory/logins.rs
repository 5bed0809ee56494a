//! Finds the entries that match the name typed at sign-in.
//!
//! The name is always an escaped value in a filter. A Windows domain in it is checked, never dropped:
//! `OTHER\ann` is not `CORP\ann`.

use ldap3::{SearchEntry, ldap_escape};
use proto::v1::{LdapDirectory, Provider};

use super::connection::Connection;
use super::entries;
use crate::trouble::Trouble;

fn uses_windows_names(settings: &LdapDirectory) -> bool {
    settings
        .login_attribute
        .eq_ignore_ascii_case("sAMAccountName")
}

/// Users can often edit their own email address, so it counts only if the owner trusts it.
pub(super) fn filter(provider: &Provider, settings: &LdapDirectory, name: &str) -> String {
    let (people, name) = (&settings.filter, ldap_escape(name.trim()));
    let mut terms = vec![format!("({}={name})", settings.login_attribute)];
    if name.contains('@') && provider.trusts_addresses {
        terms.push(format!("({}={name})", settings.email_attribute));
    }
    if name.contains('@') && uses_windows_names(settings) {
        terms.push(format!("(userPrincipalName={name})"));
    }
    match &terms[..] {
        [only] => format!("(&{people}{only})"),
        _ => format!("(&{people}(|{}))", terms.concat()),
    }
}

/// More than one entry means that the name is ambiguous.
pub(super) async fn find(
    connection: &mut Connection,
    provider: &Provider,
    settings: &LdapDirectory,
    name: &str,
) -> Result<Vec<SearchEntry>, Trouble> {
    let name = name.trim();
    let mut found = connection
        .first_two(settings, &filter(provider, settings, name))
        .await?;
    // Windows also accepts LOGIN@DOMAIN for a user whose userPrincipalName is something else.
    let qualified = name
        .split_once('\\')
        .or_else(|| name.rsplit_once('@').map(|(login, domain)| (domain, login)))
        .filter(|(domain, login)| !domain.is_empty() && !login.is_empty());
    if found.is_empty()
        && uses_windows_names(settings)
        && let Some((domain, login)) = qualified
        && let Some(domain) = domain_dn(connection, domain).await?
    {
        let by_login = format!(
            "(&{}(sAMAccountName={}))",
            settings.filter,
            ldap_escape(login)
        );
        connection
            .people(settings, &by_login, |entry| found.push(entry))
            .await?;
        found.retain(|entry| entries::domain_of(&entry.dn).eq_ignore_ascii_case(&domain));
    }
    Ok(found)
}

/// The distinguished name of the domain with this DNS name or NetBIOS name.
async fn domain_dn(connection: &mut Connection, name: &str) -> Result<Option<String>, Trouble> {
    const CONFIGURATION: &str = "configurationNamingContext";
    const DOMAIN: &str = "nCName";
    if name.contains('.') {
        return Ok(Some(format!("DC={}", name.replace('.', ",DC="))));
    }
    let root = connection.read("", CONFIGURATION).await?;
    let Some(configuration) =
        root.and_then(|root| entries::texts(&root, CONFIGURATION).first().cloned())
    else {
        return Ok(None);
    };
    let partitions = format!("CN=Partitions,{configuration}");
    let filter = format!("(nETBIOSName={})", ldap_escape(name));
    let domains = connection.find(&partitions, &filter, &[DOMAIN]).await?;
    Ok(domains
        .first()
        .and_then(|domain| entries::texts(domain, DOMAIN).first().cloned()))
}
