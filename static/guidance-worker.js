// Advice simulates, so it runs in a worker of its own. publish.mjs writes the name of the tools binary, which changes with each build.
let loading;

async function loadTools() {
  try {
    const tools = await import("./TOOLS.js");
    await tools.default({ module_or_path: new URL("./TOOLS_bg.wasm", import.meta.url) });
    return tools;
  } catch {
    loading = undefined;
    throw "The advisor could not be downloaded. Check your network connection, then open this dialog again.";
  }
}

self.onmessage = async ({ data: [question, name, ...values] }) => {
  try {
    const tools = await (loading ??= loadTools());
    self.postMessage([question, JSON.parse(tools[name](...values))]);
  } catch (reason) {
    self.postMessage([question, undefined, String(reason)]);
  }
};
