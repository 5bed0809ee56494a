// What the name and the type of a file tell about it. Tests: test/features/files/kind.test.ts

export type FileKind = "pdf" | "document" | "table" | "slides" | "archive" | "media" | "other";

const KINDS: readonly (readonly [FileKind, RegExp])[] = [
  ["pdf", /^pdf$/],
  ["document", /^(docx?|odt|rtf|pages|txt|md)$/],
  ["table", /^(xls[xmb]?|ods|numbers|[ct]sv)$/],
  ["slides", /^(pptx?|odp|key)$/],
  ["archive", /^(zip|7z|rar|tar|t?gz|bz2|xz|zst)$/],
  [
    "media",
    /^(png|jpe?g|gif|webp|avif|hei[cf]|tiff?|bmp|svg|mp[34]|m4[av]|aac|ogg|opus|flac|wav|mov|webm|mkv|avi)$/,
  ],
];

const TEXT_EXTENSION =
  /^(txt|text|[ct]sv|tab|log|md|json|xml|ya?ml|toml|ini|cfg|conf|reg|sql|srt|vtt|ics|vcf|html?|css|bat|cmd|ps1|sh)$/;

/** In lower case; empty for `README` and for `.gitignore`, whose dot hides the file. */
export function extensionOf(name: string): string {
  return /.\.([a-z\d]{1,10})$/is.exec(name)?.[1]?.toLowerCase() ?? "";
}

export function kindOf(name: string): FileKind {
  const extension = extensionOf(name);
  return KINDS.find(([, pattern]) => pattern.test(extension))?.[0] ?? "other";
}

/** Earlier releases stored text in a code page as `application/octet-stream`, so the name counts too. */
export function mayBeText({ name, type }: { name: string; type: string }): boolean {
  return (
    type.startsWith("text/") ||
    (type === "application/octet-stream" && TEXT_EXTENSION.test(extensionOf(name)))
  );
}

/** The gateway serves an SVG as its own preview up to this size. */
const SVG_BYTES_MAX = 2 ** 20;

/** Whether the gateway has a preview of the file. Any other picture is a card from the start. */
export function hasPreview({ type, size }: { type: string; size: number }): boolean {
  if (type === "image/svg+xml") return size <= SVG_BYTES_MAX;
  return type.startsWith("image/") && type !== "image/heic";
}

/** The start of a name, which may be cut, and its end, which stays visible: a short last word and the extension. */
export function nameParts(name: string): [start: string, end: string] {
  const at = name.search(/(?<=[\s_-])[a-z\d]{1,6}\.[a-z\d]{1,4}$|(?<=.)(\.tar)?\.[a-z\d]{1,10}$/is);
  return at < 0 ? [name, ""] : [name.slice(0, at), name.slice(at)];
}
