//! `chatterbox demo`: creates users, rooms and messages, so that a new cluster can be tried out.
//!
//! [`script`] lists what the users do, [`seed`] derives all ids and secrets from one stored number,
//! [`person`] is a user with a connection. Must hold: only the public client protocol is used, and
//! every request has the same id each time, so that a repeated or interrupted run changes nothing
//! that exists.

mod person;
mod script;
mod seed;

use std::collections::BTreeMap;
use std::process::ExitCode;

use anyhow::Context;
use clap::Args;
use cluster_client::remote;
use cluster_client::terminal::Output;
use serde_json::{Value, json};
use uuid::Uuid;

use self::person::{Answer, Person};
use self::script::{ACTS, Act, PEOPLE, ROOMS};
use self::seed::Seed;

/// Number of messages, of all requests, and of those that had been executed before.
#[derive(Debug, Default, PartialEq, Eq)]
struct Tally {
    messages: u32,
    done: u32,
    before: u32,
}

/// The demo's users, its rooms, and the `seq` of each message by its name in the script.
struct Demo {
    seed: Seed,
    people: BTreeMap<&'static str, Person>,
    rooms: BTreeMap<&'static str, u64>,
    messages: BTreeMap<&'static str, u64>,
    tally: Tally,
}

#[derive(Debug, Args)]
pub(crate) struct DemoArgs {
    /// Gateway URL. For HTTPS, the server's CA must be in the system trust store or in the file
    /// that SSL_CERT_FILE points to.
    #[arg(long, default_value = "http://localhost:1050", env = "CHATTERBOX_URL")]
    pub(crate) url: String,
    /// Invitation link or its secret, unless the server is a trial.
    #[arg(long, value_name = "SECRET")]
    pub(crate) invitation: Option<String>,
}

pub(crate) async fn run(args: DemoArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let url = remote::gateway(&args.url)?;
    let seed = Seed::of(&url)?;
    let first = !person::has_accounts(&url).await?;
    // A setup link would admit only the first user, as an owner whose password nobody learns.
    let invitation = args.invitation.as_deref().filter(|_| !first);
    let invitation = invitation.and_then(|link| link.rsplit('/').next());
    let mut people = BTreeMap::new();
    for name in PEOPLE {
        let person = Person::sign_in(&url, name, &seed, invitation).await?;
        people.insert(name, person);
    }
    let mut demo = Demo {
        seed,
        people,
        rooms: BTreeMap::new(),
        messages: BTreeMap::new(),
        tally: Tally::default(),
    };
    demo.create_rooms().await?;
    for (number, act) in ACTS.iter().enumerate() {
        demo.act(number, act).await?;
    }
    demo.print_summary(&url, first, output)?;
    Ok(ExitCode::SUCCESS)
}

impl Demo {
    /// Creates each room as its first member; the others join.
    async fn create_rooms(&mut self) -> anyhow::Result<()> {
        for room in ROOMS {
            let made = self
                .request(
                    room.people[0],
                    &format!("create {}", room.name),
                    json!({"t": "create", "name": room.name}),
                )
                .await;
            let id = match made {
                Ok(answer) => answer.room,
                Err(error) if person::is_refused(&error, "name_taken") => {
                    self.person(room.people[0])?.room(room.name).await?
                }
                Err(error) => return Err(error),
            };
            self.rooms.insert(room.name, id);
            for name in room.people {
                let join = json!({"t": "join", "room": id});
                self.request(name, &format!("join {} {name}", room.name), join)
                    .await?;
            }
            let topic = json!({"t": "topic", "room": id, "topic": room.topic});
            self.request(room.people[0], &format!("topic {}", room.name), topic)
                .await?;
        }
        Ok(())
    }

    async fn act(&mut self, number: usize, act: &Act) -> anyhow::Result<()> {
        let label = format!("act {number} {act:?}");
        match *act {
            Act::Say {
                name,
                by,
                room,
                body,
            } => {
                let frame = json!({"t": "send", "room": self.room(room)?, "body": body});
                self.send(name, by, &label, frame).await
            }
            Act::Reply { name, by, to, body } => {
                let (room, seq) = self.locate(to)?;
                let frame = json!({"t": "send", "room": room, "body": body, "reply_to": seq});
                self.send(name, by, &label, frame).await
            }
            Act::React { by, to, emoji } => {
                let (room, seq) = self.locate(to)?;
                let frame =
                    json!({"t": "react", "room": room, "seq": seq, "emoji": emoji, "on": true});
                self.request(by, &label, frame).await.map(drop)
            }
            Act::Edit { by, of, body } => {
                let (room, seq) = self.locate(of)?;
                let frame = json!({"t": "edit", "room": room, "seq": seq, "body": body});
                self.request(by, &label, frame).await.map(drop)
            }
            Act::Pin { by, of } => {
                let (room, seq) = self.locate(of)?;
                let frame = json!({"t": "pin", "room": room, "seq": seq, "on": true});
                self.request(by, &label, frame).await.map(drop)
            }
        }
    }

    /// Sends a message and stores its `seq` for later acts.
    async fn send(
        &mut self,
        name: &'static str,
        by: &'static str,
        label: &str,
        frame: Value,
    ) -> anyhow::Result<()> {
        let answer = self.request(by, label, frame).await?;
        let seq = answer
            .seq
            .context("the gateway returned no seq for a message")?;
        self.messages.insert(name, seq);
        self.tally.messages += 1;
        Ok(())
    }

    /// Sends a request as this user. Its cid is derived from the label.
    async fn request(&mut self, by: &str, label: &str, mut frame: Value) -> anyhow::Result<Answer> {
        let cid: Uuid = self.seed.cid(label);
        frame["cid"] = json!(cid);
        let answer = self
            .person(by)?
            .request(cid, frame)
            .await
            .with_context(|| format!("{by}: {label}"))?;
        self.tally.done += 1;
        self.tally.before += u32::from(answer.dup);
        Ok(answer)
    }

    fn person(&mut self, name: &str) -> anyhow::Result<&mut Person> {
        let person = self.people.get_mut(name);
        person.with_context(|| format!("unknown person {name} in the demo script"))
    }

    fn room(&self, name: &str) -> anyhow::Result<u64> {
        let room = self.rooms.get(name).copied();
        room.with_context(|| format!("unknown room {name} in the demo script"))
    }

    /// Room and `seq` of a message of the script.
    fn locate(&self, name: &str) -> anyhow::Result<(u64, u64)> {
        let seq = self.messages.get(name).copied();
        let seq = seq.with_context(|| {
            format!("message {name} is used before it is sent in the demo script")
        })?;
        let room = script::room_of(name);
        let room =
            room.with_context(|| format!("message {name} has no room in the demo script"))?;
        Ok((self.room(room)?, seq))
    }

    fn print_summary(&self, url: &str, first: bool, output: &mut Output) -> anyhow::Result<()> {
        let Tally {
            messages,
            done,
            before,
        } = self.tally;
        let rooms: Vec<String> = ROOMS.iter().map(|room| format!("#{}", room.name)).collect();
        output.line(&format!(
            "{messages} messages from {} people in {}.",
            PEOPLE.len(),
            rooms.join(", ")
        ))?;
        if before == done {
            output.line("Everything existed already; nothing was changed.")?;
        } else if before > 0 {
            output.line(&format!(
                "Steps that were already done: {before} of {done}."
            ))?;
        }
        output.line(&format!(
            "\nOpen {url}, choose a name and join these rooms (\"Browse rooms\").\n\
             Or sign in as one of {}; the password of all: {}",
            PEOPLE.join(", "),
            self.seed.password()
        ))?;
        if first {
            output.line(&format!(
                "There were no accounts before, so {} is the owner of this server.",
                PEOPLE[0]
            ))?;
        }
        Ok(())
    }
}
