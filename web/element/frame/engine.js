// Starts the embed. web/src/browser/host.rs is the other end of `netsplitHost`.

/** @import { Apply, Build } from "../protocol" */

/**
 * @typedef {object} Host
 * @property {string} query
 * @property {string} fragment
 * @property {string} home The folder that contains `labs/`.
 * @property {string} site The target of "Open in Netsplit"; empty for none.
 * @property {boolean | "lesson"} steps
 * @property {string} [designs] The `designs` of a block, as JSON.
 * @property {string} [attributes] The parameters that come from attributes, separated by spaces.
 * @property {boolean} [inElement]
 * @property {(json: string) => void} [report] Receives the result of each run.
 */

/**
 * @param {Build} build Its engine must have been initialised.
 * @param {Host} host
 * @param {(error: Error) => void} fail Called if the browser refuses to start workers.
 * @returns {Promise<Apply>}
 */
export function openEmbed({ engine, worker }, host, fail) {
  // A worker's script cannot come from another origin or from a file.
  const script = URL.createObjectURL(new Blob([worker], { type: "text/javascript" }));
  let hasWorked = false;
  const refused = () => hasWorked || fail(new Error("Could not start a Web Worker."));
  return new Promise((connect) => {
    const spawn = () => {
      try {
        const started = new Worker(script);
        started.addEventListener("message", () => (hasWorked = true), { once: true });
        started.addEventListener("error", refused);
        return started;
      } catch (error) {
        refused();
        throw error;
      }
    };
    Object.assign(self, { netsplitHost: { ...host, connect, spawn } });
    engine.openPage();
  });
}
