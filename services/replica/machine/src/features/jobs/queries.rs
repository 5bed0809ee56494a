//! Reads the job lease and the jobs' results for gateways and admins.
//! Tests: tests/suite/features/jobs.rs.

use proto::v1::{GetJobsResponse, Jobs};

use crate::features::later;
use crate::features::sessions::terms;
use crate::model::error::Error;
use crate::model::ids::from_sql;
use crate::permissions::{Read, reader_role};
use crate::shared::job_lease;
use crate::shared::reader::{Caller, Reader, View};

impl Reader {
    /// The lease and the status of all jobs. `None` if the user may not see them.
    pub fn jobs(&mut self, caller: Caller) -> Result<View<Option<GetJobsResponse>>, Error> {
        self.read(|connection| {
            if let Caller::User(user) = caller
                && reader_role(connection, user, Read::Jobs)?.is_none()
            {
                return Ok(None);
            }
            let next_ms = later::queries::next_due_ms(connection)?;
            Ok(Some(GetJobsResponse {
                jobs: Some(Jobs {
                    server_settings: Vec::new(),
                    ..job_lease::read(connection)?
                }),
                // 0 means "no reminder", so report a reminder for the time 0 as 1.
                next_reminder_ms: next_ms.map_or(0, |at_ms| from_sql(at_ms).max(1)),
                next_session_end_ms: terms::next_end_ms(connection)?,
            }))
        })
    }
}
