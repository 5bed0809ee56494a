//! Sign-in emails. They are plain text, so user input is never interpreted as markup.

use proto::v1::HeldSync;

/// Subject and body.
type Mail = (String, String);

/// Without a known language it has both, because the address may have come from a provider.
pub(super) fn password_link(language: &str, team: &str, name: &str, link: &str) -> Mail {
    let english = format!(
        "Someone asked for a new password for {name} in {team}.\n\nIf that was you, open this link within \
         an hour. It works once:\n{link}\n\nIf not, ignore this mail. Your password stays as it is.\n"
    );
    let german = format!(
        "Jemand hat ein neues Passwort für {name} in {team} angefordert.\n\nWenn du das warst, öffne diesen \
         Link innerhalb einer Stunde. Er gilt einmal:\n{link}\n\nSonst ignoriere diese Mail. Dein Passwort \
         bleibt, wie es ist.\n"
    );
    match language {
        "" => (
            format!("A new password for {team}"),
            format!("{english}\n--\n\n{german}"),
        ),
        _ if language.starts_with("de") => (format!("Ein neues Passwort für {team}"), german),
        _ => (format!("A new password for {team}"), english),
    }
}

pub(super) fn invitation(language: &str, team: &str, inviter: &str, link: &str) -> Mail {
    match language.starts_with("de") {
        true => (
            format!("{inviter} lädt dich zu {team} ein"),
            format!(
                "{inviter} lädt dich in den Chat von {team} ein.\n\nMit diesem Link legst du dein Konto an. \
                 Er gilt einmal, gib ihn also nicht weiter:\n{link}\n"
            ),
        ),
        false => (
            format!("{inviter} invites you to {team}"),
            format!(
                "{inviter} invites you to the chat of {team}.\n\nThis link creates your account. It works \
                 once, so do not pass it on:\n{link}\n"
            ),
        ),
    }
}

pub(super) fn claim(language: &str, team: &str, name: &str, link: &str) -> Mail {
    match language.starts_with("de") {
        true => (
            format!("Dein Konto in {team}"),
            format!(
                "Der Chat von {team} ist umgezogen, mit deinen Nachrichten. Dein Konto heißt {name}.\n\nMit diesem \
                 Link wählst du dein Passwort. Er gilt drei Tage und nur einmal, gib ihn also nicht \
                 weiter:\n{link}\n"
            ),
        ),
        false => (
            format!("Your account in {team}"),
            format!(
                "The chat of {team} has moved, with your messages. Your account is called {name}.\n\nThis link \
                 lets you choose your password. It works once, within three days, so do not pass it \
                 on:\n{link}\n"
            ),
        ),
    }
}

/// In both languages, because one text goes to all owners.
pub(super) fn held_sync(team: &str, provider: &str, held: &HeldSync, link: &str) -> Mail {
    let (affected, total) = (held.affected, held.total);
    (
        format!("{team}: the sync with {provider} needs your approval"),
        format!(
            "The sync with {provider} would remove access from {affected} of {total} people, so it changed \
             nothing. Review it under Administration, Sign-in:\n{link}\n\n--\n\nDer Abgleich mit {provider} \
             würde {affected} von {total} Personen den Zugang entziehen und hat deshalb nichts geändert. \
             Prüfe ihn unter Verwaltung, Anmeldung.\n"
        ),
    )
}
