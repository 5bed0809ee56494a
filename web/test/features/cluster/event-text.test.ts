// The texts of cluster events in both languages.

import assert from "node:assert/strict";
import { test } from "node:test";

import { textsIn } from "../../texts.ts";
import { allWords } from "../../../src/core/i18n/on-demand/words.ts";
import type { ClusterEvent } from "../../../src/core/protocol/event.ts";
import { clusterEventText, duration, exactDuration } from "../../../src/features/cluster/event-text.ts";

const en = await textsIn("en", allWords);
const de = await textsIn("de", allWords);
const cases: [ClusterEvent, string, string][] = [
  [
    { what: "elected", node: 3, ballot: "4.3", epoch: 1, previous: 1, gap_ms: 380 },
    "r3 took over as leader after 380 ms (ballot 4.3)",
    "r3 hat nach 380 ms als Leader übernommen (Ballot 4.3)",
  ],
  [
    { what: "elected", node: 1, ballot: "1.1", epoch: 1 },
    "r1 took over as leader (ballot 1.1)",
    "r1 hat als Leader übernommen (Ballot 1.1)",
  ],
  [
    { what: "silent", node: 2, for_ms: 2_060 },
    "r2 has not responded for 2.1 s",
    "r2 antwortet seit 2,1 s nicht",
  ],
  [
    { what: "heard", node: 2, after_ms: 34_400 },
    "r2 is back after 34 s",
    "r2 ist nach 34 s wieder da",
  ],
  [
    { what: "skipped", slot: 2048 },
    "The servers skipped a step in log slot 2048 because of a bug. Chatterbox is still running. Tell your admin.",
    "Die Server haben wegen eines Programmfehlers einen Schritt in Slot 2048 übersprungen. Chatterbox läuft weiter. Sag deinem Admin Bescheid.",
  ],
  [{ what: "heard", node: 2 }, "r2 is back", "r2 ist wieder da"],
  [
    { what: "voters", epoch: 3, voters: [1, 3, 1030], added: [1030], removed: [2] },
    "r1030 replaced r2 (epoch 3: r1, r3, and r1030)",
    "r1030 ersetzt r2 (Epoche 3: r1, r3 und r1030)",
  ],
  [
    { what: "voters", epoch: 4, voters: [1], added: [], removed: [3] },
    "r3 was removed (epoch 4: r1)",
    "r3 wurde entfernt (Epoche 4: r1)",
  ],
  [
    { what: "voters", epoch: 2, voters: [1, 2], added: [], removed: [] },
    "The set of servers is unchanged (epoch 2: r1 and r2)",
    "Die Server sind dieselben geblieben (Epoche 2: r1 und r2)",
  ],
];

test("describes each cluster event in each language", () => {
  for (const [event, english, german] of cases) {
    assert.equal(clusterEventText(event, en.clusterEvents, "en"), english);
    assert.equal(clusterEventText(event, de.clusterEvents, "de"), german);
  }
});

test("rounds durations to a readable unit", () => {
  const shown = [0, 999, 1_000, 9_999, 10_000, 119_999, 120_000, 720_000];
  assert.deepEqual(
    shown.map((ms) => duration(ms, "en")),
    ["0 ms", "999 ms", "1 s", "10 s", "10 s", "120 s", "2 min", "12 min"],
  );
  const hour_ms = 3_600_000;
  assert.equal(duration(5.9 * hour_ms, "en"), "5 hr");
  assert.equal(duration(41 * 24 * hour_ms, "en"), "41 days");
  assert.equal(duration(41 * 24 * hour_ms, "de"), "41 Tage");
});

test("keeps the milliseconds of a step that follows a long wait", () => {
  const texts = [380, 1_352, 723_052, 3_600_001].map((ms) => exactDuration(ms, "de"));
  assert.deepEqual(texts, ["380 ms", "1,352 s", "12 min 3,052 s", "1 h 0 min 0,001 s"]);
});
