//! `search.messages`: full-text search with Slack's numbered pages.

use std::time::Instant;

use proto::v1::read_messages_request::Which;
use proto::v1::{SearchHit, SearchRequest};
use serde_json::json;

use super::users::unseen;
use super::{Answer, Call};
use crate::actor::Actor;
use crate::failure::Failure;
use crate::limits::{SEARCH_COUNT_DEFAULT, SEARCH_COUNT_MAX, SEARCH_MATCHES_MAX, SEARCH_TIMEOUT};
use crate::{ids, objects};
use frames::RoomKind;
use gateway_shared::limits::SEARCH_PAGE_MAX;

pub(super) async fn messages(call: &Call) -> Answer {
    let Call {
        actor,
        arguments,
        addresses,
        ..
    } = call;
    let count = arguments
        .number("count", SEARCH_COUNT_DEFAULT)?
        .clamp(1, SEARCH_COUNT_MAX);
    let page = arguments
        .number("page", 1)?
        .clamp(1, SEARCH_MATCHES_MAX + 1);
    let query = arguments
        .required("query")
        .map_err(|failure| failure.renamed("invalid_arguments", "no_query"))?;
    let skipped = (page - 1) * count;
    let mut request = parse(actor, &query).await?;
    request.by_relevance = arguments.text("sort") == "score";
    // One extra hit shows whether there is another page.
    let hits = first_hits(actor, request, skipped + count + 1).await?;
    let (total, pages) = (hits.len(), hits.len().div_ceil(count));
    let rooms = actor.rooms().await?;
    let mut matches = Vec::new();
    for hit in hits.into_iter().skip(skipped).take(count) {
        let Some(room) = rooms.iter().find(|room| room.id.0 == hit.room) else {
            continue;
        };
        // A hit lacks the ids of its mentions and the time of its thread.
        let request = actor.reading(hit.room, Which::One(ids::by_seq(hit.seq)));
        for found in actor.query(request).await?.messages {
            let mut message = objects::message(&found, addresses);
            message["channel"] = objects::channel(room, actor.id);
            message["username"] = hit.author_name.as_str().into();
            message["permalink"] = addresses.permalink(hit.room, hit.seq).into();
            matches.push(message);
        }
    }
    Ok(json!({"query": query, "messages": {
        "total": total,
        "paging": {"count": count, "total": total, "page": page, "pages": pages},
        "pagination": {
            "total_count": total,
            "page": page,
            "per_page": count,
            "page_count": pages,
            "first": skipped + 1,
            "last": skipped + matches.len(),
        },
        "matches": matches,
    }}))
}

/// Also accepts Slack's references in filters, such as `from:<@U00000007>`.
async fn parse(actor: &Actor, query: &str) -> Result<SearchRequest, Failure> {
    let (mut request, _) = gateway_shared::search::request(actor.id, query, "")?;
    for name in [&mut request.from, &mut request.with] {
        if let Some(id) = referenced_id(name, "<@") {
            let id = ids::number(id, "U").into_iter().collect();
            let person = actor.people(id, true).await?.pop();
            *name = person.ok_or_else(|| unseen("user_not_found"))?.name;
        }
    }
    if let Some(id) = referenced_id(&request.in_room, "<#") {
        let room = actor.room(id).await?;
        if room.about.kind == RoomKind::Direct {
            return Err(Failure::invalid(
                "use with:<@USER> to search direct messages",
            ));
        }
        request.in_room = room.name;
    }
    Ok(request)
}

fn referenced_id<'t>(text: &'t str, opening: &str) -> Option<&'t str> {
    text.strip_prefix(opening)?.split(['|', '>']).next()
}

async fn first_hits(
    actor: &Actor,
    mut request: SearchRequest,
    wanted: usize,
) -> Result<Vec<SearchHit>, Failure> {
    request.limit = SEARCH_PAGE_MAX;
    let (mut hits, began) = (Vec::new(), Instant::now());
    loop {
        // Slack's pages cannot say that a search ended early.
        if began.elapsed() > SEARCH_TIMEOUT {
            return Err(Failure::invalid(
                "the search takes too long; add a word, a room or a date",
            ));
        }
        let found = actor.slack.replicas.reads.query(request.clone()).await?;
        hits.extend(found.hits);
        request.cursor = found.next;
        if found.next == 0 || hits.len() >= wanted.min(SEARCH_MATCHES_MAX) {
            hits.truncate(SEARCH_MATCHES_MAX);
            return Ok(hits);
        }
    }
}
