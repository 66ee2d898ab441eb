// Looking changes nothing: trials are not saved, a reader's settings and place stay, and no control is out of reach.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { firefoxCannot } from "../harness.mjs";
import { afterRun, alert, analyse, button, cells, dialog, dock, fromHeader, goToTry, openGallery, settled, showFigure, shows, slider, startEditing, violations } from "../page.mjs";
import { SHOP, replaceText, text, write } from "../workspace.mjs";

/** @import { Locator, Page } from "playwright-core" */
/** @import { World } from "../harness.mjs" */

const INCIDENTS = `${SHOP}story: { claim: Our shop. }
faults:
  - { fault: crash, target: app/1, at: 1s, duration: 2s }  # last March
  - { fault: pause, target: db, at: 4s, duration: 100ms }
`;

/** Two SLOs that fail for unrelated reasons. The second cannot be met. */
const TWO_FAILURES = `v: 1
duration: 9s
nodes:
  users: { kind: client }
  staff: { kind: client }
  app: { kind: service, label: Shop, replicas: 2, handlers: { any: [{ work: 2ms }] } }
  bank: { kind: service, label: Bank, external: true, handlers: { any: [{ work: 400ms }] } }
workload:
  users: { loop: open, to: app, rate: 40/s }
  staff: { loop: open, to: bank, rate: 5/s }
faults: [{ fault: crash, target: app/1, at: 3s, duration: 3s }]
slos: [availability >= 99%, p99 <= 100ms]
`;

/** @type {(page: Page, content: string) => Promise<void>} */
const paste = (page, content) => page.evaluate((pasted) => {
  const clipboardData = new DataTransfer();
  clipboardData.setData("text/plain", pasted);
  document.body.dispatchEvent(Object.assign(new Event("paste", { bubbles: true }), { clipboardData }));
}, content);

/** The texts and scenarios of all stored versions. @param {Page} page */
async function stored(page) {
  await settled(page);
  await page.locator("netsplit-autosave[data-state=saved]").waitFor({ state: "attached" });
  return page.evaluate(async () => {
    /** @type {(request: IDBRequest) => Promise<any>} */
    const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const database = await done(indexedDB.open("netsplit-designs"));
    const versions = await done(database.transaction("versions").objectStore("versions").getAll());
    return versions.map((/** @type {Record<string, string>} */ { text, scenario }) => `${text}${scenario}`);
  });
}

/** The names of the controls that are clipped, covered or outside the window. @param {Locator} within */
const outOfReach = (within) => within.evaluate((root) => {
  const isReachable = (/** @type {Element} */ control) => {
    const { left, right, top, bottom } = control.getBoundingClientRect();
    return [top + 2, bottom - 2].every((y) => root.contains(document.elementFromPoint((left + right) / 2, y)));
  };
  const controls = [...root.querySelectorAll("button, select, summary, input")].filter((control) => control.checkVisibility());
  return controls.filter((control) => !isReachable(control)).map((control) => control.ariaLabel ?? control.textContent);
});

/** @type {Record<string, (world: World) => Promise<void>>} */
export const tests = {
  "a design that another is pasted over stays in My designs, and a file gives its name": async (world) => {
    const page = await write(await world.open());
    await stored(page);
    await afterRun(page, () => replaceText(page, `title: Bank\n${TWO_FAILURES}`));
    await stored(page);
    await afterRun(page, () => page.evaluate((content) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([content], "back-office.yaml"));
      document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
    }, TWO_FAILURES));
    await stored(page);
    await fromHeader(page, "My designs");
    await shows(dialog(page), "back-office");
    assert.deepEqual(await dialog(page).locator(".designs .do").allTextContents(), ["back-office", "Bank", "Shop"]);
    await afterRun(page, () => dialog(page).getByRole("button", { name: "Shop", exact: true }).click());
    assert.equal(await text(page), SHOP);
  },

  "a slow double click on Do it for me stays at the answer, whose step is then marked as done": async (world) => {
    firefoxCannot("count clicks");
    const page = await world.open("?lab=start&intro=0");
    await button(page, "Next").click();
    await button(page, "Do it for me").hover();
    await afterRun(page, () => page.mouse.down().then(() => page.mouse.up()));
    await button(page, "Next").hover();
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
    await settled(page);
    assert.equal(await page.locator(".step").getAttribute("data-step"), "1");
    assert.equal(await page.locator("[data-try] .completed").count(), 1);
  },

  "an experiment and a test slider are not saved, and Apply is": async (world) => {
    const page = await write(await world.open(), INCIDENTS);
    await button(page, "Done").click();
    const before = await stored(page);
    await analyse(page, "What breaks it?");
    await afterRun(page, () => cells(page, "db:crash").click());
    await shows(page.locator(".saved"), "Testing");
    assert.deepEqual(await stored(page), before);
    await page.reload();
    await shows(page.locator(".saved"), "Saved");
    await button(page, "Find a fix").click();
    await button(page, /^Apply/).waitFor();
    await afterRun(page, () => page.locator(".c-controls").getByRole("slider").first().press("End"));
    assert.deepEqual(await stored(page), before);
    await button(page, /^Apply/).click();
    await page.locator(".c-design").first().waitFor({ state: "detached" });
    await startEditing(page);
    const applied = await text(page);
    assert.ok(applied.includes("duration: 2s }  # last March") && applied.includes("Our shop.") && applied !== INCIDENTS, applied);
  },

  "My designs asks the browser to keep them, and offers a download if it refuses": async (world) => {
    firefoxCannot("read downloads");
    const page = await world.open();
    await page.evaluate(() => {
      navigator.storage.persist = async () => !Reflect.set(self, "wasAsked", true);
    });
    await stored(await write(page));
    assert.equal(await page.evaluate(() => "wasAsked" in self), false);
    await fromHeader(page, "My designs");
    await shows(dialog(page), "refused to keep your designs");
    assert.deepEqual(await violations(page, "dialog"), []);
    const [file] = await Promise.all([page.waitForEvent("download"), button(page, "Download all").click()]);
    assert.equal(readFileSync(await file.path(), "utf8"), SHOP);
  },

  "the home page's crash adds to a moved slider, and Reset returns to its start": async (world) => {
    const page = await world.fresh();
    await page.goto(world.address());
    await page.locator(".is-goal").first().waitFor();
    await settled(page);
    const start = await slider(page, "latency").inputValue();
    await afterRun(page, () => slider(page, "latency").press("End"));
    const moved = await slider(page, "latency").inputValue();
    await afterRun(page, () => page.locator('[data-part="app/2"]').first().click());
    assert.equal(await slider(page, "latency").inputValue(), moved);
    await afterRun(page, () => button(page, /^Reset$/).click());
    await page.locator(".is-goal").first().waitFor();
    assert.equal(await slider(page, "latency").inputValue(), start);
  },

  "a lab remembers the reader's place, and its last step alone does not complete it": async (world) => {
    const page = await world.open("?lab=start");
    await goToTry(page, 2);
    await page.goto(world.address("?lab=start"));
    await button(page, "Continue at step 3").click();
    await page.locator('.step[data-step="3"] [data-go=do]').waitFor();
    await page.goto(world.address("?lab=quorum"));
    await settled(page);
    await openGallery(page);
    assert.equal(await dialog(page).getByRole("img", { name: "completed" }).count(), 0);
    await dialog(page).locator('.cards a[href="?lab=start"]').click();
    await page.locator('.step[data-step="3"]').waitFor();
  },

  "a dock shows all of its controls on a small laptop, and a crash is as long on the stage as in the editor": async (world) => {
    for (const height of [800, 650]) {
      const page = await world.open("", { viewport: { width: 1280, height } });
      await afterRun(page, () => paste(page, SHOP));
      await showFigure(page);
      const durations = [];
      for (const isEditing of [false, true]) {
        if (isEditing) await startEditing(page);
        await page.locator(isEditing ? "[data-node=app] [role=button]" : '[data-part="app/1"]').first().press("Enter");
        const open = isEditing ? dock(page) : page.locator("dialog.fault-menu[open]");
        await open.getByText("More faults").click();
        await open.getByRole("button", { name: "Restart", exact: true }).waitFor();
        assert.deepEqual(await outOfReach(open), [], `${height} px`);
        durations.push(await open.getByLabel("Duration of the new fault").inputValue());
        await page.keyboard.press("Escape");
      }
      assert.deepEqual(durations, ["for 1.7 s", "for 1.7 s"]);
    }
  },

  "a paste replaces the error of the one before": async (world) => {
    const page = await world.open();
    for (const kind of ["sevrice", "datbase"]) {
      await paste(page, SHOP.replace("kind: store", `kind: ${kind}`));
      await shows(alert(page), kind);
    }
    assert.doesNotMatch(await alert(page).innerText(), /sevrice/);
  },

  "Find a fix is about the selected tile": async (world) => {
    const page = await world.open();
    await afterRun(page, () => paste(page, TWO_FAILURES));
    await page.locator('main [data-metric="p99"]').click();
    await settled(page);
    await button(page, "Find a fix").click();
    await shows(dialog(page).locator(".diagnosis h3"), /^Failed: p99 <= 100ms$/);
    await page.keyboard.press("Escape");
    await page.locator('main [data-metric="availability"]').click();
    await settled(page);
    await button(page, "Find a fix").click();
    await button(page, "Apply the fix").waitFor();
  },
};
