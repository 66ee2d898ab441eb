// Messages between a frame and its element.

/** @type {(kind: string, fields?: object) => void} */
export const send = (kind, fields) => parent.postMessage({ netsplit: kind, ...fields }, "*");

/** @type {(kind: string, handle: (data: any) => void, signal?: AbortSignal) => void} */
export const listen = (kind, handle, signal) =>
  addEventListener("message", ({ source, data }) => source === parent && data?.netsplit === kind && handle(data), { signal });

let lastId = 0;

/**
 * @param {string} kind
 * @param {object} fields
 */
export function request(kind, fields) {
  const [id, answered] = [++lastId, new AbortController()];
  send(kind, { id, ...fields });
  return new Promise((resolve) => listen("reply", (reply) => reply.id === id && resolve(reply.value), answered.signal)).finally(() => answered.abort());
}
