// Detects whether the page around an element is light or dark.

/**
 * The element and its ancestors, across shadow roots.
 * @param {Element} element
 * @returns {Element[]}
 */
function ancestors(element) {
  const parent = element.assignedSlot ?? element.parentElement ?? /** @type {ShadowRoot | null} */ (element.parentNode)?.host;
  return [element, ...(parent ? ancestors(parent) : [])];
}

/**
 * The brightness of a CSS colour from 0 to 1, or undefined if it is mostly transparent.
 * @param {string} color
 * @param {HTMLElement} probe Converts any colour space to sRGB.
 */
function brightness(color, probe) {
  probe.style.outlineColor = `color-mix(in srgb, ${color}, ${color})`;
  const [red, green, blue, alpha = 1] = getComputedStyle(probe).outlineColor.match(/-?\d[\d.e-]*/g)?.map(Number) ?? [];
  return alpha < 0.5 ? undefined : 0.3 * red + 0.59 * green + 0.11 * blue;
}

/**
 * Uses the nearest background colour, or else the text colour.
 * @param {HTMLElement} probe An empty element.
 */
export function themeAround(probe) {
  for (const element of ancestors(probe)) {
    const { backgroundColor, backgroundImage } = getComputedStyle(element);
    const level = brightness(backgroundColor, probe);
    if (level !== undefined) return level < 0.5 ? "dark" : "light";
    if (backgroundImage !== "none") break;
  }
  return (brightness(getComputedStyle(probe).color, probe) ?? 0) > 0.5 ? "dark" : "light";
}

/**
 * Calls `changed` whenever the theme may have changed.
 * @param {HTMLElement} probe
 * @param {() => void} changed
 * @param {AbortSignal} signal
 */
export function watchTheme(probe, changed, signal) {
  // The transition reports a change of the inherited colour, whatever its cause.
  probe.style.transition = "color 1ms";
  const observer = new MutationObserver(changed);
  for (const element of ancestors(probe)) {
    if (element !== probe) observer.observe(element, { attributes: true });
    element.addEventListener("transitionend", ({ target }) => target === element && changed(), { signal });
  }
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", changed, { signal });
  signal.addEventListener("abort", () => observer.disconnect());
}
