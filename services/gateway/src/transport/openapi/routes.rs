//! The routes below `/api/v1`, for their description.

use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde_json::{Value, json};

use crate::shared::limits::{
    HISTORY_PAGE_DEFAULT, HISTORY_PAGE_MAX, SEARCH_CHARS_MAX, SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX,
};
use frames::ErrorCode::{
    self, BadRequest, Behind, NameTaken, NotFound, NotMember, RoomArchived, SignUpClosed, TooLarge,
    WrongCredentials,
};
use frames::ids::NUMBER_MAX;
use frames::*;

pub(super) fn number() -> Value {
    json!({ "type": "integer", "minimum": 0, "maximum": NUMBER_MAX })
}

/// A type of a body.
#[derive(Clone, Copy)]
pub(super) struct Type {
    pub(super) name: fn() -> String,
    pub(super) schema: fn(&mut SchemaGenerator) -> Schema,
}

pub(super) fn of<T: JsonSchema>() -> Type {
    Type {
        name: || T::schema_name().into_owned(),
        schema: |generator| generator.subschema_for::<T>(),
    }
}

pub(super) enum Content {
    None,
    Json(Type),
    /// With this media type.
    Other(&'static str),
}

pub(super) struct Answer {
    pub(super) status: u16,
    pub(super) description: &'static str,
    pub(super) content: Content,
}

pub(super) struct Route {
    /// The part of the API, for tools that show or generate one after the other.
    pub(super) tag: &'static str,
    pub(super) method: &'static str,
    /// Below `/api/v1`.
    pub(super) path: &'static str,
    pub(super) summary: &'static str,
    pub(super) needs_session: bool,
    /// Refuses requests from other websites, and needs a quorum.
    pub(super) changes: bool,
    /// Parameter objects of OpenAPI, except for numbers in the path.
    pub(super) parameters: Vec<Value>,
    pub(super) body: Content,
    pub(super) answers: Vec<Answer>,
    /// Beside those that follow from the fields above.
    pub(super) errors: Vec<ErrorCode>,
    /// Statuses of `bad_request` that only this route has.
    pub(super) refusals: Vec<u16>,
}

fn route(method: &'static str, path: &'static str, summary: &'static str) -> Route {
    Route {
        tag: "",
        method,
        path,
        summary,
        needs_session: true,
        changes: !matches!(method, "get" | "head" | "options"),
        parameters: Vec::new(),
        body: Content::None,
        answers: Vec::new(),
        errors: Vec::new(),
        refusals: Vec::new(),
    }
}

fn get(path: &'static str, summary: &'static str) -> Route {
    route("get", path, summary)
}

fn post(path: &'static str, summary: &'static str) -> Route {
    route("post", path, summary)
}

fn put(path: &'static str, summary: &'static str) -> Route {
    route("put", path, summary)
}

fn patch(path: &'static str, summary: &'static str) -> Route {
    route("patch", path, summary)
}

fn delete(path: &'static str, summary: &'static str) -> Route {
    route("delete", path, summary)
}

fn parameter(place: &str, name: &str, schema: Value, description: &str) -> Value {
    let mut parameter = json!({ "name": name, "in": place, "schema": schema });
    if !description.is_empty() {
        parameter["description"] = description.into();
    }
    if place == "path" {
        parameter["required"] = true.into();
    }
    parameter
}

impl Route {
    fn public(self) -> Self {
        Self {
            needs_session: false,
            ..self
        }
    }

    fn takes<T: JsonSchema>(self) -> Self {
        let body = Content::Json(of::<T>());
        Self { body, ..self }
    }

    fn answer(mut self, status: u16, description: &'static str, content: Content) -> Self {
        self.answers.push(Answer {
            status,
            description,
            content,
        });
        self
    }

    fn returns<T: JsonSchema>(self) -> Self {
        self.answer(200, "OK", Content::Json(of::<T>()))
    }

    fn creates<T: JsonSchema>(self) -> Self {
        self.answer(201, "Created", Content::Json(of::<T>()))
    }

    fn done(self) -> Self {
        self.answer(204, "Done", Content::None)
    }

    fn fails(mut self, errors: &[ErrorCode]) -> Self {
        self.errors.extend(errors);
        self
    }

    fn refuses(mut self, statuses: &[u16]) -> Self {
        self.refusals.extend(statuses);
        self
    }

    /// A text in the path; all others are numbers.
    fn text(mut self, name: &str, pattern: &str) -> Self {
        let schema = json!({ "type": "string", "pattern": pattern });
        self.parameters.push(parameter("path", name, schema, ""));
        self
    }

    fn query(mut self, name: &str, schema: Value, description: &str) -> Self {
        let parameter = parameter("query", name, schema, description);
        self.parameters.push(parameter);
        self
    }

    fn header(mut self, name: &str, schema: Value, description: &str) -> Self {
        let parameter = parameter("header", name, schema, description);
        self.parameters.push(parameter);
        self.required()
    }

    /// Requires the last parameter.
    fn required(mut self) -> Self {
        if let Some(parameter) = self.parameters.last_mut() {
            parameter["required"] = true.into();
        }
        self
    }

    fn number(self, name: &str, description: &str) -> Self {
        self.query(name, number(), description)
    }

    fn limit(self, default: u32, most: u32) -> Self {
        let schema =
            json!({ "type": "integer", "minimum": 1, "maximum": most, "default": default });
        self.query("limit", schema, "The size of a page.")
    }

    fn min_slot(self) -> Self {
        let description = "The highest slot that the client has seen from any gateway: the answer is not \
                           older.";
        self.number("min_slot", description)
            .fails(&[BadRequest, Behind])
    }

    fn history_page(self) -> Self {
        self.limit(HISTORY_PAGE_DEFAULT, HISTORY_PAGE_MAX)
            .min_slot()
            .fails(&[NotMember])
    }

    fn cursor_page(self) -> Self {
        self.number("cursor", "The `next` of the page before.")
            .limit(SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX)
            .min_slot()
    }

    /// tus 1.0.0.
    fn resumable(self) -> Self {
        let version = json!({ "type": "string", "enum": ["1.0.0"] });
        self.header("Tus-Resumable", version, "").refuses(&[412])
    }

    fn file_content(self) -> Self {
        let any = json!({ "type": "string" });
        let kind = Content::Other("*/*");
        self.query(
            "save",
            any.clone(),
            "Present: browsers save the file, whatever it is.",
        )
        .query(
            "preview",
            any,
            "Present: a picture of at most 800 × 800 pixels.",
        )
        .answer(200, "The content", kind)
        .answer(206, "The part that `Range` selects", Content::Other("*/*"))
        .answer(304, "The client has it: see `If-None-Match`", Content::None)
        .answer(416, "The file is shorter than `Range`", Content::None)
        .fails(&[BadRequest])
    }
}

const FILE: &str = "^[0-9]{1,19}$";
const NAME: &str = "^[^/]+$";

/// In the order of `server/routes.rs`.
pub(super) fn routes() -> Vec<Route> {
    let parts = [
        ("account", accounts()),
        ("workspace", workspace()),
        ("rooms", rooms()),
        ("cluster", cluster()),
        ("files", files()),
    ];
    let tagged = |(tag, routes): (_, Vec<Route>)| {
        let routes = routes.into_iter();
        routes.map(move |route| Route { tag, ..route })
    };
    parts.into_iter().flat_map(tagged).collect()
}

fn accounts() -> Vec<Route> {
    vec![
        post("/sign-up", "Creates an account and signs in")
            .public()
            .takes::<SignUp>()
            .creates::<MeAnswer>()
            .fails(&[SignUpClosed, NameTaken]),
        post("/sign-in", "Signs in")
            .public()
            .takes::<SignIn>()
            .returns::<MeAnswer>()
            .fails(&[WrongCredentials]),
        post("/sign-out", "Ends the session").done(),
        get("/me", "The caller's account").returns::<MeAnswer>(),
        patch("/me", "Changes the caller's name, colour or status")
            .takes::<ChangeMe>()
            .done()
            .fails(&[NameTaken]),
        post("/me/password", "Changes the caller's password")
            .takes::<ChangePassword>()
            .done()
            .fails(&[WrongCredentials]),
        post("/me/deactivate", "Deactivates the caller's account")
            .takes::<Deactivate>()
            .done()
            .fails(&[WrongCredentials]),
        get("/me/sessions", "The caller's sessions").returns::<SessionsAnswer>(),
        delete("/me/sessions/{id}", "Ends a session")
            .text("id", "^[0-9a-f]{64}$")
            .done(),
        get("/me/notifications", "What notifies the caller").returns::<NotificationsAnswer>(),
        put("/me/notifications", "Replaces what notifies the caller")
            .takes::<ChangeNotifications>()
            .done(),
        put(
            "/me/push",
            "Sends notifications to the browser of this session",
        )
        .takes::<SubscribePush>()
        .done(),
        delete(
            "/me/push",
            "Sends no more notifications to the browser of this session",
        )
        .done(),
        put(
            "/me/email",
            "Sends a mail that confirms the address for notifications",
        )
        .takes::<SetEmail>()
        .done(),
        delete("/me/email", "Sends no more mails").done(),
        post("/me/tokens", "Creates an access token for a program")
            .takes::<CreateToken>()
            .creates::<TokenAnswer>(),
        get("/reminders", "The caller's reminders").returns::<RemindersAnswer>(),
        post("/reminders", "Adds a reminder")
            .takes::<AddReminder>()
            .done(),
        delete("/reminders/{id}", "Deletes a reminder")
            .text("id", FILE)
            .done(),
    ]
}

fn workspace() -> Vec<Route> {
    let mail = |route: Route| {
        route
            .public()
            .text("link", NAME)
            .answer(200, "A page", Content::Other("text/html"))
            .answer(404, "The link is not valid", Content::Other("text/html"))
    };
    vec![
        get(
            "/audit",
            "Changes to accounts, rights and integrations, the newest first",
        )
        .number("before", "The `next` of the page before.")
        .limit(HISTORY_PAGE_DEFAULT, HISTORY_PAGE_MAX)
        .number(
            "person",
            "Only what this account did, or what concerned it.",
        )
        .query(
            "action",
            json!({ "type": "string" }),
            "Only these: see `AuditAction`.",
        )
        .returns::<AuditAnswer>()
        .fails(&[BadRequest]),
        get(
            "/audit.csv",
            "The same as a table, from the first entry to the last",
        )
        .number("person", "As above.")
        .query("action", json!({ "type": "string" }), "As above.")
        .answer(200, "A table in UTF-8", Content::Other("text/csv"))
        .fails(&[BadRequest]),
        get("/storage", "The space that files take").returns::<StorageAnswer>(),
        get("/bots", "The active bots").returns::<BotsAnswer>(),
        post("/bots", "Creates a bot, and its access token")
            .takes::<CreateBot>()
            .creates::<TokenAnswer>()
            .fails(&[NameTaken]),
        get("/hooks", "The webhooks").returns::<HooksAnswer>(),
        post("/hooks", "Creates a webhook")
            .takes::<CreateHook>()
            .creates::<HookAnswer>()
            .fails(&[NameTaken, NotFound, NotMember, RoomArchived]),
        delete("/hooks/{id}", "Deletes a webhook or a slash command").done(),
        get(
            "/outgoing-hooks",
            "The slash commands of other programs, and the outgoing webhooks",
        )
        .returns::<OutgoingHooksAnswer>(),
        post(
            "/outgoing-hooks",
            "Creates a slash command or an outgoing webhook",
        )
        .takes::<CreateOutgoingHook>()
        .creates::<HookAnswer>()
        .fails(&[NameTaken, NotFound, NotMember, RoomArchived]),
        get("/commands", "The slash commands of other programs").returns::<CommandsAnswer>(),
        mail(get("/mail/{link}", "Shows what a link in a mail does")),
        mail(post("/mail/{link}", "Does what a link in a mail is for")).answer(
            409,
            "The account is deactivated",
            Content::Other("text/html"),
        ),
        get("/people", "The people whom the caller can see").returns::<PeopleAnswer>(),
        patch(
            "/people/{id}",
            "Changes a role, or deactivates or reactivates an account",
        )
        .takes::<ChangePerson>()
        .done(),
        post("/people/{id}/password", "Replaces a forgotten password")
            .takes::<ResetPassword>()
            .done(),
        get("/settings", "Who can sign up, and the name of the team")
            .public()
            .returns::<SettingsAnswer>(),
        patch(
            "/settings",
            "Changes who can sign up, or the name of the team",
        )
        .takes::<ChangeSettings>()
        .done(),
        get("/invitations", "The valid invitations").returns::<InvitationsAnswer>(),
        post("/invitations", "Creates an invitation")
            .takes::<CreateInvitation>()
            .creates::<InvitationAnswer>()
            .fails(&[NotFound, NotMember, RoomArchived]),
        delete("/invitations/{id}", "Revokes an invitation").done(),
    ]
}

fn rooms() -> Vec<Route> {
    vec![
        get("/rooms", "The rooms that the caller is in or can join")
            .min_slot()
            .returns::<RoomsAnswer>(),
        get("/rooms/{room}/events", "A page of a room's history")
            .number("before", "The newest events below this `seq`.")
            .number(
                "after",
                "The oldest events above this `seq`. Not together with `before`.",
            )
            .history_page()
            .returns::<EventsAnswer>(),
        get("/rooms/{room}/members", "The members of a room")
            .min_slot()
            .returns::<MembersAnswer>()
            .fails(&[NotMember]),
        get("/rooms/{room}/pins", "The pinned messages of a room")
            .history_page()
            .returns::<MessagesAnswer>(),
        get(
            "/rooms/{room}/files",
            "The messages of a room with files, newest first",
        )
        .number("before", "Those below this `seq`.")
        .history_page()
        .returns::<MessagesAnswer>(),
        post("/rooms/{room}/messages", "Posts a message")
            .takes::<NewMessage>()
            .creates::<Posted>()
            .fails(&[NotMember, RoomArchived]),
        post(
            "/rooms/{room}/commands",
            "Uses a slash command of another program",
        )
        .takes::<RunCommand>()
        .returns::<CommandAnswer>()
        .fails(&[NotMember, RoomArchived]),
        get(
            "/rooms/{room}/messages/{seq}/replies",
            "The replies to a message",
        )
        .number("after", "Those above this `seq`.")
        .history_page()
        .returns::<MessagesAnswer>(),
        get(
            "/rooms/{room}/messages/{seq}/versions",
            "A message and its edits",
        )
        .number("after", "Those above this `seq`.")
        .history_page()
        .returns::<MessagesAnswer>(),
        get(
            "/unread",
            "The caller's rooms, with the numbers of unread messages",
        )
        .min_slot()
        .returns::<UnreadAnswer>(),
        get("/search", "Finds messages")
            .query(
                "q",
                json!({ "type": "string", "minLength": 1, "maxLength": SEARCH_CHARS_MAX }),
                "Words, \"phrases\" and filters such as `from:ann`.",
            )
            .required()
            .cursor_page()
            .returns::<SearchAnswer>()
            .fails(&[TooLarge]),
        get("/mentions", "Messages that mention the caller")
            .cursor_page()
            .returns::<MentionsAnswer>(),
        get("/threads", "The caller's threads")
            .cursor_page()
            .returns::<ThreadsAnswer>(),
    ]
}

fn cluster() -> Vec<Route> {
    vec![
        get("/cluster", "The state of the cluster")
            .public()
            .returns::<Cluster>(),
        get("/slots/{slot}", "Which replicas hold an entry of the log")
            .returns::<SlotAnswer>()
            .fails(&[BadRequest]),
        post(
            "/demo/{node}",
            "Breaks a replica for 8 seconds, if the setting `demo` is on",
        )
        .takes::<InjectFault>()
        .done(),
        get("/openapi.json", "This description").public().answer(
            200,
            "OK",
            Content::Other("application/json"),
        ),
        get("/docs", "A page to try these requests")
            .public()
            .answer(200, "OK", Content::Other("text/html")),
    ]
}

fn files() -> Vec<Route> {
    let resume = |route: Route| Route {
        body: Content::Other("application/offset+octet-stream"),
        ..route
            .text("id", FILE)
            .resumable()
            .header("Upload-Offset", number(), "What the file has so far.")
            .done()
            .fails(&[TooLarge])
            .refuses(&[409, 415])
    };
    vec![
        post(
            "/uploads",
            "Begins an upload that can continue after a break",
        )
        .resumable()
        .header("Upload-Length", number(), "The size of the file.")
        .answer(
            201,
            "`Location` ends with the id of the file",
            Content::None,
        )
        .fails(&[BadRequest, TooLarge])
        .refuses(&[411]),
        route("options", "/uploads", "What uploads can do")
            .public()
            .done(),
        resume(patch("/uploads/{id}", "Continues an upload")),
        resume(post(
            "/uploads/{id}",
            "Continues an upload, for proxies that do not know PATCH",
        ))
        .header(
            "X-HTTP-Method-Override",
            json!({ "type": "string", "enum": ["PATCH"] }),
            "With `HEAD`, `DELETE` or `OPTIONS`, the request is that operation instead.",
        )
        .refuses(&[405]),
        route("head", "/uploads/{id}", "How much of an upload has arrived")
            .text("id", FILE)
            .resumable()
            .answer(200, "See the header `Upload-Offset`", Content::None),
        delete("/uploads/{id}", "Gives an upload up")
            .text("id", FILE)
            .resumable()
            .done(),
        route("options", "/uploads/{id}", "What uploads can do")
            .public()
            .text("id", FILE)
            .done(),
        get("/files/{id}", "The content of a file")
            .text("id", FILE)
            .file_content(),
        Route {
            body: Content::Other("application/octet-stream"),
            ..put("/files/{id}", "Uploads a file with this name")
                .text("id", NAME)
                .creates::<FileAnswer>()
                .fails(&[BadRequest, TooLarge])
                .refuses(&[411])
        },
        get(
            "/files/{id}/{name}",
            "The content of a file, with any name for people",
        )
        .text("id", FILE)
        .text("name", NAME)
        .file_content(),
    ]
}
