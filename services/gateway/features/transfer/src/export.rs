//! Downloads of the whole chat, of selected messages, of one's own data, and of a room.

use std::collections::BTreeSet;
use std::io::{self, BufWriter, Write};

use axum::extract::{Path, State};
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use jiff::tz::TimeZone;
use proto::Reason;
use proto::v1::record_transfer::Kind;
use serde::Deserialize;
use serde_json::json;
use tokio::runtime::Handle;
use tokio::sync::{Semaphore, SemaphorePermit};
use transfer::export::{self, Own, Selected, Team, Wanted};

use super::link::{ADMINS, EVERYONE, Link, OWNERS, Right};
use super::{Pieces, Transfers, api_error, streamed};
use crate::limits::{EXPORT_PIECE_BYTES, EXPORT_WAIT_TIMEOUT, EXPORTS_WORKING_MAX};
use frames::ErrorCode::ForbiddenOrigin;
use frames::ids::{RoomId, Seq, Slot};
use gateway_core::auth::Identity;
use gateway_core::errors::Error;
use gateway_core::limits::shares::Permit;
use gateway_core::proxies::ClientAddress;
use gateway_core::replicas::reads::Page;
use gateway_shared::api::extract::{Admin, Caller, Params, READ, path_id};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::audit::record_read;
use gateway_shared::files::names::disposition;
use gateway_shared::later;

const ZIP: &str = "application/zip";
#[cfg(feature = "openapi")]
const PROBED: &str = "Response to `probe`: the download is allowed";

pub fn routes() -> Routes<Transfers> {
    api_routes! {
        tag "workspace";
        get "/api/v1/export" => team, "export",
            "Export the team's messages and files in Mattermost's bulk format",
            |op| op.responds(200, "A ZIP archive", &[ZIP]).responds(204, PROBED, &[]).fails(&[ConfirmationNeeded, ForbiddenOrigin, Overloaded]);
        get "/api/v1/export/messages" => selected, "exportMessages",
            "Export the messages of chosen people, rooms and dates, with every kept version (owners only)",
            |op| op.responds(200, "A ZIP archive", &[ZIP]).responds(204, PROBED, &[]).fails(&[ConfirmationNeeded, ForbiddenOrigin, Overloaded]);
        get "/api/v1/me/export" => own, "exportOwnData", "Export your profile, messages and files",
            |op| op.without(&["private"]).responds(200, "A ZIP archive", &[ZIP]).responds(204, PROBED, &[]).fails(&[ConfirmationNeeded, ForbiddenOrigin, Overloaded]);
        get "/api/v1/rooms/{id}/export" => room, "exportRoom", "Export a room as an HTML page",
            |op| op.responds(200, "An HTML file", &["text/html"]).fails(&[NotFound, NotMember, ForbiddenOrigin, Overloaded]);
    }
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
struct ExportParams {
    /// Includes private rooms and direct messages. Only owners can use this option.
    private: bool,
    /// Checks whether the caller can download the export, without starting it.
    probe: bool,
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
struct RoomParams {
    /// The language of the labels in the HTML export: `en` or `de`.
    language: String,
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
struct SelectionParams {
    /// The ids of up to 100 authors, separated by commas. Omit it for everyone.
    people: String,
    /// Also includes everyone else's messages in the rooms that these people are or were in.
    conversations: bool,
    /// The ids of up to 100 rooms, separated by commas. Omit it for all rooms.
    rooms: String,
    /// The first day, such as `2026-03-01`.
    from: String,
    /// The last day, which is included.
    to: String,
    /// The IANA time zone of these days and of the times in the export. The default is UTC.
    time_zone: String,
    /// Checks the selection and whether the caller can download it, without starting the export.
    probe: bool,
}

impl SelectionParams {
    fn wanted(&self) -> Result<Wanted, Error> {
        let invalid =
            |name: &str, expected: &str| Error::bad_request(format!("{name}: must be {expected}"));
        let ids = |name: &str, list: &str| {
            let ids = list.split_terminator(',').map(|id| id.trim().parse());
            let ids: Result<BTreeSet<u64>, _> = ids.collect();
            ids.map(Vec::from_iter)
                .map_err(|_| invalid(name, "ids, separated by commas"))
        };
        let day = |name: &str, day: &str| {
            let day = (!day.is_empty()).then(|| jiff::civil::Date::strptime("%Y-%m-%d", day));
            day.transpose()
                .map_err(|_| invalid(name, "a date such as 2026-03-01"))
        };
        let time_zone = match self.time_zone.as_str() {
            "" => Some(TimeZone::UTC),
            name => TimeZone::get(name).ok().filter(|zone| !zone.is_unknown()),
        };
        Ok(Wanted {
            people: ids("people", &self.people)?,
            rooms: ids("rooms", &self.rooms)?,
            from: day("from", &self.from)?,
            to: day("to", &self.to)?,
            time_zone: time_zone
                .ok_or_else(|| invalid("time_zone", "a name such as Europe/Berlin"))?,
            conversations: self.conversations,
        })
    }
}

async fn selected(
    State(transfers): State<Transfers>,
    headers: HeaderMap,
    Admin(owner): Admin,
    client: ClientAddress,
    Params(params): Params<SelectionParams>,
) -> Result<Response, Error> {
    let link = transfers.link(&headers, &owner, client, OWNERS).await?;
    let wanted = params.wanted()?;
    transfers.auth.require_confirmed(&owner).await?;
    let (selected, link) = blocking(link, |link| Selected::find(link, wanted)).await?;
    if params.probe {
        return transfers.probe(&owner).await;
    }
    let begin = move |link: &Link| {
        selected.record(link)?;
        Ok(("chatterbox-messages.zip".to_owned(), selected))
    };
    transfers
        .download(&owner, link, ZIP, begin, |selected, link, out| {
            selected.write(link, out).map(drop)
        })
        .await
}

async fn team(
    State(transfers): State<Transfers>,
    headers: HeaderMap,
    Admin(admin): Admin,
    client: ClientAddress,
    Params(params): Params<ExportParams>,
) -> Result<Response, Error> {
    let link = transfers
        .link(
            &headers,
            &admin,
            client,
            if params.private { OWNERS } else { ADMINS },
        )
        .await?;
    transfers.auth.require_confirmed(&admin).await?;
    if params.probe {
        return transfers.probe(&admin).await;
    }
    let begin = move |link: &Link| {
        Ok((
            "chatterbox-export.zip".to_owned(),
            Team::begin(link, params.private)?,
        ))
    };
    transfers
        .download(&admin, link, ZIP, begin, |team, link, out| {
            team.write(link, out).map(drop)
        })
        .await
}

async fn own(
    State(transfers): State<Transfers>,
    headers: HeaderMap,
    Caller(caller): Caller,
    client: ClientAddress,
    Params(params): Params<ExportParams>,
) -> Result<Response, Error> {
    let link = transfers.link(&headers, &caller, client, EVERYONE).await?;
    transfers.auth.require_confirmed(&caller).await?;
    if params.probe {
        return transfers.probe(&caller).await;
    }
    let user = caller.user.id;
    let later = later::of(&transfers.auth.replicas, user, false, Slot(0)).await?;
    let sections = gateway_shared::sections::of(&transfers.auth.replicas, user).await?;
    let profile = json!({
        "saved": later.saved,
        "reminders": later.reminders,
        "scheduled": later.scheduled,
        "sections": sections,
    });
    let begin = move |link: &Link| Ok(("my-data.zip".to_owned(), Own::begin(link, user.0)?));
    transfers
        .download(&caller, link, ZIP, begin, |own, link, out| {
            own.write(link, profile, out)
        })
        .await
}

async fn room(
    State(transfers): State<Transfers>,
    headers: HeaderMap,
    Caller(caller): Caller<READ>,
    client: ClientAddress,
    Path(id): Path<String>,
    Params(params): Params<RoomParams>,
) -> Result<Response, Error> {
    let id = path_id(&id, "room")?;
    let mut link = transfers.link(&headers, &caller, client, EVERYONE).await?;
    link.room = Some(RoomId(id));
    let user = caller.user.id;
    let reads = transfers.auth.replicas.reads.clone();
    // The caller may save what the caller may read, and nothing that is written after this check.
    let head = reads
        .history(user, RoomId(id), Page::After(Seq(0)), 1, Slot(0))
        .await?
        .head;
    record_read(
        &transfers.auth.replicas,
        &caller,
        Kind::ExportRoom,
        link.room,
    )
    .await?;
    let begin = move |link: &Link| {
        let outline = transfer::outline(link, "")?;
        let room = outline.rooms.iter().find(|room| room.room == id).cloned();
        let room = room.ok_or_else(|| {
            transfer::Error::Input("the cluster room cannot be exported".to_owned())
        })?;
        let name = format!(
            "{}.html",
            if room.name.is_empty() {
                "conversation"
            } else {
                &room.name
            }
        );
        Ok((
            name,
            (
                outline,
                proto::v1::OutlineRoom {
                    head: head.0,
                    ..room
                },
            ),
        ))
    };
    let write = move |(outline, room), link: &Link, out: &mut dyn Write| {
        export::room(link, &outline, &room, &params.language, out)
    };
    transfers
        .download(&caller, link, "text/html; charset=utf-8", begin, write)
        .await
}

impl Transfers {
    /// No other website may start an export, which costs much and is in the audit log. A download has no `Origin`.
    async fn link(
        &self,
        headers: &HeaderMap,
        caller: &Identity,
        client: ClientAddress,
        right: Right,
    ) -> Result<Link, Error> {
        match headers.get("sec-fetch-site").map(HeaderValue::as_bytes) {
            Some(b"cross-site" | b"same-site") => Err(Error::new(
                ForbiddenOrigin,
                "start the export from the Chatterbox web app",
            )),
            _ => Link::open(self, caller, client, right).await,
        }
    }

    async fn probe(&self, caller: &Identity) -> Result<Response, Error> {
        self.place(caller).await?;
        Ok(StatusCode::NO_CONTENT.into_response())
    }

    async fn place(&self, caller: &Identity) -> Result<Permit, Error> {
        let places = match ADMINS(caller.user.role) {
            true => &self.admin_exports,
            false => &self.exports,
        };
        let place = places
            .acquire_within(caller.user.id, EXPORT_WAIT_TIMEOUT)
            .await;
        place.ok_or_else(|| {
            Error::overloaded(
                "another export is being downloaded: wait for it to finish",
                5000,
            )
            .because(Reason::EXPORT_IN_PROGRESS)
        })
    }

    /// `begin` returns the name of the file, and its errors still have a status. `write` runs while the client reads.
    async fn download<T: Send + 'static>(
        &self,
        caller: &Identity,
        link: Link,
        media_type: &'static str,
        begin: impl FnOnce(&Link) -> Result<(String, T), transfer::Error> + Send + 'static,
        write: impl FnOnce(T, &Link, &mut dyn Write) -> Result<(), transfer::Error> + Send + 'static,
    ) -> Result<Response, Error> {
        let place = self.place(caller).await?;
        // The place stays taken while the thread runs, even if the client is gone.
        let (((name, begun), place), link) =
            blocking(link, |link| Ok((begin(link)?, place))).await?;
        let (pieces, mut response) = streamed(media_type);
        if let Ok(value) = HeaderValue::try_from(disposition(&name, false)) {
            response
                .headers_mut()
                .insert(header::CONTENT_DISPOSITION, value);
        }
        tokio::task::spawn_blocking(move || {
            let mut out =
                BufWriter::with_capacity(EXPORT_PIECE_BYTES, Sending(&pieces, &link, take_turn()));
            let written = write(begun, &link, &mut out).and_then(|()| Ok(out.flush()?));
            drop((out.into_parts(), place));
            if let Err(error) = written {
                tracing::info!(%error, "an export was interrupted");
                pieces
                    .blocking_send(Err(io::Error::other(error)))
                    .unwrap_or_default();
            }
        });
        Ok(response)
    }
}

/// Runs `work` on a thread that may block, and gives the link back.
async fn blocking<T: Send + 'static>(
    link: Link,
    work: impl FnOnce(&Link) -> Result<T, transfer::Error> + Send + 'static,
) -> Result<(T, Link), Error> {
    let done = tokio::task::spawn_blocking(move || Ok((work(&link)?, link))).await;
    done.map_err(|_| Error::internal("the export failed"))?
        .map_err(api_error)
}

/// Blocks until this export may work.
fn take_turn() -> Option<SemaphorePermit<'static>> {
    static WORKING: Semaphore = Semaphore::const_new(EXPORTS_WORKING_MAX);
    Handle::current().block_on(WORKING.acquire()).ok()
}

/// Gives up its turn while it waits for the client.
struct Sending<'a>(&'a Pieces, &'a Link, Option<SemaphorePermit<'static>>);

impl Write for Sending<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.1.require_current_right().map_err(io::Error::other)?;
        self.2 = None;
        let sent = self.0.blocking_send(Ok(Bytes::copy_from_slice(bytes)));
        self.2 = take_turn();
        sent.map(|()| bytes.len())
            .map_err(|_| io::Error::other("the client disconnected"))
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
