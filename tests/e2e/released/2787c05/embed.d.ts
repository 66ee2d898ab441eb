/**
 * Defines the element `<netsplit-lab>`. The element's script and its frames load from `site`, and from nowhere else.
 *
 * Calling it again with the same site does nothing. So does calling it without a document, as in server-side rendering.
 *
 * @param site the address where you serve this package's `runtime/` or `site/` folder, absolute or relative to the page: `"/netsplit/"`
 * @returns a promise that rejects if the site cannot be loaded, or if the element is already defined for another site
 */
export function defineLabElement(site: string | URL): Promise<void>;
