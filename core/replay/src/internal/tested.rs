//! Private items that the tests in `netsplit-model` check directly. They are no API.

pub mod latest {
    pub use crate::figures::queue::latest::Latest;
}

pub mod index {
    pub use crate::figures::ring::index::ring_position;
}

pub mod impairment {
    pub use crate::replay::impairment::{RouteLinks, of_process};
}
