//! Parameters of a client.

use netsplit_base::params::declare;

declare! {
    /// Sends requests, as its `workload` says.
    pub struct Client {
        /// Zone the client is in, written `region/zone`.
        zone: String = "home/a".to_owned(), @fixed;
    }
}
