import { appendFileSync } from "node:fs";

import { defineConfig, type Plugin } from "vite";

import { generate, generateEmoji } from "./scripts/texts/catalogues.mjs";
import { emojiLicence } from "./scripts/texts/emoji.mjs";

const LANGUAGE = /\/generated\/texts\/(?!index)([\w-]+?)(?:-rest)?\.ts$/;
/** Large files that many visits never need. */
const ON_USE = /\/highlighter\.ts$|\/chrono-node\/|\/texts\/(bulk|huddle(-admin)?|manage)\/|\/huddles\/(admin\/setting|card\/card)\.tsx$|\/(administration\/(?:audit-log|people|rooms|settings)|bot-installation\/consent|bulk\/room-dialog|editor\/editor|groups\/groups|integrations\/bots|import-export\/(?:im|ex)port|retention\/legal-holds|panel\/open|room-controls\/section|rooms\/(?:hooks-question|room-members|successor)|guests\/question)\.tsx?$/;
/** Large parts that the first screen does not show. */
const EXTRAS = /\/(account\/account|administration\/administration|apps\/(?:home|modal)|emoji\/emoji|installed-app\/(?:install|share)|polls\/new-poll|slash-commands\/start-command)\.tsx?$/;

/** Compiles the catalogues, and checks that the first screen reads none that arrives later. */
const texts: Plugin = {
  name: "texts",
  buildStart() {
    generate();
    generateEmoji();
  },
  writeBundle({ dir }) {
    appendFileSync(`${dir}/licences.txt`, emojiLicence());
  },
  watchChange(file) {
    if (file.endsWith(".json")) generate();
  },
  generateBundle() {
    for (const id of this.getModuleIds())
      if (/\/(texts|i18n\/[\w-]+)\/words\.ts$/.test(id) && chunkOf(id, this) === "page")
        this.error(`The first screen imports ${id}. Load that code on demand, or use core/i18n/en.json.`);
  },
};

/**
 * Names the files of all languages and of the parts in index.html. The service worker stores the parts and
 * the user's language, so that the web app can start without a network.
 */
const offlineFiles: Plugin = {
  name: "offline-files",
  transformIndexHtml: {
    order: "post",
    handler: (_, { bundle = {} }) =>
      Object.values(bundle).flatMap((file) => {
        const meta = (attrs: Record<string, string>) => [{ tag: "meta", attrs, injectTo: "head" as const }];
        const lang = file.type === "chunk" && LANGUAGE.exec(file.facadeModuleId ?? "")?.[1];
        // Without `./`, which makes a service worker store a file for everyone.
        if (lang) return meta({ name: "texts", lang, content: file.fileName });
        if (!file.fileName.startsWith("assets/parts-")) return [];
        return meta({ name: "offline-file", content: `./${file.fileName}` });
      }),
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

interface Modules {
  getModuleInfo(id: string): { importers: readonly string[]; dynamicImporters: readonly string[] } | null;
}

/**
 * The chunk of a module: `page` shows a room, `parts` is loaded while the socket connects, and `extras`
 * after that. Without these groups, each combination of parts that share a module would be a request.
 */
function chunkOf(id: string, modules: Modules): string | undefined {
  const importers = new Set([id]);
  for (const one of importers) {
    if (one.endsWith("/src/main.tsx")) return "page";
    for (const importer of modules.getModuleInfo(one)?.importers ?? []) importers.add(importer);
  }
  const parts = [...importers].filter(
    (one) => modules.getModuleInfo(one)?.dynamicImporters.length && !LANGUAGE.test(one) && !ON_USE.test(one),
  );
  if (parts.length === 0) return undefined;
  return parts.every((one) => EXTRAS.test(one)) ? "extras" : "parts";
}

export default defineConfig({
  plugins: [texts, offlineFiles, workerAlone],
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
      input: { index: "index.html", sw: "src/app/service-worker/worker.ts" },
      // The worker must be in the root folder, because it only controls pages below its own path.
      output: {
        entryFileNames: ({ name }) => (name === "sw" ? "sw.js" : "assets/[name]-[hash].js"),
        codeSplitting: {
          // In this order, because a group also takes the dependencies that no earlier group has.
          groups: ["page", "parts", "extras"].map((chunk, index) => ({
            debugName: chunk,
            priority: 3 - index,
            name: (id, modules) => (chunkOf(id, modules) === chunk ? chunk : null),
          })),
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
