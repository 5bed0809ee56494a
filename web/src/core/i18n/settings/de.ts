// German texts of the user's settings.

import type { SettingsWords } from "./en.ts";

export const de: SettingsWords = {
  title: "Einstellungen",
  section: "Bereich",
  sections: {
    profile: "Profil",
    notifications: "Benachrichtigungen",
    appearance: "Darstellung",
    "sign-in": "Anmeldung",
    security: "Sicherheit",
    tokens: "Tokens",
    data: "Deine Daten",
  },
  role: (role) => `Deine Rolle in diesem Team: ${role}`,
  thisDevice: "Änderungen gelten sofort und nur für dieses Gerät.",
  theme: "Farbschema",
  tokensLead:
    "Mit einem Zugriffstoken kann ein Skript oder eine Integration Chatterbox in deinem Namen nutzen.",
  tokens: "Deine Zugriffstokens",
  unsaved: "Du hast ungespeicherte Änderungen.",
  keep: "Weiter bearbeiten",
  discard: "Änderungen verwerfen",
  quietEmpty: "Gib zwei verschiedene Uhrzeiten ein oder schalte die Ruhezeiten aus.",
  status: {
    open: "Status setzen…",
    title: "Status setzen",
    clear: "Status entfernen",
    own: "Eigener Status",
    ends: "Entfernen nach",
    until: "bis…",
    presets: { meeting: "In einer Besprechung", lunch: "Mittagspause", holiday: "Im Urlaub" },
    spans: {
      never: "Nicht entfernen",
      minutes30: "30 Minuten",
      hour: "1 Stunde",
      hours4: "4 Stunden",
      today: "Heute",
    },
    set: "Status setzen",
    missing: "Gib ein Emoji oder einen Text ein.",
  },
  away: {
    mark: "Abwesend",
    begin: "Als abwesend anzeigen",
    end: "Ich bin zurück",
    begun: "Du wirst als abwesend angezeigt, bis du /back schreibst",
    ended: "Du wirst wieder als online angezeigt",
  },
  unfavourite: "Aus den Favoriten entfernen",
  deactivated: "Dieses Konto ist deaktiviert",
};
