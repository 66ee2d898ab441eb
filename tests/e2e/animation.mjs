// Saves the README's animation with Share > Picture: one slider moves two designs.

/** @import { Browser } from "playwright-core" */

import { button, dialog, settled, share } from "./page.mjs";

const EXPORT_MS = 300_000;

/**
 * @param {Browser} browser
 * @param {string} home The site's address.
 * @param {string} file
 */
export async function recordAnimation(browser, home, file) {
  const page = await browser.newPage({ reducedMotion: "reduce", serviceWorkers: "block" });
  await page.goto(`${home}?lab=quorum&r=3&baseline=&tiles=stale_reads,mean`);
  await settled(page);
  await page.locator(".because:not(.is-pending)").first().waitFor();
  await share(page, "Picture");
  await dialog(page).getByRole("combobox", { name: "Animation" }).selectOption("latency");
  const [download] = await Promise.all([page.waitForEvent("download", { timeout: EXPORT_MS }), button(dialog(page), "GIF").click()]);
  await download.saveAs(file);
  await page.close();
}
