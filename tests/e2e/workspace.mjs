// Helpers for the tests of the workspace.

import { afterRun, button, settled, startEditing } from "./page.mjs";

export const SHOP = `# Checkout, as deployed.
v: 1
title: Shop
duration: 5s
workload:
  users: { loop: open, to: app, rate: 50/s }  # at peak
nodes:
  users: { kind: client }
  app:
    kind: service
    replicas: 2  # one per zone
    handlers:
      any: [{ work: 1ms }, { call: db }]
  db: { kind: store }
slos: [{ want: availability >= 99% }]
`;

export const textBox = (page) => page.getByRole("textbox", { name: "The scenario as text" });

/** The whole text, once the page has applied all changes. */
export async function text(page) {
  if (!(await page.locator("netsplit-text").count())) await button(page, /^text$/i).click();
  await textBox(page).waitFor();
  await settled(page);
  return page.locator("netsplit-text").evaluate(({ value }) => value);
}

export async function replaceText(page, content) {
  await textBox(page).press("ControlOrMeta+a");
  await textBox(page).evaluate((box, pasted) => {
    // Firefox ignores the data of a synthetic ClipboardEvent.
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", pasted);
    box.dispatchEvent(Object.assign(new Event("paste", { bubbles: true, cancelable: true }), { clipboardData }));
  }, content);
}

/** Opens the workspace with this text. */
export async function write(page, content = SHOP) {
  await startEditing(page);
  await button(page, /^text$/i).click();
  await afterRun(page, () => replaceText(page, content));
  return page;
}

export async function append(page, typed) {
  await textBox(page).press("ControlOrMeta+End");
  await page.keyboard.type(typed);
}
