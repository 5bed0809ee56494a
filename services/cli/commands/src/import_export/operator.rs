//! The cluster as an operator reaches it: commands and reads at the leader, and content at every voter.

use std::cell::RefCell;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use bytes::Bytes;
use cluster_client::args::ClusterArgs;
use cluster_client::leader::CHANGE_TIMEOUT;
use cluster_client::remote;
use cluster_client::status::{Services, collect};
use futures_util::StreamExt as _;
use futures_util::stream::FuturesUnordered;
use images::conversion::Purpose;
use images::process;
use proto::v1::admin_client::AdminClient;
use proto::v1::files_client::FilesClient;
use proto::v1::{
    Command, FileChunk, GetChunkRequest, PutChunkRequest, TransferRequest, command, outcome,
    transfer_request, transfer_response,
};
use sha2::{Digest as _, Sha256};
use tokio::runtime::Handle;
use tonic::transport::Channel;
use tonic::{Code, Status};
use transfer::limits::OUTAGE_MAX;
use transfer::{Error, PictureKind};
use uuid::Uuid;

use crate::user::errors::explain;

const RETRY_PAUSE: Duration = Duration::from_millis(200);
/// At the start, a cluster without a leader is more likely one that does not run.
const START_TIMEOUT: Duration = Duration::from_secs(5);
/// The people, rooms and members of a very large team.
const ANSWER_BYTES_MAX: usize = 256 << 20;

pub(super) struct Operator {
    services: Services,
    runtime: Handle,
    connections: RefCell<Connections>,
}

#[derive(Clone)]
struct Connections {
    leader: AdminClient<Channel>,
    /// The voters that have answered.
    voters: Vec<FilesClient<Channel>>,
    majority: usize,
}

impl Operator {
    /// Must be called, like all other methods, where the runtime allows blocking.
    pub(super) fn connect(cluster: &ClusterArgs) -> anyhow::Result<Self> {
        let (services, runtime, began) =
            (Services::of(cluster)?, Handle::current(), Instant::now());
        loop {
            match runtime.block_on(Connections::open(&services)) {
                Err(_) if began.elapsed() < START_TIMEOUT => std::thread::sleep(RETRY_PAUSE),
                opened => {
                    return Ok(Self {
                        connections: RefCell::new(opened?),
                        services,
                        runtime,
                    });
                }
            }
        }
    }

    fn at_leader<T>(
        &self,
        call: impl AsyncFn(AdminClient<Channel>) -> Result<tonic::Response<T>, Status>,
    ) -> Result<T, Error> {
        self.persist(async |connections| Ok(call(connections.leader).await?.into_inner()))
    }

    /// Finds the leader and the voters anew after each failure that may pass.
    fn persist<T>(&self, call: impl AsyncFn(Connections) -> Result<T, Status>) -> Result<T, Error> {
        let began = Instant::now();
        loop {
            let connections = self.connections.borrow().clone();
            let status = match self.runtime.block_on(call(connections)) {
                Ok(result) => return Ok(result),
                Err(status) => status,
            };
            match status.code() {
                Code::Unimplemented
                | Code::PermissionDenied
                | Code::InvalidArgument
                | Code::NotFound
                | Code::ResourceExhausted
                | Code::OutOfRange => {
                    return Err(Error::Cluster(explain(status).to_string()));
                }
                _ if began.elapsed() > OUTAGE_MAX => {
                    return Err(Error::Cluster(format!(
                        "{}; run the command again once `chatterbox status` shows a quorum",
                        remote::describe(status)
                    )));
                }
                _ => std::thread::sleep(RETRY_PAUSE),
            }
            if let Ok(connections) = self.runtime.block_on(Connections::open(&self.services)) {
                self.connections.replace(connections);
            }
        }
    }
}

impl Connections {
    async fn open(services: &Services) -> anyhow::Result<Self> {
        let view = collect(services).await;
        let (mut leader, mut voters) = (None, Vec::new());
        for replica in view
            .replicas
            .iter()
            .filter(|one| view.voter_names.contains(&one.name) && one.applied.is_some())
        {
            let endpoint = remote::endpoint(&replica.address)?.timeout(CHANGE_TIMEOUT);
            let Ok(channel) = remote::connect(&replica.address, &endpoint).await else {
                continue;
            };
            if view.leader.as_ref() == Some(&replica.name) {
                leader = Some(
                    AdminClient::new(channel.clone()).max_decoding_message_size(ANSWER_BYTES_MAX),
                );
            }
            voters.push(FilesClient::new(channel));
        }
        let leader = leader.with_context(|| {
            format!(
                "this requires a leader, and there is none: {}",
                view.reason()
            )
        })?;
        Ok(Self {
            leader,
            voters,
            majority: view.voters / 2 + 1,
        })
    }
}

impl transfer::Cluster for Operator {
    fn submit(&self, body: command::Body) -> Result<outcome::Result, Error> {
        let command = Command {
            cid: Bytes::copy_from_slice(Uuid::now_v7().as_bytes()),
            body: Some(body),
            ..Command::default()
        };
        transfer::accepted(
            self.at_leader(async |mut leader| leader.submit_transfer(command.clone()).await)?,
        )
    }

    fn read(&self, request: transfer_request::Kind) -> Result<transfer_response::Kind, Error> {
        let request = TransferRequest {
            kind: Some(request),
        };
        let response =
            self.at_leader(async |mut leader| leader.read_transfer(request.clone()).await)?;
        response
            .kind
            .ok_or_else(|| Error::Cluster("the leader returned an empty response".to_owned()))
    }

    fn store_chunk(&self, file: u64, data: Bytes) -> Result<FileChunk, Error> {
        let (sha256, size) = (Sha256::digest(&data).to_vec(), data.len() as u32);
        let mut crc32 = crc32fast::Hasher::new();
        [&data[..], &sha256]
            .into_iter()
            .for_each(|part| crc32.update(part));
        let request = PutChunkRequest {
            file,
            sha256: sha256.clone(),
            data,
            crc32: Some(crc32.finalize()),
            ..PutChunkRequest::default()
        };
        let holders = self.persist(
            async |Connections {
                       voters, majority, ..
                   }| {
                // As tasks, so that the slower voters still get the chunk once a majority has it.
                let put = |mut voter: FilesClient<Channel>| {
                    let request = request.clone();
                    tokio::spawn(async move { voter.put_chunk(request).await })
                };
                let mut answers: FuturesUnordered<_> = voters.into_iter().map(put).collect();
                let (mut holders, mut failure) = (
                    Vec::new(),
                    Status::unavailable("too few voters have stored the file"),
                );
                while holders.len() < majority {
                    match answers.next().await {
                        Some(Ok(Ok(answer))) => holders.push(answer.into_inner().node),
                        Some(Ok(Err(status))) if status.code() == Code::ResourceExhausted => {
                            failure = status
                        }
                        Some(_) => {}
                        None => return Err(failure),
                    }
                }
                Ok(holders)
            },
        )?;
        Ok(FileChunk {
            sha256,
            size,
            holders,
        })
    }

    fn convert_picture(&self, kind: PictureKind, content: Bytes) -> Result<Option<Vec<u8>>, Error> {
        let purpose = match kind {
            PictureKind::Profile => Purpose::Profile,
            PictureKind::Emoji => Purpose::Emoji,
        };
        let converted = process::convert(purpose, &content).map_err(|error| {
            Error::Cluster(format!(
                "cannot start the process that converts images: {error}"
            ))
        })?;
        Ok(converted.map(|picture| picture.content))
    }

    fn read_chunk(&self, file: u64, sha256: &[u8]) -> Result<Bytes, Error> {
        let found = self.persist(
            async |Connections {
                       voters, majority, ..
                   }| {
                let mut lacking = 0;
                for mut voter in voters {
                    match voter
                        .get_chunk(GetChunkRequest {
                            file,
                            sha256: sha256.to_vec(),
                            report_deleted: false,
                        })
                        .await
                    {
                        Ok(answer) => return Ok(Some(answer.into_inner().data)),
                        Err(status) => lacking += usize::from(status.code() == Code::NotFound),
                    }
                }
                // A majority had the chunk, and shares a voter with every other majority.
                match lacking >= majority {
                    true => Ok(None),
                    false => Err(Status::unavailable(format!(
                        "a chunk of the file {file} is not available from any voter"
                    ))),
                }
            },
        )?;
        found.ok_or(Error::FileLost)
    }
}
