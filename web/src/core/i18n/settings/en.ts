// English texts of the user's settings. This table defines the keys of all languages.

export const en = {
  title: "Settings",
  section: "Section",
  sections: {
    profile: "Profile",
    notifications: "Notifications",
    appearance: "Appearance",
    "sign-in": "Sign-in",
    security: "Security",
    tokens: "Tokens",
    data: "Your data",
  },
  role: (role: string) => `Your role in this team: ${role}`,
  thisDevice: "Changes apply immediately, and only to this device.",
  theme: "Theme",
  tokensLead: "An access token lets a script or integration use Chatterbox on your behalf.",
  tokens: "Your access tokens",
  unsaved: "You have unsaved changes.",
  keep: "Keep editing",
  discard: "Discard changes",
  quietEmpty: "Enter two different times, or turn off quiet hours.",
  status: {
    open: "Set a status…",
    title: "Set a status",
    clear: "Clear status",
    own: "Custom status",
    ends: "Clear after",
    until: "until…",
    presets: { meeting: "In a meeting", lunch: "Lunch", holiday: "On holiday" },
    spans: {
      never: "Don't clear",
      minutes30: "30 minutes",
      hour: "1 hour",
      hours4: "4 hours",
      today: "Today",
    },
    set: "Set status",
    missing: "Enter an emoji or some text.",
  },
  away: {
    mark: "Away",
    begin: "Set yourself as away",
    end: "I'm back",
    begun: "You're shown as away until you send /back",
    ended: "You're shown as online again",
  },
  unfavourite: "Remove from favourites",
  deactivated: "This account is deactivated",
};

export type SettingsWords = typeof en;
