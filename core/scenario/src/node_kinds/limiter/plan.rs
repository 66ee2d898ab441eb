//! Validates and plans a rate limit service.

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::topology::Subtitle;
use netsplit_engine::driver::{Driver, MachineSettings};
use netsplit_engine::plan::{Capabilities, NodeSettings, Op, Program};
use netsplit_machines::resilience::RateSettings;

use super::driver::LimiterDriver;
use super::params::Limiter;
use crate::node_kinds::contract::{Hosting, NodeContext, NodeKind, Resolver};
use crate::policies::limiter;
use crate::scenario::phrase::{Phrase, Role};

/// The resolved settings of a limiter.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Settings {
    pub(super) limit: RateSettings,
    pub(super) per_key: bool,
}

/// The rate limit of a limiter node, and whether it applies per key.
pub fn limit_of(node: &NodeSettings) -> Option<(RateSettings, bool)> {
    let settings = node.machine_as::<Settings>()?;
    Some((settings.limit, settings.per_key))
}

impl NodeKind for Limiter {
    fn traits(&self) -> Capabilities {
        Capabilities::default()
    }

    fn hosting(&self) -> Hosting<'_> {
        Hosting::of(1, self.zones(), self.price)
    }

    fn concurrency(&self) -> Option<u32> {
        self.concurrency
    }

    fn role(&self, _: NodeContext<'_>) -> Role {
        let scope = self.per_key.then(|| Phrase::new("per key"));
        Role::of([self.limit.phrase()].into_iter().chain(scope).collect())
    }

    fn detail(&self, _: Option<String>) -> Subtitle {
        let facts = [self.limit.word(), "per key"];
        Subtitle::new(None, if self.per_key { &facts } else { &facts[..1] })
    }

    fn check(&self, _: NodeContext<'_>, path: &Path, issues: &mut Issues) {
        if limiter::by_rate(&self.limit).is_none() {
            let problem = format!(
                "expected a bucket or window rate limit, found {}; an adaptive limit belongs in a call's `limit` policy, not on a limiter node",
                self.limit.word()
            );
            issues.add(&path.child("limit").child("by"), problem);
        }
    }

    fn settings(&self, _: &mut Resolver<'_>) -> Result<NodeSettings, Issues> {
        let program = Program::of(vec![Op::Work(self.work.sampler()), Op::Act]);
        let limit = limiter::by_rate(&self.limit);
        let settings = limit.map(|limit| Settings { limit, per_key: self.per_key });
        Ok(NodeSettings {
            pool: self.pool(),
            handlers: NodeSettings::handled_by(&program),
            machine: settings.map(|settings| Arc::new(settings) as Arc<dyn MachineSettings>),
            ..NodeSettings::default()
        })
    }
}

impl MachineSettings for Settings {
    fn driver(&self, _: u32, _: u32) -> Box<dyn Driver> {
        Box::new(LimiterDriver::new(*self))
    }

    /// Zero: the rare timer of a delayed request is ignored.
    fn expected_events(&self) -> f64 {
        0.0
    }
}
