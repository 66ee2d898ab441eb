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
      url.searchParams.set("embed", "1");
      const height = parseFloat(this.getAttribute("height"));
      this.style.cssText += `;display:block;min-height:${height || 560}px`;
      const frame = make("iframe", { loading: "lazy", src: url, title: this.title || "Netsplit lab", allow: "clipboard-write" });
      frame.style.cssText = `width:100%;border:0;display:block;height:${this.style.minHeight}`;
      // The lab's picture shows through until the frame paints.
      const lab = url.searchParams.get("lab");
      const size = this.clientWidth < 520 ? ".narrow" : "";
      if (/^[a-z0-9-]+$/.test(lab ?? "") && !url.hash) {
        frame.style.background = `url("${home}labs/${lab}${size}.svg") 50% 30%/min(680px,96%) no-repeat`;
      }
      // React wants its children unchanged.
      this.attachShadow({ mode: "open" }).append(frame);
      addEventListener("message", ({ source, data }) => {
        const told = source === frame.contentWindow && data?.netsplit === "resize" && data.height > 0;
        if (told && !(height > 0)) frame.style.height = this.style.minHeight = Math.ceil(data.height) + "px";
      });
    }
  }

  customElements.get("netsplit-lab") ?? customElements.define("netsplit-lab", NetsplitLab);
}
