//! The protocol of a direct connection between replicas: both sides send [`PREFACE`], and then
//! protobuf messages, each after its length. `peer.proto` says which.

use std::io;
use std::marker::PhantomData;

use bytes::BytesMut;
use futures_util::{SinkExt as _, Stream, StreamExt as _};
use prost::Message;
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, WriteHalf};
use tokio_util::codec::{Encoder, FramedRead, FramedWrite, LengthDelimitedCodec};

use crate::limits::PEER_FRAME_BYTES_MAX;

/// Its first byte differs from that of HTTP/2, which begins with "PRI".
pub(crate) const PREFACE: &[u8; 18] = b"chatterbox-peer/1\n";

/// Sends the preface, and returns whether the other side has sent it too.
pub(crate) async fn greet(connection: &mut (impl AsyncRead + AsyncWrite + Unpin)) -> bool {
    let greeted = async {
        connection.write_all(PREFACE).await?;
        connection.flush().await?;
        // Byte by byte, because another protocol may answer with fewer bytes and then wait.
        for expected in PREFACE {
            if connection.read_u8().await? != *expected {
                return Ok(false);
            }
        }
        io::Result::Ok(true)
    };
    greeted.await.unwrap_or(false)
}

/// The messages that arrive on a greeted connection, and the way to send on it.
pub(crate) fn split<C, In, Out>(
    connection: C,
) -> (impl Stream<Item = io::Result<In>> + Unpin, Writer<C, Out>)
where
    C: AsyncRead + AsyncWrite,
    In: Message + Default,
{
    let codec = LengthDelimitedCodec::builder()
        .max_frame_length(PEER_FRAME_BYTES_MAX)
        .new_codec();
    let (read, write) = tokio::io::split(connection);
    let decode = |bytes: io::Result<BytesMut>| Ok(In::decode(bytes?.freeze())?);
    let messages = FramedRead::new(read, codec).map(decode);
    let writer = Writer(FramedWrite::new(write, Protobuf(PhantomData)));
    (messages, writer)
}

/// The sending half of a connection.
#[derive(Debug)]
pub(crate) struct Writer<C, Out>(FramedWrite<WriteHalf<C>, Protobuf<Out>>);

impl<C: AsyncWrite, Out: Message> Writer<C, Out> {
    /// Sends the messages in one write.
    pub(crate) async fn send(&mut self, messages: impl IntoIterator<Item = Out>) -> io::Result<()> {
        for message in messages {
            self.0.feed(message).await?;
        }
        self.0.flush().await
    }
}

/// Writes what [`LengthDelimitedCodec`] reads, without a copy of the message in between.
#[derive(Debug)]
struct Protobuf<Out>(PhantomData<Out>);

impl<Out: Message> Encoder<Out> for Protobuf<Out> {
    type Error = io::Error;

    fn encode(&mut self, message: Out, buffer: &mut BytesMut) -> io::Result<()> {
        let length = message.encoded_len();
        let prefix = u32::try_from(length).map_err(io::Error::other)?;
        buffer.reserve(size_of::<u32>() + length);
        buffer.extend_from_slice(&prefix.to_be_bytes());
        Ok(message.encode(buffer)?)
    }
}

#[cfg(test)]
mod tests {
    use proto::v1::PeerReply;
    use tokio::io::duplex;

    use super::*;

    #[tokio::test]
    async fn carries_empty_and_large_messages_in_order() {
        let (mut near, mut far) = duplex(64);
        assert_eq!(
            tokio::join!(greet(&mut near), greet(&mut far)),
            (true, true)
        );
        let (_, mut writer) = split::<_, PeerReply, PeerReply>(near);
        let (messages, _) = split::<_, PeerReply, PeerReply>(far);
        let large = PeerReply {
            rival: "x".repeat(100_000),
            ..PeerReply::default()
        };
        let sent = [PeerReply::default(), large, PeerReply::default()];
        let received = messages.take(3).map(|message| message.expect("valid"));
        let (written, received) =
            tokio::join!(writer.send(sent.clone()), received.collect::<Vec<_>>());
        written.expect("sent");
        assert_eq!(received, sent);
    }

    #[tokio::test]
    async fn recognises_another_protocol_by_its_first_byte() {
        let (mut near, mut far) = duplex(64);
        far.write_all(&[0]).await.expect("sent");
        assert!(!greet(&mut near).await);
    }

    #[tokio::test]
    async fn refuses_an_oversized_frame_before_it_arrives_and_one_that_is_no_protobuf() {
        for bytes in [&[0xff, 0xff, 0xff, 0xff][..], &[0, 0, 0, 1, 0xff]] {
            let (near, mut far) = duplex(64);
            let (mut messages, _) = split::<_, PeerReply, PeerReply>(near);
            far.write_all(bytes).await.expect("sent");
            let error = messages.next().await.expect("an item").expect_err("bad");
            assert_eq!(error.kind(), io::ErrorKind::InvalidData);
        }
    }
}
