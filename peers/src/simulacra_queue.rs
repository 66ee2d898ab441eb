//! M/M/8 at a load of 0.8 on the crate `simulacra`: its loop, its queue of events, its random numbers.
//!
//! The same model as [`crate::kernel`]: exponential gaps of 1 ms, exponential work of 6.4 ms, eight slots.

use std::collections::VecDeque;

use simulacra::{Duration, SimRng, Simulation};

const MEAN_INTERARRIVAL: f64 = 1e6;
const MEAN_SERVICE_TIME: f64 = 6.4e6;
const SERVERS: u32 = 8;

#[derive(Debug)]
enum Event {
    Arrival(u32),
    Departure,
}

struct Station {
    rng: SimRng,
    busy: u32,
    waiting: VecDeque<u32>,
}

impl Station {
    fn exponential(&mut self, mean: f64) -> Duration {
        let nanos = -mean * (1.0 - self.rng.f64()).ln();
        Duration::from_nanos(nanos as u64)
    }

    fn handle(&mut self, simulation: &mut Simulation<Event>, event: &Event) {
        match event {
            Event::Arrival(request) => {
                let gap = self.exponential(MEAN_INTERARRIVAL);
                simulation.schedule_in(gap, Event::Arrival(request + 1));
                if self.busy < SERVERS {
                    self.busy += 1;
                    self.start(simulation);
                } else {
                    self.waiting.push_back(*request);
                }
            }
            Event::Departure if self.waiting.pop_front().is_some() => self.start(simulation),
            Event::Departure => self.busy -= 1,
        }
    }

    fn start(&mut self, simulation: &mut Simulation<Event>) {
        let work = self.exponential(MEAN_SERVICE_TIME);
        simulation.schedule_in(work, Event::Departure);
    }
}

/// Simulates `events` events, and returns the time of the last in nanoseconds.
pub(crate) fn run(events: u32) -> u64 {
    let mut station = Station { rng: SimRng::new(1), busy: 0, waiting: VecDeque::new() };
    let mut simulation = Simulation::new();
    simulation.schedule_in(Duration::from_nanos(0), Event::Arrival(0));
    for _ in 0..events {
        if let Some(next) = simulation.step() {
            station.handle(&mut simulation, &next.event);
        }
    }
    simulation.now().as_nanos()
}
