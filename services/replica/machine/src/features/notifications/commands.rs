//! Commands for notification preferences, push subscriptions and the progress of sending.
//!
//! Gateways send the notifications, because only they reach the internet. The holder of the job
//! lease (jobs.rs) reports its progress. Progress is not written while no message notifies anyone.
//! `ClaimNotifications` remains only to replay old logs.
//! Tests: tests/suite/features/notifications.rs.

use prost::Message as _;
use proto::v1::{
    ChangeNotifications, ClaimNotifications, NotificationPreferences, PreferencesChanged,
    SetLanguage, StartPush, SubscribePush, user_event,
};
use rusqlite::params;

use crate::features::notifications::queries;
use crate::features::sessions::commands::require_token_hash;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{UserId, from_sql, to_sql, to_sql_saturating};
use crate::model::refusal::CommandRefusal;
use crate::model::rules::{Rule, Rules};
use crate::search::keywords::{has_emoji, index_word};
use crate::shared::authorization::require_gateway;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;
use crate::{limits, names};

const MINUTES_OF_DAY: u32 = 24 * 60;

impl Context<'_> {
    pub(crate) fn change_notification_preferences(
        &mut self,
        author: UserId,
        command: ChangeNotifications,
    ) -> Result<Answer, CommandError> {
        let mut preferences = command.preferences.unwrap_or_default();
        require_preferences(&preferences, self.rules)?;
        preferences.language = queries::preferences(self.connection, author)?.language;
        self.store_notification_preferences(author, &preferences)?;
        self.connection.run(
            "DELETE FROM notification_keywords WHERE user = ?1",
            [author],
        )?;
        for keyword in &preferences.keywords {
            self.connection.run(
                "INSERT OR IGNORE INTO notification_keywords (word, user) VALUES (?1, ?2)",
                params![index_word(keyword), author],
            )?;
        }
        if self.rules.has(Rule::PREFERENCE_EVENTS) {
            let changed = user_event::Kind::PreferencesChanged(PreferencesChanged {});
            self.emit_user_event(author, changed)?;
        }
        Ok(Answer::done())
    }

    pub(crate) fn set_language(
        &mut self,
        author: UserId,
        SetLanguage { language }: SetLanguage,
    ) -> Result<Answer, CommandError> {
        let is_subtag =
            |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_alphanumeric());
        if language.len() > limits::LANGUAGE_BYTES_MAX || !language.split('-').all(is_subtag) {
            return Err(CommandRefusal::LanguageInvalid.into());
        }
        let mut preferences = queries::preferences(self.connection, author)?;
        preferences.language = language;
        self.store_notification_preferences(author, &preferences)?;
        Ok(Answer::done())
    }

    fn store_notification_preferences(
        &self,
        user: UserId,
        preferences: &NotificationPreferences,
    ) -> rusqlite::Result<()> {
        self.connection.run(
            "INSERT OR REPLACE INTO notification_preferences (user, preferences)
             VALUES (?1, ?2)",
            params![user, preferences.encode_to_vec()],
        )
    }

    pub(crate) fn subscribe_push(
        &mut self,
        author: UserId,
        command: &SubscribePush,
    ) -> Result<Answer, CommandError> {
        require_token_hash(&command.token_hash)?;
        let ends = command.endpoint.is_empty();
        let is_valid = command.endpoint.len() <= limits::PUSH_ENDPOINT_BYTES_MAX
            && command.p256dh.len() == limits::PUSH_KEY_BYTES
            && command.auth.len() == limits::PUSH_SECRET_BYTES;
        if !ends && !is_valid {
            return Err(CommandRefusal::PushInvalid.into());
        }
        self.require_no_program(author)?;
        // Also delete the subscriptions whose sessions no longer exist.
        self.connection.run(
            "DELETE FROM push_subscriptions WHERE user = ?1 AND (token_hash = ?2
               OR NOT EXISTS (SELECT 1 FROM sessions s
                              WHERE s.token_hash = push_subscriptions.token_hash))",
            params![author, command.token_hash],
        )?;
        if !ends {
            // `OR REPLACE`: another account may have left a row from a revoked session with the same hash.
            self.connection.run(
                "INSERT OR REPLACE INTO push_subscriptions (token_hash, user, endpoint, p256dh, auth)
                 SELECT token_hash, user, ?3, ?4, ?5 FROM sessions
                 WHERE token_hash = ?2 AND user = ?1",
                params![
                    author,
                    command.token_hash,
                    command.endpoint,
                    command.p256dh,
                    command.auth
                ],
            )?;
        }
        Ok(Answer::done())
    }

    pub(crate) fn start_push(
        &mut self,
        author: UserId,
        command: &StartPush,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        let key = &command.private_key;
        if !(1..=limits::PUSH_PRIVATE_KEY_BYTES_MAX).contains(&key.len()) {
            return Err(CommandRefusal::PushInvalid.into());
        }
        // Start at the newest event, so that earlier messages notify no one.
        self.connection.run(
            "INSERT OR IGNORE INTO push (id, private_key, done, claimed, sender, claimed_ms)
             VALUES (1, ?1, ?2, ?2, x'', 0)",
            params![key, self.newest_room_event()?],
        )?;
        Ok(Answer::done())
    }

    /// Records that the notifications up to this event are sent.
    pub(crate) fn advance_push(&self, event: u64) -> rusqlite::Result<()> {
        self.connection.run(
            "UPDATE push SET done = ?1, claimed = max(claimed, ?1) WHERE id = 1 AND done < ?1",
            [to_sql_saturating(event).min(self.newest_room_event()?)],
        )
    }

    /// The `eid` of the newest room event; 0 if there is none.
    fn newest_room_event(&self) -> rusqlite::Result<i64> {
        let newest: Option<i64> = self.connection.value("SELECT max(eid) FROM events", [])?;
        Ok(newest.unwrap_or_default())
    }

    pub(crate) fn claim_notifications(
        &mut self,
        author: UserId,
        command: &ClaimNotifications,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        self.require_no_lease()?;
        let row: Option<(i64, i64, Vec<u8>, i64)> = self.connection.find_row(
            "SELECT done, claimed, sender, claimed_ms FROM push WHERE id = 1",
            [],
            |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?, row.get(3)?)),
        )?;
        let (done, claimed, sender, claimed_ms) =
            row.ok_or(CommandRefusal::NotificationsClaimed)?;
        let (done, claimed) = (from_sql(done), from_sql(claimed));
        let expires_ms = from_sql(claimed_ms).saturating_add(limits::NOTIFICATIONS_CLAIM_MS);
        let may_claim = if sender == command.sender || done == claimed {
            command.done >= done
        } else {
            // Take over only an expired claim, and start where the other gateway stopped.
            expires_ms <= self.timestamp.0 && command.done == done
        };
        if !may_claim || command.claimed < command.done {
            return Err(CommandRefusal::NotificationsClaimed.into());
        }
        self.connection.run(
            "UPDATE push SET done = ?1, claimed = ?2, sender = ?3, claimed_ms = ?4 WHERE id = 1",
            params![
                to_sql(command.done),
                to_sql(command.claimed),
                command.sender,
                to_sql(self.timestamp.0)
            ],
        )?;
        Ok(Answer::done())
    }
}

fn require_preferences(
    preferences: &NotificationPreferences,
    rules: Rules,
) -> Result<(), CommandRefusal> {
    let is_keyword = |word: &String| {
        (!index_word(word).is_empty() || rules.has(Rule::EMOJI_KEYWORDS) && has_emoji(word))
            && names::has_length(word, limits::KEYWORD_CHARS_MAX)
            && !word.chars().any(char::is_control)
    };
    let is_valid = preferences.keywords.len() <= limits::KEYWORDS_MAX
        && preferences.keywords.iter().all(is_keyword)
        && preferences.time_zone.len() <= limits::TIME_ZONE_BYTES_MAX
        && preferences.quiet_from < MINUTES_OF_DAY
        && preferences.quiet_until < MINUTES_OF_DAY;
    is_valid
        .then_some(())
        .ok_or(CommandRefusal::NotificationPreferencesInvalid)
}
