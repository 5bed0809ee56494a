//! Tells the owners about problems of the cluster. A gateway finds the problems.
//!
//! Must hold: each owner gets one message when a problem begins and one when it ends, however many gateways
//! report it.

use proto::v1::{ListOwnersResponse, OpenProblem, Owner, ReportProblem};

use crate::features::messages::commands::require_text;
use crate::limits::{PROBLEM_ID_BYTES_MAX, PROBLEM_SUMMARY_BYTES_MAX, PROBLEMS_MAX};
use crate::model::applied::Answer;
use crate::model::error::{CommandError, Error};
use crate::model::ids::{UserId, from_sql};
use crate::shared::authorization::require_gateway;
use crate::shared::context::Context;
use crate::shared::job_lease;
use crate::shared::reader::{Reader, View};
use crate::storage::sql::Sql as _;

/// Prefers the address with which an owner signs in.
const OWNERS: &str = "
    SELECT id, coalesce(account_addresses.address, mail_addresses.address, ''),
           coalesce(mail_addresses.language, account_addresses.language, '')
    FROM accounts INDEXED BY owners
    LEFT JOIN account_addresses ON account_addresses.user = id
    LEFT JOIN mail_addresses ON mail_addresses.user = id
    WHERE role = 1 AND deactivated_slot = 0";

impl Context<'_> {
    pub(crate) fn report_problem(
        &mut self,
        author: UserId,
        cid: &[u8],
        command: ReportProblem,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        require_text(&command.text)?;
        let ReportProblem {
            owner,
            id,
            summary,
            has_ended,
            text,
        } = command;
        let query = "SELECT 1 FROM accounts WHERE id = ?1 AND role = 1 AND deactivated_slot = 0";
        let is_owner = self.connection.exists(query, [UserId(owner)])?;
        let mut jobs = job_lease::read(self.connection)?;
        let known = jobs.problems.iter().position(|one| one.id == id);
        let fits = jobs.problems.len() < PROBLEMS_MAX
            && id.len() <= PROBLEM_ID_BYTES_MAX
            && summary.len() <= PROBLEM_SUMMARY_BYTES_MAX;
        let mut problem = match known {
            Some(at) => jobs.problems.remove(at),
            None if fits => OpenProblem {
                id,
                summary,
                owners: Vec::new(),
            },
            None => return Ok(Answer::done()),
        };
        match (has_ended, problem.owners.contains(&owner)) {
            (true, true) => problem.owners.retain(|other| *other != owner),
            (false, false) if is_owner => problem.owners.push(owner),
            _ => return Ok(Answer::done()),
        }
        if !problem.owners.is_empty() {
            jobs.problems.push(problem);
        }
        let answer = match is_owner {
            true => self.notify_by_bot(UserId(owner), cid, text, None)?,
            false => Answer::done(),
        };
        job_lease::write(self.connection, &jobs)?;
        Ok(answer)
    }
}

impl Reader {
    /// The active owners, and the problems that they know of.
    pub fn owners(&mut self) -> Result<View<ListOwnersResponse>, Error> {
        self.read(|connection| {
            let mut statement = connection.prepare_cached(OWNERS)?;
            let owners = statement.query_map([], |row| {
                Ok(Owner {
                    user: from_sql(row.get(0)?),
                    address: row.get(1)?,
                    language: row.get(2)?,
                })
            })?;
            Ok(ListOwnersResponse {
                owners: owners.collect::<Result<_, _>>()?,
                problems: job_lease::read(connection)?.problems,
            })
        })
    }
}
