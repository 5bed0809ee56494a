//! How the log shows the commands for webhooks, bots and modals.

use proto::v1::command::Body;
use serde_json::{Value, json};

pub(super) fn describe(body: &Body) -> Option<(&'static str, Value)> {
    Some(match body {
        Body::CreateHook(c) => (
            "create_hook",
            json!({"name": c.name, "room": c.room, "calls_room": c.calls_room}),
        ),
        Body::DeleteHook(c) => ("delete_hook", json!({"hook": c.hook})),
        Body::CreateBot(c) if c.account != 0 => ("create_bot", json!({"account": c.account})),
        Body::CreateBot(c) => ("create_bot", json!({"name": c.name})),
        Body::CreateOutgoingHook(c) => (
            "create_outgoing_hook",
            json!({"name": c.name, "command": c.command, "room": c.room}),
        ),
        Body::ClaimDelivery(c) => (
            "claim_delivery",
            json!({"hook": c.hook, "done": c.done, "for_ms": c.for_ms}),
        ),
        Body::ConfigureBot(c) => {
            let commands: Vec<&str> = c.commands.iter().map(|one| one.name.as_str()).collect();
            ("configure_bot", json!({"bot": c.bot, "commands": commands}))
        }
        Body::SetBotPermissions(c) => (
            "set_bot_permissions",
            json!({"bot": c.bot, "permissions": c.permissions}),
        ),
        Body::SetBotUrls(c) => (
            "set_bot_urls",
            json!({"bot": c.bot, "removes": c.urls.is_none(), "new_secrets": c.new_secrets}),
        ),
        Body::AuthorizeBot(c) => ("authorize_bot", json!({"bot": c.bot})),
        Body::InstallBot(c) => ("install_bot", json!({"bot": c.bot})),
        Body::RecordBot(c) => ("record_bot", bot_step(c.step.as_ref())),
        Body::WriteStream(c) => (
            "write_stream",
            json!({"room": c.room, "seq": c.seq, "offset": c.offset, "text": c.text, "end": c.end}),
        ),
        Body::WriteView(c) => (
            "write_view",
            json!({"view": c.id, "user": c.user, "mode": c.mode().as_str_name()}),
        ),
        Body::UseModal(c) => (
            "use_modal",
            json!({"view": c.view, "submits": c.submission.is_some()}),
        ),
        _ => return None,
    })
}

/// Without the hashes of tickets.
fn bot_step(step: Option<&proto::v1::record_bot::Step>) -> Value {
    use proto::v1::record_bot::Step;
    match step {
        Some(Step::Ticket(_)) => json!({"step": "ticket"}),
        Some(Step::Open(open)) => json!({"step": "open", "socket": open.socket}),
        Some(Step::TakeOver(socket)) => json!({"step": "take_over", "socket": socket}),
        Some(Step::Progress(progress)) => {
            json!({"step": "progress", "position": progress.position, "closed": progress.closed})
        }
        Some(Step::UnknownMethod(name)) => json!({"step": "unknown_method", "method": name}),
        Some(Step::Trouble(trouble)) => json!({"step": "trouble", "kind": trouble.kind}),
        None => json!({}),
    }
}
