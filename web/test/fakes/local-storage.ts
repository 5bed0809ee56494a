// A `localStorage` in memory. As in a browser, its entries are its only enumerable properties.

export function fakeLocalStorage(): Storage {
  const entries: Record<string, string> = Object.create({
    getItem: (key: string) => entries[key] ?? null,
    setItem: (key: string, value: string) => {
      entries[key] = value;
    },
    removeItem: (key: string) => delete entries[key],
  });
  return entries as unknown as Storage;
}
