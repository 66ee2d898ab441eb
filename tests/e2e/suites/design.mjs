// A design of one's own: drawn from nothing by mouse, by keyboard and by touch.

import assert from "node:assert/strict";
import { replaceText, text } from "../workspace.mjs";
import { afterRun, button, dock, end, explore, fromHeader, metrics, selectNode, settled, shows, small, startEditing, typed } from "../page.mjs";

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };

const editor = (page) => page.locator("#editor, .design-menu, .slo-menu, .explore");
const node = (page, name) => page.locator(`[data-node="${name}"]`);
const add = (page, title) => editor(page).getByRole("button", { name: title, exact: true });
const told = (page) => editor(page).getByRole("status").and(page.locator(":not(.because)"));

/** All calls of the diagram. */
const calls = (page) =>
  page.locator("[data-call]").evaluateAll((all) => [...new Set(all.map((call) => call.dataset.call))].sort());

/** A client -> api -> two services -> cache -> database, behind a balancer. */
const WANTED = [
  "balancer->service",
  "cache->store",
  "service->service2",
  "service->service3",
  "service2->cache",
  "service3->cache",
  "users->balancer",
];

/** Draws that architecture; `press` does a button, `select` a node, `connect` a call. */
async function draw(page, { press, select, connect }) {
  for (const [title, at] of [
    ["Service", "service"],
    ["Service", "service"],
    ["Cache", "service2"],
    ["Database", "cache"],
    ["Load balancer", "users"],
  ]) {
    await select(at);
    await afterRun(page, () => press(add(page, title)));
  }
  await select("service3");
  await afterRun(page, () => connect("service3", "cache"));
  assert.deepEqual(await calls(page), WANTED);
  assert.ok(Object.values(await metrics(page)).every(Boolean), "it runs");
}

/** Begins with an empty diagram. */
async function begin(page, press) {
  await fromHeader(page, "New design", press);
  await afterRun(page, () => press(page.getByRole("button", { name: "Start with a blank diagram" })));
}

const listed = (page) => (_, to) => editor(page).getByRole("combobox", { name: "Connect to" }).selectOption(to);

export const tests = {
  "an architecture is drawn with the mouse": async (world) => {
    const page = await world.open();
    const press = (target) => target.click();
    await begin(page, press);
    const drawn = async (from, to) => {
      const [start, end] = [await node(page, from).boundingBox(), await node(page, to).boundingBox()];
      await page.mouse.move(start.x + start.width / 2, start.y + 12);
      await page.mouse.down();
      await page.mouse.move(end.x + end.width / 2, end.y + 12, { steps: 5 });
      await page.mouse.up();
    };
    const select = async (name) => {
      if (await button(page, "Show all").isVisible()) await button(page, "Show all").click();
      await node(page, name).click({ position: { x: 20, y: 12 } });
    };
    await draw(page, { press, select, connect: drawn });
    await page.reload();
    await settled(page);
    assert.deepEqual(await calls(page), WANTED, "a reload keeps it");
  },

  "an architecture is drawn by keyboard": async (world) => {
    const page = await world.open();
    const press = async (target) => {
      await target.focus();
      await page.keyboard.press("Enter");
    };
    await begin(page, press);
    await draw(page, { press, select: (name) => press(node(page, name).getByRole("button").first()), connect: listed(page) });
  },

  "an architecture is drawn by touch": async (world) => {
    const page = await world.open("", PHONE);
    const press = (target) => target.tap();
    await begin(page, press);
    // A phone's canvas pans to each new node, and Fit returns to the top.
    const select = async (name) => {
      await page.getByRole("button", { name: "Fit", exact: true }).tap();
      await node(page, name).tap({ position: { x: 20, y: 12 } });
    };
    await draw(page, { press, select, connect: listed(page) });
  },

  "a part is renamed, duplicated and removed, and undo brings it back": async (world) => {
    const page = await world.open("?lab=own-architecture");
    await startEditing(page);
    await node(page, "orders").click({ position: { x: 20, y: 12 } });
    await afterRun(page, () => dock(page).getByLabel("Name", { exact: true }).fill("Purchases"));
    await page.keyboard.press("Tab");
    await page.waitForFunction(() => document.querySelector('[data-node="orders"]').textContent.includes("Purchases"));
    await afterRun(page, () => add(page, "Duplicate").click());
    assert.equal(await node(page, "orders2").count(), 1);
    await node(page, "orders").click({ position: { x: 20, y: 12 } });
    await afterRun(page, () => add(page, "Remove").click());
    assert.match(await told(page).textContent(), /Also removed: .*network partition fault of the leader of Purchases/);
    await afterRun(page, () => page.keyboard.press("Control+z"));
    assert.equal(await node(page, "orders").count(), 1);
  },

  "a chat system with separate read and write paths is built on the canvas": async (world) => {
    const page = await world.open();
    await begin(page, (target) => target.click());
    const select = (name) => node(page, name).click({ position: { x: 20, y: 12 } });
    const deselect = () => editor(page).getByRole("group", { name: "Canvas" }).click({ position: { x: 4, y: 4 } });
    await select("service");
    await afterRun(page, () => dock(page).getByLabel("Name", { exact: true }).fill("Chat"));
    // The click that ends the edit still names the old key.
    await add(page, "Database").click();
    await node(page, "store").waitFor();
    await select("chat");
    await afterRun(page, () => add(page, "Broker").click());
    await select("broker-worker");
    await afterRun(page, () => listed(page)("broker-worker", "store"));
    for (const [call, choice] of [["chat->store", "Reads only"], ["chat->broker", "Writes only"]]) {
      await page.locator(`[data-call="${call}"]`).first().dispatchEvent("click");
      await afterRun(page, () => add(page, choice).click());
    }
    await add(page, "All settings").click();
    await page.locator(".inspector").waitFor();
    assert.ok("backlog" in (await metrics(page)));
    await page.getByText("No effect unless attempts is above 1.").first().waitFor({ state: "attached" });
    await select("users");
    await page.locator('.primary-fields [data-control="workload.users.mix.reads"]').getByText("Read ratio").waitFor();
    await selectNode(page, "chat");
    await typed(page, "nodes.chat.replicas").fill("2");
    await afterRun(page, () => page.keyboard.press("Enter"));
    await afterRun(page, () => add(page, "Add zone").click());
    await deselect();
    await button(page, "Add an SLO").click();
    await editor(page).getByRole("textbox", { name: "New SLO" }).fill("consumer_lag < soon");
    await add(page, "Add").click();
    await told(page).getByText("expected a threshold").waitFor();
    await editor(page).getByRole("textbox", { name: "New SLO" }).fill("Peak consumer lag < 100");
    await afterRun(page, () => add(page, "Add").click());
    const track = page.locator(".c-course");
    const { width, height } = await track.boundingBox();
    await track.click({ position: { x: (width * 20) / (await end(page)), y: height / 2 }, force: true });
    await afterRun(page, () => add(page, "Fail zone home/b").click());
    await afterRun(page, () => editor(page).locator('[data-zone="home/a"] rect').first().click());
    const source = await text(page);
    assert.match(source, /zone:home\/a/);
    for (const part of [/read: \[.*call: store/, /write: \[.*publish: broker/, /slos:/, /Peak consumer lag < 100/, /at: 20s/, /duration: 10s/, /zone:home\/b/]) assert.match(source, part);
    assert.doesNotMatch(source, /users->service/);
  },

  "a node spreads over zones": async (world) => {
    const page = await world.open();
    await startEditing(page);
    await selectNode(page, "app");
    await afterRun(page, () => add(page, "Add zone").click());
    assert.match(await node(page, "app").textContent(), /home\/b/);
    await editor(page).getByLabel("Name of the new zone, written as region/zone").fill("eu/a");
    await afterRun(page, () => page.keyboard.press("Enter"));
    assert.equal(await add(page, "eu/a").getAttribute("aria-pressed"), "true");
    await afterRun(page, () => add(page, "home/a").click());
    assert.doesNotMatch(await node(page, "app").textContent(), /home\/a/);
  },

  "a tidy layout forgets the places of the author": async (world) => {
    const page = await world.open("?lab=sharding");
    await startEditing(page);
    await explore(page, "Settings");
    const before = await metrics(page);
    await afterRun(page, () => add(page, "Tidy layout").click());
    assert.equal(await add(page, "Tidy layout").count(), 0);
    assert.deepEqual(await metrics(page), before, "the run is the same");
  },

  "what cannot be is said": async (world) => {
    const page = await world.open();
    await startEditing(page);
    await node(page, "db").click({ position: { x: 20, y: 12 } });
    await editor(page).getByRole("combobox", { name: "Connect to" }).selectOption("app");
    await shows(told(page), /Database cannot call other nodes/);
  },

  "the text and the diagram are one": async (world) => {
    const page = await world.open();
    await startEditing(page);
    await add(page, "Text").click();
    const scenario = small();
    scenario.nodes.db.colour = "red";
    await replaceText(page, JSON.stringify(scenario, null, 2));
    const line = JSON.stringify(scenario, null, 2).split("\n").findIndex((line) => line.includes("colour")) + 1;
    await shows(told(page), new RegExp(`Line ${line}: nodes.db.colour`));
    delete scenario.nodes.db.colour;
    scenario.nodes.db.label = "Ledger";
    await afterRun(page, () => replaceText(page, JSON.stringify(scenario)));
    assert.match(await node(page, "db").textContent(), /Ledger/);
  },

  "a parameter becomes a control": async (world) => {
    const page = await world.open();
    await startEditing(page);
    await selectNode(page, "app");
    await page.getByRole("button", { name: "Show Queue as a control" }).click();
    const control = page.locator(".controls [data-control=queue]");
    await control.waitFor();
    assert.match(await control.textContent(), /queue/i);
    // Its words and its range are the author's.
    const own = page.locator("[data-setting=queue] > details");
    await own.getByText("Range and label").click();
    const [, place] = (await own.locator("[data-control]").first().getAttribute("data-control")).split(".");
    const type = (name, text) => typed(page, `controls.${place}.${name}`).fill(text);
    await type("label", "Places to wait");
    await page.keyboard.press("Enter");
    await control.getByText("Places to wait").waitFor();
    await type("step", "nothing");
    await page.keyboard.press("Enter");
    await page.getByRole("alert").getByText(`controls.${place}.step: expected`).waitFor();
  },
};
