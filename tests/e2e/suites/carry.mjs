// A design travels in a picture, and arrives in a pasted answer.

/** @import { Page } from "playwright-core" */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { FULL, PREFIX, firefoxCannot } from "../harness.mjs";
import { afterRun, alert, button, dialog, share, shows, slider, stageMetrics, startEditing, violations } from "../page.mjs";
import { SHOP, replaceText } from "../workspace.mjs";

/** @type {(page: Page, format: string) => Promise<Buffer>} */
async function saved(page, format) {
  firefoxCannot("see that a blob is saved");
  const [download] = await Promise.all([page.waitForEvent("download"), button(dialog(page), format).click()]);
  return readFileSync(await download.path());
}

/** @type {(page: Page, file: Buffer) => Promise<void>} */
const drop = (page, file) => page.evaluate((base64) => {
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0))], "attachment"));
  document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
}, file.toString("base64"));

/** @type {(page: Page, text: string) => Promise<void>} */
const paste = (page, text) => page.evaluate((text) => {
  const clipboardData = new DataTransfer();
  clipboardData.setData("text/plain", text);
  document.body.dispatchEvent(Object.assign(new Event("paste", { bubbles: true }), { clipboardData }));
}, text);

const ENTRANCES = readFileSync(new URL("../../entrances.jsonl", import.meta.url), "utf8").trim().split("\n").map((line) => JSON.parse(line));

/** The CLI's tests read every text. Each of these takes another way through the page, and `--full` adds the others. */
const PAGE_PATHS = new Set(["an answer", "two scenarios", "a block with a lab", "a link", "a picture", "an answer that is cut off", "an nginx configuration"]);

/** @type {(send: (page: Page, text: string) => Promise<void>) => (world: import("../harness.mjs").World) => Promise<void>} */
const readsEveryText = (send) => async (world) => {
  for (const { name, text, title, note, problem } of ENTRANCES.filter(({ name }) => FULL || PAGE_PATHS.has(name))) {
    const page = await world.open("?lab=start&rate=5/s");
    await send(page, text);
    if (title) await page.getByRole("heading", { name: title, exact: true }).waitFor({ state: "attached" });
    if (note ?? problem) await page.getByText(note ?? problem).first().waitFor();
    else assert.equal(await alert(page).count(), 0, name);
    await world.reset();
  }
};

export const tests = {
  "every text gives its result as a paste": readsEveryText(paste),
  "every text gives its result as a dropped file": readsEveryText((page, text) => drop(page, Buffer.from(text))),
  "every text gives its result in the text editor": readsEveryText(async (page, text) => {
    await startEditing(page);
    await button(page, /^text$/i).click();
    await replaceText(page, text);
  }),

  "every text gives its result in the JavaScript API": async (world) => {
    const page = await world.fresh();
    await page.goto(`${world.origin}/post`);
    for (const { name, text, note, problem } of ENTRANCES) {
      const result = await page.evaluate(async ([path, text]) => {
        const { run } = await import(`${path}netsplit.js`);
        return run(text).then(({ notices }) => ({ notes: notices.filter((notice) => notice.includes("left out")) }), ({ message }) => ({ message }));
      }, [PREFIX, text]);
      if (problem) assert.ok(result.message?.includes(problem), name);
      else assert.deepEqual(result.notes?.map((said) => said.includes(note)), note ? [true] : [], `${name}: ${result.message}`);
    }
  },

  "a saved picture reopens its screen, unless its link is switched off": async (world) => {
    const page = await world.open("?lab=start&rate=20/s&seed=7");
    await afterRun(page, () => slider(page, "attempts").press("ArrowRight"));
    await share(page, "Picture");
    const png = await saved(page, "PNG");
    const numbers = await stageMetrics(page);
    assert.match(await dialog(page).getByRole("textbox", { name: "Markdown" }).inputValue(), /^\[!\[.+\]\([\w-]+\.png\)\]\(http.+attempts=2.+\)$/);
    assert.equal(await dialog(page).getByRole("combobox", { name: "Animation" }).inputValue(), "attempts");
    if (FULL) assert.equal((await saved(page, "GIF")).subarray(0, 6).toString(), "GIF89a");
    await dialog(page).getByRole("switch", { name: "Include the link", checked: true }).click();
    assert.match(await dialog(page).getByRole("textbox", { name: "Markdown" }).inputValue(), /^!\[.+\]\([\w-]+\.\w+\)$/);
    const plain = await saved(page, "SVG");

    const reader = await world.open("?lab=start&rate=10/s");
    await drop(reader, plain);
    await shows(alert(reader), /attachment: this picture holds no Netsplit link/);
    await afterRun(reader, () => drop(reader, png));
    await reader.waitForURL(/attempts=2.*seed=7/);
    await reader.locator(".because.is-better, .because.is-explained").waitFor();
    assert.deepEqual(await stageMetrics(reader), numbers);
  },

  "Mermaid leads to a prompt, and the pasted answer opens": async (world) => {
    const page = await world.open();
    const diagram = "flowchart LR\n  U[<b>Users</b>] --> A";
    await page.evaluate(() => (navigator.clipboard.writeText = async (text) => void (globalThis.copied = text)));
    await paste(page, diagram);
    await button(dialog(page), "Copy a prompt").click();
    const format = readFileSync(new URL("../../../docs/one-page.md", import.meta.url), "utf8");
    const prompt = await page.evaluate(() => globalThis.copied);
    assert.ok(prompt.includes(format) && prompt.endsWith(diagram));
    assert.deepEqual(await violations(page, "dialog[open]"), []);
    await afterRun(page, () => paste(page, `Here it is:\n\n\`\`\`yaml\n${SHOP}\`\`\`\n\nI assumed the rate.`));
    await page.waitForURL(/#s1=/);
    assert.equal(await dialog(page).count(), 0);
    assert.equal(await (await fetch(world.address("llms.txt"))).text(), format);
  },
};
