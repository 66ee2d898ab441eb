import { diagnose, type Diagnosis, type ScenarioInput } from "netsplit";

const input: ScenarioInput = {
  v: 1,
  nodes: {
    users: { kind: "client" },
    app: { kind: "service" },
    config: { kind: "store", replication: { mode: "raft", follower_requests: "forward", ignore_candidates: true } },
    db: { kind: "store", replication: { mode: "quorum", fail_fast: true } },
  },
  calls: { "app->config": null, "app->db": { retry: { attempts: 2, reselect: 3 } } },
  workload: { users: { loop: "open", to: "app", rate: 50 } },
  faults: [
    { fault: "crash", at: "2s", lasts: "1s", target: "db", wipe_disk: true },
    { fault: "slow", at: "4s", target: "config", factor: 10, disk: true },
  ],
  slos: ["p99 < 200ms"],
};

const diagnoses: Diagnosis[] = await diagnose(input, { seed: 7 });
export const paths: string[] = diagnoses.flatMap(({ triggers, fix }) => [...triggers, ...(fix?.set ?? [])]);
export const texts: (string | null)[] = diagnoses.flatMap(({ slo, trigger, cause, fix }) => [slo, trigger, cause, ...(fix ? [fix.text, fix.cost] : [])]);
export const isPartial: boolean = diagnoses.some((diagnosis) => diagnosis.stopped_early);
