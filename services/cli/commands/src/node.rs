//! `chatterbox node`: lists nodes and changes voters and leadership, through the leader.

use std::collections::{BTreeMap, BTreeSet};
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use clap::{Args, Subcommand};
use cluster_client::args::ClusterArgs;
use cluster_client::status::{Services, collect, explain};
use cluster_client::terminal::{Output, duration, table};
use cluster_client::{leader, remote};
use proto::v1;
use proto::v1::membership_client::MembershipClient;
use serde_json::json;
use tonic::Code;

/// Attempts while the epoch or the leader changes.
const ATTEMPTS: u32 = 10;
/// Pause between two attempts.
const RETRY_PAUSE: Duration = Duration::from_millis(300);

/// The chunks of files that each node still has to fetch, as far as the nodes have reported them.
type MissingChunks = BTreeMap<u64, u64>;

#[derive(Debug, Subcommand)]
pub(crate) enum NodeCommand {
    /// List all nodes and the next planned membership change.
    List(NodeListArgs),
    /// Drain a node before maintenance.
    ///
    /// The membership service replaces the voter at the node's address with a standby. The address
    /// stays drained until you run `undrain`.
    Drain(DrainArgs),
    /// Allow nodes at a drained address to become voters again.
    Undrain(DrainArgs),
    /// Replace a voter with a standby. The old voter rejoins as a new standby.
    Replace(ReplaceArgs),
    /// Transfer leadership to another voter.
    TransferLeader(TransferArgs),
}

#[derive(Debug, Args)]
pub(crate) struct NodeListArgs {
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
    /// Print one JSON object.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ReplaceArgs {
    /// The voter to replace, such as r2.
    #[arg(value_name = "OLD")]
    pub(crate) old: String,
    /// The standby that replaces it, such as r1030.
    #[arg(value_name = "NEW")]
    pub(crate) new: String,
    /// Replace the voter even if the standby has not caught up. The cluster may stall until it
    /// does.
    ///
    /// The standby must still have all uploaded files. The exception is content that may exist only
    /// on an unreachable voter: the cluster treats that content as lost.
    #[arg(long)]
    pub(crate) force: bool,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct DrainArgs {
    /// The node, such as r2. The command applies to this node's address.
    #[arg(value_name = "NODE")]
    pub(crate) node: String,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

#[derive(Debug, Args)]
pub(crate) struct TransferArgs {
    /// The new leader, such as r2.
    #[arg(value_name = "TO")]
    pub(crate) to: String,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

pub(crate) async fn run(command: NodeCommand, output: &mut Output) -> anyhow::Result<ExitCode> {
    match command {
        NodeCommand::List(args) => list(args, output).await?,
        NodeCommand::Drain(args) => drain(args, true, output).await?,
        NodeCommand::Undrain(args) => drain(args, false, output).await?,
        NodeCommand::Replace(args) => replace(args, output).await?,
        NodeCommand::TransferLeader(args) => transfer(args, output).await?,
    }
    Ok(ExitCode::SUCCESS)
}

async fn list(args: NodeListArgs, output: &mut Output) -> anyhow::Result<()> {
    let view = collect(&Services::of(&args.cluster)?).await;
    let replicas = view.replicas.iter();
    let missing: MissingChunks = replicas
        .filter_map(|replica| Some((replica.node, replica.missing_chunks?)))
        .collect();
    let mut admin = leader::connect_in(&view).await?;
    let answer = admin.list_nodes(v1::ListNodesRequest {}).await;
    let answer = answer.map_err(remote::describe)?.into_inner();
    // Membership only adds details, so the list is complete without it.
    let details = match membership(&args.cluster) {
        Ok(address) => remote::servers(&address).await.ok(),
        Err(_) => None,
    };
    let details = details.unwrap_or_default();
    let text = if args.json {
        to_json(&answer, &details, &missing).to_string()
    } else {
        format_table(&answer, &details, &missing)
    };
    output.line(&text)?;
    Ok(())
}

async fn drain(args: DrainArgs, draining: bool, output: &mut Output) -> anyhow::Result<()> {
    let node = parse_node(&args.node)?;
    let address = membership(&args.cluster)?;
    let mut client = MembershipClient::new(remote::channel(&address).await?);
    let request = v1::SetDrainingRequest { node, draining };
    let mut answer = client.set_draining(request).await;
    if matches!(&answer, Err(refused) if !draining && refused.code() == Code::NotFound)
        && let Some(successor) = successor(&args.cluster, &address, node).await?
    {
        let request = v1::SetDrainingRequest {
            node: successor,
            draining,
        };
        answer = client.set_draining(request).await;
    }
    let drained = match answer {
        Ok(answer) => answer.into_inner().address,
        Err(refused) => return Err(explain(&address, remote::describe(refused)).await),
    };
    if !draining {
        output.line(&format!("{drained} (r{node}) is no longer drained"))?;
        return Ok(());
    }
    output.line(&format!(
        "{drained} (r{node}) is drained: the membership service replaces any voter at this address"
    ))?;
    let plan = remote::servers(&address).await?.plan;
    output.line(&format!("plan: {plan}"))?;
    Ok(())
}

/// The drained node at the address of a former node. Only the log knows nodes that left before
/// membership started.
async fn successor(
    cluster: &ClusterArgs,
    membership: &str,
    node: u64,
) -> anyhow::Result<Option<u64>> {
    let nodes = leader::connect(cluster)
        .await?
        .list_nodes(v1::ListNodesRequest {})
        .await;
    let nodes = nodes.map_err(remote::describe)?.into_inner().nodes;
    let Some(former) = nodes.into_iter().find(|known| known.node == node) else {
        return Ok(None);
    };
    let servers = remote::servers(membership).await?.servers;
    let mut drained = servers
        .into_iter()
        .filter(|server| server.draining && server.address == former.address);
    Ok(drained
        .find(|server| server.node != 0)
        .map(|server| server.node))
}

fn membership(cluster: &ClusterArgs) -> anyhow::Result<String> {
    Services::of(cluster)?
        .membership
        .context("this requires the membership service: specify its URL with --membership")
}

async fn replace(args: ReplaceArgs, output: &mut Output) -> anyhow::Result<()> {
    let (old, new) = (parse_node(&args.old)?, parse_node(&args.new)?);
    ensure!(old != new, "r{old} cannot replace itself");
    let mut attempt = 0;
    loop {
        let mut admin = leader::connect(&args.cluster).await?;
        let status = admin.get_status(v1::GetStatusRequest::default()).await;
        let status = status.map_err(remote::describe)?.into_inner();
        let request = v1::ReconfigureRequest {
            expected_epoch: status.epoch,
            voters: voters_with(&status.voters, old, new)?,
            force: args.force,
        };
        match admin.reconfigure(request).await {
            Ok(changed) => {
                let changed = changed.into_inner();
                let names: Vec<String> = changed.voters.iter().map(|n| format!("r{n}")).collect();
                let (epoch, names) = (changed.epoch, names.join(" "));
                output.line(&format!(
                    "epoch {epoch}: the voters are {names}; r{old} was removed"
                ))?;
                return Ok(());
            }
            Err(refused) if refused.code() == Code::Unavailable && attempt < ATTEMPTS => {
                attempt += 1;
                tokio::time::sleep(RETRY_PAUSE).await;
            }
            Err(refused) => return Err(remote::describe(refused)),
        }
    }
}

async fn transfer(args: TransferArgs, output: &mut Output) -> anyhow::Result<()> {
    let to = parse_node(&args.to)?;
    let mut attempt = 0;
    loop {
        let mut admin = leader::connect(&args.cluster).await?;
        match admin.transfer_lead(v1::TransferLeadRequest { to }).await {
            Ok(_) => {
                output.line(&format!("r{to} leads"))?;
                return Ok(());
            }
            Err(refused) if refused.code() == Code::Unavailable && attempt < ATTEMPTS => {
                attempt += 1;
                tokio::time::sleep(RETRY_PAUSE).await;
            }
            Err(refused) => return Err(remote::describe(refused)),
        }
    }
}

/// Parses `r2` or `2`.
fn parse_node(node: &str) -> anyhow::Result<u64> {
    let number = node.strip_prefix('r').unwrap_or(node);
    let number: u64 = number
        .parse()
        .with_context(|| format!("`{node}` must be a node name or number, such as r2 or 2"))?;
    ensure!(number > 0, "there is no node 0");
    Ok(number)
}

/// Replaces one voter in the list.
fn voters_with(voters: &[u64], old: u64, new: u64) -> anyhow::Result<Vec<u64>> {
    let mut voters: BTreeSet<u64> = voters.iter().copied().collect();
    if !voters.remove(&old) {
        bail!("r{old} is not a voter");
    }
    if !voters.insert(new) {
        bail!("r{new} is already a voter");
    }
    Ok(voters.into_iter().collect())
}

/// What membership knows about a node, as text.
fn describe_state(known: &v1::Server) -> String {
    let mut facts = Vec::new();
    if known.suspected {
        let silent = known.last_heard_ms.map(duration);
        facts.push(silent.map_or_else(
            || "no heartbeat yet".to_owned(),
            |silent| format!("silent {silent}"),
        ));
    }
    if !known.missed_by.is_empty() {
        let by: Vec<String> = known.missed_by.iter().map(|n| format!("r{n}")).collect();
        facts.push(format!("unreachable from {}", by.join(" ")));
    }
    if known.draining {
        facts.push("drained".to_owned());
    }
    if facts.is_empty() {
        facts.push("ok".to_owned());
    }
    facts.join(", ")
}

fn server_of(details: &v1::GetServersResponse, node: u64) -> Option<&v1::Server> {
    details.servers.iter().find(|server| server.node == node)
}

fn format_table(
    nodes: &v1::ListNodesResponse,
    details: &v1::GetServersResponse,
    missing: &MissingChunks,
) -> String {
    // Without an answer from membership nothing is known about any node.
    let unknown = if details.servers.is_empty() {
        "-"
    } else {
        "gone"
    };
    let rows: Vec<Vec<String>> = nodes
        .nodes
        .iter()
        .map(|node| {
            let last_seen = node.last_heard_ms.map(duration);
            let is_known = node.decided > 0;
            let server = server_of(details, node.node);
            let lag = server.map(|server| server.lag.to_string());
            let chunks = missing.get(&node.node).map(u64::to_string);
            vec![
                format!("r{}", node.node),
                if node.voter { "voter" } else { "standby" }.to_owned(),
                if is_known {
                    node.decided.to_string()
                } else {
                    "-".to_owned()
                },
                lag.unwrap_or_else(|| "-".to_owned()),
                chunks.unwrap_or_else(|| "-".to_owned()),
                last_seen.unwrap_or_else(|| "-".to_owned()),
                server.map_or_else(|| unknown.to_owned(), describe_state),
                node.disk_id.clone(),
                node.address.clone(),
            ]
        })
        .collect();
    let header = [
        "NODE",
        "ROLE",
        "DECIDED",
        "LAG",
        "MISSING CHUNKS",
        "LAST SEEN",
        "STATE",
        "DISK",
        "ADDRESS",
    ];
    let mut text = format!("epoch {}\n\n", nodes.epoch);
    text.push_str(table(&header, &rows, &[2, 3, 4, 5]).trim_end());
    for (name, message) in [
        ("plan", &details.plan),
        ("last change", &details.last_change),
    ] {
        if !message.is_empty() {
            text.push_str(&format!("\n\n{name}: {message}"));
        }
    }
    text
}

fn to_json(
    nodes: &v1::ListNodesResponse,
    details: &v1::GetServersResponse,
    missing: &MissingChunks,
) -> serde_json::Value {
    let each = nodes.nodes.iter().map(|node| {
        let server = server_of(details, node.node);
        json!({
            "node": node.node,
            "name": format!("r{}", node.node),
            "voter": node.voter,
            "decided": node.decided,
            "last_heard_ms": node.last_heard_ms,
            "disk_id": node.disk_id,
            "address": node.address,
            "suspected": server.map(|server| server.suspected),
            "missed_by": server.map(|server| server.missed_by.clone()),
            "draining": server.map(|server| server.draining),
            "lag": server.map(|server| server.lag),
            "missing_chunks": missing.get(&node.node),
        })
    });
    json!({
        "epoch": nodes.epoch,
        "nodes": each.collect::<Vec<_>>(),
        "plan": details.plan,
        "last_change": details.last_change,
    })
}

#[cfg(test)]
mod tests {
    use super::{MissingChunks, format_table, parse_node, v1, voters_with};

    #[test]
    fn replaces_a_voter() {
        let voters = voters_with(&[1, 2, 3], 2, 1030).expect("possible");
        assert_eq!(voters, [1, 3, 1030]);
        assert!(voters_with(&[1, 2, 3], 4, 1030).is_err(), "not a voter");
        assert!(voters_with(&[1, 2, 3], 2, 3).is_err(), "is a voter already");
    }

    #[test]
    fn parses_node_names() {
        assert_eq!(parse_node("r1030").expect("a node"), 1030);
        assert_eq!(parse_node("3").expect("a node"), 3);
        assert!(parse_node("r0").is_err() && parse_node("replica-1").is_err());
    }

    #[test]
    fn formats_a_table() {
        let node = |node: u64, voter: bool| v1::Node {
            node,
            disk_id: "d".to_owned(),
            address: format!("h:{node}"),
            voter,
            last_heard_ms: voter.then_some(90),
            decided: 1040,
        };
        let nodes = v1::ListNodesResponse {
            nodes: vec![node(1, true), node(1030, false)],
            epoch: 2,
            applied: 1040,
        };
        let missing = MissingChunks::from([(1030, 112)]);
        let shown = format_table(&nodes, &v1::GetServersResponse::default(), &missing);
        assert!(
            shown.contains("MISSING CHUNKS") && shown.contains(" 112 "),
            "{shown}"
        );
        assert!(shown.starts_with("epoch 2"), "{shown}");
        assert!(shown.contains("r1030  standby"), "{shown}");
        let dead = v1::Server {
            node: 1,
            suspected: true,
            last_heard_ms: Some(12_000),
            missed_by: vec![2, 3],
            draining: true,
            ..v1::Server::default()
        };
        let known = v1::GetServersResponse {
            servers: vec![dead],
            plan: "replace r1 by r1030: it is silent".to_owned(),
            ..v1::GetServersResponse::default()
        };
        let shown = format_table(&nodes, &known, &missing);
        assert!(
            shown.contains("unreachable from r2 r3, drained") && shown.contains("silent 12"),
            "{shown}"
        );
        assert!(shown.contains("gone"), "{shown}");
        assert!(
            shown.ends_with("plan: replace r1 by r1030: it is silent"),
            "{shown}"
        );
    }
}
