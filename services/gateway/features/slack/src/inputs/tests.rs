//! Tests the validation and conversion of field values.

use super::*;
use gateway_blocks::Layout;

/// The state of a form with one required input. `None` leaves the input untouched.
fn form(element: &Value, items: Option<&[&str]>) -> (InputState, Control) {
    let mut block =
        json!({"type": "input", "block_id": "b", "element": element, "dispatch_action": true});
    block["element"]["action_id"] = "a".into();
    let mut controls = Layout::of_payload(&json!({ "blocks": [block] })).controls;
    let items = items.map(|items| items.iter().map(ToString::to_string).collect());
    let values = BlockValues::from_iter(items.map(|items| (controls[0].id.clone(), items)));
    (
        InputState::new(&controls, &values, &Verified::default()),
        controls.remove(0),
    )
}

fn option(value: &str) -> Value {
    json!({"text": {"type": "plain_text", "text": value}, "value": value})
}

#[test]
fn invalid_values_never_reach_the_bot() {
    let of = |name| json!({ "type": name });
    let cases: [(Value, &str, &[&str]); 8] = [
        (
            json!({"type": "plain_text_input", "max_length": 2}),
            "ä😀",
            &["abc"],
        ),
        (of("email_text_input"), "a@b.example", &["a", "a@"]),
        (
            of("url_text_input"),
            "https://b.example",
            &["b.example", "javascript:1", "https://b.example/\nx"],
        ),
        (
            json!({"type": "number_input", "min_value": "-2", "max_value": "20"}),
            "-2",
            &["-3", "21", "1.5", "1e1"],
        ),
        (
            json!({"type": "number_input", "is_decimal_allowed": true}),
            "1.5",
            &["NaN", "inf", "1.2.3"],
        ),
        (of("datepicker"), "2028-02-29", &["2029-02-29", "soon"]),
        (of("timepicker"), "09:05", &["24:00", "09:60"]),
        (
            of("datetimepicker"),
            "1900000000",
            &["1.5", "999999999999999"],
        ),
    ];
    for (element, valid, invalid) in cases {
        let (state, control) = form(&element, Some(&[valid]));
        assert!(state.errors.is_empty(), "{valid}");
        assert_eq!(text(&state.values["b"]["a"], state_key(&control)), valid);
        for &item in invalid {
            let (state, control) = form(&element, Some(&[item]));
            assert_eq!(state.errors.len(), 1, "{item}");
            assert_eq!(state.values["b"]["a"][state_key(&control)], Value::Null);
            assert!(state.action(&control).is_err(), "{item}");
        }
    }
}

#[test]
fn an_unfinished_text_prevents_a_submission_but_not_an_action() {
    let element = json!({"type": "plain_text_input", "min_length": 3});
    for (typed, value) in [(" ", Value::Null), ("ab", json!("ab"))] {
        let (state, control) = form(&element, Some(&[typed]));
        assert_eq!(state.errors.len(), 1);
        assert_eq!(state.action(&control).unwrap()["value"], value);
    }
}

#[test]
fn accepts_each_listed_option_once_up_to_the_limit() {
    let options = ["a", "b", "c"].map(option);
    let element =
        json!({"type": "multi_static_select", "options": options, "max_selected_items": 2});
    let [a, b, c, other] = ["a", "b", "c", "d"].map(|value| option_key(&option(value)));
    let selected =
        |items: &[&str]| form(&element, Some(items)).0.values["b"]["a"]["selected_options"].take();
    assert_eq!(selected(&[&c, &a]), json!([option("c"), option("a")]));
    assert_eq!(selected(&[&a, &a]), json!([option("a")]));
    assert_eq!(selected(&[&a, &b, &c]), json!([]));
    assert_eq!(selected(&[&a, &other]), json!([]));
}

#[test]
fn an_untouched_field_reports_its_initial_value() {
    let bold = json!({"type": "text", "text": "a", "style": {"bold": true}});
    let rich = json!({"type": "rich_text", "elements": [{"type": "rich_text_section", "elements": [bold]}]});
    for (name, initial, key, value) in [
        ("rich_text_input", "initial_value", "rich_text_value", rich),
        (
            "datetimepicker",
            "initial_date_time",
            "selected_date_time",
            json!(1_900_000_000),
        ),
        (
            "external_select",
            "initial_option",
            "selected_option",
            option("a"),
        ),
        (
            "multi_users_select",
            "initial_users",
            "selected_users",
            json!(["U00000007"]),
        ),
        (
            "channels_select",
            "initial_channel",
            "selected_channel",
            json!("C00000003"),
        ),
    ] {
        let element = json!({"type": name, initial: value});
        assert_eq!(
            form(&element, None).0.values["b"]["a"],
            json!({"type": name, key: value})
        );
        assert_eq!(form(&element, Some(&[])).0.errors.len(), 1, "{name}");
    }
}
