//! Turns measured CPU usage into CPU time per request, by the utilisation law: demand = usage / throughput.
//!
//! A handler's self time is split at a cap: the part below becomes `work` (CPU time) and the rest becomes `wait`. The cap is chosen so that the mean
//! work equals the demand. Demand beyond the self time, such as garbage collection, becomes background work.

use netsplit_base::random::Distribution;
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::Provenance::{Assumed, Measured};
use serde_json::{Value, json};

use super::self_time::{self, ServicePool, map_times};
use super::system::{DeclaredSystem, list_items};
use super::top::CpuUsage;
use crate::system_import::draft::ScenarioDraft;
use crate::system_import::fit::scenario::TraceFit;

/// `kubectl top` prints whole millicores.
const ONE_MILLICORE: f64 = 0.001;

/// The number of requests that are simulated to estimate the wait for the CPU.
const SIMULATED_REQUESTS: f64 = 2000.0;

const BISECTIONS: u32 = 48;

impl DeclaredSystem {
    /// Applies a service's measured CPU usage. If the measurement cannot be used, adds a note and returns false.
    pub(super) fn apply_usage(
        &mut self,
        draft: &mut ScenarioDraft,
        fit: TraceFit<'_>,
        pool: &ServicePool,
        usage: CpuUsage,
    ) -> bool {
        let traced_node = &fit.graph.nodes[pool.traced_node];
        let node = &draft.scenario["nodes"][&pool.name];
        let limit = node["cpu"]["limit"].as_f64();
        let skip_reason = if node["kind"] != "service" {
            Some(
                "CPU is modelled only for services, so the measured CPU usage of these nodes is ignored",
            )
        } else if traced_node.capacity_limit.is_some() {
            Some(
                "The capacity of these services is measured from traces, so their CPU usage is ignored",
            )
        } else if !fit.load.is_measured {
            Some("The traces show no request rate, so the CPU usage of these services is ignored")
        } else if limit
            .is_some_and(|limit| usage.cores > (1.0 + ONE_MILLICORE) * limit * usage.pod_count)
        {
            Some(
                "These services use more CPU than their limit, so their CPU usage is ignored; exclude sidecars with `kubectl top pods --containers`",
            )
        } else {
            None
        };
        if let Some(introduction) = skip_reason {
            self.notes.add_to_list(introduction, &traced_node.label);
            return false;
        }
        let cores = usage.cores.max(ONE_MILLICORE);
        let cpu_seconds_per_visit = cores / (pool.rate(fit) * fit.capacity.peak_load_factor());
        self.set_replicas_and_cores(draft, &pool.name, usage);
        set_cpu_demand(draft, fit, pool, cpu_seconds_per_visit);
        let capacity_note = match limit {
            Some(limit) => format!(
                "At its CPU limit, a replica serves {}; the measured pods saturate at {:.1} times the recorded load",
                Unit::PerSecond.print(limit / cpu_seconds_per_visit),
                limit * usage.pod_count / cores
            ),
            None => format!(
                "It has no CPU limit, so its number of cores is assumed; set `nodes.{}.cpu.cores`",
                pool.name
            ),
        };
        self.notes.general.push(format!(
            "{} uses {:.0}m of CPU, which is {} per request. {capacity_note}.",
            pool.name,
            1000.0 * cores,
            Unit::Seconds.print(cpu_seconds_per_visit)
        ));
        true
    }

    /// Sets a service's replica count to the number of measured pods, and gives each enough cores for the measured usage.
    fn set_replicas_and_cores(&mut self, draft: &mut ScenarioDraft, name: &str, usage: CpuUsage) {
        let node = &draft.scenario["nodes"][name];
        let bound = |key: &str| node["autoscale"][key].as_f64();
        let pods = usage
            .pod_count
            .round()
            .min(bound("max").unwrap_or(1000.0))
            .max(bound("min").unwrap_or(1.0));
        if node["replicas"].as_f64() != Some(pods) {
            let introduction =
                "The replica count of these services is taken from the `kubectl top` output";
            self.notes.add_to_list(introduction, name);
        }
        if node["cpu"]["limit"].is_null() {
            let request = node["cpu"]["request"].as_f64().unwrap_or_default();
            let cores =
                (2.0 * usage.cores / usage.pod_count).max(request).ceil().clamp(4.0, 1024.0);
            draft.set(&format!("nodes.{name}.cpu.cores"), json!(cores as u32), Assumed);
        }
        draft.set(&format!("nodes.{name}.replicas"), json!(pods as u32), Measured);
    }
}

/// Rewrites the handlers of a service so that a visit takes `demand` seconds of CPU time on average.
fn set_cpu_demand(draft: &mut ScenarioDraft, fit: TraceFit<'_>, pool: &ServicePool, demand: f64) {
    let node = &draft.scenario["nodes"][&pool.name];
    let times = weighted_work_times(node, fit, pool);
    let mean_work = |cap: Span| -> f64 {
        let capped_mean =
            |self_time: &Distribution| map_times(self_time, &|time| time.min(cap))?.mean();
        times.iter().filter_map(|(share, self_time)| Some(share * capped_mean(self_time)?)).sum()
    };
    let mut low = Span::ZERO;
    let mut cap = Span(1 << BISECTIONS);
    let non_cpu_time = mean_work(cap) - demand;
    for _ in 0..BISECTIONS {
        let middle = Span(u64::midpoint(low.0, cap.0));
        *(if mean_work(middle) < demand { &mut low } else { &mut cap }) = middle;
    }
    // The traced times already include waiting for the CPU. Subtract it, because the simulation adds it again.
    let delay = cpu_delay(node, pool.rate(fit), demand).unwrap_or_default();
    let wait_scale = (1.0 - delay / non_cpu_time.max(1e-9)).clamp(0.0, 1.0);
    let cap = whole_micros(cap.as_secs()).max(Span(1000));
    self_time::split_service_work(draft, &pool.name, Measured, &|self_time| {
        let wait = |time: Span| whole_micros(wait_scale * (time.as_secs() - cap.as_secs()));
        map_times(self_time, &|time| time.min(cap)).zip(map_times(self_time, &wait))
    });
    let background_work = whole_micros(-non_cpu_time);
    let handlers = draft.scenario["nodes"][&pool.name]["handlers"].as_object_mut();
    let handlers = handlers.filter(|_| background_work > Span::ZERO).into_iter().flatten();
    for steps in handlers.filter_map(|(_, steps)| steps.as_array_mut()) {
        steps.push(json!({ "async": [[{ "work": background_work.to_string() }]] }));
    }
}

/// Rounds seconds to microseconds; a negative time becomes zero.
fn whole_micros(seconds: f64) -> Span {
    Span(((seconds * 1e6).round() as u64).saturating_mul(1000))
}

/// The `work` steps of a service, each with the ratio of visits that run it.
fn weighted_work_times(
    node: &Value,
    fit: TraceFit<'_>,
    pool: &ServicePool,
) -> Vec<(f64, Distribution)> {
    let endpoints =
        || fit.graph.endpoints.iter().filter(|endpoint| endpoint.node == pool.traced_node);
    let visit_count: usize = endpoints().map(|endpoint| endpoint.visits.len()).sum();
    let mut pending_steps: Vec<_> = endpoints()
        .map(|endpoint| {
            (endpoint.visits.len() as f64 / visit_count as f64, &node["handlers"][&endpoint.id])
        })
        .collect();
    let mut times = Vec::new();
    while let Some((share, steps)) = pending_steps.pop() {
        for step in list_items(steps) {
            times.extend(self_time::work_of(step).map(|work| (share, work)));
            let weight = |arm: &Value| arm["weight"].as_f64().unwrap_or(1.0);
            let arms = list_items(&step["branch"]);
            let total: f64 = arms.iter().map(weight).sum();
            pending_steps.extend(arms.iter().map(|arm| (share * weight(arm) / total, &arm["do"])));
        }
    }
    times
}

/// Estimates the mean delay in seconds that CPU sharing and throttling add to a visit, by simulating only the service's CPU.
fn cpu_delay(node: &Value, rate: f64, demand: f64) -> Option<f64> {
    let handlers = json!({ "any": [{ "work": whole_micros(demand).to_string() }] });
    let service = json!({ "kind": "service", "replicas": node["replicas"], "concurrency": node["concurrency"], "cpu": node["cpu"], "handlers": handlers });
    let scenario = json!({
        "v": 1,
        "duration": whole_micros((SIMULATED_REQUESTS / rate).clamp(1.0, 3600.0)).to_string(),
        "cool_down": "0s",
        "network": { "latency": "0s" },
        "nodes": { "users": { "kind": "client" }, "app": service },
        "workload": { "users": { "loop": "open", "to": "app", "rate": format!("{rate:.3}/s") } },
    });
    let summary = runner::summarise(&Document::from_value(scenario).ok()?, 1).ok()?;
    Some(summary.metric("mean_success")?.value? - demand)
}
