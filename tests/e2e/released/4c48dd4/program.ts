import { parse, run, type Scenario } from "netsplit";

type Balance = "random" | "round-robin" | "two-choices" | "least-outstanding" | "nearest" | "weighted" | "consistent-hash";

const { scenario } = await parse("?lab=rolling-deployment");
export const balancing: (Balance | undefined)[] = Object.values(scenario.calls ?? {}).map((call) => call.balance);
export const peaks: number[] = [];
for (const node of Object.values(scenario.nodes)) {
  if (node.kind !== "service") continue;
  const { replicas = 1, rollout } = node;
  peaks.push(replicas + (rollout?.max_surge ?? 0) - (rollout?.max_unavailable ?? 0));
  const order: "fifo" | "lifo" | "adaptive-lifo" | "priority" | "shares" | undefined = node.queueing?.order;
  node.label = [order, ...(node.zones ?? [])].join();
}

export function canaries({ nodes: { app } }: Scenario): number {
  return app.kind === "service" ? 2 * (app.rollout?.canary ?? 1) : 0;
}

scenario.nodes.db = { kind: "store" };
await run(scenario);
