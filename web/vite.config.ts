import { defineConfig, type Plugin } from "vite";

/**
 * Names the files of all languages in index.html. The service worker stores what is named there, so
 * that the page has its texts when it starts without a network.
 */
const languageFiles: Plugin = {
  name: "language-files",
  transformIndexHtml: {
    order: "post",
    handler: (_, { bundle = {} }) =>
      Object.values(bundle)
        .filter((file) => file.type === "chunk" && file.moduleIds.every((id) => /\/i18n\/\w+\.ts$/.test(id)))
        .map((file) => ({
          tag: "meta",
          attrs: { name: "language-file", content: `./${file.fileName}` },
          injectTo: "head",
        })),
  },
};

/** The service worker is one file: it cannot import what it has in common with the page. */
const workerAlone: Plugin = {
  name: "worker-alone",
  generateBundle(_, bundle) {
    const worker = bundle["sw.js"];
    if (worker?.type === "chunk" && worker.imports.length > 0)
      this.error(`The service worker and the page share modules: ${worker.imports.join(", ")}`);
  },
};

/** Modules that the first screen loads. */
const first_load = new Map<string, boolean>();

/** Whether the page imports the module without `import()`. */
function isInFirstLoad(id: string, importersOf: (id: string) => readonly string[]): boolean {
  const known = first_load.get(id);
  if (known !== undefined) return known;
  // Ends cycles of imports.
  first_load.set(id, false);
  const found =
    id.endsWith("/src/main.tsx") || importersOf(id).some((one) => isInFirstLoad(one, importersOf));
  if (found) first_load.set(id, true);
  else first_load.delete(id);
  return found;
}

export default defineConfig({
  plugins: [languageFiles, workerAlone],
  // The page may be below a path of its host: all addresses are relative to it.
  base: "./",
  build: {
    // The first versions with `light-dark()`, `:has()` and popovers.
    target: ["chrome123", "firefox125", "safari17.5"],
    // The content security policy allows neither inline scripts nor data: addresses.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    // Most libraries ask that their licence goes with the page.
    license: { fileName: "licences.txt" },
    rollupOptions: {
      input: { index: "index.html", sw: "src/service-worker/worker.ts" },
      // The worker must be in the root folder, because it only controls pages below its own path.
      output: {
        entryFileNames: ({ name }) => (name === "sw" ? "sw.js" : "assets/[name]-[hash].js"),
        // One file compresses better than one for each combination of parts that share a module.
        codeSplitting: {
          groups: [
            {
              debugName: "first load",
              name: (id, modules) =>
                isInFirstLoad(id, (one) => modules.getModuleInfo(one)?.importers ?? [])
                  ? "page"
                  : null,
            },
          ],
        },
      },
    },
  },
  server: {
    // API requests go to a local gateway. It requires an `Origin` that matches its `Host`.
    proxy: {
      "/api": {
        target: "http://localhost:1050",
        headers: { Origin: "http://localhost:1050" },
        changeOrigin: true,
      },
      "/ws": {
        target: "http://localhost:1050",
        headers: { Origin: "http://localhost:1050" },
        changeOrigin: true,
        ws: true,
      },
    },
  },
});
