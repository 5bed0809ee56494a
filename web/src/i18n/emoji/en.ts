// English texts of the emoji picker. This table defines the keys of all languages.

export const en = {
  find: "Search, or paste an emoji",
  found: (count: number) => (count === 0 ? "No emoji found." : `${count} emoji found`),
  notLoaded: "The other emoji couldn't be loaded.",
  categories: "Categories",
  recent: "Recent and popular",
  groups: {
    smileys: "Smileys",
    people: "People",
    nature: "Animals and nature",
    food: "Food and drink",
    travel: "Travel and places",
    activities: "Activities",
    objects: "Objects",
    symbols: "Symbols",
    flags: "Flags",
  },
  tone: "Skin tone",
  tones: ["Default", "Light", "Medium-light", "Medium", "Medium-dark", "Dark"],
};
