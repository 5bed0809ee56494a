// Turns the packaged manual's links to files that the package lacks into text that names their place in the source.
//
//   links.mjs PACKAGED-DIRECTORY SOURCE-DIRECTORY

import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

const LINK = /\[([^\][]*)\]\((?![a-z]+:|#)([^)\s#]+)[^)\s]*\)/g;
const [packaged, source] = process.argv.slice(2);

for (const page of readdirSync(packaged, { recursive: true }).filter((name) => name.endsWith(".md"))) {
  const file = path.join(packaged, page);
  const text = readFileSync(file, "utf8").replace(LINK, (link, label, target) => {
    const inPackage = path.join(path.dirname(page), target);
    const isPackaged = !inPackage.startsWith("..") && existsSync(path.join(packaged, inPackage));
    if (isPackaged) return link;
    const place = `source: \`${path.join(source, inPackage)}\``;
    return label === "code" ? place : `${label} (${place})`;
  });
  writeFileSync(file, text);
}
