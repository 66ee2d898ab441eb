// The canvas, the inspector and the text of the workspace.

import assert from "node:assert/strict";
import { afterRun, alert, editing, explore, inspector, metrics, node, rendered, settled, shared, slider, startEditing, typed, violations } from "../page.mjs";
import { SHOP, append, replaceText, text, textBox, write } from "../workspace.mjs";

/** A node's box. The canvas learns its size at the end of a frame, and then renders again. */
async function box(page, name) {
  await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve))));
  await rendered(page);
  return node(page, name).locator(".f-target").boundingBox();
}

const centre = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });
const near = (found, expected) => assert.ok(Math.abs(found - expected) < 2, `expected ${expected}, found ${found}`);
const isInView = (locator) =>
  locator.first().evaluate((own) => {
    const { x, y, width, height } = own.getBoundingClientRect();
    return own.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  });

async function dragBy(page, { x, y }, dx, dy) {
  await page.mouse.move(x + 14, y + 10);
  await page.mouse.down();
  await page.mouse.move(x + 14 + dx, y + 10 + dy, { steps: 3 });
  await page.mouse.up();
}

async function enter(page, name, value) {
  await typed(page, name).fill(value);
  await afterRun(page, () => page.keyboard.press("Enter"));
}

export const tests = {
  "the fourth slider follows the text while it is typed": async (world) => {
    const design = (attempts) => `v: 1
duration: 20s
nodes: { users: { kind: client }, app: { kind: service, replicas: 2 } }
workload: { users: { loop: open, to: app, rate: 50/s } }
faults: [{ name: outage, fault: crash, target: app/1, at: 5s, duration: 5s }]
calls: { users->app: { retry: { attempts: ${attempts} } } }
`;
    const page = await write(await world.open("?lab=start&t=12s"), design(1));
    const attempts = page.locator('.c-controls [data-control^="calls.users->app."]');
    await attempts.locator('input[type=range][aria-valuetext^="1"]').waitFor();
    await afterRun(page, () => replaceText(page, design(3)));
    await attempts.locator('input[type=range][aria-valuetext^="3"]').waitFor();
    assert.equal(await page.locator('[data-control^="faults.crash."]').count(), 0);
  },

  "a dragged node takes the column of its drop, in the link too, and changes no result": async (world) => {
    const page = await world.open();
    await startEditing(page);
    const [results, app, before] = [await metrics(page), await box(page, "app"), await box(page, "db")];
    await dragBy(page, app, 20, 0);
    // The outline of the selection adds to the box, but leaves its centre.
    for (const axis of ["x", "y"]) near(centre(await box(page, "app"))[axis], centre(app)[axis]);
    await afterRun(page, () => dragBy(page, app, centre(before).x - centre(app).x, before.y + before.height + 30 - app.y));
    const linked = await world.open(await shared(page));
    for (const view of [page, linked]) {
      const [lower, upper] = [await box(view, "app"), await box(view, "db")];
      near(lower.x, upper.x);
      assert.ok(upper.y + upper.height < lower.y);
      assert.deepEqual(await metrics(view), results);
    }
    const db = await box(page, "db");
    await dragBy(page, await page.locator(".viewport").boundingBox(), 50, 0);
    near((await box(page, "db")).x, db.x + 50);
  },

  "the keyboard pans, zooms, fits, moves and renames": async (world) => {
    const page = await editing(world, 3);
    const [canvas, fitted] = [page.getByRole("group", { name: "Canvas" }), await box(page, "s0")];
    await canvas.press("ArrowRight");
    near((await box(page, "s0")).x, fitted.x - 60);
    await canvas.press("+");
    near((await box(page, "s0")).width, fitted.width * 1.25);
    await canvas.press("0");
    assert.deepEqual(await box(page, "s0"), fitted);
    await afterRun(page, () => node(page, "s0").getByRole("button").press("Shift+ArrowLeft"));
    near((await box(page, "s0")).x, (await box(page, "users")).x);
    await page.keyboard.press("F2");
    await page.keyboard.type("<b>Cart\n");
    await node(page, "s0").filter({ hasText: "<b>Cart" }).waitFor();
  },

  "fingers move a node and pinch, with the sliders and SLOs in view": async (world) => {
    const page = await world.open("", { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true });
    await startEditing(page, (target) => target.tap());
    await page.getByRole("group", { name: "Canvas" }).locator('[data-node="app"]').first().waitFor();
    await settled(page);
    const [session, before] = [await page.context().newCDPSession(page), await box(page, "app")];
    const touch = async (...frames) => {
      for (const [index, points] of [...frames, []].entries()) {
        const type = index === 0 ? "touchStart" : points.length ? "touchMove" : "touchEnd";
        await session.send("Input.dispatchTouchEvent", { type, touchPoints: points.map(([x, y], id) => ({ id, x, y: Math.round(y) })) });
      }
    };
    const [x, y] = [before.x + 20, before.y + 10];
    await afterRun(page, () => touch([[x, y]], [[x, y + 20]], [[x, y + 600]]));
    const moved = await box(page, "app");
    assert.ok(moved.y > (await box(page, "db")).y);
    await touch([[20, y], [100, y]], [[20, y], [180, y]]);
    near((await box(page, "app")).width, 2 * moved.width);
    assert.ok((await isInView(slider(page, "global.loss"))) && (await isInView(page.locator(".c-checks summary"))));
  },

  "thirty nodes are readable at 1280x720": async (world) => {
    const page = await editing(world, 30);
    await node(page, "s0").waitFor();
    const sizes = await page.locator(".viewport text").evaluateAll((all) => all.map((one) => parseFloat(getComputedStyle(one).fontSize) * one.getScreenCTM().a));
    assert.ok(sizes.length >= 30 && Math.min(...sizes) >= 11, `${Math.min(...sizes)} px`);
  },

  "a slider or a field changes only its own value in the text": async (world) => {
    const page = await write(await world.open());
    await page.keyboard.press("Tab");
    assert.equal(await text(page), SHOP);
    await node(page, "app").click({ position: { x: 14, y: 10 } });
    await afterRun(page, () => slider(page, "nodes.app.replicas").press("ArrowRight"));
    assert.deepEqual((await inspector(page).locator(".label").allTextContents()).slice(0, 3), ["Replicas", "Service time", "Timeout (users → app)"]);
    await afterRun(page, () => page.getByLabel("Title", { exact: true }).fill("Store"));
    const expected = SHOP.replace("replicas: 2", "replicas: 3").replace("Shop", "Store");
    assert.equal(await text(page), expected);
    for (const percent of ["0.5", "5"]) {
      await enter(page, "global.loss", percent);
      assert.equal(await typed(page, "global.loss").inputValue(), `${percent}%`);
      assert.match(await text(page), new RegExp(`loss: "?${percent}%`));
    }
    await enter(page, "global.loss", "0");
    assert.equal(await text(page), expected);
  },

  "an error is marked at its line, and no result is green": async (world) => {
    const page = await write(await world.open());
    await explore(page, "Metrics");
    await page.locator(".verdict.ok").first().waitFor();
    const invalid = SHOP.replace("replicas", "replcas");
    await replaceText(page, invalid);
    assert.ok(await isInView(page.getByText(/^Line 11: .*replcas.*replicas/)));
    assert.match((await page.locator(".cm-lintRange-error").allTextContents()).join(""), /^replcas/);
    assert.equal(await page.locator(".verdict.ok, .c-passed").count(), 0);
    await slider(page, "global.loss").press("ArrowRight");
    await alert(page).getByText("the text has an error").waitFor();
    assert.equal(await text(page), invalid);
    await replaceText(page, SHOP);
    await page.locator(".verdict.ok").first().waitFor();
    assert.deepEqual(await violations(page), []);
  },

  "keys and values are completed and explained": async (world) => {
    const page = await write(await world.open());
    // On a busy machine, highlighting comes late. Until then, only the whole line contains the word, and its centre has no help.
    await textBox(page).getByText("replicas", { exact: true }).hover();
    await page.locator(".cm-help").getByText(/replicas|instances/i).waitFor();
    for (const [start, prefix, option, completed] of [
      ["v: 1\nnodes:\n  app:\n    kind: service\n    ", "concu", "concurrency", "concurrency: "],
      ["v: 1\nnodes:\n  app: { kind: ", "serv", "service", "service"],
      ['// Mine\n{ "v": 1, ', '"dura', "duration", '"duration": '],
    ]) {
      await replaceText(page, start);
      await append(page, prefix);
      await settled(page);
      await page.getByRole("option", { name: option }).first().click();
      assert.equal(await text(page), start + completed);
    }
  },
};
