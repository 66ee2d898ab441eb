import { run, type ScenarioInput } from "netsplit";

const input: ScenarioInput = {
  v: 1,
  nodes: {
    users: { kind: "client" },
    app: { kind: "service", replicas: 2, handlers: { any: [{ call: "orders" }] } },
    orders: { kind: "table", outbox: { publish: "placed", to: "bus", relays: 2 } },
    bus: { kind: "broker", topics: { placed: { to: ["mail"] } } },
    mail: { kind: "service" },
  },
  calls: { "app->orders": { timeout: "1s", retry: { attempts: 2 }, bulkhead: { permits: 20, counts: "calls" } } },
  workload: { users: { loop: "open", to: "app", rate: 50 } },
  faults: [{ fault: "errors", at: "0s", target: "app/2", ratio: "5%", slider: true }],
  introduction: {
    from: "1s",
    follow: "1s",
    pages: [{ heading: "Two relays", until: "2s", text: "Crash a replica.", crash: "app/2" }],
  },
};

export const result = await run(input);
