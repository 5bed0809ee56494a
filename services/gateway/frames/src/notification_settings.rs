//! What notifies a user: settings of a room, and for all of them.

use proto::v1;
use serde::{Deserialize, Serialize};

use super::event::is_zero;
use crate::ids::{Cid, RoomId, number};

#[cfg(feature = "openapi")]
use crate::limits;

/// Which messages in a room notify the user.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum NotificationLevel {
    /// Direct messages, and messages that mention the user or the whole room.
    #[default]
    Mentions,
    All,
    Nothing,
}

/// A user's settings for a room.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct NotificationSettings {
    pub room: RoomId,
    pub level: NotificationLevel,
    pub favourite: bool,
    /// The room is muted until this time, in Unix milliseconds.
    #[serde(skip_serializing_if = "is_zero", default, deserialize_with = "number")]
    pub muted_until_ms: u64,
    /// The user has hidden this direct conversation. A `wish` frame does not change it.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub hidden: bool,
}

/// A user's preferences for all notifications.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default)]
pub struct NotificationPreferences {
    /// Notifications are paused until this time, in Unix milliseconds.
    #[serde(deserialize_with = "number")]
    pub paused_until_ms: u64,
    /// The start of quiet hours, in minutes after midnight.
    #[cfg_attr(feature = "openapi", schemars(range(max = 24 * 60 - 1)))]
    pub quiet_from: u32,
    /// The end of quiet hours, in minutes after midnight. Quiet hours are off if start and end are
    /// equal.
    #[cfg_attr(feature = "openapi", schemars(range(max = 24 * 60 - 1)))]
    pub quiet_until: u32,
    /// The time zone for quiet hours, such as `Europe/Berlin`.
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::TIME_ZONE_BYTES_MAX)))]
    pub time_zone: String,
    /// A message that contains one of these words notifies the user like a mention.
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::KEYWORDS_MAX), inner(length(max = limits::KEYWORD_CHARS_MAX))))]
    pub keywords: Vec<String>,
    /// Hides the author and message text in notifications.
    pub hide_text: bool,
}

impl From<v1::NotificationPreferences> for NotificationPreferences {
    fn from(preferences: v1::NotificationPreferences) -> Self {
        Self {
            paused_until_ms: preferences.paused_until_ms,
            quiet_from: preferences.quiet_from,
            quiet_until: preferences.quiet_until,
            time_zone: preferences.time_zone,
            keywords: preferences.keywords,
            hide_text: preferences.hide_text,
        }
    }
}

impl From<NotificationPreferences> for v1::NotificationPreferences {
    fn from(preferences: NotificationPreferences) -> Self {
        Self {
            paused_until_ms: preferences.paused_until_ms,
            quiet_from: preferences.quiet_from,
            quiet_until: preferences.quiet_until,
            time_zone: preferences.time_zone,
            keywords: preferences.keywords,
            hide_text: preferences.hide_text,
            language: String::new(),
        }
    }
}

/// Response to `GET /api/v1/me/notifications`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct NotificationsAnswer {
    pub preferences: NotificationPreferences,
    /// The key for `PushManager.subscribe`. Omitted if this gateway cannot reach push services.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub push_key: Option<String>,
    /// Whether this session's browser receives notifications.
    pub subscribed: bool,
    /// The address that receives emails about unread messages.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub email: Option<String>,
    /// Whether email is set up on this server.
    pub can_mail: bool,
    /// The language of emails and push notifications. Omitted if unknown, which means English.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub language: Option<String>,
    /// The `app_url` of this session's push subscription.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub app_url: Option<String>,
}

/// Request body for `PUT /api/v1/me/language`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SetLanguage {
    pub cid: Cid,
    /// A language tag, such as `pt-BR`. Languages without a translation fall back to English.
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::LANGUAGE_BYTES_MAX)))]
    pub language: String,
}

/// Request body for `PUT /api/v1/me/email`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SetEmail {
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::MAIL_ADDRESS_BYTES_MAX)))]
    pub email: String,
    /// The language of the confirmation email, such as `de`. Defaults to the user's language.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::LANGUAGE_BYTES_MAX)))]
    pub language: String,
}

/// Request body for `PUT /api/v1/me/notifications`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ChangeNotifications {
    pub cid: Cid,
    pub preferences: NotificationPreferences,
}

/// Request body for `PUT /api/v1/me/push`: the browser's serialised `PushSubscription`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SubscribePush {
    pub cid: Cid,
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::PUSH_ENDPOINT_BYTES_MAX)))]
    pub endpoint: String,
    pub keys: PushKeys,
    /// The URL of the installed web app. With it, push messages use the Declarative Web Push format
    /// and include the count for the app icon.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::PUSH_APP_URL_BYTES_MAX)))]
    pub app_url: Option<String>,
}

/// Response to `POST /api/v1/me/push/test`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct TestPushAnswer {
    pub result: TestPushResult,
    /// Whether a pause or quiet hours currently suppress the user's other notifications.
    pub quiet: bool,
    /// The cause of a failure. Only owners and admins receive it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub error: Option<String>,
}

/// What happened to a test notification.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum TestPushResult {
    /// The push service accepted the notification.
    Sent,
    /// This session has no push subscription.
    NotSubscribed,
    /// The push service no longer knows the subscription. Create a new one.
    Expired,
    /// The gateway cannot reach the push service, or the service is overloaded.
    Unreachable,
    /// The push service rejected the notification.
    Rejected,
}

/// The subscription's keys, encoded as base64url.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct PushKeys {
    pub p256dh: String,
    pub auth: String,
}
