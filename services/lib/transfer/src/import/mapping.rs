//! Maps exported users to accounts, with a two-column mapping file or by email address.
//!
//! Must hold: a value that fits several people is an error, and an id means only its owner.

use std::collections::HashMap;

use proto::v1::{OutlinePerson, Role};
use unicode_normalization::UnicodeNormalization as _;

use crate::Error;
use crate::limits::MAPPING_BYTES_MAX;
use crate::source::{Person, PersonIndex};

pub(super) fn read<'a>(
    bytes: &[u8],
    people: &[Person],
    accounts: &'a [OutlinePerson],
) -> Result<HashMap<PersonIndex, &'a OutlinePerson>, Error> {
    let there = ExportedUsers::new(people);
    let here = index(accounts.iter().map(|one| [&one.name, &one.address]));
    let mut mapped = HashMap::new();
    let rows = rows(bytes)?;
    let mut header = None;
    for (line, person, account) in &rows {
        let refuse = |why: String| Error::Input(format!("the mapping file, line {line}: {why}"));
        let persons = there.named(person);
        let candidates = accounts_named(accounts, &here, account);
        let is_swapped = !holders(&here, person).is_empty() && !there.named(account).is_empty();
        match [persons, candidates.as_slice()] {
            _ if account.is_empty() => {}
            [[], []]
                if mapped.is_empty()
                    && header.is_none()
                    && !is_swapped
                    && is_header(person, account) =>
            {
                header = Some(line);
            }
            [[one], [other]] => {
                if mapped
                    .insert(*one, &accounts[*other])
                    .is_some_and(|earlier| earlier.user != accounts[*other].user)
                {
                    return Err(refuse(format!(
                        "{person:?} is mapped to another account in an earlier line: remove one \
                         of the two lines"
                    )));
                }
            }
            [[], _] if is_swapped => {
                return Err(refuse(format!(
                    "the export has no {person:?}, and the columns seem to be swapped: put the \
                     user in the export first, and the Chatterbox account second"
                )));
            }
            [[], _] => {
                return Err(refuse(format!(
                    "the export has no {person:?}: use a user id, name or email address from \
                     the export"
                )));
            }
            [_, []] => {
                return Err(refuse(format!(
                    "there is no account {account:?}: use an account name, a confirmed email \
                     address, or an id such as id:7"
                )));
            }
            [[_], _] => {
                let ids = account_ids(accounts, &candidates);
                return Err(refuse(format!(
                    "{account:?} matches several accounts: use one of {ids}"
                )));
            }
            _ => {
                let ids = person_ids(people, persons);
                return Err(refuse(format!(
                    "several users in the export match {person:?}: use one of the ids {ids:?}"
                )));
            }
        }
    }
    if mapped.is_empty() {
        let hint = header.map_or_else(String::new, |line| {
            format!(". Line {line} matches no user and no account, so it counts as the header")
        });
        return Err(Error::Input(format!(
            "the mapping file maps no one: add lines with a user in the export, a comma and the \
             Chatterbox account, or import without a mapping file{hint}"
        )));
    }
    Ok(mapped)
}

/// The one user whom `text` names, as in the first column of a mapping file.
pub(super) fn person_named(people: &[Person], text: &str) -> Result<PersonIndex, String> {
    match ExportedUsers::new(people).named(text) {
        [one] => Ok(*one),
        [] => Err("the export has no such user id, name or email address".to_owned()),
        several => Err(format!(
            "several users in the export match, so use one of the ids {:?}",
            person_ids(people, several)
        )),
    }
}

struct ExportedUsers {
    by_id: Index,
    by_name: Index,
}

impl ExportedUsers {
    fn new(people: &[Person]) -> Self {
        let names = people
            .iter()
            .map(|one| [&one.name, &one.address].into_iter().chain(&one.aliases));
        Self {
            by_id: index(people.iter().map(|one| [&one.id])),
            by_name: index(names),
        }
    }

    fn named(&self, text: &str) -> &[PersonIndex] {
        match holders(&self.by_id, text) {
            [] => holders(&self.by_name, text),
            by_id => by_id,
        }
    }
}

/// A row with an email address or an id is meant as a mapping, even if both of its values are wrong.
fn is_header(person: &str, account: &str) -> bool {
    !person.contains('@') && !account.contains('@') && !account.starts_with("id:")
}

fn accounts_named(accounts: &[OutlinePerson], names: &Index, text: &str) -> Vec<usize> {
    if let Some(id) = text
        .strip_prefix("id:")
        .and_then(|id| id.parse::<u64>().ok())
    {
        return accounts
            .iter()
            .position(|one| one.user == id)
            .into_iter()
            .collect();
    }
    match holders(names, text) {
        // Anyone can choose a name that looks like a colleague's email address.
        [only]
            if folded(text).contains('@') && folded(&accounts[*only].address) != folded(text) =>
        {
            Vec::new()
        }
        all => all.to_vec(),
    }
}

fn account_ids(accounts: &[OutlinePerson], some: &[usize]) -> String {
    let ids = some
        .iter()
        .map(|at| format!("id:{} ({:?})", accounts[*at].user, accounts[*at].name));
    ids.collect::<Vec<String>>().join(", ")
}

fn person_ids<'p>(people: &'p [Person], some: &[usize]) -> Vec<&'p str> {
    some.iter().map(|at| people[*at].id.as_str()).collect()
}

/// The people of the export and the accounts here, by email address.
pub(super) struct Emails<'a> {
    people: &'a [Person],
    accounts: &'a [OutlinePerson],
    there: Index,
    here: Index,
}

impl<'a> Emails<'a> {
    pub(super) fn new(people: &'a [Person], accounts: &'a [OutlinePerson]) -> Self {
        let there = index(
            people
                .iter()
                .map(|one| (one.role != Role::Bot).then_some(&one.address)),
        );
        let here = index(accounts.iter().map(|one| [&one.address]));
        Self {
            people,
            accounts,
            there,
            here,
        }
    }

    /// `account_of`: the account that an earlier import or the mapping file has given a person.
    pub(super) fn account_for(
        &self,
        person: PersonIndex,
        account_of: &dyn Fn(PersonIndex) -> Option<u64>,
    ) -> Result<Option<&'a OutlinePerson>, Error> {
        let Person {
            id, address, role, ..
        } = &self.people[person];
        let sharers = holders(&self.there, address);
        let mut free = holders(&self.here, address).to_vec();
        free.retain(|at| {
            *role != Role::Bot
                && sharers
                    .iter()
                    .all(|other| account_of(*other) != Some(self.accounts[*at].user))
        });
        match (sharers, free.as_slice()) {
            (_, []) => Ok(None),
            ([_], [only]) => Ok(Some(&self.accounts[*only])),
            (_, [_]) => Err(Error::Input(format!(
                "several users in the export have the email address {address:?}: in a mapping \
                 file, assign the account {} to one of {:?}",
                account_ids(self.accounts, &free),
                person_ids(self.people, sharers)
            ))),
            _ => Err(Error::Input(format!(
                "several accounts have the email address {address:?}: in a mapping file, map \
                 {id:?} to one of {}",
                account_ids(self.accounts, &free)
            ))),
        }
    }

    /// Whether the person and the account both have an email address, and not the same one.
    pub(super) fn differ(&self, person: PersonIndex, account: u64) -> bool {
        let there = &self.people[person].address;
        let found = self.accounts.binary_search_by_key(&account, |one| one.user);
        found
            .map(|at| &self.accounts[at].address)
            .is_ok_and(|here| {
                !here.is_empty() && !there.is_empty() && !here.eq_ignore_ascii_case(there)
            })
    }

    /// Mattermost identifies users by name. If Ann gives up hers and Ben takes it, Ben's private rooms must not go
    /// to Ann's account.
    pub(super) fn require_same_user(
        &self,
        person: PersonIndex,
        account: u64,
        account_of: &dyn Fn(PersonIndex) -> Option<u64>,
    ) -> Result<(), Error> {
        let Ok(at) = self.accounts.binary_search_by_key(&account, |one| one.user) else {
            return Ok(());
        };
        let owners = holders(&self.there, &self.accounts[at].address);
        let renamed = owners
            .iter()
            .find(|owner| account_of(**owner) != Some(account));
        match renamed.filter(|_| !owners.contains(&person)) {
            None => Ok(()),
            Some(renamed) => Err(Error::Input(format!(
                "in an earlier import, the username {:?} belonged to the user who is now {:?}: \
                 give its new owner an unused username and export again, or map the username to \
                 id:{account} if both users are the same person",
                self.people[person].id, self.people[*renamed].id
            ))),
        }
    }
}

/// Each row that is not blank, with its line. Spreadsheets choose encoding and separator by the country.
fn rows(bytes: &[u8]) -> Result<Vec<(usize, String, String)>, Error> {
    let refuse = |why: &str| Error::Input(format!("the mapping file {why}"));
    if bytes.len() > MAPPING_BYTES_MAX {
        return Err(refuse(
            "is larger than 8 MiB: list only the users who already have an account",
        ));
    }
    let text = content::body::text("", bytes)
        .replace("\r\n", "\n")
        .replace('\r', "\n");
    if bytes.starts_with(b"PK\x03\x04") || text.contains('\0') {
        return Err(refuse("is not a text file: save the spreadsheet as CSV"));
    }
    let with = |separator| {
        let mut reader = csv::ReaderBuilder::new()
            .has_headers(false)
            .flexible(true)
            .delimiter(separator)
            .from_reader(text.as_bytes());
        let all = reader.records().flatten().filter(|row| {
            row.as_slice()
                .contains(|c: char| !c.is_whitespace() && !",;".contains(c))
                && !row[0].starts_with("sep=")
        });
        all.collect::<Vec<csv::StringRecord>>()
    };
    // The later separator wins a tie, because names contain commas more often than the others.
    let records = [b',', b';', b'\t']
        .map(with)
        .into_iter()
        .max_by_key(|all| all.iter().filter(|row| row.len() > 1).count())
        .unwrap_or_default();
    if records.iter().all(|row| row.len() < 2) && !records.is_empty() {
        return Err(refuse(
            "has only one column: each line needs the user in the export, a comma, and the \
             Chatterbox account",
        ));
    }
    // A table may start in a later column, and below rows that have only a title.
    let filled = |row: &csv::StringRecord| {
        let columns = (0..row.len()).filter(|at| !row[*at].trim().is_empty());
        columns.collect::<Vec<usize>>()
    };
    let pairs = records.iter().map(filled).filter(|cells| cells.len() > 1);
    let first = pairs.map(|cells| cells[0]).min().unwrap_or_default();
    let row = |row: &csv::StringRecord| {
        let (line, at) = row
            .position()
            .map_or((0, 0), |at| (at.line() as usize, at.byte() as usize));
        // The reader's position is before the blank lines that it skips.
        let blank = text
            .bytes()
            .skip(at)
            .take_while(|byte| *byte == b'\n')
            .count();
        let cell = |column| row.get(column).unwrap_or_default().trim().to_owned();
        (line + blank, cell(first), cell(first + 1))
    };
    Ok(records.iter().map(row).collect())
}

/// Positions in a list, by folded name.
type Index = HashMap<String, Vec<usize>>;

fn holders<'i>(index: &'i Index, name: &str) -> &'i [usize] {
    index.get(&folded(name)).map_or(&[], Vec::as_slice)
}

fn index<'n>(all: impl Iterator<Item = impl IntoIterator<Item = &'n String>>) -> Index {
    let mut index = Index::new();
    for (at, names) in all.enumerate() {
        for name in names
            .into_iter()
            .map(|name| folded(name))
            .filter(|name| !name.is_empty())
        {
            let holders = index.entry(name).or_default();
            holders.extend(Some(at).filter(|at| holders.last() != Some(at)));
        }
    }
    index
}

fn folded(name: &str) -> String {
    name.trim()
        .trim_start_matches('@')
        .nfc()
        .map(|c| if c.is_whitespace() { ' ' } else { c })
        .collect::<String>()
        .to_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mapped(bytes: &[u8]) -> Result<Vec<(usize, u64)>, String> {
        let person = |id: &str, name: &str| Person {
            id: id.to_owned(),
            name: name.to_owned(),
            ..Person::default()
        };
        let people = [
            person("U1", "Jürgen"),
            person("U2", "Lee, Ann"),
            person("U3", "Lee, Ann"),
            person("U4", "U1"),
        ];
        let accounts = [
            (7, "Müller", "jm@example.org"),
            (8, "jm@example.org", ""),
            (9, "id:7", ""),
            (10, "boss@example.org", ""),
        ]
        .map(|(user, name, address)| OutlinePerson {
            user,
            name: name.to_owned(),
            address: address.to_owned(),
            ..OutlinePerson::default()
        });
        let all = read(bytes, &people, &accounts).map_err(|error| error.to_string())?;
        Ok(all
            .into_iter()
            .map(|(person, account)| (person, account.user))
            .collect())
    }

    #[test]
    fn reads_what_spreadsheets_save() {
        let utf16: Vec<u8> = "\u{feff}Slack\tChat\r\njürgen\tMüller\r\n"
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect();
        for bytes in [
            "U1,Müller".as_bytes(),
            "\u{feff}sep=;\r\nWer;Konto;\r\n\"Jürgen\"; müller ;\r\nLee, Ann;;\r\n;;\r\n"
                .as_bytes(),
            b"from,to\rJ\xfcrgen,M\xfcller\r",
            &utf16,
            "Our people\nAs of March,\n\nSlack,Chat\nU1,Müller".as_bytes(),
            "Our people,,\n,Slack,Chat\n,U1,Müller".as_bytes(),
        ] {
            assert_eq!(mapped(bytes), Ok(vec![(0, 7)]), "{bytes:?}");
        }
    }

    #[test]
    fn an_id_wins_over_a_name_that_imitates_it() {
        assert_eq!(mapped(b"U1,id:7"), Ok(vec![(0, 7)]));
    }

    #[test]
    fn names_the_line_and_the_value() {
        for (text, expected) in [
            ("U1,Müller\n\nU9,Müller", "line 3: the export has no \"U9\""),
            ("U1,Meier", "line 1: there is no account \"Meier\""),
            ("U9,Meier", "Line 1 matches no user and no account"),
            ("", "maps no one"),
            (
                "Müller,U1\nMüller,U2",
                "line 1: the export has no \"Müller\", and the columns",
            ),
            ("Slack,Chat\nU1,", "maps no one"),
            (
                "Slack,Chat\nU9,Meier\nU1,Müller",
                "line 2: the export has no",
            ),
            ("U9,m@example.org\nU1,Müller", "line 1: the export has no"),
            ("Lee, Ann;Müller", "use one of the ids [\"U2\", \"U3\"]"),
            (
                "U1,jm@example.org",
                "matches several accounts: use one of id:7",
            ),
            ("U1,boss@example.org", "there is no account"),
            ("U1,id:99", "there is no account"),
            ("U1 Müller", "has only one column"),
            ("PK\x03\x04", "save the spreadsheet as CSV"),
        ] {
            let error = mapped(text.as_bytes()).expect_err(text);
            assert!(error.contains(expected), "{error}");
        }
    }
}
