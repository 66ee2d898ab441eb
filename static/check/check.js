// Takes a history, has it judged in a worker, and shows the answer.
import { show } from "./answer.js";

const at = (id) => document.getElementById(id);
const root = document.documentElement;

/** The history that is open: a file or a piece of text, and its name. */
let open = null;
/** Counts up with each question: what belongs to an earlier one is late. */
let turn = 0;
let worker = null;
let clock = 0;

/** Milliseconds until somebody who waits is told why. */
const PATIENCE = 300;

/** Asks the worker; `begun` hears how many operations are judged. A new question waits for the one before. */
let last = Promise.resolve();
function ask(question, begun = () => {}) {
  worker ??= new Worker(new URL("worker.js", import.meta.url), { type: "module" });
  const own = worker;
  const answer = () =>
    new Promise((resolve, reject) => {
      own.onmessage = ({ data }) => {
        if ("begun" in data) begun(data.begun);
        else "answer" in data ? resolve(data.answer) : reject(data.refused);
      };
      own.onerror = (event) => {
        event.preventDefault();
        reject("The checker cannot run. It needs a browser with WebAssembly and module workers, and a complete copy of the site.");
      };
      own.postMessage(question);
    });
  const answered = last.then(answer, answer);
  last = answered;
  return answered;
}

/** Ends whatever is under way. */
function stop() {
  worker?.terminate();
  worker = null;
  last = Promise.resolve();
}

function settle(state) {
  clearInterval(clock);
  root.dataset.state = state;
  at("work").hidden = true;
}

/** Counts the seconds of what is under way: a large history takes a while. */
function work() {
  clearInterval(clock);
  const began = performance.now();
  clock = setInterval(() => {
    at("clock").textContent = `${Math.floor((performance.now() - began) / 1000)} s`;
    at("work").hidden = false;
  }, PATIENCE);
}

/** Shows why there is no answer. */
function refuse(reason) {
  settle("refused");
  at("problem").textContent = `${open.name}: ${reason}`;
  at("result").hidden = at("same").hidden = true;
  at("problem").hidden = false;
}

const size = (bytes) => (bytes < 1e6 ? `${Math.ceil(bytes / 1000)} kB` : `${(bytes / 1e6).toFixed(1)} MB`);

/** The options that are not as usual. */
const question = () => Object.fromEntries([...new FormData(at("question"))].filter(([, value]) => value !== ""));

async function judge() {
  if (!open) return;
  const own = (turn += 1);
  if (root.dataset.state === "running") stop();
  root.dataset.state = "running";
  at("problem").hidden = true;
  at("status").textContent = `Reading ${open.name} (${size(open.file.size)}).`;
  work();
  const asked = question();
  try {
    const begun = (count) => {
      if (own === turn) at("status").textContent = `Checking ${count.toLocaleString("en")} ${count === 1 ? "operation" : "operations"}.`;
    };
    const answer = await ask({ ask: "check", file: open.file, question: asked }, begun);
    if (own !== turn) return;
    settle("ready");
    show(answer, { ...open, asked, draw: (part, width) => ask({ ask: "draw", part, width }) });
  } catch (reason) {
    if (own === turn) refuse(reason);
  }
}

/** Opens a history, and marks the example that it is. */
function take(file, name, example = "") {
  open = { file, name };
  at("paste").open = false;
  for (const link of document.querySelectorAll("main nav a")) {
    if (link.hash === `#${example}`) link.setAttribute("aria-current", "true");
    else link.removeAttribute("aria-current");
  }
  if (!example && location.hash) history.replaceState(null, "", location.pathname);
  judge();
}

/** Pasted text has no name: a command line needs one. */
const takeText = (text) => take(new Blob([text]), /^\s*(\[\s*)?\{\s*"/.test(text) ? "history.json" : "history.edn");

async function example() {
  const name = location.hash.slice(1);
  if (![...document.querySelectorAll("main nav a")].some((link) => link.hash === `#${name}`)) return;
  const response = await fetch(new URL(`examples/${name}.edn`, import.meta.url));
  at("question").reset();
  take(await response.blob(), `${name}.edn`, name);
}

at("choose").onclick = () => at("file").click();
at("file").onchange = () => {
  const [file] = at("file").files;
  if (file) take(file, file.name);
  // The same file may be chosen again, when it has changed.
  at("file").value = "";
};
at("pasted").onclick = () => takeText(at("text").value);
at("cancel").onclick = () => {
  turn += 1;
  stop();
  refuse("cancelled before the check finished.");
};
at("question").onsubmit = (event) => event.preventDefault();
at("question").onchange = judge;

// A history may be dropped anywhere, and pasted wherever nothing else is written.
document.ondragover = (event) => {
  event.preventDefault();
  root.classList.add("over");
};
document.ondragleave = (event) => {
  if (!event.relatedTarget) root.classList.remove("over");
};
document.ondrop = (event) => {
  event.preventDefault();
  root.classList.remove("over");
  const [file] = event.dataTransfer.files;
  const text = event.dataTransfer.getData("text/plain");
  if (file) take(file, file.name);
  else if (text) takeText(text);
};
document.onpaste = (event) => {
  if (event.target.closest?.("textarea, input")) return;
  const [file] = event.clipboardData.files;
  const text = event.clipboardData.getData("text/plain");
  if (file) take(file, file.name);
  else if (text) takeText(text);
};

window.onhashchange = example;
example();
