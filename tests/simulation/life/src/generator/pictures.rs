//! Draws the commands on profile pictures, custom emoji and previews of links.

use proto::v1;
use proto::v1::command::Body;

use crate::generator::draw::Draw;
use crate::team::{Account, GATEWAY};

/// Few, so that commands meet the emoji and the previews of earlier ones.
const EMOJI_NAMES: &[&str] = &["ship", "boat", "raft", "yawl", "Not a name"];
pub(super) const LINK: &str = "https://a.example/plan";

impl Draw<'_> {
    pub(super) fn set_picture(&mut self) -> (u64, Body) {
        let (author, user, file) = if self.chance(600) {
            let (owner, file) = self.complete_upload();
            (owner, owner, file)
        } else {
            let admin = self.account(Account::is_admin);
            (admin, self.target(admin), 0)
        };
        (author, Body::SetPicture(v1::SetPicture { user, file }))
    }

    pub(super) fn set_team_logo(&mut self) -> (u64, Body) {
        let (author, file) = if self.chance(600) {
            self.complete_upload()
        } else {
            (self.account(Account::is_admin), 0)
        };
        (author, Body::SetTeamLogo(v1::SetTeamLogo { file }))
    }

    pub(super) fn add_emoji(&mut self) -> (u64, Body) {
        let (author, file) = self.complete_upload();
        let name = self.word(EMOJI_NAMES);
        (author, Body::AddEmoji(v1::AddEmoji { name, file }))
    }

    pub(super) fn delete_emoji(&mut self) -> (u64, Body) {
        let name = self.word(EMOJI_NAMES);
        (self.anybody(), Body::DeleteEmoji(v1::DeleteEmoji { name }))
    }

    pub(super) fn enable_link_previews(&mut self) -> (u64, Body) {
        let enabled = self.chance(800);
        let body = Body::EnableLinkPreviews(v1::EnableLinkPreviews { enabled });
        (self.account(Account::is_admin), body)
    }

    pub(super) fn store_link_previews(&mut self) -> (u64, Body) {
        let message = self.message();
        let preview = v1::LinkPreview {
            url: LINK.to_owned(),
            title: self.word(&["The plan", "The plan", "two\nlines"]),
            ..Default::default()
        };
        let store = v1::StoreLinkPreviews {
            room: message.room,
            seq: message.seq,
            version: self.near(message.seq),
            links: vec![LINK.to_owned()],
            previews: vec![preview],
        };
        (self.or_anybody(GATEWAY), Body::StoreLinkPreviews(store))
    }

    pub(super) fn remove_link_preview(&mut self) -> (u64, Body) {
        let message = self.message();
        let remove = v1::RemoveLinkPreview {
            room: message.room,
            seq: self.near(message.seq),
            url: LINK.to_owned(),
        };
        (
            self.or_anybody(message.author),
            Body::RemoveLinkPreview(remove),
        )
    }

    /// An owner and a file that has no place yet, or else any of both.
    pub(super) fn complete_upload(&mut self) -> (u64, u64) {
        let files = self.team.files.iter();
        let files = files.filter(|(_, file)| !file.sent && file.received == file.size);
        let uploads: Vec<(u64, u64)> = files.map(|(id, file)| (file.owner, *id)).collect();
        let (owner, file) = self.random.pick_any(&uploads).unwrap_or_default();
        (self.or_anybody(owner), self.near(file))
    }
}
