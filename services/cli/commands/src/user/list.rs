//! `chatterbox user list`: the accounts of people and their ways to sign in, as a table or as JSON.

use clap::Args;
use cluster_client::args::ClusterArgs;
use cluster_client::leader;
use cluster_client::terminal::table;
use proto::v1::{ListUsersRequest, ListUsersResponse, Role, SignInSummary};
use serde_json::{Value, json};

use super::errors::explain;

#[derive(Debug, Args)]
pub(crate) struct UserListArgs {
    /// Print JSON.
    #[arg(long)]
    pub(crate) json: bool,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

pub(super) async fn run(args: &UserListArgs) -> anyhow::Result<String> {
    let mut leader = leader::connect(&args.cluster).await?;
    let mut all = ListUsersResponse::default();
    loop {
        let after = all.people.last().map_or(0, |person| person.user);
        let page = leader.list_users(ListUsersRequest { after }).await;
        let page = page.map_err(explain)?.into_inner();
        if page.people.is_empty() {
            break;
        }
        all.people.extend(page.people);
        all.providers.extend(page.providers);
    }
    Ok(match args.json {
        true => to_json(&all).to_string(),
        false => format_table(&all),
    })
}

fn role(person: &SignInSummary) -> String {
    let role = Role::try_from(person.role).unwrap_or_default();
    role.as_str_name()
        .trim_start_matches("ROLE_")
        .to_lowercase()
}

fn providers<'a>(all: &'a ListUsersResponse, person: &SignInSummary) -> Vec<&'a str> {
    let names = person
        .providers
        .iter()
        .filter_map(|id| all.providers.get(id));
    names.map(String::as_str).collect()
}

fn format_table(all: &ListUsersResponse) -> String {
    let yes_or_no = |is_so: bool| if is_so { "yes" } else { "no" }.to_owned();
    let or_dash = |text: String| {
        if text.is_empty() {
            "-".to_owned()
        } else {
            text
        }
    };
    let row = |person: &SignInSummary| {
        vec![
            person.user.to_string(),
            person.name.clone(),
            role(person),
            yes_or_no(person.active),
            yes_or_no(person.has_password),
            yes_or_no(person.has_second_factor),
            or_dash(providers(all, person).join(", ")),
            or_dash(person.address.clone()),
        ]
    };
    let header = [
        "ID",
        "NAME",
        "ROLE",
        "ACTIVE",
        "PASSWORD",
        "SECOND FACTOR",
        "PROVIDERS",
        "EMAIL",
    ];
    let rows: Vec<Vec<String>> = all.people.iter().map(row).collect();
    table(&header, &rows, &[0])
}

fn to_json(all: &ListUsersResponse) -> Value {
    let each = all.people.iter().map(|person| {
        json!({
            "id": person.user,
            "name": person.name,
            "role": role(person),
            "active": person.active,
            "has_password": person.has_password,
            "has_second_factor": person.has_second_factor,
            "providers": providers(all, person),
            "email": Some(&person.address).filter(|address| !address.is_empty()),
        })
    });
    json!({"users": each.collect::<Vec<_>>()})
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shows_how_each_person_signs_in() {
        let ann = SignInSummary {
            is_rejected: false,
            user: 1,
            name: "Ann".to_owned(),
            role: Role::Owner.into(),
            active: true,
            has_password: true,
            has_second_factor: true,
            address: "ann@example.org".to_owned(),
            providers: vec![2],
        };
        let bob = SignInSummary {
            user: 12,
            name: "Bob".to_owned(),
            role: Role::Guest.into(),
            ..SignInSummary::default()
        };
        let all = ListUsersResponse {
            people: vec![ann, bob],
            providers: [(2, "Staff".to_owned())].into(),
        };
        let expected = "\
ID  NAME  ROLE   ACTIVE  PASSWORD  SECOND FACTOR  PROVIDERS  EMAIL
 1  Ann   owner  yes     yes       yes            Staff      ann@example.org
12  Bob   guest  no      no        no             -          -";
        assert_eq!(format_table(&all), expected);
        let users = &to_json(&all)["users"];
        assert_eq!(users[0]["providers"], json!(["Staff"]));
        assert_eq!(users[1]["email"], Value::Null);
    }
}
