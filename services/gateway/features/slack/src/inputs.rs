//! Validates what a user has entered in a bot's blocks, and converts it to Slack's `state.values` and actions.
//!
//! Must hold: a bot receives only options that it has offered, and only accounts and rooms that it has
//! preselected or that the user can see.

mod directory;
mod external;
#[cfg(test)]
mod tests;
mod typed;

use std::collections::{BTreeMap, BTreeSet};

use content::payload::text;
use serde_json::{Value, json};

use self::directory::Directory;
pub(super) use self::external::{options, suggestion};
pub(super) use self::typed::is_url;
use super::actor::Actor;
use frames::ErrorCode::NotFound;
use frames::{BlockField, BlockFieldKind as Kind, BlockValues};
use gateway_blocks::{Control, option_key};
use gateway_core::errors::Error;

const UNAVAILABLE: &str = "This choice is not available. Choose again.";

pub(super) struct InputState {
    /// Slack's `state.values`. An invalid value appears as an empty one.
    pub(super) values: Value,
    /// The input blocks that prevent a submission, by control id.
    pub(super) errors: BTreeMap<String, String>,
    /// The rooms chosen in selects with `response_url_enabled`, each with its entry for `response_urls`.
    pub(super) response_rooms: Vec<(u64, Value)>,
    /// By control id.
    checked: BTreeMap<String, Result<Value, String>>,
}

/// The choices in a request that the user is allowed to make, apart from those listed in the blocks.
#[derive(Default)]
struct Verified {
    directory: Directory,
    /// External options, by control id and client value.
    options: BTreeMap<(String, String), Value>,
}

pub(super) fn control<'c>(controls: &'c [Control], id: &str) -> Result<&'c Control, Error> {
    let control = controls.iter().find(|control| control.id == id);
    control.ok_or_else(|| Error::new(NotFound, "id: the blocks have changed; read them again"))
}

/// Ignores values of unknown controls, because the bot may just have removed them.
pub(super) async fn state(
    user: &Actor,
    bot: u64,
    controls: &[Control],
    values: &BlockValues,
) -> Result<InputState, Error> {
    let verified = Verified {
        directory: Directory::load(user, &entries(Kind::Directory, controls, values)).await?,
        options: external::verify(user, bot, &entries(Kind::External, controls, values)).await?,
    };
    Ok(InputState::new(controls, values, &verified))
}

/// The control id and value of everything that is chosen in fields of one kind.
fn entries(kind: Kind, controls: &[Control], values: &BlockValues) -> Vec<(String, String)> {
    let fields = controls.iter().filter_map(Control::definition);
    fields
        .filter(|field| field.kind == kind)
        .flat_map(|field| {
            let items = entered(field, values).take(field.max_items as usize);
            items.map(move |item| (field.id.clone(), item.clone()))
        })
        .collect()
}

fn entered<'v>(field: &'v BlockField, values: &'v BlockValues) -> impl Iterator<Item = &'v String> {
    let items = values.get(&field.id).unwrap_or(&field.initial);
    items.iter().filter(|item| !item.trim().is_empty())
}

impl InputState {
    fn new(controls: &[Control], values: &BlockValues, verified: &Verified) -> Self {
        let mut state = Self {
            values: json!({}),
            errors: BTreeMap::new(),
            response_rooms: Vec::new(),
            checked: BTreeMap::new(),
        };
        for control in controls.iter().filter(|one| !one.is_button()) {
            let (block_id, action_id) = (control.block_id(), text(&control.action, "action_id"));
            let items = match control.definition() {
                Some(field) => verified.items(control, field, values),
                None => selected_by_index(control, values),
            };
            let valid = items.as_deref().unwrap_or_default();
            let value = match control.field.as_ref().is_some_and(|field| field.is_list) {
                true => json!(valid),
                false => json!(valid.first()),
            };
            if control.action["type"] != "overflow" {
                let entry = &mut state.values[&block_id][&action_id];
                entry["type"] = control.action["type"].clone();
                entry[state_key(control)] = value.clone();
                if let Some(zone) = control
                    .definition()
                    .and_then(|field| field.time_zone.as_deref())
                {
                    entry["timezone"] = zone.into();
                }
            }
            if let Some(field) = control.definition().filter(|_| control.is_input()) {
                let error = items
                    .as_ref()
                    .err()
                    .cloned()
                    .or_else(|| incomplete(field, values));
                state
                    .errors
                    .extend(error.map(|error| (control.id.clone(), error)));
                if control.action["response_url_enabled"] == true {
                    let entry =
                        json!({"block_id": block_id, "action_id": action_id, "channel_id": value});
                    let room = verified.directory.visible_room(&value);
                    state.response_rooms.extend(room.map(|room| (room, entry)));
                }
            }
            state
                .checked
                .insert(control.id.clone(), items.map(|_| value));
        }
        state
    }

    /// The entry for `actions` in a `block_actions` payload.
    pub(super) fn action(&self, control: &Control) -> Result<Value, Error> {
        if control
            .definition()
            .is_some_and(|field| !field.action_on_change && !field.action_on_enter)
        {
            return Err(Error::bad_request("id: this field does not send actions"));
        }
        let mut action = control.action.clone();
        match self.checked.get(&control.id) {
            Some(Ok(value)) => action[state_key(control)] = value.clone(),
            Some(Err(error)) => return Err(Error::bad_request(error.clone())),
            None => {}
        }
        Ok(action)
    }
}

fn state_key(control: &Control) -> &str {
    control
        .field
        .as_ref()
        .map_or("selected_option", |field| &field.state_key)
}

/// The value of a `BlockElement::Select`.
fn selected_by_index(control: &Control, values: &BlockValues) -> Result<Vec<Value>, String> {
    let index = match values.get(&control.id) {
        Some(items) => items.first().and_then(|item| item.parse().ok()),
        None => control.selected,
    };
    let option = index.and_then(|index| control.options.get(index as usize));
    let option = option.ok_or("option: must be the index of an option")?;
    Ok(vec![option.clone()])
}

/// These errors prevent a submission, but not an action while the user is still typing.
fn incomplete(field: &BlockField, values: &BlockValues) -> Option<String> {
    let Some(item) = entered(field, values).next() else {
        return field.required.then(|| "This field is required.".to_owned());
    };
    let is_text = matches!(field.kind, Kind::Text | Kind::Multiline);
    (is_text && item.chars().count() < field.min_length as usize)
        .then(|| format!("Enter at least {} characters.", field.min_length))
}

impl Verified {
    /// The field's values in Slack's format, or an error for the user.
    fn items(
        &self,
        control: &Control,
        field: &BlockField,
        values: &BlockValues,
    ) -> Result<Vec<Value>, String> {
        if entered(field, values).count() > field.max_items as usize {
            return Err(format!("Choose at most {}.", field.max_items));
        }
        let listed: BTreeMap<_, _> = control
            .options
            .iter()
            .map(|one| (option_key(one), one))
            .collect();
        let convert = |item: &String| {
            let choice = match field.kind {
                Kind::Checkboxes | Kind::Radio | Kind::Select | Kind::External => {
                    let suggested = self.options.get(&(field.id.clone(), item.clone()));
                    listed.get(item).copied().or(suggested).cloned()
                }
                Kind::Directory => self.directory.slack_id(field, item).map(Value::from),
                _ => return typed::convert(&control.action, field, item),
            };
            choice.ok_or_else(|| UNAVAILABLE.to_owned())
        };
        let mut items = entered(field, values)
            .map(convert)
            .collect::<Result<Vec<Value>, String>>()?;
        let mut seen = BTreeSet::new();
        items.retain(|item| seen.insert(item.get("value").unwrap_or(item).to_string()));
        Ok(items)
    }
}
