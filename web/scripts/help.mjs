// Renders the user guide, docs/use, into dist/help, which the gateway serves with the page.
//
// The guide must work below any path and without the internet, so a link may lead only to a page, a heading or
// a picture of the guide itself. Any other link fails the build.

import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

import { Marked } from "marked";

const WEB = path.resolve(import.meta.dirname, "..");
const INDEX = "README.md";
const STYLES = ["src/ui/styles/tokens.css", "scripts/help.css"];

// The arguments are for the test.
const [source = path.join(WEB, "../docs/use"), target = path.join(WEB, "dist/help")] = process.argv.slice(2);

const htmlName = (name) => (name === INDEX ? "index.html" : name.replace(/\.md$/, ".html"));

/** The anchor that GitHub gives a heading, so that a link works in the repository as well. */
const anchorOf = (heading) =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, "")
    .replaceAll(" ", "-");

const markdown = new Marked({
  renderer: {
    heading({ depth, text, tokens }) {
      return `<h${depth} id="${anchorOf(text)}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
    },
  },
});

const pages = new Map(
  readdirSync(source)
    .filter((name) => name.endsWith(".md"))
    .map((name) => [name, markdown.lexer(readFileSync(path.join(source, name), "utf8"))]),
);
const headingsOf = (name) => pages.get(name).filter(({ type }) => type === "heading");

/** Points a link or a picture of the page `name` at the rendered guide. Returns false if it has no target there. */
function resolve(name, token) {
  if (token.type === "image")
    return /^images\/[\w.-]+$/.test(token.href) && existsSync(path.join(source, token.href));
  const [file, anchor] = token.href.split("#");
  const page = file || name;
  if (!pages.has(page)) return false;
  if (anchor !== undefined && !headingsOf(page).some(({ text }) => anchorOf(text) === anchor)) return false;
  token.href = token.href.replace(file, file && htmlName(file));
  return true;
}

function render(name) {
  const titleOf = (page) => markdown.parseInline(headingsOf(page)[0].text);
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${titleOf(name)} · Chatterbox</title>
<link rel="icon" type="image/svg+xml" href="../favicon.svg">
<link rel="stylesheet" href="help.css">
</head>
<body>
<nav><a href="index.html">${titleOf(INDEX)}</a> <a href="../">Open Chatterbox</a></nav>
<main>
${markdown.parser(pages.get(name))}</main>
</body>
</html>
`;
}

const problems = [];
for (const [name, tokens] of pages) {
  if (headingsOf(name).length === 0) problems.push(`${name} has no heading`);
  markdown.walkTokens(tokens, (token) => {
    if ((token.type === "link" || token.type === "image") && !resolve(name, token))
      problems.push(`${name}: ${token.href} is not a page, heading or picture of the user guide`);
  });
}
if (problems.length > 0) {
  console.error(problems.join("\n"));
  process.exit(1);
}

mkdirSync(target, { recursive: true });
for (const name of pages.keys()) writeFileSync(path.join(target, htmlName(name)), render(name));
writeFileSync(
  path.join(target, "help.css"),
  STYLES.map((file) => readFileSync(path.join(WEB, file))).join("\n"),
);
cpSync(path.join(source, "images"), path.join(target, "images"), { recursive: true });
