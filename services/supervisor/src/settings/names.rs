//! The names of the settings in `set` and `settings`, such as `smtp_url`, `replica.metrics` and `archive_to`.

use anyhow::bail;
use cluster_client::local::kind::Kind;
use cluster_client::local::settings::{OF_BACKUPS, scope};

/// The settings of automatic HTTPS, which have no variables.
pub(super) const OF_HTTPS: [&str; 4] = ["domain", "acme_email", "acme_directory", "acme_ca"];

/// The variables that the crate `bucket` reads.
const OF_S3: &str = "AWS_ACCESS_KEY_ID AWS_CONFIG_FILE AWS_CONTAINER_AUTHORIZATION_TOKEN
    AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE AWS_CONTAINER_CREDENTIALS_FULL_URI
    AWS_CONTAINER_CREDENTIALS_RELATIVE_URI AWS_CONTAINER_SERVICE_ENDPOINT AWS_DEFAULT_REGION
    AWS_EC2_METADATA_DISABLED AWS_EC2_METADATA_SERVICE_ENDPOINT AWS_ENDPOINT_URL AWS_ENDPOINT_URL_S3
    AWS_ENDPOINT_URL_STS AWS_PROFILE AWS_REGION AWS_ROLE_ARN AWS_ROLE_SESSION_NAME
    AWS_S3_ADDRESSING_STYLE AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN AWS_SHARED_CREDENTIALS_FILE
    AWS_WEB_IDENTITY_TOKEN_FILE";

/// The variables of this process that configure S3 for Chatterbox.
pub fn s3_variables() -> impl Iterator<Item = (String, String)> {
    let is_known = |(name, _): &(String, String)| OF_S3.split_whitespace().any(|one| one == name);
    cluster_client::local::settings::variables()
        .into_iter()
        .filter(is_known)
}

/// Whether the value of a variable that belongs to no service may be shown.
pub(super) fn is_public(variable: &str, value: &str) -> bool {
    let is_known =
        !variable.starts_with("AWS_") || OF_S3.split_whitespace().any(|one| one == variable);
    let has_password = value.contains("://") && value.contains('@');
    is_known && !has_password && !variable.contains("SECRET") && !variable.ends_with("_TOKEN")
}

/// The long name of a variable's setting.
pub(super) fn long(variable: &str) -> String {
    let of_service = |kind: Kind| {
        Some(format!(
            "{}.{}",
            kind.program(),
            variable.strip_prefix(kind.prefix())?
        ))
    };
    let name = Kind::SERVICES.into_iter().find_map(of_service);
    name.unwrap_or_else(|| variable.trim_start_matches("CHATTERBOX_").to_owned())
        .to_lowercase()
}

/// The variable that an operator means. `known`: those of the services.
pub(super) fn resolve(typed: &str, known: &[String]) -> anyhow::Result<String> {
    let name = typed.trim().to_lowercase().replace('-', "_");
    if OF_HTTPS.contains(&name.as_str()) {
        return Ok(name);
    }
    let files = Kind::SERVICES.map(|kind| format!("{}CONFIG", kind.prefix()));
    let all: Vec<&str> = known
        .iter()
        .chain(&files)
        .map(String::as_str)
        .chain(OF_BACKUPS)
        .chain(OF_S3.split_whitespace())
        .collect();
    let short = |variable: &str| {
        long(variable)
            .rsplit('.')
            .next()
            .unwrap_or_default()
            .to_owned()
    };
    let is_meant = |variable: &&str| {
        [variable.to_lowercase(), long(variable), short(variable)].contains(&name)
    };
    let meant: Vec<&str> = all.iter().copied().filter(is_meant).collect();
    match meant[..] {
        [] => {
            let shorts: Vec<String> = all.iter().map(|one| short(one)).collect();
            let candidates = shorts.iter().map(String::as_str).chain(OF_HTTPS);
            match ops::config::nearest(name.rsplit('.').next().unwrap_or_default(), candidates) {
                Some(near) => bail!("unknown setting `{typed}`; did you mean `{near}`?"),
                None => bail!("unknown setting; `chatterbox settings` lists all"),
            }
        }
        [first, ..] if scope(first).is_none() => {
            bail!(
                "the supervisor chooses `{typed}`: see `chatterbox up --help` for ports, addresses and names"
            )
        }
        [variable] => Ok(variable.to_owned()),
        _ => {
            let names: Vec<String> = meant.into_iter().map(long).collect();
            bail!(
                "several services have the setting `{typed}`: use {}",
                names.join(" or ")
            )
        }
    }
}

#[cfg(test)]
mod tests {
    use super::resolve;

    #[test]
    fn accepts_short_long_and_variable_names() {
        let known = [
            "GATEWAY_SMTP_URL",
            "GATEWAY_METRICS",
            "REPLICA_METRICS",
            "GATEWAY_LISTEN",
        ];
        let known = known.map(|name| format!("CHATTERBOX_{name}"));
        let resolved = |name: &str| resolve(name, &known).unwrap_or_else(|error| error.to_string());
        for name in [
            "smtp_url",
            "SMTP-URL",
            "gateway.smtp_url",
            "CHATTERBOX_GATEWAY_SMTP_URL",
        ] {
            assert_eq!(resolved(name), known[0]);
        }
        for (name, expected) in [
            ("archive_to", "CHATTERBOX_ARCHIVE_TO"),
            ("aws_region", "AWS_REGION"),
            ("aws_regoin", "did you mean `aws_region`"),
            ("metrics", "use gateway.metrics or replica.metrics"),
            ("listen", "the supervisor chooses"),
            ("smtp_uri", "did you mean `smtp_url`"),
        ] {
            assert!(resolved(name).contains(expected), "{}", resolved(name));
        }
    }
}
