//! Reads the URLs of a bot.

use crate::v1::{BotState, BotUrls};

impl BotUrls {
    /// The URLs to which gateways send requests.
    pub fn request_urls(&self) -> impl Iterator<Item = &str> {
        let fixed = [
            &self.events,
            &self.interactions,
            &self.options,
            &self.commands,
        ];
        let commands = self.command_urls.iter().map(|command| &command.url);
        let all = fixed.into_iter().chain(commands).map(String::as_str);
        all.filter(|url| !url.is_empty())
    }
}

impl BotState {
    /// Whether the bot receives HTTP requests instead of using Socket Mode.
    #[must_use]
    pub fn has_request_url(&self) -> bool {
        self.urls
            .as_ref()
            .is_some_and(|urls| urls.request_urls().next().is_some())
    }
}
