// Selectors that would slow down every slider move, or every frame of playback.

import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { SITE } from "../harness.mjs";

const sheets = () => readdirSync(SITE).filter((name) => name.endsWith(".css"));
const read = (name) => readFileSync(path.join(SITE, name), "utf8");

export const tests = {
  // With one such rule, Chromium checks every `:has()` of the page again whenever a figure gains or loses an element.
  "the argument of :has() names only tags, classes and ids": () => {
    const selectors = sheets().flatMap((name) => [...read(name).matchAll(/:has\(((?:[^()]|\([^()]*\))*)\)/g)].map(([, argument]) => argument));
    assert.ok(selectors.length > 0);
    assert.deepEqual(selectors.filter((selector) => /\[|:not|(^|[ >+~])(\*|:(nth|only|first|last))/.test(selector)), []);
  },

  // With such a rule, inserting any element restyles its parent's whole subtree in Chromium.
  "no selector ends with a universal sibling": () => {
    assert.ok(sheets().length > 0);
    assert.deepEqual(sheets().filter((name) => /[+~]\s*\*\s*[,{]/.test(read(name))), []);
  },
};
