// <netsplit-lab lab="start" rate="300/s"> in any page.
{
  // In a module, only the stack has its URL.
  const home = new URL("./", document.currentScript?.src || /\w+:\/\/\S+/.exec(Error().stack));
  const own = "link height title class id style slot".split(" ");
  const make = (tag, parts) => Object.assign(document.createElement(tag), parts);

  class NetsplitLab extends HTMLElement {
    connectedCallback() {
      if (this.shadowRoot) return;
      const url = new URL((this.getAttribute("link") ?? "").replace(/^[^/?#]+=/, "?$&"), home);
      for (const { name, value } of this.attributes) {
        if (!own.includes(name) && !name.startsWith("data-")) url.searchParams.set(name, value);
      }
      const way = { href: url, textContent: this.title || "Open in Netsplit" };
      // React wants its children unchanged.
      this.attachShadow({ mode: "open" }).append(this.firstElementChild ? make("slot") : make("a", way));
      url.searchParams.set("embed", "1");
      const height = parseFloat(this.getAttribute("height"));
      this.style.cssText += `;display:block;min-height:${height || 560}px`;
      const watch = new IntersectionObserver((entries) => {
        if (!entries.some((entry) => entry.isIntersecting)) return;
        watch.disconnect();
        this.open(url, height > 0);
      }, { rootMargin: "300px" });
      watch.observe(this);
    }

    open(url, fixed) {
      const frame = make("iframe", { src: url, title: this.title || "A lab of Netsplit", allow: "clipboard-write" });
      frame.style.cssText = `width:100%;border:0;display:block;height:${this.style.minHeight}`;
      this.shadowRoot.replaceChildren(frame);
      addEventListener("message", ({ source, data }) => {
        const told = source === frame.contentWindow && data?.netsplit === "resize" && data.height > 0;
        if (told && !fixed) frame.style.height = this.style.minHeight = Math.ceil(data.height) + "px";
      });
    }
  }

  customElements.get("netsplit-lab") ?? customElements.define("netsplit-lab", NetsplitLab);
}
