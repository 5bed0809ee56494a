//! Tells the retry of a message from a different message under the same cid.

use proto::Reason;
use proto::v1::{File, PostMessage, Refusal, RefusalCode, outcome};

use crate::model::error::{CommandError, StorageError};
use crate::model::ids::UserId;
use crate::model::rules::Rule;
use crate::shared::context::Context;
use crate::storage::dedupe::FirstAnswer;

impl Context<'_> {
    /// The answer to a message whose cid has one already. A conflict is not stored, so a later retry of
    /// the first message still succeeds.
    pub(crate) fn answer_again(
        &self,
        author: UserId,
        post: &PostMessage,
        first: FirstAnswer,
    ) -> Result<outcome::Result, StorageError> {
        let (outcome::Result::MessagePosted(posted), Some(message)) =
            (&first.result, &first.message)
        else {
            return Ok(first.result);
        };
        let is_retry = !self.rules.has(Rule::CID_CONFLICTS)
            || posted.room == post.room
                && (message.deleted
                    || message.body == post.body
                        && message.reply_to == post.reply_to
                        && self.are_same_files(author, &message.files, &post.files)?);
        Ok(match is_retry {
            true => first.result,
            false => outcome::Result::Refusal(Refusal {
                code: RefusalCode::BadRequest.into(),
                reason: Reason::CID_REUSED.as_str().to_owned(),
                message: "cid: already used for a different message".to_owned(),
                ..Refusal::default()
            }),
        })
    }

    /// After a reload, the web app may upload a waiting message's files again, which gives them new ids.
    fn are_same_files(
        &self,
        author: UserId,
        sent: &[File],
        ids: &[u64],
    ) -> Result<bool, StorageError> {
        for (sent, id) in sent.iter().zip(ids).filter(|(sent, id)| sent.file != **id) {
            match self.files_to_send(author, &[*id]) {
                Ok(found) if found[0].name == sent.name && found[0].size == sent.size => {}
                Ok(_) | Err(CommandError::Refused(_)) => return Ok(false),
                Err(CommandError::Storage(error)) => return Err(error),
            }
        }
        Ok(sent.len() == ids.len())
    }
}
