// The page that judges histories from elsewhere, in the reader's browser.

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { violations } from "../page.mjs";

async function opened(world, example = "", options = {}) {
  const page = await world.fresh(options);
  await page.goto(world.address(`check/${example}`));
  if (example) await answered(page);
  return page;
}

const answered = (page) => page.waitForFunction(() => ["ready", "refused"].includes(document.documentElement.dataset.state));
const verdict = (page) => page.locator("#verdict").innerText();

/** Hands a file to the page as a person chooses one. */
async function choose(page, name, text) {
  await page.locator("#file").setInputFiles({ name, mimeType: "", buffer: Buffer.from(text) });
  await answered(page);
}

/** A history of operations that follow one another, each `[process, function, asked, told]`. */
const edn = (operations) =>
  operations
    .map(
      ([process, f, asked, told = asked]) =>
        `{:process ${process}, :type :invoke, :f :${f}, :value ${asked}}\n{:process ${process}, :type :ok, :f :${f}, :value ${told}}\n`,
    )
    .join("");

const FINE = edn([
  [0, "write", 1],
  [1, "read", "nil", 1],
]);

/** Many operations on one register, the last of which reads what was overwritten. */
function long(count) {
  const operations = [];
  for (let value = 1; value <= count; value += 1) operations.push([value % 5, "write", value], [(value + 1) % 5, "read", "nil", value]);
  return edn([...operations, [1, "read", "nil", count - 1]]);
}

/** Transactions that append to lists, two of which each read what the other changes. */
function transactions(count) {
  const steps = [];
  for (let place = 0; place < count; place += 1) steps.push([place % 10, "txn", `[[:append ${place >> 4} ${place}]]`]);
  steps.push([0, "txn", "[[:r x nil] [:append y 1]]", "[[:r x []] [:append y 1]]"]);
  steps.push([1, "txn", "[[:r y nil] [:append x 2]]", "[[:r y []] [:append x 2]]"]);
  return edn([...steps, [2, "txn", "[[:r x nil] [:r y nil]]", "[[:r x [2]] [:r y [1]]]"]]);
}

async function accessible(world) {
  for (const colorScheme of ["light", "dark"]) {
    for (const viewport of [{ width: 1440, height: 900 }, { width: 390, height: 844 }]) {
      const page = await opened(world, "#write-skew", { colorScheme, viewport });
      await page.locator("#picture svg").waitFor();
      for (const summary of await page.locator("summary").all()) await summary.click();
      assert.deepEqual(await violations(page), [], `${colorScheme}, ${viewport.width}`);
      const wide = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
      assert.ok(wide <= 0, `${viewport.width}: the page is ${wide} pixels too wide`);
      await world.reset();
    }
  }
}

export const tests = {
  "axe finds nothing on the page of histories, and it fits on a phone": accessible,

  "a stale read is told, drawn, and has its command": async (world) => {
    const page = await opened(world);
    await page.getByRole("link", { name: "stale read" }).click();
    await answered(page);
    assert.equal(await verdict(page), "Not linearizable");
    assert.match(await page.locator("#says").innerText(), /^The read by client 2 at .* returned value 1, but/);
    const proof = page.locator("#picture .is-proof");
    await proof.first().waitFor();
    assert.deepEqual(await proof.locator("text").allTextContents(), ["write 1", "write 2", "read \u2192 1"]);
    assert.ok((await page.locator("#picture .is-aside").count()) > 0, "others step back");
    assert.equal(await page.locator("#command").innerText(), "netsplit check stale-read.edn --model register");
    await page.getByRole("button", { name: "Copy" }).click();
    await page.getByRole("button", { name: "Copied" }).waitFor();
  },

  "every example has the answer that its name promises": async (world) => {
    const page = await opened(world);
    const verdicts = {
      "write skew": "Not serializable",
      "read skew": "Bank invariants violated",
      "lost element": "Elements were lost, or read without being added",
      "valid history": "Linearizable",
    };
    for (const [name, expected] of Object.entries(verdicts)) {
      await page.getByRole("link", { name }).click();
      await page.locator("#verdict").getByText(expected, { exact: true }).waitFor();
      await page.locator("#picture svg").waitFor();
    }
  },

  "a circle of transactions has an arrow and a sentence for each dependency": async (world) => {
    const page = await opened(world, "#write-skew");
    await page.locator("#picture svg").waitFor();
    assert.match(await page.locator("#says").innerText(), /^Write skew \(G2-item\): these transactions form a forbidden dependency cycle/);
    assert.equal(await page.locator("#circle li").count(), 2);
    assert.equal(await page.locator("#picture .p-failed").count(), 2);
    await page.getByLabel("Consistency level").selectOption("snapshot-isolation");
    await page.locator("#verdict").getByText("Snapshot isolation").waitFor();
    assert.match(await page.locator("#command").innerText(), /--consistency snapshot-isolation$/);
  },

  "a history is dropped, pasted, or comes compressed": async (world) => {
    const page = await opened(world);
    await page.evaluate((text) => {
      const data = new DataTransfer();
      data.items.add(new File([text], "my history.edn"));
      document.body.dispatchEvent(new DragEvent("drop", { dataTransfer: data, bubbles: true, cancelable: true }));
    }, FINE);
    await answered(page);
    assert.equal(await verdict(page), "Linearizable");
    assert.equal(await page.locator("#command").innerText(), "netsplit check 'my history.edn' --model register");
    await page.getByText("Or paste it").click();
    await page.getByLabel("History as text").fill(FINE.replace(":value 1}\n{:process 1", ":value 2}\n{:process 1"));
    await page.getByRole("button", { name: "Check this text" }).click();
    await page.getByRole("alert").getByText("history.edn: line 2: expected value 1 in the completion of a write, as invoked on line 1, found 2").waitFor();
    await choose(page, "history.edn.gz", gzipSync(FINE));
    assert.equal(await verdict(page), "Linearizable");
  },

  "what is no history is refused with its line and what is allowed": async (world) => {
    const page = await opened(world);
    const refused = {
      "": /expected JSON objects, .*, found an empty history/,
      "Dear all,\nhello": /line 1: expected JSON objects, .*, found "Dear all,"/,
      "PK\u0003\u0004": /expected UTF-8 or UTF-16 text at line 1, column 1, found a ZIP archive/,
      "{:process 0, :type :invoke, :f :fly, :value 1}": /line 1: expected read, .*, found f :fly/,
    };
    for (const [text, sentence] of Object.entries(refused)) {
      await choose(page, "file", text);
      assert.match(await page.getByRole("alert").innerText(), sentence);
      assert.equal(await page.locator("#result").isVisible(), false);
    }
    await choose(page, "history.edn", FINE);
    await page.getByLabel("Model").selectOption("bank");
    await page.getByRole("alert").getByText("line 1: expected read or transfer, found operation write").waitFor();
  },

  "ten thousand operations and a hundred thousand transactions are judged while the page answers": async (world) => {
    const page = await opened(world);
    await choose(page, "long.edn", long(5000));
    assert.equal(await verdict(page), "Not linearizable");
    assert.match(await page.locator("#note").innerText(), /^Operations that prove the violation are highlighted; the nearest 7 of 9,?998 other operations are dimmed/);
    await page.locator("#file").setInputFiles({ name: "many.edn", mimeType: "", buffer: Buffer.from(transactions(100_000)) });
    await page.locator("#status").getByText(/many.edn|Checking/).waitFor();
    const slowest = await page.evaluate(async () => {
      let worst = 0;
      for (let turn = 0, before = performance.now(); turn < 10; turn += 1) {
        await new Promise((done) => setTimeout(done, 50));
        worst = Math.max(worst, performance.now() - before - 50);
        before = performance.now();
      }
      return worst;
    });
    assert.ok(slowest < 1000, `the page stood still for ${slowest} ms`);
    await page.locator("#verdict").getByText("Not serializable").waitFor({ timeout: 60_000 });
    assert.match(await page.locator("#counts").innerText(), /^100,003 operations, 10 processes/);
  },

  "a question can be cancelled, and another one asked": async (world) => {
    const page = await opened(world);
    // The driver decodes the file in the page, which takes long for one of this size.
    const file = { name: "many.edn", mimeType: "", buffer: Buffer.from(transactions(200_000)) };
    await page.locator("#file").setInputFiles(file, { timeout: 120_000 });
    await page.getByRole("button", { name: "Cancel" }).click();
    await page.getByRole("alert").getByText("many.edn: cancelled").waitFor();
    await choose(page, "history.edn", FINE);
    assert.equal(await verdict(page), "Linearizable");
  },

  "it works by keyboard alone": async (world) => {
    const page = await opened(world);
    await page.getByRole("link", { name: "stale read" }).focus();
    await page.keyboard.press("Enter");
    await answered(page);
    await page.getByLabel("Model").focus();
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("ArrowDown");
    await page.locator("#command").getByText("--model cas-register").waitFor();
  },

  "the list of labs leads to the page of histories": async (world) => {
    const page = await world.open();
    await page.getByRole("button", { name: "Labs" }).click();
    await page.getByRole("link", { name: "check a Jepsen history" }).click();
    await page.getByRole("heading", { name: "Check a history" }).waitFor();
  },
};
