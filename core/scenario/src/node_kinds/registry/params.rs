//! Parameters of a registry.

use netsplit_base::random::Distribution;
use netsplit_base::time::Span;

use crate::node_kinds::shared::node;

node! {
    /// A service registry, such as Consul or Eureka. Calls that use `discovery` look up the registered instances here.
    /// Registrations survive a registry crash, and their TTLs restart.
    pub struct Registry {
        /// Time to live (TTL): how long a service instance stays in the registry after its last heartbeat.
        ttl: Span = Span::from_millis(10_000), in 0.001..=86400.0;
        /// Time that the service registry takes to process one request.
        work: Distribution = Distribution::Constant(Span(200_000));
    }
    shared {
        threads: 64;
        connections;
        zone;
        price: 100.0;
    }
}
