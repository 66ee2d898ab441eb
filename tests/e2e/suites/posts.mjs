// The texts of the Share dialog, as they are, through the programs that people write their posts with.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import ghost from "@tryghost/kg-markdown-html-renderer";
import { host, installed } from "../harness.mjs";
import { BUTTON, button, dialog } from "../page.mjs";

/** For each program: the files of a site with one post, and the command that writes that site into `public`. */
const GENERATORS = {
  mdBook: {
    files: (post) => ({ "book.toml": "[book]", "src/SUMMARY.md": "- [A post](post.md)", "src/post.md": post }),
    command: ["mdbook", "build", "--dest-dir", "public"],
  },
  Hugo: {
    files: (post) => ({
      "hugo.toml": "",
      "layouts/index.html": "<!doctype html>{{ .Content }}",
      "layouts/shortcodes/html.html": "{{ .Inner | safeHTML }}",
      "content/_index.md": `---\ntitle: A post\n---\n{{< html >}}${post}{{< /html >}}`,
    }),
    command: ["hugo"],
  },
  Docusaurus: {
    files: (post) => ({
      "package.json": "{}",
      "docusaurus.config.js": `export default { title: "A blog", url: "https://example.org", baseUrl: "/", plugins: ["content-pages"], themes: ["classic"] };`,
      "src/pages/index.md": post,
    }),
    // It looks for its plugins beside the site.
    prepare: (folder) => symlinkSync(realpathSync(installed("docusaurus")).replace(/@docusaurus.*/, ""), path.join(folder, "node_modules")),
    command: ["docusaurus", "build", "--no-minify", "--out-dir", "public"],
  },
  "the Markdown of Ghost": { files: (post) => ({ "public/index.html": `<!doctype html>${ghost.render(post)}` }) },
};

/** A post with the frame and the element of a lab that was changed. */
async function written(world) {
  const page = await world.open("?lab=start&attempts=2");
  await button(page, BUTTON.share).click();
  const text = (name) => dialog(page).getByLabel(name, { exact: true }).inputValue();
  const element = await text("Web component");
  assert.ok(element.length < 800, `the snippet has ${element.length} characters`);
  return `Before.\n\n${await text("iframe")}\n\n${element}\n\nAfter.\n`;
}

async function generate({ files, prepare, command }, post, folder) {
  for (const [name, text] of Object.entries(files(post))) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
  prepare?.(folder);
  if (command) await promisify(execFile)(command[0], command.slice(1), { cwd: folder });
}

async function read(world, origin) {
  const page = await world.fresh({ viewport: { width: 1280, height: 1400 } });
  world.blog = origin;
  world.absent = /favicon/;
  await page.goto(origin);
  for (const frame of ["iframe[frameborder]", "netsplit-lab iframe"]) {
    await page.locator(frame).scrollIntoViewIfNeeded();
    const ready = page.frameLocator(frame).locator('html[data-state="ready"]');
    assert.equal(await ready.locator('[data-control="attempts"] input[type=text]').inputValue(), "2");
  }
}

function through(generator) {
  return async (world) => {
    if (generator.command) installed(generator.command[0]);
    const folder = mkdtempSync(path.join(tmpdir(), "netsplit-post-"));
    const blog = await host(path.join(folder, "public"));
    try {
      await generate(generator, await written(world), folder);
      await read(world, blog.origin);
    } finally {
      blog.server.close();
      rmSync(folder, { recursive: true });
    }
  };
}

export const tests = Object.fromEntries(Object.entries(GENERATORS).map(([name, one]) => [`frame and element run in ${name}`, through(one)]));
