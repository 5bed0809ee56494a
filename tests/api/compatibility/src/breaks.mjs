// Finds the changes between two OpenAPI descriptions that can break a client of the older one.

/** @typedef {Record<string, any>} Json */
/**
 * @typedef {object} Break
 * @property {string} what the change, in words
 * @property {string} [name] the parameter, field or value, unless the whole route is gone
 * @property {Set<string>} routes such as `GET /rooms/{id}`; empty for a WebSocket frame
 */
/**
 * @typedef {object} Place
 * @property {boolean} isInput whether the client sends the value
 * @property {string} [route]
 * @property {string} path to the value, from the nearest named schema
 * @property {string} [name] the parameter or field that has the value
 * @property {string[]} parents the named schemas that contain the value
 */

const ALL_TYPES = ["array", "boolean", "integer", "null", "number", "object", "string"];

/** Clients do not see the names of path parameters. @type {(text: string) => string} */
const withoutPlaceholders = (text) => text.replaceAll(/\{\w+\}/g, "{}");

/** @type {(description: Json, value: Json) => Json} */
function resolve(description, value) {
  if (!value?.$ref) return value ?? {};
  const { $ref, ...siblings } = value;
  const [, , kind, name] = $ref.split("/");
  const target = description.components[kind]?.[name];
  if (!target) throw new Error(`${$ref} does not exist`);
  return { ...resolve(description, target), ...siblings, title: name };
}

/** The alternatives that a schema allows. @type {(description: Json, schema: Json) => Json[]} */
function variantsOf(description, schema) {
  const resolved = resolve(description, schema);
  if (resolved.allOf) throw new Error("this comparison does not support allOf yet");
  const variants = resolved.oneOf ?? resolved.anyOf;
  return variants ? variants.flatMap((variant) => variantsOf(description, variant)) : [resolved];
}

/** @type {(variants: Json[]) => string[]} */
function typesOf(variants) {
  const types = variants.flatMap(({ type }) => type ?? ALL_TYPES);
  return ALL_TYPES.filter((type) => types.includes(type) || (type === "integer" && types.includes("number")));
}

/** Undefined if any value of the type is allowed. @type {(variants: Json[]) => unknown[] | undefined} */
function valuesOf(variants) {
  const lists = variants
    .filter(({ type }) => type !== "null")
    .map((variant) => ("const" in variant ? [variant.const] : variant.enum));
  return lists.includes(undefined) ? undefined : lists.flat();
}

/** The constant that identifies a variant, such as the kind of an event. @type {(variant: Json) => string | undefined} */
const tagOf = ({ properties = {} }) => Object.values(properties).find((field) => field.const)?.const;

/** @type {(description: Json) => Map<string, Json>} */
function operationsOf({ paths }) {
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, fields]) => ({
      ...fields,
      route: `${method.toUpperCase()} ${path}`,
    })),
  );
  return new Map(operations.map((operation) => [withoutPlaceholders(operation.route), operation]));
}

/** Parameters as the fields of an object. Those in the path are numbered. @type {(operation: Json) => Json} */
function parametersOf({ route, parameters = [] }) {
  const inPath = route.match(/\{\w+\}/g) ?? [];
  const keyOf = (one) => (one.in === "path" ? `{${inPath.indexOf(`{${one.name}}`) + 1}}` : one.name);
  return {
    properties: Object.fromEntries(parameters.map((one) => [keyOf(one), one.schema])),
    required: parameters.filter((one) => one.required).map(keyOf),
  };
}

class Comparison {
  /** @type {Map<string, Break>} */
  breaks = new Map();

  /** @param {Json} older @param {Json} newer */
  constructor(older, newer) {
    this.older = older;
    this.newer = newer;
  }

  /** A change to a shared schema is one break, with all its routes. @type {(place: Place, change: string, name?: string) => void} */
  report(place, change, name = place.name) {
    const what = `${place.path} ${change}`;
    if (!this.breaks.has(what)) this.breaks.set(what, { what, name, routes: new Set() });
    if (place.route) this.breaks.get(what).routes.add(place.route);
  }

  /** @type {(before: Json, after?: Json) => void} */
  operation(before, after) {
    const input = { route: before.route, path: before.route, isInput: true, parents: [] };
    if (!after) return this.report(input, "was removed");
    this.fields(parametersOf(before), parametersOf(after), input);
    if (after.requestBody?.required && !before.requestBody?.required)
      this.report(input, "now requires a body");
    this.body(before.requestBody, after.requestBody, { ...input, path: `${before.route} request` });
    for (const [status, response] of Object.entries(before.responses)) {
      const output = { ...input, path: `${before.route} response ${status}`, isInput: false };
      if (after.responses[status]) this.body(response, after.responses[status], output);
      // An error that no longer occurs breaks nothing.
      else if (status < "400") this.report(output, "was removed");
    }
  }

  /** @type {(before: Json, after: Json, place: Place) => void} */
  body(before, after, place) {
    const { content = {} } = resolve(this.newer, after);
    for (const [mediaType, { schema }] of Object.entries(resolve(this.older, before).content ?? {}))
      if (content[mediaType]) this.schema(schema, content[mediaType].schema, place);
      else this.report(place, `is no longer ${mediaType}`);
  }

  /** @type {(before: Json, after: Json, place: Place) => void} */
  schema(before, after, place) {
    const [olds, news] = [variantsOf(this.older, before), variantsOf(this.newer, after)];
    const [oldTypes, newTypes] = [typesOf(olds), typesOf(news)];
    // An input may accept more types than before, and an output may have fewer.
    const [sent, understood] = place.isInput ? [oldTypes, newTypes] : [newTypes, oldTypes];
    if (!sent.every((type) => understood.includes(type)))
      return this.report(place, `changed from ${oldTypes.join(" or ")} to ${newTypes.join(" or ")}`);

    const owner = { ...place, path: resolve(this.older, before).title ?? place.path };
    const [oldValues, newValues] = [valuesOf(olds), valuesOf(news)];
    if (newValues && !oldValues && place.isInput) this.report(place, "now accepts only listed values");
    for (const value of oldValues ?? [])
      if (newValues && !newValues.includes(value))
        this.report(owner, `lost the value ${value}`, String(value));

    for (const old of olds.filter(({ title }) => !place.parents.includes(title))) {
      const tag = tagOf(old);
      const match = news.find(
        (one) => tagOf(one) === tag && typesOf([one]).some((type) => typesOf([old]).includes(type)),
      );
      const inside = old.title
        ? { ...place, path: old.title, parents: [...place.parents, old.title] }
        : owner;
      if (match) this.contents(old, match, inside);
      else if (tag) this.report(owner, `lost the value ${tag}`, tag);
    }
  }

  /** @type {(before: Json, after: Json, place: Place) => void} */
  contents(before, after, place) {
    this.fields(before, after, place);
    for (const key of ["items", "additionalProperties"])
      if (typeof before[key] === "object")
        this.schema(before[key], after[key] || {}, { ...place, path: `${place.path}[]` });
  }

  /** @type {(before: Json, after: Json, place: Place) => void} */
  fields(before, after, place) {
    const at = (name) => ({ ...place, name, path: `${place.path}.${name}` });
    for (const [name, schema] of Object.entries(before.properties ?? {}))
      if (!after.properties?.[name]) this.report(at(name), "was removed");
      else {
        this.schema(schema, after.properties[name], at(name));
        if (!place.isInput && before.required?.includes(name) && !after.required?.includes(name))
          this.report(at(name), "may now be absent");
      }
    for (const name of after.required ?? [])
      if (place.isInput && !before.required?.includes(name)) this.report(at(name), "is now required");
  }
}

/** @type {(older: Json, newer: Json) => Break[]} */
export function findBreaks(older, newer) {
  const comparison = new Comparison(older, newer);
  const operations = operationsOf(newer);
  for (const [key, operation] of operationsOf(older)) comparison.operation(operation, operations.get(key));
  // No route refers to the schemas of the WebSocket frames.
  for (const path of ["ClientFrame", "ServerFrame"]) {
    const frames = { $ref: `#/components/schemas/${path}` };
    comparison.schema(frames, frames, { path, isInput: path === "ClientFrame", parents: [] });
  }
  return [...comparison.breaks.values()];
}

/**
 * Whether one table row or paragraph has the break's name and one of its routes, both as code.
 * @type {(found: Break, changes: string) => boolean}
 */
export function isNamedIn({ name, routes }, changes) {
  return changes.split(/\n(?=[\n|-])/).some((passage) => {
    const code = Array.from(passage.matchAll(/`([^`]+)`/g), ([, text]) =>
      withoutPlaceholders(text.replace("/api/v1", "")),
    );
    const hasName = name === undefined || name.startsWith("{") || code.includes(name);
    return (
      hasName && (routes.size === 0 || [...routes].some((route) => code.includes(withoutPlaceholders(route))))
    );
  });
}
