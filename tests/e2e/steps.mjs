// Walks through the steps of a lab and checks what is in sight.

import { readFileSync } from "node:fs";
import path from "node:path";
import { SITE } from "./harness.mjs";
import { afterRun, button, explore, panel, settled } from "./page.mjs";

export const SCREENS = {
  laptop: { viewport: { width: 1280, height: 720 } },
  phone: { viewport: { width: 390, height: 844 }, ...(process.env.FIREFOX ? {} : { hasTouch: true }) },
};

/** Presses `next` or `back`, lets the step make its move, and waits for its run. It does not scroll, which is the page's job. */
export async function go(page, direction) {
  const before = await page.locator(".step").getAttribute("style");
  await page.locator(`[data-go=${direction}]`).dispatchEvent("click");
  await page.waitForFunction((progress) => document.querySelector(".step").getAttribute("style") !== progress, before);
  await settled(page);
  if (await page.locator("[data-go=do]").count()) await afterRun(page, () => page.locator("[data-go=do]").dispatchEvent("click"));
}

/** The selectors of all that a step must show, on the stage and in each tab. `step` is its try in the lab file, and `previous` the try before it. */
function required(step = {}, previous = {}) {
  const { shows = [], set = {}, control, versus } = step;
  const metrics = shows.flatMap(({ metric }) => metric ?? []);
  const hasVerdict = shows.some(({ verdict }) => verdict);
  const changed = Object.keys(set).filter((name) => set[name] !== previous.set?.[name] && !set[name].fault);
  // A control keeps its released name, which is `lasts` for a fault's `duration`.
  const released = (name) => name.replace(/\.duration$/, ".lasts");
  // The run's duration is listed as text, and a fault's target is clicked in the figure.
  const hasSlider = changed.includes(control) && !/^duration$|\.target$/.test(control);
  const field = hasSlider ? `.c-controls [data-control="${released(control)}"]` : ".c-controls > div:first-child > .field";
  const numbers = metrics.slice(0, 2).map((metric) => `[data-metric="${metric}"] .v`);
  // A race that shows both values of the step's control leaves nothing to change.
  const isRaced = versus && (!control || control in versus);
  const picture = [versus ? ".c-design:first-child > .c-pane" : ".c-stage", ...(isRaced ? [] : [field])];
  const setting = (name) => `[data-setting="${released(name)}"]${changed.length > 3 || name === "duration" ? ", .controls > .hint" : ""}`;
  return {
    stage: [".onward", ".step-text", ...picture, ...numbers, ...(hasVerdict ? [".c-checks > summary"] : [])],
    tabs: {
      Metrics: [...metrics.map((metric) => `[data-number="${metric}"]`), ...(hasVerdict ? [".verdict.pointed"] : [])],
      Settings: changed.map(setting),
    },
  };
}

/** Returns the selectors that their tab of the panel does not show. A closed panel is closed again. */
async function missingFromPanel(page, tabs) {
  const press = (target) => target.dispatchEvent("click");
  const wasOpen = await panel(page).count();
  const missing = [];
  for (const [name, selectors] of Object.entries(tabs)) {
    await explore(page, name, press);
    for (const selector of selectors) if (!(await panel(page).locator(selector).first().isVisible())) missing.push(selector);
  }
  if (!wasOpen) await press(button(page, "Close the panel"));
  return missing;
}

/** Runs in the page. Returns the selectors that match nothing, or an element with an edge that is off screen or covered. */
async function outOfSight(selectors) {
  const isInSight = (element) => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    const [x, y] = [(left + right) / 2, (top + bottom) / 2];
    const edges = [[x, top + 4], [x, bottom - 3], [left + 3, y], [right - 3, y]];
    return edges.every((point) => element.contains(document.elementFromPoint(...point)));
  };
  const isHidden = (selector) => !document.querySelector(selector) || ![...document.querySelectorAll(selector)].every(isInSight);
  if (document.querySelector(".c-checks > .c-failed")) selectors.push(".c-checks > .c-failed");
  // The layout settles a few frames after the run has arrived. A number that the earlier run lacked comes with the finding, which takes longer.
  const maxFrames = () => (selectors.every((selector) => document.querySelector(selector)) ? 30 : 900);
  for (let frame = 0; frame < maxFrames() && (frame < 3 || selectors.some(isHidden)); frame += 1) await new Promise(requestAnimationFrame);
  return selectors.filter(isHidden);
}

/** Steps through the open lab and returns its problems. NETSPLIT_SHOTS names a folder for a screenshot of each step. */
export async function walk(page, lab) {
  const { story } = JSON.parse(readFileSync(path.join(SITE, "labs", `${lab}.json`), "utf8"));
  const problems = [];
  for (let step = 0; step < story.tries.length; ) {
    await go(page, "next");
    step = Number(await page.locator(".step").getAttribute("data-step"));
    const { stage, tabs } = required(story.tries[step - 1], story.tries[step - 2]);
    const hidden = await page.evaluate(outOfSight, stage);
    const name = `${page.viewportSize().width}-${lab}-${step}`;
    problems.push(...hidden.map((selector) => `${name}: ${selector} is out of sight`));
    if (process.env.NETSPLIT_SHOTS) await page.screenshot({ path: path.join(process.env.NETSPLIT_SHOTS, `${name}.jpg`) });
    problems.push(...(await missingFromPanel(page, tabs)).map((selector) => `${name}: the panel lacks ${selector}`));
  }
  return problems;
}
