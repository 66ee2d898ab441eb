// Builds real sites outside the checkout, from the packed npm tarball, by following the recipes of docs/embedding.md.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { appendFileSync, copyFileSync, existsSync, mkdirSync, readFileSync, readdirSync, symlinkSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { project } from "../npm-package.mjs";

const MANUAL = readFileSync(new URL("../../../docs/embedding.md", import.meta.url), "utf8");

/** The first example of the manual, with its fence. */
export const EXAMPLE = /^````markdown\n(.*?)^````/ms.exec(MANUAL)[1];

/** The folder of the server that holds each site. A recipe must not depend on the root path. */
export const BASE = "handbook";

/**
 * @typedef {object} Generator
 * @property {string} output The folder of the built site.
 * @property {(site: { url: string, home: string, post: string, scenario: string, snippets: string }) => Record<string, string>} files
 *   The site before the recipe. `home` links to `post/index.md`, whose block reads `shop.yaml`.
 * @property {string} [snippets] The address of the page with the Share dialog's snippets.
 * @property {boolean} [navigatesInPage]
 * @property {boolean} [usesNode]
 * @property {RegExp} [logs] Console messages of the generator's own scripts.
 */

/** @type {Record<string, Generator>} */
export const GENERATORS = {
  MkDocs: {
    output: "site",
    navigatesInPage: true,
    files: ({ url, home, post, scenario }) => ({
      "mkdocs.yml": `site_name: Handbook\nsite_url: ${url}\ntheme: { name: material, font: false, features: [navigation.instant, content.code.copy] }\n`,
      "docs/index.md": home,
      "docs/post/index.md": post,
      "docs/post/shop.yaml": scenario,
    }),
  },
  Sphinx: {
    output: "_build",
    files: ({ home, post, scenario }) => ({
      "conf.py": 'project = "Handbook"\nhtml_extra_path = ["_extra"]\nmyst_number_code_blocks = ["netsplit"]\n',
      "index.md": home,
      "post/index.md": `---\norphan: true\n---\n${post}`,
      "_extra/post/shop.yaml": scenario,
    }),
  },
  mdBook: {
    output: "book",
    snippets: "snippets.html",
    logs: /Could not find the language 'netsplit'|Falling back to no-highlight mode/,
    files: ({ home, post, scenario, snippets }) => ({
      "book.toml": "[book]",
      "src/SUMMARY.md": "- [Home](index.md)\n- [Post](post/index.md)\n- [Snippets](snippets.md)",
      "src/index.md": home,
      "src/post/index.md": post,
      "src/post/shop.yaml": scenario,
      "src/snippets.md": snippets,
    }),
  },
  Hugo: {
    output: "public",
    snippets: "snippets/",
    files: ({ url, home, post, scenario, snippets }) => ({
      "hugo.toml": `baseURL = "${url}"`,
      "layouts/all.html": '<!doctype html><head>{{ partial "head.html" . }}</head>{{ .Content }}',
      "layouts/shortcodes/html.html": "{{ .Inner | safeHTML }}",
      "content/_index.md": home.replace("post/index.md", "post/"),
      "content/post/index.md": post,
      "content/post/shop.yaml": scenario,
      "content/snippets.md": `---\ntitle: Snippets\n---\n{{< html >}}${snippets}{{< /html >}}`,
    }),
  },
  Docusaurus: {
    output: "build",
    snippets: "snippets/",
    navigatesInPage: true,
    usesNode: true,
    files: ({ home, post, scenario, snippets }) => ({
      "package.json": "{}",
      "docs/index.md": home,
      "docs/post/index.md": post,
      "docs/snippets.md": snippets,
      "static/post/shop.yaml": scenario,
    }),
  },
  VitePress: {
    output: ".vitepress/dist",
    navigatesInPage: true,
    usesNode: true,
    files: ({ home, post, scenario }) => ({
      "package.json": "{}",
      "index.md": home,
      "post/index.md": post.replace("```netsplit", "```netsplit:line-numbers"),
      "public/post/shop.yaml": scenario,
    }),
  },
  Astro: {
    output: "dist",
    usesNode: true,
    files: ({ home, post, scenario }) => ({
      // Astro bundles only the integrations that are listed as dependencies.
      "package.json": '{ "type": "module", "dependencies": { "astro": "*", "@astrojs/starlight": "*" } }',
      "src/content.config.js": `import { docsLoader } from "@astrojs/starlight/loaders";
import { docsSchema } from "@astrojs/starlight/schema";
import { defineCollection } from "astro:content";
export const collections = { docs: defineCollection({ loader: docsLoader(), schema: docsSchema() }) };`,
      "src/content/docs/index.md": `---\ntitle: Start\n---\n${home.replace("post/index.md", "post/")}`,
      "src/content/docs/post/index.md": `---\ntitle: Article\n---\n${post}`,
      "public/post/shop.yaml": scenario,
    }),
  },
};

/**
 * Runs a program that `cargo xtask test` has installed or built, and returns its standard output.
 * @param {string} cwd
 * @param {string} program
 * @param {...string} args
 */
export async function execute(cwd, program, ...args) {
  const { NETSPLIT_PROGRAMS, PATH } = process.env;
  assert.ok(NETSPLIT_PROGRAMS, "the site generators are not set up: run `cargo xtask test e2e --only posts`");
  const offline = { npm_config_offline: "true", npm_config_audit: "false", npm_config_cache: path.join(cwd, "../cache"), NO_UPDATE_NOTIFIER: "1", ASTRO_TELEMETRY_DISABLED: "1" };
  const env = { ...process.env, ...offline, PATH: NETSPLIT_PROGRAMS + path.delimiter + PATH };
  return (await promisify(execFile)(program, args, { cwd, env })).stdout;
}

/**
 * The steps of a recipe. Each has a script to run, or text to add to a file.
 * @param {string} name
 */
function recipe(name) {
  const section = MANUAL.split("\n### ").find((text) => text.startsWith(`${name}\n`));
  const [unpack] = stepsOf(MANUAL.split("\n### ")[0]);
  const folder = /^1\. \[Unpack.* into `(.+)`/m.exec(section)?.[1];
  return [...(folder ? [{ text: unpack.text.replaceAll("FOLDER", folder) }] : []), ...stepsOf(section)];
}

/**
 * The numbered steps that have a code block.
 * @param {string} section
 */
function stepsOf(section) {
  return [...section.matchAll(/^\d\. (.*)\n\n {3}```(.+)\n([^]*?)^ {3}```/gm)].map(([, instruction, language, text]) => ({
    file: language === "shell" ? undefined : /`([^`]+)`:$/.exec(instruction)[1],
    text: text.replaceAll(/^ {3}/gm, ""),
  }));
}

/**
 * @param {string} file
 * @param {string} text
 */
function append(file, text) {
  mkdirSync(path.dirname(file), { recursive: true });
  appendFileSync(file, text);
}

/**
 * Builds a site in an empty folder, and links the result there as `BASE`.
 * @param {string} name
 * @param {string} folder
 * @param {Parameters<Generator["files"]>[0]} content
 */
export async function build(name, folder, content) {
  const { files, output, usesNode } = GENERATORS[name];
  const source = path.join(folder, "source");
  for (const [file, text] of Object.entries(files(content))) append(path.join(source, file), text);
  // Node finds packages in a parent folder, where the recipe's `npm install` leaves them alone.
  if (usesNode) symlinkSync(fileURLToPath(new URL("node_modules", import.meta.url)), path.join(folder, "node_modules"));
  const packed = await project({});
  const tarball = readdirSync(packed).find((file) => file.endsWith(".tgz"));
  copyFileSync(path.join(packed, tarball), path.join(source, tarball));
  const steps = recipe(name);
  assert.equal(steps.length, 3);
  for (const { file, text } of steps) {
    if (file) append(path.join(source, file), text);
    else await execute(source, "sh", "-ec", text);
  }
  assert.ok(existsSync(path.join(source, output, "index.html")));
  symlinkSync(path.join(source, output), path.join(folder, BASE));
}
