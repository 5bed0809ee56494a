//! The chat as a ZIP in Mattermost's bulk format. Its `props` have what that format has no field for.

use std::collections::HashMap;
use std::io::{self, Write};

use content::{commonmark, tones};
use frames::TransferCounts;
use proto::limits::PERSON_NAME_CHARS_MAX;
use proto::v1::record_transfer::Kind;
use proto::v1::{ExportedMessage, Outline, OutlinePerson, OutlineRoom, Role, RoomKind};
use serde::Serialize;
use serde_json::{Value, json};

use super::packer::Packer;
use super::{GENERATOR, NO_ADDRESS, messages, slugs, time};
use crate::limits::THREAD_LINE_BYTES_MAX;
use crate::source::mentions::replace_after;
use crate::{Cluster, Error, cluster, outline};

/// Mattermost refuses these as names of people.
const RESERVED: [&str; 5] = ["all", "channel", "here", "matterbot", "system"];

/// Mattermost stops its import at a longer post.
const POST_CHARS_MAX: usize = 16_383;

#[derive(Debug, Default, Serialize)]
pub struct Exported {
    #[serde(flatten)]
    pub counts: TransferCounts,
    /// How many of `counts.files` have a name but no content.
    pub missing_files: u64,
    /// The paths in the archive of the files whose content the cluster has lost.
    pub lost_files: Vec<String>,
    pub manifest_sha256: String,
}

/// An export whose instant is fixed, and whose caller has the right to it.
pub struct Team {
    outline: Outline,
    kind: Kind,
    team: String,
    usernames: HashMap<u64, String>,
    /// The id of each account, by its name in lower case.
    by_name: HashMap<String, u64>,
    channels: HashMap<u64, String>,
    /// The paths of the files in the archive, by their ids.
    paths: HashMap<u64, String>,
}

impl Team {
    pub fn begin(cluster: &dyn Cluster, with_private: bool) -> Result<Self, Error> {
        let kind = if with_private {
            Kind::ExportAll
        } else {
            Kind::ExportPublic
        };
        cluster::record(cluster, kind, "")?;
        let mut outline = outline(cluster, "")?;
        outline
            .rooms
            .retain(|room| with_private || room.kind() == RoomKind::Public);
        let usernames = slugs::unique(
            outline
                .people
                .iter()
                .map(|one| (one.user, one.name.as_str())),
            &RESERVED,
        );
        let named = outline
            .rooms
            .iter()
            .filter(|room| room.kind() != RoomKind::Direct);
        let mut channels = slugs::unique(named.map(|room| (room.room, room.name.as_str())), &[]);
        for room in outline
            .rooms
            .iter()
            .filter(|room| room.kind() == RoomKind::Direct)
        {
            let mut names: Vec<&str> = room
                .members
                .iter()
                .filter_map(|id| usernames.get(id))
                .map(String::as_str)
                .collect();
            names.sort_unstable();
            channels.insert(
                room.room,
                format!("direct/{}", slugs::slug(&names.join("-"))),
            );
        }
        outline.people.sort_by_key(|one| &usernames[&one.user]);
        outline.rooms.sort_by_key(|room| &channels[&room.room]);
        let by_name = outline
            .people
            .iter()
            .map(|one| (one.name.to_lowercase(), one.user))
            .collect();
        let team = slugs::slug(team_name(&outline));
        Ok(Self {
            outline,
            kind,
            team,
            usernames,
            by_name,
            channels,
            paths: HashMap::new(),
        })
    }

    pub fn write(mut self, cluster: &dyn Cluster, out: &mut dyn Write) -> Result<Exported, Error> {
        let mut summary = Exported::default();
        summary.counts.people = self.outline.people.len() as u64;
        summary.counts.rooms = self.outline.rooms.len() as u64;
        summary.manifest_sha256 =
            Packer::new(cluster, &self.outline, out).pack(self.kind, |packer| {
                // A ZIP has one entry after the other, and the lines name the files.
                self.paths = self.write_files(cluster, packer)?;
                summary.lost_files = std::mem::take(&mut packer.lost);
                packer.text("import.jsonl", |out| {
                    self.write_lines(cluster, out, &mut summary)
                })
            })?;
        Ok(summary)
    }

    fn write_files(
        &self,
        cluster: &dyn Cluster,
        packer: &mut Packer<'_>,
    ) -> Result<HashMap<u64, String>, Error> {
        let mut paths = HashMap::new();
        let mut store = |folder: String, file: u64| -> Result<(), Error> {
            let path = packer.file(&format!("data/{folder}"), file)?;
            paths.extend(path.map(|path| (file, path["data/".len()..].to_owned())));
            Ok(())
        };
        for emoji in &self.outline.emoji {
            store(format!("emoji/{}", emoji.name), emoji.file)?;
        }
        for person in self
            .outline
            .people
            .iter()
            .filter(|person| picture(person) != 0)
        {
            store(
                format!("people/{}", self.username(person.user)),
                picture(person),
            )?;
        }
        for room in &self.outline.rooms {
            messages::each(cluster, messages::with_files(room), |message| {
                let folder = || format!("files/{}/{}", self.channels[&room.room], message.at_ms);
                message
                    .files
                    .iter()
                    .try_for_each(|file| store(folder(), file.file))
            })?;
        }
        Ok(paths)
    }

    /// Mattermost needs the kinds of lines in this order.
    fn write_lines(
        &self,
        cluster: &dyn Cluster,
        out: &mut dyn Write,
        summary: &mut Exported,
    ) -> Result<(), Error> {
        let info = json!({"generator": GENERATOR, "version": env!("CARGO_PKG_VERSION"), "created": time(self.outline.at_ms)});
        writeln!(
            out,
            "{}",
            json!({"type": "version", "version": 1, "info": info})
        )?;
        for emoji in &self.outline.emoji {
            if let Some(path) = self.paths.get(&emoji.file) {
                line(out, "emoji", &json!({"name": emoji.name, "image": path}))?;
            }
        }
        line(
            out,
            "team",
            &json!({"name": self.team, "display_name": team_name(&self.outline), "type": "I", "allow_open_invite": false}),
        )?;
        let (direct, named): (Vec<_>, Vec<_>) = self
            .outline
            .rooms
            .iter()
            .partition(|room| room.kind() == RoomKind::Direct);
        let mut memberships: HashMap<u64, Vec<&str>> = HashMap::new();
        for room in &named {
            let name = self.channels[&room.room].as_str();
            let kind = if room.kind() == RoomKind::Public {
                "O"
            } else {
                "P"
            };
            let mut channel = json!({"team": self.team, "name": name, "display_name": room.name, "type": kind, "header": room.topic});
            if room.archived {
                channel["deleted_at"] = UNKNOWN_TIME.into();
            }
            line(out, "channel", &channel)?;
            room.members
                .iter()
                .for_each(|member| memberships.entry(*member).or_default().push(name));
        }
        let (bots, users): (Vec<_>, Vec<_>) = self
            .outline
            .people
            .iter()
            .partition(|one| one.role() == Role::Bot);
        for user in &users {
            line(
                out,
                "user",
                &self.user(user, memberships.get(&user.user).map_or(&[], Vec::as_slice)),
            )?;
        }
        let owner = users
            .iter()
            .min_by_key(|one| (!one.active, one.role))
            .map_or("", |one| self.username(one.user));
        for bot in bots {
            line(
                out,
                "bot",
                &self.account(bot, json!({"owner": owner, "display_name": bot.name})),
            )?;
        }
        for room in named {
            self.write_posts(
                cluster,
                out,
                room,
                "post",
                &json!({"team": self.team, "channel": self.channels[&room.room]}),
                summary,
            )?;
        }
        let members = |room: &OutlineRoom| {
            let mut names: Vec<_> = room.members.iter().map(|id| self.username(*id)).collect();
            names.sort_unstable();
            // Mattermost lists the user twice for notes to oneself.
            if let [only] = names[..] {
                names.push(only);
            }
            names
        };
        for room in &direct {
            line(out, "direct_channel", &json!({"members": members(room)}))?;
        }
        direct.into_iter().try_for_each(|room| {
            self.write_posts(
                cluster,
                out,
                room,
                "direct_post",
                &json!({"channel_members": members(room)}),
                summary,
            )
        })
    }

    fn user(&self, person: &OutlinePerson, rooms: &[&str]) -> Value {
        let (roles, rank) = match person.role() {
            Role::Owner | Role::Admin => ("system_admin system_user", "user"),
            Role::Guest => ("system_guest", "guest"),
            _ => ("system_user", "user"),
        };
        let channels: Vec<Value> = rooms
            .iter()
            .map(|name| json!({"name": name, "roles": format!("channel_{rank}")}))
            .collect();
        // Some versions of Mattermost take a member of a team without channels for a guest, and stop.
        let teams = (!rooms.is_empty() || rank == "guest").then(
            || json!([{"name": self.team, "roles": format!("team_{rank}"), "channels": channels}]),
        );
        self.account(person, json!({
            "email": if person.address.is_empty() { format!("{}{NO_ADDRESS}", self.username(person.user)) } else { person.address.clone() },
            "nickname": person.name,
            "position": person.details.as_ref().map_or("", |details| &details.title),
            "roles": roles,
            "teams": teams,
        }))
    }

    /// Adds what people and bots have in common.
    fn account(&self, person: &OutlinePerson, mut fields: Value) -> Value {
        fields["username"] = self.username(person.user).into();
        fields["delete_at"] = if person.active { 0 } else { UNKNOWN_TIME }.into();
        if let Some(path) = self.paths.get(&picture(person)) {
            fields["profile_image"] = path.as_str().into();
        }
        fields
    }

    /// A deleted message with replies stays as an empty one, so that its thread holds together.
    fn write_posts(
        &self,
        cluster: &dyn Cluster,
        out: &mut dyn Write,
        room: &OutlineRoom,
        kind: &str,
        place: &Value,
        summary: &mut Exported,
    ) -> Result<(), Error> {
        messages::each(cluster, messages::threads(room), |root| {
            let mut post = self.post(&root, summary);
            place
                .as_object()
                .into_iter()
                .flatten()
                .for_each(|(name, value)| post[name] = value.clone());
            let (mut replies, mut bytes, before) =
                (cut_long_text(&mut post), 0, summary.counts.replies);
            messages::each_reply(cluster, room, &root, |reply| {
                if bytes > THREAD_LINE_BYTES_MAX {
                    // Mattermost knows a post again by its time and text, and adds the replies.
                    (post["replies"], bytes) = (std::mem::take(&mut replies).into(), 0);
                    line(out, kind, &post)?;
                    post["props"]["continued"] = true.into();
                }
                let mut reply = self.post(&reply, summary);
                let rest = cut_long_text(&mut reply);
                summary.counts.replies += 1;
                for part in [reply].into_iter().chain(rest) {
                    bytes += part.to_string().len();
                    replies.push(part);
                }
                Ok(())
            })?;
            if root.deleted && summary.counts.replies == before {
                summary.counts.messages -= 1;
                return Ok(());
            }
            post["replies"] = replies.into();
            Ok(line(out, kind, &post)?)
        })
    }

    fn post(&self, message: &ExportedMessage, summary: &mut Exported) -> Value {
        let (mut attachments, mut missing) = (Vec::new(), Vec::new());
        let mut props = json!({});
        for file in &message.files {
            match self.paths.get(&file.file) {
                Some(path) => {
                    if path.rsplit('/').next() != Some(&file.name) {
                        props["file_names"][path] = file.name.as_str().into();
                    }
                    attachments.push(json!({"path": path}));
                }
                None => missing.push(json!({"name": file.name})),
            }
        }
        missing.extend(
            message
                .missing_files
                .iter()
                .map(|file| json!({"name": file.name, "reason": file.reason().as_str_name()})),
        );
        summary.counts.messages += 1;
        summary.counts.reactions += message.reactions.len() as u64;
        summary.counts.files += (attachments.len() + missing.len()) as u64;
        summary.missing_files += missing.len() as u64;
        if !missing.is_empty() {
            props["missing_files"] = missing.into();
        }
        if !message.shown_name.is_empty() {
            (props["override_username"], props["from_webhook"]) =
                (message.shown_name.as_str().into(), "true".into());
        }
        if message.also_in_room {
            props["also_in_room"] = true.into();
        }
        let reactions = message.reactions.iter().map(|one| {
            json!({"user": self.username(one.user), "emoji_name": tones::mattermost_name(&one.emoji), "create_at": one.at_ms.max(message.at_ms)})
        });
        let body = commonmark::without_local_links(&message.body.replace('\0', ""));
        let ours = self.with_usernames(&body);
        let theirs = commonmark::from_markdown(&ours);
        // Our own import takes this text, with its marks and in one piece.
        if theirs != ours || theirs.chars().nth(POST_CHARS_MAX).is_some() {
            props["whole_message"] = ours.into();
        }
        json!({
            "user": self.username(message.author),
            "message": theirs,
            "create_at": message.at_ms,
            "edit_at": message.edited_ms,
            "is_pinned": message.pinned,
            "props": props,
            "attachments": attachments,
            "reactions": reactions.collect::<Vec<Value>>(),
        })
    }

    fn with_usernames(&self, text: &str) -> String {
        replace_after(text, '@', |rest| {
            let ends = rest
                .char_indices()
                .chain([(rest.len(), ' ')])
                .take(PERSON_NAME_CHARS_MAX + 1);
            let ends: Vec<usize> = ends
                .filter(|(_, next)| !next.is_alphanumeric())
                .map(|(end, _)| end)
                .collect();
            ends.into_iter()
                .rev()
                .find_map(|end| match rest[..end].to_lowercase().as_str() {
                    "room" => Some((end, "@channel".to_owned())),
                    name => Some((end, format!("@{}", self.username(*self.by_name.get(name)?)))),
                })
        })
    }

    fn username(&self, user: u64) -> &str {
        self.usernames.get(&user).map_or("", String::as_str)
    }
}

/// Stands for the time of a deactivation or an archiving, of which Mattermost only asks whether it is 0.
const UNKNOWN_TIME: u64 = 1;

/// Returns the part of a text that is too long for Mattermost, as replies. Our own import skips those, and takes the
/// whole text from `props`.
fn cut_long_text(post: &mut Value) -> Vec<Value> {
    let whole = post["message"]
        .as_str()
        .filter(|text| text.chars().nth(POST_CHARS_MAX).is_some());
    let Some(letters) = whole.map(|text| text.chars().collect::<Vec<char>>()) else {
        return Vec::new();
    };
    let mut parts = letters.chunks(POST_CHARS_MAX).map(String::from_iter);
    post["message"] = parts.next().into();
    let rest = |part| json!({"user": post["user"], "message": part, "create_at": post["create_at"], "props": {"rest_of_message": true}});
    parts.map(rest).collect()
}

fn team_name(outline: &Outline) -> &str {
    if outline.team.is_empty() {
        "Chatterbox"
    } else {
        &outline.team
    }
}

fn picture(person: &OutlinePerson) -> u64 {
    person.details.as_ref().map_or(0, |details| details.picture)
}

fn line(out: &mut dyn Write, kind: &str, value: &Value) -> io::Result<()> {
    out.write_all(format!("{{\"type\":\"{kind}\",\"{kind}\":{value}}}\n").as_bytes())
}
