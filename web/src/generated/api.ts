// Generated from the gateway's openapi.json by `node tests/api/web-types.mjs`; do not edit.
export type paths = Record<string, never>;
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        AccessChange: {
            /** @description An explanation in English. */
            detail: string;
            kind: components["schemas"]["AccessChangeKind"];
            /** @description Empty if the change is not about a specific user. */
            person: string;
            /** @description Empty if the change is not about a specific room. */
            room: string;
        };
        /** @enum {string} */
        AccessChangeKind: "older_export" | "needs_review" | "private_room" | "public_room" | "deactivated" | "role_lowered" | "removed" | "not_added" | "new_admin" | "matched" | "added" | "other_readers";
        /**
         * @description An account's role. See "Roles and permissions" in docs/protocol.md. `owner`: Has all permissions. `admin`: Manages invitations and accounts with a lower role. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms they were added to and the people in those rooms. `bot`: An integration's account, with a guest's permissions and any that an admin has granted it.
         * @enum {string}
         */
        AccountRole: "owner" | "admin" | "moderator" | "member" | "guest" | "bot";
        AccountStorage: {
            id: components["schemas"]["UserId"];
            name: string;
            used: number;
        };
        /** @description A message is committed and applied. */
        AckServerFrame: {
            cid: components["schemas"]["Cid"];
            /** @description The message was already committed. This frame repeats the original numbers. */
            dup: boolean;
            /** @description The message's number in the room, counting only messages. */
            msg_no: components["schemas"]["MsgNo"];
            room: components["schemas"]["RoomId"];
            /** @description The sequence number of the message's event in the room. */
            seq: components["schemas"]["Seq"];
            slot: components["schemas"]["Slot"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "ack";
            /** @description Unix time in milliseconds, from the leader's clock. */
            ts: number;
        };
        /** @description Buttons and select menus. */
        ActionsBlock: {
            elements: components["schemas"]["BlockElement"][];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "actions";
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/members`. */
        AddMember: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The id of an account. */
            user: number;
        };
        /** @description Request body for `POST /api/v1/me/passkeys`, with the result of `navigator.credentials.create`. */
        AddPasskey: {
            attestation: string;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            client_data: string;
            name: string;
            /** @description 32 to 128 random characters. Retrying the request returns the same recovery codes. */
            secret: string;
            /** @description See the same field in `PasskeyChallenge`. */
            state: string;
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/add-people`. */
        AddPeople: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description Members are skipped. After an error, some people may have been added; it is safe to send all again. */
            people: number[];
        };
        /** @description Request body for `POST /api/v1/reminders`. */
        AddReminder: {
            /** @description Unix time in milliseconds. */
            at_ms: number;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            text: string;
        };
        /** @description Request body for `PUT /api/v1/me/totp`. */
        AddTotp: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description A plaintext password. It is redacted from debug output to keep it out of logs. */
            code: string;
            /** @description See the same field in `AddPasskey`. */
            secret: string;
            /** @description See the same field in `TotpOffer`. */
            state: string;
        };
        /** @description Another member added `author` to the room. */
        AddedEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            by: components["schemas"]["UserId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "added";
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description A bot with a Home tab or shortcuts. */
        AppEntry: {
            /** @description The bot has a Home tab. */
            home: boolean;
            id: components["schemas"]["UserId"];
            name: string;
            shortcuts: components["schemas"]["ShortcutEntry"][];
        };
        /** @description Response to `GET /api/v1/apps`. */
        AppsAnswer: {
            apps: components["schemas"]["AppEntry"][];
        };
        /** @description Makes a room read-only, or restores it. */
        ArchiveClientFrame: {
            archived: boolean;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "archive";
        };
        /**
         * @description Why the archive is not known to contain the latest changes. `chatterbox status` shows the details.
         * @enum {string}
         */
        ArchiveProblem: "no_archiver" | "failing" | "incomplete" | "other_history";
        /** @description Request body for `PUT /api/v1/rooms/{room}/archived`. */
        ArchiveRoom: {
            /** @description `false` restores the room. */
            archived: boolean;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
        };
        ArchiveStatus: {
            /** @description Whether the lag is more than five minutes. */
            behind: boolean;
            /** @description How long the oldest unarchived change has been waiting, or 0 if there is none. */
            lag_ms: number;
            /** @description The newest archived change, as Unix time in milliseconds. Omitted until there is a base backup. */
            newest_ms?: number;
            /** @description Omitted unless the archive is broken. */
            problem?: components["schemas"]["ArchiveProblem"];
            /** @description When a running archiver last confirmed that the archive is complete, as Unix time in  milliseconds. Omitted if none has. */
            verified_ms?: number;
        };
        /** @description The room is read-only. */
        ArchivedEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "archived";
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /**
         * @description The action that an audit log entry records. `other`: An action recorded by a newer replica version.
         * @enum {string}
         */
        AuditAction: "signed_up" | "signed_in" | "password_changed" | "password_reset" | "role_changed" | "deactivated" | "reactivated" | "settings_changed" | "invitation_created" | "invitation_revoked" | "hook_created" | "hook_deleted" | "bot_created" | "bot_token_created" | "token_created" | "token_revoked" | "test_mail_sent" | "room_archived" | "room_made_private" | "room_controls_changed" | "room_deleted" | "legal_hold_placed" | "legal_hold_lifted" | "cluster_restored" | "room_restored" | "member_removed" | "message_removed" | "group_created" | "group_changed" | "group_deleted" | "picture_removed" | "status_changed" | "emoji_deleted" | "link_previews_enabled" | "link_previews_disabled" | "public_reading_enabled" | "public_reading_disabled" | "device_history_enabled" | "device_history_disabled" | "huddles_changed" | "bot_adopted" | "setup_link_created" | "exported_room" | "messages_selected" | "exported_selection" | "exported_audit" | "private_rooms_listed" | "backup_started" | "archive_started" | "log_read" | "server_joined" | "server_removed" | "replica_joined" | "replica_removed" | "poll_closed" | "sign_in_failed" | "password_link_created" | "password_link_used" | "second_factor_added" | "second_factor_removed" | "second_factor_cleared" | "recovery_codes_replaced" | "provider_saved" | "provider_deleted" | "provider_linked" | "provider_unlinked" | "sign_in_policy_changed" | "address_changed" | "groups_mapped" | "access_revoked" | "access_suspended" | "sync_held" | "sync_approved" | "name_synced" | "import_started" | "export_started" | "exported_public" | "exported_all" | "exported_own" | "retention_changed" | "account_erased" | "bot_configured" | "bot_permissions_changed" | "bot_urls_changed" | "bot_authorized" | "guest_added" | "guest_expired" | "end_date_changed" | "manager_appointed" | "manager_dismissed" | "manager_webhooks_enabled" | "manager_webhooks_disabled" | "room_renamed" | "name_changed" | "other";
        /** @description Response to `GET /api/v1/audit`. */
        AuditAnswer: {
            /** @description Newest first. A page can be empty even if older entries exist. */
            entries: components["schemas"]["AuditEntry"][];
            /** @description Pass this value as `before` to get the next page. Omitted at the end of the log. */
            next?: string;
        };
        AuditEntry: {
            action: components["schemas"]["AuditAction"];
            /** @description The users who were added to that group. */
            added?: components["schemas"]["Person"][];
            /** @description The IP address of the client. Omitted if it is unknown. */
            address?: string;
            /** @description The user who performed the action, with their current name. Visitors, identity providers and  operators have id 0 and no name. */
            author: components["schemas"]["Person"];
            /** @description Whether an operator performed the action from the command line. */
            by_operator?: boolean;
            /** @description Depends on the action: the import source, the SHA-256 of the export manifest, the retention  period in days, or `hold` for a legal hold. For a deleted public room, its name.  For `bot_permissions_changed`, the new permissions, separated by spaces.  For `bot_urls_changed`, the hosts of the new URLs, separated by spaces.  For `huddles_changed`, the new mode. For a server or replica that joined or was removed, its name.  For `end_date_changed`, the new end date in Unix milliseconds, unless it was removed. */
            detail?: string;
            /** @description The name of the affected custom emoji. */
            emoji?: string;
            /** @description The affected group's name at the time. */
            group?: string;
            id: string;
            /** @description The sign-in method that was attempted, or the second factor that changed. */
            method?: components["schemas"]["SignInMethod"];
            /** @description The identity provider's name at the time. */
            provider?: string;
            /** @description Why the sign-in through an identity provider failed, in English. */
            reason?: string;
            /** @description The users who were removed from it. */
            removed?: components["schemas"]["Person"][];
            /** @description The role that was granted. */
            role?: components["schemas"]["AccountRole"];
            /** @description Omitted for a private room that the caller is not in. */
            room?: components["schemas"]["RoomId"];
            /** @description Empty for a private room that the caller is not in. Omitted if no room was involved. */
            room_name?: string;
            /** @description Unix time in milliseconds. */
            ts: number;
            /** @description The affected user. */
            user?: components["schemas"]["Person"];
        };
        /** @description The user went idle on this device, or is active again. There is no response. */
        AwayClientFrame: {
            /** @description `true` when idle. */
            away: boolean;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "away";
        };
        /** @description A layout block in a bot's message. Clients that render blocks show them instead of `body`. */
        Block: components["schemas"]["HeaderBlock"] | components["schemas"]["SectionBlock"] | components["schemas"]["ContextBlock"] | components["schemas"]["ImageBlock"] | components["schemas"]["ActionsBlock"] | components["schemas"]["DividerBlock"] | components["schemas"]["InputBlock"];
        /** @description Request body for `POST /api/v1/rooms/{room}/actions`: a button click or menu selection. */
        BlockAction: {
            /** @description The currently selected option in each of the message's select menus, keyed by menu id. */
            chosen?: {
                [key: string]: number;
            };
            /** @description The id of the button, select menu or field. */
            id: string;
            /** @description The index of the option. */
            option?: number | null;
            /** @description The `proof` from an `Ephemeral` message. */
            proof?: string | null;
            /** @description The `seq` of the message. Send either `seq` or `proof`. */
            seq?: number | null;
            /** @description The client's tab id. See `ModalQuery`. */
            tab?: number;
            /** @description The values of the message's fields, keyed by id. A field that is left out has its initial value. */
            values?: {
                [key: string]: string[];
            };
        };
        /** @description Response to `POST /api/v1/rooms/{room}/actions`. */
        BlockActionAnswer: {
            /** @description Why the bot did not acknowledge the action. Omitted on success. */
            failure?: components["schemas"]["ProgramFailure"];
        };
        /**
         * @description A category of accounts or rooms.
         * @enum {string}
         */
        BlockDirectory: "people" | "bots" | "public_rooms" | "private_rooms" | "direct_messages" | "group_messages";
        /** @description An element in a block. Only `text` elements use Markdown; all other strings are plain text. */
        BlockElement: components["schemas"]["TextBlockElement"] | components["schemas"]["ImageBlockElement"] | components["schemas"]["ButtonBlockElement"] | components["schemas"]["FieldBlockElement"] | components["schemas"]["SelectBlockElement"];
        /** @description A form field. Its value is a list of strings, which is empty if nothing is entered. */
        BlockField: {
            /** @description Send an action whenever the value changes. */
            action_on_change: boolean;
            /** @description Send an action when the user presses Enter. */
            action_on_enter: boolean;
            autofocus: boolean;
            confirm?: components["schemas"]["BlockQuestion"];
            /** @description The key in `values`. In an `input` block, it stays the same when the bot updates the block. */
            id: string;
            /** @description What a `directory` field offers. */
            include?: components["schemas"]["BlockDirectory"][];
            initial: string[];
            kind: components["schemas"]["BlockFieldKind"];
            /** @description The largest allowed number. */
            max?: string;
            /** @description The maximum number of strings in the value. */
            max_items: number;
            max_length: number;
            /** @description The smallest allowed number. */
            min?: string;
            /** @description The minimum length of a text, or of the query for `external` options, in characters. */
            min_length: number;
            /** @description An `external` field lists only its initial options. */
            options?: components["schemas"]["BlockOption"][];
            /** @description Plain text. May be empty. */
            placeholder: string;
            /** @description A form cannot be submitted while this field is empty. */
            required: boolean;
            /** @description The client preselects the open room. */
            select_open_room?: boolean;
            /** @description The time zone in which the bot interprets a `time`. Plain text. */
            time_zone?: string;
        };
        /**
         * @description Determines the format of a value: `2030-12-31` for `date`, `23:59` for `time`, Unix time in seconds  for `date_time`, `user:7` or `room:3` for `directory`, and an option's `value` for fields with options.
         * @enum {string}
         */
        BlockFieldKind: "text" | "multiline" | "email" | "url" | "integer" | "decimal" | "date" | "time" | "date_time" | "checkboxes" | "radio" | "select" | "external" | "directory" | "unsupported";
        /** @description An externally hosted image. The gateway proxies it, so the host cannot track readers. */
        BlockImage: {
            /** @description Plain text. */
            alt: string;
            /** @description For a stored message, fetch the image from `rooms/{room}/messages/{seq}/images/{id}`. */
            id: string;
            /** @description The original `http` or `https` URL. Show it as a link if the image cannot be displayed. */
            url: string;
        };
        BlockOption: {
            /** @description Markdown. */
            description?: string;
            /** @description The group heading. Adjacent options with the same heading form a group. */
            group?: string;
            label: string;
            /** @description A formatted version of `label`. */
            markdown?: string;
            /** @description What to send in `values`. Omitted in a `select` element, whose options are sent by index. */
            value?: string;
        };
        /** @description The options that a bot suggests for an `external` field. */
        BlockOptionsAnswer: {
            /** @description Why the bot did not respond. Omitted on success. */
            failure?: components["schemas"]["ProgramFailure"];
            /** @description Each `value` is valid for a day. Its part before the dot identifies the option across responses. */
            options: components["schemas"]["BlockOption"][];
        };
        /** @description Request body of `PUT /api/v1/me/blocked/{user}`. */
        BlockPerson: {
            /** @description `false` unblocks the person. */
            blocked: boolean;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
        };
        /** @description A confirmation dialog to show before sending an action. The client supplies its own wording for  empty strings. */
        BlockQuestion: {
            confirm: string;
            deny: string;
            /** @description Markdown. */
            text: string;
            title: string;
        };
        /** @description Response to `GET /api/v1/me/blocked`. */
        BlockedAnswer: {
            /** @description At most 1,000. */
            people: components["schemas"]["UserId"][];
        };
        /** @description An active bot with an access token. */
        BotEntry: {
            /** @description The admin who holds the bot's token. */
            admin?: components["schemas"]["UserId"];
            /** @description See the same field in `ConfigureBot`. */
            commands?: components["schemas"]["CommandEntry"][];
            created_ms: number;
            home?: boolean;
            id: components["schemas"]["UserId"];
            name: string;
            permissions?: components["schemas"]["BotPermission"][];
            shortcuts?: components["schemas"]["ShortcutEntry"][];
            /** @description When the bot last opened a Socket Mode connection. */
            socket_opened_ms?: number;
            subscriptions?: string[];
            /** @description The bot does not work, because that admin, or the one who set its URLs or installed it, is no longer an  active admin. `POST /bots/{id}/token` adopts it. */
            suspended?: boolean;
            troubles?: components["schemas"]["BotTrouble"][];
            /** @description The last 20 unsupported Slack API methods that the bot called. */
            unknown_methods?: string[];
            urls?: components["schemas"]["BotUrls"];
            /** @description See the same field in `SessionEntry`. */
            used_ms?: number;
            without_events?: components["schemas"]["BotEventKind"][];
        };
        /**
         * @description `message`: `message` events, including edits and deletions. `mention`: `app_mention`. `reaction`: `reaction_added` and `reaction_removed`. `member`: `member_joined_channel` and `member_left_channel`, and events about new users and changed rooms.
         * @enum {string}
         */
        BotEventKind: "message" | "mention" | "reaction" | "member";
        /**
         * @description What a bot may do beyond the rights of a guest. `public_rooms`: List and join public rooms. `people`: See all users and groups, and send direct messages to anyone. `email_addresses`: Read the email addresses of the users that it can see. `manage_rooms`: Create rooms, add members and set topics. Rename and archive the rooms that it created, and  remove their members. `notify_everyone`: Notify people with `@room`, `@here` and mentions of user groups.
         * @enum {string}
         */
        BotPermission: "public_rooms" | "people" | "email_addresses" | "manage_rooms" | "notify_everyone";
        /** @description The credentials of a bot with URLs. */
        BotSecrets: {
            client_id: string;
            client_secret: string;
            /** @description The key of `X-Slack-Signature`. */
            signing_secret: string;
            /** @description The `token` field of each request, which older bots check instead of the signature. */
            verification_token: string;
        };
        /** @description A problem detected with a bot. */
        BotTrouble: {
            /** @description When the problem last occurred, to within ten minutes. */
            at_ms: number;
            kind: components["schemas"]["BotTroubleKind"];
        };
        /**
         * @description `floods`: The bot exceeded its write rate limit, and calls were rejected. `unacknowledged`: The bot left 100 consecutive events unacknowledged, or stopped reading its socket. `answers_itself`: The bot posted 50 consecutive messages in a room. It does not receive its own messages until  that streak ends. `missed_events`: The bot was offline for more than 7 days and missed the older events. `ambiguous_name`: A call was rejected because the bot used a name that matches several rooms or users. `unreachable`: The bot's events URL did not respond to the URL verification. Its events wait. `rejects_events`: The bot returned an error or timed out four times for one event, which was dropped.
         * @enum {string}
         */
        BotTroubleKind: "floods" | "unacknowledged" | "answers_itself" | "missed_events" | "ambiguous_name" | "unreachable" | "rejects_events";
        /** @description The URLs of a Slack bot. With any request URL, the bot receives HTTP requests and cannot use Socket Mode. */
        BotUrls: {
            /** @description Request URLs by slash command. The leading slash is optional. */
            command_urls?: {
                [key: string]: string;
            };
            /** @description The request URL for slash commands that are not in `command_urls`. */
            commands?: string;
            /** @description The request URL for events. */
            events?: string;
            /** @description The request URL for buttons, shortcuts and modals. */
            interactions?: string;
            /** @description The request URL for the options of external selects. The default is `interactions`. */
            options?: string;
            /** @description The redirect URLs for OAuth, at most 10. */
            redirects?: string[];
            /** @description The URL at which the bot reaches Chatterbox, for `response_url`. The default is `public_url`, or  else the URL of the request that saves these settings. */
            server?: string;
        };
        /** @description The result of a URL verification. */
        BotVerification: {
            /** @description What failed, in English. Omitted if the bot returned the challenge. */
            error?: string;
        };
        /** @description Response to `GET /api/v1/bots`. */
        BotsAnswer: {
            bots: components["schemas"]["BotEntry"][];
        };
        ButtonBlockElement: {
            confirm?: components["schemas"]["BlockQuestion"];
            /** @description The id to send in `BlockAction`. It changes when the bot changes the button's action. */
            id: string;
            label: string;
            style?: components["schemas"]["ButtonStyle"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "button";
            /** @description An `http` or `https` URL that also opens when the button is clicked. */
            url?: string;
        };
        /** @enum {string} */
        ButtonStyle: "primary" | "danger";
        /**
         * @description Why the gateway is closing the connection. `drain`: The gateway is shutting down.
         * @enum {string}
         */
        ByeReason: "drain";
        /** @description The gateway is shutting down. */
        ByeServerFrame: {
            /** @description How long to wait before reconnecting to any gateway. */
            after_ms: number;
            reason: components["schemas"]["ByeReason"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "bye";
        };
        /** @description Request body for `PATCH /api/v1/groups/{id}`. Omitted fields are unchanged. */
        ChangeGroup: {
            /** @description New members. */
            add?: number[];
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            description?: string | null;
            name?: string | null;
            /** @description Members to remove, even if they are in `add`. */
            remove?: number[];
        };
        /** @description Request body for `PATCH /api/v1/me`. Missing fields stay unchanged. */
        ChangeMe: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description 0 to 12, as in `Me`. */
            colour?: number | null;
            name?: string | null;
            /** @description Pronouns, such as `they/them`. An empty string clears them. */
            pronouns?: string | null;
            /** @description An empty status clears the current status. */
            status?: {
                /** @description One emoji, or empty. */
                emoji?: string;
                /** @description At most 100 characters. */
                text?: string;
                /** @description When the status expires, in Unix milliseconds. 0 means never. */
                until_ms?: number;
            } | null;
            /** @description A time zone, such as `Europe/Berlin`. An empty string clears it. */
            time_zone?: string | null;
            /** @description The user's job title. An empty string clears it. */
            title?: string | null;
        };
        /** @description Request body for `PUT /api/v1/me/notifications`. */
        ChangeNotifications: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description A user's preferences for all notifications. */
            preferences: {
                /** @description Hides the author and message text in notifications. */
                hide_text?: boolean;
                /** @description A message that contains one of these words notifies the user like a mention. */
                keywords?: string[];
                /** @description Notifications are paused until this time, in Unix milliseconds. */
                paused_until_ms?: number;
                /** @description The start of quiet hours, in minutes after midnight. */
                quiet_from?: number;
                /** @description The end of quiet hours, in minutes after midnight. Quiet hours are off if start and end are  equal. */
                quiet_until?: number;
                /** @description The time zone for quiet hours, such as `Europe/Berlin`. */
                time_zone?: string;
            };
        };
        /** @description Request body for `POST /api/v1/me/password`. */
        ChangePassword: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The current password, if the account has one. */
            current?: string | null;
            /** @description The new password. */
            password: string;
        };
        /** @description Request body for `PATCH /api/v1/people/{id}`, with one of `role`, `active`, `name` and `until_ms`. */
        ChangePerson: {
            /** @description `false` deactivates the account, `true` reactivates it. */
            active?: boolean | null;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The caller's password, needed to deactivate the caller's own account. */
            current?: string | null;
            name?: string | null;
            role?: ("owner" | "admin" | "moderator" | "member" | "guest" | "bot") | null;
            /** @description When a guest's account is deactivated, in Unix milliseconds. 0 removes the end date. */
            until_ms?: number | null;
        };
        /** @description Request body for `PATCH /api/v1/rooms/{room}/controls`. Omitted fields are unchanged. */
        ChangeRoomControls: {
            allow_replies?: boolean | null;
            announcement?: boolean | null;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description Replaces the list. New entries must be members of the room. */
            exempt?: number[] | null;
            /** @description Only owners and admins can choose a group. 0 stops following, and the members stay. */
            group?: number | null;
            restrict_mentions?: boolean | null;
        };
        /** @description Request body for `PATCH /api/v1/later/scheduled/{id}`. Omitted fields are unchanged. */
        ChangeScheduled: {
            /** @description The new send time. Setting it also reschedules a failed message. */
            at_ms?: number | null;
            body?: string | null;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description Deletes all of the message's attachments. */
            remove_files?: boolean;
        };
        /** @description Request body for `PATCH /api/v1/settings`. Send at least one setting. Omitted settings are  unchanged. */
        ChangeSettings: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description Whether everyone except guests and bots can read and search public rooms without joining. */
            public_rooms_readable?: boolean | null;
            sign_up?: ("closed" | "open" | "invitation") | null;
            /** @description The team name: 1 to 64 characters, or empty for none. */
            team?: string | null;
        };
        /** @description Request body for `PATCH /api/v1/team`. Send at least one setting. Omitted settings are  unchanged. */
        ChangeTeam: {
            /** @description An HTTPS URL. An empty string clears it. */
            call_url?: string | null;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description Replaces the list. The rooms must be public, and not archived. */
            default_rooms?: number[] | null;
            /** @description Whether clients may store recent messages on the device. */
            device_history?: boolean | null;
            huddles?: ("on" | "off" | "relay_only") | null;
            /** @description Whether managers may add incoming webhooks to their rooms. If not, their webhooks are suspended. */
            manager_webhooks?: boolean | null;
        };
        /** @description Team-wide data changed. Sent only to clients that set `changes` in `start`. */
        ChangedServerFrame: {
            /** @description New and changed entries of `GET /people`. */
            people?: components["schemas"]["PersonEntry"][];
            reload?: components["schemas"]["Reload"][];
            /** @description Pass this value as `min_slot` to make sure that a read includes the changes. */
            slot: components["schemas"]["Slot"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "changed";
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/huddle/check`. */
        CheckHuddlePeers: {
            /** @description At most 16. */
            people: {
                /** @description The id of an account. */
                id: number;
                peer: string;
            }[];
        };
        /** @description Request body for `POST /api/v1/check-invitation`. */
        CheckInvitation: {
            /** @description The secret in the link. */
            invitation: string;
        };
        /** @description Request body for `POST /api/v1/sign-in/check-link`. */
        CheckPasswordLink: {
            /** @description The secret at the end of `#/password/SECRET`. */
            link: string;
        };
        /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
        Cid: string;
        /** @description An active imported account that has no sign-in method yet. */
        ClaimLink: {
            email?: string;
            /** @description Why the link could not be created or emailed. */
            error?: string;
            id: components["schemas"]["UserId"];
            mailed: boolean;
            name: string;
            /** @description To build the link, append `#/password/SECRET` to the web app's URL. Omitted if the link was  emailed, and for admins. */
            secret?: string;
        };
        /** @description Response to `POST /api/v1/unclaimed/links`. */
        ClaimLinksAnswer: {
            links: components["schemas"]["ClaimLink"][];
        };
        /** @description A frame from a client. */
        ClientFrame: components["schemas"]["StartClientFrame"] | components["schemas"]["SendClientFrame"] | components["schemas"]["CreateClientFrame"] | components["schemas"]["DirectClientFrame"] | components["schemas"]["InviteClientFrame"] | components["schemas"]["RemoveClientFrame"] | components["schemas"]["RenameClientFrame"] | components["schemas"]["TopicClientFrame"] | components["schemas"]["ArchiveClientFrame"] | components["schemas"]["JoinClientFrame"] | components["schemas"]["LeaveClientFrame"] | components["schemas"]["EditClientFrame"] | components["schemas"]["DeleteClientFrame"] | components["schemas"]["TakeAwayClientFrame"] | components["schemas"]["WishClientFrame"] | components["schemas"]["ReactClientFrame"] | components["schemas"]["PinClientFrame"] | components["schemas"]["ReadClientFrame"] | components["schemas"]["ReadThreadClientFrame"] | components["schemas"]["FollowClientFrame"] | components["schemas"]["TypingClientFrame"] | components["schemas"]["HuddleHereClientFrame"] | components["schemas"]["HuddleLeaveClientFrame"] | components["schemas"]["HuddleSignalClientFrame"] | components["schemas"]["AwayClientFrame"] | components["schemas"]["WatchClientFrame"] | components["schemas"]["WatchChangesClientFrame"] | components["schemas"]["FocusClientFrame"] | components["schemas"]["SlotsClientFrame"] | components["schemas"]["ResumeClientFrame"] | components["schemas"]["PingClientFrame"];
        /** @description Request body for `POST /api/v1/views/{id}/close`. */
        CloseView: {
            /** @description Closes the whole modal instead of returning to the previous view. */
            all?: boolean;
        };
        Cluster: {
            /** @description The name that the operator gave the cluster. */
            cluster: string;
            /** @description Fault injection is enabled: owners and admins can break replicas on purpose. */
            demo: boolean;
            /** @description The version number of the current voter set. */
            epoch: number;
            gateway: string;
            leader?: components["schemas"]["NodeId"];
            /** @description How many more voters can fail without stopping the cluster. */
            may_fail: number;
            /** @description Whether this gateway can reach the membership service. */
            membership: boolean;
            /** @description Whether a leader can reach a majority and decides this gateway's commands. */
            quorum: boolean;
            /** @description So many disks are nearly full that new messages are rejected. */
            read_only: boolean;
            /** @description Sorted by node. */
            replicas: components["schemas"]["Replica"][];
            /** @description The number of the Paxos group. */
            shard: number;
            /** @description The number of voters that respond to this gateway and whose disk is not stalled. */
            up: number;
            /** @description The number of voters. */
            voters: number;
        };
        /** @description Something that happened in the cluster. */
        ClusterEvent: components["schemas"]["ElectedClusterEvent"] | components["schemas"]["SilentClusterEvent"] | components["schemas"]["HeardClusterEvent"] | components["schemas"]["OutageClusterEvent"] | components["schemas"]["VotersClusterEvent"] | components["schemas"]["SkippedClusterEvent"] | components["schemas"]["FindingClusterEvent"];
        ClusterServerFrame: {
            /** @description The name that the operator gave the cluster. */
            cluster: string;
            /** @description Fault injection is enabled: owners and admins can break replicas on purpose. */
            demo: boolean;
            /** @description The version number of the current voter set. */
            epoch: number;
            gateway: string;
            leader?: components["schemas"]["NodeId"];
            /** @description How many more voters can fail without stopping the cluster. */
            may_fail: number;
            /** @description Whether this gateway can reach the membership service. */
            membership: boolean;
            /** @description Whether a leader can reach a majority and decides this gateway's commands. */
            quorum: boolean;
            /** @description So many disks are nearly full that new messages are rejected. */
            read_only: boolean;
            /** @description Sorted by node. */
            replicas: components["schemas"]["Replica"][];
            /** @description The number of the Paxos group. */
            shard: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "cluster";
            /** @description The number of voters that respond to this gateway and whose disk is not stalled. */
            up: number;
            /** @description The number of voters. */
            voters: number;
        };
        /** @description Response to `POST /api/v1/rooms/{room}/commands`. Only the caller sees it. */
        CommandAnswer: {
            /** @description The emoji that the integration uses as its avatar. */
            emoji?: string;
            /** @description The response text with its blocks, if a bot responded through Socket Mode. */
            ephemeral?: components["schemas"]["Ephemeral"];
            /** @description Why there is no response. */
            failure?: components["schemas"]["ProgramFailure"];
            /** @description The integration's name. */
            name: string;
            /** @description Why `text` could not be posted, if it was meant for the whole room. */
            not_posted?: components["schemas"]["ErrorCode"];
            /**
             * Format: uint16
             * @description The HTTP status with which the integration rejected the command.
             */
            status?: number;
            /** @description The text to show. Omitted if the response was posted to the room or was empty. */
            text?: string;
        };
        /** @description A slash command provided by an integration. */
        CommandEntry: {
            description: string;
            /** @description The command name, without the slash. */
            name: string;
            /** @description Whether a bot receives mentions, rooms and links in the command's text in Slack's markup,  such as `<@U00000007|Ann>`. */
            should_escape?: boolean;
        };
        /** @description Response to `GET /api/v1/commands`. */
        CommandsAnswer: {
            /** @description Sorted by name. */
            commands: components["schemas"]["CommandEntry"][];
        };
        /** @description Request body for `POST /api/v1/sign-in/second-factor`, with either `code` or `passkey`. */
        CompleteSignIn: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description A 6-digit authenticator app code or a recovery code. */
            code?: string | null;
            /** @description The result of `navigator.credentials.get`. */
            passkey?: {
                authenticator_data: string;
                client_data: string;
                id: string;
                signature: string;
                /** @description See the same field in `PasskeyChallenge`. */
                state: string;
                user_handle?: string | null;
            } | null;
            /** @description See the same field in `SignUp`. */
            secret?: string | null;
        };
        /** @description Request body for `PUT /api/v1/bots/{id}`. Replaces the commands and events that the bot receives. */
        ConfigureBot: {
            /** @description Clears the bot's `unknown_methods` and `troubles`. */
            clear_reports?: boolean;
            /** @description The bot's slash commands. The leading slash is optional. */
            commands?: {
                description: string;
                /** @description The command name, without the slash. */
                name: string;
                /** @description Whether a bot receives mentions, rooms and links in the command's text in Slack's markup,  such as `<@U00000007|Ann>`. */
                should_escape?: boolean;
            }[];
            /** @description Whether the bot has a Home tab. Unchanged if omitted. */
            home?: boolean | null;
            /** @description The bot's shortcuts, at most 10. Unchanged if omitted. */
            shortcuts?: {
                /** @description The id that the bot listens for. */
                callback_id: string;
                /** @description The label in the menu. */
                name: string;
                /**
                 * @description `global`: Available everywhere. `message`: Acts on a message.
                 * @enum {string}
                 */
                type: "global" | "message";
            }[] | null;
            /** @description Slack's names of the only events that the bot receives, such as `app_mention` or `message.im`.  `without_events` still applies. Empty: all events. Unchanged if omitted. */
            subscriptions?: string[] | null;
            /** @description The event types that the bot does not receive. */
            without_events?: ("message" | "mention" | "reaction" | "member")[];
        };
        /** @description Request body for `POST /api/v1/me/confirm`, with one of `password`, `code` and `passkey`. */
        ConfirmSession: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description See the same field in `CompleteSignIn`. */
            code?: string | null;
            /** @description The result of `navigator.credentials.get`. */
            passkey?: {
                authenticator_data: string;
                client_data: string;
                id: string;
                signature: string;
                /** @description See the same field in `PasskeyChallenge`. */
                state: string;
                user_handle?: string | null;
            } | null;
            /** @description The Chatterbox password, or the password of a linked LDAP account. */
            password?: string | null;
        };
        /** @description What an admin is asked to allow. */
        ConsentAnswer: {
            bot: components["schemas"]["UserId"];
            /** @description The URL that tells the bot that the admin has declined. */
            cancel_url: string;
            name: string;
            /** @description The permissions that the bot will have, including any that it already has. */
            permissions: components["schemas"]["BotPermission"][];
            /** @description The URL that will receive the authorization code. */
            redirect_uri: string;
            /** @description The requested scopes that Chatterbox does not support. */
            unsupported_scopes: string[];
        };
        /** @description A line of small text and icons. */
        ContextBlock: {
            elements: components["schemas"]["BlockElement"][];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "context";
        };
        /** @description The room's controls changed. */
        ControlsEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            controls: components["schemas"]["RoomControls"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "controls";
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /**
         * @description Whether a replica stores a log entry. `here`: The entry is in the replica's log on disk. `compacted`: The replica applied the entry and later removed it from the log. `missing`: The replica has not received the entry. `silent`: The replica does not respond.
         * @enum {string}
         */
        CopyState: "here" | "compacted" | "missing" | "silent";
        /** @description Request body for `POST /api/v1/bots`. */
        CreateBot: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            name: string;
            /** @description See the same field in `CreateToken`. */
            secret: string;
        };
        /** @description Request body for `POST /api/v1/imported-bots/{id}/token` and `POST /api/v1/bots/{id}/token`. */
        CreateBotToken: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description See the same field in `CreateToken`. */
            secret: string;
        };
        /** @description Creates a room and joins it. */
        CreateClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            name: string;
            /** @description Only members can see a private room and add people to it. */
            private?: boolean;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "create";
        };
        /** @description Request body for `POST /api/v1/groups`. */
        CreateGroup: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            description?: string;
            members?: number[];
            /** @description The group name, without the `@`. It must differ from all user names and other group names. */
            name: string;
        };
        /** @description Request body for `POST /api/v1/hooks`. */
        CreateHook: {
            /** @description Whether the webhook's messages may notify everyone in the room. */
            calls_room?: boolean;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The name of the bot that posts the messages. */
            name: string;
            /** @description The id of a room. */
            room: number;
            /** @description 32 to 128 random characters that form the end of the webhook URL. The server stores only a  hash. */
            secret: string;
        };
        /** @description Request body for `POST /api/v1/invitations`. */
        CreateInvitation: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description Like `uses`, but 0 means unlimited. */
            max_uses?: number | null;
            /**
             * @description The role for invited users: member or guest. `owner`: Has all permissions. `admin`: Manages invitations and accounts with a lower role. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms they were added to and the people in those rooms. `bot`: An integration's account, with a guest's permissions and any that an admin has granted it.
             * @enum {string}
             */
            role: "member" | "guest";
            /** @description A room that invited users join. The caller must be a member. */
            room?: number | null;
            /** @description 32 to 128 random characters, created by the client. The link is `#/invitation/SECRET`. */
            secret: string;
            /** @description When the invitation expires, in Unix milliseconds. If omitted or 0, it never expires. */
            until_ms?: number;
            /** @description How many accounts the invitation can create: 1 to 1000. Send either `uses` or `max_uses`. */
            uses?: number | null;
        };
        /** @description Request body for `POST /api/v1/outgoing-hooks`. Creates a slash command, or an outgoing webhook  for a room. */
        CreateOutgoingHook: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The slash command. Send either `command` or `room`. */
            command?: string | null;
            /** @description What the command does. */
            description?: string;
            /** @description The name of the bot that posts the responses. */
            name: string;
            /** @description The room whose messages are sent to the webhook. */
            room?: number | null;
            /** @description The signing secret, 16 to 128 characters. Generate a new secret or reuse the integration's  existing one. */
            secret: string;
            /** @description The URL at which the integration receives requests. */
            url: string;
            /** @description Trigger words. A message is sent only if it begins with one of them. If the list is empty,  all messages are sent. */
            words?: string[];
        };
        /** @description Request body for `POST /api/v1/me/tokens`. */
        CreateToken: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description A name that describes the token's purpose. */
            name: string;
            /**
             * @description What an access token allows. `read`: Read rooms, messages and files. `write`: Read access, plus writing messages, files and reminders. `all`: Everything that the account is allowed to do.
             * @enum {string}
             */
            scope: "read" | "write" | "all";
            /** @description 32 to 128 random characters. Retrying the request returns the same token. */
            secret: string;
            /** @description When the token expires, in Unix milliseconds. If omitted, the token never expires. */
            until_ms?: number;
        };
        CreatedEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "created";
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description Request body for `POST /api/v1/me/deactivate`. */
        Deactivate: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The current password, if the account has one. */
            current?: string | null;
        };
        /** @description Deletes one of the user's own messages. */
        DeleteClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /** @description The sequence number of an event in a room: 1, 2, 3 … without gaps. */
            seq: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "delete";
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/delete`. */
        DeleteRoom: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The room's current name, as confirmation. */
            name: string;
        };
        /** @description A message was deleted by its author, or removed by a moderator. */
        DeletedEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /** @description The messages that expired. `of` is the first of them. */
            expired?: components["schemas"]["Seq"][];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "deleted";
            of: components["schemas"]["Seq"];
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description Opens a direct message conversation with these users, creating it if necessary. */
        DirectClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description 1 to 7 other users, or only the caller for the caller's own notes. */
            people: number[];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "direct";
        };
        /** @description LDAP server settings. An empty filter or attribute uses the default, which suits OpenLDAP. */
        DirectorySettings: {
            base_dn: string;
            /** @description The service account's DN. If empty, searches are anonymous. */
            bind_dn: string;
            /** @description Minutes between LDAP syncs. Use at least 5, or 0 to turn syncing off. */
            compare_minutes: number;
            /** @description The email address attribute. Defaults to `mail`. */
            email_attribute: string;
            /** @description The filter that selects users. Defaults to `(objectClass=inetOrgPerson)`. */
            filter: string;
            /** @description The group membership attribute. Defaults to `memberOf`. */
            groups_attribute: string;
            /** @description An attribute that identifies a user and never changes. Defaults to `entryUUID`. */
            id_attribute: string;
            /** @description The username attribute. Defaults to `uid`. */
            login_attribute: string;
            /** @description The display name attribute. Defaults to `cn`. */
            name_attribute: string;
            /** @description `ldaps://HOST`, or `ldap://HOST` for StartTLS. */
            url: string;
        };
        DividerBlock: {
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "divider";
        };
        /** @description The response to a request that changes a room or a message. Equivalent to the `done` frame. */
        Done: {
            /** @description Whether an earlier request with the same `cid` has already made the change. */
            dup: boolean;
            room: components["schemas"]["RoomId"];
            /** @description Pass this value as `min_slot` to read the change from any gateway. */
            slot: components["schemas"]["Slot"];
        };
        /** @description A request other than `send` is committed and applied. */
        DoneServerFrame: {
            cid: components["schemas"]["Cid"];
            /** @description The request was already committed. */
            dup: boolean;
            room: components["schemas"]["RoomId"];
            slot: components["schemas"]["Slot"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "done";
        };
        /** @description The edit that produced a message's current text. */
        Edit: {
            /** @description The `seq` of the edit event. */
            seq: components["schemas"]["Seq"];
            /** @description Unix time in milliseconds, from the leader's clock. */
            ts: number;
        };
        /** @description Edits one of the user's own messages. */
        EditClientFrame: {
            /** @description The new text. */
            body: string;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /** @description The sequence number of an event in a room: 1, 2, 3 … without gaps. */
            seq: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "edit";
        };
        /** @description Request body for `PATCH /api/v1/rooms/{room}/messages/{seq}`. */
        EditMessage: {
            /** @description The new text. It may be empty if the message has files. */
            body: string;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
        };
        /** @description A message was edited. */
        EditedEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /** @description Replaces the previous blocks, even if the list is empty. */
            blocks?: components["schemas"]["Block"][];
            /** @description The new text; empty if the message was deleted later. */
            body: string;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "edited";
            /** @description The mentioned users, unless a later edit replaced them. */
            mentions?: components["schemas"]["UserId"][];
            /** @description The `seq` of the affected message. `of` has the same meaning in other events. */
            of: components["schemas"]["Seq"];
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description A new leader was elected. */
        ElectedClusterEvent: {
            /** @description The new leader's ballot, as `round.node`. */
            ballot: string;
            /** @description The version number of the voter set. */
            epoch: number;
            /** @description Milliseconds from the previous leader's last activity until the new leader accepted  commands. */
            gap_ms?: number;
            node: components["schemas"]["NodeId"];
            /** @description The previous leader, if known. */
            previous?: components["schemas"]["NodeId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            what: "elected";
        };
        /** @description Response to `GET /api/v1/emoji`. */
        EmojiAnswer: {
            /** @description Ordered by name. */
            emoji: components["schemas"]["EmojiEntry"][];
        };
        /** @description A custom emoji, written as `:name:` in messages and reactions. */
        EmojiEntry: {
            /** @description The user who added the emoji. Guests and bots see this field only for their own emoji. */
            created_by?: components["schemas"]["UserId"];
            /** @description Unix time in milliseconds. */
            created_ms: number;
            /** @description The emoji name, without colons. */
            name: string;
            /** @description Download the image from `files/{id}`. */
            picture: components["schemas"]["FileId"];
        };
        /** @description Request body for `PUT /api/v1/link-previews`. */
        EnableLinkPreviews: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            enabled: boolean;
        };
        /** @description A bot message that only one user sees. It is not stored. */
        Ephemeral: {
            author: components["schemas"]["Person"];
            blocks?: components["schemas"]["Block"][];
            /** @description Markdown. An empty body removes the message with this id. */
            body: string;
            /** @description A later ephemeral message with the same id replaces this message. */
            id: string;
            /** @description A token to send in `BlockAction`, valid for a day. Present if the message has buttons or  select menus. */
            proof?: string;
            /** @description The thread in which to show the message. */
            reply_to?: components["schemas"]["Seq"];
            room: components["schemas"]["RoomId"];
        };
        /** @description A bot message that only this user sees. It is delivered only to sockets that are open at the  time. */
        EphemeralServerFrame: {
            message: components["schemas"]["Ephemeral"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "ephemeral";
        };
        /** @description Request body for `POST /api/v1/people/{id}/erase`. */
        EraseAccount: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description Also deletes the account's messages and files. */
            messages?: boolean;
            /** @description Also deletes the rooms, direct conversations and custom emoji that the account created, with  everyone's messages in those rooms. Not allowed for the caller's own account. */
            rooms?: boolean;
        };
        /** @description A request failed. */
        ErrServerFrame: {
            code: components["schemas"]["ErrorCode"];
            /** @description An explanation in English. It can change, so check `code` and `reason` instead. */
            message: string;
            reason: components["schemas"]["ErrorReason"];
            /** @description The `cid` of the request, if the frame had one. */
            ref?: components["schemas"]["Cid"];
            /** @description How long to wait before trying again. */
            retry_ms?: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "err";
            /** @description The same request, with the same `cid`, may succeed later. */
            temporary: boolean;
        };
        /** @description The body of an HTTP error. */
        ErrorAnswer: {
            error: components["schemas"]["ErrorBody"];
        };
        /** @description An HTTP error. An `err` frame has the same fields, except `param`. */
        ErrorBody: {
            code: components["schemas"]["ErrorCode"];
            /** @description An explanation in English. It can change, so check `code` and `reason` instead. */
            message: string;
            /** @description The invalid request field or search term. Only some errors name it. */
            param?: string;
            reason: components["schemas"]["ErrorReason"];
            /** @description How long to wait before trying again. */
            retry_ms?: number;
            /** @description The same request may succeed later. */
            temporary: boolean;
        };
        /**
         * @description The category of an error. See "Errors" in docs/protocol.md for the HTTP status of each code. `bad_request`: The input is invalid. The message names the field and the allowed values. `unauthenticated`: The session is missing, expired or revoked. `forbidden_origin`: The request comes from another website. `forbidden`: The user's role or the room type does not allow the action. `not_found`: The resource does not exist or is hidden from the user. `second_factor_needed`: The password is correct, but the account also requires a second factor. `second_factor_missing`: The team requires two-factor authentication, and the user must set it up first. `confirmation_needed`: A sensitive change needs `POST /api/v1/me/confirm` first. `locked`: Authenticator app codes are temporarily blocked after too many wrong attempts. `passwords_off`: The user must sign in through an identity provider. `link_needed`: An existing account has the same email address. Its user must link the identity provider  first. `not_admitted`: The identity provider authenticated the user, but the user is not allowed on this server. `provider_failed`: The identity provider or LDAP server is unreachable or sent an invalid response. `sign_up_closed`: Sign-up is closed, or needs a valid invitation. `room_archived`: The room is read-only. `huddle_full`: The huddle has its maximum number of participants. `turn_missing`: Huddles are set to relay only, but there is no TURN server. `too_large`: A size limit was exceeded. `rate_limited`: A rate or count limit was exceeded. `no_quorum`: A majority of the replicas is unreachable. `overloaded`: The gateway or the replicas are overloaded or temporarily unavailable. `behind`: No replica has applied the slot that the client has seen. `no_space`: The disks of the replicas are full. `internal`: A bug.
         * @enum {string}
         */
        ErrorCode: "not_member" | "name_taken" | "wrong_credentials" | "bad_request" | "unauthenticated" | "forbidden_origin" | "forbidden" | "not_found" | "second_factor_needed" | "second_factor_missing" | "confirmation_needed" | "locked" | "passwords_off" | "link_needed" | "not_admitted" | "provider_failed" | "sign_up_closed" | "room_archived" | "huddle_full" | "turn_missing" | "too_large" | "rate_limited" | "no_quorum" | "overloaded" | "behind" | "no_space" | "internal";
        /**
         * @description The cause of an error, or else its code. A reason never changes, but later versions add new ones. See  docs/integrate/error-reasons.md.
         * @enum {string}
         */
        ErrorReason: "account_creation_disabled" | "account_deactivated" | "account_erased" | "account_inactive" | "account_managed_by_provider" | "account_quota_exceeded" | "already_signed_in" | "announcement_room" | "bad_request" | "behind" | "blocked_by_user" | "blocks_too_large" | "body_too_long" | "bot_access_requires_owner" | "bot_cannot_join_huddle" | "bot_has_request_url" | "bot_not_found" | "bot_token_requires_owner" | "cannot_archive_default_room" | "cannot_block_user" | "cannot_change_bot_password" | "cannot_edit_huddle" | "cannot_edit_poll" | "cannot_email_reset_link" | "cannot_erase_own_account" | "cannot_erase_own_rooms" | "cannot_hide_room" | "cid_reused" | "cluster_room_read_only" | "confirmation_needed" | "credential_used_or_expired" | "default_room_must_stay_public" | "delivery_claimed" | "email_invitation_single_use" | "emoji_name_taken" | "empty_message" | "expiring_token" | "export_in_progress" | "external_id_taken" | "file_lost" | "file_not_found" | "file_too_large" | "forbidden" | "forbidden_origin" | "group_change_requires_owner" | "group_not_found" | "guest_requires_manager" | "home_tab_disabled" | "hourly_member_limit" | "hourly_mention_limit" | "hourly_room_limit" | "huddle_full" | "huddles_disabled" | "identity_already_linked" | "identity_source_changed" | "image_too_large" | "import_in_progress" | "imported_bot_not_found" | "insufficient_role" | "insufficient_scope" | "integration_account" | "internal" | "invalid_authorization_code" | "invalid_bot_action" | "invalid_bot_commands" | "invalid_bot_event_kind" | "invalid_bot_subscriptions" | "invalid_bot_urls" | "invalid_call_url" | "invalid_cid" | "invalid_cluster_event" | "invalid_colour" | "invalid_default_rooms" | "invalid_device_name" | "invalid_direct_room_size" | "invalid_email" | "invalid_emoji" | "invalid_emoji_name" | "invalid_end_date" | "invalid_exempt_members" | "invalid_file_name" | "invalid_group_description" | "invalid_huddle_mode" | "invalid_import_step" | "invalid_invitation" | "invalid_invitation_expiry" | "invalid_invitation_uses" | "invalid_language" | "invalid_lease" | "invalid_link_preview" | "invalid_manager" | "invalid_name_characters" | "invalid_name_length" | "invalid_notification_level" | "invalid_notification_preferences" | "invalid_outgoing_webhook" | "invalid_password_hash" | "invalid_password_length" | "invalid_password_link" | "invalid_poll_choice" | "invalid_poll_end" | "invalid_poll_options" | "invalid_poll_question" | "invalid_pronouns" | "invalid_provider" | "invalid_push_subscription" | "invalid_retention_policy" | "invalid_role" | "invalid_room_name_characters" | "invalid_room_name_length" | "invalid_second_factor" | "invalid_sections" | "invalid_shortcuts" | "invalid_sign_in_policy" | "invalid_sign_up_mode" | "invalid_slash_command" | "invalid_status" | "invalid_team_name" | "invalid_ticket" | "invalid_time_zone" | "invalid_title" | "invalid_token_hash" | "invalid_topic" | "invalid_trigger_words" | "invalid_upload_chunk" | "invalid_view" | "invitation_expired" | "invitation_not_found" | "invitation_required" | "invitation_revoked" | "invitation_used_up" | "last_owner" | "last_second_factor" | "last_sign_in_method" | "leader_timeout" | "lease_held" | "link_needed" | "locked" | "malformed_credentials" | "manager_webhooks_off" | "maybe_already_sent" | "message_deleted" | "message_not_found" | "message_too_long" | "name_taken" | "no_quorum" | "no_space" | "not_admitted" | "not_allowed_in_direct_room" | "not_author" | "not_found" | "not_member" | "not_own_session" | "notifications_claimed" | "overloaded" | "own_message" | "owner_exists" | "passkey_rejected" | "password_changed" | "password_insufficient" | "password_reset_requires_owner" | "password_sign_up_disabled" | "password_too_common" | "passwords_off" | "poll_ended" | "poll_not_found" | "provider_changed" | "provider_failed" | "provider_not_found" | "provider_required" | "public_provider_unrestricted" | "rate_limited" | "reactivation_requires_owner" | "reminder_not_found" | "replicas_unavailable" | "room_archived" | "room_mention_restricted" | "room_name_mismatch" | "room_name_taken" | "room_not_found" | "room_on_legal_hold" | "route_not_found" | "scheduled_message_not_found" | "scope_required" | "search_empty" | "search_filter_conflict" | "search_filter_in_or" | "search_filter_negated" | "search_filter_unknown" | "search_invalid_date" | "search_too_many_words" | "second_factor_missing" | "second_factor_needed" | "second_factor_not_set_up" | "server_bug" | "server_quota_exceeded" | "session_required" | "setup_link_required" | "shutting_down" | "sign_in_expired" | "sign_up_closed" | "single_choice_poll" | "slash_command_not_found" | "slash_command_taken" | "sso_required" | "storage_damaged" | "stream_not_found" | "stream_offset_mismatch" | "stream_too_large" | "sync_approval_mismatch" | "thread_not_found" | "time_in_past" | "time_too_far" | "token_expired_or_revoked" | "token_in_use" | "too_large" | "too_many_added_members" | "too_many_attempts" | "too_many_blocked_users" | "too_many_emoji" | "too_many_files" | "too_many_group_members" | "too_many_group_rooms" | "too_many_groups" | "too_many_managers" | "too_many_own_emoji" | "too_many_own_pins" | "too_many_own_reactions" | "too_many_own_webhooks" | "too_many_passkeys" | "too_many_pins" | "too_many_providers" | "too_many_reactions" | "too_many_reminders" | "too_many_saved_messages" | "too_many_scheduled_messages" | "too_many_tokens" | "too_many_uploads" | "too_many_views" | "too_many_webhooks" | "turn_missing" | "unauthenticated" | "unknown_emoji" | "upgrade_in_progress" | "upload_incomplete" | "upload_offset_mismatch" | "user_blocked" | "user_name_taken" | "user_not_found" | "view_hash_mismatch" | "view_not_found" | "write_limit" | "wrong_code" | "wrong_credentials";
        /** @description A room event. Events arrive in `seq` order. */
        EvServerFrame: {
            ev: components["schemas"]["Event"];
            room: components["schemas"]["RoomId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "ev";
        };
        /** @description A room event. Replicas store every event. */
        Event: components["schemas"]["MessageEvent"] | components["schemas"]["EditedEvent"] | components["schemas"]["DeletedEvent"] | components["schemas"]["ReactionAddedEvent"] | components["schemas"]["ReactionRemovedEvent"] | components["schemas"]["PinnedEvent"] | components["schemas"]["UnpinnedEvent"] | components["schemas"]["CreatedEvent"] | components["schemas"]["JoinedEvent"] | components["schemas"]["LeftEvent"] | components["schemas"]["AddedEvent"] | components["schemas"]["RemovedEvent"] | components["schemas"]["RenamedEvent"] | components["schemas"]["TopicEvent"] | components["schemas"]["ControlsEvent"] | components["schemas"]["ManagersEvent"] | components["schemas"]["MadePrivateEvent"] | components["schemas"]["ArchivedEvent"] | components["schemas"]["RestoredEvent"] | components["schemas"]["NoticeEvent"];
        /** @description Response to `GET /api/v1/rooms/{room}/events`. */
        EventsAnswer: {
            /** @description Sorted by ascending `seq`, without gaps unless the request has `skip_replies`. */
            events: components["schemas"]["Event"][];
            /** @description The highest `seq` of the room. */
            head: components["schemas"]["Seq"];
            /** @description The slot at which the replica read this data. Send it as `min_slot` in later requests, so  that no gateway returns older data. */
            slot: components["schemas"]["Slot"];
        };
        FieldBlockElement: {
            field: components["schemas"]["BlockField"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "field";
        };
        /** @description A file attached to a message. Download it from `files/{id}`. */
        File: {
            /** @description A placeholder to show while the image loads. See <https://blurha.sh>. */
            blurhash?: string;
            height?: number;
            id: components["schemas"]["FileId"];
            name: string;
            /** @description In bytes. */
            size: number;
            /** @description The file's MIME type. Only a few types are recognised; all others are  `application/octet-stream`. */
            type: string;
            /** @description The image or video width in pixels, if the author's client reported it. */
            width?: number;
        };
        /** @description Response to `PUT /api/v1/files/{name}`. */
        FileAnswer: {
            /** @description The uploaded file. To attach it, pass its `id` in `files` when you send a message. */
            file: components["schemas"]["File"];
        };
        /** @description A file id. It is a JSON string, because it can exceed JavaScript's safe integer range. */
        FileId: string;
        /** @description Request body for `POST /api/v1/rooms/{room}/options`: a search in an `external` field. */
        FindBlockOptions: {
            /** @description The id of the field. */
            id: string;
            /** @description The `proof` from an `Ephemeral` message. */
            proof?: string | null;
            /** @description What the user has typed. */
            query: string;
            /** @description The `seq` of the message. Send either `seq` or `proof`. */
            seq?: number | null;
        };
        /** @description An integrity check reports corruption in data that is identical on a majority of the  replicas. */
        FindingClusterEvent: {
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            what: "finding";
        };
        /** @enum {string} */
        FindingReason: "event" | "not_a_message" | "unknown_room" | "malformed" | "limit" | "picture_unusable" | "file_not_included" | "file_deleted" | "file_withheld" | "file_too_large" | "fetch_failed" | "missing" | "differs" | "shortened" | "access" | "deleted_here" | "file_unused" | "omitted";
        /** @description Response to `GET /api/v1/rooms/{room}/first-message`. */
        FirstMessageAnswer: {
            /** @description Omitted if the room has no message from that time on. */
            seq?: components["schemas"]["Seq"];
        };
        /** @description Limits typing notifications to the room on the screen, or turns them off. There is no  response. */
        FocusClientFrame: {
            /** @description The id of a room. */
            room?: number | null;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "focus";
        };
        /** @description Follows or unfollows a thread. */
        FollowClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description `false` unfollows the thread. */
            on: boolean;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "follow";
            /** @description The thread's first message. */
            thread: number;
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/messages/{seq}/follow`. */
        FollowThread: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description `false` unfollows the thread. */
            on: boolean;
        };
        /** @description Request body for `POST /api/v1/sign-in/forgot`. */
        ForgotPassword: {
            /** @description The account name or confirmed email address. */
            name: string;
        };
        /** @description A range of events that the gateway does not replay. The client loads them over HTTP when  needed. */
        GapServerFrame: {
            /** @description The first missing event. */
            from: components["schemas"]["Seq"];
            room: components["schemas"]["RoomId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "gap";
            /** @description The last missing event. */
            to: components["schemas"]["Seq"];
        };
        /** @description The parameters of a bot's authorization URL: the query of `GET /api/v1/oauth/consent`, and the request  body for `POST /api/v1/oauth/consent`. */
        GrantConsent: {
            client_id: string;
            /** @description One of the bot's redirect URLs, or a path below one. Defaults to the first redirect URL. */
            redirect_uri?: string;
            /** @description Slack's bot scopes, separated by commas or spaces. */
            scope?: string;
            /** @description Passed back to the bot unchanged. */
            state?: string;
        };
        GrantConsentAnswer: {
            /** @description The redirect URL with `code` and `state`. Request it to finish the installation. */
            url: string;
        };
        /** @description Response to `POST /api/v1/groups`. */
        GroupAnswer: {
            id: number;
        };
        /** @description A user group that can be mentioned. */
        GroupEntry: {
            /** @description May be empty. */
            description: string;
            id: number;
            /** @description The members that the caller can see, including deactivated users. Sorted by id. */
            members: components["schemas"]["UserId"][];
            /** @description The group name, without the `@`. */
            name: string;
        };
        /** @description A held sync would remove `affected` of the `total` checked members from the group with this id. */
        GroupLoss: {
            affected: number;
            id: number;
            total: number;
        };
        GroupMapping: {
            /** @description A group at the identity provider. */
            group: string;
            /** @description The id of a Chatterbox group. */
            id: number;
        };
        /** @description Response to `GET /api/v1/groups`. */
        GroupsAnswer: {
            /** @description Sorted by name. */
            groups: components["schemas"]["GroupEntry"][];
        };
        HeaderBlock: {
            /** @description Plain text. */
            text: string;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "header";
        };
        /** @description The leader regained contact with a voter. */
        HeardClusterEvent: {
            /** @description How long the voter was unreachable, in milliseconds. */
            after_ms?: number;
            node: components["schemas"]["NodeId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            what: "heard";
        };
        /** @description Response to `GET /api/v1/legal-holds/people`. */
        HeldPeopleAnswer: {
            /** @description Pass this as `after` to get the next page. Absent on the last page. */
            next?: number;
            people: components["schemas"]["HeldPerson"][];
        };
        HeldPerson: {
            id: components["schemas"]["UserId"];
            name: string;
            /** @description When the hold was placed, in milliseconds since 1970. */
            since_ms: number;
        };
        /** @description A sync that changed nothing, because it would have removed access, roles or groups from too  many people. */
        HeldSync: {
            /** @description The number of accounts that would lose their access, their role or a group. */
            affected: number;
            /** @description The groups from which users would be removed. */
            groups: components["schemas"]["GroupLoss"][];
            /** @description The number of accounts that would lose all access. */
            removed: number;
            /** @description The roles from which users would be demoted. */
            roles: components["schemas"]["RoleLoss"][];
            /** @description The number of accounts that the sync checked. */
            total: number;
            /** @description At most 20 of the affected accounts. */
            users: components["schemas"]["UserId"][];
        };
        /** @description The first frame: names the gateway and its limits. */
        HelloServerFrame: {
            /** @description The cluster id. Clients must discard data cached from a different cluster. */
            cluster: string;
            /** @description Increases when the cluster is restored from a backup. Clients must then discard their  cache. */
            epoch: number;
            /** @description The gateway's name. */
            gateway: string;
            /** @description The last log slot that this gateway has received. */
            head_slot: components["schemas"]["Slot"];
            /** @description Clients send a frame at least this often. */
            heartbeat_ms: number;
            /** @description The maximum file size in bytes. 0 means that uploads are disabled. */
            max_file?: number;
            /** @description The maximum frame size in bytes. */
            max_frame: number;
            /** @description The maximum number of requests in flight. */
            max_inflight: number;
            /** @description The maximum message size in bytes. */
            max_message: number;
            /** @description The minor protocol version. It increases when the gateway accepts new frame types.  Defaults to 0. */
            minor?: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "hello";
            /** @description How many messages per million the client should trace with a sampled `traceparent`. If  omitted, trace no messages. */
            trace_ppm?: number;
            /** @description Version of the protocol. */
            v: number;
        };
        /** @description Request body of `PUT /api/v1/rooms/{room}/hidden`. */
        HideRoom: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description `true` also marks the conversation as read. `false` shows it again. */
            hidden: boolean;
        };
        /** @description A room that an owner can put on legal hold, even without being a member. */
        HoldRoom: {
            /** @description Whether the room is deleted. It is listed as long as a hold covers it. */
            deleted?: boolean;
            /** @description Whether the room has a legal hold of its own. */
            hold: boolean;
            id: components["schemas"]["RoomId"];
            kind: components["schemas"]["RoomKind"];
            /** @description The number of members. */
            members: number;
            /** @description The room name. For direct messages, the members' names. */
            name: string;
            /** @description Whether a legal hold on a person covers the room. */
            person_hold: boolean;
        };
        /** @description Response to `GET /api/v1/legal-holds/rooms`. */
        HoldRoomsAnswer: {
            /** @description Pass this as `after` to get the next page. Absent on the last page. */
            next?: number;
            rooms: components["schemas"]["HoldRoom"][];
        };
        /** @description Response to `POST /api/v1/hooks`. */
        HookAnswer: {
            id: components["schemas"]["UserId"];
        };
        HookEntry: {
            calls_room: boolean;
            created_by: string;
            created_ms: number;
            /** @description The user id of the integration's bot. */
            id: components["schemas"]["UserId"];
            name: string;
            /** @description Omitted for a private room that the caller is not in. */
            room?: components["schemas"]["RoomId"];
            room_name: string;
            /** @description The integration is suspended because its creator or its bot lost a required permission. */
            suspended?: boolean;
        };
        /** @description Response to `GET /api/v1/hooks`. */
        HooksAnswer: {
            /** @description Newest first. */
            hooks: components["schemas"]["HookEntry"][];
        };
        /** @description The stored part of a huddle. */
        Huddle: {
            /** @description Whether someone other than the author joined. Set when the huddle ends. */
            answered?: boolean;
            /** @description Omitted while the huddle is running. */
            ended_ms?: number;
        };
        HuddleAnswer: {
            people: components["schemas"]["HuddleParticipant"][];
            /** @description The message of the running huddle. Omitted if there is none. */
            seq?: components["schemas"]["Seq"];
        };
        /** @description Takes or keeps a seat in a huddle. Repeat it every 5 s. There is a response only if it fails. */
        HuddleHereClientFrame: {
            /** @description From `POST /rooms/{room}/huddle`. */
            peer: string;
            /** @description The id of a room. */
            room: number;
            /** @description The sequence number of an event in a room: 1, 2, 3 … without gaps. */
            seq: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "huddle_here";
            /** @description Replaces the seat of the user's other tab or device. */
            take?: boolean;
        };
        /** @description What a browser needs to take part in a huddle. */
        HuddleJoined: {
            ice_servers: components["schemas"]["IceServer"][];
            /** @description A new id for a browser tab. It works only with this session. */
            peer: string;
            people_max: number;
            /** @description Whether the browser must use only TURN servers. */
            relay_only: boolean;
            /** @description The huddle's message. */
            seq: components["schemas"]["Seq"];
        };
        /** @description Gives up this socket's seat. There is no response. */
        HuddleLeaveClientFrame: {
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "huddle_leave";
        };
        /**
         * @description `relay_only`: Browsers connect only through a TURN server, so participants do not see each other's IP addresses.
         * @enum {string}
         */
        HuddleMode: "on" | "off" | "relay_only";
        HuddleParticipant: {
            id: components["schemas"]["UserId"];
            name: string;
            /** @description The participant's browser tab. */
            peer: string;
        };
        /** @description The response to a `huddle_here` that failed. The socket has no seat now. */
        HuddleRejectedServerFrame: {
            reason: components["schemas"]["HuddleRejection"];
            room: components["schemas"]["RoomId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "huddle_rejected";
        };
        /**
         * @description `ended`: This huddle is not running. Join again over HTTP to continue the call. `moved`: Another tab or device of the user has the seat, or the peer belongs to another session.
         * @enum {string}
         */
        HuddleRejection: "full" | "not_member" | "ended" | "moved";
        /** @description The participants of a room's huddle. It is sent on each change, and after `ready` for each huddle that has any. */
        HuddleServerFrame: {
            people: components["schemas"]["HuddleParticipant"][];
            room: components["schemas"]["RoomId"];
            /** @description The huddle's message. */
            seq: components["schemas"]["Seq"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "huddle";
        };
        /** @description Sends WebRTC signalling to another peer of the huddle. It can be lost, and there is no response. */
        HuddleSignalClientFrame: {
            /** @description At most 24 KiB. */
            data: string;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "huddle_signal";
            to: string;
        };
        /** @description WebRTC signalling from another peer of the huddle. */
        HuddleSignalServerFrame: {
            data: string;
            from: string;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "huddle_signal";
        };
        /** @description An entry of WebRTC's `iceServers`. Its credentials expire after an hour. */
        IceServer: {
            credential?: string;
            urls: string[];
            username?: string;
        };
        IceServersAnswer: {
            ice_servers: components["schemas"]["IceServer"][];
        };
        ImageBlock: {
            image: components["schemas"]["BlockImage"];
            /** @description Plain text. */
            title?: string;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "image";
        };
        ImageBlockElement: {
            image: components["schemas"]["BlockImage"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "image";
        };
        ImportFailure: {
            code: components["schemas"]["ErrorCode"];
            message: string;
            reason: components["schemas"]["ErrorReason"];
        };
        /** @description An entry in the export that is missing or different in Chatterbox. */
        ImportFinding: {
            /** @description An explanation in English; may be empty. */
            detail: string;
            /** @description The entry's location in the export. */
            entry: string;
            /** @description The number of messages that are lost with this entry. Omitted if 0. */
            lost_messages?: number;
            reason: components["schemas"]["FindingReason"];
            /** @description Empty if the entry belongs to no room. */
            room: string;
        };
        /** @description Request body for `PUT /api/v1/bots/{id}/manifest` and `POST /api/v1/bot-manifests/preview`. */
        ImportManifest: {
            /** @description Where the bot runs. It replaces the scheme, host and port of the manifest's URLs. Without  it, no URL is imported. */
            base_url?: string;
            /** @description Returns the report, and changes nothing. */
            dry_run?: boolean;
            /** @description The text of the manifest, in JSON or YAML. */
            manifest: string;
        };
        ImportMatched: {
            /** @description The name in the export. */
            from: string;
            /** @description The name of the account. */
            to: string;
        };
        ImportProgress: {
            /** @description How much of `total` is complete. The unit depends on the step. */
            done: number;
            /** @description The estimated time remaining for this step. */
            seconds_left?: number;
            step: components["schemas"]["ImportStep"];
            total: number;
        };
        ImportRenamed: {
            from: string;
            kind: components["schemas"]["RenamedKind"];
            to: string;
        };
        /** @description The result of an import. The top-level counts cover the whole export, including entries that  already existed. */
        ImportReport: {
            /** @description The access changes that this import made, or would make in the case of a dry run. */
            access: components["schemas"]["AccessChange"][];
            /** @description What this import added, or would add in the case of a dry run. */
            added: components["schemas"]["TransferCounts"];
            by_room: components["schemas"]["ImportRoomReport"][];
            files: number;
            /** @description The number of files imported with a name but no content. */
            files_without_content: number;
            /** @description The first 1,000 findings. */
            findings: components["schemas"]["ImportFinding"][];
            findings_total: number;
            /** @description The number of skipped entries that contain no message, such as joins. */
            harmless: number;
            /** @description The number of messages that cannot be imported. They are not part of `messages`. */
            lost_messages: number;
            /** @description The users who already had an account. */
            matched: components["schemas"]["ImportMatched"][];
            /** @description The number of messages, including replies. */
            messages: number;
            /** @description The number of entries and files that are missing or different. It is 0 if the import is complete. */
            missing: number;
            people: number;
            reactions: number;
            renamed: components["schemas"]["ImportRenamed"][];
            replies: number;
            rooms: number;
            /** @description The number of skipped entries. */
            skipped: number;
            /** @description The number of files in the export that belong to no imported message. */
            unused_files: number;
            /** @description The number of previously imported texts that this import updated, or would update. */
            updated_texts: number;
        };
        ImportRoomReport: {
            messages: number;
            missing: number;
            name: string;
            skipped: number;
        };
        /** @enum {string} */
        ImportStep: "reading" | "people" | "rooms" | "history" | "checking";
        /** @description One line of the response to `POST /api/v1/import`. The last line contains `report` or `error`. */
        ImportUpdate: {
            /** @description The users in the export who could be the caller, the likeliest first. Sent once if the request has  `ask_owner`, and empty if the caller's account is already matched. */
            candidates?: components["schemas"]["OwnerCandidate"][];
            error?: components["schemas"]["ImportFailure"];
            progress?: components["schemas"]["ImportProgress"];
            report?: components["schemas"]["ImportReport"];
        };
        /** @description An active bot that an import created and that has no token. */
        ImportedBot: {
            id: components["schemas"]["UserId"];
            name: string;
            /** @description Only an owner can create the token, because the bot is in a room that the caller cannot read. */
            needs_owner: boolean;
        };
        /** @description Response to `GET /api/v1/imported-bots`. */
        ImportedBotsAnswer: {
            bots: components["schemas"]["ImportedBot"][];
        };
        /** @description Request body for `POST /api/v1/demo/{node}`: breaks a replica on purpose. */
        InjectFault: {
            /**
             * @description A fault to inject into a replica. `kill`: The process is killed, as with `kill -9`, and then restarted. `pause`: The replica pauses. `cut_off`: The replica is cut off from the others.
             * @enum {string}
             */
            fault: "kill" | "pause" | "cut_off";
        };
        /** @description A labelled form field. */
        InputBlock: {
            field: components["schemas"]["BlockField"];
            /** @description Plain text. May be empty. */
            hint: string;
            /** @description Plain text. */
            label: string;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "input";
        };
        /** @description Response to `POST /api/v1/invitations`. */
        InvitationAnswer: {
            /** @description The id for `DELETE /api/v1/invitations/{id}`. */
            id: number;
        };
        /** @description Response to `POST /api/v1/check-invitation`. */
        InvitationCheck: {
            /** @description The role of the new account. Only for a valid invitation. */
            role?: components["schemas"]["AccountRole"];
            state: components["schemas"]["InvitationState"];
            /** @description The team name. Only for a valid invitation. */
            team?: string;
        };
        /** @description An invitation that is still valid. */
        InvitationEntry: {
            /** @description The name of the user who created the invitation. */
            created_by: string;
            /** @description Unix time in milliseconds, from the leader's clock. */
            created_ms: number;
            /** @description The email address that the invitation was sent to. */
            email?: string;
            id: number;
            /** @description The role for invited users. */
            role: components["schemas"]["AccountRole"];
            /** @description The room that invited users join. */
            room?: components["schemas"]["RoomId"];
            /** @description The invitation can be used any number of times. `uses_left` then stays at 1000. */
            unlimited?: boolean;
            /** @description When the invitation expires, in Unix milliseconds. Omitted if it never expires. */
            until_ms?: number;
            /** @description How many more accounts the invitation can create. */
            uses_left: number;
        };
        /**
         * @description Whether an account can be created with an invitation. `revoked`: The invitation was revoked, or its creator lost the permission to create it. `closed`: The invitation is otherwise valid, but sign-up is closed. `unknown`: No invitation has this secret.
         * @enum {string}
         */
        InvitationState: "valid" | "used_up" | "expired" | "revoked" | "closed" | "unknown";
        /** @description Response to `GET /api/v1/invitations`. */
        InvitationsAnswer: {
            /** @description Newest first. */
            invitations: components["schemas"]["InvitationEntry"][];
        };
        /** @description Adds a member to a room. */
        InviteClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "invite";
            /** @description The id of an account. */
            user: number;
        };
        /** @description The results of a job's latest attempts. Times are in Unix milliseconds. */
        JobEntry: {
            /** @description `false` if the gateway lacks the mail server or certificates that this job needs, or if  admins have not enabled the job. */
            enabled: boolean;
            /** @description The reason for the last failure. A later success does not clear it. */
            error?: string;
            failed_ms?: number;
            kind: components["schemas"]["JobKind"];
            succeeded_ms?: number;
        };
        /**
         * @description A background job that one gateway runs for the whole cluster. `bot`: Events for bots with a request URL. `huddle`: Ends huddles that are empty.
         * @enum {string}
         */
        JobKind: "push" | "mail" | "webhook" | "reminder" | "link_preview" | "retention" | "bot" | "huddle";
        /** @description Response to `GET /api/v1/jobs`. */
        JobsAnswer: {
            jobs: components["schemas"]["JobEntry"][];
        };
        /** @description Joins a public room. */
        JoinClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "join";
        };
        /** @description A room that the user is a member of. */
        Joined: {
            /** @description The room is read-only. */
            archived?: boolean;
            /** @description Sent only to members, and only if the controls were ever changed. */
            controls?: components["schemas"]["RoomControls"];
            favourite?: boolean;
            /** @description The `seq` of the room's latest event. */
            head: components["schemas"]["Seq"];
            /** @description The user has hidden this direct conversation. */
            hidden?: boolean;
            id: components["schemas"]["RoomId"];
            /** @description Defaults to `public`. */
            kind: components["schemas"]["RoomKind"];
            /** @description The time of the room's latest event. Present only in the `ready` frame after a `lazy` start. */
            last_ms?: number;
            /** @description Which messages notify the user. */
            level?: components["schemas"]["NotificationLevel"];
            /** @description Sent only to members, sorted by id. A manager who is deactivated or has become a guest has no rights. */
            managers?: components["schemas"]["UserId"][];
            members: number;
            /** @description The number of unread messages that mention the user or the whole room. Capped at 100. */
            mentions?: number;
            /** @description The room is muted until this time, in Unix milliseconds. */
            muted_until_ms?: number;
            name: string;
            /** @description The participants in a direct message conversation, sorted by id. */
            people?: components["schemas"]["UserId"][];
            /** @description The user's read marker. */
            read?: components["schemas"]["Seq"];
            /** @description Whether this is the cluster room. All users can read it, but nobody can post in it or leave  it. */
            system?: boolean;
            /** @description Up to 50 followed threads with unread replies, most recently started first. */
            threads?: components["schemas"]["ThreadState"][];
            /** @description Whether more threads have unread replies than `threads` lists. */
            threads_more?: boolean;
            topic?: string;
            /** @description The number of unread messages from other users, excluding deleted messages. Capped at 100. */
            unread?: number;
            /** @description The actual count may be higher than `unread`. */
            unread_more?: boolean;
            /** @description `unread`, `unread_more` and `mentions`, excluding `thread_only` replies. Omitted if the  values are the same. */
            without_threads?: components["schemas"]["UnreadCounts"];
        };
        /** @description `author` joined the room. */
        JoinedEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "joined";
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description The client read too slowly and missed events. Send `resume` to catch up. */
        LagServerFrame: {
            /** @description The highest `seq` of each room. */
            rooms: components["schemas"]["RoomSeqs"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "lag";
        };
        LastBackup: {
            bytes: number;
            /** @description Unix time in milliseconds. */
            finished_ms: number;
        };
        LastReply: {
            author: components["schemas"]["Person"];
            seq: components["schemas"]["Seq"];
            /** @description Unix time in milliseconds, from the leader's clock. */
            ts: number;
        };
        /** @description Response to `GET /api/v1/later`. */
        LaterAnswer: {
            /** @description Sorted by due time, earliest first. */
            reminders: components["schemas"]["WaitingReminder"][];
            /** @description The saved messages that the caller can read, most recently saved first. */
            saved: components["schemas"]["MessageReference"][];
            /** @description Sorted by send time. */
            scheduled: components["schemas"]["ScheduledMessage"][];
            /** @description The slot that the lists reflect. */
            slot: components["schemas"]["Slot"];
        };
        /** @description The subject of a message from the reminder bot. */
        LaterNote: {
            /** @description Why a message that was scheduled for the room was not posted. */
            failed?: components["schemas"]["SendFailure"];
            room: components["schemas"]["RoomId"];
            /** @description The message that the reminder is about. Users with access can load it from the room's  history. */
            seq?: components["schemas"]["Seq"];
        };
        LeaveClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "leave";
        };
        /** @description `author` left the room. */
        LeftEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "left";
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description Request body for `POST /api/v1/me/providers/{id}`. Links the caller's account to an LDAP entry. */
        LinkDirectory: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            name: string;
            /** @description A plaintext password. It is redacted from debug output to keep it out of logs. */
            password: string;
        };
        /** @description The server's copy of a link preview image. */
        LinkPicture: {
            height: number;
            /** @description Download the image from `files/{id}`. */
            id: components["schemas"]["FileId"];
            /** @description In pixels. */
            width: number;
        };
        /** @description Metadata from an external web page. All strings are plain text and must never be rendered as  markup. */
        LinkPreview: {
            description?: string;
            picture?: components["schemas"]["LinkPicture"];
            /** @description The site's name, or its host name if it declares none. */
            site: string;
            /** @description Omitted if the link points to an image. */
            title?: string;
            /** @description The URL as written in the message. */
            url: string;
        };
        /** @description Response to `GET /api/v1/link-previews`. */
        LinkPreviewSettingsAnswer: {
            /** @description Whether new messages get link previews. */
            enabled: boolean;
        };
        /** @description Response to `GET /api/v1/rooms/{room}/messages/{seq}/previews`. */
        LinkPreviewsAnswer: {
            /** @description In the order in which the links appear. */
            previews: components["schemas"]["LinkPreview"][];
        };
        /** @description The replay of a room is complete; new events follow. */
        LiveServerFrame: {
            /** @description The last event of the replay. */
            head: components["schemas"]["Seq"];
            room: components["schemas"]["RoomId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "live";
        };
        /** @description Request body for `POST /api/v1/views/{id}/options`. */
        LoadViewOptions: {
            /** @description The id of the select menu. */
            id: string;
            /** @description What the user has typed into it. */
            query?: string;
        };
        /** @description The public room became private. */
        MadePrivateEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "made_private";
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description Request body for `POST /api/v1/invitations/mail`. Creates a single-use invitation. Only the  email's recipient gets the link. */
        MailInvitation: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            email: string;
            /** @description The language of the email, such as `de`. */
            language?: string;
            /**
             * @description An account's role. See "Roles and permissions" in docs/protocol.md. `owner`: Has all permissions. `admin`: Manages invitations and accounts with a lower role. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms they were added to and the people in those rooms. `bot`: An integration's account, with a guest's permissions and any that an admin has granted it.
             * @enum {string}
             */
            role: "member" | "guest";
            /** @description See the same field in `CreateInvitation`. */
            room?: number | null;
            /** @description See the same field in `CreateInvitation`. */
            until_ms?: number;
        };
        MailInvitationAnswer: {
            /** @description Why sending failed and how to fix it. */
            error?: string;
            id: number;
            /** @description Whether the mail server accepted the email. If not, the invitation is revoked. */
            sent: boolean;
        };
        /** @description Request body for `POST /api/v1/unclaimed/links`. */
        MakeClaimLinks: {
            /** @description The language of the emails, such as `de`. */
            language?: string;
            /** @description Emails the link to each user who has an email address. Only owners can omit it. */
            mail?: boolean;
            people: number[];
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/make-private`. */
        MakeRoomPrivate: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
        };
        /** @description `author` appointed `user` as a manager, or dismissed them. A manager who leaves the room has no such event. */
        ManagersEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "managers";
            /** @description The managers after the change. */
            managers: components["schemas"]["UserId"][];
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
            user: components["schemas"]["UserId"];
        };
        /** @description The bot's settings after the import, and what the import skips. */
        ManifestReport: {
            /** @description False for a dry run or a preview. */
            applied: boolean;
            commands: components["schemas"]["CommandEntry"][];
            home: boolean;
            /** @description The bot's name in the manifest. An import does not rename a bot. */
            name: string;
            permissions: components["schemas"]["BotPermission"][];
            /** @description Present if the import has saved URLs. */
            secrets?: components["schemas"]["BotSecrets"];
            shortcuts: components["schemas"]["ShortcutEntry"][];
            skipped: components["schemas"]["SkippedItem"][];
            /** @description The events that the bot receives. If there are none, the import turns off all event types. */
            subscriptions: string[];
            urls: components["schemas"]["BotUrls"];
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/read`. */
        MarkRoomRead: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The last event that the user has read. */
            seq: number;
            /** @description Marks everything after `seq` as unread: the marker moves back. */
            unread?: boolean;
        };
        /** @description Request body for `POST /api/v1/unread/read`. It has no `cid`, because a repeated request has no further effect. */
        MarkRoomsRead: {
            /** @description Up to 1,000 rooms, each with the last event to mark as read. Rooms that you are not in are skipped. */
            rooms: {
                [key: string]: number;
            };
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/messages/{seq}/read`. */
        MarkThreadRead: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The last reply that the user has read. */
            seq: number;
            /** @description Marks the replies after `seq` as unread, and follows the thread. */
            unread?: boolean;
        };
        /** @description The signed-in user. */
        Me: {
            /** @description 1 to 12, or 0 to derive the colour from the user id. */
            colour: number;
            /** @description Whether the account has a password. Without one, the user loses access when their last  session ends. */
            has_password: boolean;
            id: components["schemas"]["UserId"];
            name: string;
            /** @description The square profile photo at `files/{id}`. The content at that URL never changes. */
            picture?: components["schemas"]["FileId"];
            pronouns?: string;
            role: components["schemas"]["AccountRole"];
            /** @description The scope of the access token used for this request. Omitted for a signed-in session. */
            scope?: components["schemas"]["TokenScope"];
            /** @description The team requires two-factor authentication, and the user must set it up before doing  anything else. */
            second_factor_missing?: boolean;
            status?: components["schemas"]["UserStatus"];
            /** @description A time zone name, such as `Europe/Berlin`. */
            time_zone?: string;
            /** @description The user's job title, such as `Release manager`. */
            title?: string;
            /** @description When this access token expires, in Unix milliseconds. Omitted if it never expires. */
            until_ms?: number;
        };
        /** @description Response to `sign-up`, `sign-in` and `me`. */
        MeAnswer: {
            /** @description This sign-in through LDAP has claimed an imported account. */
            claimed?: boolean;
            user: components["schemas"]["Me"];
        };
        /** @description Response to `GET /api/v1/rooms/{room}/members`. */
        MembersAnswer: {
            /** @description Whether more entries match after this page. */
            has_more?: boolean;
            members: components["schemas"]["Person"][];
        };
        /** @description Response to `GET /api/v1/mentions`. */
        MentionsAnswer: {
            /** @description Newest first. The mention is the match in the snippet. */
            hits: components["schemas"]["SearchHit"][];
            /** @description Pass this value as `cursor` to get the next page. Present if there may be more results. */
            next?: number;
        };
        /** @description A message was posted. */
        MessageEvent: {
            /** @description The reply also appears in the room, and the room's read marker applies to it. */
            also_in_room?: boolean;
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /** @description The layout of a bot's message. History returns the latest version. */
            blocks?: components["schemas"]["Block"][];
            /** @description The message text. History returns the latest version. Empty if the message was deleted. */
            body: string;
            /** @description The id assigned by the author's client. */
            cid: components["schemas"]["Cid"];
            deleted?: boolean;
            /** @description The edit that `body` comes from. */
            edited?: components["schemas"]["Edit"];
            /** @description The message was deleted by a retention policy or because its author was erased. */
            expired?: boolean;
            /** @description Attachments, in the order in which they were added. */
            files?: components["schemas"]["File"][];
            /** @description The recipient follows this thread and has not read this reply yet. */
            following?: boolean;
            /** @description The message is a huddle, which started at the message's time. */
            huddle?: components["schemas"]["Huddle"];
            /** @description The message was imported and keeps its original `ts`. It never counts as unread. */
            imported?: boolean;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "message";
            /** @description The subject of a message from the reminder bot. */
            later?: components["schemas"]["LaterNote"];
            /** @description Set with `deleted` if disk damage has destroyed the text. The message can still be deleted. */
            lost?: boolean;
            /** @description The mentioned users. 0 means the whole room, or more than 500 members including the reader. */
            mentions?: components["schemas"]["UserId"][];
            /** @description Attachments whose content was missing from the import. */
            missing_files?: components["schemas"]["MissingFile"][];
            /** @description The message's number in the room, counting only messages. */
            msg_no: components["schemas"]["MsgNo"];
            /** @description Set with `expired` if all earlier messages in the room are also deleted. */
            none_before?: boolean;
            /** @description The event that pinned the message. */
            pinned?: components["schemas"]["Seq"];
            /** @description The message is a poll. `body` has its question and options as text. */
            poll?: components["schemas"]["Poll"];
            /** @description Link previews as of `rev`, in link order. */
            previews?: components["schemas"]["LinkPreview"][];
            /** @description In the order in which each emoji was first used. */
            reactions?: components["schemas"]["Reaction"][];
            /** @description The number of replies. */
            replies?: number;
            /** @description The `seq` of the parent message, for a reply. */
            reply_to?: components["schemas"]["Seq"];
            /** @description The latest event reflected in this version of the message. Apply only later events to  it. */
            rev?: components["schemas"]["Seq"];
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description An emoji that the integration uses as its avatar. Custom emoji are written as `:name:`. */
            shown_emoji?: string;
            /** @description A display name set by an integration. Show it instead of the author's name. */
            shown_name?: string;
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The moderator who removed the message, if any. */
            taken_away_by?: components["schemas"]["UserId"];
            /** @description The thread's read marker applies to this reply, instead of the room's read marker. */
            thread_only?: boolean;
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        MessageReference: {
            /** @description The message is deleted, or the caller cannot read its room. */
            gone?: boolean;
            /** @description The message, in the same format as in history. Omitted if it is gone, was not requested, or  does not fit in the response. */
            message?: components["schemas"]["Event"];
            room: components["schemas"]["RoomId"];
            seq: components["schemas"]["Seq"];
        };
        /** @description Response to `GET /api/v1/rooms/{room}/pins`, `…/messages/{seq}/replies` and  `…/messages/{seq}/versions`. */
        MessagesAnswer: {
            /** @description Pins are sorted newest first. Replies and versions are sorted oldest first. */
            events: components["schemas"]["Event"][];
            more: boolean;
            /** @description The caller's thread state, returned with replies. */
            thread?: components["schemas"]["ThreadState"];
        };
        /** @description An attachment of an imported message whose content is missing. */
        MissingFile: {
            name: string;
            reason: components["schemas"]["MissingFileReason"];
        };
        /**
         * @description Why a file has no content.
         * @enum {string}
         */
        MissingFileReason: "not_included" | "deleted" | "withheld" | "too_large";
        /** @description Request body for `PATCH /api/v1/later/reminders/{id}`. */
        MoveReminder: {
            /** @description A future time, in Unix milliseconds. */
            at_ms: number;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
        };
        /** @description The sequence number of a message in a room: 1, 2, 3 … */
        MsgNo: number;
        /** @description Response to `GET /api/v1/me/sign-in`. */
        MySignIn: {
            /** @description Whether this session is currently allowed to make sensitive changes. */
            confirmed: boolean;
            /** @description The confirmed email address, used for sign-in and password resets. */
            email?: string;
            has_password: boolean;
            /** @description The ids of the providers that only an admin can unlink. */
            managed_by?: number[];
            passkeys: components["schemas"]["PasskeyEntry"][];
            /** @description The providers that the account is linked to. */
            providers: components["schemas"]["ProviderName"][];
            /** @description The number of unused recovery codes. */
            recovery_codes: number;
            /** @description Whether two-factor authentication is required. If so, the last second factor cannot be  removed. */
            second_factor_required: boolean;
            totp: boolean;
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/messages`. */
        NewMessage: {
            /** @description Also shows the reply in the room. */
            also_in_room?: boolean;
            body?: string;
            /** @description The idempotency key. A retry with the same `cid` does not post a duplicate. */
            cid: string;
            /** @description The ids of completed uploads. */
            files?: string[];
            /** @description The `seq` of the parent message, for a reply. */
            reply_to?: number | null;
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/polls`. */
        NewPoll: {
            /** @description Also shows the reply in the room. */
            also_in_room?: boolean;
            /** @description Hides who has voted. */
            anonymous?: boolean;
            /** @description The idempotency key. A retry with the same `cid` does not post a duplicate. */
            cid: string;
            /** @description When the poll ends, as Unix time in milliseconds. By default, it stays open until it is closed. */
            ends_ms?: number | null;
            /** @description Allows several choices per vote. */
            multiple?: boolean;
            /** @description Each option is one line of Markdown, and differs from the others. */
            options: string[];
            /** @description One line of Markdown. */
            question: string;
            /** @description The `seq` of the parent message, for a poll in a thread. */
            reply_to?: number | null;
        };
        /** @description Request body for `POST /api/v1/rooms`. */
        NewRoom: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description Letters, digits, `-` and `_`. */
            name: string;
            /** @description Only members can see a private room and add people to it. */
            private?: boolean;
        };
        /** @description The id of a replica. */
        NodeId: number;
        /** @description Something happened in the cluster. Only the cluster room has these events. */
        NoticeEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "notice";
            notice: components["schemas"]["ClusterEvent"];
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /**
         * @description Which messages in a room notify the user. `mentions`: Direct messages, and messages that mention the user or the whole room.
         * @enum {string}
         */
        NotificationLevel: "all" | "nothing" | "mentions";
        /** @description A user's preferences for all notifications. */
        NotificationPreferences: {
            /** @description Hides the author and message text in notifications. */
            hide_text: boolean;
            /** @description A message that contains one of these words notifies the user like a mention. */
            keywords: string[];
            /** @description Notifications are paused until this time, in Unix milliseconds. */
            paused_until_ms: number;
            /** @description The start of quiet hours, in minutes after midnight. */
            quiet_from: number;
            /** @description The end of quiet hours, in minutes after midnight. Quiet hours are off if start and end are  equal. */
            quiet_until: number;
            /** @description The time zone for quiet hours, such as `Europe/Berlin`. */
            time_zone: string;
        };
        /** @description A user's settings for a room. */
        NotificationSettings: {
            favourite: boolean;
            /** @description The user has hidden this direct conversation. A `wish` frame does not change it. */
            hidden?: boolean;
            level: components["schemas"]["NotificationLevel"];
            /** @description The room is muted until this time, in Unix milliseconds. */
            muted_until_ms?: number;
            room: components["schemas"]["RoomId"];
        };
        /** @description Response to `GET /api/v1/me/notifications`. */
        NotificationsAnswer: {
            /** @description The `app_url` of this session's push subscription. */
            app_url?: string;
            /** @description Whether email is set up on this server. */
            can_mail: boolean;
            /** @description The address that receives emails about unread messages. */
            email?: string;
            /** @description The language of emails and push notifications. Omitted if unknown, which means English. */
            language?: string;
            preferences: components["schemas"]["NotificationPreferences"];
            /** @description The key for `PushManager.subscribe`. Omitted if this gateway cannot reach push services. */
            push_key?: string;
            /** @description Whether this session's browser receives notifications. */
            subscribed: boolean;
        };
        /** @description The body of a request that needs only an idempotency key. */
        OnlyCid: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
        };
        /** @description Request body for `POST /api/v1/direct-rooms`. */
        OpenDirectRoom: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description 1 to 7 other users, or only the caller for the caller's own notes. */
            people: number[];
        };
        OpenIdSettings: {
            /** @description Signing in through this provider satisfies the two-factor authentication requirement. */
            checks_second_factor: boolean;
            client_id: string;
            /** @description A claim name, or a path such as `/realm_access/roles`. Defaults to `groups` if empty. */
            groups_claim: string;
            /** @description The issuer URL exactly as the provider reports it, including any trailing slash. */
            issuer: string;
            /** @description Minutes between checks that users still have access at the provider. Use at least 5, or 0 to  turn the checks off. If omitted, the stored value is kept; the default is 60. */
            recheck_minutes?: number;
            /** @description Space-separated scopes. Defaults to `openid email profile` if empty. */
            scopes: string;
        };
        /** @description Users could not send messages for a while, and now can again. */
        OutageClusterEvent: {
            duration_ms: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            what: "outage";
        };
        /** @description A slash command or an outgoing webhook. */
        OutgoingHookEntry: {
            command?: string;
            created_by: string;
            created_ms: number;
            description: string;
            /** @description The user id of the integration's bot. */
            id: components["schemas"]["UserId"];
            name: string;
            /** @description Omitted for a command, and for a private room that the caller is not in. */
            room?: components["schemas"]["RoomId"];
            room_name: string;
            /** @description The integration is suspended because its creator or its bot lost a required permission. */
            suspended?: boolean;
            url: string;
            words: string[];
        };
        /** @description Response to `GET /api/v1/outgoing-hooks`. */
        OutgoingHooksAnswer: {
            /** @description Newest first. */
            hooks: components["schemas"]["OutgoingHookEntry"][];
        };
        /** @description Response to `GET /api/v1/admin/overview`. Bots and erased accounts are not counted. */
        OverviewAnswer: {
            /** @description The number of users who were active in the last 24 hours. */
            active_day: number;
            /** @description The same for the last 30 days. */
            active_month: number;
            /** @description The same for the last 7 days. */
            active_week: number;
            /** @description Omitted while continuous archiving is off. */
            archive?: components["schemas"]["ArchiveStatus"];
            /** @description The abbreviated Git commit that the gateway was built from, or `unknown`. */
            commit: string;
            deactivated: number;
            guests: number;
            /** @description Omitted until `chatterbox backup` has succeeded. */
            last_backup?: components["schemas"]["LastBackup"];
            /** @description The number of users, including guests but not deactivated accounts. */
            people: number;
            /** @description When a test restore last succeeded, as Unix time in milliseconds. Omitted if none has. */
            restore_tested_ms?: number;
            /** @description The Chatterbox version of the responding gateway. */
            version: string;
        };
        /** @description A user in the export who has no account yet. */
        OwnerCandidate: {
            /** @description Empty if the export has none. */
            email: string;
            /** @description Empty if the export has none, or if it equals `name`. */
            full_name: string;
            /** @description The user's id in the export. */
            id: string;
            name: string;
            /** @description The user has the owner's name, apart from case and punctuation. */
            same_name: boolean;
        };
        /** @description A single-use challenge for the browser. It expires after five minutes. */
        PasskeyChallenge: {
            /** @description The WebAuthn options for `navigator.credentials.get` or `create`, as a JSON string. */
            options: string;
            /** @description Send this value back with the browser's response. */
            state: string;
        };
        PasskeyEntry: {
            /** @description Unix time in milliseconds. */
            created_ms: number;
            id: string;
            name: string;
            /** @description When the passkey was last used. Omitted if it was never used. */
            used_ms?: number;
        };
        /** @description A plaintext password. It is redacted from debug output to keep it out of logs. */
        Password: string;
        /** @description The account that a password reset link belongs to. */
        PasswordLinkAnswer: {
            name: string;
            /** @description No one can sign in to the account yet, as after an import. Only `check-link` sets it. */
            unclaimed?: boolean;
        };
        /** @description Response to `GET /api/v1/sign-in/pending`. Lists the second factors that can complete the  sign-in. A recovery code is always an option. */
        PendingSignIn: {
            name: string;
            passkey: boolean;
            totp: boolean;
        };
        /** @description Response to `GET /api/v1/people`. */
        PeopleAnswer: {
            /** @description Whether more entries match after this page. */
            has_more?: boolean;
            /** @description Sorted by id. */
            people: components["schemas"]["PersonEntry"][];
        };
        /** @description Response to `GET /api/v1/admin/people`. */
        PeopleTableAnswer: {
            /** @description The number of active owners in the team. */
            owners: number;
            rows: components["schemas"]["PeopleTableRow"][];
            /** @description The number of matches on all pages. */
            total: number;
        };
        PeopleTableRow: {
            /** @description When the user last signed in, read, posted or reacted, to within an hour. */
            active_ms?: number;
            /** @description When the account was created, in Unix milliseconds. */
            created_ms: number;
            email?: string;
            person: components["schemas"]["PersonEntry"];
            /** @description When this guest's account will be deactivated. */
            until_ms?: number;
        };
        /** @description A user, with the name that they had at that time. */
        Person: {
            id: components["schemas"]["UserId"];
            name: string;
        };
        /** @description An entry in the user list. */
        PersonEntry: {
            /** @description `false` if the account is deactivated. */
            active: boolean;
            /** @description See the same field in `Me`. */
            colour: number;
            /** @description The account is erased, and cannot be activated again. */
            erased?: boolean;
            id: components["schemas"]["UserId"];
            /** @description The current name. */
            name: string;
            /** @description The square profile photo at `files/{id}`. The content at that URL never changes. */
            picture?: components["schemas"]["FileId"];
            pronouns?: string;
            role: components["schemas"]["AccountRole"];
            status?: components["schemas"]["UserStatus"];
            /** @description A time zone name, such as `Europe/Berlin`. */
            time_zone?: string;
            /** @description The user's job title, such as `Release manager`. */
            title?: string;
        };
        PersonPresence: {
            id: components["schemas"]["UserId"];
            presence: components["schemas"]["Presence"];
            /** @description The new profile, if the user has changed it. */
            profile?: components["schemas"]["PersonEntry"];
        };
        /** @description Response to `GET /api/v1/people/{id}/sign-in`. */
        PersonSignIn: {
            email?: string;
            has_password: boolean;
            has_second_factor: boolean;
            id: components["schemas"]["UserId"];
            providers: components["schemas"]["ProviderName"][];
            /** @description An identity provider rejected the user. The user must sign in through that provider again. */
            rejected?: boolean;
        };
        /** @description Pins or unpins a message. */
        PinClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description `false` unpins the message. */
            on: boolean;
            /** @description The id of a room. */
            room: number;
            /** @description The sequence number of an event in a room: 1, 2, 3 … without gaps. */
            seq: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "pin";
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/messages/{seq}/pin`. */
        PinMessage: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description `false` unpins the message. */
            on: boolean;
        };
        /** @description Keeps the connection open. */
        PingClientFrame: {
            /** @description Returned in the `pong`. */
            n: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "ping";
        };
        PinnedEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "pinned";
            of: components["schemas"]["Seq"];
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description The poll in a message, with its result as of the message's `rev`. */
        Poll: {
            /** @description Nobody can see who has voted. */
            anonymous?: boolean;
            /** @description When a user closed the poll, as Unix time in milliseconds. */
            closed_ms?: number;
            /** @description The number of votes for each option. */
            counts: number[];
            /** @description When the poll ends by itself, as Unix time in milliseconds. */
            ends_ms?: number;
            /** @description A vote can have several choices. */
            multiple?: boolean;
            options: string[];
            question: string;
            /** @description The number of users who have voted. */
            voters: number;
        };
        /** @description The current result of a poll. */
        PollResult: {
            /** @description Your own vote. */
            choices: number[];
            /** @description When a user closed the poll, as Unix time in milliseconds. */
            closed_ms?: number;
            /** @description The number of votes for each option. */
            counts: number[];
            /** @description The result includes the room's events up to this one. */
            head: components["schemas"]["Seq"];
            /** @description A page of each option's voters, sorted by id. Omitted for an anonymous poll. */
            people?: components["schemas"]["Person"][][];
            /** @description If this is not 0, votes cause no event for this many milliseconds after an event about the poll. Read the poll  again after that time. */
            refresh_ms: number;
            /** @description Pass this value as `min_slot`, so that the next result is not older than this one. */
            slot: components["schemas"]["Slot"];
            /** @description The number of users who have voted. */
            voters: number;
        };
        /** @description Request body for `PUT /api/v1/rooms/{room}/messages/{seq}/poll/vote`. */
        PollVote: {
            /** @description Indexes of options, starting at 0. They replace your earlier vote, and an empty list withdraws it. */
            choices: number[];
            /** @description The idempotency key. A late retry does not undo a newer vote. */
            cid: string;
        };
        PongServerFrame: {
            /** @description The last log slot that this gateway has received. */
            head_slot: components["schemas"]["Slot"];
            /** @description Copied from the `ping`. */
            n: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "pong";
        };
        /** @description Response to `POST /api/v1/rooms/{room}/messages`. Equivalent to the `ack` frame. */
        Posted: {
            dup: boolean;
            msg_no: components["schemas"]["MsgNo"];
            seq: components["schemas"]["Seq"];
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. */
            ts: number;
        };
        /**
         * @description A user's presence, based on their most active device. `online`: At least one device is active. `away`: All connected devices are idle. `offline`: No device is connected.
         * @enum {string}
         */
        Presence: "online" | "away" | "offline";
        /** @description The presence of watched users. The first frame lists all of them, and later frames list only  changes. */
        PresenceServerFrame: {
            people: components["schemas"]["PersonPresence"][];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "presence";
        };
        /** @description A problem of the cluster, as `chatterbox status` lists it. The texts are in English. */
        Problem: {
            /** @description Stays the same while the problem lasts, such as `server-down:chat-2`. */
            id: string;
            level: components["schemas"]["ProblemLevel"];
            message: string;
            /** @description What an operator should do. Commands are in backticks. */
            remedy: string;
        };
        /**
         * @description How urgent a problem is. `outage`: Users are affected now. `warning`: Something has failed, or is about to. `risk`: Nothing has failed, but one failure would lose data.
         * @enum {string}
         */
        ProblemLevel: "outage" | "warning" | "risk";
        /** @description Response to `GET /api/v1/problems`. */
        ProblemsAnswer: {
            /** @description The most urgent first. */
            problems: components["schemas"]["Problem"][];
        };
        /**
         * @description Why a request to an integration failed. `unreachable`: The integration did not receive the command. `timed_out`: The integration received the command and may still be working on it. `refused`: The integration returned a non-success status. `unreadable`: The response is too long or is not text. `not_in_room`: The bot is not in the room.
         * @enum {string}
         */
        ProgramFailure: "unreachable" | "timed_out" | "refused" | "unreadable" | "not_in_room";
        ProviderCheck: {
            /** @description What the check found, such as the issuer or error that the provider reported. May be empty.  A successful `people` check gives the number of users. For `clock`, the value is how many  seconds the provider's clock is ahead. */
            detail: string;
            /** @description Omitted if the check passed. */
            problem?: components["schemas"]["ProviderProblem"];
            step: components["schemas"]["ProviderStep"];
        };
        ProviderEntry: {
            /** @description When the last sync ran, in Unix milliseconds. Omitted if no sync has run since the settings  changed. */
            compared_ms?: number;
            has_secret: boolean;
            /** @description Present while a sync waits for an owner's approval. */
            held_sync?: components["schemas"]["HeldSync"];
            id: number;
            /** @description The URL to register for back-channel logout. Omitted for LDAP, or if `public_url` is not  set. */
            logout_url?: string;
            /** @description Anyone can register at this provider, and the settings do not restrict who may join. The  provider creates no accounts until they do. */
            needs_restriction: boolean;
            /** @description The provider's settings, without the secret. */
            provider: components["schemas"]["ProviderSettings"];
            /** @description The number of linked accounts that cannot be rechecked, because the OpenID Connect provider  issued no refresh token for them. */
            unchecked_accounts: number;
        };
        /**
         * @description `openid`: OpenID Connect. The browser is redirected to the provider. `directory`: LDAP. Send the username and password to `POST /api/v1/sign-in`.
         * @enum {string}
         */
        ProviderKind: "openid" | "directory";
        ProviderName: {
            id: number;
            kind: components["schemas"]["ProviderKind"];
            name: string;
        };
        /**
         * @description `address_refused`: The host is neither public nor in `outgoing_networks`, or the URL does not use TLS. `certificate`: The certificate is expired, is for another host name, or was issued by an unknown CA. `no_tls`: The LDAP server does not support the chosen TLS mode on this port. `bad_answer`: The response is not valid OpenID Connect or LDAP. `clock`: The clocks differ by more than a minute. `no_keys`: The provider has no signing key of a supported type. `client_refused`: The client id or the secret is wrong. `redirect_refused`: The provider does not allow `redirect_url`, or does not know the client. `request_refused`: The provider does not allow the scopes or the code flow. `no_public_url`: The operator has not set `public_url`. `bind_refused`: The service account or its password is wrong. `no_people`: The filter matches no users. `incomplete`: The LDAP server returned an incomplete user list. `attribute_missing`: Users lack the attribute named in `detail`. `groups_missing`: The groups named in `detail` have no members. `person_not_allowed`: The user's account is disabled, expired, or not in an allowed domain or group. `not_checked`: The provider's response neither confirms nor rules out a problem. `no_refresh_token`: The provider does not offer refresh tokens, so people cannot be rechecked.
         * @enum {string}
         */
        ProviderProblem: "unreachable" | "timeout" | "issuer_differs" | "base_missing" | "filter_invalid" | "person_not_found" | "person_ambiguous" | "address_refused" | "certificate" | "no_tls" | "bad_answer" | "clock" | "no_keys" | "client_refused" | "redirect_refused" | "request_refused" | "no_public_url" | "bind_refused" | "no_people" | "incomplete" | "attribute_missing" | "groups_missing" | "person_not_allowed" | "not_checked" | "no_refresh_token";
        /** @description An identity provider. Set either `openid` for OpenID Connect or `directory` for LDAP. */
        ProviderSettings: {
            /** @description Allows only users with a verified email address in one of these domains. An empty list  allows everyone. A public provider such as Google needs a domain or a group to create accounts. */
            allowed_domains: string[];
            /** @description Allows only members of these provider groups. An empty list allows everyone. */
            allowed_groups: string[];
            /** @description PEM certificates to trust in addition to the system's CA certificates. */
            certificate: string;
            /** @description Creates an account when a new user first signs in. */
            creates_accounts: boolean;
            /**
             * @description The role for users who match no entry in `roles`.
             * @enum {unknown}
             */
            default_role: components["schemas"]["AccountRole"];
            directory?: components["schemas"]["DirectorySettings"];
            enabled: boolean;
            groups: components["schemas"]["GroupMapping"][];
            /** @description Links a user to an existing account if their verified email address matches the account's  confirmed address. Owner accounts are never linked this way. */
            links_by_address: boolean;
            /** @description The name shown on the sign-in button. */
            name: string;
            openid?: components["schemas"]["OpenIdSettings"];
            /** @description Maps provider groups to roles. The highest matching role applies. Owners keep their role. */
            roles: components["schemas"]["RoleMapping"][];
            /** @description The client secret, or the password of the LDAP service account. Never included in responses.  Omit it to keep the stored secret. If the URL changes, you must send it again. */
            secret?: components["schemas"]["Password"];
            /** @description Treats email addresses as verified even if the provider does not mark them as verified. */
            trusts_addresses: boolean;
        };
        /** @enum {string} */
        ProviderStep: "discovery" | "clock" | "keys" | "client" | "redirect" | "userinfo" | "refresh_token" | "connection" | "service_account" | "people" | "groups" | "person";
        ProviderTest: {
            /** @description The checks in the order in which they ran. The test stops when a failure prevents further  checks. */
            checks: components["schemas"]["ProviderCheck"][];
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/messages/{seq}/react`. */
        React: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description An emoji, or `:name:` for a custom emoji. */
            emoji: string;
            /** @description `false` removes the reaction. */
            on: boolean;
        };
        /** @description Adds or removes the user's reaction. */
        ReactClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            emoji: string;
            /** @description `false` removes the reaction. */
            on: boolean;
            /** @description The id of a room. */
            room: number;
            /** @description The sequence number of an event in a room: 1, 2, 3 … without gaps. */
            seq: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "react";
        };
        /** @description All reactions to a message with the same emoji. */
        Reaction: {
            emoji: string;
            /** @description The users who reacted, earliest first. */
            people: components["schemas"]["Person"][];
        };
        /** @description `author` reacted to a message. */
        ReactionAddedEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            emoji: string;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "reaction_added";
            of: components["schemas"]["Seq"];
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description `author` removed a reaction. If `emoji` is empty, the event instead means that the message's  link previews, files or poll result changed, or that its huddle ended. */
        ReactionRemovedEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            emoji: string;
            /** @description The message's huddle has ended. The event has no author. */
            huddle?: components["schemas"]["Huddle"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "reaction_removed";
            of: components["schemas"]["Seq"];
            /** @description The result of the message's poll changed. The event has no author. */
            poll?: boolean;
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description Moves the user's read marker. */
        ReadClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /** @description The last event that the user has read. */
            seq: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "read";
            /** @description Marks everything after `seq` as unread: the marker moves back. */
            unread?: boolean;
        };
        /** @description How far a user has read a room. */
        ReadMarker: {
            room: components["schemas"]["RoomId"];
            /** @description The last event that the user has read. */
            seq: components["schemas"]["Seq"];
            /** @description The user marked later events as unread: the marker moved back. */
            unread?: boolean;
        };
        /** @description Moves the user's read marker in a thread. */
        ReadThreadClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /** @description The last reply that the user has read. */
            seq: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "read_thread";
            /** @description The thread's first message. */
            thread: number;
            /** @description Marks the replies after `seq` as unread, and follows the thread. */
            unread?: boolean;
        };
        /** @description Response to `start`. */
        ReadyServerFrame: {
            rooms: components["schemas"]["Joined"][];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "ready";
            /** @description The team name. */
            team?: string;
            /** @description The user's remaining rooms, in which the client missed nothing. Present only after a  `lazy` start. */
            unchanged?: components["schemas"]["RoomId"][];
            /** @description The last user event that `rooms` includes. */
            useq: components["schemas"]["UserSeq"];
            user: components["schemas"]["Me"];
        };
        /** @description New recovery codes. They are shown only once. */
        RecoveryCodes: {
            /** @description Empty if the account already had a second factor. The existing codes then stay valid. */
            recovery_codes: components["schemas"]["Password"][];
        };
        RedirectAnswer: {
            /** @description The URL to send the browser to. The browser returns to the web app with `?sign_in=RESULT`. */
            url: string;
        };
        /**
         * @description The data that a client should reload. Clients ignore unknown values. `people`: `GET /people`. `groups`: `GET /groups`. `emoji`: The custom emoji. `settings`: `GET /settings` and `GET /team`.
         * @enum {string}
         */
        Reload: "people" | "groups" | "emoji" | "settings";
        /** @description Request body for `POST /api/v1/later/reminders`. */
        RemindOfMessage: {
            /** @description A future time, in Unix milliseconds. */
            at_ms: number;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /** @description The sequence number of an event in a room: 1, 2, 3 … without gaps. */
            seq: number;
            /** @description The caller's note. */
            text?: string;
        };
        ReminderEntry: {
            at_ms: number;
            id: string;
            text: string;
        };
        /** @description Response to `GET /api/v1/reminders`. */
        RemindersAnswer: {
            /** @description Sorted by due time, earliest first. */
            reminders: components["schemas"]["ReminderEntry"][];
        };
        /** @description Removes a member from a room. */
        RemoveClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "remove";
            /** @description The id of an account. */
            user: number;
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/messages/{seq}/previews/remove`. */
        RemoveLinkPreview: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The `url` of the preview to remove. */
            url: string;
        };
        /** @description Another member removed `author` from the room. */
        RemovedEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            by: components["schemas"]["UserId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "removed";
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description Renames a room. */
        RenameClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            name: string;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "rename";
        };
        /** @description Request body for `PUT /api/v1/rooms/{room}/name`. */
        RenameRoom: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            name: string;
        };
        /** @description The room was renamed. */
        RenamedEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "renamed";
            name: string;
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @enum {string} */
        RenamedKind: "person" | "room";
        Replica: {
            /** @description The last slot that the replica has applied. */
            applied?: components["schemas"]["Slot"];
            /** @description The ballot that the replica has promised, as `round.node`. */
            ballot?: string;
            /** @description The highest slot that the replica knows to be decided. */
            decided?: components["schemas"]["Slot"];
            /** @description The smoothed disk latency of log writes, in microseconds. */
            disk_us?: number;
            /** @description How many slots the replica is behind the cluster's highest decided slot. */
            lag?: number;
            /** @description The size of the replica's log on disk. */
            log_bytes?: number;
            /** @description The replica's display name, such as `r1`. */
            name: string;
            node: components["schemas"]["NodeId"];
            problem?: components["schemas"]["ReplicaProblem"];
            role: components["schemas"]["Role"];
            /** @description The membership service has not heard from the replica. */
            suspected: boolean;
            /** @description The replica's uptime in milliseconds. */
            uptime_ms?: number;
        };
        /**
         * @description Why the cluster cannot rely on a replica that responds. `disk_stalled`: Its disk does not complete writes. `disk_full`: Its disk is nearly full. `network`: It has lost contact with a running voter, or receives no new entries. `data`: Its data is being restored or repaired, or it is quarantined.
         * @enum {string}
         */
        ReplicaProblem: "disk_stalled" | "disk_full" | "network" | "data";
        /** @description Request body for `POST /api/v1/sign-in/passkey-challenge`. */
        RequestPasskeyChallenge: {
            /**
             * @description The purpose of a passkey challenge. `second_factor`: Requires a pending sign-in. `confirm`: Requires a session.
             * @enum {string}
             */
            purpose: "sign_in" | "second_factor" | "confirm";
        };
        /** @description Request body for `POST /api/v1/people/{id}/password`: replaces a forgotten password. */
        ResetPassword: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The new password, which the caller passes on to the user. */
            password: string;
        };
        /** @description The room is writable again. */
        RestoredEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "restored";
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description Replays the rooms again after `lag`. */
        ResumeClientFrame: {
            /** @description The last `seq` of each room that the client has. */
            rooms: {
                [key: string]: number;
            };
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "resume";
        };
        /** @description Response to `GET /api/v1/retention`. */
        RetentionAnswer: {
            /** @description The team's retention period in days. 0 keeps messages forever. */
            days: number;
            /** @description The number of messages due for deletion in all other rooms. */
            due_elsewhere: number;
            /** @description How many of the messages in `due_elsewhere` are in those rooms. */
            due_unlisted?: number;
            /** @description More messages are due than reported, because counting stopped at its limit. */
            has_more: boolean;
            /** @description Rooms that have their own policy or messages due for deletion. Includes only rooms that the  caller can see. After 1,000 entries, rooms without their own policy count as `unlisted_rooms`. */
            rooms: components["schemas"]["RoomRetention"][];
            /** @description The number of visible rooms with messages due for deletion that did not fit into `rooms`. */
            unlisted_rooms?: number;
        };
        RevokedHuddlePeers: {
            /** @description The peers whose user is no longer in the room, or whose session has ended. */
            revoked: string[];
        };
        /**
         * @description The role of a replica, as far as this gateway knows. `leader`: The replica orders all commands. `follower`: The replica follows a leader or is waiting for one. `candidate`: The replica is trying to become the leader. `unreachable`: The replica does not respond to this gateway.
         * @enum {string}
         */
        Role: "leader" | "follower" | "candidate" | "unreachable";
        /** @description A held sync would demote `affected` of the `total` checked users who have this role. */
        RoleLoss: {
            affected: number;
            role: components["schemas"]["AccountRole"];
            total: number;
        };
        RoleMapping: {
            /** @description A group at the identity provider. */
            group: string;
            /** @enum {unknown} */
            role: components["schemas"]["AccountRole"];
        };
        /** @description The restrictions never apply to owners, admins, moderators, the room's managers or `exempt`. */
        RoomControls: {
            /** @description Every member can reply in the threads of an announcement room. */
            allow_replies: boolean;
            /** @description Restricts posting, slash commands, pinning, setting the topic and mentioning the whole room. */
            announcement: boolean;
            /** @description The room's creator, or 0. */
            creator: components["schemas"]["UserId"];
            exempt: components["schemas"]["UserId"][];
            /** @description The group that the room follows, or 0. */
            group: number;
            /** @description Restricts `@channel`, its synonyms and `@here`. */
            restrict_mentions: boolean;
        };
        /** @description The id of a room. */
        RoomId: number;
        /**
         * @description The room type, which controls who can see and join the room. A public room can become private. `public`: Everyone except guests and bots can join. `private`: Only members can see the room and add people to it. `direct`: Direct messages among a fixed set of 2 to 8 people, or one user's own notes.
         * @enum {string}
         */
        RoomKind: "public" | "private" | "direct";
        /** @description A room that has or had one of the requested names. */
        RoomName: {
            current_name: string;
            /** @description As in the request. */
            name: string;
            room: components["schemas"]["RoomId"];
            /** @description When the room gave up the name, in Unix milliseconds. Omitted if it has the name now. */
            until_ms?: number;
        };
        /** @description Response to `GET /api/v1/room-names`. */
        RoomNamesAnswer: {
            names: components["schemas"]["RoomName"][];
        };
        RoomRetention: {
            /** @description The retention period in days. 0 uses the team's policy. */
            days: number;
            /** @description The number of messages older than the retention period. */
            due: number;
            /** @description Whether the room is under legal hold, which keeps its expired messages for an export. */
            hold: boolean;
            id: components["schemas"]["RoomId"];
            /** @description The room name. For direct messages, the members' names. */
            name: string;
        };
        /** @description Maps room ids to a `seq`. The ids are strings, because they are JSON keys. */
        RoomSeqs: {
            [key: string]: components["schemas"]["Seq"];
        };
        /** @description A room that the user is a member of or can join. */
        RoomSummary: {
            /** @description The room is read-only. */
            archived?: boolean;
            /** @description Sent only to members, and only if the controls were ever changed. */
            controls?: components["schemas"]["RoomControls"];
            /** @description The `seq` of the room's latest event. */
            head: components["schemas"]["Seq"];
            id: components["schemas"]["RoomId"];
            /** @description Whether the user is a member. */
            joined: boolean;
            /** @description Defaults to `public`. */
            kind: components["schemas"]["RoomKind"];
            /** @description Sent only to members, sorted by id. A manager who is deactivated or has become a guest has no rights. */
            managers?: components["schemas"]["UserId"][];
            members: number;
            name: string;
            /** @description The participants in a direct message conversation, sorted by id. */
            people?: components["schemas"]["UserId"][];
            topic?: string;
        };
        /** @description Response to `GET /api/v1/admin/rooms`: by default the public rooms, and the private rooms that you are in. */
        RoomTableAnswer: {
            rows: components["schemas"]["RoomTableRow"][];
            /** @description The number of matches on all pages. */
            total: number;
        };
        RoomTableRow: {
            /** @description The time of the room's last message. Omitted for a private room that you are not in. */
            active_ms?: number;
            /** @description Unix time in milliseconds. */
            created_ms: number;
            /** @description Without deactivated accounts, guests and bots. */
            managers?: components["schemas"]["Person"][];
            room: components["schemas"]["RoomSummary"];
        };
        /** @description Response to `GET /api/v1/rooms`. */
        RoomsAnswer: {
            /** @description Whether more entries match after this page. */
            has_more?: boolean;
            /** @description Sorted by name. */
            rooms: components["schemas"]["RoomSummary"][];
        };
        /** @description Request body for `POST /api/v1/rooms/{room}/commands`. */
        RunCommand: {
            /** @description The client's tab id. See `ModalQuery`. */
            tab?: number;
            /** @description The command as typed, such as `/deploy web`. */
            text: string;
        };
        /** @description Request body for `POST /api/v1/apps/{id}/shortcuts`. */
        RunShortcut: {
            callback_id: string;
            /** @description The message's room, for a message shortcut. */
            room?: number | null;
            /** @description The sequence number of an event in a room: 1, 2, 3 … without gaps. */
            seq?: number | null;
            /** @description The client's tab id. See `ModalQuery`. */
            tab?: number;
        };
        /** @description Request body for `POST /api/v1/providers` and `PUT /api/v1/providers/{id}`. */
        SaveProvider: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description An identity provider. Set either `openid` for OpenID Connect or `directory` for LDAP. */
            provider: {
                /** @description Allows only users with a verified email address in one of these domains. An empty list  allows everyone. A public provider such as Google needs a domain or a group to create accounts. */
                allowed_domains?: string[];
                /** @description Allows only members of these provider groups. An empty list allows everyone. */
                allowed_groups?: string[];
                /** @description PEM certificates to trust in addition to the system's CA certificates. */
                certificate?: string;
                /** @description Creates an account when a new user first signs in. */
                creates_accounts: boolean;
                /**
                 * @description The role for users who match no entry in `roles`. `owner`: Has all permissions. `admin`: Manages invitations and accounts with a lower role. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms they were added to and the people in those rooms. `bot`: An integration's account, with a guest's permissions and any that an admin has granted it.
                 * @enum {string}
                 */
                default_role: "member" | "guest";
                /** @description LDAP server settings. An empty filter or attribute uses the default, which suits OpenLDAP. */
                directory?: {
                    base_dn: string;
                    /** @description The service account's DN. If empty, searches are anonymous. */
                    bind_dn?: string;
                    /** @description Minutes between LDAP syncs. Use at least 5, or 0 to turn syncing off. */
                    compare_minutes: number;
                    /** @description The email address attribute. Defaults to `mail`. */
                    email_attribute?: string;
                    /** @description The filter that selects users. Defaults to `(objectClass=inetOrgPerson)`. */
                    filter?: string;
                    /** @description The group membership attribute. Defaults to `memberOf`. */
                    groups_attribute?: string;
                    /** @description An attribute that identifies a user and never changes. Defaults to `entryUUID`. */
                    id_attribute?: string;
                    /** @description The username attribute. Defaults to `uid`. */
                    login_attribute?: string;
                    /** @description The display name attribute. Defaults to `cn`. */
                    name_attribute?: string;
                    /** @description `ldaps://HOST`, or `ldap://HOST` for StartTLS. */
                    url: string;
                } | null;
                enabled: boolean;
                groups?: {
                    /** @description A group at the identity provider. */
                    group: string;
                    /** @description The id of a Chatterbox group. */
                    id: number;
                }[];
                /** @description Links a user to an existing account if their verified email address matches the account's  confirmed address. Owner accounts are never linked this way. */
                links_by_address?: boolean;
                /** @description The name shown on the sign-in button. */
                name: string;
                openid?: {
                    /** @description Signing in through this provider satisfies the two-factor authentication requirement. */
                    checks_second_factor?: boolean;
                    client_id: string;
                    /** @description A claim name, or a path such as `/realm_access/roles`. Defaults to `groups` if empty. */
                    groups_claim?: string;
                    /** @description The issuer URL exactly as the provider reports it, including any trailing slash. */
                    issuer: string;
                    /** @description Minutes between checks that users still have access at the provider. Use at least 5, or 0 to  turn the checks off. If omitted, the stored value is kept; the default is 60. */
                    recheck_minutes?: number | null;
                    /** @description Space-separated scopes. Defaults to `openid email profile` if empty. */
                    scopes?: string;
                } | null;
                /** @description Maps provider groups to roles. The highest matching role applies. Owners keep their role. */
                roles?: {
                    /** @description A group at the identity provider. */
                    group: string;
                    /**
                     * @description An account's role. See "Roles and permissions" in docs/protocol.md. `owner`: Has all permissions. `admin`: Manages invitations and accounts with a lower role. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms they were added to and the people in those rooms. `bot`: An integration's account, with a guest's permissions and any that an admin has granted it.
                     * @enum {string}
                     */
                    role: "admin" | "moderator" | "member" | "guest";
                }[];
                /** @description The client secret, or the password of the LDAP service account. Never included in responses.  Omit it to keep the stored secret. If the URL changes, you must send it again. */
                secret?: string | null;
                /** @description Treats email addresses as verified even if the provider does not mark them as verified. */
                trusts_addresses?: boolean;
            };
            /** @description Confirms that existing ids still identify the same users. Required to change `issuer` or  `id_attribute` while accounts are linked. */
            same_people?: boolean;
        };
        /** @description Request body for `POST /api/v1/later/scheduled`. */
        ScheduleMessage: {
            /** @description Also shows the reply in the room. */
            also_in_room?: boolean;
            /** @description When to send the message, in Unix milliseconds. Must be within the next 366 days. */
            at_ms: number;
            body?: string;
            /** @description Becomes the id of the scheduled message. A retry with the same `cid` does not schedule a  duplicate. */
            cid: string;
            /** @description The ids of completed uploads. */
            files?: string[];
            /** @description The `seq` of the parent message, for a reply. */
            reply_to?: number | null;
            /** @description The id of a room. */
            room: number;
        };
        ScheduledMessage: {
            /** @description The reply will be shown in the room, too. */
            also_in_room?: boolean;
            /** @description Unix time in milliseconds. */
            at_ms: number;
            body: string;
            /** @description Why the message was not posted. Omitted while it is pending. */
            failed?: components["schemas"]["SendFailure"];
            files?: components["schemas"]["File"][];
            /** @description The `cid` of the request that scheduled the message. */
            id: components["schemas"]["Cid"];
            reply_to?: components["schemas"]["Seq"];
            room: components["schemas"]["RoomId"];
        };
        /** @description Response to `GET /api/v1/search`. */
        SearchAnswer: {
            /** @description In the requested order. A page can be short or empty although `next` is present. */
            hits: components["schemas"]["SearchHit"][];
            /** @description While the index is being built, newest messages first: the share of the history that it covers. */
            indexed_percent?: number;
            /** @description The search index is catching up, so messages may be missing. */
            lags: boolean;
            /** @description Pass this value as `cursor` to get the next page. Omitted on the last page. */
            next?: number;
            /** @description Parts of the query that look like filters but are not, such as `is:red`. They were searched as text. */
            unknown_filters?: string[];
        };
        /** @description A message that matches a search. */
        SearchHit: {
            author: components["schemas"]["Person"];
            /** @description The whole message, as in history. */
            message?: components["schemas"]["Event"];
            /** @description The `seq` of the parent message, for a reply. */
            reply_to?: components["schemas"]["Seq"];
            room: components["schemas"]["RoomId"];
            room_name: string;
            seq: components["schemas"]["Seq"];
            /** @description The message text around the matches, in order. */
            snippet: components["schemas"]["SnippetPiece"][];
            /** @description The thread's read marker applies to this reply, instead of the room's read marker. */
            thread_only?: boolean;
            /** @description Unix time in milliseconds, from the leader's clock. */
            ts: number;
            /** @description The caller has not read the message. Set only in the list of mentions. */
            unread?: boolean;
        };
        /**
         * @description Who must use two-factor authentication. `admins`: Owners and admins.
         * @enum {string}
         */
        SecondFactorRule: "optional" | "all" | "admins";
        SectionBlock: {
            /** @description An element shown next to the text. */
            accessory?: components["schemas"]["BlockElement"];
            /** @description Markdown, to be shown in two columns. */
            fields?: string[];
            /** @description Markdown, like the `body` of a message; may be empty. */
            text: string;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "section";
        };
        /** @description Response to `GET /api/v1/me/sections`. */
        SectionsAnswer: {
            sections: components["schemas"]["SidebarSection"][];
        };
        SelectBlockElement: {
            confirm?: components["schemas"]["BlockQuestion"];
            /** @description The id to send in `BlockAction`, as for a button. */
            id: string;
            /** @description The placeholder shown while nothing is selected. May be empty. */
            label: string;
            options: components["schemas"]["BlockOption"][];
            /** @description Show the options as radio buttons. */
            radio?: boolean;
            /** @description The index of the initially selected option. */
            selected?: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "select";
        };
        /** @description Posts a message. */
        SendClientFrame: {
            /** @description Also shows the reply in the room. */
            also_in_room?: boolean;
            body: string;
            /** @description Identifies both the request and the message. */
            cid: string;
            /** @description The ids of up to 10 completed uploads. `body` may be empty if files are attached. */
            files?: string[];
            /** @description The `seq` of the parent message, for a reply. */
            reply_to?: number | null;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "send";
            /** @description The message's W3C `traceparent`. The gateway ignores invalid values. */
            traceparent?: string | null;
        };
        /**
         * @description Why a scheduled message was not posted. `not_member`: the author is no longer in the room.  `room_archived`: the room is archived. `thread_deleted`, `file_missing`: its thread or a file is gone.  `token_ended`: the token that scheduled it has expired or was revoked. `deactivated`: the author's  account is deactivated. `restricted`: the room's controls do not allow the message. `refused`: any  other reason.
         * @enum {string}
         */
        SendFailure: "not_member" | "room_archived" | "thread_deleted" | "file_missing" | "token_ended" | "deactivated" | "refused" | "restricted";
        /** @description Request body for `POST /api/v1/later/scheduled/{id}/send`. */
        SendScheduledNow: {
            /** @description A new `cid` for the posted message. */
            cid: string;
        };
        /**
         * @description The progress of a message that the client sent. `proposed`: The leader has assigned a slot. `chosen`: A majority of the replicas have the message on disk.
         * @enum {string}
         */
        SendState: "proposed" | "chosen";
        /** @description Request body for `POST /api/v1/jobs/test-mail`. */
        SendTestMail: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            email: string;
            /** @description The language of the email, such as `de`. */
            language?: string;
        };
        /** @description The sequence number of an event in a room: 1, 2, 3 … without gaps. */
        Seq: number;
        /** @description A frame to the client. */
        ServerFrame: components["schemas"]["HelloServerFrame"] | components["schemas"]["ReadyServerFrame"] | components["schemas"]["EvServerFrame"] | components["schemas"]["GapServerFrame"] | components["schemas"]["LiveServerFrame"] | components["schemas"]["UevServerFrame"] | components["schemas"]["StateServerFrame"] | components["schemas"]["AckServerFrame"] | components["schemas"]["DoneServerFrame"] | components["schemas"]["ErrServerFrame"] | components["schemas"]["LagServerFrame"] | components["schemas"]["ClusterServerFrame"] | components["schemas"]["TypingServerFrame"] | components["schemas"]["HuddleServerFrame"] | components["schemas"]["HuddleRejectedServerFrame"] | components["schemas"]["HuddleSignalServerFrame"] | components["schemas"]["EphemeralServerFrame"] | components["schemas"]["ViewServerFrame"] | components["schemas"]["PresenceServerFrame"] | components["schemas"]["ChangedServerFrame"] | components["schemas"]["PongServerFrame"] | components["schemas"]["ByeServerFrame"];
        /** @description An entry in the user's list of sessions. */
        SessionEntry: {
            /** @description Unix time in milliseconds, from the leader's clock. */
            created_ms: number;
            /** @description Whether this session made the request. */
            current: boolean;
            /** @description The browser and operating system, such as `Firefox, Linux`. May be empty. */
            device: string;
            /** @description The id for `DELETE /api/v1/me/sessions/{id}`. It cannot be used to sign in. */
            id: string;
            /** @description Only for access tokens. */
            scope?: components["schemas"]["TokenScope"];
            /** @description When the access token expires, in Unix milliseconds. 0 means never. */
            until_ms?: number;
            /** @description When the access token was last used. The value can lag by a few minutes. Omitted if the  token was never used. */
            used_ms?: number;
        };
        /** @description Response to `GET /api/v1/me/sessions`. */
        SessionsAnswer: {
            /** @description Newest first. */
            sessions: components["schemas"]["SessionEntry"][];
        };
        /** @description Request body for `PUT /api/v1/bots/{id}/permissions`. Replaces the bot's permissions. */
        SetBotPermissions: {
            permissions: ("public_rooms" | "people" | "email_addresses" | "manage_rooms" | "notify_everyone")[];
        };
        /** @description Request body for `PUT /api/v1/bots/{id}/urls`. Replaces all URLs. */
        SetBotUrls: {
            /** @description Request URLs by slash command. The leading slash is optional. */
            command_urls?: {
                [key: string]: string;
            };
            /** @description The request URL for slash commands that are not in `command_urls`. */
            commands?: string;
            /** @description The request URL for events. */
            events?: string;
            /** @description The request URL for buttons, shortcuts and modals. */
            interactions?: string;
            /** @description Replaces the bot's secrets. The previous ones stop working at once. */
            new_secrets?: boolean;
            /** @description The request URL for the options of external selects. The default is `interactions`. */
            options?: string;
            /** @description The redirect URLs for OAuth, at most 10. */
            redirects?: string[];
            /** @description The URL at which the bot reaches Chatterbox, for `response_url`. The default is `public_url`, or  else the URL of the request that saves these settings. */
            server?: string;
        };
        /** @description Request body for `PUT /api/v1/me/email`. */
        SetEmail: {
            email: string;
            /** @description The language of the confirmation email, such as `de`. Defaults to the user's language. */
            language?: string;
        };
        /** @description Request body for `PUT /api/v1/me/language`. */
        SetLanguage: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description A language tag, such as `pt-BR`. Languages without a translation fall back to English. */
            language: string;
        };
        /** @description Request body for `PUT /api/v1/legal-holds/people/{id}` and `PUT /api/v1/legal-holds/rooms/{id}`. */
        SetLegalHold: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description True places the hold, and false lifts it. */
            hold: boolean;
        };
        /** @description Request body for `PUT /api/v1/rooms/{room}/managers/{user}`. */
        SetManager: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description `true` appoints the user, and `false` dismisses them. */
            manager: boolean;
        };
        /** @description Request body for `PUT /api/v1/retention`. */
        SetRetention: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The retention period in days. 0 keeps messages forever. */
            days: number;
        };
        /** @description Request body for `PUT /api/v1/rooms/{room}/notifications`. */
        SetRoomNotifications: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            favourite: boolean;
            /**
             * @description Which messages in a room notify the user. `mentions`: Direct messages, and messages that mention the user or the whole room.
             * @enum {string}
             */
            level: "all" | "nothing" | "mentions";
            /** @description Mutes the room until this time, in Unix milliseconds. */
            muted_until_ms?: number;
        };
        /** @description Request body for `PUT /api/v1/rooms/{id}/retention`. */
        SetRoomRetention: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The retention period in days. 0 uses the team's policy. */
            days?: number;
            /** @description True places a legal hold on the room, and false lifts it. Omit it to leave the hold unchanged. */
            hold?: boolean | null;
        };
        /** @description Request body for `PUT /api/v1/me/sections`. */
        SetSections: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            sections: {
                /** @description Unique among the user's sections. */
                name: string;
                /** @description A room can be in one section only. Clients skip rooms that the user is not a member of. */
                rooms: number[];
            }[];
        };
        /** @description Request body for `PUT /api/v1/sign-in/policy`. */
        SetSignInPolicy: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            policy: {
                /** @description Who to contact for help with signing in. Visible to all visitors. */
                help: string;
                /** @description Sessions expire after this many minutes of inactivity. Use at least 5, or 0 for no limit. */
                idle_minutes: number;
                /** @description Allows sign-in with a Chatterbox password. If `false`, only owners can use such a password,  and sign-up is disabled. */
                passwords: boolean;
                /**
                 * @description Who must use two-factor authentication. `admins`: Owners and admins.
                 * @enum {string}
                 */
                second_factor: "optional" | "all" | "admins";
                /** @description Sessions expire this many minutes after sign-in. Use at least 5, or 0 for no limit. */
                session_minutes: number;
            };
        };
        /** @description Request body for `PUT /api/v1/rooms/{room}/topic`. */
        SetTopic: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description An empty string removes the topic. */
            topic: string;
        };
        /** @description Response to `GET /api/v1/settings`. */
        SettingsAnswer: {
            /** @description Whether the team has an owner. If not, the next sign-up becomes the owner, and needs the link from  `chatterbox setup-link` unless `sign_up` is `open`. */
            has_accounts: boolean;
            /** @description The file id of the team logo, which `GET /settings/logo` returns. */
            logo?: components["schemas"]["FileId"];
            /** @description Who can sign up. Until an owner chooses, it is `invitation`, or `open` for a local request to a trial. */
            sign_up: components["schemas"]["SignUpMode"];
            /** @description The team name. */
            team?: string;
        };
        ShortcutEntry: {
            /** @description The id that the bot listens for. */
            callback_id: string;
            /** @description The label in the menu. */
            name: string;
            type: components["schemas"]["ShortcutKind"];
        };
        /**
         * @description `global`: Available everywhere. `message`: Acts on a message.
         * @enum {string}
         */
        ShortcutKind: "global" | "message";
        /** @description A named group of rooms in one user's sidebar. */
        SidebarSection: {
            /** @description Unique among the user's sections. */
            name: string;
            /** @description A room can be in one section only. Clients skip rooms that the user is not a member of. */
            rooms: components["schemas"]["RoomId"][];
        };
        /** @description Request body for `POST /api/v1/sign-in`. */
        SignIn: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description A 6-digit authenticator app code or a recovery code, if the account uses two-factor  authentication. */
            code?: string | null;
            /** @description The account name, confirmed email address or LDAP username. */
            name: string;
            /** @description A plaintext password. It is redacted from debug output to keep it out of logs. */
            password: string;
            /** @description See the same field in `SignUp`. */
            secret?: string | null;
        };
        /**
         * @description The method used in a sign-in attempt.
         * @enum {string}
         */
        SignInMethod: "password" | "totp" | "recovery_code" | "passkey" | "provider";
        /** @description Response to `GET /api/v1/sign-in/methods`. */
        SignInMethods: {
            /** @description Who to contact for help with signing in. May be empty. */
            help: string;
            /** @description Whether email is set up on this server. */
            mail: boolean;
            /** @description Whether the web app's URL supports passkeys. */
            passkeys: boolean;
            /** @description Whether users other than owners can sign in with a Chatterbox password. */
            passwords: boolean;
            /** @description The enabled identity providers. */
            providers: components["schemas"]["ProviderName"][];
        };
        SignInPolicy: {
            /** @description Who to contact for help with signing in. Visible to all visitors. */
            help: string;
            /** @description Sessions expire after this many minutes of inactivity. Use at least 5, or 0 for no limit. */
            idle_minutes: number;
            /** @description Allows sign-in with a Chatterbox password. If `false`, only owners can use such a password,  and sign-up is disabled. */
            passwords: boolean;
            second_factor: components["schemas"]["SecondFactorRule"];
            /** @description Sessions expire this many minutes after sign-in. Use at least 5, or 0 for no limit. */
            session_minutes: number;
        };
        /** @description Response to `GET /api/v1/sign-in/settings`. */
        SignInSettings: {
            /** @description The error from the last sync, if it failed. */
            comparison_error?: string;
            policy: components["schemas"]["SignInPolicy"];
            providers: components["schemas"]["ProviderEntry"][];
            /** @description The redirect URL to register with an OpenID Connect provider. Omitted if `public_url` is not  set. */
            redirect_url?: string;
        };
        /** @description Request body for `POST /api/v1/sign-in/passkey`. */
        SignInWithPasskey: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The result of `navigator.credentials.get`. */
            passkey: {
                authenticator_data: string;
                client_data: string;
                id: string;
                signature: string;
                /** @description See the same field in `PasskeyChallenge`. */
                state: string;
                user_handle?: string | null;
            };
            /** @description See the same field in `SignUp`. */
            secret?: string | null;
        };
        /** @description Request body for `POST /api/v1/sign-up`. */
        SignUp: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The secret from an invitation link. */
            invitation?: string | null;
            name: string;
            /** @description At least 8 characters. Without a password, the user loses access when their last session  ends. */
            password?: string | null;
            /** @description 32 to 128 random characters, generated by the client. Keep `secret` and `cid` until the  response arrives. A retry with the same values returns the same session. */
            secret?: string | null;
        };
        /**
         * @description Who can sign up. `open`: Anyone who can reach the web app. `invitation`: Only people with an invitation.
         * @enum {string}
         */
        SignUpMode: "closed" | "open" | "invitation";
        /** @description The leader lost contact with a voter. */
        SilentClusterEvent: {
            /** @description How long the voter has been unreachable, in milliseconds. */
            for_ms: number;
            node: components["schemas"]["NodeId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            what: "silent";
        };
        /**
         * @description `needs_base_url`: The request has no `base_url`. `command_taken`: Another bot or integration has the command. `invalid_command`: The name is invalid or repeated. `long_description`: The command is imported, with the first 100 characters of its description. `invalid_shortcut`: The name, type or callback ID is invalid, or the callback ID is repeated. `unsupported_feature`: An unsupported or unknown field. `user_event`: A bot receives no events on behalf of users. `user_scope`: A bot gets no user tokens.
         * @enum {string}
         */
        SkipReason: "too_many_redirects" | "built_in_command" | "too_many_commands" | "too_many_shortcuts" | "unsupported_event" | "unsupported_scope" | "needs_base_url" | "command_taken" | "invalid_command" | "long_description" | "invalid_shortcut" | "unsupported_feature" | "user_event" | "user_scope";
        /** @description A request or other work in a slot was skipped, because it failed in the same way on a  majority of the replicas. */
        SkippedClusterEvent: {
            slot: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            what: "skipped";
        };
        /** @description A part of a manifest that is not imported. */
        SkippedItem: {
            /** @description The URL, event, scope, command or shortcut, or the path of the manifest's field. */
            name: string;
            reason: components["schemas"]["SkipReason"];
        };
        /** @description A position in the replicated log. */
        Slot: number;
        /** @description Response to `GET /api/v1/slots/{slot}`. Shows which replicas store this log entry. */
        SlotAnswer: {
            /** @description One per replica, sorted by node. */
            copies: components["schemas"]["SlotCopy"][];
            slot: components["schemas"]["Slot"];
        };
        /** @description The state of a slot on one replica. */
        SlotCopy: {
            /** @description Whether the replica has applied the slot. */
            applied: boolean;
            /** @description The ballot at which the replica accepted the entry, as `round.node`. */
            ballot?: string;
            /** @description The replica's display name, such as `r1`. */
            name: string;
            node: components["schemas"]["NodeId"];
            state: components["schemas"]["CopyState"];
        };
        /** @description Turns `cluster` frames with slot numbers on or off. The gateway confirms a change with a  `cluster` frame. */
        SlotsClientFrame: {
            on: boolean;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "slots";
        };
        SnippetPiece: {
            /** @description This part matches the search. */
            hit?: boolean;
            text: string;
        };
        /** @description The first frame: tells the gateway where to resume. */
        StartClientFrame: {
            /** @description Subscribes to `changed` frames. */
            changes?: boolean;
            /** @description The `slot` of the last `changed` frame received. Requires `changes`. After `ready`, the  gateway sends one `changed` frame with all later changes. */
            changes_since?: number | null;
            /** @description The room that the user is viewing. It is replayed first. */
            focus?: number | null;
            /** @description Replays only `rooms` and `focus`, shortens `ready` to the changed rooms, and limits typing notifications to `focus`. */
            lazy?: boolean;
            /** @description The highest slot that the client has seen. */
            min_slot: number;
            /** @description The last `seq` of each room that the client has seen. */
            rooms: {
                [key: string]: number;
            };
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "start";
            /** @description The last user event that the client has seen. */
            useq: number;
        };
        /** @description Request body for `POST /api/v1/sign-in/providers/{id}`. */
        StartRedirect: {
            /**
             * @description Why the browser is redirected to an identity provider. `link`: Links the caller's account. Requires a confirmed session. `confirm`: Confirms the caller's session.
             * @enum {string}
             */
            purpose: "sign_in" | "link" | "confirm";
        };
        /** @description The progress of a message that the client sent. */
        StateServerFrame: {
            cid: components["schemas"]["Cid"];
            slot: components["schemas"]["Slot"];
            state: components["schemas"]["SendState"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "state";
        };
        /** @description Response to `GET /api/v1/storage`. Sizes are in bytes. An omitted limit means unlimited. */
        StorageAnswer: {
            /** @description The storage limit per account. */
            account_limit?: number;
            /** @description The accounts that use the most storage, up to 100. */
            accounts: components["schemas"]["AccountStorage"][];
            /** @description The maximum file size. 0 means that uploads are disabled. */
            file_limit: number;
            /** @description The total storage limit. */
            limit?: number;
            /** @description The total size of all files, including uploads in progress. */
            used: number;
        };
        /** @description Request body for `POST /api/v1/views/{id}/submit`. */
        SubmitView: {
            /** @description A retry with the same `cid` does not reach the bot again. */
            cid: string;
            values?: {
                [key: string]: string[];
            };
        };
        /** @description Request body for `PUT /api/v1/me/push`: the browser's serialised `PushSubscription`. */
        SubscribePush: {
            /** @description The URL of the installed web app. With it, push messages use the Declarative Web Push format  and include the count for the app icon. */
            app_url?: string | null;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            endpoint: string;
            /** @description The subscription's keys, encoded as base64url. */
            keys: {
                auth: string;
                p256dh: string;
            };
        };
        /** @description Request body for `POST /api/v1/providers/{id}/sync`. */
        SyncProvider: {
            /** @description To approve a sync that is on hold, pass its `affected` count. */
            approve?: number;
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
        };
        /** @description Removes another user's message, as a moderator. */
        TakeAwayClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /** @description The sequence number of an event in a room: 1, 2, 3 … without gaps. */
            seq: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "take_away";
        };
        /** @description Response to `GET /api/v1/team`. */
        TeamAnswer: {
            /** @description The video call URL. Clients replace `{room}` with a random name. If there is no placeholder,  they append the name to the path. */
            call_url?: string;
            /** @description The rooms that new members join in addition to the team's first room. Archived rooms are  excluded. Empty for guests and bots. */
            default_rooms: components["schemas"]["RoomId"][];
            /** @description Whether clients may store recent messages on the device. */
            device_history?: boolean;
            huddles?: components["schemas"]["HuddleMode"];
            /** @description Whether managers may add incoming webhooks to their rooms. If not, their webhooks are suspended. */
            manager_webhooks?: boolean;
            /** @description Whether you can read and search public rooms without joining. Never true for guests and bots. */
            public_rooms_readable?: boolean;
        };
        /** @description Response to `POST /api/v1/jobs/test-mail`. */
        TestMailAnswer: {
            /** @description Why the email was not sent. */
            error?: string;
            /** @description The mail server has accepted the email. */
            sent: boolean;
        };
        /** @description Request body for `POST /api/v1/providers/test`. Nothing is stored. */
        TestProvider: {
            /** @description The stored provider whose secret is used if `provider` has none. */
            id?: number | null;
            /** @description A username to look up on the LDAP server. */
            person?: string | null;
            /** @description An identity provider. Set either `openid` for OpenID Connect or `directory` for LDAP. */
            provider: {
                /** @description Allows only users with a verified email address in one of these domains. An empty list  allows everyone. A public provider such as Google needs a domain or a group to create accounts. */
                allowed_domains?: string[];
                /** @description Allows only members of these provider groups. An empty list allows everyone. */
                allowed_groups?: string[];
                /** @description PEM certificates to trust in addition to the system's CA certificates. */
                certificate?: string;
                /** @description Creates an account when a new user first signs in. */
                creates_accounts: boolean;
                /**
                 * @description The role for users who match no entry in `roles`. `owner`: Has all permissions. `admin`: Manages invitations and accounts with a lower role. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms they were added to and the people in those rooms. `bot`: An integration's account, with a guest's permissions and any that an admin has granted it.
                 * @enum {string}
                 */
                default_role: "member" | "guest";
                /** @description LDAP server settings. An empty filter or attribute uses the default, which suits OpenLDAP. */
                directory?: {
                    base_dn: string;
                    /** @description The service account's DN. If empty, searches are anonymous. */
                    bind_dn?: string;
                    /** @description Minutes between LDAP syncs. Use at least 5, or 0 to turn syncing off. */
                    compare_minutes: number;
                    /** @description The email address attribute. Defaults to `mail`. */
                    email_attribute?: string;
                    /** @description The filter that selects users. Defaults to `(objectClass=inetOrgPerson)`. */
                    filter?: string;
                    /** @description The group membership attribute. Defaults to `memberOf`. */
                    groups_attribute?: string;
                    /** @description An attribute that identifies a user and never changes. Defaults to `entryUUID`. */
                    id_attribute?: string;
                    /** @description The username attribute. Defaults to `uid`. */
                    login_attribute?: string;
                    /** @description The display name attribute. Defaults to `cn`. */
                    name_attribute?: string;
                    /** @description `ldaps://HOST`, or `ldap://HOST` for StartTLS. */
                    url: string;
                } | null;
                enabled: boolean;
                groups?: {
                    /** @description A group at the identity provider. */
                    group: string;
                    /** @description The id of a Chatterbox group. */
                    id: number;
                }[];
                /** @description Links a user to an existing account if their verified email address matches the account's  confirmed address. Owner accounts are never linked this way. */
                links_by_address?: boolean;
                /** @description The name shown on the sign-in button. */
                name: string;
                openid?: {
                    /** @description Signing in through this provider satisfies the two-factor authentication requirement. */
                    checks_second_factor?: boolean;
                    client_id: string;
                    /** @description A claim name, or a path such as `/realm_access/roles`. Defaults to `groups` if empty. */
                    groups_claim?: string;
                    /** @description The issuer URL exactly as the provider reports it, including any trailing slash. */
                    issuer: string;
                    /** @description Minutes between checks that users still have access at the provider. Use at least 5, or 0 to  turn the checks off. If omitted, the stored value is kept; the default is 60. */
                    recheck_minutes?: number | null;
                    /** @description Space-separated scopes. Defaults to `openid email profile` if empty. */
                    scopes?: string;
                } | null;
                /** @description Maps provider groups to roles. The highest matching role applies. Owners keep their role. */
                roles?: {
                    /** @description A group at the identity provider. */
                    group: string;
                    /**
                     * @description An account's role. See "Roles and permissions" in docs/protocol.md. `owner`: Has all permissions. `admin`: Manages invitations and accounts with a lower role. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms they were added to and the people in those rooms. `bot`: An integration's account, with a guest's permissions and any that an admin has granted it.
                     * @enum {string}
                     */
                    role: "admin" | "moderator" | "member" | "guest";
                }[];
                /** @description The client secret, or the password of the LDAP service account. Never included in responses.  Omit it to keep the stored secret. If the URL changes, you must send it again. */
                secret?: string | null;
                /** @description Treats email addresses as verified even if the provider does not mark them as verified. */
                trusts_addresses?: boolean;
            };
        };
        /** @description Response to `POST /api/v1/me/push/test`. */
        TestPushAnswer: {
            /** @description The cause of a failure. Only owners and admins receive it. */
            error?: string;
            /** @description Whether a pause or quiet hours currently suppress the user's other notifications. */
            quiet: boolean;
            result: components["schemas"]["TestPushResult"];
        };
        /**
         * @description What happened to a test notification. `sent`: The push service accepted the notification. `not_subscribed`: This session has no push subscription. `expired`: The push service no longer knows the subscription. Create a new one. `unreachable`: The gateway cannot reach the push service, or the service is overloaded. `rejected`: The push service rejected the notification.
         * @enum {string}
         */
        TestPushResult: "sent" | "not_subscribed" | "expired" | "unreachable" | "rejected";
        TextBlockElement: {
            /** @description Markdown. */
            text: string;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "text";
        };
        /** @description A message and its replies. */
        Thread: {
            /** @description The latest reply. */
            last: components["schemas"]["LastReply"];
            /** @description The thread's first message. */
            message: components["schemas"]["Event"];
            /** @description The number of replies. */
            replies: number;
            room: components["schemas"]["RoomId"];
            room_name: string;
            /** @description The caller's read state in the thread. */
            state?: components["schemas"]["ThreadState"];
        };
        /** @description A thread as the user sees it. */
        ThreadState: {
            following: boolean;
            /** @description The last room event included in the counts. */
            head: components["schemas"]["Seq"];
            /** @description The number of unread replies that mention the user by name. In direct messages, every unread  reply counts. Capped at 100. */
            mentions: number;
            /** @description The user's read marker in the thread. */
            read: components["schemas"]["Seq"];
            room: components["schemas"]["RoomId"];
            /** @description The `seq` of the thread's first message. */
            thread: components["schemas"]["Seq"];
            /** @description The number of unread `thread_only` replies from other users, excluding deleted replies.  Capped at 100. Always 0 if the user does not follow the thread. */
            unread: number;
        };
        /** @description Response to `GET /api/v1/threads`. */
        ThreadsAnswer: {
            /** @description Pass this value as `cursor` to get the next page. Present if there may be more results. */
            next?: number;
            /** @description Sorted by latest reply, newest first. */
            threads: components["schemas"]["Thread"][];
        };
        /** @description Response to `POST /api/v1/me/tokens` and `POST /api/v1/bots`. The token is not shown again. */
        TokenAnswer: {
            token: string;
        };
        /**
         * @description What an access token allows. `read`: Read rooms, messages and files. `write`: Read access, plus writing messages, files and reminders. `all`: Everything that the account is allowed to do.
         * @enum {string}
         */
        TokenScope: "read" | "write" | "all";
        /** @description Sets the topic of a room. */
        TopicClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "topic";
            /** @description An empty string removes the topic. */
            topic: string;
        };
        /** @description The topic changed. */
        TopicEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "topic";
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Empty if the topic was removed. */
            topic: string;
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description Response to `POST /api/v1/me/totp-secret`. Nothing is stored before `PUT /api/v1/me/totp`. */
        TotpOffer: {
            /** @description The secret in base32, for manual entry. */
            key: components["schemas"]["Password"];
            /** @description The URL as a QR code, given as the `d` attribute of an SVG path. The code is `qr_size` units  square and has no border. */
            qr_path: components["schemas"]["Password"];
            qr_size: number;
            /** @description Send this value back with the first code. */
            state: string;
            /** @description The `otpauth:` URL. */
            url: components["schemas"]["Password"];
        };
        TransferCounts: {
            files: number;
            /** @description The number of messages, including replies. */
            messages: number;
            people: number;
            reactions: number;
            replies: number;
            rooms: number;
        };
        /** @description The user is typing. There is no response. */
        TypingClientFrame: {
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "typing";
        };
        /** @description Another member is typing. Valid for 5 s, or until that user's next message. */
        TypingServerFrame: {
            person: components["schemas"]["Person"];
            room: components["schemas"]["RoomId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "typing";
        };
        /** @description A user event, sent to all devices of the user. */
        UevServerFrame: {
            /** @description The user joined this room. */
            joined?: components["schemas"]["Joined"];
            /** @description The user's saved messages, reminders or scheduled messages changed. Reload them with  `GET /later`. */
            later?: boolean;
            /** @description The user left this room. */
            left?: components["schemas"]["RoomId"];
            /** @description The user's notification preferences, sidebar sections or blocked people changed. Reload them  with `GET /me/notifications`, `GET /me/sections` and `GET /me/blocked`. */
            preferences?: boolean;
            /** @description The user's name, colour, role or password changed. Reload the profile with `GET /me`. */
            profile?: boolean;
            /** @description The user's read marker moved. */
            read?: components["schemas"]["ReadMarker"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "uev";
            /** @description The user followed or unfollowed a thread, or moved its read marker. */
            thread?: components["schemas"]["ThreadState"];
            useq: components["schemas"]["UserSeq"];
            /** @description The user's notification settings for a room changed. */
            wishes?: components["schemas"]["NotificationSettings"];
        };
        /** @description Response to `GET /api/v1/unclaimed`. */
        UnclaimedAnswer: {
            people: components["schemas"]["UnclaimedPerson"][];
        };
        /** @description An active imported account that has no sign-in method yet. */
        UnclaimedPerson: {
            email?: string;
            id: components["schemas"]["UserId"];
            name: string;
        };
        UnpinnedEvent: {
            /** @description The user who caused the event. Cluster events, poll updates and ends of huddles have id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "unpinned";
            of: components["schemas"]["Seq"];
            /** @description The event's sequence number in the room. The numbers have no gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The event's position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Unix time in milliseconds, from the leader's clock. Imported events keep their original  time. For display only. */
            ts: number;
        };
        /** @description Response to `GET /api/v1/unread`. */
        UnreadAnswer: {
            /** @description The same rooms as in the `ready` frame, with current counts. */
            rooms: components["schemas"]["Joined"][];
        };
        /** @description A room's unread counts, excluding replies that appear only in threads. */
        UnreadCounts: {
            /** @description Capped at 100. */
            mentions: number;
            /** @description Capped at 100. */
            unread: number;
            /** @description The actual count may be higher than `unread`. */
            unread_more?: boolean;
        };
        /** @description Request body for `POST /api/v1/sign-in/password`. */
        UsePasswordLink: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description See the same field in `CheckPasswordLink`. */
            link: string;
            /** @description A plaintext password. It is redacted from debug output to keep it out of logs. */
            password: string;
        };
        /** @description The id of an account. */
        UserId: number;
        /** @description The sequence number of a user event, such as joining a room: 1, 2, 3 … */
        UserSeq: number;
        /** @description What a user is doing, such as "🌴 On holiday until Monday". */
        UserStatus: {
            /** @description One emoji, or empty. */
            emoji: string;
            /** @description At most 100 characters. */
            text: string;
            /** @description When the status expires, in Unix milliseconds. 0 means never. */
            until_ms: number;
        };
        /** @description One page of a modal, or a Home tab. Only the caller sees it. */
        View: {
            blocks: components["schemas"]["Block"][];
            bot: components["schemas"]["Person"];
            /** @description The close button closes the whole modal instead of returning to the previous view. */
            clear_on_close: boolean;
            /** @description The close button's label. If it is empty, the client supplies its own. */
            close: string;
            /** @description Changes whenever the bot changes the view. */
            hash: string;
            id: number;
            /** @description The submit button's label. Empty if the view cannot be submitted. */
            submit: string;
            /** @description Plain text. Empty for a Home tab. */
            title: string;
        };
        /** @description Request body for `POST /api/v1/views/{id}/actions`. */
        ViewAction: {
            /** @description The id of the element that was used. */
            id: string;
            /** @description The client's tab id. See `ModalQuery`. */
            tab?: number;
            values?: {
                [key: string]: string[];
            };
        };
        /** @description A bot has changed one of this user's views, so the client fetches it again. The frame is not  replayed after a reconnect. */
        ViewServerFrame: {
            bot: components["schemas"]["UserId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "view";
            /** @description The tab id whose modal has changed. Omitted for the bot's Home tab. */
            tab?: number;
        };
        /** @description The current state of a modal or Home tab. */
        ViewsAnswer: {
            /** @description Why a submission was rejected, as plain text by input id. The empty key means the whole form. */
            errors?: {
                [key: string]: string;
            };
            /** @description Why the bot did not respond. */
            failure?: components["schemas"]["ProgramFailure"];
            /** @description The visible view is last. Empty if the modal is closed or no Home tab is published. */
            views: components["schemas"]["View"][];
        };
        /** @description The set of voters changed. */
        VotersClusterEvent: {
            added: components["schemas"]["NodeId"][];
            /** @description The version number of the new voter set. */
            epoch: number;
            removed: components["schemas"]["NodeId"][];
            /** @description All voters of the new set. */
            voters: components["schemas"]["NodeId"][];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            what: "voters";
        };
        WaitingReminder: {
            about?: components["schemas"]["MessageReference"];
            /** @description Unix time in milliseconds. */
            at_ms: number;
            id: string;
            /** @description May be empty if the reminder is about a message. */
            text: string;
        };
        /** @description Adds users to or removes users from the `watch` list. The gateway sends the presence of the  added users. */
        WatchChangesClientFrame: {
            add: number[];
            remove: number[];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "watch_changes";
        };
        /** @description Replaces the list of users whose presence the client receives. There is no response. */
        WatchClientFrame: {
            /** @description At most 500. */
            people: number[];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "watch";
        };
        /** @description Changes the user's notification settings for a room. */
        WishClientFrame: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            favourite: boolean;
            /** @description The user has hidden this direct conversation. A `wish` frame does not change it. */
            hidden?: boolean;
            /**
             * @description Which messages in a room notify the user. `mentions`: Direct messages, and messages that mention the user or the whole room.
             * @enum {string}
             */
            level: "all" | "nothing" | "mentions";
            /** @description The room is muted until this time, in Unix milliseconds. */
            muted_until_ms?: number;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "wish";
        };
        /** @description A request that is safe to retry, because its result is derived from a random secret. */
        WithSecret: {
            /** @description A client-generated request id: a UUIDv7 that stays the same across retries. */
            cid: string;
            /** @description 32 to 128 random characters. */
            secret: string;
        };
    };
    responses: never;
    parameters: never;
    requestBodies: never;
    headers: never;
    pathItems: never;
}
export type $defs = Record<string, never>;
export type operations = Record<string, never>;
export type AccessChange = components["schemas"]["AccessChange"];
export type AccessChangeKind = components["schemas"]["AccessChangeKind"];
export type AccountRole = components["schemas"]["AccountRole"];
export type AccountStorage = components["schemas"]["AccountStorage"];
export type AckServerFrame = components["schemas"]["AckServerFrame"];
export type ActionsBlock = components["schemas"]["ActionsBlock"];
export type AddMember = components["schemas"]["AddMember"];
export type AddPasskey = components["schemas"]["AddPasskey"];
export type AddPeople = components["schemas"]["AddPeople"];
export type AddReminder = components["schemas"]["AddReminder"];
export type AddTotp = components["schemas"]["AddTotp"];
export type AddedEvent = components["schemas"]["AddedEvent"];
export type AppEntry = components["schemas"]["AppEntry"];
export type AppsAnswer = components["schemas"]["AppsAnswer"];
export type ArchiveClientFrame = components["schemas"]["ArchiveClientFrame"];
export type ArchiveProblem = components["schemas"]["ArchiveProblem"];
export type ArchiveRoom = components["schemas"]["ArchiveRoom"];
export type ArchiveStatus = components["schemas"]["ArchiveStatus"];
export type ArchivedEvent = components["schemas"]["ArchivedEvent"];
export type AuditAction = components["schemas"]["AuditAction"];
export type AuditAnswer = components["schemas"]["AuditAnswer"];
export type AuditEntry = components["schemas"]["AuditEntry"];
export type AwayClientFrame = components["schemas"]["AwayClientFrame"];
export type Block = components["schemas"]["Block"];
export type BlockAction = components["schemas"]["BlockAction"];
export type BlockActionAnswer = components["schemas"]["BlockActionAnswer"];
export type BlockDirectory = components["schemas"]["BlockDirectory"];
export type BlockElement = components["schemas"]["BlockElement"];
export type BlockField = components["schemas"]["BlockField"];
export type BlockFieldKind = components["schemas"]["BlockFieldKind"];
export type BlockImage = components["schemas"]["BlockImage"];
export type BlockOption = components["schemas"]["BlockOption"];
export type BlockOptionsAnswer = components["schemas"]["BlockOptionsAnswer"];
export type BlockPerson = components["schemas"]["BlockPerson"];
export type BlockQuestion = components["schemas"]["BlockQuestion"];
export type BlockedAnswer = components["schemas"]["BlockedAnswer"];
export type BotEntry = components["schemas"]["BotEntry"];
export type BotEventKind = components["schemas"]["BotEventKind"];
export type BotPermission = components["schemas"]["BotPermission"];
export type BotSecrets = components["schemas"]["BotSecrets"];
export type BotTrouble = components["schemas"]["BotTrouble"];
export type BotTroubleKind = components["schemas"]["BotTroubleKind"];
export type BotUrls = components["schemas"]["BotUrls"];
export type BotVerification = components["schemas"]["BotVerification"];
export type BotsAnswer = components["schemas"]["BotsAnswer"];
export type ButtonBlockElement = components["schemas"]["ButtonBlockElement"];
export type ButtonStyle = components["schemas"]["ButtonStyle"];
export type ByeReason = components["schemas"]["ByeReason"];
export type ByeServerFrame = components["schemas"]["ByeServerFrame"];
export type ChangeGroup = components["schemas"]["ChangeGroup"];
export type ChangeMe = components["schemas"]["ChangeMe"];
export type ChangeNotifications = components["schemas"]["ChangeNotifications"];
export type ChangePassword = components["schemas"]["ChangePassword"];
export type ChangePerson = components["schemas"]["ChangePerson"];
export type ChangeRoomControls = components["schemas"]["ChangeRoomControls"];
export type ChangeScheduled = components["schemas"]["ChangeScheduled"];
export type ChangeSettings = components["schemas"]["ChangeSettings"];
export type ChangeTeam = components["schemas"]["ChangeTeam"];
export type ChangedServerFrame = components["schemas"]["ChangedServerFrame"];
export type CheckHuddlePeers = components["schemas"]["CheckHuddlePeers"];
export type CheckInvitation = components["schemas"]["CheckInvitation"];
export type CheckPasswordLink = components["schemas"]["CheckPasswordLink"];
export type Cid = components["schemas"]["Cid"];
export type ClaimLink = components["schemas"]["ClaimLink"];
export type ClaimLinksAnswer = components["schemas"]["ClaimLinksAnswer"];
export type ClientFrame = components["schemas"]["ClientFrame"];
export type CloseView = components["schemas"]["CloseView"];
export type Cluster = components["schemas"]["Cluster"];
export type ClusterEvent = components["schemas"]["ClusterEvent"];
export type ClusterServerFrame = components["schemas"]["ClusterServerFrame"];
export type CommandAnswer = components["schemas"]["CommandAnswer"];
export type CommandEntry = components["schemas"]["CommandEntry"];
export type CommandsAnswer = components["schemas"]["CommandsAnswer"];
export type CompleteSignIn = components["schemas"]["CompleteSignIn"];
export type ConfigureBot = components["schemas"]["ConfigureBot"];
export type ConfirmSession = components["schemas"]["ConfirmSession"];
export type ConsentAnswer = components["schemas"]["ConsentAnswer"];
export type ContextBlock = components["schemas"]["ContextBlock"];
export type ControlsEvent = components["schemas"]["ControlsEvent"];
export type CopyState = components["schemas"]["CopyState"];
export type CreateBot = components["schemas"]["CreateBot"];
export type CreateBotToken = components["schemas"]["CreateBotToken"];
export type CreateClientFrame = components["schemas"]["CreateClientFrame"];
export type CreateGroup = components["schemas"]["CreateGroup"];
export type CreateHook = components["schemas"]["CreateHook"];
export type CreateInvitation = components["schemas"]["CreateInvitation"];
export type CreateOutgoingHook = components["schemas"]["CreateOutgoingHook"];
export type CreateToken = components["schemas"]["CreateToken"];
export type CreatedEvent = components["schemas"]["CreatedEvent"];
export type Deactivate = components["schemas"]["Deactivate"];
export type DeleteClientFrame = components["schemas"]["DeleteClientFrame"];
export type DeleteRoom = components["schemas"]["DeleteRoom"];
export type DeletedEvent = components["schemas"]["DeletedEvent"];
export type DirectClientFrame = components["schemas"]["DirectClientFrame"];
export type DirectorySettings = components["schemas"]["DirectorySettings"];
export type DividerBlock = components["schemas"]["DividerBlock"];
export type Done = components["schemas"]["Done"];
export type DoneServerFrame = components["schemas"]["DoneServerFrame"];
export type Edit = components["schemas"]["Edit"];
export type EditClientFrame = components["schemas"]["EditClientFrame"];
export type EditMessage = components["schemas"]["EditMessage"];
export type EditedEvent = components["schemas"]["EditedEvent"];
export type ElectedClusterEvent = components["schemas"]["ElectedClusterEvent"];
export type EmojiAnswer = components["schemas"]["EmojiAnswer"];
export type EmojiEntry = components["schemas"]["EmojiEntry"];
export type EnableLinkPreviews = components["schemas"]["EnableLinkPreviews"];
export type Ephemeral = components["schemas"]["Ephemeral"];
export type EphemeralServerFrame = components["schemas"]["EphemeralServerFrame"];
export type EraseAccount = components["schemas"]["EraseAccount"];
export type ErrServerFrame = components["schemas"]["ErrServerFrame"];
export type ErrorAnswer = components["schemas"]["ErrorAnswer"];
export type ErrorBody = components["schemas"]["ErrorBody"];
export type ErrorCode = components["schemas"]["ErrorCode"];
export type ErrorReason = components["schemas"]["ErrorReason"];
export type EvServerFrame = components["schemas"]["EvServerFrame"];
export type Event = components["schemas"]["Event"];
export type EventsAnswer = components["schemas"]["EventsAnswer"];
export type FieldBlockElement = components["schemas"]["FieldBlockElement"];
export type File = components["schemas"]["File"];
export type FileAnswer = components["schemas"]["FileAnswer"];
export type FileId = components["schemas"]["FileId"];
export type FindBlockOptions = components["schemas"]["FindBlockOptions"];
export type FindingClusterEvent = components["schemas"]["FindingClusterEvent"];
export type FindingReason = components["schemas"]["FindingReason"];
export type FirstMessageAnswer = components["schemas"]["FirstMessageAnswer"];
export type FocusClientFrame = components["schemas"]["FocusClientFrame"];
export type FollowClientFrame = components["schemas"]["FollowClientFrame"];
export type FollowThread = components["schemas"]["FollowThread"];
export type ForgotPassword = components["schemas"]["ForgotPassword"];
export type GapServerFrame = components["schemas"]["GapServerFrame"];
export type GrantConsent = components["schemas"]["GrantConsent"];
export type GrantConsentAnswer = components["schemas"]["GrantConsentAnswer"];
export type GroupAnswer = components["schemas"]["GroupAnswer"];
export type GroupEntry = components["schemas"]["GroupEntry"];
export type GroupLoss = components["schemas"]["GroupLoss"];
export type GroupMapping = components["schemas"]["GroupMapping"];
export type GroupsAnswer = components["schemas"]["GroupsAnswer"];
export type HeaderBlock = components["schemas"]["HeaderBlock"];
export type HeardClusterEvent = components["schemas"]["HeardClusterEvent"];
export type HeldPeopleAnswer = components["schemas"]["HeldPeopleAnswer"];
export type HeldPerson = components["schemas"]["HeldPerson"];
export type HeldSync = components["schemas"]["HeldSync"];
export type HelloServerFrame = components["schemas"]["HelloServerFrame"];
export type HideRoom = components["schemas"]["HideRoom"];
export type HoldRoom = components["schemas"]["HoldRoom"];
export type HoldRoomsAnswer = components["schemas"]["HoldRoomsAnswer"];
export type HookAnswer = components["schemas"]["HookAnswer"];
export type HookEntry = components["schemas"]["HookEntry"];
export type HooksAnswer = components["schemas"]["HooksAnswer"];
export type Huddle = components["schemas"]["Huddle"];
export type HuddleAnswer = components["schemas"]["HuddleAnswer"];
export type HuddleHereClientFrame = components["schemas"]["HuddleHereClientFrame"];
export type HuddleJoined = components["schemas"]["HuddleJoined"];
export type HuddleLeaveClientFrame = components["schemas"]["HuddleLeaveClientFrame"];
export type HuddleMode = components["schemas"]["HuddleMode"];
export type HuddleParticipant = components["schemas"]["HuddleParticipant"];
export type HuddleRejectedServerFrame = components["schemas"]["HuddleRejectedServerFrame"];
export type HuddleRejection = components["schemas"]["HuddleRejection"];
export type HuddleServerFrame = components["schemas"]["HuddleServerFrame"];
export type HuddleSignalClientFrame = components["schemas"]["HuddleSignalClientFrame"];
export type HuddleSignalServerFrame = components["schemas"]["HuddleSignalServerFrame"];
export type IceServer = components["schemas"]["IceServer"];
export type IceServersAnswer = components["schemas"]["IceServersAnswer"];
export type ImageBlock = components["schemas"]["ImageBlock"];
export type ImageBlockElement = components["schemas"]["ImageBlockElement"];
export type ImportFailure = components["schemas"]["ImportFailure"];
export type ImportFinding = components["schemas"]["ImportFinding"];
export type ImportManifest = components["schemas"]["ImportManifest"];
export type ImportMatched = components["schemas"]["ImportMatched"];
export type ImportProgress = components["schemas"]["ImportProgress"];
export type ImportRenamed = components["schemas"]["ImportRenamed"];
export type ImportReport = components["schemas"]["ImportReport"];
export type ImportRoomReport = components["schemas"]["ImportRoomReport"];
export type ImportStep = components["schemas"]["ImportStep"];
export type ImportUpdate = components["schemas"]["ImportUpdate"];
export type ImportedBot = components["schemas"]["ImportedBot"];
export type ImportedBotsAnswer = components["schemas"]["ImportedBotsAnswer"];
export type InjectFault = components["schemas"]["InjectFault"];
export type InputBlock = components["schemas"]["InputBlock"];
export type InvitationAnswer = components["schemas"]["InvitationAnswer"];
export type InvitationCheck = components["schemas"]["InvitationCheck"];
export type InvitationEntry = components["schemas"]["InvitationEntry"];
export type InvitationState = components["schemas"]["InvitationState"];
export type InvitationsAnswer = components["schemas"]["InvitationsAnswer"];
export type InviteClientFrame = components["schemas"]["InviteClientFrame"];
export type JobEntry = components["schemas"]["JobEntry"];
export type JobKind = components["schemas"]["JobKind"];
export type JobsAnswer = components["schemas"]["JobsAnswer"];
export type JoinClientFrame = components["schemas"]["JoinClientFrame"];
export type Joined = components["schemas"]["Joined"];
export type JoinedEvent = components["schemas"]["JoinedEvent"];
export type LagServerFrame = components["schemas"]["LagServerFrame"];
export type LastBackup = components["schemas"]["LastBackup"];
export type LastReply = components["schemas"]["LastReply"];
export type LaterAnswer = components["schemas"]["LaterAnswer"];
export type LaterNote = components["schemas"]["LaterNote"];
export type LeaveClientFrame = components["schemas"]["LeaveClientFrame"];
export type LeftEvent = components["schemas"]["LeftEvent"];
export type LinkDirectory = components["schemas"]["LinkDirectory"];
export type LinkPicture = components["schemas"]["LinkPicture"];
export type LinkPreview = components["schemas"]["LinkPreview"];
export type LinkPreviewSettingsAnswer = components["schemas"]["LinkPreviewSettingsAnswer"];
export type LinkPreviewsAnswer = components["schemas"]["LinkPreviewsAnswer"];
export type LiveServerFrame = components["schemas"]["LiveServerFrame"];
export type LoadViewOptions = components["schemas"]["LoadViewOptions"];
export type MadePrivateEvent = components["schemas"]["MadePrivateEvent"];
export type MailInvitation = components["schemas"]["MailInvitation"];
export type MailInvitationAnswer = components["schemas"]["MailInvitationAnswer"];
export type MakeClaimLinks = components["schemas"]["MakeClaimLinks"];
export type MakeRoomPrivate = components["schemas"]["MakeRoomPrivate"];
export type ManagersEvent = components["schemas"]["ManagersEvent"];
export type ManifestReport = components["schemas"]["ManifestReport"];
export type MarkRoomRead = components["schemas"]["MarkRoomRead"];
export type MarkRoomsRead = components["schemas"]["MarkRoomsRead"];
export type MarkThreadRead = components["schemas"]["MarkThreadRead"];
export type Me = components["schemas"]["Me"];
export type MeAnswer = components["schemas"]["MeAnswer"];
export type MembersAnswer = components["schemas"]["MembersAnswer"];
export type MentionsAnswer = components["schemas"]["MentionsAnswer"];
export type MessageEvent = components["schemas"]["MessageEvent"];
export type MessageReference = components["schemas"]["MessageReference"];
export type MessagesAnswer = components["schemas"]["MessagesAnswer"];
export type MissingFile = components["schemas"]["MissingFile"];
export type MissingFileReason = components["schemas"]["MissingFileReason"];
export type MoveReminder = components["schemas"]["MoveReminder"];
export type MsgNo = components["schemas"]["MsgNo"];
export type MySignIn = components["schemas"]["MySignIn"];
export type NewMessage = components["schemas"]["NewMessage"];
export type NewPoll = components["schemas"]["NewPoll"];
export type NewRoom = components["schemas"]["NewRoom"];
export type NodeId = components["schemas"]["NodeId"];
export type NoticeEvent = components["schemas"]["NoticeEvent"];
export type NotificationLevel = components["schemas"]["NotificationLevel"];
export type NotificationPreferences = components["schemas"]["NotificationPreferences"];
export type NotificationSettings = components["schemas"]["NotificationSettings"];
export type NotificationsAnswer = components["schemas"]["NotificationsAnswer"];
export type OnlyCid = components["schemas"]["OnlyCid"];
export type OpenDirectRoom = components["schemas"]["OpenDirectRoom"];
export type OpenIdSettings = components["schemas"]["OpenIdSettings"];
export type OutageClusterEvent = components["schemas"]["OutageClusterEvent"];
export type OutgoingHookEntry = components["schemas"]["OutgoingHookEntry"];
export type OutgoingHooksAnswer = components["schemas"]["OutgoingHooksAnswer"];
export type OverviewAnswer = components["schemas"]["OverviewAnswer"];
export type OwnerCandidate = components["schemas"]["OwnerCandidate"];
export type PasskeyChallenge = components["schemas"]["PasskeyChallenge"];
export type PasskeyEntry = components["schemas"]["PasskeyEntry"];
export type Password = components["schemas"]["Password"];
export type PasswordLinkAnswer = components["schemas"]["PasswordLinkAnswer"];
export type PendingSignIn = components["schemas"]["PendingSignIn"];
export type PeopleAnswer = components["schemas"]["PeopleAnswer"];
export type PeopleTableAnswer = components["schemas"]["PeopleTableAnswer"];
export type PeopleTableRow = components["schemas"]["PeopleTableRow"];
export type Person = components["schemas"]["Person"];
export type PersonEntry = components["schemas"]["PersonEntry"];
export type PersonPresence = components["schemas"]["PersonPresence"];
export type PersonSignIn = components["schemas"]["PersonSignIn"];
export type PinClientFrame = components["schemas"]["PinClientFrame"];
export type PinMessage = components["schemas"]["PinMessage"];
export type PingClientFrame = components["schemas"]["PingClientFrame"];
export type PinnedEvent = components["schemas"]["PinnedEvent"];
export type Poll = components["schemas"]["Poll"];
export type PollResult = components["schemas"]["PollResult"];
export type PollVote = components["schemas"]["PollVote"];
export type PongServerFrame = components["schemas"]["PongServerFrame"];
export type Posted = components["schemas"]["Posted"];
export type Presence = components["schemas"]["Presence"];
export type PresenceServerFrame = components["schemas"]["PresenceServerFrame"];
export type Problem = components["schemas"]["Problem"];
export type ProblemLevel = components["schemas"]["ProblemLevel"];
export type ProblemsAnswer = components["schemas"]["ProblemsAnswer"];
export type ProgramFailure = components["schemas"]["ProgramFailure"];
export type ProviderCheck = components["schemas"]["ProviderCheck"];
export type ProviderEntry = components["schemas"]["ProviderEntry"];
export type ProviderKind = components["schemas"]["ProviderKind"];
export type ProviderName = components["schemas"]["ProviderName"];
export type ProviderProblem = components["schemas"]["ProviderProblem"];
export type ProviderSettings = components["schemas"]["ProviderSettings"];
export type ProviderStep = components["schemas"]["ProviderStep"];
export type ProviderTest = components["schemas"]["ProviderTest"];
export type React = components["schemas"]["React"];
export type ReactClientFrame = components["schemas"]["ReactClientFrame"];
export type Reaction = components["schemas"]["Reaction"];
export type ReactionAddedEvent = components["schemas"]["ReactionAddedEvent"];
export type ReactionRemovedEvent = components["schemas"]["ReactionRemovedEvent"];
export type ReadClientFrame = components["schemas"]["ReadClientFrame"];
export type ReadMarker = components["schemas"]["ReadMarker"];
export type ReadThreadClientFrame = components["schemas"]["ReadThreadClientFrame"];
export type ReadyServerFrame = components["schemas"]["ReadyServerFrame"];
export type RecoveryCodes = components["schemas"]["RecoveryCodes"];
export type RedirectAnswer = components["schemas"]["RedirectAnswer"];
export type Reload = components["schemas"]["Reload"];
export type RemindOfMessage = components["schemas"]["RemindOfMessage"];
export type ReminderEntry = components["schemas"]["ReminderEntry"];
export type RemindersAnswer = components["schemas"]["RemindersAnswer"];
export type RemoveClientFrame = components["schemas"]["RemoveClientFrame"];
export type RemoveLinkPreview = components["schemas"]["RemoveLinkPreview"];
export type RemovedEvent = components["schemas"]["RemovedEvent"];
export type RenameClientFrame = components["schemas"]["RenameClientFrame"];
export type RenameRoom = components["schemas"]["RenameRoom"];
export type RenamedEvent = components["schemas"]["RenamedEvent"];
export type RenamedKind = components["schemas"]["RenamedKind"];
export type Replica = components["schemas"]["Replica"];
export type ReplicaProblem = components["schemas"]["ReplicaProblem"];
export type RequestPasskeyChallenge = components["schemas"]["RequestPasskeyChallenge"];
export type ResetPassword = components["schemas"]["ResetPassword"];
export type RestoredEvent = components["schemas"]["RestoredEvent"];
export type ResumeClientFrame = components["schemas"]["ResumeClientFrame"];
export type RetentionAnswer = components["schemas"]["RetentionAnswer"];
export type RevokedHuddlePeers = components["schemas"]["RevokedHuddlePeers"];
export type Role = components["schemas"]["Role"];
export type RoleLoss = components["schemas"]["RoleLoss"];
export type RoleMapping = components["schemas"]["RoleMapping"];
export type RoomControls = components["schemas"]["RoomControls"];
export type RoomId = components["schemas"]["RoomId"];
export type RoomKind = components["schemas"]["RoomKind"];
export type RoomName = components["schemas"]["RoomName"];
export type RoomNamesAnswer = components["schemas"]["RoomNamesAnswer"];
export type RoomRetention = components["schemas"]["RoomRetention"];
export type RoomSeqs = components["schemas"]["RoomSeqs"];
export type RoomSummary = components["schemas"]["RoomSummary"];
export type RoomTableAnswer = components["schemas"]["RoomTableAnswer"];
export type RoomTableRow = components["schemas"]["RoomTableRow"];
export type RoomsAnswer = components["schemas"]["RoomsAnswer"];
export type RunCommand = components["schemas"]["RunCommand"];
export type RunShortcut = components["schemas"]["RunShortcut"];
export type SaveProvider = components["schemas"]["SaveProvider"];
export type ScheduleMessage = components["schemas"]["ScheduleMessage"];
export type ScheduledMessage = components["schemas"]["ScheduledMessage"];
export type SearchAnswer = components["schemas"]["SearchAnswer"];
export type SearchHit = components["schemas"]["SearchHit"];
export type SecondFactorRule = components["schemas"]["SecondFactorRule"];
export type SectionBlock = components["schemas"]["SectionBlock"];
export type SectionsAnswer = components["schemas"]["SectionsAnswer"];
export type SelectBlockElement = components["schemas"]["SelectBlockElement"];
export type SendClientFrame = components["schemas"]["SendClientFrame"];
export type SendFailure = components["schemas"]["SendFailure"];
export type SendScheduledNow = components["schemas"]["SendScheduledNow"];
export type SendState = components["schemas"]["SendState"];
export type SendTestMail = components["schemas"]["SendTestMail"];
export type Seq = components["schemas"]["Seq"];
export type ServerFrame = components["schemas"]["ServerFrame"];
export type SessionEntry = components["schemas"]["SessionEntry"];
export type SessionsAnswer = components["schemas"]["SessionsAnswer"];
export type SetBotPermissions = components["schemas"]["SetBotPermissions"];
export type SetBotUrls = components["schemas"]["SetBotUrls"];
export type SetEmail = components["schemas"]["SetEmail"];
export type SetLanguage = components["schemas"]["SetLanguage"];
export type SetLegalHold = components["schemas"]["SetLegalHold"];
export type SetManager = components["schemas"]["SetManager"];
export type SetRetention = components["schemas"]["SetRetention"];
export type SetRoomNotifications = components["schemas"]["SetRoomNotifications"];
export type SetRoomRetention = components["schemas"]["SetRoomRetention"];
export type SetSections = components["schemas"]["SetSections"];
export type SetSignInPolicy = components["schemas"]["SetSignInPolicy"];
export type SetTopic = components["schemas"]["SetTopic"];
export type SettingsAnswer = components["schemas"]["SettingsAnswer"];
export type ShortcutEntry = components["schemas"]["ShortcutEntry"];
export type ShortcutKind = components["schemas"]["ShortcutKind"];
export type SidebarSection = components["schemas"]["SidebarSection"];
export type SignIn = components["schemas"]["SignIn"];
export type SignInMethod = components["schemas"]["SignInMethod"];
export type SignInMethods = components["schemas"]["SignInMethods"];
export type SignInPolicy = components["schemas"]["SignInPolicy"];
export type SignInSettings = components["schemas"]["SignInSettings"];
export type SignInWithPasskey = components["schemas"]["SignInWithPasskey"];
export type SignUp = components["schemas"]["SignUp"];
export type SignUpMode = components["schemas"]["SignUpMode"];
export type SilentClusterEvent = components["schemas"]["SilentClusterEvent"];
export type SkipReason = components["schemas"]["SkipReason"];
export type SkippedClusterEvent = components["schemas"]["SkippedClusterEvent"];
export type SkippedItem = components["schemas"]["SkippedItem"];
export type Slot = components["schemas"]["Slot"];
export type SlotAnswer = components["schemas"]["SlotAnswer"];
export type SlotCopy = components["schemas"]["SlotCopy"];
export type SlotsClientFrame = components["schemas"]["SlotsClientFrame"];
export type SnippetPiece = components["schemas"]["SnippetPiece"];
export type StartClientFrame = components["schemas"]["StartClientFrame"];
export type StartRedirect = components["schemas"]["StartRedirect"];
export type StateServerFrame = components["schemas"]["StateServerFrame"];
export type StorageAnswer = components["schemas"]["StorageAnswer"];
export type SubmitView = components["schemas"]["SubmitView"];
export type SubscribePush = components["schemas"]["SubscribePush"];
export type SyncProvider = components["schemas"]["SyncProvider"];
export type TakeAwayClientFrame = components["schemas"]["TakeAwayClientFrame"];
export type TeamAnswer = components["schemas"]["TeamAnswer"];
export type TestMailAnswer = components["schemas"]["TestMailAnswer"];
export type TestProvider = components["schemas"]["TestProvider"];
export type TestPushAnswer = components["schemas"]["TestPushAnswer"];
export type TestPushResult = components["schemas"]["TestPushResult"];
export type TextBlockElement = components["schemas"]["TextBlockElement"];
export type Thread = components["schemas"]["Thread"];
export type ThreadState = components["schemas"]["ThreadState"];
export type ThreadsAnswer = components["schemas"]["ThreadsAnswer"];
export type TokenAnswer = components["schemas"]["TokenAnswer"];
export type TokenScope = components["schemas"]["TokenScope"];
export type TopicClientFrame = components["schemas"]["TopicClientFrame"];
export type TopicEvent = components["schemas"]["TopicEvent"];
export type TotpOffer = components["schemas"]["TotpOffer"];
export type TransferCounts = components["schemas"]["TransferCounts"];
export type TypingClientFrame = components["schemas"]["TypingClientFrame"];
export type TypingServerFrame = components["schemas"]["TypingServerFrame"];
export type UevServerFrame = components["schemas"]["UevServerFrame"];
export type UnclaimedAnswer = components["schemas"]["UnclaimedAnswer"];
export type UnclaimedPerson = components["schemas"]["UnclaimedPerson"];
export type UnpinnedEvent = components["schemas"]["UnpinnedEvent"];
export type UnreadAnswer = components["schemas"]["UnreadAnswer"];
export type UnreadCounts = components["schemas"]["UnreadCounts"];
export type UsePasswordLink = components["schemas"]["UsePasswordLink"];
export type UserId = components["schemas"]["UserId"];
export type UserSeq = components["schemas"]["UserSeq"];
export type UserStatus = components["schemas"]["UserStatus"];
export type View = components["schemas"]["View"];
export type ViewAction = components["schemas"]["ViewAction"];
export type ViewServerFrame = components["schemas"]["ViewServerFrame"];
export type ViewsAnswer = components["schemas"]["ViewsAnswer"];
export type VotersClusterEvent = components["schemas"]["VotersClusterEvent"];
export type WaitingReminder = components["schemas"]["WaitingReminder"];
export type WatchChangesClientFrame = components["schemas"]["WatchChangesClientFrame"];
export type WatchClientFrame = components["schemas"]["WatchClientFrame"];
export type WishClientFrame = components["schemas"]["WishClientFrame"];
export type WithSecret = components["schemas"]["WithSecret"];
export type Author = Person;
export type BreakReplica = InjectFault;
export type DemoFault = InjectFault["fault"];
export type Notice = ClusterEvent;
export type PasskeyAssertion = SignInWithPasskey["passkey"];
export type ProviderToSave = SaveProvider["provider"];
export type RoomWishes = NotificationSettings;
