// Files from elsewhere: scenarios in YAML, product configuration and measured latencies.

import assert from "node:assert/strict";
import { PREFIX } from "../harness.mjs";
import { afterRun, alert, button, dialog, inspector, share, small, startEditing, typed, violations } from "../page.mjs";
import { replaceText } from "../workspace.mjs";

/** The scenario of `small()`. */
const YAML = `# A small system.
v: 1
duration: 2s
cool_down: 100ms
nodes:
  users: { kind: client }
  app:
    kind: service
    handlers:
      any: [{ work: 1ms }, { call: db }]
  db: { kind: store }
network: {}
workload:
  users: { loop: open, to: app, rate: 50/s }
`;

const LABELLED = YAML.replace("kind: store", "kind: store, label: Ledger");
const INVALID = YAML.replace("to: app", "to: nowhere");

/** @param {string} text */
const utf16 = (text) => Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le");

/**
 * @param {string} name
 * @param {string | Buffer} content
 */
const file = (name, content) => ({ name, mimeType: "", buffer: Buffer.from(content) });

/**
 * @param {import("playwright").Page} page
 * @param {string | Buffer} content
 */
async function openFile(page, content) {
  await share(page, "File");
  await dialog(page).locator('input[type="file"]').setInputFiles(file("mine.yaml", content));
}

/** @param {import("playwright").Page} page */
const showsLedger = (page) => page.locator("#app svg.p-scene").first().filter({ hasText: "Ledger" }).waitFor();

/** Opens the latency import of the store's read time. */
async function latencyForm(world) {
  const page = await world.open("?lab=start&select=db");
  const form = inspector(page).locator('details:has(> [path="nodes.db.read"])');
  await form.getByText("Import measured latencies").click();
  await form.getByLabel("Latencies to import").waitFor();
  return { page, form };
}

export const tests = {
  "a scenario file may be YAML, UTF-16 or JSON with comments": async (world) => {
    const commented = `// A comment.\n${JSON.stringify(small()).replace('"store"', '"store", "label": "Ledger",')}`;
    for (const content of [LABELLED, utf16(LABELLED), commented, utf16(commented)]) {
      const page = await world.open();
      await openFile(page, content);
      await showsLedger(page);
      await world.reset();
    }
  },

  "an error in a YAML file has its line and column": async (world) => {
    const page = await world.open();
    await openFile(page, INVALID);
    await alert(page).getByText(/mine\.yaml: workload\.users\.to: .*\(line 14, column 24\)/).waitFor();
  },

  "a scenario that is pasted on the page opens": async (world) => {
    const page = await world.open();
    await page.evaluate((text) => {
      // Firefox ignores the data of a synthetic ClipboardEvent.
      const clipboardData = new DataTransfer();
      clipboardData.setData("text/plain", text);
      document.body.dispatchEvent(Object.assign(new Event("paste", { bubbles: true }), { clipboardData }));
    }, LABELLED);
    await showsLedger(page);
  },

  "the text editor accepts YAML": async (world) => {
    const page = await world.open();
    await startEditing(page);
    await button(page, /^text$/i).click();
    await replaceText(page, INVALID);
    await page.getByText("Line 14: workload.users.to").waitFor();
    await replaceText(page, LABELLED);
    await showsLedger(page);
  },

  "the JavaScript API runs YAML as it runs JSON": async (world) => {
    const page = await world.fresh();
    await page.goto(`${world.origin}/post`);
    const scenarios = [small(), YAML, `// A comment.\n${JSON.stringify(small())}`, INVALID, "v: 1\nv: 1"];
    const [plain, yaml, commented, invalid, duplicate] = await page.evaluate(
      async ([path, all]) => {
        const { run } = await import(`${path}netsplit.js`);
        return Promise.all(all.map((one) => run(one).then(({ digest }) => digest, String)));
      },
      [PREFIX, scenarios],
    );
    assert.doesNotMatch(plain, /Error/);
    assert.deepEqual([yaml, commented], [plain, plain]);
    assert.match(invalid, /^ScenarioError: workload\.users\.to: .*\(line 14, column 24\)/);
    assert.match(duplicate, /^ScenarioError: duplicate key `v` at line 2, column 1/);
  },

  "the product of a file is detected, and its methods are offered": async (world) => {
    const page = await world.open("?lab=start&select=lb->app");
    await page.getByText("Export or import configuration").click();
    const method = (name, timeout) => ({ name: [{ service: "shop.Cart", method: name }], timeout });
    const config = JSON.stringify({ methodConfig: [method("Get", "2s"), method("Put", "7s")] });
    await page.getByLabel("Configuration file").setInputFiles(file("service.json", utf16(config)));
    const methods = inspector(page).getByRole("combobox", { name: "Method" });
    await methods.waitFor();
    assert.deepEqual(await violations(page), []);
    await afterRun(page, () => methods.selectOption({ index: 2 }));
    await inspector(page).getByText("Read gRPC configuration.").waitFor();
    assert.match(await inspector(page).locator(".configuration [role=status]").innerText(), /= 7s/);
  },

  "pasted percentiles become the distribution of a parameter": async (world) => {
    const { page, form } = await latencyForm(world);
    await form.getByLabel("Latencies to import").fill("p50=2ms p90=4ms p99=9ms");
    await afterRun(page, () => form.getByRole("button", { name: "Apply to this parameter" }).click());
    assert.match(await typed(page, "nodes.db.read").inputValue(), /^quantiles\(.*50%: 2ms, 90%: 4ms, 99%: 9ms/);
    assert.deepEqual(await violations(page), []);
  },

  "the columns of an ambiguous table are offered as text, and the unit can be chosen": async (world) => {
    const { page, form } = await latencyForm(world);
    await form.getByLabel("Latencies file").setInputFiles(file("times.csv", "alpha,<img src=x>\n1,300\n2,400\n3,500\n"));
    const columns = form.getByRole("combobox", { name: "Column" });
    await columns.waitFor();
    await form.getByRole("combobox", { name: "Unit" }).selectOption("us");
    await afterRun(page, () => columns.selectOption("<img src=x>"));
    assert.match(await typed(page, "nodes.db.read").inputValue(), /50%: 400(us|µs)/);
    assert.match(await form.getByRole("status").innerText(), /<img src=x>/);
    assert.equal(await form.locator("img").count(), 0);
  },
};
