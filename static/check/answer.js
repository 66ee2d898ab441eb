// The answer on a history: the verdict, what shows it, and how to get the same elsewhere.

const at = (id) => document.getElementById(id);

/** An element with text or elements in it. */
function make(name, ...inside) {
  const element = document.createElement(name);
  element.append(...inside);
  return element;
}

const plural = (count, one, many = `${one}s`) => `${count.toLocaleString("en")} ${count === 1 ? one : many}`;

/** An argument as a shell reads it. */
const quoted = (text) => (/^[\w.,:/@%+=-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`);

/** Pixels beside the last operation of the evidence. */
const MARGIN = 12;

/** The answer that is shown, and how to draw it anew. */
let shown = null;

async function draw() {
  const own = shown;
  const box = getComputedStyle(at("picture"));
  const width = at("picture").clientWidth - parseFloat(box.paddingLeft) - parseFloat(box.paddingRight);
  if (width <= 0 || width === own.width) return;
  own.width = width;
  const picture = await own.draw(own.part, width);
  if (own !== shown) return;
  at("picture").innerHTML = picture;
  // Where the picture is wider than the page, its end is what matters: the operation that does not fit.
  const proof = [...at("picture").querySelectorAll(".is-proof")].map((one) => one.getBoundingClientRect().right);
  at("picture").scrollLeft = Math.max(...proof, 0) - at("picture").getBoundingClientRect().right + MARGIN;
}

// Turning a phone makes another picture, not a smaller one.
new ResizeObserver(() => shown && draw()).observe(at("picture"));

function counts([operations, processes, keys, unknown], model, remarks) {
  const all = [plural(operations, "operation"), plural(processes, "process", "processes")];
  if (keys) all.push(plural(keys, "key"));
  all.push(`${plural(unknown, "outcome")} unknown`);
  const says = remarks.map((remark) => ` Note: ${remark}.`).join("");
  return `${all.join(", ")}. Checked with the ${model} model.${says}`;
}

function table({ headings, rows }) {
  at("table").hidden = rows.length === 0;
  const [head, body] = at("table").querySelectorAll("thead, tbody");
  head.replaceChildren(make("tr", ...headings.map((text) => make("th", text))));
  const row = ({ cells, last }) => {
    const made = make("tr", ...cells.map((text) => make("td", text)));
    if (last) made.className = "last";
    return made;
  };
  body.replaceChildren(...rows.map(row));
}

/** Shows an answer on a history of this name, with the options that were asked for. */
export function show(answer, { name, asked, draw: drawn }) {
  const { holds, verdict, says, model, circle = [], others = [], remarks = [], part, minimal } = answer;
  const typed = Object.entries({ model, ...asked }).map(([option, value]) => `--${option} ${quoted(value)}`);
  at("result").className = holds === null ? "open" : holds ? "yes" : "no";
  at("of").textContent = name;
  at("verdict").textContent = verdict;
  at("says").textContent = says;
  at("note").textContent = minimal ? part.note : `${part.note} This counterexample may not be minimal, because shrinking reached its limit.`;
  at("circle").replaceChildren(...circle.map(({ code, says }) => make("li", make("code", code), says)));
  at("others").replaceChildren(...others.map((fault) => make("li", fault)));
  table(answer);
  at("counts").textContent = counts(answer.counts, model, remarks);
  // A line breaks between options only.
  at("command").replaceChildren(...[`netsplit check ${quoted(name)}`, ...typed].flatMap((part) => [make("span", part), " "]).slice(0, -1));
  at("copy").textContent = "Copy";
  at("picture").replaceChildren();
  at("result").hidden = at("same").hidden = false;
  shown = { part, draw: drawn };
  draw();
}

at("copy").onclick = async () => {
  await navigator.clipboard.writeText(at("command").textContent);
  at("copy").textContent = "Copied";
};
