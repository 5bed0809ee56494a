// Copies marked messages, as text and as HTML, so that they read well in a mail or a document:
// with their authors, days and times, and without the colours of this page. A part of one message
// is copied alone. Tests: tests/browser/messages/copy.test.mjs

import { dateOf, timeOfDay } from "../../ui/dates.ts";

const KEPT = new Set(["border", "data-language", "dir", "href", "start", "value"]);
/** Their parts mean nothing without them. */
const CONTAINERS = new Set(["ol", "ul", "table", "thead", "tbody", "tr"]);

interface Copied {
  /** With the time. */
  author: string;
  ts: number;
  /** The author is not marked. */
  is_part: boolean;
  content: DocumentFragment;
}

document.addEventListener("copy", (event) => {
  const selection = getSelection();
  const is_field = event.target instanceof Element && event.target.closest("input, textarea, [data-markdown]") !== null;
  if (is_field || event.clipboardData === null || !selection?.rangeCount) return;
  const messages = markedMessages(selection.getRangeAt(0));
  if (messages.length === 0) return;
  const page = document.createElement("div");
  let day = "";
  let author = "";
  for (const message of messages) {
    if (messages.length > 1 || !message.is_part) {
      if (day !== dateOf(message.ts)) {
        day = dateOf(message.ts);
        page.append(heading(day));
        author = "";
      }
      if (author !== message.author) page.append(heading(message.author));
      author = message.author;
    }
    page.append(message.content);
  }
  event.clipboardData.setData("text/plain", textOf(page).trimEnd().replace(/^\n+/, ""));
  for (const one of page.querySelectorAll("li > p")) one.replaceWith(...one.childNodes);
  // Only read: no string becomes a part of this page.
  event.clipboardData.setData("text/html", page.innerHTML);
  event.preventDefault();
});

function markedMessages(range: Range): Copied[] {
  const { commonAncestorContainer: root } = range;
  const element = root instanceof Element ? root : root.parentElement;
  const around = element?.closest<HTMLElement>("article.message");
  const messages = around
    ? [around]
    : [...(element?.querySelectorAll<HTMLElement>("article.message") ?? [])];
  return messages.flatMap((message) => {
    const body = message.querySelector(".message-main > .message-line .message-body");
    const time = message.querySelector("time");
    if (body === null || time === null || !range.intersectsNode(body)) return [];
    const content = part(range, body);
    if (content.textContent?.trim() === "") return [];
    const ts = Date.parse(time.dateTime);
    const author = `${message.dataset["author"]}, ${timeOfDay(ts)}`;
    return [{ author, ts, is_part: body.contains(range.startContainer), content }];
  });
}

/** What is marked of a message, without the parts that only this page can use. */
function part(range: Range, body: Element): DocumentFragment {
  const marked = document.createRange();
  marked.selectNodeContents(body);
  if (range.compareBoundaryPoints(Range.START_TO_START, marked) > 0)
    marked.setStart(range.startContainer, range.startOffset);
  if (range.compareBoundaryPoints(Range.END_TO_END, marked) < 0)
    marked.setEnd(range.endContainer, range.endOffset);
  const content = marked.cloneContents();
  for (
    let outer = marked.commonAncestorContainer;
    outer instanceof Element && CONTAINERS.has(outer.localName) && outer.parentNode !== null;
    outer = outer.parentNode
  ) {
    const copy = outer.cloneNode() as Element;
    copy.append(content);
    content.append(copy);
  }
  // A part of a code block stays code.
  const { commonAncestorContainer: common } = marked;
  if ((common instanceof Element ? common : common.parentElement)?.closest("pre")) {
    const code = document.createElement("pre");
    code.append(content);
    content.append(code);
  }
  for (const control of content.querySelectorAll("button, select")) control.remove();
  for (const code of content.querySelectorAll<HTMLElement>(".code-block[data-language]"))
    code.querySelector("pre")?.setAttribute("data-language", code.dataset["language"] ?? "");
  for (const emoji of content.querySelectorAll("img")) emoji.replaceWith(emoji.alt);
  for (const link of content.querySelectorAll("a")) link.setAttribute("href", link.href);
  for (const table of content.querySelectorAll("table")) table.setAttribute("border", "1");
  for (const box of content.querySelectorAll(".task-box")) box.append(" ");
  for (const title of content.querySelectorAll(".message-heading")) {
    const bold = document.createElement("strong");
    bold.append(...title.childNodes);
    title.append(bold);
  }
  for (const gap of content.querySelectorAll(".message-gap"))
    gap.replaceWith(document.createElement("br"));
  for (const element of content.querySelectorAll(":not(.bracketed)"))
    for (const name of element.getAttributeNames())
      if (!KEPT.has(name)) element.removeAttribute(name);
  keepSpaces(content);
  return content;
}

/** Outside of this page, line breaks and rows of spaces have no style that keeps them. */
function keepSpaces(content: DocumentFragment): void {
  const texts = document.createTreeWalker(content, NodeFilter.SHOW_TEXT);
  const found: Text[] = [];
  while (texts.nextNode()) found.push(texts.currentNode as Text);
  for (const text of found) {
    if (text.parentElement?.closest("pre")) continue;
    const lines = text.data.replaceAll("  ", " \u00a0").split("\n");
    const [first = "", ...others] = lines;
    text.replaceWith(first, ...others.flatMap((one) => [document.createElement("br"), one]));
  }
}

function heading(text: string): HTMLElement {
  const paragraph = document.createElement("p");
  const content = document.createElement("b");
  content.textContent = text;
  paragraph.append(content);
  return paragraph;
}

function textOf(node: Node): string {
  if (node instanceof Text) return node.data.replaceAll("\u00a0", " ");
  const inner = [...node.childNodes].map(textOf).join("");
  if (!(node instanceof HTMLElement)) return inner;
  switch (node.localName) {
    case "br":
      return "\n";
    case "a": {
      const address = node.getAttribute("href") ?? "";
      const is_shown = address.replace(/^mailto:|\/$/g, "") === inner.replace(/\/$/, "");
      return is_shown ? inner : `${inner} (${address})`;
    }
    case "li":
      return `${signOf(node)}${inner.trimEnd().replaceAll("\n", "\n  ")}\n`;
    case "blockquote":
      return inner.trimEnd().replace(/^/gm, "> ") + "\n";
    case "td":
    case "th":
      return node.nextElementSibling === null ? inner : `${inner}\t`;
    case "p":
      // Days and authors have an empty line above them. Bold text of messages is `strong`.
      return `${node.firstElementChild?.localName === "b" ? "\n" : ""}${inner}\n`;
    case "tr":
    case "pre":
      return `${inner}\n`;
    default:
      return inner;
  }
}

function signOf(item: HTMLElement): string {
  const list = item.parentElement;
  if (!(item instanceof HTMLLIElement && list instanceof HTMLOListElement)) return "- ";
  return `${item.value}${list.className === "bracketed" ? ")" : "."} `;
}
