//! Sign-in emails. They are plain text, so user input is never interpreted as markup.

use proto::v1::HeldSync;

/// Subject and body.
type Mail = (String, String);

/// Without a known language it has both, because the address may have come from a provider.
pub(super) fn password_link(language: &str, team: &str, name: &str, link: &str) -> Mail {
    let english = format!(
        "Someone asked to reset the password for {name} in {team}.\n\nIf that was you, open \
         this link within an hour. You can use it only once:\n{link}\n\nOtherwise, you can \
         ignore this email. Your password will not change.\n"
    );
    let german = format!(
        "Jemand möchte das Passwort für {name} in {team} zurücksetzen.\n\nWenn du das warst, \
         öffne diesen Link innerhalb einer Stunde. Du kannst ihn nur einmal \
         verwenden:\n{link}\n\nAndernfalls kannst du diese E-Mail ignorieren. Dein Passwort \
         bleibt unverändert.\n"
    );
    match language {
        "" => (
            format!("Reset your password for {team}"),
            format!("{english}\n--\n\n{german}"),
        ),
        _ if language.starts_with("de") => {
            (format!("Setze dein Passwort für {team} zurück"), german)
        }
        _ => (format!("Reset your password for {team}"), english),
    }
}

pub(super) fn invitation(language: &str, team: &str, inviter: &str, link: &str) -> Mail {
    match language.starts_with("de") {
        true => (
            format!("{inviter} lädt dich zu {team} ein"),
            format!(
                "{inviter} lädt dich in den Chat von {team} ein.\n\nÖffne diesen Link, um \
                 dein Konto zu erstellen. Er funktioniert nur einmal, gib ihn also nicht \
                 weiter:\n{link}\n"
            ),
        ),
        false => (
            format!("{inviter} invites you to {team}"),
            format!(
                "{inviter} has invited you to join the {team} chat.\n\nOpen this link to \
                 create your account. The link works only once, so do not share it:\n{link}\n"
            ),
        ),
    }
}

pub(super) fn claim(language: &str, team: &str, name: &str, link: &str) -> Mail {
    match language.starts_with("de") {
        true => (
            format!("Dein Konto in {team}"),
            format!(
                "Der Chat von {team} ist umgezogen, und deine Nachrichten wurden übernommen. \
                 Dein Konto heißt {name}.\n\nÖffne diesen Link innerhalb von drei Tagen, um \
                 dein Passwort festzulegen. Er funktioniert nur einmal, gib ihn also nicht \
                 weiter:\n{link}\n"
            ),
        ),
        false => (
            format!("Your account in {team}"),
            format!(
                "The {team} chat has moved to a new server, along with your messages. Your \
                 account name is {name}.\n\nOpen this link within three days to choose your \
                 password. The link works only once, so do not share it:\n{link}\n"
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
            "The sync with {provider} would remove access from {affected} of {total} people, \
             so no changes were made. Review the sync under Administration > \
             Sign-in:\n{link}\n\n--\n\nDie Synchronisierung mit {provider} würde {affected} \
             von {total} Personen den Zugang entziehen. Deshalb wurde nichts geändert. Prüfe \
             sie unter Verwaltung > Anmeldung.\n"
        ),
    )
}
