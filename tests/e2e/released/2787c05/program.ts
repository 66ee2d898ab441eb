import { parse, run, type Scenario } from "netsplit";
import remarkNetsplit from "netsplit/remark";

const design: Scenario = {
  v: 1,
  nodes: {
    users: { kind: "client" },
    app: { kind: "service", threads: 8, zones: ["eu/a"], rollout: { max_surge: "25%" } },
    cache: { kind: "cache", write: "write-through" },
  },
  workload: { users: { loop: "open", to: "app", rate: "50/s" } },
  slos: [{ want: "availability >= 99%" }],
};
await run(design);

const { scenario } = await parse("?lab=start");
const { app } = scenario.nodes;
if (app.kind === "service") app.rollout = { max_unavailable: "10%" };
scenario.slos = design.slos;
export const parsed: Scenario = scenario;
export const plugins = [remarkNetsplit];
