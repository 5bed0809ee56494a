// The fixtures imitate what each program puts on the clipboard, with most of the irrelevant CSS left out.

import assert from "node:assert/strict";
import test from "node:test";

import fc from "fast-check";

import { BOUNDARY, LITERAL } from "../../../../src/core/markdown/marks.ts";
import { fromHtml } from "../../../../src/features/composer/document/from-html.ts";
import { toMarkdown } from "../../../../src/features/composer/document/to-markdown.ts";
import "../../../fakes/seed.ts";

function pasted(html: string): string {
  const doc = fromHtml(html);
  doc.check();
  return toMarkdown(doc).replaceAll(LITERAL, "␛").replaceAll(BOUNDARY, "¦");
}

function check(html: string, ...lines: string[]): void {
  assert.equal(pasted(html), lines.join("\n"));
}

test("reads LibreOffice Writer's fonts, and drops the NUL at the end of its HTML", () => {
  check(
    `<html><body lang="en-US"><p style="line-height: 100%; margin-bottom: 0in">Run <font face="Liberation Mono, serif">make
all</font> <font face="Noto Serif CJK SC">です</font></p>\n</body>\n</html>\0`,
    "Run `make all` です",
  );
});

test("keeps the structure of a web page", () => {
  check(
    `<meta charset="utf-8"><h2>Offer</h2>
     <p>Price: <del>50</del> <b>40</b>, see
       <a href="https://a.example/?a=1&amp;b=2">the <i>terms</i></a> or <code>man x</code></p>
     <p>One<br>two</p>
     <ol start="3"><li>Order<ul><li>fast<li><input type=checkbox checked> cheap</ul><li><p>Pay</p></ol>
     <blockquote><p>Good</p></blockquote><hr>
     <pre><code class="language-js">if (a &lt; b)\n  <span>go</span>();\n</code><button>Copy</button></pre>`,
    ...[
      "**Offer**",
      "",
      "Price: ~~50~~ **40**, see [the *terms*](https://a.example/?a=1&b=2) or `man x`",
      "",
    ],
    ...["One", "two", "3. Order", "   - fast", "   - [x] cheap", "4. Pay", "> Good", "---"],
    ...["```js", "if (a < b)", "  go();", "```"],
  );
});

test("does not change the meaning of text", () => {
  check("10<sup>-2</sup> m, CO<sub>2</sub>, 1<sup>st</sup>, <q>a</q>", "10⁻² m, CO₂, 1st, “a”");
  check("<ruby>東京<rp>(</rp><rt>とうきょう</rt><rp>)</rp></ruby>へ", "東京へ");
  check(
    "caf&eacute; &#x1F389;&#33; 5&nbsp;&euro; &unknown; a < b &amp;lt;",
    "café 🎉! 5\u00a0€ &unknown; a < b &lt;",
  );
  check("<div># of users</div><div>*a*</div>", "␛# of users", "␛*a*");
  check('a<span style="display: none">b</span><span hidden>c</span>', "a");
  check('<a href="https://a.example/">https://a.example/</a>', "https://a.example/");
  check('<span style="white-space: pre-wrap">a  b\n\nc</span>', "a  b", "", "c");
});

test("reads the styled spans and flat lists of Google Docs", () => {
  const span = (text: string, style = "") =>
    `<span style="font-family:Arial,sans-serif;font-weight:400;font-style:normal;text-decoration:none;white-space:pre;white-space:pre-wrap;${style}">${text}</span>`;
  const line = (content: string) => `<p dir="ltr" style="margin-top:0pt;margin-bottom:0pt;">${content}</p>`;
  const item = (level: number, text: string, more = "") =>
    `<li dir="ltr" style="white-space:pre;" aria-level="${level}" ${more}>${line(span(text))}</li>`;
  check(
    `<b style="font-weight:normal;" id="docs-internal-guid-1">${[
      line(span("Now ") + span("50", "text-decoration:line-through;") + span(" 40 ", "font-weight:700;")),
      line(
        span("soon", "font-style:italic;") + span(" ") + span("make", "font-family:'Roboto Mono',monospace;"),
      ),
      `<br /><ol>${item(1, "a")}<ul>${item(2, "b")}${item(2, "c")}</ul>${item(1, "d")}</ol>`,
      `<ul>${item(1, "e", 'role="checkbox" aria-checked="false"')}</ul>`,
    ].join("")}</b><br class="Apple-interchange-newline">`,
    ...["Now ~~50~~ **40** ", "*soon* `make`", "", "1. a", "   - b", "   - c", "2. d", "- [ ] e"],
  );
});

test("reads the list paragraphs of Word", () => {
  const item = (level: number, marker: string, text: string) =>
    `<p class=MsoListParagraph style='text-indent:-18.0pt;mso-list:\r\nl0 level${level} lfo1'><![if !supportLists]><span\r\nstyle='mso-list:Ignore'>${marker}<span style='font:7.0pt "Times New Roman"'>&nbsp;&nbsp; </span></span><![endif]>${text}<o:p></o:p></p>\r\n\r\n`;
  check(
    `<html><head><title>Plan</title><!--[if gte mso 9]><xml><w:View>Normal</w:View></xml><![endif]-->
     <style><!-- p.MsoNormal {margin:0cm;} --></style></head><body lang=EN-GB><!--StartFragment-->
     <p class=MsoNormal>The <b style='mso-bidi-font-weight:normal'>new</b>\r\nplan<o:p></o:p></p>
     <p class=MsoNormal><o:p>&nbsp;</o:p></p>
     ${item(1, "1.", "<s>Wait</s>")}${item(2, "o", "here")}${item(2, "b.", "there")}${item(1, "2.", "Go")}
     <p class=MsoNormal>Done</p><!--EndFragment--></body></html>`,
    ...["The **new** plan", "", "1. ~~Wait~~", "   - here", "   - b. there", "2. Go", "Done"],
  );
});

test("turns the cells of Excel, Google Sheets and LibreOffice into a table", () => {
  const table = ["| Item | Price |", "| --- | --: |", "| Tea \\| hot drink | ~~50~~ |"];
  check(
    `<style><!--table {mso-displayed-decimal-separator:"\\.";}\n.xl65\n\t{text-decoration:line-through;}\n--></style>
     <col width=64 span=2><tr height=20><td>Item</td><td>Price</td></tr>
     <tr style='display:none'><td>Filtered</td><td>1</td></tr>
     <tr><td>Tea | hot<br>\n drink</td><td class=xl65 align=right x:num>50</td></tr>`,
    ...table,
  );
  check(
    `<google-sheets-html-origin><style type="text/css"><!--td {border: 1px solid #ccc;}--></style><table><colgroup><col/></colgroup><tbody><tr><td data-sheets-value="{&quot;2&quot;:&quot;a>b&quot;}">Item</td><td>Price</td></tr><tr><td>Tea | hot<br/>drink</td><td style="text-decoration:line-through;text-align:right;">50</td></tr></tbody></table>`,
    ...table,
  );
  check(
    `<!DOCTYPE HTML><TABLE><TR><TD ALIGN="left"><FONT FACE="Liberation Sans">Item</FONT><TD>Price
     <TR><TD>Tea | hot<BR>drink<TD ALIGN="right" SDVAL="50"><S>50</S><TR><TD><BR><TD><BR></TABLE>`,
    ...table,
  );
});

test("keeps cells in their columns next to merged cells", () => {
  check(
    "<table><tr><td colspan=2>a<td>b<tr><td rowspan=2>c<td>d<td>e<tr><td>f<td>g</table>h | i",
    ...["| a |  | b |", "| --- | --- | --- |", "| c | d | e |", "|  | f | g |", "", "h | i"],
  );
});

test("pastes one cell, one column and a layout table as text", () => {
  check("<table><tr><td>42</td></tr></table>", "42");
  check("<table><tr><td>a</td></tr><tr><td>b</td></tr></table>", "a", "b");
  check('<table role="presentation"><tr><td>a</td><td><ul><li>b</li></ul></td></tr></table>', "a", "- b");
});

test("pastes lines from a code editor as a code block, and a name as code", () => {
  const editor = (lines: string) =>
    `<div style="font-family: Consolas, 'Courier New', monospace;font-weight: normal;white-space: pre;">${lines}</div>`;
  check(
    editor('<div><span style="font-weight: bold;">if</span> a:</div><br><div>&#160; &#160; *b*</div>'),
    ...["```", "if a:", "", "    *b*", "```"],
  );
  check(editor("<div><span>user_id</span></div>"), "`user_id`");
  check("<pre style=\"font-family:'JetBrains Mono',monospace;\">a<br>\tb</pre>", "```", "a", "\tb", "```");
});

test("reads a Slack message", () => {
  const list = (indent: number, text: string) =>
    `<ul data-stringify-type="unordered-list"><li data-stringify-indent="${indent}">${text}</li></ul>`;
  check(
    `<div class="p-rich_text_section"><a class="c-link c-member_slug" href="https://a.slack.example/team/U1">@Ann</a><span>&nbsp;</span>done <img data-stringify-emoji=":tada:" alt="party popper emoji" src="https://a.example/t.png"><span class="c-mrkdwn__br" data-stringify-type="paragraph-break"></span>Next:</div>${list(0, "a")}${list(1, "b")}${list(0, "c")}`,
    ...["@Ann done :tada:", "", "Next:", "- a", "  - b", "- c"],
  );
});

test("reads our own messages and the field", () => {
  check(
    '<p><span>@Ann Lee</span> :party_parrot: <a href="https://chat.example/#/rooms/3">#general</a></p><ul><li><span>☑ </span>a</li></ul><ol class="bracketed"><li value="2">b</li><li value="3">c</li></ol><pre data-language="sh"><code>ls</code></pre>',
    ...["@Ann Lee :party_parrot: #general", "- [x] a", "2) b", "3) c", "```sh", "ls", "```"],
  );
  check('<p data-pm-slice="1 1 []">## a  b</p><p>c</p><p></p><p>d</p>', "## a  b", "c", "", "d");
});

test("drops scripts, embedded content and unsafe links", () => {
  check(
    `<script>if (a<b) alert("<p>x")</script><style>p { color: red }</style><iframe src="/x"><p>x</p></iframe>
     <img src="/x" onerror="alert(1)" alt="photo"><svg><text>x</text></svg><a href="javascript:alert(1)">a</a>
     <a href=" JAVA&#x53;CRIPT:x">b</a> <a href="data:text/html,x">c</a> <a href="/admin">d</a>
     <a href="https://good.example@evil.example">e</a>`,
    "a b c d e",
  );
});

test("bounds deep and huge input", () => {
  assert.equal(pasted(`${"<blockquote>".repeat(20_000)}a`), `${"> ".repeat(10)}a`);
  assert.match(pasted(`${"<ul><li>a".repeat(5_000)}b`), /ab$/);
  assert.equal(pasted("<p>a</p>".repeat(10_001)), "");
  assert.equal(pasted(`${"<b>".repeat(50_001)}a`), "");
  assert.equal(pasted(`a<img src="data:image/png;base64,${"A".repeat(10_000_000)}">b`), "ab");
  assert.ok(pasted(`<table>${"<tr><td colspan=9999 rowspan=9999>a<td>b".repeat(100)}`).length < 30_000);
});

test("property: any HTML gives a valid document with all of its words", () => {
  const tags = "p div b s a pre code ul ol li blockquote table h1 sup span".split(" ");
  const piece = fc.constantFrom(
    ...tags.flatMap((tag) => [`<${tag}>`, `</${tag}>`]),
    ...[
      "<br>",
      "<hr>",
      "<li aria-level=3>",
      "<li aria-checked=true>",
      "<p style='mso-list:l0 level2'>",
      "<tr><td>",
    ],
    ...["☑ ", "&nbsp;", " ", "\n", "< ", "&", "word", "word", "word"],
  );
  fc.assert(
    fc.property(fc.array(piece, { maxLength: 30, size: "max" }), (pieces) => {
      const html = pieces.join("");
      assert.equal(pasted(html).split("word").length, html.split("word").length, html);
    }),
    { numRuns: 2_000 },
  );
});
