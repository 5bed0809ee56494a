// A team with two gateways for the tests of huddles. Importing this module starts its cluster.

import { Team } from "../../../support/team.mjs";
import { upTo } from "../../../support/waiting.mjs";
import { Participant } from "../src/huddles.mjs";

export const TURN_SECRET = "a secret of the TURN server";
export const team = await Team.start({
  gateways: 2,
  env: {
    CHATTERBOX_GATEWAY_TURN_URLS: "turn:turn.invalid:3478,stun:turn.invalid",
    CHATTERBOX_GATEWAY_TURN_SECRET: TURN_SECRET,
  },
});
const { owner, cluster } = team;

export async function connect(t, client, room) {
  const participant = await Participant.connect(client, room);
  t.after(() => participant.socket.close());
  return participant;
}

/** A private room with connected members, who alternate between the gateways. */
export async function roomWith(t, count) {
  const members = [];
  for (const number of upTo(count))
    members.push(await team.signUp(undefined, { url: cluster.urls[number % 2] }));
  const room = await owner.create(team.newName("room"), { members, private: true });
  return { room, all: await Promise.all(members.map((member) => connect(t, member, room))) };
}

export const ended = async ({ socket }) => (await socket.find(({ ev }) => ev?.huddle?.ended_ms)).ev;
