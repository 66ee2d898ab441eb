import { parse, run, type Scenario, type ScenarioInput, type StepInput } from "netsplit";

const steps: StepInput[] = [{ try: [{ work: 0 }, { call: "db" }] }];
const input: ScenarioInput = {
  v: 1,
  warmup: 0,
  default_sliders: ["rate"],
  nodes: {
    users: { kind: "client", zone: ["eu/a"] },
    lb: { kind: "Load balancer" },
    app: { kind: "service", zones: "eu/a", handlers: { any: steps } },
    db: { kind: "store" },
  },
  calls: { "lb->app": null, "app->db": { timeout: 0, retry: { on: ["BAD_GATEWAY"], wait_for_deadline: true } } },
  workload: { users: { loop: "open", to: "lb", rate: 400 } },
  slos: ["p99 < 200ms"],
};
await run(input);

const tune = (design: Scenario): Scenario => ({ ...design, duration: "10s" });
let { scenario } = parse("?lab=start");
scenario = tune(scenario);
export const lengths = scenario.claims?.map((claim) => claim.says.length);
