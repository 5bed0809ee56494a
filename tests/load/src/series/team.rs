//! Measures what a user and an operator notice of the size of their team.

use anyhow::Result;
use futures_util::{StreamExt as _, TryStreamExt as _, future, stream};
use proto::v1::{JoinRoom, PostMessage, command};
use tokio::time::{Instant, sleep};
use wire::{Account, Socket};

use crate::client::Stream;
use crate::limits::{RECONNECT_DELAY, SETUP_AT_ONCE, START_TIMEOUT};
use crate::record::{Cell, Record};
use crate::series::probes::{self, RoomSeqs};
use crate::system::Chatterbox;

const NAME: &str = "colleague";
const PASSWORD: &str = "a password of a team";
/// The rooms of the measured user, in a team of any size.
const USUAL_ROOMS: usize = 5;
/// The rooms of a user who joins all that there are.
const MANY_ROOMS: usize = 1000;

/// Creates `cell.level` accounts, and a room with a message for each two of them.
pub async fn measure(chatterbox: &mut Chatterbox, cell: Cell, round: usize) -> Result<Record> {
    let accounts = chatterbox
        .accounts("member", usize::try_from(cell.level)?)
        .await?;
    let leader = Stream::open(&chatterbox.leader().await?).await?;
    let rooms = create_rooms(chatterbox, &leader, &accounts).await?;
    let bases = [chatterbox.gateway().to_owned()];
    let gateway = &bases[0];
    let user = Account::sign_up_with(&bases, NAME, PASSWORD, START_TIMEOUT).await?;
    let (usual, others) = rooms[..rooms.len().min(MANY_ROOMS)].split_at(USUAL_ROOMS);
    join(&leader, &user, usual).await?;
    probes::index_lag(gateway, &user).await?;

    let mut record = Record::new(cell, round);
    let (_, known) = probes::connect(gateway, &user, &RoomSeqs::new()).await?;
    let sidebar = probes::repeated(async || probes::connect(gateway, &user, &known).await);
    record.set_latencies("sidebar_", &sidebar.await?);
    for (prefix, word) in [
        ("search_", format!("x{}x", usual[0])),
        ("common_search_", "plan".into()),
    ] {
        let url = format!("{gateway}/api/v1/search?q={word}");
        record.set_latencies(prefix, &probes::reads(&user, &url, "hits").await?);
    }

    join(&leader, &user, others).await?;
    let mut seqs = RoomSeqs::new();
    for figure in ["many_rooms_ms", "many_rooms_again_ms"] {
        let began = Instant::now();
        (_, seqs) = probes::connect(gateway, &user, &seqs).await?;
        record.set_ms(figure, began.elapsed());
    }

    let began = Instant::now();
    let online = accounts.iter().step_by(2);
    let sockets = online.map(|account| reconnect(gateway, account, &known));
    let sockets = future::try_join_all(sockets).await?;
    record.set_ms("all_reconnect_ms", began.elapsed());
    drop(sockets);

    // Last, because so many new sessions end the one that was used above.
    let sign_in = async || Account::sign_in(&bases, NAME, PASSWORD, START_TIMEOUT).await;
    record.set_latencies("sign_in_", &probes::repeated(sign_in).await?);
    let restart = probes::usual_restart(&mut chatterbox.cluster).await?;
    record.set_ms("restart_ms", restart);
    Ok(record)
}

async fn create_rooms(
    chatterbox: &Chatterbox,
    leader: &Stream,
    accounts: &[Account],
) -> Result<Vec<u64>> {
    let created = stream::iter(accounts.chunks(2)).map(async |pair| {
        let owner = pair[0].user;
        let room = chatterbox
            .room(leader, &format!("project-{owner}"), pair)
            .await?;
        let post = PostMessage {
            room,
            body: format!("the plan of x{room}x"),
            ..PostMessage::default()
        };
        leader
            .command(owner, command::Body::PostMessage(post))
            .await?;
        Ok(room)
    });
    created.buffered(SETUP_AT_ONCE).try_collect().await
}

async fn join(leader: &Stream, account: &Account, rooms: &[u64]) -> Result<()> {
    let join = |&room| leader.command(account.user, command::Body::JoinRoom(JoinRoom { room }));
    future::try_join_all(rooms.iter().map(join)).await?;
    Ok(())
}

/// Tries again after a refusal, as a page does.
async fn reconnect(gateway: &str, account: &Account, known: &RoomSeqs) -> Result<Socket> {
    let began = Instant::now();
    loop {
        match probes::connect(gateway, account, known).await {
            Ok((socket, _)) => return Ok(socket),
            Err(error) if began.elapsed() > START_TIMEOUT => return Err(error),
            Err(_) => sleep(RECONNECT_DELAY).await,
        }
    }
}
