//! How the log shows the commands for push and email notifications.

use proto::v1::command::Body;
use serde_json::{Value, json};

pub(super) fn describe(body: &Body) -> Option<(&'static str, Value)> {
    Some(match body {
        Body::ChangeNotifications(_) => ("change_notifications", json!({})),
        Body::SubscribePush(c) => (
            "subscribe_push",
            json!({"subscribed": !c.endpoint.is_empty()}),
        ),
        Body::StartPush(_) => ("start_push", json!({})),
        Body::ClaimNotifications(c) => (
            "claim_notifications",
            json!({"done": c.done, "claimed": c.claimed}),
        ),
        Body::SetMailAddress(c) => (
            "set_mail_address",
            json!({"has_address": !c.address.is_empty()}),
        ),
        Body::ClaimMail(c) => ("claim_mail", json!({"user": c.user, "sent_ms": c.sent_ms})),
        Body::RecordTestMail(_) => ("record_test_mail", json!({})),
        _ => return None,
    })
}
