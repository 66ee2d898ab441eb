// Advice simulates, so it runs in a worker of its own. publish.mjs writes the name of the program, which changes with each build.
import load, * as program from "./PROGRAM.js";

const ready = load({ module_or_path: new URL("./PROGRAM_bg.wasm", import.meta.url) });

self.onmessage = async ({ data: [question, name, ...values] }) => {
  try {
    await ready;
    self.postMessage([question, JSON.parse(program[name](...values))]);
  } catch (reason) {
    self.postMessage([question, undefined, String(reason)]);
  }
};
