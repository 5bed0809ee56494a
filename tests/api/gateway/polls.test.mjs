// The counts of a poll stay exact while voters retry through a killed leader and a crash of all servers.

import assert from "node:assert/strict";
import { test } from "node:test";

import { GENERAL } from "../../support/client.mjs";
import { newCid } from "../../support/credentials.mjs";
import { Team } from "../../support/team.mjs";

const VOTERS = 12;
const ROUNDS = 20;
const OPTIONS = ["Monday", "Tuesday", "Wednesday"];

/** The choices of one voter in one round. They differ from round to round, and are sometimes empty. */
const choicesOf = (voter, round) => [0, 1, 2].filter((option) => ((voter * 3 + round) >> option) & 1);

test("counts every voter's last vote once", async (t) => {
  const team = await Team.start({ t, replicas: 3, clients: { retries: true } });
  const voters = [];
  while (voters.length < VOTERS) voters.push(await team.signUp());
  const request = { question: "When?", options: OPTIONS, multiple: true };
  const { seq } = await team.owner.ok("POST", `/rooms/${GENERAL}/polls`, request);
  const poll = `/rooms/${GENERAL}/messages/${seq}/poll`;
  const leader = await team.cluster.leader();

  const sent = [];
  const voteInRounds = async (voter, index) => {
    for (let round = 0; round < ROUNDS; round++) {
      const vote = { cid: newCid(), choices: choicesOf(index, round) };
      if (index === 0 && round === ROUNDS / 4) await team.cluster.kill(leader);
      assert.deepEqual((await voter.ok("PUT", `${poll}/vote`, vote)).choices, vote.choices);
      sent.push([voter, vote]);
    }
  };
  await Promise.all(voters.map(voteInRounds));
  await team.cluster.crash();
  // Each vote arrives a second time, the oldest one last.
  for (const [voter, vote] of sent.reverse()) await voter.ok("PUT", `${poll}/vote`, vote);

  const last = voters.map((_, index) => choicesOf(index, ROUNDS - 1));
  const expected = OPTIONS.map((_, option) => voters.filter((_, index) => last[index].includes(option)));
  const result = await team.owner.ok("GET", `${poll}?limit=${VOTERS}`);
  assert.deepEqual(
    result.people,
    expected.map((people) => people.map(({ id, name }) => ({ id, name }))),
  );
  assert.deepEqual(
    result.counts,
    expected.map((people) => people.length),
  );
  assert.equal(result.voters, last.filter((choices) => choices.length > 0).length);
});
