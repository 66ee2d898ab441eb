// The stored format of "My designs": a tree of versions in IndexedDB.
//
// A tab saves edits only to versions that it created, so tabs cannot overwrite each other, and a write needs no read before it. A design is a
// head: a version that no other continues. If two tabs continue the same version, both results are heads, and both are listed.

import { openDB } from "idb";

/**
 * @typedef {object} Content
 * @property {string} title
 * @property {string} scenario The last valid design, as JSON.
 * @property {string | null} text The last valid text. It is patched to match `scenario` before it is shown.
 * @property {string | null} draft Newer text that is invalid, or has not been checked.
 */

/**
 * @typedef {object} Lineage
 * @property {number} format
 * @property {string} id
 * @property {number} revision Counts the writes of this version.
 * @property {{ id: string, revision: number } | null} parent The version that this one continues.
 * @property {number} createdAt Milliseconds since the Unix epoch.
 * @property {number} savedAt
 */

/** @typedef {Content & Lineage} Version */

/** tests/e2e/designs-v1.json is a frozen sample. */
export const FORMAT = 1;

/** Versions that are kept of each design. */
const MAX_VERSIONS = 20;

const STORE = "versions";

/** @type {import("idb").IDBPDatabase | undefined} */
let database;

/** @type {Promise<import("idb").IDBPDatabase> | undefined} */
let connecting;

/** Opens the database. After a failure or a lost connection, the next call tries again. */
async function connect() {
  const disconnect = () => {
    database?.close();
    database = connecting = undefined;
  };
  try {
    connecting ??= openDB("netsplit-designs", 1, { upgrade: (own) => own.createObjectStore(STORE, { keyPath: "id" }), blocking: disconnect, terminated: disconnect });
    return (database = await connecting);
  } catch (error) {
    disconnect();
    throw error;
  }
}

/**
 * Writes a version. On an open connection it commits within the current task, so the write survives a closing tab. It resolves only once the write is on disk.
 * @param {Version} version
 */
export async function commit(version) {
  const transaction = (database ?? (await connect())).transaction(STORE, "readwrite", { durability: "strict" });
  const request = transaction.store.put(version);
  transaction.commit();
  await Promise.all([transaction.done, request]);
}

/**
 * Stores deleted versions again, except those that another tab has written since.
 * @param {Version[]} versions
 */
export async function undelete(versions) {
  const { store, done } = (await connect()).transaction(STORE, "readwrite");
  await Promise.all([done, ...versions.map(async (version) => (await store.getKey(version.id)) ?? store.put(version))]);
}

/** @type {() => Promise<Version[]>} */
export const readAll = async () => (await connect()).getAll(STORE);

/** @type {(id: string) => Promise<Version | undefined>} */
export const read = async (id) => (await connect()).get(STORE, id);

/** @type {(content: Content, parent?: Version) => Version} */
export function newVersion({ title, scenario, text, draft }, parent) {
  // `randomUUID` needs HTTPS.
  const [id, now] = [crypto.getRandomValues(new Uint32Array(3)).join("-"), Date.now()];
  const lineage = { format: FORMAT, id, revision: 0, parent: parent ? { id: parent.id, revision: parent.revision } : null };
  return { ...lineage, createdAt: now, savedAt: now, title, scenario, text, draft };
}

/**
 * Each design as its recent versions. The newest comes first in both lists.
 * @param {Version[]} versions
 */
export function designsOf(versions) {
  const byId = new Map(versions.map((version) => [version.id, version]));
  const continued = new Set(versions.map(({ parent }) => `${parent?.id} ${parent?.revision}`));
  const heads = versions.filter(({ id, revision }) => !continued.has(`${id} ${revision}`));
  /** @type {(version: Version | undefined, count: number) => Version[]} */
  const ancestry = (version, count) => (version && count ? [version, ...ancestry(byId.get(version.parent?.id ?? ""), count - 1)] : []);
  return heads.sort((one, other) => other.savedAt - one.savedAt).map((head) => ancestry(head, MAX_VERSIONS));
}

/**
 * Deletes the versions that no design needs, and returns them. Versions of another format stay.
 * @param {string} [head] The id of a design to delete too.
 */
export async function prune(head) {
  const transaction = (await connect()).transaction(STORE, "readwrite");
  /** @type {Version[]} */
  const all = await transaction.store.getAll();
  const kept = new Set(designsOf(all).filter(([{ id }]) => id !== head).flat());
  const deleted = all.filter((version) => version.format === FORMAT && (version.id === head || !kept.has(version)));
  // The other designs skip over a deleted ancestor, so that its parent does not become a head.
  const parent = deleted.find(({ id }) => id === head)?.parent ?? null;
  const orphans = [...kept].filter((version) => head && version.parent?.id === head);
  const writes = orphans.map((version) => transaction.store.put({ ...version, parent }));
  await Promise.all([transaction.done, ...writes, ...deleted.map(({ id }) => transaction.store.delete(id))]);
  return deleted;
}
