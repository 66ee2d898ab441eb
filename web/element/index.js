// The entry point of embed.js.

import { discoverBlocks } from "./discover.js";
import { defineElement } from "./element.js";

/**
 * @param {boolean} isRuntime True in the runtime folder, false in the site.
 * @param {string} site The default target of "Open in Netsplit" for the runtime folder; may be empty.
 * @param {string} version
 */
export function start(isRuntime, site, version) {
  if (customElements.get("netsplit-lab")) return;
  const script = /** @type {HTMLScriptElement | null} */ (document.currentScript);
  // In a module, only the stack has the script's URL.
  const home = new URL("./", script?.src || /\w+:\/\/\S+/.exec(Error().stack ?? "")?.[0]);
  defineElement({ home, isRuntime, version, site: script?.dataset.site ?? site });
  discoverBlocks();
}
