// Lets the browser save a file.

/** A browser may still be reading the content after the click. */
const KEPT_MS = 60_000;

/** Without `name`, the file has the one that the gateway gives it. */
export function download(address: string, name = ""): void {
  const link = document.createElement("a");
  link.href = address;
  link.download = name;
  link.click();
}

export function downloadText(text: string, type: string, name: string): void {
  const address = URL.createObjectURL(new Blob([text], { type }));
  download(address, name);
  setTimeout(() => URL.revokeObjectURL(address), KEPT_MS);
}
