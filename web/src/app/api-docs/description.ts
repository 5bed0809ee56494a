// Prepares the description of the API for the page. Tests: test/app/api-docs/description.test.ts

export interface Description {
  servers: { url: string }[];
  security: Record<string, string[]>[];
  components: { securitySchemes: Record<string, unknown> };
}

/**
 * `folder`: the address of the API, which a proxy may serve below a path. The cookie is left out: browsers
 * send it anyway, and no page can set it.
 */
export function describe(description: Description, folder: URL): Description {
  const { cookie: _, ...schemes } = description.components.securitySchemes;
  return {
    ...description,
    servers: [{ url: folder.href.replace(/\/$/, "") }],
    security: description.security.filter((scheme) => !("cookie" in scheme)),
    components: { ...description.components, securitySchemes: schemes },
  };
}

/** Splits a text at its backticks. */
export function partsOf(text: string): { code: boolean; text: string }[] {
  const parts = text.split("`").map((part, index) => ({ code: index % 2 === 1, text: part }));
  return parts.filter((part) => part.text !== "");
}
