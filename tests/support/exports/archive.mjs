// Writes the files of an export as a folder or a ZIP, and reads a ZIP.

import { createWriteStream } from "node:fs";
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";

import yauzl from "yauzl";
import yazl from "yazl";

/** A function gives the content in parts, so that a large file is never whole in memory. */
/** @typedef {string | Buffer | (() => Iterable<string | Buffer>)} Content */
/** @typedef {Iterable<[path: string, content: Content]>} Entries */

/** @type {(content: Content) => Readable} */
const streamOf = (content) =>
  Readable.from(typeof content === "function" ? content() : [content], { objectMode: false });

/** Returns `file`. @type {(file: string, content: Content) => Promise<string>} */
export async function writeContent(file, content) {
  await mkdir(path.dirname(file), { recursive: true });
  await pipeline(streamOf(content), createWriteStream(file));
  return file;
}

/** Returns `folder`. @type {(folder: string, entries: Entries) => Promise<string>} */
export async function writeFolder(folder, entries) {
  await mkdir(folder, { recursive: true });
  for (const [name, content] of entries) {
    if (name.endsWith("/")) await mkdir(path.join(folder, name), { recursive: true });
    else await writeContent(path.join(folder, name), content);
  }
  return folder;
}

/**
 * Returns `file`. A name that ends with `/` is a folder. `options` are those of yazl, for each file.
 * @type {(file: string, entries: Entries, options?: object) => Promise<string>}
 */
export async function writeZip(file, entries, options = {}) {
  const zip = new yazl.ZipFile();
  zip.on("error", (error) => zip.outputStream.destroy(error));
  for (const [name, content] of entries) {
    if (name.endsWith("/")) zip.addEmptyDirectory(name);
    else if (typeof content !== "function") zip.addBuffer(Buffer.from(content), name, options);
    else zip.addReadStreamLazy(name, options, (use) => use(null, streamOf(content)));
  }
  zip.end();
  await mkdir(path.dirname(file), { recursive: true });
  await pipeline(zip.outputStream, createWriteStream(file));
  return file;
}

/** The files of a ZIP, in its order. @type {(zip: string | Buffer) => Promise<Map<string, Buffer>>} */
export async function readZip(zip) {
  const open = promisify(typeof zip === "string" ? yauzl.open : yauzl.fromBuffer);
  const archive = await open(zip, { lazyEntries: true });
  const read = promisify(archive.openReadStream.bind(archive));
  const files = new Map();
  await new Promise((resolve, reject) => {
    const add = async (entry) => {
      if (files.has(entry.fileName)) throw new Error(`the ZIP has ${entry.fileName} twice`);
      if (!entry.fileName.endsWith("/")) files.set(entry.fileName, await buffer(await read(entry)));
      archive.readEntry();
    };
    archive.on("entry", (entry) => add(entry).catch(reject));
    archive.on("end", resolve).on("error", reject).readEntry();
  });
  return files;
}
