// The formats of the Share dialog.

import { button, dialog, share } from "./page.mjs";

/** @typedef {import("playwright-core").Page} Page */

/** The tab and the label of each format. */
const FORMATS = {
  link: ["Link", "Link"],
  markdown: ["Link", "Markdown link"],
  block: ["Embed", "Markdown block"],
  element: ["Embed", "Web component"],
  iframe: ["Embed", "iframe"],
};

/** @param {Page} page */
export async function closeShare(page) {
  await button(dialog(page), "Close").click();
  await page.locator(".share").waitFor({ state: "detached" });
}

/**
 * The text of the screen in one format.
 * @param {Page} page
 * @param {keyof typeof FORMATS} format
 */
export async function shareAs(page, format) {
  const [tab, label] = FORMATS[format];
  await share(page, tab);
  await dialog(page).getByRole("combobox", { name: "Format" }).selectOption(label);
  const text = await dialog(page).getByRole("textbox", { name: label, exact: true }).inputValue();
  await closeShare(page);
  return text;
}

/**
 * The text of the screen's HTML file.
 * @param {Page} page
 * @returns {Promise<string>}
 */
export async function shareAsFile(page) {
  await share(page, "File");
  // The driver of Firefox does not report downloads.
  await page.evaluate(() => {
    const { createObjectURL } = URL;
    URL.createObjectURL = (blob) => createObjectURL((self.saved = blob));
    HTMLAnchorElement.prototype.click = () => {};
  });
  await button(page, "Download as HTML").click();
  const html = await (await page.waitForFunction(() => self.saved)).evaluate((blob) => blob.text());
  await closeShare(page);
  return html;
}
