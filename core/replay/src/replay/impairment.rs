//! Effects of faults on processes and links that keep working: delays, errors, losses, wrong clocks.

use netsplit_base::frame::{Impairment, Kind};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::kernel::{LinkCondition, ProcessCondition};

/// The impairments of a process.
pub fn of_process(condition: &ProcessCondition) -> Vec<Impairment> {
    let slowdown = (condition.slowness != 1.0).then(|| Impairment {
        kind: Kind::Slow,
        says: format!("processing takes {}x as long", condition.slowness),
    });
    let error_injection = (condition.errors > 0.0).then(|| Impairment {
        kind: Kind::Faulty,
        says: format!("{} of requests fail", Unit::Share.print(condition.errors)),
    });
    let has_clock_skew = condition.clock_offset != 0 || condition.clock_rate != 1.0;
    let clock = has_clock_skew.then(|| {
        let offset = condition.clock_offset as f64 / 1e9;
        Impairment {
            kind: Kind::Clock,
            says: format!("clock skew: offset {offset:+} s, rate {}x", condition.clock_rate),
        }
    });
    [slowdown, error_injection, clock].into_iter().flatten().collect()
}

/// The combined condition of a route's links.
#[derive(Clone, Default)]
pub struct RouteLinks {
    /// The number of links.
    pub all: u32,
    /// The number of partitioned links.
    pub cut: u32,
    /// The highest added latency of any link.
    pub extra: Span,
    /// The highest packet loss ratio of any link.
    pub loss: f64,
}

impl RouteLinks {
    /// Adds a link's condition to the totals.
    pub fn take(&mut self, link: &LinkCondition) {
        self.all += 1;
        self.cut += u32::from(link.cut);
        self.extra = self.extra.max(link.extra);
        self.loss = self.loss.max(link.loss);
    }

    /// The fraction of links that are partitioned.
    pub fn cut(&self) -> f64 {
        f64::from(self.cut) / f64::from(self.all.max(1))
    }

    /// The impairments of the route. Each has the worst value among the route's links.
    pub fn impairments(&self) -> Vec<Impairment> {
        let added_latency = (self.extra > Span(0)).then(|| Impairment {
            kind: Kind::Slow,
            says: format!("{} of added latency", self.extra),
        });
        let packet_loss = (self.loss > 0.0).then(|| Impairment {
            kind: Kind::Lossy,
            says: format!("{} packet loss", Unit::Share.print(self.loss)),
        });
        [added_latency, packet_loss].into_iter().flatten().collect()
    }
}
