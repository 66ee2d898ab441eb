// The entry point of embed.js.

import { discoverBlocks } from "./discover.js";
import { defineElement } from "./element.js";

/** @param {Omit<import("./protocol").Setup, "home">} build */
export function start(build) {
  if (customElements.get("netsplit-lab")) return;
  const script = /** @type {HTMLScriptElement | null} */ (document.currentScript);
  // In a module, only the stack has the script's URL.
  const home = new URL("./", script?.src || /\w+:\/\/\S+/.exec(Error().stack ?? "")?.[0]);
  defineElement({ ...build, home, site: script?.dataset.site ?? build.site });
  discoverBlocks();
}
