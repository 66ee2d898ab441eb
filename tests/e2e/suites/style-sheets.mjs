// Selectors that would slow down every slider move.

import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import path from "node:path";
import { SITE } from "../harness.mjs";

export const tests = {
  // With such a rule, inserting any element restyles its parent's whole subtree in Chromium.
  "no selector ends with a universal sibling": () => {
    const sheets = readdirSync(SITE).filter((name) => name.endsWith(".css"));
    assert.ok(sheets.length > 0);
    assert.deepEqual(sheets.filter((name) => /[+~]\s*\*\s*[,{]/.test(readFileSync(path.join(SITE, name), "utf8"))), []);
  },
};
