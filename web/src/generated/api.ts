// Generated from the gateway's openapi.json by `node tests/api-types.mjs`; do not edit.
export type paths = Record<string, never>;
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        AccessChange: {
            /** @description An explanation in English. */
            detail: string;
            kind: components["schemas"]["AccessChangeKind"];
            /** @description Empty if the change concerns no single person. */
            person: string;
            /** @description Empty if the change concerns no single room. */
            room: string;
        };
        /** @enum {string} */
        AccessChangeKind: "older_export" | "needs_review" | "private_room" | "public_room" | "deactivated" | "role_lowered" | "removed" | "not_added" | "new_admin" | "matched" | "added" | "other_readers";
        /**
         * @description The role of an account: docs/protocol.md, section 1.2, has the permissions. `owner`: Has all permissions. `admin`: Manages accounts below admin, and invitations. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms that it was added to, and the people in them. `bot`: A program, with the permissions of a guest.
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
            /** @description The message had been committed before; these are its first numbers. */
            dup: boolean;
            /** @description Its number among the room's messages. */
            msg_no: components["schemas"]["MsgNo"];
            room: components["schemas"]["RoomId"];
            /** @description The number of its event in the room. */
            seq: components["schemas"]["Seq"];
            slot: components["schemas"]["Slot"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "ack";
            /** @description The leader's clock in milliseconds since 1970. */
            ts: number;
        };
        /** @description Buttons and selects. */
        ActionsBlock: {
            elements: components["schemas"]["BlockElement"][];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "actions";
        };
        /** @description `POST /api/v1/me/passkeys`, with the result of `navigator.credentials.create`. */
        AddPasskey: {
            attestation: string;
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            client_data: string;
            name: string;
            /** @description 32 to 128 random characters. A repeated request gets the same recovery codes. */
            secret: string;
            /** @description As in `PasskeyChallenge`. */
            state: string;
        };
        /** @description `POST /api/v1/reminders`. */
        AddReminder: {
            /** @description Milliseconds since 1970. */
            at_ms: number;
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            text: string;
        };
        /** @description `PUT /api/v1/me/totp`. */
        AddTotp: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description A password in clear text. `Debug` does not print it, so that it cannot get into a log. */
            code: string;
            /** @description As in `AddPasskey`. */
            secret: string;
            /** @description As in `TotpOffer`. */
            state: string;
        };
        /** @description Another member added `author` to the room. */
        AddedEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            by: components["schemas"]["UserId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "added";
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /** @description Makes a room read-only, or restores it. */
        ArchiveClientFrame: {
            archived: boolean;
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "archive";
        };
        /** @description The room is read-only. */
        ArchivedEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "archived";
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /**
         * @description What an entry of the audit log is about. `other`: A later version of the replicas has recorded it.
         * @enum {string}
         */
        AuditAction: "signed_up" | "signed_in" | "password_changed" | "password_reset" | "role_changed" | "deactivated" | "reactivated" | "settings_changed" | "invitation_created" | "invitation_revoked" | "hook_created" | "hook_deleted" | "bot_created" | "token_created" | "token_revoked" | "test_mail_sent" | "room_archived" | "room_made_private" | "room_restored" | "member_removed" | "message_removed" | "group_created" | "group_changed" | "group_deleted" | "picture_removed" | "emoji_deleted" | "link_previews_enabled" | "link_previews_disabled" | "sign_in_failed" | "password_link_created" | "password_link_used" | "second_factor_added" | "second_factor_removed" | "second_factor_cleared" | "recovery_codes_replaced" | "provider_saved" | "provider_deleted" | "provider_linked" | "provider_unlinked" | "sign_in_policy_changed" | "address_changed" | "groups_mapped" | "access_revoked" | "sync_held" | "sync_approved" | "name_synced" | "import_started" | "export_started" | "exported_public" | "exported_all" | "exported_own" | "retention_changed" | "account_erased" | "bot_configured" | "other";
        /** @description Answers `GET /api/v1/audit`. */
        AuditAnswer: {
            /** @description The newest first. Can be empty although there are older ones. */
            entries: components["schemas"]["AuditEntry"][];
            /** @description The `before` of the next page. Left out at the end of the log. */
            next?: string;
        };
        AuditEntry: {
            action: components["schemas"]["AuditAction"];
            /** @description The IP address of the client. Left out if it is unknown. */
            address?: string;
            /** @description The account that did it, with its name of today. The id 0 and no name: a visitor, a provider or an operator. */
            author: components["schemas"]["Person"];
            /** @description An operator did it, with the command line. */
            by_operator?: boolean;
            /** @description The source of an import, the SHA-256 of an export's manifest, or the days of retention or `hold`. */
            detail?: string;
            /** @description The name of the custom emoji that it concerned. */
            emoji?: string;
            /** @description The name of the group that it concerned, at that time. */
            group?: string;
            id: string;
            /** @description How the account signed in or failed to, or which second factor has changed. */
            method?: components["schemas"]["SignInMethod"];
            /** @description The name of the provider that it concerned, at that time. */
            provider?: string;
            /** @description Why a provider's sign-in has failed, in English. */
            reason?: string;
            /** @description The role that was granted. */
            role?: components["schemas"]["AccountRole"];
            /** @description Left out for a private room that the caller is not in. */
            room?: components["schemas"]["RoomId"];
            /** @description Empty for a private room that the caller is not in, and left out without a room. */
            room_name?: string;
            /** @description Milliseconds since 1970. */
            ts: number;
            /** @description The account that it concerned. */
            user?: components["schemas"]["Person"];
        };
        /** @description The user went idle on this device, or is active again. There is no answer. */
        AwayClientFrame: {
            /** @description `true` when idle. */
            away: boolean;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "away";
        };
        /** @description A part of a bot's message. A client that shows the blocks does not show the `body`. */
        Block: components["schemas"]["HeaderBlock"] | components["schemas"]["SectionBlock"] | components["schemas"]["ContextBlock"] | components["schemas"]["ImageBlock"] | components["schemas"]["ActionsBlock"] | components["schemas"]["DividerBlock"];
        /** @description `POST /api/v1/rooms/{room}/actions`: a click on a button, or the choice of an option. */
        BlockAction: {
            /** @description The options that the message's selects show, by the ids of these. */
            chosen?: {
                [key: string]: number;
            };
            /** @description Of the button or select. */
            id: string;
            /** @description The index of the option. */
            option?: number | null;
            /** @description Of an `Ephemeral`. */
            proof?: string | null;
            /** @description The message. Either this or `proof`. */
            seq?: number | null;
        };
        /** @description Answers `POST /api/v1/rooms/{room}/actions`. */
        BlockActionAnswer: {
            /** @description Why the bot has not acknowledged the action. Left out if it has. */
            failure?: components["schemas"]["ProgramFailure"];
        };
        /** @description All texts are plain, except that of `text`. */
        BlockElement: components["schemas"]["TextBlockElement"] | components["schemas"]["ImageBlockElement"] | components["schemas"]["ButtonBlockElement"] | components["schemas"]["SelectBlockElement"];
        /** @description A picture on another server. The gateway fetches it, so that this server does not learn who reads along. */
        BlockImage: {
            /** @description Plain text. */
            alt: string;
            /** @description The picture of a stored message is at `rooms/{room}/messages/{seq}/images/{id}`. */
            id: string;
            /** @description With `http` or `https`. For a link, if the picture cannot be shown. */
            url: string;
        };
        BlockOption: {
            /** @description The heading of the neighbouring options that have the same. */
            group?: string;
            label: string;
        };
        /** @description What a client asks before it sends an action. An empty text leaves the wording to the client. */
        BlockQuestion: {
            confirm: string;
            deny: string;
            /** @description Markdown. */
            text: string;
            title: string;
        };
        /** @description An active bot with an access token. */
        BotEntry: {
            /** @description As in `ConfigureBot`. */
            commands?: components["schemas"]["CommandEntry"][];
            created_ms: number;
            id: components["schemas"]["UserId"];
            name: string;
            /** @description When it last opened a socket of Slack's Socket Mode. */
            socket_opened_ms?: number;
            troubles?: components["schemas"]["BotTrouble"][];
            /** @description The methods of Slack's API that it has called and that do not exist here: the last 20. */
            unknown_methods?: string[];
            /** @description As in `SessionEntry`. */
            used_ms?: number;
            without_events?: components["schemas"]["BotEventKind"][];
        };
        /**
         * @description `message`: `message`, also for edits and deletions. `mention`: `app_mention`. `reaction`: `reaction_added` and `reaction_removed`. `member`: `member_joined_channel` and `member_left_channel`.
         * @enum {string}
         */
        BotEventKind: "message" | "mention" | "reaction" | "member";
        /** @description Something that went wrong with a bot. */
        BotTrouble: {
            /** @description When it was last seen, to within ten minutes. */
            at_ms: number;
            kind: components["schemas"]["BotTroubleKind"];
        };
        /**
         * @description `floods`: It writes faster than its limit allows, and calls were refused. `unacknowledged`: It has acknowledged none of 100 events in a row, or has stopped reading its socket. `answers_itself`: It has posted 50 messages in a row into a room, and does not get its own ones back until that ends. `missed_events`: It was away for more than 7 days, and has missed the older events. `ambiguous_name`: It used a name that matches several rooms or people, and the call was rejected.
         * @enum {string}
         */
        BotTroubleKind: "floods" | "unacknowledged" | "answers_itself" | "missed_events" | "ambiguous_name";
        /** @description Answers `GET /api/v1/bots`. */
        BotsAnswer: {
            bots: components["schemas"]["BotEntry"][];
        };
        ButtonBlockElement: {
            confirm?: components["schemas"]["BlockQuestion"];
            /** @description For `BlockAction`. It changes when the bot changes what the button means. */
            id: string;
            label: string;
            style?: components["schemas"]["ButtonStyle"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "button";
            /** @description An address with `http` or `https` that the button opens, too. */
            url?: string;
        };
        /** @enum {string} */
        ButtonStyle: "primary" | "danger";
        /**
         * @description Why the gateway says good-bye. `drain`: It is shutting down.
         * @enum {string}
         */
        ByeReason: "drain";
        /** @description The gateway is shutting down. */
        ByeServerFrame: {
            /** @description When to reconnect, to any gateway. */
            after_ms: number;
            reason: components["schemas"]["ByeReason"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "bye";
        };
        /** @description `PATCH /api/v1/groups/{id}`. Absent fields stay. */
        ChangeGroup: {
            /** @description New members. */
            add?: number[];
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            description?: string | null;
            name?: string | null;
            /** @description Members to remove, even if they are in `add`. */
            remove?: number[];
        };
        /** @description `PATCH /api/v1/me`. Missing fields stay unchanged. */
        ChangeMe: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description 0 to 12, as in `Me`. */
            colour?: number | null;
            name?: string | null;
            /** @description Such as `they/them`. An empty text removes it. */
            pronouns?: string | null;
            /** @description An empty one removes the status. */
            status?: {
                /** @description One emoji, or empty. */
                emoji?: string;
                /** @description At most 100 characters. */
                text?: string;
                /** @description When it ends, in milliseconds since 1970; 0 if it has no end. */
                until_ms?: number;
            } | null;
            /** @description Such as `Europe/Berlin`. An empty text removes it. */
            time_zone?: string | null;
            /** @description What the user does. An empty text removes it. */
            title?: string | null;
        };
        /** @description `PUT /api/v1/me/notifications`. */
        ChangeNotifications: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description A user's preferences for all notifications. */
            preferences: {
                /** @description Notifications do not show who wrote what. */
                hide_text?: boolean;
                /** @description Messages with one of these words notify like mentions. */
                keywords?: string[];
                /** @description No notifications before this time, in milliseconds since 1970. */
                paused_until_ms?: number;
                /** @description No notifications from this minute of each day … */
                quiet_from?: number;
                /** @description … until this one. The same for both: there is no such time. */
                quiet_until?: number;
                /** @description Of these minutes, such as `Europe/Berlin`. */
                time_zone?: string;
            };
        };
        /** @description `POST /api/v1/me/password`. */
        ChangePassword: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The current password, if the account has one. */
            current?: string | null;
            /** @description The new password. */
            password: string;
        };
        /** @description `PATCH /api/v1/people/{id}`, with either `role` or `active`. */
        ChangePerson: {
            /** @description `false` deactivates the account, `true` reactivates it. */
            active?: boolean | null;
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The caller's password, needed to deactivate the caller's own account. */
            current?: string | null;
            role?: ("owner" | "admin" | "moderator" | "member" | "guest" | "bot") | null;
        };
        /** @description `PATCH /api/v1/later/scheduled/{id}`. What is absent stays. */
        ChangeScheduled: {
            /** @description With a new time, a message that has failed waits again. */
            at_ms?: number | null;
            body?: string | null;
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description Deletes all its files. */
            remove_files?: boolean;
        };
        /** @description `PATCH /api/v1/settings`. At least one setting; absent ones stay. */
        ChangeSettings: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            sign_up?: ("closed" | "open" | "invitation") | null;
            /** @description The name of the team: 1 to 64 characters, or empty for none. */
            team?: string | null;
        };
        /** @description `PATCH /api/v1/team`. At least one setting; absent ones stay. */
        ChangeTeam: {
            /** @description An https address, or empty for none. */
            call_url?: string | null;
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description Replaces the list. The rooms must be public, and not archived. */
            default_rooms?: number[] | null;
        };
        /** @description Something has changed for the whole team. Only for clients whose `start` asks for it. */
        ChangedServerFrame: {
            /** @description New and changed entries of `GET /people`. */
            people?: components["schemas"]["PersonEntry"][];
            reload?: components["schemas"]["Reload"][];
            /** @description A read with this `min_slot` contains the changes. */
            slot: components["schemas"]["Slot"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "changed";
        };
        /** @description `POST /api/v1/check-invitation`. */
        CheckInvitation: {
            /** @description The secret in the link. */
            invitation: string;
        };
        /** @description `POST /api/v1/sign-in/check-link`. */
        CheckPasswordLink: {
            /** @description The secret at the end of `#/password/SECRET`. */
            link: string;
        };
        /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
        Cid: string;
        /** @description An imported, active account that has no way to sign in yet. */
        ClaimLink: {
            email?: string;
            /** @description Why there is no link, or why it was not mailed. */
            error?: string;
            id: components["schemas"]["UserId"];
            mailed: boolean;
            name: string;
            /** @description The link is the page's address with `#/password/SECRET`. Left out if it was mailed. */
            secret?: string;
        };
        /** @description Answers `POST /api/v1/unclaimed/links`. */
        ClaimLinksAnswer: {
            links: components["schemas"]["ClaimLink"][];
        };
        /** @description A frame from a client. */
        ClientFrame: components["schemas"]["StartClientFrame"] | components["schemas"]["SendClientFrame"] | components["schemas"]["CreateClientFrame"] | components["schemas"]["DirectClientFrame"] | components["schemas"]["InviteClientFrame"] | components["schemas"]["RemoveClientFrame"] | components["schemas"]["RenameClientFrame"] | components["schemas"]["TopicClientFrame"] | components["schemas"]["ArchiveClientFrame"] | components["schemas"]["JoinClientFrame"] | components["schemas"]["LeaveClientFrame"] | components["schemas"]["EditClientFrame"] | components["schemas"]["DeleteClientFrame"] | components["schemas"]["TakeAwayClientFrame"] | components["schemas"]["WishClientFrame"] | components["schemas"]["ReactClientFrame"] | components["schemas"]["PinClientFrame"] | components["schemas"]["ReadClientFrame"] | components["schemas"]["ReadThreadClientFrame"] | components["schemas"]["FollowClientFrame"] | components["schemas"]["TypingClientFrame"] | components["schemas"]["AwayClientFrame"] | components["schemas"]["WatchClientFrame"] | components["schemas"]["WatchChangesClientFrame"] | components["schemas"]["FocusClientFrame"] | components["schemas"]["SlotsClientFrame"] | components["schemas"]["ResumeClientFrame"] | components["schemas"]["PingClientFrame"];
        Cluster: {
            /** @description The name that the operator gave the cluster. */
            cluster: string;
            /** @description Fault injection is enabled: owners and admins can break replicas on purpose. */
            demo: boolean;
            /** @description The number of the current set of voters. */
            epoch: number;
            gateway: string;
            leader?: components["schemas"]["NodeId"];
            /** @description The membership service answers this gateway. */
            membership: boolean;
            /** @description Messages can be committed: a leader reaches a majority. */
            quorum: boolean;
            /** @description Sorted by node. */
            replicas: components["schemas"]["Replica"][];
            /** @description The number of the Paxos group. */
            shard: number;
            /** @description The number of voters that answer this gateway. */
            up: number;
            /** @description The number of voters. */
            voters: number;
        };
        /** @description Something that happened in the cluster. */
        ClusterEvent: components["schemas"]["ElectedClusterEvent"] | components["schemas"]["SilentClusterEvent"] | components["schemas"]["HeardClusterEvent"] | components["schemas"]["VotersClusterEvent"] | components["schemas"]["SkippedClusterEvent"] | components["schemas"]["FindingClusterEvent"];
        ClusterServerFrame: {
            /** @description The name that the operator gave the cluster. */
            cluster: string;
            /** @description Fault injection is enabled: owners and admins can break replicas on purpose. */
            demo: boolean;
            /** @description The number of the current set of voters. */
            epoch: number;
            gateway: string;
            leader?: components["schemas"]["NodeId"];
            /** @description The membership service answers this gateway. */
            membership: boolean;
            /** @description Messages can be committed: a leader reaches a majority. */
            quorum: boolean;
            /** @description Sorted by node. */
            replicas: components["schemas"]["Replica"][];
            /** @description The number of the Paxos group. */
            shard: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "cluster";
            /** @description The number of voters that answer this gateway. */
            up: number;
            /** @description The number of voters. */
            voters: number;
        };
        /** @description Answers `POST /api/v1/rooms/{room}/commands` with what the caller alone sees. */
        CommandAnswer: {
            /** @description The emoji that it shows as its picture. */
            emoji?: string;
            /** @description The same as `text`, with its blocks, if a bot has answered through Socket Mode. */
            ephemeral?: components["schemas"]["Ephemeral"];
            /** @description Why there is no answer. */
            failure?: components["schemas"]["ProgramFailure"];
            /** @description Of the program. */
            name: string;
            /** @description Why `text` was not posted, although it is for everyone in the room. */
            not_posted?: components["schemas"]["ErrorCode"];
            /**
             * Format: uint16
             * @description The HTTP status of a refusal.
             */
            status?: number;
            /** @description Left out if there is nothing to show: the program posted its answer, or has none. */
            text?: string;
        };
        /** @description A slash command of another program. */
        CommandEntry: {
            description: string;
            /** @description Without the slash. */
            name: string;
        };
        /** @description Answers `GET /api/v1/commands`. */
        CommandsAnswer: {
            /** @description In the order of their names. */
            commands: components["schemas"]["CommandEntry"][];
        };
        /** @description `POST /api/v1/sign-in/second-factor`, with either `code` or `passkey`. */
        CompleteSignIn: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description Six digits of the authenticator app, or a recovery code. */
            code?: string | null;
            /** @description The result of `navigator.credentials.get`. */
            passkey?: {
                authenticator_data: string;
                client_data: string;
                id: string;
                signature: string;
                /** @description As in `PasskeyChallenge`. */
                state: string;
                user_handle?: string | null;
            } | null;
            /** @description As in `SignUp`. */
            secret?: string | null;
        };
        /** @description `PUT /api/v1/bots/{id}`: replaces what a bot gets through Socket Mode. */
        ConfigureBot: {
            /** @description Forgets its `unknown_methods` and `troubles`. */
            clear_reports?: boolean;
            /** @description Its slash commands. A name may begin with a slash. */
            commands?: {
                description: string;
                /** @description Without the slash. */
                name: string;
            }[];
            /** @description The kinds of events that it does not get. */
            without_events?: ("message" | "mention" | "reaction" | "member")[];
        };
        /** @description `POST /api/v1/me/confirm`, with one of `password`, `code` and `passkey`. */
        ConfirmSession: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description As in `CompleteSignIn`. */
            code?: string | null;
            /** @description The result of `navigator.credentials.get`. */
            passkey?: {
                authenticator_data: string;
                client_data: string;
                id: string;
                signature: string;
                /** @description As in `PasskeyChallenge`. */
                state: string;
                user_handle?: string | null;
            } | null;
            /** @description That of the chat, or that of a linked directory. */
            password?: string | null;
        };
        /** @description Small texts and icons in a line. */
        ContextBlock: {
            elements: components["schemas"]["BlockElement"][];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "context";
        };
        /**
         * @description Whether a replica holds an entry of the log. `here`: The entry is in its log on disk. `compacted`: The entry was removed from its log after it had been applied. `missing`: The replica has not received the entry. `silent`: The replica does not answer.
         * @enum {string}
         */
        CopyState: "here" | "compacted" | "missing" | "silent";
        /** @description `POST /api/v1/bots`. */
        CreateBot: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            name: string;
            /** @description As in `CreateToken`. */
            secret: string;
        };
        /** @description Creates a room and joins it. */
        CreateClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            name: string;
            /** @description Only members can see the room, and they add the others. */
            private?: boolean;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "create";
        };
        /** @description `POST /api/v1/groups`. */
        CreateGroup: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            description?: string;
            members?: number[];
            /** @description Without the `@`. No person and no other group may have it. */
            name: string;
        };
        /** @description `POST /api/v1/hooks`. */
        CreateHook: {
            /** @description Whether its messages may notify everyone in the room. */
            calls_room?: boolean;
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description Of the bot that posts the messages. */
            name: string;
            /** @description The id of a room. */
            room: number;
            /** @description 32 to 128 random characters, the end of the webhook's address. Only its hash is stored. */
            secret: string;
        };
        /** @description `POST /api/v1/invitations`. */
        CreateInvitation: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description As `uses`, but 0 stands for any number. */
            max_uses?: number | null;
            /**
             * @description The role of these accounts: member or guest. `owner`: Has all permissions. `admin`: Manages accounts below admin, and invitations. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms that it was added to, and the people in them. `bot`: A program, with the permissions of a guest.
             * @enum {string}
             */
            role: "member" | "guest";
            /** @description A room that they join. The caller must be a member. */
            room?: number | null;
            /** @description 32 to 128 random characters, created by the client. The link is `#/invitation/SECRET`. */
            secret: string;
            /** @description When it expires, in milliseconds since 1970; absent or 0: never. Only with `max_uses`, so that  a gateway that would ignore the end refuses the request. */
            until_ms?: number;
            /** @description How many accounts can be created with it: 1 to 1000. Send either this or `max_uses`. */
            uses?: number | null;
        };
        /** @description `POST /api/v1/outgoing-hooks`: a slash command, or a webhook for the messages of a room. */
        CreateOutgoingHook: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The slash command. Either this or `room`. */
            command?: string | null;
            /** @description What the command does. */
            description?: string;
            /** @description Of the bot that posts the answers. */
            name: string;
            /** @description Whose messages are sent. */
            room?: number | null;
            /** @description 16 to 128 characters that sign the requests: new ones, or those that the program knows already. */
            secret: string;
            /** @description Where the program receives requests. */
            url: string;
            /** @description Only messages that begin with one of these words; empty: all. */
            words?: string[];
        };
        /** @description `POST /api/v1/me/tokens`. */
        CreateToken: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description What it is for. */
            name: string;
            /**
             * @description What an access token allows. `read`: Reading rooms, messages and files. `write`: Also messages, files and reminders. `all`: All that the account may do.
             * @enum {string}
             */
            scope: "read" | "write" | "all";
            /** @description 32 to 128 random characters. A repeated request gets the same token. */
            secret: string;
            /** @description Milliseconds since 1970; without it, the token never ends. */
            until_ms?: number;
        };
        CreatedEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "created";
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /** @description `POST /api/v1/me/deactivate`. */
        Deactivate: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The current password, if the account has one. */
            current?: string | null;
        };
        /** @description Deletes an own message. */
        DeleteClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /** @description Numbers the events of a room: 1, 2, 3 … without gaps. */
            seq: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "delete";
        };
        /** @description A message was deleted by its author, or removed by a moderator. */
        DeletedEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            /** @description All these messages have expired; `of` is the first of them. */
            expired?: components["schemas"]["Seq"][];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "deleted";
            of: components["schemas"]["Seq"];
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /** @description Opens the direct room of the user and these people; creates it if necessary. */
        DirectClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description 1 to 7 users, without the caller. */
            people: number[];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "direct";
        };
        /** @description Empty texts stand for the values of OpenLDAP, which are in brackets. */
        DirectorySettings: {
            base_dn: string;
            /** @description The service account. Empty: searches are anonymous. */
            bind_dn: string;
            /** @description Between comparisons: 0 for none, or at least 5. */
            compare_minutes: number;
            /** @description (`mail`) */
            email_attribute: string;
            /** @description Selects the people (`(objectClass=inetOrgPerson)`). */
            filter: string;
            /** @description (`memberOf`) */
            groups_attribute: string;
            /** @description Never changes (`entryUUID`). */
            id_attribute: string;
            /** @description What people type (`uid`). */
            login_attribute: string;
            /** @description (`cn`) */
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
        /** @description Any other request is committed and applied. */
        DoneServerFrame: {
            cid: components["schemas"]["Cid"];
            /** @description The request had been committed before. */
            dup: boolean;
            room: components["schemas"]["RoomId"];
            slot: components["schemas"]["Slot"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "done";
        };
        /** @description The edit that gave a message its text. */
        Edit: {
            /** @description The number of its event. */
            seq: components["schemas"]["Seq"];
            /** @description The leader's clock in milliseconds since 1970. */
            ts: number;
        };
        /** @description Replaces the text of an own message. */
        EditClientFrame: {
            /** @description The new text. */
            body: string;
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /** @description Numbers the events of a room: 1, 2, 3 … without gaps. */
            seq: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "edit";
        };
        /** @description A message was edited. */
        EditedEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            /** @description They replace the former ones, also if there are none. */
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
            /** @description The `seq` of the message, here and in the variants below. */
            of: components["schemas"]["Seq"];
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /** @description A new leader was elected. */
        ElectedClusterEvent: {
            /** @description Its ballot, as `round.node`. */
            ballot: string;
            /** @description The number of the set of voters. */
            epoch: number;
            /** @description Milliseconds from the last sign of the previous leader until this one accepted commands. */
            gap_ms?: number;
            node: components["schemas"]["NodeId"];
            /** @description The leader before it, if known. */
            previous?: components["schemas"]["NodeId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            what: "elected";
        };
        /** @description Answers `GET /api/v1/emoji`. */
        EmojiAnswer: {
            /** @description Ordered by name. */
            emoji: components["schemas"]["EmojiEntry"][];
        };
        /** @description A custom emoji, which texts and reactions name as `:name:`. */
        EmojiEntry: {
            /** @description Left out for guests and bots, unless they have created it. */
            created_by?: components["schemas"]["UserId"];
            /** @description Milliseconds since 1970. */
            created_ms: number;
            /** @description Without colons. */
            name: string;
            /** @description Its content is at `files/{id}`. */
            picture: components["schemas"]["FileId"];
        };
        /** @description `PUT /api/v1/link-previews`. */
        EnableLinkPreviews: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            enabled: boolean;
        };
        /** @description A message of a bot that one user alone sees. It is stored nowhere. */
        Ephemeral: {
            author: components["schemas"]["Person"];
            blocks?: components["schemas"]["Block"][];
            /** @description Markdown. Empty: the message with this id is removed. */
            body: string;
            /** @description A later one with the same id replaces this one. */
            id: string;
            /** @description For `BlockAction`, if there are buttons or selects. It is valid for a day. */
            proof?: string;
            /** @description The message in whose thread it is shown. */
            reply_to?: components["schemas"]["Seq"];
            room: components["schemas"]["RoomId"];
        };
        /** @description A bot's message for this user alone. Sockets that are not open at that moment never get it. */
        EphemeralServerFrame: {
            message: components["schemas"]["Ephemeral"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "ephemeral";
        };
        /** @description `POST /api/v1/people/{id}/erase`. */
        EraseAccount: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description Also deletes the account's messages and files, except in rooms on hold. */
            messages?: boolean;
        };
        /** @description A request failed. */
        ErrServerFrame: {
            code: components["schemas"]["ErrorCode"];
            /** @description Text for people. Programs use the code. */
            message: string;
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
        /** @description An error over HTTP. The fields are those of an `err` frame. */
        ErrorBody: {
            code: components["schemas"]["ErrorCode"];
            /** @description Text for people. Programs use the code. */
            message: string;
            /** @description How long to wait before trying again. */
            retry_ms?: number;
            /** @description The same request may succeed later. */
            temporary: boolean;
        };
        /**
         * @description Why a request failed. docs/protocol.md, section 5, has the HTTP status of each code. `bad_request`: The message names the field and what is allowed. `unauthenticated`: No session, or one that has ended. `forbidden_origin`: The request comes from another website. `forbidden`: The user's role, or the kind of room, does not allow it. `not_found`: It does not exist, or the user may not know of it. `second_factor_needed`: The password was right, but the account has a second factor. `second_factor_missing`: The team requires a second factor, and the account must set one up first. `confirmation_needed`: A sensitive change needs `POST /api/v1/me/confirm` first. `locked`: After too many wrong codes of the app, none counts for a while. `passwords_off`: The account must sign in through a provider. `link_needed`: An account has the person's address; its owner has to link the provider. `not_admitted`: The provider knows the person, but the chat does not let them in. `provider_failed`: The provider or directory does not answer, or not as it should. `sign_up_closed`: Sign-up is closed, or needs a valid invitation. `room_archived`: The room is read-only. `too_large`: Above a size limit. `rate_limited`: Above a limit on rate or number. `no_quorum`: A majority of the replicas is unreachable. `overloaded`: The gateway or the leader has too much to do. `behind`: No replica has applied the slot that the client has seen. `no_space`: The disks of the replicas are full. `internal`: A bug, or an outage between gateway and replicas.
         * @enum {string}
         */
        ErrorCode: "not_member" | "name_taken" | "wrong_credentials" | "bad_request" | "unauthenticated" | "forbidden_origin" | "forbidden" | "not_found" | "second_factor_needed" | "second_factor_missing" | "confirmation_needed" | "locked" | "passwords_off" | "link_needed" | "not_admitted" | "provider_failed" | "sign_up_closed" | "room_archived" | "too_large" | "rate_limited" | "no_quorum" | "overloaded" | "behind" | "no_space" | "internal";
        /** @description An event of a room, in the order of `seq`. */
        EvServerFrame: {
            ev: components["schemas"]["Event"];
            room: components["schemas"]["RoomId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "ev";
        };
        /** @description An event of a room. Replicas keep all of them. */
        Event: components["schemas"]["MessageEvent"] | components["schemas"]["EditedEvent"] | components["schemas"]["DeletedEvent"] | components["schemas"]["ReactionAddedEvent"] | components["schemas"]["ReactionRemovedEvent"] | components["schemas"]["PinnedEvent"] | components["schemas"]["UnpinnedEvent"] | components["schemas"]["CreatedEvent"] | components["schemas"]["JoinedEvent"] | components["schemas"]["LeftEvent"] | components["schemas"]["AddedEvent"] | components["schemas"]["RemovedEvent"] | components["schemas"]["RenamedEvent"] | components["schemas"]["TopicEvent"] | components["schemas"]["ArchivedEvent"] | components["schemas"]["RestoredEvent"] | components["schemas"]["NoticeEvent"];
        /** @description Answers `GET /api/v1/rooms/{room}/events`. */
        EventsAnswer: {
            /** @description Ascending, without gaps. */
            events: components["schemas"]["Event"][];
            /** @description The highest `seq` of the room. */
            head: components["schemas"]["Seq"];
            /** @description The slot at which the replica read this. A client that sends it as `min_slot` from then on  gets no older state from any gateway. */
            slot: components["schemas"]["Slot"];
        };
        /** @description A file in a message. Its content is at `files/{id}`. */
        File: {
            /** @description Shown until the picture is there: <https://blurha.sh>. */
            blurhash?: string;
            height?: number;
            id: components["schemas"]["FileId"];
            name: string;
            /** @description In bytes. */
            size: number;
            /** @description Its MIME type, from a short list; `application/octet-stream` for all others. */
            type: string;
            /** @description Of a picture or video, in pixels, if its author's client reported it. */
            width?: number;
        };
        /** @description Answers `PUT /api/v1/files/{name}`. */
        FileAnswer: {
            /** @description Its `id` belongs into `send`. */
            file: components["schemas"]["File"];
        };
        /** @description The id of a file. A text in JSON, because it can exceed what JavaScript can represent as a number. */
        FileId: string;
        /** @description A check reports damage in data that a majority has alike. */
        FindingClusterEvent: {
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            what: "finding";
        };
        /** @enum {string} */
        FindingReason: "event" | "not_a_message" | "unknown_room" | "malformed" | "limit" | "picture_unusable" | "file_not_included" | "file_deleted" | "file_withheld" | "file_too_large" | "fetch_failed" | "missing" | "differs" | "shortened" | "access" | "deleted_here";
        /** @description Limits typing notifications to the room on the screen, or turns them off. There is no answer. */
        FocusClientFrame: {
            /** @description The id of a room. */
            room?: number | null;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "focus";
        };
        /** @description Follows or leaves a thread. */
        FollowClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description `false` leaves the thread. */
            on: boolean;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "follow";
            /** @description The message that began the thread. */
            thread: number;
        };
        /** @description `POST /api/v1/rooms/{room}/messages/{seq}/follow`. */
        FollowThread: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description `false` leaves the thread. */
            on: boolean;
        };
        /** @description `POST /api/v1/sign-in/forgot`. */
        ForgotPassword: {
            /** @description The name or the confirmed address. */
            name: string;
        };
        /** @description These events are not replayed. The client loads them by HTTP when it needs them. */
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
        /** @description Answers `POST /api/v1/groups`. */
        GroupAnswer: {
            id: number;
        };
        /** @description A group to mention. */
        GroupEntry: {
            /** @description May be empty. */
            description: string;
            id: number;
            /** @description The members whom the caller can see, deactivated ones included. Ascending. */
            members: components["schemas"]["UserId"][];
            /** @description Without the `@`. */
            name: string;
        };
        GroupMapping: {
            /** @description A group of the provider. */
            group: string;
            /** @description A group of the chat. */
            id: number;
        };
        /** @description Answers `GET /api/v1/groups`. */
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
        /** @description The leader hears from a voter again. */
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
        /** @description A sync that changed nothing, because it would have removed access from too many people. */
        HeldSync: {
            affected: number;
            /** @description The accounts that the sync checked. */
            total: number;
            /** @description At most 20 of the affected accounts. */
            users: components["schemas"]["UserId"][];
        };
        /** @description The first frame: names the gateway and its limits. */
        HelloServerFrame: {
            /** @description The id of the cluster. Clients drop what they have cached from another one. */
            cluster: string;
            /** @description The restore generation: it grows when the cluster is restored from a backup, and clients  drop their cache. */
            epoch: number;
            /** @description The gateway's name. */
            gateway: string;
            /** @description The slot up to which this gateway has followed the log. */
            head_slot: components["schemas"]["Slot"];
            /** @description Clients send a frame at least this often. */
            heartbeat_ms: number;
            /** @description Maximum bytes of a file; 0: this gateway accepts none. */
            max_file?: number;
            /** @description Maximum bytes of a frame. */
            max_frame: number;
            /** @description Maximum number of unanswered requests. */
            max_inflight: number;
            /** @description Maximum bytes of a message. */
            max_message: number;
            /** @description Grows when the gateway accepts new frames. Absent: 0. */
            minor?: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "hello";
            /** @description How many messages per million the client should trace, with a sampled `traceparent`.  Absent: none. */
            trace_ppm?: number;
            /** @description Version of the protocol. */
            v: number;
        };
        /** @description Answers `POST /api/v1/hooks`. */
        HookAnswer: {
            id: components["schemas"]["UserId"];
        };
        HookEntry: {
            calls_room: boolean;
            created_by: string;
            created_ms: number;
            /** @description The account of its bot. */
            id: components["schemas"]["UserId"];
            name: string;
            /** @description Left out for a private room that the caller is not in. */
            room?: components["schemas"]["RoomId"];
            room_name: string;
            /** @description It does not work, because its creator or its bot has lost a right that it needs. */
            suspended?: boolean;
        };
        /** @description Answers `GET /api/v1/hooks`. */
        HooksAnswer: {
            /** @description The newest first. */
            hooks: components["schemas"]["HookEntry"][];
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
        };
        /** @description An entry of an export that is not in the chat as it is there. */
        ImportFinding: {
            /** @description An explanation in English; may be empty. */
            detail: string;
            /** @description The place of the entry in the export. */
            entry: string;
            reason: components["schemas"]["FindingReason"];
            /** @description Empty if the entry belongs to no room. */
            room: string;
        };
        ImportMatched: {
            /** @description The name in the export. */
            from: string;
            /** @description The name of the account. */
            to: string;
        };
        ImportProgress: {
            /** @description The finished part of `total`, in a unit that depends on the step. */
            done: number;
            /** @description The estimated rest of this step. */
            seconds_left?: number;
            step: components["schemas"]["ImportStep"];
            total: number;
        };
        ImportRenamed: {
            from: string;
            kind: components["schemas"]["RenamedKind"];
            to: string;
        };
        /** @description The counts at its top level are those of the whole export, whether new or not. */
        ImportReport: {
            /** @description Every access change that this run has made, or that an import would make. */
            access: components["schemas"]["AccessChange"][];
            /** @description What this run has added, or what an import would add. */
            added: components["schemas"]["TransferCounts"];
            by_room: components["schemas"]["ImportRoomReport"][];
            files: number;
            /** @description The files of which the chat has only the name. */
            files_without_content: number;
            /** @description The first 1,000. */
            findings: components["schemas"]["ImportFinding"][];
            findings_total: number;
            /** @description The people who had an account already. */
            matched: components["schemas"]["ImportMatched"][];
            /** @description Replies are included. */
            messages: number;
            /** @description The entries that a check has not found, or that differ. */
            missing: number;
            people: number;
            reactions: number;
            renamed: components["schemas"]["ImportRenamed"][];
            replies: number;
            rooms: number;
            /** @description The entries that are left out. */
            skipped: number;
        };
        ImportRoomReport: {
            messages: number;
            missing: number;
            name: string;
            skipped: number;
        };
        /** @enum {string} */
        ImportStep: "reading" | "people" | "rooms" | "history" | "checking";
        /** @description A line of the answer to `POST /api/v1/import`. The last one has `report` or `error`. */
        ImportUpdate: {
            error?: components["schemas"]["ImportFailure"];
            progress?: components["schemas"]["ImportProgress"];
            report?: components["schemas"]["ImportReport"];
        };
        /** @description `POST /api/v1/demo/{node}`: breaks a replica on purpose. */
        InjectFault: {
            /**
             * @description A fault to inject into a replica. `kill`: The process is killed as by `kill -9`, and started again. `pause`: The replica pauses. `cut_off`: The replica is cut off from the others.
             * @enum {string}
             */
            fault: "kill" | "pause" | "cut_off";
        };
        /** @description Answers `POST /api/v1/invitations`. */
        InvitationAnswer: {
            /** @description The id for `DELETE /api/v1/invitations/{id}`. */
            id: number;
        };
        /** @description Answers `POST /api/v1/check-invitation`. */
        InvitationCheck: {
            /** @description The role of the new account. Only for a valid invitation. */
            role?: components["schemas"]["AccountRole"];
            state: components["schemas"]["InvitationState"];
            /** @description The name of the team. Only for a valid invitation. */
            team?: string;
        };
        /** @description An invitation that is still valid. */
        InvitationEntry: {
            /** @description The name of the user who created it. */
            created_by: string;
            /** @description The leader's clock in milliseconds since 1970. */
            created_ms: number;
            /** @description The address to which it was mailed. */
            email?: string;
            id: number;
            /** @description The role of these accounts. */
            role: components["schemas"]["AccountRole"];
            /** @description The room that they join. */
            room?: components["schemas"]["RoomId"];
            /** @description Any number of accounts can be created with it. `uses_left` then stays 1000. */
            unlimited?: boolean;
            /** @description When it expires, in milliseconds since 1970. Absent: never. */
            until_ms?: number;
            /** @description How many accounts can still be created with it. */
            uses_left: number;
        };
        /**
         * @description Whether an account can be created with an invitation. `revoked`: Also if its creator could not create it any more. `closed`: It would be valid, but sign-up is closed. `unknown`: No invitation has this secret.
         * @enum {string}
         */
        InvitationState: "valid" | "used_up" | "expired" | "revoked" | "closed" | "unknown";
        /** @description Answers `GET /api/v1/invitations`. */
        InvitationsAnswer: {
            /** @description Newest first. */
            invitations: components["schemas"]["InvitationEntry"][];
        };
        /** @description Adds a member to a room. */
        InviteClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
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
        /** @description How the latest attempts of a job have ended. Times are milliseconds since 1970. */
        JobEntry: {
            /** @description `false` if the gateway lacks a mail server or certificates for this job, or if admins have  not switched it on. */
            enabled: boolean;
            /** @description The reason for the last failure. A later success keeps it. */
            error?: string;
            failed_ms?: number;
            kind: components["schemas"]["JobKind"];
            succeeded_ms?: number;
        };
        /**
         * @description Work that one gateway does for all.
         * @enum {string}
         */
        JobKind: "push" | "mail" | "webhook" | "reminder" | "link_preview" | "retention";
        /** @description Answers `GET /api/v1/jobs`. */
        JobsAnswer: {
            jobs: components["schemas"]["JobEntry"][];
        };
        /** @description Joins a public room. */
        JoinClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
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
            favourite?: boolean;
            /** @description The highest `seq` of its events. */
            head: components["schemas"]["Seq"];
            id: components["schemas"]["RoomId"];
            /** @description `public` if it is missing. */
            kind: components["schemas"]["RoomKind"];
            /** @description The time of its latest event, only in the `ready` of a lazy start. */
            last_ms?: number;
            /** @description Which messages notify the user. */
            level?: components["schemas"]["NotificationLevel"];
            members: number;
            /** @description Unread messages that mention the user or the whole room: at most 100. */
            mentions?: number;
            /** @description No notifications from the room before this time, in milliseconds since 1970. */
            muted_until_ms?: number;
            name: string;
            /** @description The members of a direct room, ascending. */
            people?: components["schemas"]["UserId"][];
            /** @description The user's read marker. */
            read?: components["schemas"]["Seq"];
            /** @description The cluster room: all users read it, and none can write into it or leave it. */
            system?: boolean;
            /** @description Followed threads with unread replies, the one that began last first: at most 50. */
            threads?: components["schemas"]["ThreadState"][];
            /** @description More threads than these have unread replies. */
            threads_more?: boolean;
            topic?: string;
            /** @description Messages of others after the read marker that are not deleted: at most 100. */
            unread?: number;
            /** @description There may be more than `unread`. */
            unread_more?: boolean;
            /** @description The three counts above without replies with `thread_only`. Absent: they are the same. */
            without_threads?: components["schemas"]["UnreadCounts"];
        };
        /** @description `author` joined the room. */
        JoinedEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "joined";
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /** @description The client reads too slowly and missed events: see `resume`. */
        LagServerFrame: {
            /** @description The highest `seq` of each room. */
            rooms: components["schemas"]["RoomSeqs"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "lag";
        };
        LastReply: {
            author: components["schemas"]["Person"];
            seq: components["schemas"]["Seq"];
            /** @description The leader's clock in milliseconds since 1970. */
            ts: number;
        };
        /** @description Answers `GET /api/v1/later`. */
        LaterAnswer: {
            /** @description The next one first. */
            reminders: components["schemas"]["WaitingReminder"][];
            /** @description All that the caller can read, the latest addition first. */
            saved: components["schemas"]["MessageReference"][];
            /** @description In the order of their times. */
            scheduled: components["schemas"]["ScheduledMessage"][];
            /** @description The slot that the lists reflect. */
            slot: components["schemas"]["Slot"];
        };
        /** @description What a message of the bot for reminders refers to. */
        LaterNote: {
            /** @description Why a message that was scheduled for the room was not posted. */
            failed?: components["schemas"]["SendFailure"];
            room: components["schemas"]["RoomId"];
            /** @description The message that a reminder is about. History has it, for a user who may read it. */
            seq?: components["schemas"]["Seq"];
        };
        LeaveClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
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
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "left";
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /** @description `POST /api/v1/me/providers/{id}`: links the caller to an entry of a directory. */
        LinkDirectory: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            name: string;
            /** @description A password in clear text. `Debug` does not print it, so that it cannot get into a log. */
            password: string;
        };
        /** @description The chat's own copy of a page's picture. */
        LinkPicture: {
            height: number;
            /** @description Its content is at `files/{id}`. */
            id: components["schemas"]["FileId"];
            /** @description In pixels. */
            width: number;
        };
        /** @description What a foreign page says about itself. All texts are plain, and must never be shown as markup. */
        LinkPreview: {
            description?: string;
            picture?: components["schemas"]["LinkPicture"];
            /** @description The name that the site gives itself, or else its host. */
            site: string;
            /** @description Left out for a link to a picture. */
            title?: string;
            /** @description The link as it stands in the message. */
            url: string;
        };
        /** @description Answers `GET /api/v1/link-previews`. */
        LinkPreviewSettingsAnswer: {
            /** @description Whether new messages get previews of their links. */
            enabled: boolean;
        };
        /** @description Answers `GET /api/v1/rooms/{room}/messages/{seq}/previews`. */
        LinkPreviewsAnswer: {
            /** @description In the order of their links. */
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
        /** @description `POST /api/v1/invitations/mail`: an invitation for one account, whose link only the mailbox gets. */
        MailInvitation: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            email: string;
            /** @description The language of the mail, such as `de`. */
            language?: string;
            /**
             * @description The role of an account: docs/protocol.md, section 1.2, has the permissions. `owner`: Has all permissions. `admin`: Manages accounts below admin, and invitations. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms that it was added to, and the people in them. `bot`: A program, with the permissions of a guest.
             * @enum {string}
             */
            role: "member" | "guest";
            /** @description As in `CreateInvitation`. */
            room?: number | null;
            /** @description As in `CreateInvitation`. */
            until_ms?: number;
        };
        MailInvitationAnswer: {
            /** @description The cause and a remedy. */
            error?: string;
            id: number;
            /** @description Whether the mail server has taken the mail. If not, the invitation is revoked. */
            sent: boolean;
        };
        /** @description `POST /api/v1/unclaimed/links`. */
        MakeClaimLinks: {
            /** @description The language of the mails, such as `de`. */
            language?: string;
            /** @description People with an address get their link by mail. */
            mail?: boolean;
            people: number[];
        };
        /** @description `POST /api/v1/rooms/{room}/messages/{seq}/read`. */
        MarkThreadRead: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The last reply that the user has read. */
            seq: number;
            /** @description Marks the replies after `seq` as unread, and follows the thread. */
            unread?: boolean;
        };
        /** @description The signed-in user. */
        Me: {
            /** @description 1 to 12, or 0 for the colour that follows from the id. */
            colour: number;
            /** @description An account without a password is lost with its last session. */
            has_password: boolean;
            id: components["schemas"]["UserId"];
            name: string;
            /** @description The profile picture: a square at `files/{id}`, whose content never changes. */
            picture?: components["schemas"]["FileId"];
            pronouns?: string;
            role: components["schemas"]["AccountRole"];
            /** @description Of the access token that made the request. Left out for the session of a device. */
            scope?: components["schemas"]["TokenScope"];
            /** @description The team requires a second factor. Until the account has one, it can do nothing else. */
            second_factor_missing?: boolean;
            status?: components["schemas"]["UserStatus"];
            /** @description A name such as `Europe/Berlin`. */
            time_zone?: string;
            /** @description What the user does, such as `Release manager`. */
            title?: string;
            /** @description When this access token ends, in milliseconds since 1970. Left out if it never does. */
            until_ms?: number;
        };
        /** @description Answers `sign-up`, `sign-in` and `me`. */
        MeAnswer: {
            user: components["schemas"]["Me"];
        };
        /** @description Answers `GET /api/v1/rooms/{room}/members`. */
        MembersAnswer: {
            /** @description More entries match than this page has. */
            has_more?: boolean;
            members: components["schemas"]["Person"][];
        };
        /** @description Answers `GET /api/v1/mentions`. */
        MentionsAnswer: {
            /** @description Newest first. The mention is the match in the snippet. */
            hits: components["schemas"]["SearchHit"][];
            /** @description The `cursor` of the next page, if there may be one. */
            next?: number;
        };
        /** @description A message was posted. */
        MessageEvent: {
            /** @description The reply is shown in the room, too, and read by the room's marker. */
            also_in_room?: boolean;
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            /** @description How a bot has laid the message out. From history they are the latest version. */
            blocks?: components["schemas"]["Block"][];
            /** @description The text. From history it is the latest version; empty if the message was deleted. */
            body: string;
            /** @description The id that its author's client gave it. */
            cid: components["schemas"]["Cid"];
            deleted?: boolean;
            /** @description The edit that `body` comes from. */
            edited?: components["schemas"]["Edit"];
            /** @description Retention, or the erasure of its author, has deleted the message. */
            expired?: boolean;
            /** @description In the order in which its author attached them. */
            files?: components["schemas"]["File"][];
            /** @description The receiving user follows the thread of this reply, and has not read it up to here. */
            following?: boolean;
            /** @description The message is history from another chat, with its original `ts`. It is never unread. */
            imported?: boolean;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "message";
            /** @description What a message of the bot for reminders refers to. */
            later?: components["schemas"]["LaterNote"];
            /** @description The mentioned users; 0 stands for the whole room. */
            mentions?: components["schemas"]["UserId"][];
            /** @description The files whose content the import did not have. */
            missing_files?: components["schemas"]["MissingFile"][];
            /** @description Its number among the room's messages. */
            msg_no: components["schemas"]["MsgNo"];
            /** @description With `expired`: all earlier messages of the room are deleted, too. */
            none_before?: boolean;
            /** @description The event that pinned it. */
            pinned?: components["schemas"]["Seq"];
            /** @description The previews of its links as of `rev`, in their order. */
            previews?: components["schemas"]["LinkPreview"][];
            /** @description In the order in which each emoji was first used. */
            reactions?: components["schemas"]["Reaction"][];
            /** @description The number of replies. */
            replies?: number;
            /** @description The message that it replies to. */
            reply_to?: components["schemas"]["Seq"];
            /** @description The latest event that this version of the message includes. Only later ones change it. */
            rev?: components["schemas"]["Seq"];
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description The emoji that it shows as its picture; `:name:` for a custom one. */
            shown_emoji?: string;
            /** @description The name that a program gave itself, to be shown instead of the author's. */
            shown_name?: string;
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The moderator who removed the message, if one did. */
            taken_away_by?: components["schemas"]["UserId"];
            /** @description The reply is read by the marker of its thread instead of the room's. */
            thread_only?: boolean;
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        MessageReference: {
            /** @description The message is deleted, or the caller cannot read its room. */
            gone?: boolean;
            /** @description As in history. Absent if it is gone, was not requested, or does not fit the response. */
            message?: components["schemas"]["Event"];
            room: components["schemas"]["RoomId"];
            seq: components["schemas"]["Seq"];
        };
        /** @description Answers `GET /api/v1/rooms/{room}/pins`, `…/messages/{seq}/replies` and  `…/messages/{seq}/versions`. */
        MessagesAnswer: {
            /** @description Pins: latest first. Replies and versions: ascending. */
            events: components["schemas"]["Event"][];
            more: boolean;
            /** @description With replies: the caller's view of the thread. Absent until all replicas are upgraded. */
            thread?: components["schemas"]["ThreadState"];
        };
        /** @description A file that an imported message names. */
        MissingFile: {
            name: string;
            reason: components["schemas"]["MissingFileReason"];
        };
        /**
         * @description Why a file has no content.
         * @enum {string}
         */
        MissingFileReason: "not_included" | "deleted" | "withheld" | "too_large";
        /** @description `PATCH /api/v1/later/reminders/{id}`. */
        MoveReminder: {
            /** @description Milliseconds since 1970, in the future. */
            at_ms: number;
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
        };
        /** @description Numbers the messages of a room: 1, 2, 3 … */
        MsgNo: number;
        /** @description Answers `GET /api/v1/me/sign-in`. */
        MySignIn: {
            /** @description Whether this session may make sensitive changes at present. */
            confirmed: boolean;
            /** @description The confirmed address by which the caller signs in and gets a new password. */
            email?: string;
            has_password: boolean;
            /** @description The ids of the providers that only an admin can unlink. */
            managed_by?: number[];
            passkeys: components["schemas"]["PasskeyEntry"][];
            /** @description The providers that the account is linked to. */
            providers: components["schemas"]["ProviderName"][];
            /** @description The number of unused ones. */
            recovery_codes: number;
            /** @description Whether the last second factor must stay. */
            second_factor_required: boolean;
            totp: boolean;
        };
        /** @description `POST /api/v1/rooms/{room}/messages`. */
        NewMessage: {
            /** @description Shows the reply in the room, too. */
            also_in_room?: boolean;
            body?: string;
            /** @description A retry with the same one posts nothing new. */
            cid: string;
            /** @description Complete uploads. */
            files?: string[];
            /** @description The message that it replies to. */
            reply_to?: number | null;
        };
        /** @description The id of a replica. */
        NodeId: number;
        /** @description Something happened in the cluster. Only the cluster room has these events. */
        NoticeEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "notice";
            notice: components["schemas"]["ClusterEvent"];
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /**
         * @description Which messages of a room notify a user. `mentions`: Those that mention the user or the whole room; in a direct room all.
         * @enum {string}
         */
        NotificationLevel: "all" | "nothing" | "mentions";
        /** @description A user's preferences for all notifications. */
        NotificationPreferences: {
            /** @description Notifications do not show who wrote what. */
            hide_text: boolean;
            /** @description Messages with one of these words notify like mentions. */
            keywords: string[];
            /** @description No notifications before this time, in milliseconds since 1970. */
            paused_until_ms: number;
            /** @description No notifications from this minute of each day … */
            quiet_from: number;
            /** @description … until this one. The same for both: there is no such time. */
            quiet_until: number;
            /** @description Of these minutes, such as `Europe/Berlin`. */
            time_zone: string;
        };
        /** @description A user's settings for a room. */
        NotificationSettings: {
            favourite: boolean;
            level: components["schemas"]["NotificationLevel"];
            /** @description No notifications from the room before this time, in milliseconds since 1970. */
            muted_until_ms?: number;
            room: components["schemas"]["RoomId"];
        };
        /** @description Answers `GET /api/v1/me/notifications`. */
        NotificationsAnswer: {
            /** @description Whether this chat sends mails. */
            can_mail: boolean;
            /** @description Gets mails about unread messages. */
            email?: string;
            preferences: components["schemas"]["NotificationPreferences"];
            /** @description For `PushManager.subscribe`; left out if this gateway cannot reach push services. */
            push_key?: string;
            /** @description Whether this session's browser receives notifications. */
            subscribed: boolean;
        };
        OpenIdSettings: {
            /** @description Its sign-ins satisfy the rule for second factors. */
            checks_second_factor: boolean;
            client_id: string;
            /** @description The name of a claim, or a path such as `/realm_access/roles`. Empty: `groups`. */
            groups_claim: string;
            /** @description Exactly as the provider writes it, to the last slash. */
            issuer: string;
            /** @description How often the provider is asked whether people still have access: 0 for never, or at least 5.  Left out: the stored value, or 60. */
            recheck_minutes?: number;
            /** @description Separated by spaces. Empty: `openid email profile`. */
            scopes: string;
        };
        /** @description A slash command or an outgoing webhook. */
        OutgoingHookEntry: {
            command?: string;
            created_by: string;
            created_ms: number;
            description: string;
            /** @description The account of its bot. */
            id: components["schemas"]["UserId"];
            name: string;
            /** @description Left out for a command, and for a private room that the caller is not in. */
            room?: components["schemas"]["RoomId"];
            room_name: string;
            /** @description It does not work, because its creator or its bot has lost a right that it needs. */
            suspended?: boolean;
            url: string;
            words: string[];
        };
        /** @description Answers `GET /api/v1/outgoing-hooks`. */
        OutgoingHooksAnswer: {
            /** @description The newest first. */
            hooks: components["schemas"]["OutgoingHookEntry"][];
        };
        /** @description A challenge for the browser. It counts once, for five minutes. */
        PasskeyChallenge: {
            /** @description The JSON of WebAuthn's options for `navigator.credentials.get` or `create`, as a text. */
            options: string;
            /** @description To be sent back with the answer. */
            state: string;
        };
        PasskeyEntry: {
            /** @description Milliseconds since 1970. */
            created_ms: number;
            id: string;
            name: string;
            /** @description Left out if it was never used. */
            used_ms?: number;
        };
        /** @description A password in clear text. `Debug` does not print it, so that it cannot get into a log. */
        Password: string;
        /** @description The account that a link sets the password of. */
        PasswordLinkAnswer: {
            name: string;
        };
        /** @description Answers `GET /api/v1/sign-in/pending`: what can complete a sign-in. A recovery code always can. */
        PendingSignIn: {
            name: string;
            passkey: boolean;
            totp: boolean;
        };
        /** @description Answers `GET /api/v1/people`. */
        PeopleAnswer: {
            /** @description More entries match than this page has. */
            has_more?: boolean;
            /** @description Sorted by id. */
            people: components["schemas"]["PersonEntry"][];
        };
        /** @description A user, with the name that they had at that time. */
        Person: {
            id: components["schemas"]["UserId"];
            name: string;
        };
        /** @description A user in the directory. */
        PersonEntry: {
            /** @description `false` if the account is deactivated. */
            active: boolean;
            /** @description As in `Me`. */
            colour: number;
            /** @description The account is erased, and cannot be activated again. */
            erased?: boolean;
            id: components["schemas"]["UserId"];
            /** @description The current name. */
            name: string;
            /** @description The profile picture: a square at `files/{id}`, whose content never changes. */
            picture?: components["schemas"]["FileId"];
            pronouns?: string;
            role: components["schemas"]["AccountRole"];
            status?: components["schemas"]["UserStatus"];
            /** @description A name such as `Europe/Berlin`. */
            time_zone?: string;
            /** @description What the user does, such as `Release manager`. */
            title?: string;
        };
        PersonPresence: {
            id: components["schemas"]["UserId"];
            presence: components["schemas"]["Presence"];
            /** @description The new profile, if the user has changed it. */
            profile?: components["schemas"]["PersonEntry"];
        };
        /** @description Answers `GET /api/v1/people/{id}/sign-in`. */
        PersonSignIn: {
            email?: string;
            has_password: boolean;
            has_second_factor: boolean;
            id: components["schemas"]["UserId"];
            providers: components["schemas"]["ProviderName"][];
            /** @description An identity provider has rejected the person, who must sign in through it again. */
            rejected?: boolean;
        };
        /** @description Pins or unpins a message. */
        PinClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description `false` unpins the message. */
            on: boolean;
            /** @description The id of a room. */
            room: number;
            /** @description Numbers the events of a room: 1, 2, 3 … without gaps. */
            seq: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "pin";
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
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "pinned";
            of: components["schemas"]["Seq"];
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        PongServerFrame: {
            /** @description The slot up to which this gateway has followed the log. */
            head_slot: components["schemas"]["Slot"];
            /** @description Copied from the `ping`. */
            n: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "pong";
        };
        /** @description Answers `POST /api/v1/rooms/{room}/messages`, as the frame `ack` does. */
        Posted: {
            dup: boolean;
            msg_no: components["schemas"]["MsgNo"];
            seq: components["schemas"]["Seq"];
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970. */
            ts: number;
        };
        /**
         * @description The presence of a user, on the most active of all devices. `online`: At least one device is active. `away`: All connected devices are idle. `offline`: No device is connected.
         * @enum {string}
         */
        Presence: "online" | "away" | "offline";
        /** @description The presence of the users that the client watches: of all of them at first, then of those  who changed. */
        PresenceServerFrame: {
            people: components["schemas"]["PersonPresence"][];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "presence";
        };
        /**
         * @description How a program failed to answer. `unreachable`: It did not receive the command. `timed_out`: It received the command, and may be working on it. `refused`: It answered with a status other than success. `unreadable`: Its answer is too long, or is no text. `not_in_room`: It is a bot that is not in the room.
         * @enum {string}
         */
        ProgramFailure: "unreachable" | "timed_out" | "refused" | "unreadable" | "not_in_room";
        ProviderCheck: {
            /** @description What was found, such as the provider's own issuer or error; may be empty. For `people` that has  passed it is their number, for `clock` the seconds by which the provider is ahead. */
            detail: string;
            /** @description Left out if the step has passed. */
            problem?: components["schemas"]["ProviderProblem"];
            step: components["schemas"]["ProviderStep"];
        };
        ProviderEntry: {
            /** @description The last sync, in milliseconds since 1970. Left out if there was none  since the last change. */
            compared_ms?: number;
            has_secret: boolean;
            /** @description Present while a sync waits for an owner's approval. */
            held_sync?: components["schemas"]["HeldSync"];
            id: number;
            /** @description The URL to register for back-channel logout. Left out for LDAP, and without `public_url`. */
            logout_url?: string;
            /** @description Without its secret. */
            provider: components["schemas"]["ProviderSettings"];
            /** @description The linked accounts that cannot be rechecked, because the OpenID Connect provider issued no  refresh token for them. */
            unchecked_accounts: number;
        };
        /**
         * @description `openid`: The browser is sent to it. `directory`: Its names and passwords work in `POST /api/v1/sign-in`.
         * @enum {string}
         */
        ProviderKind: "openid" | "directory";
        ProviderName: {
            id: number;
            kind: components["schemas"]["ProviderKind"];
            name: string;
        };
        /**
         * @description `address_refused`: The address is neither public nor in `outgoing_networks`, or it lacks TLS. `certificate`: It is expired, for another name, or from an unknown authority. `no_tls`: The directory offers no TLS at this port in this way. `bad_answer`: The answer is not that of a provider or directory. `clock`: The clocks differ by more than a minute. `no_keys`: The provider has no key of a supported kind. `client_refused`: The client id or the secret is wrong. `redirect_refused`: The provider does not allow `redirect_url`, or does not know the client. `request_refused`: The provider does not allow the scopes or the code flow. `no_public_url`: The operator has not set `public_url`. `bind_refused`: The service account or its password is wrong. `no_people`: The filter finds no one. `incomplete`: The directory stops before the last person. `attribute_missing`: People lack the attribute in `detail`. `groups_missing`: No one is in the groups in `detail`. `person_not_allowed`: The person is disabled, expired, or not in an allowed domain or group. `not_checked`: The provider's answer neither confirms nor rules out a problem. `no_refresh_token`: The provider does not offer refresh tokens, so people cannot be rechecked.
         * @enum {string}
         */
        ProviderProblem: "unreachable" | "timeout" | "issuer_differs" | "base_missing" | "filter_invalid" | "person_not_found" | "person_ambiguous" | "address_refused" | "certificate" | "no_tls" | "bad_answer" | "clock" | "no_keys" | "client_refused" | "redirect_refused" | "request_refused" | "no_public_url" | "bind_refused" | "no_people" | "incomplete" | "attribute_missing" | "groups_missing" | "person_not_allowed" | "not_checked" | "no_refresh_token";
        /** @description A service that vouches for people. It has either `openid` or `directory`. */
        ProviderSettings: {
            /** @description Only people with a verified address in one of these domains; empty: all. */
            allowed_domains: string[];
            /** @description Only members of one of these groups of the provider; empty: all. */
            allowed_groups: string[];
            /** @description Certificates in PEM that are trusted beside those of the system. */
            certificate: string;
            /** @description The first sign-in of an unknown person creates an account. */
            creates_accounts: boolean;
            /**
             * @description The role of people to whom `roles` gives none.
             * @enum {unknown}
             */
            default_role: components["schemas"]["AccountRole"];
            directory?: components["schemas"]["DirectorySettings"];
            enabled: boolean;
            groups: components["schemas"]["GroupMapping"][];
            /** @description A verified address links the account that has confirmed it, unless that is an owner's. */
            links_by_address: boolean;
            /** @description On its button. */
            name: string;
            openid?: components["schemas"]["OpenIdSettings"];
            /** @description The highest one that matches counts. Owners keep their role. */
            roles: components["schemas"]["RoleMapping"][];
            /** @description The client secret, or the password of the directory's service account. Answers never have it.  Left out: the stored one stays, unless the address has changed. */
            secret?: components["schemas"]["Password"];
            /** @description Addresses count as verified although the provider does not say so. */
            trusts_addresses: boolean;
        };
        /** @enum {string} */
        ProviderStep: "discovery" | "clock" | "keys" | "client" | "redirect" | "userinfo" | "refresh_token" | "connection" | "service_account" | "people" | "groups" | "person";
        ProviderTest: {
            /** @description In the order in which they ran. The test ends where it cannot go on. */
            checks: components["schemas"]["ProviderCheck"][];
        };
        /** @description Adds or removes an own reaction. */
        ReactClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            emoji: string;
            /** @description `false` removes the reaction. */
            on: boolean;
            /** @description The id of a room. */
            room: number;
            /** @description Numbers the events of a room: 1, 2, 3 … without gaps. */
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
            /** @description In the order in which they reacted. */
            people: components["schemas"]["Person"][];
        };
        /** @description `author` reacted to a message. */
        ReactionAddedEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            emoji: string;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "reaction_added";
            of: components["schemas"]["Seq"];
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /** @description `author` removed a reaction. With an empty `emoji`: the previews or files of the message have changed. */
        ReactionRemovedEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            emoji: string;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "reaction_removed";
            of: components["schemas"]["Seq"];
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /** @description Moves the user's read marker. */
        ReadClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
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
        /** @description Moves the user's read marker of a thread. */
        ReadThreadClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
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
            /** @description The message that began the thread. */
            thread: number;
            /** @description Marks the replies after `seq` as unread, and follows the thread. */
            unread?: boolean;
        };
        /** @description Answers `start`. */
        ReadyServerFrame: {
            rooms: components["schemas"]["Joined"][];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "ready";
            /** @description The name of the team. */
            team?: string;
            /** @description Only after a `lazy` start: the user's other rooms, in which the client has missed nothing. */
            unchanged?: components["schemas"]["RoomId"][];
            /** @description The last user event that `rooms` includes. */
            useq: components["schemas"]["UserSeq"];
            user: components["schemas"]["Me"];
        };
        /** @description They are not shown again. */
        RecoveryCodes: {
            /** @description Empty if the account had a second factor before, whose codes stay valid. */
            recovery_codes: components["schemas"]["Password"][];
        };
        RedirectAnswer: {
            /** @description Where the browser goes. It returns to the page with `?sign_in=RESULT`. */
            url: string;
        };
        /**
         * @description What a client should load again. Clients ignore kinds that they do not know. `people`: `GET /people`. `groups`: `GET /groups`. `emoji`: The custom emoji. `settings`: `GET /settings` and `GET /team`.
         * @enum {string}
         */
        Reload: "people" | "groups" | "emoji" | "settings";
        /** @description `POST /api/v1/later/reminders`. */
        RemindOfMessage: {
            /** @description Milliseconds since 1970, in the future. */
            at_ms: number;
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /** @description Numbers the events of a room: 1, 2, 3 … without gaps. */
            seq: number;
            /** @description A note of the caller. */
            text?: string;
        };
        ReminderEntry: {
            at_ms: number;
            id: string;
            text: string;
        };
        /** @description Answers `GET /api/v1/reminders`. */
        RemindersAnswer: {
            /** @description The next one first. */
            reminders: components["schemas"]["ReminderEntry"][];
        };
        /** @description Removes a member from a room. */
        RemoveClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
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
        /** @description `POST /api/v1/rooms/{room}/messages/{seq}/previews/remove`. */
        RemoveLinkPreview: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description As in the preview. */
            url: string;
        };
        /** @description Another member removed `author` from the room. */
        RemovedEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            by: components["schemas"]["UserId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "removed";
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /** @description Renames a room. */
        RenameClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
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
        /** @description The room was renamed. */
        RenamedEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "renamed";
            name: string;
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /** @enum {string} */
        RenamedKind: "person" | "room";
        Replica: {
            /** @description The last slot that its state machine has applied. */
            applied?: components["schemas"]["Slot"];
            /** @description The ballot that it has promised, as `round.node`. */
            ballot?: string;
            /** @description The highest slot that it knows to be decided. */
            decided?: components["schemas"]["Slot"];
            /** @description Microseconds that its disk takes for a write to the log, smoothed. */
            disk_us?: number;
            /** @description How many slots it is behind the highest decided slot that any replica knows. */
            lag?: number;
            /** @description Size of its log on disk. */
            log_bytes?: number;
            /** @description Its display name, such as `r1`. */
            name: string;
            node: components["schemas"]["NodeId"];
            role: components["schemas"]["Role"];
            /** @description The membership service has not heard from it. */
            suspected: boolean;
            /** @description Milliseconds since its process started. */
            uptime_ms?: number;
        };
        /** @description `POST /api/v1/sign-in/passkey-challenge`. */
        RequestPasskeyChallenge: {
            /**
             * @description What a passkey is asked for. `second_factor`: It needs a pending sign-in. `confirm`: It needs a session.
             * @enum {string}
             */
            purpose: "sign_in" | "second_factor" | "confirm";
        };
        /** @description `POST /api/v1/people/{id}/password`: replaces a forgotten password. */
        ResetPassword: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The new password, which the caller passes on to the user. */
            password: string;
        };
        /** @description The room is writable again. */
        RestoredEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "restored";
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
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
        /** @description Answers `GET /api/v1/retention`. */
        RetentionAnswer: {
            /** @description The days for which the team keeps messages; 0: for ever. */
            days: number;
            /** @description The messages that are due in the other rooms. */
            due_elsewhere: number;
            /** @description Counting has stopped at its limit, so more messages are due. */
            has_more: boolean;
            /** @description The rooms that the caller can see, if they have a rule or messages that are due. */
            rooms: components["schemas"]["RoomRetention"][];
        };
        /**
         * @description The role of a replica, as far as this gateway knows. `leader`: It orders all commands. `follower`: It follows a leader, or waits for one. `candidate`: It is trying to become the leader. `unreachable`: It does not answer this gateway.
         * @enum {string}
         */
        Role: "leader" | "follower" | "candidate" | "unreachable";
        RoleMapping: {
            /** @description A group of the provider. */
            group: string;
            /** @enum {unknown} */
            role: components["schemas"]["AccountRole"];
        };
        /** @description The id of a room. */
        RoomId: number;
        /**
         * @description Who can see and join a room. It never changes. `public`: Everyone except guests and bots can join. `private`: Members add others. For everyone else the room does not exist. `direct`: Between 2 and 8 people, who never change.
         * @enum {string}
         */
        RoomKind: "public" | "private" | "direct";
        RoomRetention: {
            /** @description 0: as the team. */
            days: number;
            /** @description The messages that are past their time. */
            due: number;
            /** @description Nothing in the room expires. */
            hold: boolean;
            id: components["schemas"]["RoomId"];
            /** @description A direct room has the names of its members here. */
            name: string;
        };
        /** @description A `seq` per room. JSON has only strings as keys. */
        RoomSeqs: {
            [key: string]: components["schemas"]["Seq"];
        };
        /** @description A room that the user is a member of or can join. */
        RoomSummary: {
            /** @description The room is read-only. */
            archived?: boolean;
            /** @description The highest `seq` of its events. */
            head: components["schemas"]["Seq"];
            id: components["schemas"]["RoomId"];
            /** @description Whether the user is a member. */
            joined: boolean;
            /** @description `public` if it is missing. */
            kind: components["schemas"]["RoomKind"];
            members: number;
            name: string;
            /** @description The members of a direct room, ascending. */
            people?: components["schemas"]["UserId"][];
            topic?: string;
        };
        /** @description Answers `GET /api/v1/rooms`. */
        RoomsAnswer: {
            /** @description More entries match than this page has. */
            has_more?: boolean;
            /** @description Sorted by name. */
            rooms: components["schemas"]["RoomSummary"][];
        };
        /** @description `POST /api/v1/rooms/{room}/commands`. */
        RunCommand: {
            /** @description As typed: `/deploy web`. */
            text: string;
        };
        /** @description `POST /api/v1/providers` and `PUT /api/v1/providers/{id}`. */
        SaveProvider: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description A service that vouches for people. It has either `openid` or `directory`. */
            provider: {
                /** @description Only people with a verified address in one of these domains; empty: all. */
                allowed_domains?: string[];
                /** @description Only members of one of these groups of the provider; empty: all. */
                allowed_groups?: string[];
                /** @description Certificates in PEM that are trusted beside those of the system. */
                certificate?: string;
                /** @description The first sign-in of an unknown person creates an account. */
                creates_accounts: boolean;
                /**
                 * @description The role of people to whom `roles` gives none. `owner`: Has all permissions. `admin`: Manages accounts below admin, and invitations. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms that it was added to, and the people in them. `bot`: A program, with the permissions of a guest.
                 * @enum {string}
                 */
                default_role: "member" | "guest";
                /** @description Empty texts stand for the values of OpenLDAP, which are in brackets. */
                directory?: {
                    base_dn: string;
                    /** @description The service account. Empty: searches are anonymous. */
                    bind_dn?: string;
                    /** @description Between comparisons: 0 for none, or at least 5. */
                    compare_minutes: number;
                    /** @description (`mail`) */
                    email_attribute?: string;
                    /** @description Selects the people (`(objectClass=inetOrgPerson)`). */
                    filter?: string;
                    /** @description (`memberOf`) */
                    groups_attribute?: string;
                    /** @description Never changes (`entryUUID`). */
                    id_attribute?: string;
                    /** @description What people type (`uid`). */
                    login_attribute?: string;
                    /** @description (`cn`) */
                    name_attribute?: string;
                    /** @description `ldaps://HOST`, or `ldap://HOST` for StartTLS. */
                    url: string;
                } | null;
                enabled: boolean;
                groups?: {
                    /** @description A group of the provider. */
                    group: string;
                    /** @description A group of the chat. */
                    id: number;
                }[];
                /** @description A verified address links the account that has confirmed it, unless that is an owner's. */
                links_by_address?: boolean;
                /** @description On its button. */
                name: string;
                openid?: {
                    /** @description Its sign-ins satisfy the rule for second factors. */
                    checks_second_factor?: boolean;
                    client_id: string;
                    /** @description The name of a claim, or a path such as `/realm_access/roles`. Empty: `groups`. */
                    groups_claim?: string;
                    /** @description Exactly as the provider writes it, to the last slash. */
                    issuer: string;
                    /** @description How often the provider is asked whether people still have access: 0 for never, or at least 5.  Left out: the stored value, or 60. */
                    recheck_minutes?: number | null;
                    /** @description Separated by spaces. Empty: `openid email profile`. */
                    scopes?: string;
                } | null;
                /** @description The highest one that matches counts. Owners keep their role. */
                roles?: {
                    /** @description A group of the provider. */
                    group: string;
                    /**
                     * @description The role of an account: docs/protocol.md, section 1.2, has the permissions. `owner`: Has all permissions. `admin`: Manages accounts below admin, and invitations. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms that it was added to, and the people in them. `bot`: A program, with the permissions of a guest.
                     * @enum {string}
                     */
                    role: "admin" | "moderator" | "member" | "guest";
                }[];
                /** @description The client secret, or the password of the directory's service account. Answers never have it.  Left out: the stored one stays, unless the address has changed. */
                secret?: string | null;
                /** @description Addresses count as verified although the provider does not say so. */
                trusts_addresses?: boolean;
            };
            /** @description Allows another `issuer` or `id_attribute` although accounts are linked: the same ids still  mean the same people. */
            same_people?: boolean;
        };
        /** @description `POST /api/v1/later/scheduled`. */
        ScheduleMessage: {
            /** @description Shows the reply in the room, too. */
            also_in_room?: boolean;
            /** @description Milliseconds since 1970, in the future by at most 366 days. */
            at_ms: number;
            body?: string;
            /** @description Becomes the id of the scheduled message. A retry with the same one schedules nothing new. */
            cid: string;
            /** @description Complete uploads. */
            files?: string[];
            /** @description The message that it replies to. */
            reply_to?: number | null;
            /** @description The id of a room. */
            room: number;
        };
        ScheduledMessage: {
            /** @description The reply will be shown in the room, too. */
            also_in_room?: boolean;
            /** @description Milliseconds since 1970. */
            at_ms: number;
            body: string;
            /** @description Why it was not posted. Absent while it waits. */
            failed?: components["schemas"]["SendFailure"];
            files?: components["schemas"]["File"][];
            /** @description The `cid` of the request that scheduled it. */
            id: components["schemas"]["Cid"];
            reply_to?: components["schemas"]["Seq"];
            room: components["schemas"]["RoomId"];
        };
        /** @description Answers `GET /api/v1/search`. */
        SearchAnswer: {
            /** @description Newest first. */
            hits: components["schemas"]["SearchHit"][];
            /** @description The index is behind: the latest messages may be missing. */
            lags: boolean;
            /** @description The `cursor` of the next page, if there is one. */
            next?: number;
        };
        /** @description A message that matches a search. */
        SearchHit: {
            author: components["schemas"]["Person"];
            /** @description The message that it replies to. */
            reply_to?: components["schemas"]["Seq"];
            room: components["schemas"]["RoomId"];
            room_name: string;
            seq: components["schemas"]["Seq"];
            /** @description The parts of its text around the matches, in order. */
            snippet: components["schemas"]["SnippetPiece"][];
            /** @description The reply is read by the marker of its thread instead of the room's. */
            thread_only?: boolean;
            /** @description The leader's clock in milliseconds since 1970. */
            ts: number;
            /** @description Only in the list of mentions: the caller has not read the message. */
            unread?: boolean;
        };
        /**
         * @description The people who must have a second factor. `admins`: Owners and admins.
         * @enum {string}
         */
        SecondFactorRule: "optional" | "all" | "admins";
        SectionBlock: {
            /** @description Stands beside the text. */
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
        SelectBlockElement: {
            confirm?: components["schemas"]["BlockQuestion"];
            /** @description As that of a button. */
            id: string;
            /** @description What is shown while nothing is chosen; may be empty. */
            label: string;
            options: components["schemas"]["BlockOption"][];
            /** @description The index of the option that is chosen at first. */
            selected?: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            type: "select";
        };
        /** @description Posts a message. */
        SendClientFrame: {
            /** @description Shows the reply in the room, too. */
            also_in_room?: boolean;
            body: string;
            /** @description The id of the request, and of the message. */
            cid: string;
            /** @description Complete uploads, at most 10. With files, `body` may be empty. */
            files?: string[];
            /** @description The message that it replies to. */
            reply_to?: number | null;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "send";
            /** @description The trace that the message belongs to, as a W3C `traceparent`. The gateway ignores  invalid ones. */
            traceparent?: string | null;
        };
        /**
         * @description Why a scheduled message was not posted.
         * @enum {string}
         */
        SendFailure: "not_member" | "room_archived" | "thread_deleted" | "file_missing" | "token_ended" | "deactivated" | "refused";
        /** @description `POST /api/v1/later/scheduled/{id}/send`. */
        SendScheduledNow: {
            /** @description A new one, which the posted message gets. */
            cid: string;
        };
        /**
         * @description The progress of a message that the client sent. `proposed`: The leader has assigned a slot. `chosen`: A majority of the replicas has it on disk.
         * @enum {string}
         */
        SendState: "proposed" | "chosen";
        /** @description `POST /api/v1/jobs/test-mail`. */
        SendTestMail: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            email: string;
            /** @description The language of the mail, such as `de`. */
            language?: string;
        };
        /** @description Numbers the events of a room: 1, 2, 3 … without gaps. */
        Seq: number;
        /** @description A frame to the client. */
        ServerFrame: components["schemas"]["HelloServerFrame"] | components["schemas"]["ReadyServerFrame"] | components["schemas"]["EvServerFrame"] | components["schemas"]["GapServerFrame"] | components["schemas"]["LiveServerFrame"] | components["schemas"]["UevServerFrame"] | components["schemas"]["StateServerFrame"] | components["schemas"]["AckServerFrame"] | components["schemas"]["DoneServerFrame"] | components["schemas"]["ErrServerFrame"] | components["schemas"]["LagServerFrame"] | components["schemas"]["ClusterServerFrame"] | components["schemas"]["TypingServerFrame"] | components["schemas"]["EphemeralServerFrame"] | components["schemas"]["PresenceServerFrame"] | components["schemas"]["ChangedServerFrame"] | components["schemas"]["PongServerFrame"] | components["schemas"]["ByeServerFrame"];
        /** @description An entry in the user's list of sessions. */
        SessionEntry: {
            /** @description The leader's clock in milliseconds since 1970. */
            created_ms: number;
            /** @description It is the session of this request. */
            current: boolean;
            /** @description Browser and system, such as `Firefox, Linux`; may be empty. */
            device: string;
            /** @description The id for `DELETE /api/v1/me/sessions/{id}`. It cannot be used to sign in. */
            id: string;
            /** @description Only for access tokens. */
            scope?: components["schemas"]["TokenScope"];
            /** @description When an access token ends, in milliseconds since 1970; 0: never. */
            until_ms?: number;
            /** @description When an access token was last used, with a delay of some minutes; left out if it never was. */
            used_ms?: number;
        };
        /** @description Answers `GET /api/v1/me/sessions`. */
        SessionsAnswer: {
            /** @description Newest first. */
            sessions: components["schemas"]["SessionEntry"][];
        };
        /** @description `PUT /api/v1/me/email`. */
        SetEmail: {
            email: string;
            /** @description Of the mails: `en` or `de`. */
            language?: string;
        };
        /** @description `PUT /api/v1/retention`. */
        SetRetention: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description 0: for ever. */
            days: number;
        };
        /** @description `PUT /api/v1/rooms/{id}/retention`. */
        SetRoomRetention: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description 0: as the team. */
            days?: number;
            /** @description Nothing in the room expires. */
            hold?: boolean;
        };
        /** @description `PUT /api/v1/sign-in/policy`. */
        SetSignInPolicy: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            policy: {
                /** @description The contact for help. Every visitor can read it. */
                help: string;
                /** @description It also ends after this long without activity: 0 for never, or at least 5. */
                idle_minutes: number;
                /** @description `false`: only owners sign in with a password of the chat, and no one signs up. */
                passwords: boolean;
                /**
                 * @description The people who must have a second factor. `admins`: Owners and admins.
                 * @enum {string}
                 */
                second_factor: "optional" | "all" | "admins";
                /** @description The session of a device ends this long after the sign-in: 0 for never, or at least 5. */
                session_minutes: number;
            };
        };
        /** @description Answers `GET /api/v1/settings`. */
        SettingsAnswer: {
            /** @description There are accounts. The first one becomes the owner. */
            has_accounts: boolean;
            sign_up: components["schemas"]["SignUpMode"];
            /** @description The name of the team. */
            team?: string;
        };
        /** @description `POST /api/v1/sign-in`. */
        SignIn: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description For an account with a second factor: six digits of the authenticator app, or a recovery code. */
            code?: string | null;
            /** @description The name, the confirmed address, or the name in a directory. */
            name: string;
            /** @description A password in clear text. `Debug` does not print it, so that it cannot get into a log. */
            password: string;
            /** @description As in `SignUp`. */
            secret?: string | null;
        };
        /**
         * @description How an account signed in, or failed to.
         * @enum {string}
         */
        SignInMethod: "password" | "totp" | "recovery_code" | "passkey" | "provider";
        /** @description Answers `GET /api/v1/sign-in/methods`. */
        SignInMethods: {
            /** @description The contact for help; may be empty. */
            help: string;
            /** @description Whether this chat sends mails. */
            mail: boolean;
            /** @description Whether the page has an address to which passkeys can be bound. */
            passkeys: boolean;
            /** @description Whether accounts other than owners can use a password of the chat. */
            passwords: boolean;
            /** @description The providers that are enabled. */
            providers: components["schemas"]["ProviderName"][];
        };
        SignInPolicy: {
            /** @description The contact for help. Every visitor can read it. */
            help: string;
            /** @description It also ends after this long without activity: 0 for never, or at least 5. */
            idle_minutes: number;
            /** @description `false`: only owners sign in with a password of the chat, and no one signs up. */
            passwords: boolean;
            second_factor: components["schemas"]["SecondFactorRule"];
            /** @description The session of a device ends this long after the sign-in: 0 for never, or at least 5. */
            session_minutes: number;
        };
        /** @description Answers `GET /api/v1/sign-in/settings`. */
        SignInSettings: {
            /** @description Why the last sync has failed. Left out if it has not. */
            comparison_error?: string;
            policy: components["schemas"]["SignInPolicy"];
            providers: components["schemas"]["ProviderEntry"][];
            /** @description What a provider of OpenID Connect must allow. Left out while `public_url` is not set. */
            redirect_url?: string;
        };
        /** @description `POST /api/v1/sign-in/passkey`. */
        SignInWithPasskey: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The result of `navigator.credentials.get`. */
            passkey: {
                authenticator_data: string;
                client_data: string;
                id: string;
                signature: string;
                /** @description As in `PasskeyChallenge`. */
                state: string;
                user_handle?: string | null;
            };
            /** @description As in `SignUp`. */
            secret?: string | null;
        };
        /** @description `POST /api/v1/sign-up`. */
        SignUp: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The secret from the link of an invitation. */
            invitation?: string | null;
            name: string;
            /** @description At least 8 characters. An account without a password is lost with its last session. */
            password?: string | null;
            /** @description 32 to 128 random characters. The client creates them with the `cid` and keeps both until the  answer arrives: a retry with the same two gets the same session. */
            secret?: string | null;
        };
        /**
         * @description Who can sign up. `open`: Everyone who reaches the page. `invitation`: Only people with an invitation.
         * @enum {string}
         */
        SignUpMode: "closed" | "open" | "invitation";
        /** @description The leader does not hear from a voter. */
        SilentClusterEvent: {
            /** @description How long already, in milliseconds. */
            for_ms: number;
            node: components["schemas"]["NodeId"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            what: "silent";
        };
        /** @description A request, or other work for a slot, failed alike on a majority and was left out. */
        SkippedClusterEvent: {
            slot: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            what: "skipped";
        };
        /** @description A position in the replicated log. */
        Slot: number;
        /** @description Answers `GET /api/v1/slots/{slot}`: which replicas hold this entry of the log. */
        SlotAnswer: {
            /** @description One per replica, sorted by node. */
            copies: components["schemas"]["SlotCopy"][];
            slot: components["schemas"]["Slot"];
        };
        /** @description What one replica has of a slot. */
        SlotCopy: {
            /** @description Its state machine has applied the slot. */
            applied: boolean;
            /** @description The ballot at which it accepted the entry, as `round.node`. */
            ballot?: string;
            /** @description Its display name, such as `r1`. */
            name: string;
            node: components["schemas"]["NodeId"];
            state: components["schemas"]["CopyState"];
        };
        /** @description Starts or ends the `cluster` frames with slot numbers. A change is answered by a `cluster` frame. */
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
            /** @description The client wants `changed` frames. */
            changes?: boolean;
            /** @description With `changes`: the `slot` of the last `changed` frame. A `changed` frame with all later changes follows `ready`. */
            changes_since?: number | null;
            /** @description The room on the screen, which is replayed first. */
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
        /** @description `POST /api/v1/sign-in/providers/{id}`. */
        StartRedirect: {
            /**
             * @description Why the browser goes to a provider. `link`: Links the caller's account. It needs a confirmed session. `confirm`: Confirms the caller's session.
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
        /** @description Answers `GET /api/v1/storage`. Sizes are in bytes; a limit that is left out does not exist. */
        StorageAnswer: {
            /** @description The limit for the files of an account. */
            account_limit?: number;
            /** @description The accounts that use most, at most 100. */
            accounts: components["schemas"]["AccountStorage"][];
            /** @description The limit for a file; 0: no files can be sent. */
            file_limit: number;
            /** @description The limit for all files. */
            limit?: number;
            /** @description Of all files, uploads included. */
            used: number;
        };
        /** @description `PUT /api/v1/me/push`: a `PushSubscription` as browsers write it. */
        SubscribePush: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            endpoint: string;
            /** @description In base64url. */
            keys: {
                auth: string;
                p256dh: string;
            };
        };
        /** @description `POST /api/v1/providers/{id}/sync`. */
        SyncProvider: {
            /** @description The `affected` of the held sync, to approve it. */
            approve?: number;
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
        };
        /** @description Removes another user's message, as a moderator. */
        TakeAwayClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /** @description Numbers the events of a room: 1, 2, 3 … without gaps. */
            seq: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "take_away";
        };
        /** @description Answers `GET /api/v1/team`. */
        TeamAnswer: {
            /** @description The address for calls. A client replaces `{room}` in it by a random name, or appends one to  its path. */
            call_url?: string;
            /** @description The rooms that new members join beside the first room, without archived ones. Empty for  guests and bots. */
            default_rooms: components["schemas"]["RoomId"][];
        };
        /** @description Answers `POST /api/v1/jobs/test-mail`. */
        TestMailAnswer: {
            /** @description Why the mail was not sent. */
            error?: string;
            /** @description The mail server has accepted the mail. */
            sent: boolean;
        };
        /** @description `POST /api/v1/providers/test`. Nothing is stored. */
        TestProvider: {
            /** @description The stored provider whose secret is used if `provider` has none. */
            id?: number | null;
            /** @description A name to look up in a directory. */
            person?: string | null;
            /** @description A service that vouches for people. It has either `openid` or `directory`. */
            provider: {
                /** @description Only people with a verified address in one of these domains; empty: all. */
                allowed_domains?: string[];
                /** @description Only members of one of these groups of the provider; empty: all. */
                allowed_groups?: string[];
                /** @description Certificates in PEM that are trusted beside those of the system. */
                certificate?: string;
                /** @description The first sign-in of an unknown person creates an account. */
                creates_accounts: boolean;
                /**
                 * @description The role of people to whom `roles` gives none. `owner`: Has all permissions. `admin`: Manages accounts below admin, and invitations. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms that it was added to, and the people in them. `bot`: A program, with the permissions of a guest.
                 * @enum {string}
                 */
                default_role: "member" | "guest";
                /** @description Empty texts stand for the values of OpenLDAP, which are in brackets. */
                directory?: {
                    base_dn: string;
                    /** @description The service account. Empty: searches are anonymous. */
                    bind_dn?: string;
                    /** @description Between comparisons: 0 for none, or at least 5. */
                    compare_minutes: number;
                    /** @description (`mail`) */
                    email_attribute?: string;
                    /** @description Selects the people (`(objectClass=inetOrgPerson)`). */
                    filter?: string;
                    /** @description (`memberOf`) */
                    groups_attribute?: string;
                    /** @description Never changes (`entryUUID`). */
                    id_attribute?: string;
                    /** @description What people type (`uid`). */
                    login_attribute?: string;
                    /** @description (`cn`) */
                    name_attribute?: string;
                    /** @description `ldaps://HOST`, or `ldap://HOST` for StartTLS. */
                    url: string;
                } | null;
                enabled: boolean;
                groups?: {
                    /** @description A group of the provider. */
                    group: string;
                    /** @description A group of the chat. */
                    id: number;
                }[];
                /** @description A verified address links the account that has confirmed it, unless that is an owner's. */
                links_by_address?: boolean;
                /** @description On its button. */
                name: string;
                openid?: {
                    /** @description Its sign-ins satisfy the rule for second factors. */
                    checks_second_factor?: boolean;
                    client_id: string;
                    /** @description The name of a claim, or a path such as `/realm_access/roles`. Empty: `groups`. */
                    groups_claim?: string;
                    /** @description Exactly as the provider writes it, to the last slash. */
                    issuer: string;
                    /** @description How often the provider is asked whether people still have access: 0 for never, or at least 5.  Left out: the stored value, or 60. */
                    recheck_minutes?: number | null;
                    /** @description Separated by spaces. Empty: `openid email profile`. */
                    scopes?: string;
                } | null;
                /** @description The highest one that matches counts. Owners keep their role. */
                roles?: {
                    /** @description A group of the provider. */
                    group: string;
                    /**
                     * @description The role of an account: docs/protocol.md, section 1.2, has the permissions. `owner`: Has all permissions. `admin`: Manages accounts below admin, and invitations. `moderator`: Manages rooms. `member`: Creates rooms, joins public ones and adds members. `guest`: Sees only the rooms that it was added to, and the people in them. `bot`: A program, with the permissions of a guest.
                     * @enum {string}
                     */
                    role: "admin" | "moderator" | "member" | "guest";
                }[];
                /** @description The client secret, or the password of the directory's service account. Answers never have it.  Left out: the stored one stays, unless the address has changed. */
                secret?: string | null;
                /** @description Addresses count as verified although the provider does not say so. */
                trusts_addresses?: boolean;
            };
        };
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
            /** @description The message that began the thread. */
            message: components["schemas"]["Event"];
            /** @description The number of replies. */
            replies: number;
            room: components["schemas"]["RoomId"];
            room_name: string;
            /** @description What the caller has read of it. Absent until all replicas are upgraded. */
            state?: components["schemas"]["ThreadState"];
        };
        /** @description A thread as the user sees it. */
        ThreadState: {
            following: boolean;
            /** @description The counts include the events of the room up to this one. */
            head: components["schemas"]["Seq"];
            /** @description The unread replies that mention the user by name, in a direct room all; at most 100. */
            mentions: number;
            /** @description The user's read marker in the thread. */
            read: components["schemas"]["Seq"];
            room: components["schemas"]["RoomId"];
            /** @description The `seq` of the message that began it. */
            thread: components["schemas"]["Seq"];
            /** @description Replies of others with `thread_only` after the marker that are not deleted: at most 100, and  0 unless the user follows. */
            unread: number;
        };
        /** @description Answers `GET /api/v1/threads`. */
        ThreadsAnswer: {
            /** @description The `cursor` of the next page, if there may be one. */
            next?: number;
            /** @description The one with the latest reply first. */
            threads: components["schemas"]["Thread"][];
        };
        /** @description Answers `POST /api/v1/me/tokens` and `POST /api/v1/bots`. The token is not shown again. */
        TokenAnswer: {
            token: string;
        };
        /**
         * @description What an access token allows. `read`: Reading rooms, messages and files. `write`: Also messages, files and reminders. `all`: All that the account may do.
         * @enum {string}
         */
        TokenScope: "read" | "write" | "all";
        /** @description Sets the topic of a room. */
        TopicClientFrame: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "topic";
            /** @description Empty for none. */
            topic: string;
        };
        /** @description The topic changed. */
        TopicEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "topic";
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description Empty if it was removed. */
            topic: string;
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /** @description Answers `POST /api/v1/me/totp-secret`. Nothing is stored before `PUT /api/v1/me/totp`. */
        TotpOffer: {
            /** @description The secret in base32, for typing. */
            key: components["schemas"]["Password"];
            /** @description That address as a QR code: the `d` of an SVG path in a square of `qr_size`, without a border. */
            qr_path: components["schemas"]["Password"];
            qr_size: number;
            /** @description To be sent back with the first code. */
            state: string;
            /** @description The `otpauth:` address. */
            url: components["schemas"]["Password"];
        };
        TransferCounts: {
            files: number;
            /** @description Replies are included. */
            messages: number;
            people: number;
            reactions: number;
            replies: number;
            rooms: number;
        };
        /** @description The user is typing. There is no answer. */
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
            /** @description The user's saved messages, reminders or scheduled messages changed: `GET /later` has them. */
            later?: boolean;
            /** @description The user left this room. */
            left?: components["schemas"]["RoomId"];
            /** @description The user's notification preferences changed: `GET /me/notifications` has them. */
            preferences?: boolean;
            /** @description The user's name, colour, role or password changed: `GET /me` has the new profile. */
            profile?: boolean;
            /** @description The user's read marker moved. */
            read?: components["schemas"]["ReadMarker"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "uev";
            /** @description The user marked, followed or left a thread. */
            thread?: components["schemas"]["ThreadState"];
            useq: components["schemas"]["UserSeq"];
            /** @description The user's notification settings for a room changed. */
            wishes?: components["schemas"]["NotificationSettings"];
        };
        /** @description Answers `GET /api/v1/unclaimed`. */
        UnclaimedAnswer: {
            people: components["schemas"]["UnclaimedPerson"][];
        };
        /** @description An imported, active account that has no way to sign in yet. */
        UnclaimedPerson: {
            email?: string;
            id: components["schemas"]["UserId"];
            name: string;
        };
        UnpinnedEvent: {
            /** @description The user who caused it. Cluster events have the id 0 and no name. */
            author: components["schemas"]["Person"];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            kind: "unpinned";
            of: components["schemas"]["Seq"];
            /** @description Its number in the room, without gaps. */
            seq: components["schemas"]["Seq"];
            /** @description Its position in the replicated log. */
            slot: components["schemas"]["Slot"];
            /** @description The leader's clock in milliseconds since 1970, or the original time of imported history. For display  only. */
            ts: number;
        };
        /** @description Answers `GET /api/v1/unread`. */
        UnreadAnswer: {
            /** @description The same as in `ready`, with fresh counts. */
            rooms: components["schemas"]["Joined"][];
        };
        /** @description The unread messages of a room, without replies that are only in their threads. */
        UnreadCounts: {
            /** @description At most 100. */
            mentions: number;
            /** @description At most 100. */
            unread: number;
            /** @description There may be more than `unread`. */
            unread_more?: boolean;
        };
        /** @description `POST /api/v1/sign-in/password`. */
        UsePasswordLink: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            /** @description As in `CheckPasswordLink`. */
            link: string;
            /** @description A password in clear text. `Debug` does not print it, so that it cannot get into a log. */
            password: string;
        };
        /** @description The id of an account. */
        UserId: number;
        /** @description Numbers the events of a user, such as joining a room: 1, 2, 3 … */
        UserSeq: number;
        /** @description What a user is doing, such as "🌴 On holiday until Monday". */
        UserStatus: {
            /** @description One emoji, or empty. */
            emoji: string;
            /** @description At most 100 characters. */
            text: string;
            /** @description When it ends, in milliseconds since 1970; 0 if it has no end. */
            until_ms: number;
        };
        /** @description The set of voters changed. */
        VotersClusterEvent: {
            added: components["schemas"]["NodeId"][];
            /** @description The number of the new set. */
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
            /** @description Milliseconds since 1970. */
            at_ms: number;
            id: string;
            /** @description May be empty if the reminder is about a message. */
            text: string;
        };
        /** @description Changes the list of `watch`. The gateway sends the presence of the added users. */
        WatchChangesClientFrame: {
            add: number[];
            remove: number[];
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "watch_changes";
        };
        /** @description Replaces the list of users whose presence the client receives. There is no answer. */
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
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
            cid: string;
            favourite: boolean;
            /**
             * @description Which messages of a room notify a user. `mentions`: Those that mention the user or the whole room; in a direct room all.
             * @enum {string}
             */
            level: "all" | "nothing" | "mentions";
            /** @description No notifications from the room before this time, in milliseconds since 1970. */
            muted_until_ms?: number;
            /** @description The id of a room. */
            room: number;
            /**
             * @description discriminator enum property added by openapi-typescript
             * @enum {string}
             */
            t: "wish";
        };
        /** @description A request whose result follows from a random secret, so that it can be repeated. */
        WithSecret: {
            /** @description The client's id for a request: a UUIDv7 that stays the same over all retries. */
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
export type AddPasskey = components["schemas"]["AddPasskey"];
export type AddReminder = components["schemas"]["AddReminder"];
export type AddTotp = components["schemas"]["AddTotp"];
export type AddedEvent = components["schemas"]["AddedEvent"];
export type ArchiveClientFrame = components["schemas"]["ArchiveClientFrame"];
export type ArchivedEvent = components["schemas"]["ArchivedEvent"];
export type AuditAction = components["schemas"]["AuditAction"];
export type AuditAnswer = components["schemas"]["AuditAnswer"];
export type AuditEntry = components["schemas"]["AuditEntry"];
export type AwayClientFrame = components["schemas"]["AwayClientFrame"];
export type Block = components["schemas"]["Block"];
export type BlockAction = components["schemas"]["BlockAction"];
export type BlockActionAnswer = components["schemas"]["BlockActionAnswer"];
export type BlockElement = components["schemas"]["BlockElement"];
export type BlockImage = components["schemas"]["BlockImage"];
export type BlockOption = components["schemas"]["BlockOption"];
export type BlockQuestion = components["schemas"]["BlockQuestion"];
export type BotEntry = components["schemas"]["BotEntry"];
export type BotEventKind = components["schemas"]["BotEventKind"];
export type BotTrouble = components["schemas"]["BotTrouble"];
export type BotTroubleKind = components["schemas"]["BotTroubleKind"];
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
export type ChangeScheduled = components["schemas"]["ChangeScheduled"];
export type ChangeSettings = components["schemas"]["ChangeSettings"];
export type ChangeTeam = components["schemas"]["ChangeTeam"];
export type ChangedServerFrame = components["schemas"]["ChangedServerFrame"];
export type CheckInvitation = components["schemas"]["CheckInvitation"];
export type CheckPasswordLink = components["schemas"]["CheckPasswordLink"];
export type Cid = components["schemas"]["Cid"];
export type ClaimLink = components["schemas"]["ClaimLink"];
export type ClaimLinksAnswer = components["schemas"]["ClaimLinksAnswer"];
export type ClientFrame = components["schemas"]["ClientFrame"];
export type Cluster = components["schemas"]["Cluster"];
export type ClusterEvent = components["schemas"]["ClusterEvent"];
export type ClusterServerFrame = components["schemas"]["ClusterServerFrame"];
export type CommandAnswer = components["schemas"]["CommandAnswer"];
export type CommandEntry = components["schemas"]["CommandEntry"];
export type CommandsAnswer = components["schemas"]["CommandsAnswer"];
export type CompleteSignIn = components["schemas"]["CompleteSignIn"];
export type ConfigureBot = components["schemas"]["ConfigureBot"];
export type ConfirmSession = components["schemas"]["ConfirmSession"];
export type ContextBlock = components["schemas"]["ContextBlock"];
export type CopyState = components["schemas"]["CopyState"];
export type CreateBot = components["schemas"]["CreateBot"];
export type CreateClientFrame = components["schemas"]["CreateClientFrame"];
export type CreateGroup = components["schemas"]["CreateGroup"];
export type CreateHook = components["schemas"]["CreateHook"];
export type CreateInvitation = components["schemas"]["CreateInvitation"];
export type CreateOutgoingHook = components["schemas"]["CreateOutgoingHook"];
export type CreateToken = components["schemas"]["CreateToken"];
export type CreatedEvent = components["schemas"]["CreatedEvent"];
export type Deactivate = components["schemas"]["Deactivate"];
export type DeleteClientFrame = components["schemas"]["DeleteClientFrame"];
export type DeletedEvent = components["schemas"]["DeletedEvent"];
export type DirectClientFrame = components["schemas"]["DirectClientFrame"];
export type DirectorySettings = components["schemas"]["DirectorySettings"];
export type DividerBlock = components["schemas"]["DividerBlock"];
export type DoneServerFrame = components["schemas"]["DoneServerFrame"];
export type Edit = components["schemas"]["Edit"];
export type EditClientFrame = components["schemas"]["EditClientFrame"];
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
export type EvServerFrame = components["schemas"]["EvServerFrame"];
export type Event = components["schemas"]["Event"];
export type EventsAnswer = components["schemas"]["EventsAnswer"];
export type File = components["schemas"]["File"];
export type FileAnswer = components["schemas"]["FileAnswer"];
export type FileId = components["schemas"]["FileId"];
export type FindingClusterEvent = components["schemas"]["FindingClusterEvent"];
export type FindingReason = components["schemas"]["FindingReason"];
export type FocusClientFrame = components["schemas"]["FocusClientFrame"];
export type FollowClientFrame = components["schemas"]["FollowClientFrame"];
export type FollowThread = components["schemas"]["FollowThread"];
export type ForgotPassword = components["schemas"]["ForgotPassword"];
export type GapServerFrame = components["schemas"]["GapServerFrame"];
export type GroupAnswer = components["schemas"]["GroupAnswer"];
export type GroupEntry = components["schemas"]["GroupEntry"];
export type GroupMapping = components["schemas"]["GroupMapping"];
export type GroupsAnswer = components["schemas"]["GroupsAnswer"];
export type HeaderBlock = components["schemas"]["HeaderBlock"];
export type HeardClusterEvent = components["schemas"]["HeardClusterEvent"];
export type HeldSync = components["schemas"]["HeldSync"];
export type HelloServerFrame = components["schemas"]["HelloServerFrame"];
export type HookAnswer = components["schemas"]["HookAnswer"];
export type HookEntry = components["schemas"]["HookEntry"];
export type HooksAnswer = components["schemas"]["HooksAnswer"];
export type ImageBlock = components["schemas"]["ImageBlock"];
export type ImageBlockElement = components["schemas"]["ImageBlockElement"];
export type ImportFailure = components["schemas"]["ImportFailure"];
export type ImportFinding = components["schemas"]["ImportFinding"];
export type ImportMatched = components["schemas"]["ImportMatched"];
export type ImportProgress = components["schemas"]["ImportProgress"];
export type ImportRenamed = components["schemas"]["ImportRenamed"];
export type ImportReport = components["schemas"]["ImportReport"];
export type ImportRoomReport = components["schemas"]["ImportRoomReport"];
export type ImportStep = components["schemas"]["ImportStep"];
export type ImportUpdate = components["schemas"]["ImportUpdate"];
export type InjectFault = components["schemas"]["InjectFault"];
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
export type MailInvitation = components["schemas"]["MailInvitation"];
export type MailInvitationAnswer = components["schemas"]["MailInvitationAnswer"];
export type MakeClaimLinks = components["schemas"]["MakeClaimLinks"];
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
export type NodeId = components["schemas"]["NodeId"];
export type NoticeEvent = components["schemas"]["NoticeEvent"];
export type NotificationLevel = components["schemas"]["NotificationLevel"];
export type NotificationPreferences = components["schemas"]["NotificationPreferences"];
export type NotificationSettings = components["schemas"]["NotificationSettings"];
export type NotificationsAnswer = components["schemas"]["NotificationsAnswer"];
export type OpenIdSettings = components["schemas"]["OpenIdSettings"];
export type OutgoingHookEntry = components["schemas"]["OutgoingHookEntry"];
export type OutgoingHooksAnswer = components["schemas"]["OutgoingHooksAnswer"];
export type PasskeyChallenge = components["schemas"]["PasskeyChallenge"];
export type PasskeyEntry = components["schemas"]["PasskeyEntry"];
export type Password = components["schemas"]["Password"];
export type PasswordLinkAnswer = components["schemas"]["PasswordLinkAnswer"];
export type PendingSignIn = components["schemas"]["PendingSignIn"];
export type PeopleAnswer = components["schemas"]["PeopleAnswer"];
export type Person = components["schemas"]["Person"];
export type PersonEntry = components["schemas"]["PersonEntry"];
export type PersonPresence = components["schemas"]["PersonPresence"];
export type PersonSignIn = components["schemas"]["PersonSignIn"];
export type PinClientFrame = components["schemas"]["PinClientFrame"];
export type PingClientFrame = components["schemas"]["PingClientFrame"];
export type PinnedEvent = components["schemas"]["PinnedEvent"];
export type PongServerFrame = components["schemas"]["PongServerFrame"];
export type Posted = components["schemas"]["Posted"];
export type Presence = components["schemas"]["Presence"];
export type PresenceServerFrame = components["schemas"]["PresenceServerFrame"];
export type ProgramFailure = components["schemas"]["ProgramFailure"];
export type ProviderCheck = components["schemas"]["ProviderCheck"];
export type ProviderEntry = components["schemas"]["ProviderEntry"];
export type ProviderKind = components["schemas"]["ProviderKind"];
export type ProviderName = components["schemas"]["ProviderName"];
export type ProviderProblem = components["schemas"]["ProviderProblem"];
export type ProviderSettings = components["schemas"]["ProviderSettings"];
export type ProviderStep = components["schemas"]["ProviderStep"];
export type ProviderTest = components["schemas"]["ProviderTest"];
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
export type RenamedEvent = components["schemas"]["RenamedEvent"];
export type RenamedKind = components["schemas"]["RenamedKind"];
export type Replica = components["schemas"]["Replica"];
export type RequestPasskeyChallenge = components["schemas"]["RequestPasskeyChallenge"];
export type ResetPassword = components["schemas"]["ResetPassword"];
export type RestoredEvent = components["schemas"]["RestoredEvent"];
export type ResumeClientFrame = components["schemas"]["ResumeClientFrame"];
export type RetentionAnswer = components["schemas"]["RetentionAnswer"];
export type Role = components["schemas"]["Role"];
export type RoleMapping = components["schemas"]["RoleMapping"];
export type RoomId = components["schemas"]["RoomId"];
export type RoomKind = components["schemas"]["RoomKind"];
export type RoomRetention = components["schemas"]["RoomRetention"];
export type RoomSeqs = components["schemas"]["RoomSeqs"];
export type RoomSummary = components["schemas"]["RoomSummary"];
export type RoomsAnswer = components["schemas"]["RoomsAnswer"];
export type RunCommand = components["schemas"]["RunCommand"];
export type SaveProvider = components["schemas"]["SaveProvider"];
export type ScheduleMessage = components["schemas"]["ScheduleMessage"];
export type ScheduledMessage = components["schemas"]["ScheduledMessage"];
export type SearchAnswer = components["schemas"]["SearchAnswer"];
export type SearchHit = components["schemas"]["SearchHit"];
export type SecondFactorRule = components["schemas"]["SecondFactorRule"];
export type SectionBlock = components["schemas"]["SectionBlock"];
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
export type SetEmail = components["schemas"]["SetEmail"];
export type SetRetention = components["schemas"]["SetRetention"];
export type SetRoomRetention = components["schemas"]["SetRoomRetention"];
export type SetSignInPolicy = components["schemas"]["SetSignInPolicy"];
export type SettingsAnswer = components["schemas"]["SettingsAnswer"];
export type SignIn = components["schemas"]["SignIn"];
export type SignInMethod = components["schemas"]["SignInMethod"];
export type SignInMethods = components["schemas"]["SignInMethods"];
export type SignInPolicy = components["schemas"]["SignInPolicy"];
export type SignInSettings = components["schemas"]["SignInSettings"];
export type SignInWithPasskey = components["schemas"]["SignInWithPasskey"];
export type SignUp = components["schemas"]["SignUp"];
export type SignUpMode = components["schemas"]["SignUpMode"];
export type SilentClusterEvent = components["schemas"]["SilentClusterEvent"];
export type SkippedClusterEvent = components["schemas"]["SkippedClusterEvent"];
export type Slot = components["schemas"]["Slot"];
export type SlotAnswer = components["schemas"]["SlotAnswer"];
export type SlotCopy = components["schemas"]["SlotCopy"];
export type SlotsClientFrame = components["schemas"]["SlotsClientFrame"];
export type SnippetPiece = components["schemas"]["SnippetPiece"];
export type StartClientFrame = components["schemas"]["StartClientFrame"];
export type StartRedirect = components["schemas"]["StartRedirect"];
export type StateServerFrame = components["schemas"]["StateServerFrame"];
export type StorageAnswer = components["schemas"]["StorageAnswer"];
export type SubscribePush = components["schemas"]["SubscribePush"];
export type SyncProvider = components["schemas"]["SyncProvider"];
export type TakeAwayClientFrame = components["schemas"]["TakeAwayClientFrame"];
export type TeamAnswer = components["schemas"]["TeamAnswer"];
export type TestMailAnswer = components["schemas"]["TestMailAnswer"];
export type TestProvider = components["schemas"]["TestProvider"];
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
