//! Parameters of a balancer.

use netsplit_base::params::{Money, declare};

declare! {
    /// A load balancer forwards each request to one replica of its backend. The `balance` setting of its call selects the algorithm.
    pub struct Balancer {
        /// Number of replicas.
        replicas: u32 = 1, in 1.0..=200.0, @fixed;
        /// Availability zones, each written `region/zone`. Replicas are assigned to the zones round-robin.
        zones: Vec<String> = vec!["home/a".to_owned()], @fixed;
        /// Monthly price per replica.
        price: Money = Money(20.0), in 0.0..=1e6;
    }
}
