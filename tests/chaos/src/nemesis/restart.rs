//! After the faults: stops all processes and starts them again, as for maintenance.
//!
//! A replica checks its whole log and its state when it starts. So data that only a running replica
//! accepts shows here.

use anyhow::Result;

use super::Nemesis;
use crate::environment::Environment;
use crate::record::Violation;

impl<G: Environment> Nemesis<G> {
    /// The archiver records its progress in the log, which must come to rest for the final checks.
    pub async fn stop_archiver(&mut self) {
        if let Err(error) = self.environment.stop_archiver().await {
            self.done.violations.push(Violation {
                kind: "ended".to_owned(),
                words: format!("{error:#}"),
            });
        }
    }

    /// Expects a healthy cluster, and returns whether it has become healthy again. Otherwise there
    /// is a violation.
    pub async fn restart_everything(&mut self) -> Result<bool> {
        self.log
            .line("stopping  all processes, to start them again");
        // Membership is the first to stop and the last to start, so that it replaces no voter.
        let mut names = vec![self.environment.membership()];
        names.extend(self.environment.gateways());
        let replicas = self.environment.replicas();
        names.extend(replicas.into_iter().map(|endpoint| endpoint.name));
        if self.environment.restarts_automatically() {
            // One after the other, the first would be back before the last has stopped.
            self.environment.kill(&names).await?;
        } else {
            for name in &names {
                self.environment.stop(name).await?;
            }
        }
        for name in names.iter().rev() {
            self.environment.start(name).await?;
        }
        self.heal().await
    }
}
