//! The mapping file, which says in two columns who in the export has which account.

use std::collections::HashMap;

use proto::v1::OutlinePerson;
use unicode_normalization::UnicodeNormalization as _;

use crate::Error;
use crate::limits::MAPPING_BYTES_MAX;
use crate::source::{Person, PersonIndex};

pub(super) fn read<'a>(
    bytes: &[u8],
    people: &[Person],
    accounts: &'a [OutlinePerson],
) -> Result<HashMap<PersonIndex, &'a OutlinePerson>, Error> {
    if bytes.is_empty() {
        return Ok(HashMap::new());
    }
    let there = index(people.iter().map(|one| {
        [&one.id, &one.name, &one.address]
            .into_iter()
            .chain(&one.aliases)
    }));
    let here = index(accounts.iter().map(|one| [&one.name, &one.address]));
    let mut mapped = HashMap::new();
    let rows = rows(bytes)?;
    for (at, (line, person, account)) in rows.iter().enumerate() {
        let refuse = |why: String| Error::Input(format!("the mapping file, line {line}: {why}"));
        let found = [(&there, person), (&here, account)]
            .map(|(names, name)| names.get(&folded(name)).map_or(&[][..], Vec::as_slice));
        match found {
            _ if account.is_empty() => {}
            [[], []] if at == 0 && rows.len() > 1 => {}
            [[one], [other]] => {
                if mapped
                    .insert(*one, &accounts[*other])
                    .is_some_and(|earlier| earlier.user != accounts[*other].user)
                {
                    return Err(refuse(format!(
                        "{person:?} has another account in an earlier line: remove one of them"
                    )));
                }
            }
            [[], _] => {
                return Err(refuse(format!(
                    "the export has no {person:?}: write an id, a name or an address of the export"
                )));
            }
            [_, []] => {
                return Err(refuse(format!(
                    "there is no account {account:?}: write its name or its confirmed address"
                )));
            }
            [[_], _] => {
                return Err(refuse(format!(
                    "several accounts have the address {account:?}: write the name"
                )));
            }
            _ => {
                return Err(refuse(format!(
                    "several people of the export are called {person:?}: write the id"
                )));
            }
        }
    }
    Ok(mapped)
}

/// Each row that is not blank, with its line. Spreadsheets choose encoding and separator by the country.
fn rows(bytes: &[u8]) -> Result<Vec<(usize, String, String)>, Error> {
    let refuse = |why: &str| Error::Input(format!("the mapping file {why}"));
    if bytes.len() > MAPPING_BYTES_MAX {
        return Err(refuse(
            "has more than 8 MiB: list only the people who have an account",
        ));
    }
    let text = content::body::text("", bytes)
        .replace("\r\n", "\n")
        .replace('\r', "\n");
    if bytes.starts_with(b"PK\x03\x04") || text.contains('\0') {
        return Err(refuse("is no text: save the sheet as CSV"));
    }
    let with = |separator| {
        let mut reader = csv::ReaderBuilder::new()
            .has_headers(false)
            .flexible(true)
            .delimiter(separator)
            .from_reader(text.as_bytes());
        let all = reader.records().flatten().filter(|row| {
            row.iter().any(|cell| !cell.trim().is_empty()) && !row[0].starts_with("sep=")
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
            "has one column: write who it is in the export, then a comma, then the account",
        ));
    }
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
        (line + blank, cell(0), cell(1))
    };
    Ok(records.iter().map(row).collect())
}

fn index<'n>(
    all: impl Iterator<Item = impl IntoIterator<Item = &'n String>>,
) -> HashMap<String, Vec<usize>> {
    let mut index: HashMap<String, Vec<usize>> = HashMap::new();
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
        ];
        let accounts = [OutlinePerson {
            user: 7,
            name: "Müller".to_owned(),
            ..OutlinePerson::default()
        }];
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
        ] {
            assert_eq!(mapped(bytes), Ok(vec![(0, 7)]), "{bytes:?}");
        }
    }

    #[test]
    fn names_the_line_and_the_value() {
        for (text, expected) in [
            ("U1,Müller\n\nU9,Müller", "line 3: the export has no \"U9\""),
            ("U1,Meier", "line 1: there is no account \"Meier\""),
            ("U9,Meier", "line 1: the export has no \"U9\""),
            ("Lee, Ann;Müller", "write the id"),
            ("U1 Müller", "has one column"),
            ("PK\x03\x04", "save the sheet as CSV"),
        ] {
            let error = mapped(text.as_bytes()).expect_err(text);
            assert!(error.contains(expected), "{error}");
        }
    }
}
