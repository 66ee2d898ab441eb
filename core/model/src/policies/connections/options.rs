//! Further keys of a connection pool.

use netsplit_base::params::{Issues, Path, declare};
use netsplit_base::time::Span;
use netsplit_engine::plan::data_access::HoldsConnection;
use netsplit_engine::plan::{Settings, Shape};

use crate::scenario::extension::Extension;
use crate::scenario::{Kind, Scenario};

declare! {
    /// How a pool opens connections, and when they return to it.
    pub(crate) struct PoolOptions {
        /// Connect timeout: the time limit of each round trip that opens a connection. Defaults to the call's `timeout`, or else
        /// to `wait` if the callee has several instances.
        connect_timeout: Option<Span> = None, in 0.000_01..=3600.0;
        /// Holds a connection from a request's first call until its handler ends, as an open transaction or an ORM session does.
        /// A slow call to another service then exhausts the connection pool.
        hold: bool = false, @fixed;
    }
}

impl Extension for PoolOptions {
    const OWNER: &'static [&'static str] = &["calls", "*", "connections"];

    fn apply(
        self,
        owner: &str,
        scenario: &Scenario,
        shape: &Shape,
        settings: &mut Settings,
    ) -> Result<(), Issues> {
        let name = owner.split('.').nth(1).unwrap_or_default();
        // A call that only a control enables has no route.
        let Some(route) = shape
            .topology
            .routes
            .iter()
            .position(|own| own.name == name)
        else {
            return Ok(());
        };
        let (path, mut issues) = (Path::root().child(owner), Issues::default());
        if self.connect_timeout.is_some() {
            settings.routes[route].connect_timeout = self.connect_timeout;
            if scenario.calls[name].reconnect.is_some() {
                issues.add(&path.child("connect_timeout"), "expected either `connect_timeout` or `reconnect`, found both; use `reconnect.timeout`");
            }
        }
        if self.hold {
            settings.route_extensions_mut(route).insert(HoldsConnection);
            let caller = &scenario.nodes[name.split("->").next().unwrap_or_default()].kind;
            if !matches!(caller, Kind::Service(_)) {
                let problem = format!(
                    "expected a service as the caller, found a node of kind {}; remove `hold`",
                    caller.word()
                );
                issues.add(&path.child("hold"), problem);
            }
        }
        issues.or(())
    }
}
