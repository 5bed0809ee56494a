// The preview of text files, in each encoding, short and long.

import assert from "node:assert/strict";
import { test } from "node:test";

import { textStart } from "../../../src/features/files/text-start.ts";

/** Node decodes code pages but does not encode them, so this inverts its decoder. */
function encoderFor(encoding: string): (text: string) => Uint8Array {
  const decoder = new TextDecoder(encoding);
  const table = new Map<string, number[]>();
  const add = (bytes: number[]) =>
    table.set(decoder.decode(new Uint8Array(bytes), { stream: true }) + decoder.decode(), bytes);
  if (!/^(windows|iso)-/.test(encoding))
    for (let code = 0xfefe; code >= 0x8140; code -= 1) add([code >> 8, code & 0xff]);
  for (let byte = 0; byte < 256; byte += 1) add([byte]);
  return (text) =>
    new Uint8Array(
      [...text].flatMap((letter) => table.get(letter) ?? assert.fail(`${encoding} lacks ${letter}`)),
    );
}

const POLISH = [
  "Imię;Nazwisko;Miasto\r\nŁukasz;Wiśniewski;Łódź\r\nMałgorzata;Dąbrowska;Poznań\r\nPaweł;Woźniak;Gdańsk\r\n",
  "Nową wersję wydamy w przyszłym tygodniu. Prosimy zakończyć testy do piątku.\r\n",
  "Imię;Miasto\r\nPaweł;Łódź\r\n",
];
const GREEK = [
  "Όνομα;Τμήμα;Πόλη\r\nΓιώργος;Πωλήσεις;Αθήνα\r\nΜαρία;Λογιστήριο;Θεσσαλονίκη\r\nΝίκος;Τεχνικό;Πάτρα\r\n",
  "Η νέα έκδοση θα κυκλοφορήσει την επόμενη εβδομάδα. Ολοκληρώστε τις δοκιμές μέχρι την Παρασκευή.\r\n",
  "Όνομα;Πόλη\r\nΝίκος;Αθήνα\r\n",
];

/** A table and a note, followed by very short files. */
const TEXTS = {
  "windows-1252": [
    "Name;Abteilung;Stadt\r\nJürgen Müller;Vertrieb;Köln\r\nRenée Weiß;Einkauf;Zürich\r\nJosé Muñoz;Technik;München\r\n",
    "La nouvelle version sortira la semaine prochaine. Merci d’achever les tests d’ici à vendredi – coût : 12 €.\r\n",
    "Name;Größe\r\nMüller;180\r\n",
    "café",
    "Genève",
    "It’s “12 €” – d’accord",
    "Año;São João;informações\r\n",
  ],
  "windows-1251": [
    "Имя;Отдел;Город\r\nИван Петров;Продажи;Москва\r\nАнна Смирнова;Бухгалтерия;Казань\r\n",
    "Новая версия выйдет на следующей неделе. Просим закончить тестирование до пятницы.\r\n",
    "Имя;Город\r\nИван;Москва\r\n",
    "привет",
    "ИТОГО;12",
    "Київ і Львів",
  ],
  shift_jis: [
    "氏名,部署,都市\r\n山田太郎,営業部,東京\r\n佐藤花子,経理部,大阪\r\n鈴木一郎,技術部,名古屋\r\n",
    "新しいバージョンは来週公開します。金曜日までにテストを終えてください。\r\n",
    "名前,住所\r\n山田,東京\r\n",
    "こんにちは",
    "id,name\r\n1,田中\r\n",
    "Excelで開く",
  ],
  gbk: [
    "姓名,部门,城市\r\n张伟,销售部,北京\r\n王芳,财务部,上海\r\n李娜,技术部,广州\r\n",
    "我们决定在下个星期发布新的版本，请大家在周五之前完成测试。\r\n",
    "姓名,城市\r\n张伟,北京\r\n",
  ],
  big5: [
    "姓名,部門,城市\r\n陳志明,業務部,台北\r\n林淑芬,財務部,高雄\r\n王大同,技術部,台中\r\n",
    "我們決定在下個星期發布新的版本，請大家在週五之前完成測試。\r\n",
    "姓名,城市\r\n陳志明,台北\r\n",
  ],
  "euc-kr": [
    "이름,부서,도시\r\n김민수,영업부,서울\r\n이지은,재무부,부산\r\n박서준,기술부,대전\r\n",
    "다음 주에 새 버전을 배포하기로 했습니다. 금요일까지 테스트를 마쳐 주세요.\r\n",
    "이름,도시\r\n김민수,서울\r\n",
  ],
  "windows-1250": POLISH,
  "iso-8859-2": POLISH,
  "windows-1253": GREEK,
  "iso-8859-7": GREEK,
};

/** The table and the note of `texts`, each as a file with numbered lines that fills a preview. */
function longFiles(texts: readonly string[]): string[] {
  return texts.slice(0, 2).map((text) => {
    let line = 0;
    return text.repeat(80).replace(/^(?=.)/gm, () => `${++line};`);
  });
}

const LONG_FILES = [...Object.values(TEXTS).flatMap(longFiles), "Done 🎉🎉🎉\r\n".repeat(400)];

/** Cuts the file at five bytes in a row, so that one cut falls inside a character. */
function checkCuts(text: string, bytes: Uint8Array): void {
  for (let length = 3_996; length <= 4_000; length += 1) {
    const start = textStart(bytes.subarray(0, length), true) ?? "";
    assert.ok(start.length > 1_000 && text.startsWith(start), `${length}: ${start.slice(0, 40)}`);
  }
}

const UNICODE = {
  "UTF-8": (text: string) => Buffer.from(text),
  "UTF-16LE": (text: string) => Buffer.from(text, "utf16le"),
  "UTF-16BE": (text: string) => Buffer.from(text, "utf16le").swap16(),
};

for (const [encoding, texts] of Object.entries(TEXTS)) {
  test(`decodes short files in ${encoding}, and long ones that are cut inside a character`, () => {
    const encode = encoderFor(encoding);
    for (const text of texts) assert.equal(textStart(encode(text), false), text);
    for (const text of longFiles(texts)) checkCuts(text, encode(text));
  });
}

for (const [name, encode] of Object.entries(UNICODE)) {
  test(`decodes short and long files in ${name} with a byte order mark`, () => {
    for (const text of [...Object.values(TEXTS).flat(), "🎉"])
      assert.equal(textStart(encode(`\ufeff${text}`), false), text);
    for (const text of LONG_FILES) checkCuts(text, encode(`\ufeff${text}`));
  });

  test(`decodes long files in ${name} without a byte order mark`, () => {
    // jschardet can mistake the byte order of UTF-16 that is not mostly Latin letters.
    const texts = name === "UTF-8" ? LONG_FILES : [TEXTS["windows-1252"], POLISH].flatMap(longFiles);
    for (const text of texts) checkCuts(text, encode(text));
  });
}

test("decodes UTF-8 without a byte order mark, however few of its characters are beyond ASCII", () => {
  const english = `${"The release is on Friday, and the tests have to end before that.\n".repeat(30)}café\n`;
  for (const text of [...Object.values(TEXTS).flat(), "🎉", english, "plain\n"])
    assert.equal(textStart(Buffer.from(text), false), text);
});

test("shows a log with colours as UTF-8, even if one byte is damaged", () => {
  const line = "\x1b[1mGröße\x1b[0m\n";
  assert.equal(
    textStart(Buffer.from([...Buffer.from(line.repeat(9)), 0xff]), false),
    `${line.repeat(9)}\ufffd`,
  );
});

test("shows a table that begins like the signature of a binary format", () => {
  assert.equal(textStart(Buffer.from("BMI;Name\n22;Zoë\n"), false), "BMI;Name\n22;Zoë\n");
});

test("does not take a stray zero byte for UTF-16", () => {
  const text = `Name\nMü\0ller\n${"Schröder\n".repeat(20)}`;
  assert.equal(textStart(Buffer.from(text), false), text);
});

test("refuses bytes that are not text", () => {
  const bytes = Uint8Array.from({ length: 1000 }, (_, at) => (at * at + (at >> 1)) % 256);
  assert.equal(textStart(bytes, true), undefined);
  assert.equal(textStart(new Uint8Array(100), false), undefined);
  assert.equal(textStart(new Uint8Array(), false), "");
});
