//! Nodes of a diagram, run on the kernel: clients, balancers, services, stores and sagas.

mod budget;
mod call;
mod client;
mod connections;
mod delivery;
mod drive;
mod event;
mod faults;
mod inside;
mod outages;
mod rollout;
mod simulation;
mod startup;
mod task;
mod timers;
mod unfinished;

pub use event::Event;
pub use simulation::{Progress, Simulation};
