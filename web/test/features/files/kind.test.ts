// What a card makes of the name and the type of a file.

import assert from "node:assert/strict";
import { test } from "node:test";

import { extensionOf, hasPreview, kindOf, mayBeText, nameParts } from "../../../src/features/files/kind.ts";

test("keeps the end of a name apart, and loses no character", () => {
  const parts = [
    ["Quarterly report final signed.xlsx", "signed.xlsx"],
    ["Jahresabschlussbericht.PDF", ".PDF"],
    ["backup.tar.gz", ".tar.gz"],
    ["דוח שנתי.docx", ".docx"],
    [".env.local", ".local"],
    [".gitignore", ""],
    ["README", ""],
    ["ends with a dot.", ""],
  ] as const;
  for (const [name, end] of parts)
    assert.deepEqual(nameParts(name), [name.slice(0, name.length - end.length), end]);
});

test("colours a tile by the extension, which a hidden file lacks", () => {
  assert.deepEqual(["a.PDF", "a.csv", "a.tar.gz", "a.xyz", ".pdf"].map(kindOf), [
    "pdf",
    "table",
    "archive",
    "other",
    "other",
  ]);
  assert.equal(extensionOf(".gitignore"), "");
});

test("offers a preview of text that an earlier release stored without a type", () => {
  assert.ok(mayBeText({ name: "LIST.CSV", type: "application/octet-stream" }));
  assert.ok(mayBeText({ name: ".gitignore", type: "text/plain" }));
  assert.ok(!mayBeText({ name: "list.xlsx", type: "application/octet-stream" }));
  assert.ok(!mayBeText({ name: "misnamed.txt", type: "application/pdf" }));
});

test("expects no preview of a HEIC photo or a large SVG", () => {
  const types = ["image/tiff", "image/svg+xml", "image/heic", "application/pdf"];
  const previewed = (size: number) => types.filter((type) => hasPreview({ type, size }));
  assert.deepEqual(previewed(2 ** 20), ["image/tiff", "image/svg+xml"]);
  assert.deepEqual(previewed(2 ** 20 + 1), ["image/tiff"]);
});
