// Numbers with their nouns. Tests: test/core/i18n/counter.test.ts

/** A noun in the plural forms of its language: English has `one` and `other`, Polish also `few` and `many`. */
type Forms = { other: string } & Partial<Record<Intl.LDMLPluralRule, string>>;

export function counter(language: string): (count: number, forms: Forms) => string {
  const rules = new Intl.PluralRules(language);
  return (count, forms) =>
    `${count.toLocaleString(language)} ${forms[rules.select(count)] ?? forms.other}`;
}
