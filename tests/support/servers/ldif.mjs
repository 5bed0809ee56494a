// Change records in LDIF (RFC 2849), as input for `ldapmodify`.

/** @typedef {Record<string, string | Buffer | string[]>} Attributes */

/** @type {(name: string, values: Attributes[string]) => string[]} */
const lines = (name, values) =>
  [values].flat().map((value) => `${name}:: ${Buffer.from(value).toString("base64")}`);

/** @type {(dn: string, type: string, body?: string[]) => string} */
const record = (dn, type, body = []) =>
  `${[...lines("dn", dn), `changetype: ${type}`, ...body].join("\n")}\n\n`;

/** @type {(value: string) => string} */
export const escapeDn = (value) => value.replace(/[,+"\\<>;=#]/g, "\\$&");

/** @type {(dn: string, attributes: Attributes) => string} */
export function add(dn, attributes) {
  const body = Object.entries(attributes).flatMap(([name, values]) => lines(name, values));
  return record(dn, "add", body);
}

/** `[]` removes an attribute. @type {(dn: string, attributes: Attributes) => string} */
export function replace(dn, attributes) {
  const body = Object.entries(attributes).flatMap(([name, values]) => [
    `replace: ${name}`,
    ...lines(name, values),
    "-",
  ]);
  return record(dn, "modify", body);
}

/** @type {(dn: string, rdn: string) => string} */
export const rename = (dn, rdn) => record(dn, "modrdn", [...lines("newrdn", rdn), "deleteoldrdn: 1"]);

/** @type {(dn: string) => string} */
export const remove = (dn) => record(dn, "delete");
