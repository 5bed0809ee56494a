//! Checks each message of a directory before `ldap3` reads it.
//!
//! That library panics on a message of another shape than it expects, and a panic ends the gateway. So it
//! talks to [`relay`], which passes on only the shapes of RFC 4511 that answer the running request.

use std::io;

use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};

use crate::limits::PROVIDER_ANSWER_BYTES_MAX;

const BOOLEAN: u8 = 0x01;
const INTEGER: u8 = 0x02;
const OCTETS: u8 = 0x04;
const ENUMERATED: u8 = 0x0a;
const SEQUENCE: u8 = 0x30;
const SET: u8 = 0x31;
const BIND: u8 = 0x60;
const BIND_RESPONSE: u8 = 0x61;
const SEARCH: u8 = 0x63;
const ENTRY: u8 = 0x64;
const SEARCH_DONE: u8 = 0x65;
const REFERENCE: u8 = 0x73;
const EXTENDED_RESPONSE: u8 = 0x78;
const SASL_CREDENTIALS: u8 = 0x87;
const CONTROLS: u8 = 0xa0;
const REFERRAL: u8 = 0xa3;
const PAGED_RESULTS: &[u8] = b"1.2.840.113556.1.4.319";

/// The request of RFC 4511, section 4.14.1.
pub(super) const START_TLS: &[u8] = b"\x30\x1d\x02\x01\x01\x77\x18\x80\x161.3.6.1.4.1.1466.20037";

/// Tag and content of each element of BER in these bytes, without looking into any.
fn elements(mut bytes: &[u8]) -> Option<Vec<(u8, &[u8])>> {
    let mut found = Vec::new();
    while let [tag, first, rest @ ..] = bytes {
        let (length, rest) = rest.split_at_checked(length_bytes(*first)?)?;
        let (content, rest) = rest.split_at_checked(content_bytes(*first, length))?;
        found.push((*tag, content));
        bytes = rest;
    }
    bytes.is_empty().then_some(found)
}

/// How many bytes follow the first one of a length. LDAP has no indefinite lengths.
fn length_bytes(first: u8) -> Option<usize> {
    match first {
        0..=0x7f => Some(0),
        0x81..=0x84 => Some(usize::from(first - 0x80)),
        _ => None,
    }
}

fn content_bytes(first: u8, further: &[u8]) -> usize {
    match further {
        [] => usize::from(first),
        _ => further
            .iter()
            .fold(0, |length, byte| length << 8 | usize::from(*byte)),
    }
}

/// Reads one message, and not a byte more: after StartTLS the next one belongs to TLS.
pub(super) async fn read(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Vec<u8>> {
    let mut message = vec![0; 2];
    stream.read_exact(&mut message).await?;
    let head = 2 + length_bytes(message[1])
        .filter(|_| message[0] == SEQUENCE)
        .ok_or_else(malformed)?;
    message.resize(head, 0);
    stream.read_exact(&mut message[2..]).await?;
    let length = content_bytes(message[1], &message[2..]);
    if length > PROVIDER_ANSWER_BYTES_MAX {
        return Err(malformed());
    }
    message.resize(head + length, 0);
    stream.read_exact(&mut message[head..]).await?;
    Ok(message)
}

fn malformed() -> io::Error {
    io::Error::new(
        io::ErrorKind::InvalidData,
        "the server sent an invalid LDAP response",
    )
}

struct Message<'a> {
    id: u64,
    operation: (u8, &'a [u8]),
    controls: &'a [u8],
}

fn parse(message: &[u8]) -> Option<Message<'_>> {
    let [(SEQUENCE, content)] = elements(message)?[..] else {
        return None;
    };
    let (id, operation, controls) = match elements(content)?[..] {
        [(INTEGER, id), operation] => (id, operation, &[][..]),
        [(INTEGER, id), operation, (CONTROLS, controls)] => (id, operation, controls),
        _ => return None,
    };
    let id = (id.len() <= 4).then(|| id.iter().fold(0, |id, byte| id << 8 | u64::from(*byte)))?;
    Some(Message {
        id,
        operation,
        controls,
    })
}

pub(super) fn accepts_start_tls(message: &[u8]) -> bool {
    let response = parse(message).filter(|message| message.operation.0 == EXTENDED_RESPONSE);
    let parts = response.and_then(|message| elements(message.operation.1));
    matches!(parts.as_deref(), Some([(ENUMERATED, [0]), ..]))
}

fn is_text(bytes: &[u8]) -> bool {
    str::from_utf8(bytes).is_ok()
}

/// Whether the bytes are elements with this tag, each with a valid content.
fn are_all(bytes: &[u8], tag: u8, is_valid: impl Fn(&[u8]) -> bool) -> bool {
    elements(bytes).is_some_and(|all| all.iter().all(|one| one.0 == tag && is_valid(one.1)))
}

fn is_result(content: &[u8]) -> bool {
    let is_extra = |&(tag, content): &(u8, &[u8])| {
        tag == SASL_CREDENTIALS || tag == REFERRAL && are_all(content, OCTETS, is_text)
    };
    matches!(
        elements(content).as_deref(),
        Some([(ENUMERATED, [_] | [_, _]), (OCTETS, dn), (OCTETS, text), rest @ ..])
            if is_text(dn) && is_text(text) && rest.iter().all(is_extra)
    )
}

fn is_entry(content: &[u8]) -> bool {
    let is_attribute = |attribute: &[u8]| {
        matches!(
            elements(attribute).as_deref(),
            Some([(OCTETS, name), (SET, values)]) if is_text(name) && are_all(values, OCTETS, |_| true)
        )
    };
    matches!(
        elements(content).as_deref(),
        Some([(OCTETS, dn), (SEQUENCE, attributes)]) if is_text(dn) && are_all(attributes, SEQUENCE, is_attribute)
    )
}

fn is_control(control: &[u8]) -> bool {
    let (name, value) = match elements(control).as_deref() {
        Some(&([(OCTETS, name)] | [(OCTETS, name), (BOOLEAN, &[_])])) => (name, &[][..]),
        Some(
            &([(OCTETS, name), (OCTETS, value)]
            | [(OCTETS, name), (BOOLEAN, &[_]), (OCTETS, value)]),
        ) => (name, value),
        _ => return false,
    };
    let is_page =
        |page: &[u8]| matches!(elements(page).as_deref(), Some([(INTEGER, _), (OCTETS, _)]));
    is_text(name)
        && (name != PAGED_RESULTS || !value.is_empty() && are_all(value, SEQUENCE, is_page))
}

/// Whether a response is the last one for its request. `None`: it must not reach the library.
fn is_last(request: &Message<'_>, response: &[u8]) -> Option<bool> {
    let response = parse(response)
        .filter(|one| one.id == request.id && are_all(one.controls, SEQUENCE, is_control))?;
    match (request.operation.0, response.operation) {
        (BIND, (BIND_RESPONSE, content)) | (SEARCH, (SEARCH_DONE, content)) => {
            is_result(content).then_some(true)
        }
        (SEARCH, (ENTRY, content)) => is_entry(content).then_some(false),
        (SEARCH, (REFERENCE, content)) => are_all(content, OCTETS, is_text).then_some(false),
        _ => None,
    }
}

/// Passes on one request after the other with its responses, until an error ends both connections.
pub(super) async fn relay(
    library: &mut (impl AsyncRead + AsyncWrite + Unpin),
    server: &mut (impl AsyncRead + AsyncWrite + Unpin),
) -> io::Result<()> {
    loop {
        let bytes = read(library).await?;
        server.write_all(&bytes).await?;
        server.flush().await?;
        let request = parse(&bytes).ok_or_else(malformed)?;
        let mut is_answered = false;
        while !is_answered {
            let response = read(server).await?;
            is_answered = is_last(&request, &response).ok_or_else(malformed)?;
            library.write_all(&response).await?;
        }
    }
}

#[cfg(test)]
mod tests {
    use ldap3::asn1::parse_tag;
    use ldap3::{ResultEntry, SearchEntry};

    use super::*;

    fn element(tag: u8, parts: &[&[u8]]) -> Vec<u8> {
        let content = parts.concat();
        [&[tag, u8::try_from(content.len()).unwrap()], &content[..]].concat()
    }

    fn message(id: u8, operation: &[u8]) -> Vec<u8> {
        element(SEQUENCE, &[&[INTEGER, 1, id], operation])
    }

    fn request(operation: u8) -> Message<'static> {
        Message {
            id: 2,
            operation: (operation, &[]),
            controls: &[],
        }
    }

    fn entry() -> Vec<u8> {
        let attribute = element(
            SEQUENCE,
            &[b"\x04\x03uid", &element(SET, &[b"\x04\x03ann"])],
        );
        element(ENTRY, &[b"\x04\x04cn=a", &element(SEQUENCE, &[&attribute])])
    }

    #[test]
    fn passes_only_what_answers_the_running_request() {
        let result =
            |tag, text: &[u8]| element(tag, &[b"\x0a\x01\x00\x04\x00", &element(OCTETS, &[text])]);
        let no_page = element(
            CONTROLS,
            &[&element(SEQUENCE, &[&element(OCTETS, &[PAGED_RESULTS])])],
        );
        for (asked, response, expected) in [
            (BIND, message(2, &result(BIND_RESPONSE, b"")), Some(true)),
            (SEARCH, message(2, &result(SEARCH_DONE, b"")), Some(true)),
            (SEARCH, message(2, &entry()), Some(false)),
            (SEARCH, message(3, &entry()), None),
            (BIND, message(2, &entry()), None),
            (SEARCH, message(2, &result(BIND_RESPONSE, b"")), None),
            (BIND, message(2, &result(BIND_RESPONSE, b"\xff")), None),
            (
                SEARCH,
                message(2, &[result(SEARCH_DONE, b""), no_page].concat()),
                None,
            ),
            (BIND, element(SEQUENCE, &[]), None),
        ] {
            assert_eq!(
                is_last(&request(asked), &response),
                expected,
                "{response:02x?}"
            );
        }
    }

    /// Property: the library reads every entry that passes.
    #[test]
    fn stops_each_damaged_entry_that_the_library_cannot_read() {
        let mut passed = 0;
        for (index, byte) in
            (0..entry().len()).flat_map(|index| (0..=255).map(move |byte| (index, byte)))
        {
            let mut damaged = entry();
            damaged[index] = byte;
            if damaged[0] == ENTRY && is_last(&request(SEARCH), &message(2, &damaged)).is_some() {
                SearchEntry::construct(ResultEntry::new(parse_tag(&damaged).unwrap().1));
                passed += 1;
            }
        }
        assert!(passed > 1000, "{passed}");
    }
}
