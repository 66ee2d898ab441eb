// Blocks in pages that are long, have a Content Security Policy, or are printed.

import assert from "node:assert/strict";
import { firefoxCannot } from "../harness.mjs";
import { BUTTON, button } from "../page.mjs";
import { HOSTS, assign, block, inside, lab, onPost, resultOf, reveal, started } from "../post.mjs";

const [CDN, WHOLE_SITE] = Object.values(HOSTS);
const RACE = "lab: start\ncontrols: [rate]\ncompare:\n  Once: {}\n  Twice: { attempts: 2 }";
const STEPS = `lab: start
steps: # in every style of YAML
  - text: A **plain** text, # with a comment
    at: 1s
  - { at: 2s, text: "Quoted, with \\"text: }\\"" }
  - at: 3s
    says: >-
      Folded over
      two lines.
  - text: 'It''s [linked](https://example.org)'
seed: 1`;
const GAP = '<p style="margin-top:5000px">End</p>';

/**
 * The poster stays, and the policy in the error makes the block run.
 * @param {object} host
 * @param {string} allowed The end of a policy whose `default-src` has the origin of the script.
 */
function blocked(host, allowed) {
  let advised;
  const policy = (origin) => (advised ? `default-src 'none'; ${advised}` : `default-src ${origin} ${allowed}`);
  return onPost({ host, policy, body: block("lab: start") }, async (page, _, world) => {
    advised = await lab(page).locator("[role=alert] pre").innerText();
    await page.waitForFunction((image) => image.naturalWidth > 0 && image.height > 200, await lab(page).locator(".cover img").elementHandle());
    await page.reload();
    assert.deepEqual((await started(lab(page))).problems, []);
    world.complaints = world.complaints.filter((complaint) => !/Content.Security.Policy/.test(complaint));
  });
}

/** @param {string} text A block with the control `rate`. */
const releases = (text) =>
  onPost({ body: block(text, 't="12s"') + GAP }, async (page) => {
    firefoxCannot("list workers");
    const frame = inside(lab(page));
    const leave = async () => {
      await reveal(page.getByText("End"));
      while (page.workers().length > 0) await page.waitForTimeout(100);
    };
    const first = await started(lab(page));
    const moved = await resultOf(page, () => frame.locator("[data-control=rate] [type=range]").press("ArrowLeft"));
    assert.ok(page.workers().length > 0);
    await leave();
    assert.deepEqual(await started(lab(page)), moved);
    const pane = await frame.locator(".c-pane").last().elementHandle();
    const drawn = await pane.innerHTML();
    await button(frame, BUTTON.play).click();
    await page.frames()[1].waitForFunction(([element, html]) => element.innerHTML !== html, [pane, drawn]);
    assert.deepEqual(await resultOf(page, () => button(frame, BUTTON.undo).click()), first);
    await leave();
    assert.deepEqual(await resultOf(page, () => assign(lab(page), "rate", moved.controls.rate)), moved);
  });

/** @type {Record<string, (world: import("../harness.mjs").World) => Promise<void>>} */
export const tests = {
  "a policy that blocks WebAssembly gets the whole advice": blocked(CDN, ""),
  "a policy that blocks workers gets the whole advice": blocked(CDN, "'wasm-unsafe-eval' 'unsafe-inline'"),
  "a policy that blocks the site's frame gets the whole advice": blocked(WHOLE_SITE, "; frame-src 'none'"),

  "a missing src file names the addresses tried": onPost({ body: block("src: a/gone.yaml") + block("", 'src="a/gone.yaml"'), absent: /gone/ }, async (page, _, { blog }) => {
    for (const element of [lab(page), lab(page, 1)]) {
      await reveal(element);
      await element.getByText(`Tried ${blog}/post/a/gone.yaml and ${blog}/a/gone.yaml`).waitFor();
    }
  }),

  "a block far out of sight has no worker, and keeps its settings": releases("lab: start\ncontrols: [rate, global.latency]"),
  "a race far out of sight has no worker, and keeps its settings": releases(RACE),

  "print is light, has the whole race, and lists the steps": onPost(
    { body: `<div style="background:#111">${block(RACE)}${GAP}${block(STEPS)}${block("", 'lab="quorum" steps')}</div>` },
    async (page) => {
      firefoxCannot("emulate print");
      await started(lab(page));
      await inside(lab(page)).locator("[data-theme=dark] svg.p-scene").nth(1).waitFor();
      await lab(page, 2).locator("li").first().waitFor({ state: "attached" });
      await page.emulateMedia({ media: "print" });
      // As in print, no script reacts between the change of the width and the layout.
      const printed = await lab(page).locator("iframe").evaluate((frame) => {
        frame.style.width = "600px";
        const { clientWidth, clientHeight, contentDocument } = frame;
        const boxes = [...contentDocument.querySelectorAll("svg.p-scene, .c-controls")].map((part) => part.getBoundingClientRect());
        return [getComputedStyle(contentDocument.body).backgroundColor, boxes.map((box) => box.height > 30 && box.right <= clientWidth && box.bottom <= clientHeight)];
      });
      assert.deepEqual(printed, ["rgb(255, 255, 254)", [true, true, true]]);
      const texts = await lab(page, 1).getByRole("listitem").allInnerTexts();
      assert.deepEqual(texts, ["A plain text,", 'Quoted, with "text: }"', "Folded over two lines.", "It's linked (https://example.org)"]);
    },
  ),
};
