// English texts of choosing a time. This table defines the keys of all languages.

export const en = {
  today: "today",
  tomorrow: "tomorrow",
  dayAt: (day: string, time: string) => `${day} at ${time}`,
  title: "Choose a time",
  choose: "Choose a time…",
  which: "Which time do you mean?",
  confirm: "Do you mean this time?",
  phrase: "Type a time",
  phraseExample: "Friday at 3pm",
  date: "Date",
  time: "Time",
  noDate: "Choose a date.",
  presets: {
    minutes20: "In 20 minutes",
    hour: "In 1 hour",
    hours3: "In 3 hours",
    tomorrow: "Tomorrow",
    nextWeek: "Next week",
  },
  reasons: {
    no_time: "When? Try “in 10 minutes”, “at 15:30”, “tomorrow at 9”, “Friday” or “24 December”.",
    past: "That time has already passed.",
    repeats: "This can't repeat. Choose a single day.",
  },
};

export type TimeWords = typeof en;
