// Does the slow work of a build, on all cores, before Trunk assembles the site. Trunk then finds the page compiled.

import { PAGE, TOOLS, buildBinary, compileBinary, finishBinary } from "./binaries.mjs";
import { generateAssets, withoutVerbatimPrefix } from "./site.mjs";

async function buildBinaries() {
  await compileBinary(PAGE);
  await Promise.all([process.env.TRUNK_PROFILE === "release" && finishBinary(PAGE), buildBinary(TOOLS)]);
}

// While serving, serve.mjs builds the rest after the page, so that a change of the page does not wait for it.
if (process.env.NETSPLIT_SERVING) await compileBinary(PAGE);
else {
  // No step is left running after another has failed.
  const outcomes = await Promise.allSettled([buildBinaries(), generateAssets(withoutVerbatimPrefix(process.env.TRUNK_STAGING_DIR ?? ""))]);
  for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
}
