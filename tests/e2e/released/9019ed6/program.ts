import { parse, run, type Scenario, type ScenarioError, type Summary } from "netsplit";

const scenario: Scenario = (await parse("?lab=start")).scenario;
const pending: Promise<Summary> = run(scenario, { sample: 10 });
export const names: string[] = await pending.then(
  ({ state_timelines }) => state_timelines.map(({ id }) => id),
  (error: ScenarioError) => error.issues.map(({ path }) => path),
);
