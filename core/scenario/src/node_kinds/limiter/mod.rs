//! Rate limit services: one global limit that every process of a service checks before it handles a request.

mod driver;
pub mod params;
pub(crate) mod plan;
