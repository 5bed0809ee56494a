//! Reads a user's sidebar sections, for the API and for the personal data download.

use proto::v1::GetNotificationPreferencesRequest;

use frames::SidebarSection;
use frames::ids::UserId;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;

pub async fn of(replicas: &Replicas, user: UserId) -> Result<Vec<SidebarSection>, Error> {
    let request = GetNotificationPreferencesRequest { user: user.0 };
    let found = replicas.reads.query(request).await?.sections;
    Ok(found.into_iter().map(Into::into).collect())
}
