// A poster takes its theme and its motion from the fragment of its address: see `with_fragments` in picture/src/svg.rs.

/**
 * Leaves an image alone unless it is a poster.
 * @param {Element} image An `img` or a `source`.
 * @param {{ isDark: boolean, isStill: boolean }} look
 */
export function showPosterAs(image, { isDark, isStill }) {
  const name = image.matches("source") ? "srcset" : "src";
  const [address, file] = /^(\S*posters\/[\w.-]+\.svg|data:image\/svg\+xml,[^#]*%22dark-still%22[^#]*)(#\S*)?$/.exec(image.getAttribute(name) ?? "") ?? [];
  const fragment = [isDark && "dark", isStill && "still"].filter(Boolean).join("-");
  const wanted = fragment ? `${file}#${fragment}` : file;
  if (wanted && address && wanted !== address) image.setAttribute(name, wanted);
}
