//! Reads a person from an entry of a directory.

use data_encoding::HEXLOWER;
use ldap3::{SearchEntry, ldap_escape};
use proto::v1::{LdapDirectory, Provider};

use super::status;
use crate::admission::Person;
use frames::limits::SUBJECT_BYTES_MAX;

/// Marks an id that is no text, such as the `objectGUID` of Active Directory. Hexadecimal digits follow.
const BINARY: &str = "#";

// Together, these identify a user's primary group in Active Directory.
pub(super) const SID: &str = "objectSid";
pub(super) const PRIMARY_GROUP: &str = "primaryGroupID";

/// The attributes to ask for. Servers send the id and the groups only if they are named.
pub(super) fn attributes(settings: &LdapDirectory) -> Vec<String> {
    let names: [&str; 7] = [
        &settings.id_attribute,
        &settings.login_attribute,
        &settings.name_attribute,
        &settings.email_attribute,
        &settings.groups_attribute,
        SID,
        PRIMARY_GROUP,
    ];
    names
        .into_iter()
        .map(str::to_owned)
        .chain(status::attributes())
        .collect()
}

/// Servers choose the case of a name, and may add options after a semicolon.
fn is_attribute(found: &str, wanted: &str) -> bool {
    found
        .split(';')
        .next()
        .is_some_and(|name| name.eq_ignore_ascii_case(wanted))
}

pub(super) fn texts<'a>(entry: &'a SearchEntry, attribute: &str) -> &'a [String] {
    let found = entry
        .attrs
        .iter()
        .filter(|(name, _)| is_attribute(name, attribute));
    found
        .min_by_key(|(name, _)| *name)
        .map_or(&[], |(_, values)| values)
}

/// The first value of a binary attribute. The library reports it as text if it happens to be UTF-8.
pub(super) fn bytes<'a>(entry: &'a SearchEntry, attribute: &str) -> Option<&'a [u8]> {
    match entry
        .bin_attrs
        .iter()
        .find(|(name, _)| is_attribute(name, attribute))
    {
        Some((_, values)) => values.first().map(Vec::as_slice),
        None => texts(entry, attribute).first().map(String::as_bytes),
    }
}

/// The trailing `DC=` components of a distinguished name, or all of it if there are none.
pub(super) fn domain_of(dn: &str) -> &str {
    let is_domain = |part: &str| part.trim_start().to_ascii_lowercase().starts_with("dc=");
    let mut rest = dn;
    while !rest.split(',').all(is_domain) {
        match rest.split_once(',') {
            Some((_, parent)) => rest = parent,
            None => return dn,
        }
    }
    rest.trim_start()
}

/// Binary data as the value in a filter.
pub(super) fn escape_bytes(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("\\{byte:02x}")).collect()
}

fn subject(entry: &SearchEntry, attribute: &str) -> Option<String> {
    let subject = match texts(entry, attribute).first() {
        Some(text) if !text.starts_with(BINARY) && !text.contains(char::is_control) => text.clone(),
        Some(text) => format!("{BINARY}{}", HEXLOWER.encode(text.as_bytes())),
        None => format!("{BINARY}{}", HEXLOWER.encode(bytes(entry, attribute)?)),
    };
    (1..=SUBJECT_BYTES_MAX)
        .contains(&subject.len())
        .then_some(subject)
}

/// A subject as the value in a filter.
pub(super) fn filter_value(subject: &str) -> String {
    match subject
        .strip_prefix(BINARY)
        .and_then(|hex| HEXLOWER.decode(hex.as_bytes()).ok())
    {
        Some(bytes) => escape_bytes(&bytes),
        None => ldap_escape(subject).into_owned(),
    }
}

/// `None`: the entry has no id.
pub(super) fn person(
    provider: &Provider,
    settings: &LdapDirectory,
    entry: &SearchEntry,
) -> Option<Person> {
    let first = |attribute: &str| texts(entry, attribute).first();
    let name = first(&settings.name_attribute).or_else(|| first(&settings.login_attribute));
    let address = first(&settings.email_attribute).filter(|_| provider.trusts_addresses);
    let person = Person {
        subject: subject(entry, &settings.id_attribute)?,
        name: name.cloned().unwrap_or_default(),
        // A directory leaves out an attribute without values.
        groups: Some(texts(entry, &settings.groups_attribute).to_vec()),
        ..Person::default()
    };
    Some(person.with_verified_address(address.map_or("", String::as_str)))
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use super::*;

    #[test]
    fn finds_an_entry_again_by_a_binary_id() {
        let mut entry = SearchEntry {
            dn: String::new(),
            attrs: HashMap::new(),
            bin_attrs: HashMap::from([("objectGUID".to_owned(), vec![vec![0xff, 0x28]])]),
        };
        assert_eq!(
            filter_value(&subject(&entry, "objectguid").unwrap()),
            r"\ff\28"
        );
        // The library reports the bytes as a text if they happen to be UTF-8.
        entry
            .attrs
            .insert("objectGUID".to_owned(), vec!["\0(".to_owned()]);
        assert_eq!(
            filter_value(&subject(&entry, "objectGUID").unwrap()),
            r"\00\28"
        );
        assert_eq!(subject(&entry, "entryUUID"), None);
    }
}
