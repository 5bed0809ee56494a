//! `chatterbox log`: prints the replicated log of one replica.
//!
//! Each submodule describes the commands of one subject for `--decode`.

mod accounts;
mod cluster;
mod files;
mod import;
mod integrations;
mod later;
mod messages;
mod notifications;
mod rooms;
mod sign_in;
mod team;

use std::process::ExitCode;

use anyhow::{Context, bail};
use clap::Args;
use cluster_client::args::DataArgs;
use cluster_client::audit;
use cluster_client::local::state::State;
use cluster_client::remote::{self, host_and_port};
use cluster_client::status::{collect, explain, find_services, view};
use cluster_client::terminal::Output;
use data_encoding::HEXLOWER;
use prost::Message;
use proto::v1::admin_client::AdminClient;
use proto::v1::command::Body;
use proto::v1::record_transfer::Kind;
use proto::v1::{Batch, Command, Entry, ReadLogRequest};
use serde_json::{Value, json};

/// The names of `paxos::EntryKind`, by number.
const KINDS: [&str; 6] = [
    "Noop",
    "Batch",
    "Seal",
    "Ready",
    "RegisterNode",
    "RegisterSession",
];

#[derive(Debug, Args)]
pub(crate) struct LogArgs {
    /// Name or address of the replica: r1 or host:port.
    #[arg(value_name = "NODE")]
    pub(crate) node: String,
    #[command(flatten)]
    pub(crate) data: DataArgs,
    /// URL of the membership service, used to look up the replica's address.
    #[arg(long, value_name = "URL")]
    pub(crate) membership: Option<String>,
    /// First slot to show.
    #[arg(long, default_value_t = 0, value_name = "SLOT")]
    pub(crate) from: u64,
    /// Last slot to show.
    #[arg(
        long = "upto",
        default_value_t = 0,
        value_name = "SLOT",
        hide_default_value = true
    )]
    pub(crate) up_to: u64,
    /// Print one JSON object per line.
    #[arg(long)]
    pub(crate) json: bool,
    /// Also show the commands in each entry.
    #[arg(long)]
    pub(crate) decode: bool,
}

pub(crate) async fn run(args: LogArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    if args.up_to != 0 && args.up_to < args.from {
        bail!("--upto {} is below --from {}", args.up_to, args.from);
    }
    let address = address(&args).await?;
    let channel = match remote::channel(&address).await {
        Ok(channel) => channel,
        Err(error) => return Err(explain(&address, error).await),
    };
    let mut client =
        AdminClient::new(channel).max_decoding_message_size(remote::LOG_MESSAGE_BYTES_MAX);
    let request = ReadLogRequest {
        from: args.from,
        upto: args.up_to,
    };
    let mut entries = match client.read_log(request).await {
        Ok(entries) => entries.into_inner(),
        Err(status) => return Err(explain(&address, remote::describe(status)).await),
    };
    if args.decode {
        // The commands contain the text of messages.
        let replica = std::slice::from_ref(&address);
        let services = find_services(&args.data.data, args.membership.as_deref(), replica)?;
        audit::record_read(&collect(&services).await, Kind::ReadLog).await;
    }
    if !args.json {
        let (slot, ballot, kind) = ("SLOT", "BALLOT", "KIND");
        output.line(&format!(
            "{slot:>10}  {ballot:<10}  {kind:<15}  COMMANDS    BYTES  CHAIN"
        ))?;
    }
    while let Some(found) = entries.message().await.map_err(remote::describe)? {
        let entry = found.entry.context("the replica sent an empty entry")?;
        let commands = commands(&entry)?;
        if args.json {
            output.line(&to_json(&entry, &commands, args.decode).to_string())?;
            continue;
        }
        output.line(&to_line(&entry, commands.len()))?;
        for command in commands.iter().filter(|_| args.decode) {
            output.line(&format!("            {}", describe(command)))?;
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// Resolves `r1` or `1` by membership, else by `cluster.json`. An address is used as it is.
async fn address(args: &LogArgs) -> anyhow::Result<String> {
    if args.node.contains(':') {
        let address = host_and_port(&args.node).to_owned();
        // For the certificate of the local cluster, if the address belongs to it.
        find_services(&args.data.data, None, std::slice::from_ref(&address))?;
        return Ok(address);
    }
    let number = args.node.strip_prefix('r').unwrap_or(&args.node);
    let node: u64 = number.parse().with_context(|| {
        format!(
            "`{}` must be a replica name, number or address, such as r1, 1 or host:port",
            args.node
        )
    })?;
    let services = find_services(&args.data.data, args.membership.as_deref(), &[])?;
    let is_guess = services.is_guess();
    let membership = services
        .membership
        .context("cannot locate the replica: no membership service")?;
    let response = remote::servers(&membership).await;
    if let Ok(known) = &response
        && let Some(server) = known.servers.iter().find(|server| server.node == node)
    {
        return Ok(server.address.clone());
    }
    if is_guess && response.is_err() {
        State::require(&args.data.data)?;
    }
    // Without membership, the names in the local cluster's file are those of the first voters.
    if let Some(state) = State::load(&args.data.data)?
        && args.membership.is_none()
        && !state.is_server()
    {
        return Ok(state.process(&format!("r{node}"))?.address.clone());
    }
    match response {
        Ok(_) => bail!("unknown node r{node}; see chatterbox status"),
        Err(error) => {
            let error = explain(&membership, error).await;
            Err(error.context("cannot locate the replica through the membership service"))
        }
    }
}

fn commands(entry: &Entry) -> anyhow::Result<Vec<Command>> {
    if kind(entry) != "Batch" {
        return Ok(Vec::new());
    }
    let batch = Batch::decode(entry.payload.clone())
        .with_context(|| format!("cannot decode the batch in slot {}", entry.slot))?;
    Ok(batch.commands)
}

fn kind(entry: &Entry) -> &'static str {
    let index = usize::try_from(entry.kind).unwrap_or(usize::MAX);
    KINDS.get(index).copied().unwrap_or("Unknown")
}

fn ballot(entry: &Entry) -> String {
    let ballot = entry.ballot.as_ref();
    ballot.map_or_else(|| "-".to_owned(), view::ballot)
}

fn to_line(entry: &Entry, commands: usize) -> String {
    let chain: String = HEXLOWER.encode(&entry.chain).chars().take(12).collect();
    format!(
        "{:>10}  {:<10}  {:<15}  {:>8}  {:>7}  {chain}",
        entry.slot,
        ballot(entry),
        kind(entry),
        commands,
        entry.payload.len(),
    )
}

fn to_json(entry: &Entry, commands: &[Command], decode: bool) -> Value {
    let time_ms = match kind(entry) {
        "Batch" => archive::segment::time_of_batch(&entry.payload, entry.timestamp_ms),
        _ => entry.timestamp_ms,
    };
    let mut json = json!({
        "slot": entry.slot,
        "ballot": ballot(entry),
        "kind": kind(entry),
        "commands": commands.len(),
        "bytes": entry.payload.len(),
        "timestamp_ms": time_ms,
        "chain": HEXLOWER.encode(&entry.chain),
    });
    if decode {
        json["decoded"] = commands
            .iter()
            .map(|command| {
                let body = body(command);
                json!({
                    "cid": HEXLOWER.encode(&command.cid), "author": author(command),
                    "command": body.0, "fields": body.1,
                })
            })
            .collect();
    }
    json
}

/// The name and fields of a command. Operators paste this into reports, so it has no passwords, keys,
/// secrets or their hashes, and no addresses of programs, browsers or mailboxes.
fn body(command: &Command) -> (&'static str, Value) {
    let known = command.body.as_ref().and_then(|body| {
        accounts::describe(body)
            .or_else(|| cluster::describe(body))
            .or_else(|| files::describe(body))
            .or_else(|| import::describe(body))
            .or_else(|| integrations::describe(body))
            .or_else(|| later::describe(body))
            .or_else(|| messages::describe(body))
            .or_else(|| notifications::describe(body))
            .or_else(|| rooms::describe(body))
            .or_else(|| sign_in::describe(body))
            .or_else(|| team::describe(body))
    });
    // A later version has written a command that this one does not know.
    known.unwrap_or(("unknown", Value::Null))
}

/// `None` for a vote, because the poll may be anonymous. Each member of its room can tell which count changed in a slot.
fn author(command: &Command) -> Option<u64> {
    (!matches!(command.body, Some(Body::VoteInPoll(_)))).then_some(command.author)
}

fn describe(command: &Command) -> String {
    let (name, fields) = body(command);
    let author = author(command).map_or_else(|| "hidden".to_owned(), |id| id.to_string());
    format!("author {author} {name} {fields}")
}

#[cfg(test)]
mod tests {
    use proto::v1::{Ballot, PostMessage, VoteInPoll};

    use super::*;

    fn entry() -> Entry {
        let body = PostMessage {
            room: 1,
            body: "hello".to_owned(),
            reply_to: 0,
            ..PostMessage::default()
        };
        let command = Command {
            cid: vec![0xab; 16].into(),
            author: 7,
            body: Some(Body::PostMessage(body)),
            ..Command::default()
        };
        let batch = Batch {
            version: 1,
            time: None,
            commands: vec![command.clone(), command],
        };
        Entry {
            slot: 1024,
            ballot: Some(Ballot {
                epoch: 1,
                round: 7,
                node: 2,
            }),
            kind: 1,
            timestamp_ms: 5,
            payload: batch.encode_to_vec().into(),
            chain: vec![0xcd; 32],
            crc: 0,
        }
    }

    #[test]
    fn formats_entries_as_json_and_as_lines() {
        let entry = entry();
        let commands = commands(&entry).expect("decodes");
        let json = to_json(&entry, &commands, true);
        assert_eq!(json["slot"], 1024);
        assert_eq!(json["kind"], "Batch");
        assert_eq!(json["ballot"], "1.7@r2");
        assert_eq!(json["commands"], 2);
        assert_eq!(json["chain"], "cd".repeat(32));
        assert_eq!(json["decoded"][0]["fields"]["body"], "hello");
        assert!(to_json(&entry, &commands, false).get("decoded").is_none());
        let line = to_line(&entry, commands.len());
        assert!(
            line.starts_with("      1024  1.7@r2      Batch "),
            "{line:?}"
        );
        assert!(line.ends_with("cdcdcdcdcdcd"), "{line:?}");
    }

    #[test]
    fn prints_neither_the_voter_nor_the_choices_of_a_vote() {
        let printed = |author, choices| {
            let vote = VoteInPoll {
                room: 1,
                seq: 2,
                choices,
            };
            let command = Command {
                author,
                body: Some(Body::VoteInPoll(vote)),
                ..Command::default()
            };
            (describe(&command), to_json(&entry(), &[command], true))
        };
        assert_eq!(printed(7, vec![0]), printed(8, vec![1]));
    }

    /// A field of Protobuf with a length.
    fn field(number: usize, content: &[u8]) -> Vec<u8> {
        let mut bytes = Vec::new();
        for varint in [(number << 3) | 2, content.len()] {
            prost::encode_length_delimiter(varint, &mut bytes).expect("a vector grows");
        }
        bytes.extend_from_slice(content);
        bytes
    }

    /// Every kind of command that can have this content.
    fn commands_with(content: &[u8]) -> Vec<Command> {
        let decode = |number: usize| Command::decode(field(number, content).as_slice()).ok();
        let commands = (1..1000).filter_map(decode);
        commands.filter(|command| command.body.is_some()).collect()
    }

    /// Fails for a new command that no module describes.
    #[test]
    fn names_every_kind_of_command_as_the_protocol_does() {
        let commands = commands_with(&[]);
        assert!(commands.len() > 50, "{}", commands.len());
        for command in commands {
            let (name, _) = body(&command);
            let variant = format!("{:?}", command.body).to_lowercase();
            let expected = format!("some({}(", name.replace('_', ""));
            assert!(variant.starts_with(&expected), "{name}: {variant}");
        }
    }

    /// A field that is added to the output must be added here, after a thought about secrets.
    #[test]
    fn prints_no_other_texts_and_bytes_than_these() {
        const MARKER: &[u8] = b"marker";
        let forms = [
            "marker".to_owned(),
            HEXLOWER.encode(MARKER),
            json!(MARKER).to_string(),
        ];
        let mut printed = Vec::new();
        for number in 1..100 {
            for command in commands_with(&field(number, MARKER)) {
                let line = describe(&command);
                if forms.iter().any(|form| line.contains(form.as_str())) {
                    printed.push(format!("{}.{number}", body(&command).0));
                }
            }
        }
        printed.sort();
        let expected = "add_emoji.1 add_members.2 add_reaction.3 add_reminder.2 \
                        apply_identity.5 change_group.2 change_group.4 change_group.5 \
                        change_profile.1 change_scheduled.3 \
                        create_account.1 create_bot.1 create_file.1 create_group.1 create_group.3 \
                        create_hook.1 create_outgoing_hook.1 create_outgoing_hook.4 create_room.1 \
                        create_session.3 create_token.2 delete_emoji.1 edit_message.3 \
                        open_direct_room.1 post_message.2 record_bot.5 record_transfer.2 \
                        remind_of_message.2 remove_reaction.3 rename_room.2 report_problem.2 \
                        schedule_message.2 set_bot_permissions.2 set_language.1 \
                        set_sign_up_mode.2 set_topic.2 start_session.2 write_stream.5";
        assert_eq!(printed.join(" "), expected);
    }

    /// Keys and secrets of sign-in are one or two messages deeper.
    #[test]
    fn prints_nothing_from_inside_proofs_factors_and_providers() {
        let numbers = || 1..16;
        let mut contents: Vec<Vec<u8>> = numbers().map(|number| field(number, b"marker")).collect();
        let forms = [
            "marker".to_owned(),
            HEXLOWER.encode(b"marker"),
            json!(b"marker").to_string(),
        ];
        for _ in 0..2 {
            let wrapped = |content| numbers().map(move |number| field(number, content));
            contents = contents
                .iter()
                .map(Vec::as_slice)
                .flat_map(wrapped)
                .collect();
            for (content, number) in contents
                .iter()
                .flat_map(|one| (160..180).map(move |n| (one, n)))
            {
                let Ok(command) = Command::decode(field(number, content).as_slice()) else {
                    continue;
                };
                let (name, mut fields) = body(&command);
                // These two are meant to be printed, and an encoded message is a text, too.
                if let Some(fields) = fields.as_object_mut() {
                    fields.retain(|key, _| {
                        key != "device" && (name, key.as_str()) != ("apply_identity", "name")
                    });
                }
                let fields = fields.to_string();
                assert!(
                    !forms.iter().any(|form| fields.contains(form)),
                    "{name} {fields}"
                );
            }
        }
    }

    #[test]
    fn reports_batches_that_cannot_be_decoded() {
        let noop = Entry {
            kind: 0,
            payload: vec![1, 2].into(),
            ..entry()
        };
        assert!(commands(&noop).expect("none").is_empty());
        assert_eq!(
            kind(&Entry {
                kind: 99,
                ..entry()
            }),
            "Unknown"
        );
        let broken = Entry {
            payload: vec![0xff; 3].into(),
            ..entry()
        };
        assert!(
            commands(&broken)
                .expect_err("broken")
                .to_string()
                .contains("slot 1024")
        );
    }
}
