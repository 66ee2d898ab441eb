//! Validates and plans a client.

use netsplit_base::params::{Issue, Issues, Money, Path, Rate, unknown};
use netsplit_base::time::Instant;
use netsplit_base::topology::Subtitle;
use netsplit_engine::plan::{
    Capabilities, Load, MixSettings, NodeSettings, TypeSettings, WorkloadSettings,
};
use netsplit_engine::vocabulary::Verb;
use netsplit_machines::traffic::RateCurve;

use super::params::Client;
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver};
use crate::scenario::phrase::{Phrase, Role};
use crate::scenario::{Arrivals, Mix, Open, RequestOperation, Workload};

/// The maximum number of operations of a journey.
const MAX_JOURNEY_LENGTH: usize = 1000;

impl NodeKind for Client {
    fn traits(&self) -> Capabilities {
        Capabilities {
            sends: true,
            refuses_calls: Some("clients cannot receive calls"),
            ..Capabilities::default()
        }
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::one(&self.zone, Money(0.0))
    }

    fn role(&self, site: NodeContext<'_>) -> Role {
        let load = site.scenario.global.load;
        let phrase = |workload: &Workload| match workload {
            Workload::Open(open) => Phrase::number("", open.rate.0 * load, 5, "/s"),
            Workload::Closed(closed) => {
                let users = libm::round(f64::from(closed.users) * load).max(1.0);
                Phrase::count(users as u32, "user", "")
            }
        };
        Role::of(site.scenario.workload.get(site.name).map(phrase).into_iter().collect())
    }

    fn detail(&self, _: Option<String>) -> Subtitle {
        Subtitle::new(None, &["client"])
    }

    fn check(&self, site: NodeContext<'_>, _: &Path, issues: &mut Issues) {
        let path = Path::root().child("workload").child(site.name);
        let Some(workload) = site.scenario.workload.get(site.name) else {
            return issues.add(
                &path,
                "expected a workload for this client, found none; add one under `workload`",
            );
        };
        site.check_calls(&[workload.target()], &path.child("to"), issues);
        check_rate_curve(workload, &path, issues);
        check_types(&workload.mix().requests, site, &path, issues);
        if let Workload::Closed(closed) = workload
            && closed.journey.len() > MAX_JOURNEY_LENGTH
        {
            let journey_length = closed.journey.len();
            let problem = format!(
                "expected a user journey of at most {MAX_JOURNEY_LENGTH} operations, found {journey_length}"
            );
            issues.add(&path.child("journey"), problem);
        }
    }

    fn writes_to(&self, site: NodeContext<'_>, _: &str) -> bool {
        let workload = site.scenario.workload.get(site.name);
        workload.is_some_and(|workload| workload.writes(&site.scenario.requests))
    }

    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let workload = &resolver.scenario.workload[resolver.name];
        let mix = resolve_mix(workload.mix(), resolver)
            .map_err(|problem| Issue::new(format!("workload.{}.mix", resolver.name), problem))?;
        Ok(NodeSettings {
            workload: Some(WorkloadSettings {
                load: resolve_load(workload),
                mix,
                first: workload.mix().first,
            }),
            ..NodeSettings::default()
        })
    }
}

/// Reports unknown request types, and a mix whose weights are all zero.
fn check_types(type_names: &[String], site: NodeContext<'_>, path: &Path, issues: &mut Issues) {
    let path = path.child("mix").child("requests");
    let types = &site.scenario.requests;
    for name in type_names.iter().filter(|name| !types.contains_key(*name)) {
        let problem = unknown("request type", name, types.keys().map(String::as_str));
        issues.add(&path, problem);
    }
    let used_types = type_names.iter().filter_map(|name| types.get(name));
    if !type_names.is_empty()
        && used_types.map(|request_type| request_type.share).sum::<f64>() == 0.0
    {
        issues.add(&path, "expected at least one request type with a `weight` above 0, found none");
    }
}

/// Resolves the mix of a client's requests.
fn resolve_mix(mix: &Mix, resolver: &mut Resolver<'_>) -> Result<MixSettings, String> {
    if mix.requests.is_empty() {
        return Ok(MixSettings::Plain {
            reads: mix.reads.0,
            keys: resolver.keys(mix.keys, mix.skew)?,
        });
    }
    let types = &resolver.scenario.requests;
    let used_types = || types.iter().filter(|(name, _)| mix.requests.contains(name));
    let total_weight: f64 = used_types().map(|(_, request_type)| request_type.share).sum();
    let mut cumulative_share = 0.0;
    let mut settings = Vec::new();
    for (name, request_type) in used_types() {
        cumulative_share += request_type.share / total_weight;
        let (keys, skew) = mix.key_count_and_skew(request_type);
        settings.push(TypeSettings {
            kind: resolver.kind_of(name),
            up_to: cumulative_share,
            verb: verb(request_type.does),
            keys: resolver.keys(keys, skew)?,
        });
    }
    Ok(MixSettings::Types(settings))
}

fn check_rate_curve(workload: &Workload, path: &Path, issues: &mut Issues) {
    let Workload::Open(open) = workload else {
        return;
    };
    if let (Some(ramp), Some(spike)) = (&open.ramp, &open.spike)
        && spike.at < ramp.at + ramp.over
        && ramp.at < spike.at + spike.lasts
    {
        issues.add(
            &path.child("spike"),
            "expected the traffic spike before or after the load ramp, found that the two overlap; change the spike's start time `at`",
        );
    }
}

fn resolve_load(workload: &Workload) -> Load {
    match workload {
        Workload::Open(open) => Load::Open {
            spike: open
                .spike
                .as_ref()
                .map(|it| (Instant::ZERO + it.at, Instant::ZERO + it.at + it.lasts)),
            curve: rate_curve(open),
            poisson: open.arrivals == Arrivals::Poisson,
            users: open.users.unwrap_or_default(),
        },
        Workload::Closed(closed) => Load::Closed {
            users: closed.users,
            think: closed.think.sampler(),
            think_mean: closed.think.mean().unwrap_or(1.0),
            requests: closed.requests,
            journey: closed.journey.iter().copied().map(verb).collect(),
            tokens: closed.tokens,
        },
    }
}

fn verb(operation: RequestOperation) -> Verb {
    match operation {
        RequestOperation::Read => Verb::Read,
        RequestOperation::Write => Verb::Write,
    }
}

fn rate_curve(open: &Open) -> RateCurve {
    let Rate(rate) = open.rate;
    let mut curve = RateCurve::steady(rate);
    if let Some(ramp) = &open.ramp {
        curve = curve.ramped(ramp.to.0, ramp.at, ramp.over);
    }
    if let Some(spike) = &open.spike {
        curve = curve.spiked(spike.rate.0, spike.at, spike.lasts);
    }
    curve
}
