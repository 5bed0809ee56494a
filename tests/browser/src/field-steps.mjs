// The message field, as every engine must pass it: composer/editor.test.mjs runs these steps in Chromium, and
// engines/editor.test.mjs in Firefox and WebKit. Keys and the clipboard are the browser's own.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";

import { expect } from "../../support/expect.mjs";

const FIELD = '[data-testid="composer"]';
const EDIT_FIELD = '[data-testid="edit-field"]';
const PAGE = {
  text: "Steps\nOpen it\nRun make\nPrice: 50 40",
  html: "<p><b>Steps</b></p><ol><li>Open it</li><li>Run <code>make</code></li></ol><p>Price: <del>50</del> 40</p>",
  markdown: /^\*\*Steps\*\*\n+1\. Open it\n2\. Run `make`\n+Price: ~~50~~ 40$/,
};

/** `run` evaluates a function in the page, with one argument. `bob` is a `ScriptedUser`. */
export function fieldUser({ keyboard, run, bob }) {
  const poll = (read, argument) => expect.poll(() => run(read, argument), { timeout: 30_000 });
  const user = {
    run,
    bob,
    type: (text) => keyboard.type(text),
    async press(...keys) {
      for (const key of keys) await keyboard.press(key);
    },
    value: (field = FIELD) => poll((selector) => document.querySelector(selector)?.value, field),
    /** The texts of the matching elements in the field. */
    texts: (inner) =>
      poll(
        (selector) => [...document.querySelectorAll(selector)].map((one) => one.textContent),
        `${FIELD} ${inner}`,
      ),
    hasFocus: (selector) => poll((wanted) => document.activeElement.matches(wanted), selector).toBe(true),
    shows: (selector) => poll((wanted) => document.querySelector(wanted) !== null, selector).toBe(true),
    async sends(body) {
      await user.press("Enter");
      await user.value().toBe("");
      return bob.receives({ body });
    },
    /** Leaves the field empty and focused. */
    async clear() {
      await run((selector) => document.querySelector(selector).focus(), FIELD);
      await user.press("x", "Control+a", "Backspace");
      await user.value().toBe("");
    },
    /** Fills the clipboard as a page does that handles Ctrl+C. */
    async copy({ text, html }) {
      await run(
        (data) => {
          const fill = (event) => {
            event.preventDefault();
            event.stopImmediatePropagation();
            event.clipboardData.setData("text/plain", data.text);
            event.clipboardData.setData("text/html", data.html);
          };
          addEventListener("copy", fill, { capture: true, once: true });
        },
        { text, html },
      );
      await user.press("x", "Control+a", "Control+c", "Backspace");
    },
  };
  return user;
}

/** Each step starts with an empty, focused field. */
export const EDITOR_STEPS = {
  async "shows typed Markdown as formatting, and sends it as Markdown"(ada) {
    const text = "**bold**, *italic*, ~~old~~, `code` and [a link](https://example.org/) end";
    await ada.type(text);
    await ada.texts(":is(strong, em, del, code, a)").toEqual(["bold", "italic", "old", "code", "a link"]);
    await ada.sends(text);
  },

  async "sends signs that format nothing as they were typed"(ada) {
    const text = "_private_name, __init__.py, 2*3*4 and https://example.org/_a_/b";
    await ada.type(text);
    await ada.texts(":is(strong, em)").toEqual([]);
    await ada.sends(text);
  },

  async "continues and ends lists, quotes and code blocks"(ada) {
    await ada.type("1. one");
    await ada.press("Shift+Enter");
    await ada.type("two");
    await ada.press("Shift+Enter", "Shift+Enter");
    await ada.type("> said");
    await ada.press("Shift+Enter", "Shift+Enter");
    await ada.type("```sh");
    await ada.press("Enter");
    await ada.type("ls  *a*");
    await ada.press("Enter");
    await ada.type("```");
    await ada.texts(":is(ol li, blockquote, pre)").toEqual(["one", "two", "said", "ls  *a*"]);
    await ada.sends("1. one\n2. two\n> said\n```sh\nls  *a*\n```");
  },

  async "takes a conversion back with Backspace, and typing with Ctrl+Z"(ada) {
    await ada.type("**a**");
    await ada.press("Backspace");
    await ada.texts("p").toEqual(["**a**"]);
    await ada.press("Control+a", "Control+i");
    await ada.texts("em").toEqual(["**a**"]);
    await ada.press("Control+z");
    await ada.texts("em").toEqual([]);
    await ada.press("Control+y");
    await ada.texts("em").toEqual(["**a**"]);
  },

  async "formats each item of a list with Ctrl+B"(ada) {
    await ada.type("- apples");
    await ada.press("Shift+Enter");
    await ada.type("pears");
    await ada.press("Control+a", "Control+b");
    await ada.value().toBe("- **apples**\n- **pears**");
  },

  async "completes and shows a mention, and replaces an emoji name"(ada) {
    await ada.type("**Hi** @Bo");
    await ada.shows('[role="option"][data-name="Bob"]');
    await ada.shows(`${FIELD}[aria-activedescendant]`);
    await ada.press("Enter");
    await ada.type(":tada:");
    await ada.texts(".editor-mention").toEqual(["@Bob"]);
    await ada.value().toBe("**Hi** @Bob 🎉");
    await ada.sends("**Hi** @Bob 🎉");
  },

  async "types over and after deleted mentions and code, without a policy violation"(ada) {
    await ada.type("@Bob and");
    await ada.texts(".editor-mention").toEqual(["@Bob"]);
    await ada.press("Shift+Home");
    await ada.type("a `b` ");
    await ada.press("Backspace", "Backspace");
    await ada.type("c");
    await ada.value().toMatch(/^a `?c`?$/);
  },

  async "keeps the caret while the focus is elsewhere"(ada) {
    await ada.type("abd");
    await ada.press("ArrowLeft", "c", "Escape");
    await ada.run(() => {
      document.activeElement.blur();
      getSelection().removeAllRanges();
    });
    await ada.type("12");
    await ada.value().toBe("abc12d");
  },

  async "keeps the structure of a pasted page, but not with Ctrl+Shift+V"(ada) {
    await ada.copy(PAGE);
    await ada.press("Control+v");
    await ada.texts(":is(strong, ol li, del)").toEqual(["Steps", "Open it", "Run make", "50"]);
    await ada.value().toMatch(PAGE.markdown);
    await ada.press("Control+a", "Control+x", "Control+v");
    await ada.value().toMatch(PAGE.markdown);
    await ada.clear();
    await ada.copy(PAGE);
    await ada.press("Control+Shift+V");
    await ada.value().toBe(PAGE.text);
  },

  "runs and loads nothing of pasted HTML": pastesInertly,

  async "saves an unchanged message as it is, and edits with the up key"(ada) {
    const body = "_Spelled_ __my way__\n* one\n* two";
    await ada.copy({ text: body, html: "" });
    await ada.press("Control+v");
    const { seq } = await ada.sends(body);
    await ada.shows(`[data-testid="message"][data-seq="${seq}"]`);
    await ada.press("ArrowUp");
    await ada.hasFocus(`.editor${EDIT_FIELD}`);
    await ada.press("x", "Backspace");
    await ada.value(EDIT_FIELD).toBe(body);
    await ada.type(" more");
    await ada.press("Enter");
    await ada.bob.receives({ of: seq, body: `${body} more` });
    await ada.value(EDIT_FIELD).toBeFalsy();
  },

  async "gives each block the direction of most of its letters"(ada) {
    await ada.copy({ text: "API الجديد جاهز للاختبار\nIt is ready", html: "" });
    await ada.press("Control+v");
    await ada.texts('[dir="rtl"]').toEqual(["API الجديد جاهز للاختبار"]);
    await ada.texts('[dir="ltr"]').toEqual(["It is ready"]);
  },
};

export const PLAIN_STEPS = {
  async "turns a pasted page into Markdown, but not with Ctrl+Shift+V"(ada) {
    await ada.copy(PAGE);
    await ada.press("Control+v");
    await ada.value().toMatch(PAGE.markdown);
    await ada.clear();
    await ada.copy(PAGE);
    await ada.press("Control+Shift+V");
    await ada.value().toBe(PAGE.text);
  },

  "runs and loads nothing of pasted HTML": pastesInertly,

  "formats each item of a list with Ctrl+B": EDITOR_STEPS["formats each item of a list with Ctrl+B"],
};

/** The content security policy would hide an attempt from the server, so its reports count too. */
async function pastesInertly(ada) {
  const requests = [];
  const server = createServer((request, response) => {
    requests.push(request.url);
    response.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${server.address().port}`;
  try {
    await ada.copy({
      text: "safe",
      html: `<link rel="stylesheet" href="${url}/a"><style>@import "${url}/b";</style><script src="${url}/c"></script>
        <p style="background: url(${url}/d)" onclick="window.ran = 1"><b>safe</b><img src="${url}/e" onerror="window.ran = 1">
        <img src="pasted-image"><iframe src="${url}/f"></iframe><video poster="${url}/g"></video><svg onload="window.ran = 1"></svg></p>`,
    });
    await ada.run(() => {
      window.violations = [];
      addEventListener("securitypolicyviolation", (event) =>
        window.violations.push(event.effectiveDirective),
      );
    });
    await ada.press("Control+v");
    await ada.value().toMatch(/^\*\*safe\*\*/);
    // A round trip to the servers gives any request the time to arrive.
    const marker = `after the paste ${url.slice(-5)}`;
    await ada.clear();
    await ada.type(marker);
    await ada.sends(marker);
    const traces = await ada.run(() => [
      ...window.violations,
      ...performance
        .getEntriesByType("resource")
        .flatMap(({ name }) => (name.includes("pasted-image") ? name : [])),
      ...(window.ran ? ["a script ran"] : []),
    ]);
    assert.deepEqual([...requests, ...traces], []);
  } finally {
    server.close().closeAllConnections();
  }
}
