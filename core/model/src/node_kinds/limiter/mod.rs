//! Limiters: one limit for all processes of a service, which ask before they begin (a rate limit service).

mod driver;
pub mod params;
mod plan;
#[cfg(test)]
mod tests;
