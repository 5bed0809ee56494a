//! Generates the Rust side of the wire contract. `protox` compiles the .proto files in pure
//! Rust, so that a machine with nothing but Rust can build.

use std::error::Error;
use std::path::PathBuf;

const FOLDER: &str = "chatterbox/v1";

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo:rerun-if-changed={FOLDER}");
    let mut files = std::fs::read_dir(FOLDER)?
        .map(|entry| entry.map(|entry| entry.path()))
        .collect::<Result<Vec<_>, _>>()?;
    files.retain(|file| file.extension().is_some_and(|ending| ending == "proto"));
    // The order of a directory differs between file systems, and the build must not.
    files.sort();
    let descriptors = protox::compile(files, ["."])?;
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
