//! Extends the Object Lock retention of objects that are written once and needed for ever.
//!
//! A bucket's default retention counts from an object's upload. With 30 days, last night's backup is
//! locked, but the older files that it shares with earlier backups are not.
//!
//! The target date advances in steps, and [`RETENTION_RECORD`] says which objects have reached it. So an
//! object costs one request per step, however often backups are made.

use std::io;

use bytes::Bytes;
use jiff::Timestamp;
use rusty_s3::Method;
use tokio::task::JoinSet;

use crate::error::element;
use crate::limits::{RETENTION_PARALLEL, RETENTION_STEP_DAYS_MAX};
use crate::request::{Proof, Request};
use crate::{Bucket, Error};

/// The object with the last target date, and the upload time of the newest object that has reached it.
pub const RETENTION_RECORD: &str = "retention.txt";
const DAY_SECONDS: i64 = 24 * 3600;

impl Bucket {
    /// Locks the needed objects in the subfolder `name` for at least as long as a new object. Returns a
    /// warning if it is unknown whether the bucket has a default retention.
    ///
    /// # Errors
    /// As [`Self::put`], and when `is_needed` fails.
    pub async fn extend_retention(
        &self,
        name: &str,
        mut is_needed: impl FnMut(&str) -> io::Result<bool>,
    ) -> Result<Option<String>, Error> {
        let request = Request::new(Method::Get, self.bucket.base_url().clone());
        let configuration = match self.call(&request.query("object-lock", "")).await {
            Ok(answer) => answer.xml(),
            Err(error) if error.is_temporary() => return Err(error),
            Err(error) if error.is_denied() => {
                return Ok(Some(format!(
                    "the credentials lack s3:GetBucketObjectLockConfiguration. If {} has Object \
                     Lock, it does not protect older files",
                    self.bucket.name()
                )));
            }
            // Servers without Object Lock answer with various errors.
            Err(Error::Refused { .. } | Error::Status(_)) => String::new(),
            Err(error) => return Err(error),
        };
        let Some((mode, until)) = target(&configuration, Timestamp::now()) else {
            return Ok(None);
        };
        let record = self.find(RETENTION_RECORD).await?.unwrap_or_default();
        let done_before: Option<Timestamp> = String::from_utf8_lossy(&record)
            .strip_prefix(&format!("{until} "))
            .and_then(|time| time.trim().parse().ok());

        let folder = self.subfolder(name);
        let (mut listing, mut newest, mut requests) =
            (folder.pages(""), done_before, JoinSet::new());
        while let Some(page) = listing.next_page().await? {
            for object in page {
                let is_done = object.modified.is_some() && object.modified < done_before;
                if is_done || !is_needed(&object.name)? {
                    continue;
                }
                newest = newest.max(object.modified);
                let (folder, mode) = (folder.clone(), mode.to_owned());
                requests.spawn(async move { folder.retain(&object.name, &mode, until).await });
                await_requests(&mut requests, RETENTION_PARALLEL).await?;
            }
        }
        await_requests(&mut requests, 1).await?;
        if let Some(newest) = newest.filter(|newest| Some(*newest) != done_before) {
            let record = Bytes::from(format!("{until} {newest}\n"));
            self.put(RETENTION_RECORD, record).await?;
        }
        Ok(None)
    }

    async fn retain(&self, name: &str, mode: &str, until: Timestamp) -> Result<(), Error> {
        let request = |method| self.request(method, name).query("retention", "");
        let body = format!(
            "<Retention xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"><Mode>{mode}</Mode>\
             <RetainUntilDate>{until}</RetainUntilDate></Retention>"
        );
        let put = request(Method::Put).content(body.into()).await?;
        let Err(error) = self.call(&put.expecting(Proof::None)).await else {
            return Ok(());
        };
        // The storage refuses to shorten a retention, for example after the default was lowered.
        let current = self.call(&request(Method::Get)).await.ok();
        let current = current.and_then(|answer| {
            let date = element(&answer.xml(), "RetainUntilDate")?.parse::<Timestamp>();
            date.ok()
        });
        (current >= Some(until)).then_some(()).ok_or(error)
    }
}

/// Waits until fewer than `count` requests are running.
async fn await_requests(
    requests: &mut JoinSet<Result<(), Error>>,
    count: usize,
) -> Result<(), Error> {
    while requests.len() >= count
        && let Some(finished) = requests.join_next().await
    {
        finished.map_err(io::Error::other)??;
    }
    Ok(())
}

/// The mode of the default retention, and the end of the retention of an object that is written at the
/// end of the current step.
fn target(configuration: &str, now: Timestamp) -> Option<(&str, Timestamp)> {
    let (_, default) = configuration.split_once("<DefaultRetention>")?;
    let number = |name| element(default, name)?.parse::<u16>().ok().map(i64::from);
    let days = number("Days").unwrap_or(0) + number("Years").unwrap_or(0) * 366;
    let step = days.min(RETENTION_STEP_DAYS_MAX) * DAY_SECONDS;
    let until = (now.as_second().checked_div(step)? + 1) * step + days * DAY_SECONDS;
    Some((
        element(default, "Mode")?,
        Timestamp::from_second(until).ok()?,
    ))
}

#[cfg(test)]
mod tests {
    use super::{DAY_SECONDS, Timestamp, target};

    fn day(period: &str, today: i64) -> Option<i64> {
        let xml = format!("<DefaultRetention><Mode>COMPLIANCE</Mode>{period}</DefaultRetention>");
        let now = Timestamp::from_second(today * DAY_SECONDS).unwrap();
        target(&xml, now).map(|(_, until)| until.as_second() / DAY_SECONDS)
    }

    #[test]
    fn the_target_covers_a_new_object_and_changes_once_per_step() {
        let week = [70, 76, 77].map(|today| day("<Days>7</Days>", today));
        assert_eq!(week, [Some(84), Some(84), Some(91)]);
        assert_eq!(day("<Years>1</Years>", 70), Some(90 + 366));
        assert_eq!(day("", 70), None);
    }
}
