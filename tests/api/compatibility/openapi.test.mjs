// The changelog must name each change to the API that can break a client of the previous release.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";

import { readChangelog } from "./src/changelog.mjs";
import { findBreaks, isNamedIn } from "./src/breaks.mjs";

const read = (file) => readFileSync(new URL(file, import.meta.url));
const previous = JSON.parse(gunzipSync(read("previous-openapi.json.gz")));

test("the changelog names each break of the previous release's API", () => {
  const { changes, previousRelease } = readChangelog();
  assert.equal(
    previous.info.version,
    previousRelease,
    "previous-openapi.json.gz is not from the previous release; see 'Releasing' in CONTRIBUTING.md",
  );
  const unnamed = findBreaks(previous, JSON.parse(read("../../../services/gateway/src/openapi.json")))
    .filter((found) => !isNamedIn(found, changes))
    .map(
      ({ what, name, routes: [route] }) =>
        `${what}: write \`${[name, route].filter(Boolean).join("` and `")}\``,
    );
  assert.deepEqual(
    unnamed,
    [],
    `undo these breaks, or name each in one row of CHANGELOG.md:\n${unnamed.join("\n")}`,
  );
});

/** The breaks that an edit of the description causes. */
function breaksOf(edit) {
  const edited = structuredClone(previous);
  edit(edited.components.schemas, edited.paths);
  return findBreaks(previous, edited);
}

const without = (list, unwanted) => list.filter((one) => one !== unwanted);
const parameter = (operation, name) => operation.parameters.find((one) => one.name === name);

test("finds each kind of break", () => {
  const edits = {
    "GET /audit.csv was removed": (_, paths) => delete paths["/audit.csv"],
    "GET /audit.action was removed": (_, { "/audit": { get } }) => {
      get.parameters = without(get.parameters, parameter(get, "action"));
    },
    "GET /audit.limit is now required": (_, paths) => {
      parameter(paths["/audit"].get, "limit").required = true;
    },
    "GET /audit response 200 was removed": (_, paths) => delete paths["/audit"].get.responses[200],
    "SignUp.invitation was removed": ({ SignUp }) => delete SignUp.properties.invitation,
    "SignUp.invitation is now required": ({ SignUp }) => SignUp.required.push("invitation"),
    "SignUp.name now accepts only listed values": ({ SignUp }) => {
      SignUp.properties.name = { type: "string", enum: ["Ada"] };
    },
    "Person.name was removed": ({ Person }) => delete Person.properties.name,
    "Person.name may now be absent": ({ Person }) => {
      Person.required = without(Person.required, "name");
    },
    "Person.name changed from string to null or string": ({ Person }) => {
      Person.properties.name = { type: ["string", "null"] };
    },
    "TokenScope lost the value read": ({ TokenScope }) => {
      TokenScope.enum = without(TokenScope.enum, "read");
    },
    "Event lost the value message": ({ Event }) => Event.oneOf.shift(),
    "MessageEvent.body was removed": ({ MessageEvent }) => delete MessageEvent.properties.body,
    "HelloServerFrame.epoch was removed": ({ HelloServerFrame }) => delete HelloServerFrame.properties.epoch,
  };
  for (const [expected, edit] of Object.entries(edits))
    assert.deepEqual(
      breaksOf(edit).map(({ what }) => what),
      [expected],
    );
});

test("accepts additions and renamed placeholders", () => {
  const breaks = breaksOf(({ SignUp, Person, TokenScope }, paths) => {
    paths["/new"] = paths["/audit"];
    paths["/apps/{app}/home"] = JSON.parse(
      JSON.stringify(paths["/apps/{id}/home"]).replaceAll('"id"', '"app"'),
    );
    delete paths["/apps/{id}/home"];
    SignUp.properties.nickname = { type: "string" };
    SignUp.required = without(SignUp.required, "name");
    Person.properties.nickname = { type: "string" };
    Person.required.push("nickname");
    TokenScope.enum.push("more");
  });
  assert.deepEqual(breaks, []);
});

test("a break is named only by a row that has both its name and its route", () => {
  const [field] = breaksOf(({ SignUp }) => delete SignUp.properties.invitation);
  assert.ok(isNamedIn(field, "| `POST /api/v1/sign-up` has no `invitation`. | Omit it. |"));
  assert.ok(!isNamedIn(field, "| `POST /sign-up` is faster. |\n| `invitation` is gone. |"));
  assert.ok(!isNamedIn(field, "| `POST /sign-up` needs no invitation. |"));
  const [route] = breaksOf((_, paths) => delete paths["/apps/{id}/shortcuts"]);
  assert.ok(isNamedIn(route, "- `POST /apps/{app}/shortcuts` is gone."));
  assert.ok(!isNamedIn(route, "- `GET /apps` is gone."));
});
