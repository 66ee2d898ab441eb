import { parse, run, type Outcome, type Scenario } from "netsplit";

const scenario: Scenario = parse("?lab=start").scenario;
const outcome: Outcome = run(scenario, { seed: 7, set: { rate: "300/s" } });
export const results: [string | null, number, number] = [outcome.digest, outcome.metrics.length, outcome.bands.length];
