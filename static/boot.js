// Starts the page. A file of its own, so that the page's policy can forbid inline scripts; Trunk writes the
// addresses of the compiled page into the attributes of this script's element. It is no module: a frame of an opaque
// origin may run it even where the program itself is kept from it, and so can say what is missing.
{
  const root = document.documentElement;

  const fail = (textContent) => {
    document.body.append(Object.assign(document.createElement("p"), { role: "alert", className: "dead", textContent }));
    root.dataset.state = "error";
  };

  // Until the first picture replaces the shell, an uncaught error would leave the page blank.
  const failAtStart = (error) => {
    if (error && root.dataset.state !== "error" && document.getElementById("shell")) fail(`Netsplit could not start. Reload the page. ${error}`);
  };
  addEventListener("error", ({ error }) => failAtStart(error));
  addEventListener("unhandledrejection", ({ reason }) => failAtStart(reason));

  const asked = new URLSearchParams(location.search);
  // The commonest of the tracking parameters that the engine ignores. Any other only costs the poster.
  for (const name of [...asked.keys()]) if (/^(utm_.*|mc_[ce]id|(fb|g)clid|ref)$/.test(name)) asked.delete(name);

  // These only mark where a link starts and ends.
  if (asked.has("end")) for (const name of ["v", "end"]) asked.delete(name);

  /** The theme that was chosen last, where the browser lets a page remember. */
  const remembered = () => {
    try {
      return localStorage.getItem("netsplit.theme");
    } catch {
      return null;
    }
  };

  /** In the frame of a <netsplit-lab>, the theme that the element has chosen. */
  const elementTheme = self !== top ? /^netsplit-lab:(\w+)$/.exec(self.name)?.[1] : undefined;

  // Before anything is painted: its colours, and whether the link opens something else than the lab that is painted first.
  const theme = elementTheme ?? asked.get("theme") ?? remembered();
  if (theme === "light" || theme === "dark") root.dataset.theme = theme;
  const isLabPage = /\/labs\/[^/]+\/(index\.html)?$/.test(location.pathname);
  // An engine version without a lab belongs to a whole scenario, even if the link has lost it.
  const lab = asked.get("lab") ?? (asked.has("e") && !isLabPage ? undefined : root.dataset.lab);
  const framed = asked.get("embed") === "1";
  if (!framed && asked.get("intro") === "1") asked.delete("intro");
  const plain = ![...asked.keys()].some((name) => name !== "lab" && name !== "e");
  const told = lab === root.dataset.lab && !location.hash;
  if (!told || !plain || framed) root.dataset.link = framed ? "embed" : told ? "changed" : "other";

  const { pageJs, pageWasm, wasmBytes, tools } = document.querySelector("script[data-page-js]").dataset;
  const address = (relative) => new URL(relative, document.baseURI);

  /** True if the page stands in a sandbox that takes its origin away. */
  const opaque = self.origin === "null";

  const reasons = (error) =>
    opaque
      ? "Netsplit cannot load because this iframe is sandboxed without allow-same-origin. Set " +
        "sandbox=\"allow-scripts allow-same-origin\" on the iframe, or serve Netsplit with the header Access-Control-Allow-Origin: *."
      : "Netsplit could not start. Check that your browser supports WebAssembly and that all files of the site are deployed. " + error;

  /** Decoded bytes received so far. The total is the uncompressed size: Content-Length counts compressed bytes. */
  let received = 0;
  const showProgress = () => {
    const bar = document.querySelector("#shell progress");
    if (bar) Object.assign(bar, { max: Number(wasmBytes), value: received });
  };

  /** Adds the lab's opening statement to a shell that was not written for it: that of an embed, or of the home page. */
  const showOpening = async () => {
    const { opening } = await (await fetch(address(`./labs/${lab}.json`))).json();
    const statement = Object.assign(document.createElement("p"), { className: "because is-story" });
    statement.appendChild(document.createElement("span")).textContent = opening.text;
    document.querySelector(framed ? "#shell" : "#shell .c-results")?.prepend(statement);
  };

  const posterFragment = () => {
    const isDark = root.dataset.theme ? root.dataset.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
    return [isDark && "dark", matchMedia("(prefers-reduced-motion: reduce)").matches && "still"].filter(Boolean).join("-");
  };

  const posterImage = (src) => {
    const poster = Object.assign(document.createElement("img"), { src: `${src}#${posterFragment()}`.replace(/#$/, ""), className: "c-poster", alt: "A preview of the simulation" });
    poster.style.colorScheme = root.dataset.theme ?? "light dark";
    return poster;
  };

  /** Share writes the poster of an iframe into its name, which no server receives. */
  const ownPoster = framed ? /^netsplit-poster:(.+)$/.exec(self.name)?.[1] : undefined;
  const showOwnPoster = async () => {
    const { inlinePoster } = await late("inline-poster");
    const src = await inlinePoster(ownPoster, root.dataset.engine, (link) => new URL(link, location.href).href === location.href);
    if (src) document.getElementById("shell")?.append(posterImage(src));
  };

  /** Until the simulator has drawn, shows the lab's moving poster, unless the link changes the run or its picture. */
  const showPoster = () => {
    if (![...asked.keys()].every((name) => /^(lab|e|embed|theme|controls|tiles|heading)$/.test(name))) return;
    if (root.dataset.noPoster?.split(" ").includes(lab)) return;
    const isHome = !String(asked) && !isLabPage;
    const statement = framed ? null : document.querySelector("#shell .because");
    const src = address(`./posters/${lab}${isHome ? ".home" : (statement?.dataset.poster ?? "")}${innerWidth <= 540 ? ".narrow" : ""}.svg`);
    const poster = posterImage(src);
    poster.onload = () => {
      const place = document.querySelector(framed ? "#shell" : "#shell .c-pane");
      place?.append(poster);
      if (place && !statement && !isHome && !opaque) showOpening().catch(() => {});
    };
  };

  /** Another lab is told as its own page tells it, while the program is on its way. */
  const tell = async () => {
    const answer = await fetch(address(`./labs/${lab}/`));
    const shell = document.getElementById("shell");
    if (!answer.ok || !shell) return;
    const page = new DOMParser().parseFromString(await answer.text(), "text/html");
    shell.replaceWith(page.getElementById("shell"));
    showProgress();
    root.dataset.link = plain ? "" : "changed";
    showPoster();
  };
  const isLab = !location.hash && /^[a-z0-9-]+$/.test(lab ?? "");
  if (isLab && !told && !framed && !opaque) tell().catch(() => {});
  else if (isLab && !elementTheme && !ownPoster && location.protocol !== "file:") showPoster();

  /** Resolves when any part of this frame is in the viewport of the top page. */
  const visible = () =>
    new Promise((resolve) => {
      const observer = new IntersectionObserver((entries) => {
        if (!entries.some((entry) => entry.isIntersecting)) return;
        observer.disconnect();
        resolve();
      });
      observer.observe(root);
    });

  /** A worker that reads its script while the program is on its way; where none can be started, the program tries another way. */
  let worker;
  const hire = () => {
    try {
      worker = new Worker(address(`./worker-boot.js?${pageJs.split("/").pop()}`), { type: "module" });
      worker.onerror = () => (worker = undefined);
      worker.postMessage({ address: address(pageJs).href });
    } catch {
      worker = undefined;
    }
  };

  /** When something was painted, or after a while where nothing is: the program is large, and what is seen first must not wait for it. */
  const painted = () =>
    new Promise((resolve) => {
      new PerformanceObserver(resolve).observe({ type: "paint", buffered: true });
      setTimeout(resolve, document.hidden ? 0 : 2000);
    });

  /** A script's address, versioned by both binaries so that a cached copy of another build is never used. */
  const versioned = (script, extension = "js") => `./${script}.${extension}?${pageJs.split("/").pop()}&${tools}`;

  /** Loads what few need. */
  const late = (script) => import(address(versioned(script)));
  if (ownPoster) showOwnPoster().catch(() => {});

  /** @param {Event} event Fetches the search for a fix when it reaches the button. A click reports a failed download. */
  const prefetchFixSearch = ({ target }) => {
    if (target instanceof Element && target.closest(".find-fix")) late("guidance").then((script) => script.prefetchFixSearch()).catch(() => {});
  };
  for (const type of ["pointerover", "focusin"]) addEventListener(type, prefetchFixSearch);

  /** Keeps the site for visits without a connection, after everything else; a frame is somebody else's page. */
  const keeps = () => !framed && self === top && !opaque && navigator.serviceWorker;
  const keep = async (binary) => (await late("offline-cache")).cacheVisit(binary, address(`./worker-boot.js?${pageJs.split("/").pop()}`).href);

  const trackProgress = async (body) => {
    const reader = body.getReader();
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      received += chunk.value.length;
      showProgress();
    }
  };

  /** Requests the binary. Progress is read from a clone, which leaves the response itself to streaming compilation. */
  const download = async () => {
    showProgress();
    const response = await fetch(address(pageWasm));
    if (!response.ok) throw new Error(`expected status 200 for ${response.url}, found ${response.status}`);
    // Compilation reports a broken download.
    trackProgress(response.clone().body).catch(() => {});
    return response;
  };

  /** The element that a browser's translator has put in the place of each text node. The program still holds that node. @type {WeakMap<Node, Element>} */
  const translations = new WeakMap();
  /** @type {WeakSet<Node>} */
  const knownTranslations = new WeakSet();

  /** Puts a text node back, and the translator then translates it again. @param {Node} node */
  const restoreText = (node) => {
    translations.get(node)?.replaceWith(node);
    translations.delete(node);
    return node;
  };

  /** Lets the program move, remove and insert beside a text node that was replaced. */
  let redirectEdits = () => {
    redirectEdits = () => {};
    const { insertBefore, removeChild } = Node.prototype;
    Node.prototype.insertBefore = function (node, next) {
      return insertBefore.call(this, restoreText(node), translations.get(next) ?? next);
    };
    Node.prototype.removeChild = function (node) {
      return removeChild.call(this, restoreText(node));
    };
  };

  const textObserver = new MutationObserver((records) => {
    for (const { type, target, addedNodes, removedNodes, previousSibling, nextSibling } of records) {
      if (type === "characterData") restoreText(target);
      if (!(removedNodes[0] instanceof Text)) continue;
      const translation = [addedNodes[0], previousSibling, nextSibling].find((node) => node?.nodeName === "FONT" && !knownTranslations.has(node));
      if (!translation) continue;
      redirectEdits();
      knownTranslations.add(translation);
      translations.set(removedNodes[0], translation);
      textObserver.observe(removedNodes[0], { characterData: true });
    }
  });
  textObserver.observe(root, { childList: true, subtree: true });

  const start = async () => {
    if (location.protocol === "file:") {
      return fail('Netsplit cannot run from a file. Serve this folder over HTTP: run "python3 -m http.server --bind 127.0.0.1" in it, and open http://127.0.0.1:8000/.');
    }
    if (elementTheme) return late("embed-frame").catch((error) => fail(reasons(error)));
    await Promise.all([painted(), self !== top && visible()]);
    // A worker of an opaque origin is the program's own affair.
    if (!opaque) hire();
    try {
      const [{ default: load, openPage }, response] = await Promise.all([import(address(pageJs)), download()]);
      const binary = keeps() && response.clone();
      await load({ module_or_path: response });
      openPage(worker, late);
      // Where the browser keeps nothing, the page works all the same.
      if (binary) setTimeout(() => keep(binary).catch(() => {}), 3000);
    } catch (error) {
      console.error(error);
      fail(reasons(error));
    }
  };

  start();
}
