import { diagnose, parse, run, type Scenario, type ScenarioInput, type StepInput } from "netsplit";

type Design = Scenario;
const tune = (design: Scenario): Design => ({ ...design, duration: "10s" });

const parsed = await parse("?lab=start");
parsed.scenario = tune(parsed.scenario);
let { scenario } = parse("?lab=start");
scenario = tune(scenario);
scenario.claims = scenario.claims?.filter(({ holds }) => holds);
export const lengths = [
  scenario.claims?.map((claim) => claim.says.length),
  scenario.story?.cues?.map((cue) => cue.says.length),
  scenario.story?.tries?.map((step) => (typeof step === "string" ? step : step.says).length),
  scenario.story?.table?.rows.map((row) => row.says.length),
];

const steps: StepInput[] = [{ try: [{ work: 0 }, { call: "db" }] }];
export const input: ScenarioInput = {
  v: 1,
  warmup: 0,
  nodes: {
    users: { kind: "client", zone: ["eu/a"] },
    lb: { kind: "Load balancer", zone: ["eu/a", "eu/b"] },
    app: { kind: "service", zones: "eu/a", handlers: { any: steps } },
    db: { kind: "store", replication: { mode: "raft", snapshot_after: "0" } },
  },
  calls: { "lb->app": null, "app->db": { timeout: 0, retry: { max_attempts: 2, on: ["BAD_GATEWAY"] } } },
  workload: { users: { loop: "open", to: "lb", rate: 400 } },
  faults: [{ fault: "network partition", at: 0, duration: "1s", from: ["db/leader"] }],
  slos: ["p99 < 200ms", { want: "availability > 99%" }],
};
await run(input);
await run({ ...scenario, objectives: ["p99 < 200ms"] });
export const settings: string[] = (await diagnose({ ...input, duration: "3s", slos: ["p99 < 100s"] }, { seed: 2 })).flatMap(({ fix }) => fix?.set ?? []);

// @ts-expect-error Only zero needs no unit.
input.calls = { "app->db": { timeout: 200 } };
// @ts-expect-error An option is not any string.
input.calls = { "app->db": { balance: "fastest" } };
// @ts-expect-error An option without aliases has one spelling.
input.calls = { "app->db": { balance: "Random" } };
// @ts-expect-error Readers of a `Scenario` expect long forms.
tune(input);
// @ts-expect-error So do readers of a parsed scenario.
scenario = input;
// @ts-expect-error The `any` in `Scenario` does not reach its fields.
tune(scenario).duration = true;
