//! Validates and plans a service.

use crate::node_kinds::compile::compile;
use crate::scenario::phrase::{Phrase, Role};
use std::collections::BTreeMap;

use netsplit_base::collections::collect_map;
use netsplit_base::params::{Issues, Path, Ratio};
use netsplit_base::time::Span;
use netsplit_base::topology::Subtitle;
use netsplit_engine::plan::{Capabilities, Handlers, NodeSettings, Notice, StartupSettings};
use netsplit_engine::vocabulary::Verb;
use netsplit_machines::resilience::ProbeSettings;
use netsplit_machines::traffic::SlowdownModel;

use super::params::{Autoscale, Cpu, Service, Startup};
use super::{
    authentication, effects, handlers, lifecycle, registration, repeated_transactions,
    unused_limits,
};
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver, slots};
use crate::node_kinds::{endpoints, health};
use crate::scenario::{RequestOperation, RequestType, Step};

impl Service {
    fn check_probes(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        for (field, probe) in [("readiness", &self.readiness), ("liveness", &self.liveness)] {
            if let Some(probe) = probe {
                let check = (probe.check, probe.endpoint.as_deref());
                health::check_endpoint(site.scenario, site.name, check, &path.child(field), issues);
            }
        }
        if let Some(probe) = self.liveness.as_ref().filter(|probe| probe.successes != 1) {
            let threshold = probe.successes;
            let problem = format!(
                "expected a success threshold of 1 for a liveness probe, found {threshold}; remove `successes`"
            );
            issues.add(&path.child("liveness").child("successes"), problem);
        }
    }

    fn check_deployment(&self, path: &Path, issues: &mut Issues) {
        if let Some(autoscale) = &self.autoscale {
            autoscale.check(self.cpu.is_some(), &path.child("autoscale"), issues);
        }
        if let Some(rollout) = &self.rollout {
            rollout.check(&path.child("rollout"), issues);
        }
    }

    /// The contention and warm-up model, if either is configured.
    fn slowdown_model(&self) -> Option<SlowdownModel> {
        let contention_params = self.strain.as_ref();
        let warm_up_params = self.warm_up.as_ref();
        (contention_params.is_some() || warm_up_params.is_some()).then(|| SlowdownModel {
            linear: contention_params.map_or(0.0, |contention| contention.linear),
            quadratic: contention_params.map_or(0.0, |contention| contention.quadratic),
            warm_up: warm_up_params.map_or(Span::ZERO, |warm_up| warm_up.lasts),
            cold: warm_up_params.map_or(1.0, |warm_up| warm_up.factor),
        })
    }

    /// The handler of an operation, or else the handler `any`.
    fn handler_steps(&self, operation: &str) -> &[Step] {
        let handler = self.handlers.get(operation);
        handler.or_else(|| self.handlers.get("any")).map_or(&[], Vec::as_slice)
    }

    /// The steps for a request: authentication, if the service has it, then `steps`.
    fn with_authentication(&self, steps: &[Step]) -> Vec<Step> {
        let auth_settings = self.authenticate.iter();
        let auth_step = auth_settings.map(|authentication| Step::Work(authentication.work.clone()));
        auth_step.chain(steps.iter().cloned()).collect()
    }

    /// The steps for a request type, or `None` if the type uses its operation's default handler.
    fn steps_of_type(&self, name: &str, request: &RequestType) -> Option<Vec<Step>> {
        if request.forged && self.authenticate.is_some() {
            let rejection = Step::Fail(BTreeMap::from([("401".to_owned(), Ratio(1.0))]));
            return Some(self.with_authentication(&[rejection]));
        }
        Some(self.with_authentication(self.handlers.get(name)?))
    }
}

fn startup_settings(params: &Startup) -> StartupSettings {
    StartupSettings {
        takes: params.takes.sampler(),
        probe: ProbeSettings {
            delay: params.delay,
            period: params.period,
            failures: params.failures,
            back_off: params.back_off,
            longest: params.longest,
        },
    }
}

impl NodeKind for Service {
    fn traits(&self) -> Capabilities {
        Capabilities { takes_events: true, ..Capabilities::default() }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(self.replicas, &self.zones, self.price)
    }

    fn concurrency(&self) -> Option<u32> {
        self.concurrency
    }

    fn role(&self, _: NodeContext<'_>) -> Role {
        let is_replicated = self.replicas > 1 || self.autoscale.is_some();
        let threads = self.concurrency.map(|count| Phrase::threads(count, is_replicated));
        let mut facts = Vec::from_iter(threads);
        facts.extend(self.queue.map(|length| Phrase::number("queue ", length.into(), 3, "")));
        facts.extend(self.queueing.codel.as_ref().map(|_| Phrase::new("CoDel")));
        if let Some(Autoscale { min, max, .. }) = &self.autoscale {
            facts.push(Phrase::new(&format!("autoscales {min}\u{2013}{max}")));
        }
        Role::of(facts)
    }

    fn detail(&self, processes: Option<String>) -> Subtitle {
        let range = self
            .autoscale
            .as_ref()
            .map(|Autoscale { min, max, .. }| format!("{min}-{max} replicas"));
        let is_replicated = self.replicas > 1 || range.is_some();
        let suffix = if is_replicated && self.concurrency.is_some() { " each" } else { "" };
        Subtitle::new(range.or(processes), &[&(slots(self.concurrency) + suffix)])
    }

    fn callees(&self, site: NodeContext<'_>) -> Vec<String> {
        let callees = site.scenario.callees(site.name).into_iter();
        callees.chain(self.registers_at()).map(str::to_owned).collect()
    }

    fn handlers(&self) -> Option<&BTreeMap<String, Vec<Step>>> {
        Some(&self.handlers)
    }

    fn check(&self, site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        handlers::check(self, site, path, issues);
        effects::check(self, path, issues);
        self.check_deployment(path, issues);
        if let Some(cpu) = &self.cpu {
            cpu.check(&path.child("cpu"), issues);
        }
        self.check_probes(site, path, issues);
        if let Some(settings) = &self.registers {
            registration::check(settings, site, &path.child("registers"), issues);
        }
    }

    fn notices(&self, site: NodeContext<'_>, path: &Path) -> Vec<Notice> {
        let mut notices = handlers::notices(self, site, path);
        notices.extend(authentication::forged_events_notice(self, site, path));
        notices.extend(effects::unused_notice(self, site, path));
        notices.extend(lifecycle::slow_boot_notice(self, path));
        notices.extend(unused_limits::notices(self, site, path));
        notices.extend(repeated_transactions::notices(self, site, path));
        let registers = self.registers.as_ref();
        notices.extend(
            registers
                .and_then(|registers| registration::session_expiry_notice(registers, site, path)),
        );
        notices
    }

    fn registers_at(&self) -> Option<&str> {
        self.registers.as_ref().map(|registers| registers.at.as_str())
    }

    fn writes_to(&self, site: NodeContext<'_>, callee: &str) -> bool {
        let top_level_steps = self.handlers.values().flatten();
        let mut all_steps = top_level_steps.flat_map(Step::with_descendants);
        // An endpoint runs for reads and writes alike.
        let endpoint_names = endpoints::names(site.scenario);
        let endpoint_handlers = endpoint_names.iter().filter_map(|name| self.handlers.get(name));
        let write_steps = self.handler_steps("write").iter().chain(endpoint_handlers.flatten());
        let mut write_steps = write_steps.flat_map(Step::with_descendants);
        write_steps
            .any(|step| !matches!(step, Step::Read(_)) && handlers::calls_directly(step, callee))
            || all_steps.any(|step| match step {
                Step::CompareAndSet(store) => store == callee,
                Step::Transaction(transaction) => transaction.at == callee,
                _ => false,
            })
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let program = |operation: &str, writes: bool| {
            compile(resolver, &self.with_authentication(self.handler_steps(operation)), writes)
        };
        let read = program("read", false);
        let write = program("write", true);
        let program_for = |verb: Verb| if verb.mutates() { &write } else { &read }.clone();
        let types = resolver.scenario.requests.iter();
        let types = types.filter_map(|(name, request_type)| {
            let steps = self.steps_of_type(name, request_type)?;
            let is_write = request_type.does == RequestOperation::Write;
            Some((resolver.kind_of(name), compile(resolver, &steps, is_write)))
        });
        let topics = resolver.shape.topics.iter();
        let topics = topics.filter(|name| self.handlers.contains_key(*name));
        let event_handlers = topics.map(|name| (resolver.shape.topic(name), program(name, true)));
        let endpoints = self.handlers.keys().filter_map(|name| {
            let number = resolver.shape.endpoint(name)?;
            Some((number, [false, true].map(|writes| program(name, writes))))
        });
        let request_types = resolver.scenario.requests.iter();
        let forged_types = request_types
            .filter(|(_, request_type)| request_type.forged && self.authenticate.is_some());
        let rejected_kinds = forged_types.map(|(name, _)| resolver.kind_of(name));
        Ok(NodeSettings {
            pool: self.pool(),
            pace: self.slowdown_model(),
            max_requests: self.out_of_memory.as_ref().map(|limit| limit.requests),
            cpu: self.cpu.as_ref().map(Cpu::settings),
            startup: self.startup.as_ref().map(startup_settings),
            readiness: self
                .readiness
                .as_ref()
                .map(|probe| health::probe_settings(probe, resolver.shape)),
            liveness: self
                .liveness
                .as_ref()
                .map(|probe| health::probe_settings(probe, resolver.shape)),
            handlers: Handlers::each(program_for)
                .with_types(collect_map(types.chain(event_handlers)))
                .with_endpoints(collect_map(endpoints), rejected_kinds.collect()),
            machine: registration::heartbeat_settings(self.registers.as_ref(), resolver),
            ..NodeSettings::default()
        })
    }
}
