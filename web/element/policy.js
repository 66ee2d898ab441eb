// The Content Security Policy that a page needs. A browser reports only the first thing that it blocks, so errors name the whole policy.

/**
 * @param {import("./protocol").Setup} setup
 * @param {string} page The address of the frame.
 * @returns {import("./protocol").Problem}
 */
export function policyAdvice({ home, isRuntime }, page) {
  const [host, frame] = [home, new URL(page, home)].map(({ origin }) => (origin === location.origin ? "'self'" : origin));
  const excerpt = isRuntime
    ? `script-src ${host} 'wasm-unsafe-eval'; style-src ${host} 'unsafe-inline'; connect-src ${host}; img-src ${host} data:; worker-src blob:`
    : `script-src ${host}; frame-src ${frame}; img-src ${host} data:`;
  return { message: "If this page has a Content Security Policy, it must allow all of these:", excerpt };
}
