// Lets the search for a fix wait for the page's messages, by JavaScript Promise Integration (JSPI). The tools binary imports it.
// Without JSPI, the page starts only one worker, which needs no message after the first.

const Suspending = Reflect.get(WebAssembly, "Suspending");
const promising = Reflect.get(WebAssembly, "promising");

/** @type {unknown[]} */
const messages = [];
let wake = () => {};

/** @returns {Promise<void>} */
const arrival = () => new Promise((resolve) => (messages.length > 0 ? resolve() : (wake = resolve)));

/** Suspends the search until there is a message. */
export const wait = Suspending ? new Suspending(arrival) : () => {};

export const take = () => messages.shift();

/** @param {{ serveSearch: () => void }} binary The exports of the binary. The search starts on an empty stack, which nothing else uses meanwhile. */
export function open({ serveSearch }) {
  self.onmessage = ({ data }) => {
    messages.push(data);
    wake();
  };
  arrival().then(Suspending ? promising(serveSearch) : serveSearch).catch(reportError);
  postMessage({ ready: true });
}
