//! Team settings that several features read.

use proto::v1::GetSettingsRequest;

use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;

/// The name of the team as Slack and Mattermost write it in addresses: `harbour-crew`.
pub async fn team_domain(replicas: &Replicas) -> Result<String, Error> {
    let settings = replicas.reads.query(GetSettingsRequest::default()).await?;
    Ok(domain(&settings.team))
}

pub fn domain(team: &str) -> String {
    let team = team.to_lowercase();
    let words = team.split(|c: char| !c.is_alphanumeric());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    match words.is_empty() {
        true => "chatterbox".to_owned(),
        false => words.join("-"),
    }
}

/// Whether an admin has enabled link previews.
pub async fn has_link_previews(replicas: &Replicas) -> Result<bool, Error> {
    let found = replicas.reads.query(GetSettingsRequest::default()).await?;
    Ok(found.settings.is_some_and(|all| all.link_previews))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_teams_as_domains() {
        for (team, expected) in [
            ("Harbour Crew", "harbour-crew"),
            (" Zoë & Co. ", "zoë-co"),
            ("", "chatterbox"),
            ("🚢", "chatterbox"),
        ] {
            assert_eq!(domain(team), expected);
        }
    }
}
