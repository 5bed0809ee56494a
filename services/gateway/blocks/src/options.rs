//! The options of selects, checkboxes and radio buttons.

use content::payload::{list, text};
use serde_json::Value;

use super::{digest, label, markdown};
use frames::BlockOption;

/// Slack's limit. Each option repeats its group's label, so a long one would multiply the size of a layout.
const GROUP_CHARS_MAX: usize = 75;

/// Identifies an option to clients, wherever it moves in its list.
pub fn option_key(option: &Value) -> String {
    digest(&text(option, "value"))
}

/// Each option in `options` and `option_groups`: as clients get it, and as the bot has defined it.
pub fn options_of(element: &Value) -> impl Iterator<Item = (BlockOption, Value)> {
    let groups = std::iter::once(element).chain(list(element, "option_groups"));
    groups.flat_map(|group| {
        let heading: String = label(&group["label"])
            .chars()
            .take(GROUP_CHARS_MAX)
            .collect();
        let options = list(group, "options").iter();
        options.map(move |option| (shown(option, heading.clone()), option.clone()))
    })
}

pub(super) fn shown(option: &Value, group: String) -> BlockOption {
    let title = &option["text"];
    BlockOption {
        label: label(title),
        group,
        value: Some(option_key(option)),
        markdown: (title["type"] == "mrkdwn").then(|| markdown(title)),
        description: Some(markdown(&option["description"])).filter(|text| !text.is_empty()),
    }
}
