// Shows the reader's progress on the learning paths of the gallery. web/src/lesson/progress.rs records it.

function completed() {
  try {
    return new Set(localStorage.getItem("netsplit.completed")?.split(" "));
  } catch {
    return new Set();
  }
}

function draw() {
  const ids = completed();
  for (const path of document.querySelectorAll(".paths section")) {
    const links = [...path.querySelectorAll("a")];
    const done = links.filter((link) => ids.has(link.getAttribute("href")?.slice(0, -1)));
    for (const link of done) link.classList.add("done");
    const bar = Object.assign(document.createElement("progress"), { max: links.length, value: done.length, ariaHidden: "true" });
    path.querySelector(".progress")?.replaceChildren(bar, `${done.length} of ${links.length} done`);
  }
}

addEventListener("pageshow", draw);
draw();
