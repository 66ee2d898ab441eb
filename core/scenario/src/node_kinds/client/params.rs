//! Parameters of a client.

use netsplit_base::params::declare;

declare! {
    /// A source of requests. Its entry in `workload` sets the load.
    pub struct Client {
        /// The client's availability zone, written `region/zone`. If the scenario names only one region, the default is the zone `a` of that region.
        zone: String = "home/a".to_owned(), @fixed;
    }
}
