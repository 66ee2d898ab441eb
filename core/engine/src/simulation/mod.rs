//! Nodes of a diagram, run on the kernel: clients, balancers, services, stores and sagas.

mod budget;
mod call;
mod client;
mod connections;
mod delivery;
mod drive;
mod event;
mod event_loop;
mod faults;
mod inside;
mod outages;
mod rollout;
mod startup;
mod task;
mod timers;
mod unfinished;

pub use event::Event;
pub use event_loop::{Progress, Simulation};
