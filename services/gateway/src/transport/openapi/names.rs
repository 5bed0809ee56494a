//! The names of operations. Generated clients have a function of this name for each route, so a released name
//! stays.

/// Where the rule below says something else than the route does.
const EXCEPTIONS: [(&str, &str); 19] = [
    ("post /sign-up", "signUp"),
    ("post /sign-in", "signIn"),
    ("post /sign-out", "signOut"),
    ("post /me/password", "changeMyPassword"),
    ("post /me/deactivate", "deactivateMe"),
    ("put /me/push", "subscribePush"),
    ("delete /me/push", "unsubscribePush"),
    ("post /mail/{link}", "followMailLink"),
    ("get /mail/{link}", "showMailLink"),
    ("post /people/{id}/password", "resetPassword"),
    ("post /rooms/{room}/messages", "postMessage"),
    ("get /search", "search"),
    ("post /demo/{node}", "breakReplica"),
    ("get /openapi.json", "getDescription"),
    ("get /docs", "showDescription"),
    ("patch /uploads/{id}", "continueUpload"),
    ("post /uploads/{id}", "continueUploadByPost"),
    ("put /files/{id}", "uploadFile"),
    ("get /files/{id}/{name}", "getNamedFile"),
];

/// `get /rooms/{room}/members`: `getRoomMembers`.
pub(super) fn operation_id(method: &str, path: &str) -> String {
    let route = format!("{method} {path}");
    if let Some((_, name)) = EXCEPTIONS.iter().find(|(known, _)| *known == route) {
        return (*name).to_owned();
    }
    let verb = match method {
        "post" => "create",
        "put" => "set",
        "patch" => "change",
        other => other,
    };
    let parts: Vec<&str> = path.split('/').filter(|part| !part.is_empty()).collect();
    let mut name = verb.to_owned();
    for (index, part) in parts.iter().enumerate() {
        let next = parts.get(index + 1);
        let is_one = next.map_or(method == "post", |next| next.starts_with('{'));
        name += &match *part {
            part if part.starts_with('{') => continue,
            "me" if next.is_some() => "My".to_owned(),
            "people" if is_one => "Person".to_owned(),
            part if is_one => pascal_case(part.strip_suffix('s').unwrap_or(part)),
            part => pascal_case(part),
        };
    }
    name
}

pub(super) fn pascal_case(text: &str) -> String {
    let words = text.split(['-', '_']).map(|word| {
        let (first, rest) = word.split_at(1);
        first.to_uppercase() + rest
    });
    words.collect()
}

#[test]
fn names_operations_after_their_routes() {
    for (method, path, name) in [
        ("get", "/rooms", "getRooms"),
        ("get", "/rooms/{room}/members", "getRoomMembers"),
        ("get", "/me", "getMe"),
        ("delete", "/me/sessions/{id}", "deleteMySession"),
        ("post", "/me/tokens", "createMyToken"),
        ("patch", "/people/{id}", "changePerson"),
        ("post", "/outgoing-hooks", "createOutgoingHook"),
        ("post", "/sign-in", "signIn"),
    ] {
        assert_eq!(operation_id(method, path), name);
    }
}
