// Finds the people in a pasted list: names, @names, email addresses, the recipients of an email, or the rows of a
// spreadsheet. Tests: test/features/bulk/pasted-people.test.ts

import { foldForSearch, foldName } from "../../core/text/fold.ts";
import { withAsciiSeparators } from "../../core/text/separators.ts";
import { pastedAddresses } from "../invitations/email-addresses.ts";

interface Named {
  id: number;
  name: string;
  email?: string | undefined;
}

export interface Entry<Person> {
  text: string;
  /** Set if the text leaves no doubt. A wrong guess would show a room to the wrong person. */
  person?: Person;
  /** The people whom the text may mean, if there is no `person`. */
  candidates: readonly Person[];
}

interface Cell {
  text: string;
  addresses: string[];
}

/** Quoted names may contain separators. */
const CELL = /((?:"[^"\t]*"|[^,;\t])*)(?:[,;\t]|$)/g;
const LIST_MARK = /^(?:[-*•–]|\d+[.)])\s+/;

/** The words of a name without accents, so that `zoe.lee` equals `Zoë Lee`. */
function wordsOf(name: string): string[] {
  return foldForSearch(name)
    .split(/[\s.,_-]+/)
    .filter((word) => word !== "");
}

const looseName = (name: string): string => wordsOf(name).sort().join(" ");

interface Line {
  line: string;
  cells: readonly Cell[];
}

/** Indexes the team once, so that the cost of a list depends only on its length. */
export class Directory<Person extends Named> {
  private readonly byName = new Map<string, Person[]>();
  private readonly byLooseName = new Map<string, Person[]>();
  private readonly byWord = new Map<string, Person[]>();
  private readonly byEmail = new Map<string, Person[]>();

  constructor(people: readonly Person[]) {
    for (const person of people) {
      const add = (index: Map<string, Person[]>, key: string): void => {
        if (key !== "" && index.get(key)?.push(person) === undefined) index.set(key, [person]);
      };
      add(this.byName, foldName(person.name));
      // An import numbers namesakes: `Ann Lee` and `Ann Lee 2`.
      if (/\D [2-9]$/.test(person.name)) add(this.byName, foldName(person.name.slice(0, -2)));
      add(this.byLooseName, looseName(person.name));
      add(this.byEmail, foldName(person.email ?? ""));
      for (const word of new Set(wordsOf(person.name))) add(this.byWord, word);
    }
  }

  /** In the order of the text, each person and each unknown text once. */
  find(text: string): Entry<Person>[] {
    const lines = withAsciiSeparators(text.replace(/\p{Cf}/gu, ""))
      .split(/[\r\n\u2028]/)
      .filter((line) => line.trim() !== "")
      .map((line) => ({ line, cells: cellsOf(line) }));
    const isRowOf = this.rowDetector(lines);
    const hasSurnameColumn = lines.some(
      ({ cells: [first, next] }) => first && next?.addresses.length === 0 && this.isOneName(first, next),
    );

    const found = new Map<number | string, Entry<Person>>();
    for (const { line, cells } of lines) {
      const columns = this.readLine(line, cells);
      const isRow = isRowOf({ line, cells }, columns);
      const [first, next] = cells;
      // Otherwise `Ben`, `Stranger` would mean a user who is called just `Ben`.
      if (isRow && hasSurnameColumn && columns[1]?.length && next?.addresses.length === 0)
        columns.splice(0, 2, [this.readName(`${first?.text} ${next.text}`.trim())]);
      const entries = isRow ? this.readRow(columns, addressesIn(cells)[0]) : columns.flat();
      for (const entry of entries) {
        const key = entry.person?.id ?? foldName(entry.text);
        if (!found.has(key)) found.set(key, entry);
      }
    }
    return [...found.values()];
  }

  /** Tells the rows of a spreadsheet from lines that list people. */
  private rowDetector(lines: readonly Line[]): (line: Line, columns: readonly Entry<Named>[][]) => boolean {
    // Titles may surround the rows of a CSV file, so two lines of one width are enough.
    const widths = new Map<number, number>();
    for (const { line, cells } of lines)
      if (!line.includes("\t") && !this.byName.has(foldName(line)))
        widths.set(cells.length, (widths.get(cells.length) ?? 0) + 1);
    return ({ line, cells }, columns) => {
      const isMixed =
        cells[0]?.text === "" ||
        columns.flat().some(({ text, person }) => person === undefined && !text.includes("@"));
      return line.includes("\t") || (widths.get(cells.length) ?? 0) > 1 || (lines.length > 1 && isMixed);
    };
  }

  /** A row of a spreadsheet is about the person in its first column. Others may name a manager or a department. */
  private readRow(columns: readonly Entry<Person>[][], address: string | undefined): Entry<Person>[] {
    const [first = [], ...others] = columns.filter(
      (column) => column.length === 0 || column.some(({ text }) => /\p{L}/u.test(text)),
    );
    const [subject] = first;
    if (subject === undefined) return asQuestions(others.flat());
    if (others.flat().length === 0) return first;
    if (address !== undefined && !subject.text.includes(address)) {
      const entry = this.readAddress(address, subject.text);
      // The address may be a manager's, so it decides only if the name could be its owner's.
      const owner = wordsOf(entry.person?.name ?? "");
      if (!this.byEmail.has(foldName(address)) || wordsOf(subject.text).every((word) => owner.includes(word)))
        return [entry];
    }
    const isOther = ({ text, person }: Entry<Person>): boolean =>
      person === undefined ? text.includes("@") && subject.text.includes("@") : person !== subject.person;
    return [...first, ...asQuestions(others.flat().filter(isOther))];
  }

  /** The entries in each column. */
  private readLine(line: string, cells: readonly Cell[]): Entry<Person>[][] {
    if (cells[0]?.text && this.byName.has(foldName(line))) return [[this.readName(tidy(line))]];
    const columns: Entry<Person>[][] = [];
    for (let index = 0; index < cells.length; index++) {
      const [cell, next] = cells.slice(index, index + 2) as [Cell, Cell?];
      if (next === undefined || !this.isOneName(cell, next)) columns.push(this.readCell(cell));
      else {
        columns.push(this.readCell({ ...next, text: `${cell.text} ${next.text}` }), []);
        index++;
      }
    }
    return columns;
  }

  /** Such as the columns `Ann` and `Lee`, or Outlook's `Lee, Ann <ann@example.org>`. */
  private isOneName(cell: Cell, next: Cell): boolean {
    const rest = nameIn(next.text);
    if (cell.text === "" || cell.addresses.length > 0 || rest === "" || next.text.startsWith("@"))
      return false;
    const isPerson = (name: string): boolean => this.named(name).length > 0;
    const hasAddress = next.addresses.length > 0;
    if (isPerson(`${cell.text} ${rest}`)) return hasAddress || !isPerson(cell.text) || !isPerson(rest);
    return hasAddress && !isPerson(cell.text) && !`${cell.text}${rest}`.includes(" ");
  }

  private readCell({ text, addresses }: Cell): Entry<Person>[] {
    if (text === "") return [];
    if (this.byName.has(foldName(text))) return [this.readName(text)];
    if (addresses.length === 0) return text.split(/ (?=@)/).map((name) => this.readName(name));
    return addresses.map((address) => this.readAddress(address, addresses.length === 1 ? nameIn(text) : ""));
  }

  private readAddress(address: string, name: string): Entry<Person> {
    const owners = this.byEmail.get(foldName(address));
    if (owners !== undefined) return entryOf(address, owners);
    const text = name === "" ? address : `${name.trim()} <${address}>`;
    const { person, candidates } = this.readName(name);
    // Someone with the same name but not this email address may be a namesake. Only admins see addresses.
    if (person !== undefined && this.byEmail.size > 0) return { text, candidates: [person] };
    return { text, candidates, ...(person && { person }) };
  }

  private readName(text: string): Entry<Person> {
    const people = this.named(text);
    if (people.length > 0) return entryOf(text, people);
    return { text, candidates: this.byWord.get(looseName(text.replace(/^@/, ""))) ?? [] };
  }

  private named(text: string): readonly Person[] {
    const name = text.replace(/^@/, "");
    return (
      this.byName.get(foldName(text)) ??
      this.byName.get(foldName(name)) ??
      this.byLooseName.get(looseName(name)) ??
      []
    );
  }
}

function entryOf<Person>(text: string, people: readonly Person[]): Entry<Person> {
  const [person] = people;
  return person !== undefined && people.length === 1
    ? { text, person, candidates: [] }
    : { text, candidates: people };
}

function asQuestions<Person>(entries: readonly Entry<Person>[]): Entry<Person>[] {
  return entries.map(({ text, person, candidates }) => ({
    text,
    candidates: person ? [person] : candidates,
  }));
}

const addressesIn = (cells: readonly Cell[]): string[] => cells.flatMap(({ addresses }) => addresses);
const tidy = (text: string): string => text.replace(/\s+/g, " ").trim();

function cellsOf(line: string): Cell[] {
  return [...line.matchAll(CELL)].map(([, cell = ""]) => {
    const text = tidy(cell.replace(/["“”„]/g, " ")).replace(LIST_MARK, "");
    return {
      text,
      addresses: pastedAddresses(text).flatMap((one) => (one.isAddress ? one.text : [])),
    };
  });
}

/** The cell without its email address. */
function nameIn(cell: string): string {
  return cell
    .split(/[ <>]/)
    .filter((word) => word !== "" && !word.includes("@", 1))
    .join(" ");
}
