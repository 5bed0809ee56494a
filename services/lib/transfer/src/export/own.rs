//! What the chat has of one person, as a ZIP for that person. It has no text that someone else wrote.

use std::collections::HashMap;
use std::io::Write;

use proto::v1::record_transfer::Kind;
use proto::v1::{ExportMessagesRequest, ExportedMessage, Outline, OutlineRoom, RoomKind};
use serde_json::{Value, json};

use super::packer::Packer;
use super::{messages, time};
use crate::{Cluster, Error, cluster, outline};

/// An export whose instant is fixed.
pub struct Own {
    outline: Outline,
    user: u64,
}

impl Own {
    pub fn begin(cluster: &dyn Cluster, user: u64) -> Result<Self, Error> {
        cluster::record(cluster, Kind::ExportOwn, "")?;
        Ok(Self {
            outline: outline(cluster, "")?,
            user,
        })
    }

    /// `profile`: an object with the further data of the account.
    pub fn write(
        self,
        cluster: &dyn Cluster,
        mut profile: Value,
        out: &mut dyn Write,
    ) -> Result<(), Error> {
        let packed = Packer::new(cluster, &self.outline, out).pack(Kind::ExportOwn, |packer| {
            let mut paths = HashMap::new();
            for room in &self.outline.rooms {
                messages::each(cluster, messages::with_files(room), |message| {
                    for file in message.files.iter().filter(|_| message.author == self.user) {
                        paths.insert(
                            file.file,
                            packer.file(&format!("files/{}", file.file), file.file)?,
                        );
                    }
                    Ok(())
                })?;
            }
            let person = self
                .outline
                .people
                .iter()
                .find(|one| one.user == self.user)
                .cloned()
                .unwrap_or_default();
            let details = person.details.clone().unwrap_or_default();
            let rooms = self
                .outline
                .rooms
                .iter()
                .filter(|room| room.members.contains(&self.user));
            for (name, value) in [
                ("id", json!(self.user)),
                ("name", json!(person.name)),
                ("role", json!(frames::AccountRole::from_wire(person.role()))),
                ("email", json!(person.address)),
                ("title", json!(details.title)),
                ("pronouns", json!(details.pronouns)),
                ("time_zone", json!(details.time_zone)),
                (
                    "status",
                    json!(
                        details
                            .status
                            .map(|status| json!({"emoji": status.emoji, "text": status.text}))
                    ),
                ),
                (
                    "picture",
                    json!(packer.file("files/profile", details.picture)?),
                ),
                (
                    "rooms",
                    rooms
                        .map(|room| json!({"id": room.room, "name": self.name(room)}))
                        .collect(),
                ),
            ] {
                profile[name] = value;
            }
            packer.text("profile.json", |out| Ok(writeln!(out, "{profile:#}")?))?;
            packer.text("messages.jsonl", |out| {
                self.outline.rooms.iter().try_for_each(|room| {
                    let name = self.name(room);
                    messages::each(
                        cluster,
                        ExportMessagesRequest {
                            author: self.user,
                            ..messages::of_room(room)
                        },
                        |message| {
                            Ok(out.write_all(
                                format!("{}\n", line(room, &name, &message, &paths)).as_bytes(),
                            )?)
                        },
                    )
                })
            })
        });
        packed.map(drop)
    }

    /// Empty for a room that the person has left, because it may have been renamed since.
    fn name(&self, room: &OutlineRoom) -> String {
        match room.members.contains(&self.user) {
            true if room.kind() == RoomKind::Direct => super::html::people_of(&self.outline, room),
            true => room.name.clone(),
            false => String::new(),
        }
    }
}

fn line(
    room: &OutlineRoom,
    name: &str,
    message: &ExportedMessage,
    paths: &HashMap<u64, Option<String>>,
) -> Value {
    let files = message
        .files
        .iter()
        .map(|file| json!({"name": file.name, "path": paths.get(&file.file)}));
    let missing = message
        .missing_files
        .iter()
        .map(|file| json!({"name": file.name, "path": null}));
    json!({
        "room": room.room,
        "room_name": name,
        "seq": message.seq,
        "time": time(message.at_ms),
        "edited": (message.edited_ms > 0).then(|| time(message.edited_ms)),
        "reply_to": (message.reply_to > 0).then_some(message.reply_to),
        "text": proto::marks::removed(&message.body),
        "files": files.chain(missing).collect::<Vec<Value>>(),
    })
}
