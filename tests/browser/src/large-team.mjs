// Lists of a large team. The gateway's answers are extended, because so many accounts take hours to
// create.

const NAMES = ["Jörg Müller", "Ann Lee", "Łukasz Nowak", "Priya Nair"];

async function extend({ page }, path, list, makeEntry, count) {
  await page.route(({ pathname }) => pathname.endsWith(`/api/v1/${path}`), async (route) => {
    const answer = await route.fetch();
    const body = await answer.json();
    body[list].push(...Array.from({ length: count }, (_, index) => makeEntry(index)));
    await route.fulfill({ response: answer, json: body });
  });
}

export function extendPeople(person, count) {
  return extend(person, "people", "people", (index) => ({
    id: 100_000 + index,
    name: `${NAMES[index % NAMES.length]} ${index}`,
    role: "member",
    colour: 0,
    active: true,
  }), count);
}

/** Rooms that the person is not in. */
export function extendRooms(person, count) {
  return extend(person, "rooms", "rooms", (index) => ({
    id: 100_000 + index,
    name: `project-${index}`,
    members: 3,
    joined: false,
    head: 10,
    kind: "public",
  }), count);
}
