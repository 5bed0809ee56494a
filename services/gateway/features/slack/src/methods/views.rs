//! `views.*`: modals and Home tabs. Also the legacy `dialog.open`.

use proto::v1::WriteView;
use proto::v1::get_views_request::Which;
use proto::v1::write_view::Mode;
use serde_json::json;

use super::{Answer, Call};
use crate::actor::retrying;
use crate::failure::Failure;
use crate::ids;
use crate::views::dialog;
use crate::views::json::for_bot;
use crate::views::trigger::Trigger;
use crate::views::write::{HASH_CONFLICT, NOT_FOUND};

pub(super) async fn open(call: &Call) -> Answer {
    create(call, Mode::Open, triggered(call).await?).await
}

pub(super) async fn push(call: &Call) -> Answer {
    create(call, Mode::Push, triggered(call).await?).await
}

pub(super) async fn publish(call: &Call) -> Answer {
    let target = WriteView {
        user: ids::number(&call.arguments.required("user_id")?, "U").unwrap_or_default(),
        expected_hash: hash(call)?,
        ..WriteView::default()
    };
    let published = create(call, Mode::Publish, target).await;
    published.map_err(|failure| failure.renamed(NOT_FOUND, "user_not_found"))
}

pub(super) async fn update(call: &Call) -> Answer {
    let Call {
        actor, arguments, ..
    } = call;
    let which = match (arguments.text("view_id"), arguments.text("external_id")) {
        (id, _) if !id.is_empty() => Which::Id(ids::number(&id, "V").unwrap_or_default()),
        (_, id) if !id.is_empty() => Which::ExternalId(id),
        _ => return Err(Failure::invalid("send either view_id or external_id")),
    };
    let view = arguments.object("view")?;
    let mut stack = retrying(|| actor.views(which.clone()))
        .await?
        .views
        .into_iter();
    let old = stack.find(|one| match &which {
        Which::ExternalId(id) => one.external_id == *id,
        _ => which == Which::Id(one.id),
    });
    let old =
        old.ok_or_else(|| Failure::new(NOT_FOUND, "there is no such view, or it has been closed"))?;
    let updated = actor.update_view(old, hash(call)?, &view).await?;
    Ok(json!({"view": for_bot(&updated)}))
}

pub(super) async fn open_dialog(call: &Call) -> Answer {
    let Call {
        actor, arguments, ..
    } = call;
    let missing = |word| move |failure: Failure| failure.renamed("invalid_arguments", word);
    let trigger = arguments
        .required("trigger_id")
        .map_err(missing("missing_trigger"))?;
    let dialog = arguments
        .object("dialog")
        .map_err(missing("missing_dialog"))?;
    let modal =
        dialog::to_modal(&dialog).map_err(|error| Failure::new("validation_errors", error))?;
    let opened = async {
        let (target, room) = Trigger::exchange(actor, &trigger).await?;
        actor.open_dialog(target, room, &modal).await
    };
    opened.await.map(|_| json!({})).map_err(|failure| {
        failure
            .renamed("invalid_trigger_id", "invalid_trigger")
            .renamed("expired_trigger_id", "trigger_expired")
            .renamed("exchanged_trigger_id", "trigger_exchanged")
            .renamed("view_too_large", "validation_errors")
    })
}

async fn triggered(call: &Call) -> Result<WriteView, Failure> {
    let id = call.arguments.required("trigger_id")?;
    Ok(Trigger::exchange(&call.actor, &id).await?.0)
}

async fn create(call: &Call, mode: Mode, target: WriteView) -> Answer {
    let view = call.arguments.object("view")?;
    let created = call.actor.create_view(mode, target, &view).await?;
    Ok(json!({"view": for_bot(&created)}))
}

fn hash(call: &Call) -> Result<Option<u64>, Failure> {
    let text = call.arguments.text("hash");
    let parsed = (!text.is_empty()).then(|| text.parse()).transpose();
    parsed.map_err(|_| Failure::new(HASH_CONFLICT, "hash must be the view's latest hash"))
}
