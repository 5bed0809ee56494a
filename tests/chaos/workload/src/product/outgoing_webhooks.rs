//! Outgoing webhooks: the program receives every message at least once and in order, and its answer
//! is posted once.

use anyhow::{Context as _, Result, ensure};
use reqwest::Url;
use serde_json::json;
use testkit::http::{Request, Response, Server};

use super::Feature;
use super::api::{Api, secret};
use super::ledger::Ledger;

pub(super) struct OutgoingWebhooks {
    api: Api,
    room: u64,
    program: Server,
    /// The texts of the posted messages, in order.
    posted: Vec<String>,
    /// These texts, and the answers of the program.
    messages: Ledger,
}

impl Feature for OutgoingWebhooks {
    const NAME: &'static str = "outgoing webhooks";

    async fn prepare(api: Api) -> Result<Self> {
        let room = api.create_room("outgoing", &[]).await?;
        let program = Server::start(respond)?;
        let hook =
            json!({"name": "Program", "room": room, "url": program.url(), "secret": secret()});
        api.succeed(&api.owner.token, "POST outgoing-hooks", hook)
            .await?;
        Ok(Self {
            api,
            room,
            program,
            posted: Vec::new(),
            messages: Ledger::default(),
        })
    }

    async fn round(&mut self, number: u64) -> Result<()> {
        let (api, text) = (&self.api, format!("build {number}"));
        api.post(&api.owner.token, self.room, json!({"body": text}))
            .await?;
        self.messages.exactly_once(answer_to(&text));
        self.messages.exactly_once(text.clone());
        self.posted.push(text);
        Ok(())
    }

    async fn judge(&mut self) -> Result<()> {
        let api = &self.api;
        let last = answer_to(self.posted.last().context("nothing was posted")?);
        let texts = api.texts_up_to(&api.owner.token, self.room, &last).await?;
        let mut received = Vec::new();
        for request in self.program.take_requests() {
            ensure!(request.method == "POST", "{request:?}");
            received.push(text_of(&request.body));
        }
        require_in_order(&self.posted, &received)?;
        self.messages.judge(&texts)
    }
}

fn respond(request: &Request) -> Response {
    let answer = json!({"text": answer_to(&text_of(&request.body))});
    Response::ok("application/json", answer.to_string())
}

fn answer_to(text: &str) -> String {
    format!("done with {text}")
}

/// The field `text` of a form; empty if there is none.
fn text_of(form: &[u8]) -> String {
    let Ok(url) = Url::parse(&format!("form:?{}", String::from_utf8_lossy(form))) else {
        return String::new();
    };
    let text = url.query_pairs().find(|(name, _)| name == "text");
    text.map(|(_, text)| text.into_owned()).unwrap_or_default()
}

/// Fails unless the program has received all messages and no others, each for the first time after
/// the one before it.
fn require_in_order(posted: &[String], received: &[String]) -> Result<()> {
    let mut delivered = 0;
    for text in received {
        if posted.get(delivered) == Some(text) {
            delivered += 1;
        }
        ensure!(
            posted[..delivered].contains(text),
            "the program received `{text}`, but the next message was {:?}",
            posted.get(delivered)
        );
    }
    ensure!(
        delivered == posted.len(),
        "the program never received `{}`",
        posted[delivered]
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::{require_in_order, text_of};

    #[test]
    fn accepts_repeated_deliveries_but_no_gap_and_no_other_order() {
        let texts = |letters: &str| letters.chars().map(String::from).collect::<Vec<_>>();
        let holds = |received: &str| require_in_order(&texts("abc"), &texts(received)).is_ok();
        for received in ["abc", "aabbc", "ababcb"] {
            assert!(holds(received), "{received}");
        }
        for received in ["", "ab", "ac", "acb", "abxc"] {
            assert!(!holds(received), "{received}");
        }
    }

    #[test]
    fn reads_the_text_of_a_form() {
        assert_eq!(text_of(b"token=x&text=build+7&post_id=1-2"), "build 7");
    }
}
