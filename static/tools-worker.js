// Serves the requests of guidance.js, system.js and Share. worker-boot.js starts it, and web/src/workers/protocol.rs describes its messages.
// publish.mjs writes the name of the tools binary, which changes with each build.

const tools = await import(new URL("./TOOLS.js", import.meta.url).href);
export default tools.default;

/** Bytes that are read from a file at a time. */
const CHUNK = 1 << 20;

/** @param {object} progress */
const report = (progress) => postMessage({ progress });

/** @param {{ files: [string, File][], sampling?: number, width: number }} job */
function buildModel({ files, sampling, width }) {
  const importer = new tools.SystemImport(sampling);
  // Only workers have this reader, so TypeScript's DOM library lacks it.
  const reader = new (Reflect.get(self, "FileReaderSync"))();
  let read = 0;
  for (const [name, file] of files) {
    let offset = 0;
    importer.add(name, () => {
      report({ name, read });
      const chunk = new Uint8Array(reader.readAsArrayBuffer(file.slice(offset, offset + CHUNK)));
      offset += chunk.length;
      read += chunk.length;
      return chunk;
    });
  }
  report({ fitting: true });
  return JSON.parse(importer.finish(width));
}

/** @param {{ name: string, values: unknown[] }} job */
const call = ({ name, values }) => JSON.parse(tools[name](...values));

/** @param {{ challenge: string, solution: string }} job */
const grade = ({ challenge, solution }) => JSON.parse(tools.gradeSolution(challenge, solution, report));

/** @param {{ request: string }} job */
const drawPicture = ({ request }) => tools.drawPicture(request, () => report({ ran: true }));

const METHODS = { buildModel, grade, drawPicture, call };

export function start() {
  self.onmessage = ({ data }) => {
    try {
      postMessage({ response: METHODS[/** @type {keyof typeof METHODS} */ (data.method)](data) });
    } catch (reason) {
      const crashed = "The browser ran out of memory or met an internal error. Use the command line instead.";
      postMessage({ error: reason instanceof WebAssembly.RuntimeError ? crashed : String(reason) });
    }
  };
  postMessage({ ready: true });
}
