import { parse, run, type CanonicalScenario, type Scenario, type Step } from "netsplit";
import remarkNetsplit, { type Options } from "netsplit/remark";

type Write = "through" | "behind" | "around";

const steps: Step[] = [{ work: "5ms" }];
const design: Scenario = {
  v: 1,
  question: "Is the cache worth its price?",
  nodes: {
    users: { kind: "client" },
    app: { kind: "service", handlers: { any: steps } },
    cache: { kind: "cache", write: "write-through", hit_ratio: "90%" },
  },
  workload: { users: { loop: "open", to: "app", rate: "50/s" } },
  slos: [{ want: "p99 < 200ms" }],
  claims: [{ text: "It is fast.", holds: "p99 < 200ms" }],
};
await run(design);
export const fields: Record<string, unknown> = design;
export const slos = design.slos?.map(({ want }) => want.trim());
export const words = design.claims?.map(({ says }) => says?.split(" ").map((word) => word.length));
export const rates = Object.values(design.workload).map((load) => load.loop === "open" && load.rate?.endsWith("/s"));

export interface Owned extends Scenario {
  owner: string;
}

let { scenario } = await parse("?lab=start");
export const canonical: CanonicalScenario = scenario;
export const both: Scenario & CanonicalScenario = scenario;
scenario = canonical;
scenario = both;
scenario = { ...scenario, duration: "30s" };
export const writes: (Write | undefined)[] = Object.values(scenario.nodes).map((node) => (node.kind === "cache" ? node.write : undefined));
export const first: string | undefined = scenario.claims?.[0].says.trim();
scenario.nodes.cache = { kind: "cache", write_policy: "write-through" };
scenario.claims?.push({ text: "It is fast.", holds: "p99 < 200ms" });
scenario.faults?.push({ fault: "network-partition", at: "5s", from: ["app"] });
await run(scenario);
await run(canonical);

const options: Options = { folder: "static/netsplit", url: "/netsplit/" };
remarkNetsplit(options)({ type: "root" }, { path: "post.md" });
