// Starts the worker. The page says where the program is, so that its JavaScript is read early, and hands over what it has compiled.
// For the tools binary, `module` is its address.
let program;

self.onmessage = async ({ data: { address, module, start } }) => {
  program ??= import(address);
  try {
    const { default: load, [start]: begin } = await program;
    if (!module) return;
    await load({ module_or_path: module });
    begin();
  } catch (reason) {
    self.postMessage({ error: String(reason) });
  }
};
