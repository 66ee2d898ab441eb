//! Clients generate requests: at a given rate (open loop), or from users who wait for each response (closed loop).

pub mod params;
mod plan;
