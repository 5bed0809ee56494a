//! Generates the Rust side of the wire contract. `protox` compiles the .proto files in pure
//! Rust, so that a machine with nothing but Rust can build.

use std::error::Error;
use std::path::PathBuf;

const FILES: &[&str] = &[
    "chatterbox/v1/threads.proto",
    "chatterbox/v1/jobs.proto",
    "chatterbox/v1/teams.proto",
    "chatterbox/v1/room_controls.proto",
    "chatterbox/v1/pictures.proto",
    "chatterbox/v1/huddles.proto",
    "chatterbox/v1/polls.proto",
    "chatterbox/v1/sign_in.proto",
    "chatterbox/v1/import.proto",
    "chatterbox/v1/bots.proto",
    "chatterbox/v1/views.proto",
    "chatterbox/v1/command.proto",
    "chatterbox/v1/transfer.proto",
    "chatterbox/v1/bot_reads.proto",
    "chatterbox/v1/later.proto",
    "chatterbox/v1/later_lists.proto",
    "chatterbox/v1/files.proto",
    "chatterbox/v1/trace.proto",
    "chatterbox/v1/snapshot.proto",
    "chatterbox/v1/client.proto",
    "chatterbox/v1/relay.proto",
    "chatterbox/v1/peer.proto",
    "chatterbox/v1/membership.proto",
    "chatterbox/v1/admin.proto",
    "chatterbox/v1/servers.proto",
    "chatterbox/v1/demo.proto",
    "chatterbox/v1/failpoints.proto",
];

fn main() -> Result<(), Box<dyn Error>> {
    for file in FILES {
        println!("cargo:rerun-if-changed={file}");
    }
    let descriptors = protox::compile(FILES, ["."])?;
    let out = PathBuf::from(std::env::var("OUT_DIR")?);
    std::fs::write(
        out.join("descriptor.bin"),
        prost::Message::encode_to_vec(&descriptors),
    )?;
    tonic_prost_build::configure()
        .bytes("chatterbox.v1.Entry.payload")
        .bytes("chatterbox.v1.Command.cid")
        .bytes("chatterbox.v1.SnapshotChunk.data")
        .bytes("chatterbox.v1.PutChunkRequest.data")
        .bytes("chatterbox.v1.GetChunkResponse.data")
        // Few messages are polls, so the others should not pay for their size.
        .boxed(".chatterbox.v1.PostMessage.poll")
        .boxed(".chatterbox.v1.MessageEvent.poll")
        .boxed(".chatterbox.v1.MessageState.poll")
        .compile_fds(descriptors)?;
    Ok(())
}
