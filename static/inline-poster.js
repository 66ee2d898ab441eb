// Reads the poster that Share writes into the code of an embed: see web/src/share/poster.rs.

/**
 * The address of the poster's picture for this window's width, unless it was drawn by another engine or for another screen.
 * @param {string} packed
 * @param {string | undefined} engine
 * @param {(subject: string) => boolean} isCurrent Receives the block or the link that the poster shows.
 * @returns {Promise<string | undefined>}
 */
export async function inlinePoster(packed, engine, isCurrent) {
  try {
    const bytes = Uint8Array.from(atob(packed.replaceAll("-", "+").replaceAll("_", "/")), (letter) => letter.charCodeAt(0));
    const { e, of, svg, narrow = svg } = await new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate-raw"))).json();
    return String(e) === engine && isCurrent(of) ? `data:image/svg+xml,${encodeURIComponent(innerWidth <= 540 ? narrow : svg)}` : undefined;
  } catch {
    // A damaged poster costs only the preview.
    return undefined;
  }
}
