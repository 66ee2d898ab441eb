// Judges histories and draws what shows the verdict. publish.mjs writes the name of the program, which changes with each build.
import load, * as program from "../TOOLS.js";

const ready = load({ module_or_path: new URL("../TOOLS_bg.wasm", import.meta.url) });

/** As many bytes as `netsplit check` reads. */
const MOST = 100_000_000;

const TOO_LARGE = `expected a history of at most ${MOST / 1e6} MB, found a larger one; the command line has the same limit.`;

/** The bytes of a file, unpacked if it is compressed by gzip. */
async function bytes(file) {
  const [one, two] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
  const isPacked = one === 0x1f && two === 0x8b;
  const stream = isPacked ? file.stream().pipeThrough(new DecompressionStream("gzip")) : file.stream();
  const parts = [];
  let size = 0;
  for (const reader = stream.getReader(); ; ) {
    const { done, value } = await reader.read();
    if (done) break;
    parts.push(value);
    size += value.length;
    if (size > MOST) throw TOO_LARGE;
  }
  return new Uint8Array(await new Blob(parts).arrayBuffer());
}

const answers = {
  check: async ({ file, question }) => {
    const history = await bytes(file);
    return JSON.parse(program.checkHistory(history, JSON.stringify(question), (begun) => postMessage({ begun })));
  },
  draw: ({ part, width }) => program.drawHistory(JSON.stringify(part), width),
};

function refusal(reason) {
  if (reason instanceof WebAssembly.RuntimeError) return "The browser ran out of memory; run netsplit check on the command line instead.";
  if (reason instanceof TypeError) return "The gzip file is corrupt.";
  return String(reason);
}

self.onmessage = async ({ data }) => {
  try {
    await ready;
    postMessage({ answer: await answers[data.ask](data) });
  } catch (reason) {
    postMessage({ refused: refusal(reason) });
  }
};
