//! The queue and the thread pool of a card.

use netsplit_base::params::counted;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_scenario::cause::Place;

use super::callout::Symptom;
use super::cards::CardBuilder;
use crate::figures::cursor::playback_second;
use crate::figures::drawing::{Content, Style};
use crate::figures::queue::source::{fill_replica_requests, replica_state};
use crate::figures::queue::{DEPENDENCIES, Replica};

impl CardBuilder<'_> {
    /// The load of some replicas taken together, and the requests that they serve and queue.
    fn summed_load(
        &self,
        processes: &[u32],
        outbound_routes: &[u16],
    ) -> (Replica, (Vec<u32>, Vec<u32>)) {
        let idle = Replica { busy: 0, queued: 0, ..replica_state(self.moment, processes[0]) };
        let mut sum = idle.clone();
        let mut requests = (Vec::new(), Vec::new());
        for &process in processes {
            let (at, busy, queued) = self.system.history.load_at(process, self.moment);
            let mut replica = Replica { busy, queued, ..idle.clone() };
            let (served, waiting) = fill_replica_requests(
                self.moment,
                &self.system.attempts,
                (at, process),
                outbound_routes,
                &mut replica,
            );
            requests.0.extend(served);
            requests.1.extend(waiting);
            sum.busy += busy;
            sum.queued += queued;
            sum.wasted += replica.wasted;
            sum.expired += replica.expired;
            sum.blocked = std::array::from_fn(|call| sum.blocked[call] + replica.blocked[call]);
        }
        (sum, requests)
    }

    /// Shows the queues and threads of one or more replicas.
    pub(super) fn add_threads(&mut self, processes: &[u32]) {
        let moment = self.moment;
        let node = self.vertex.node;
        let shape = &self.moment.plan.shape;
        let process = processes[0];
        let count = processes.len() as u32;
        let mut pool = settings_at(moment.plan, moment.at).nodes[node].pool;
        pool.slots = pool.slots.map(|slots| slots.saturating_mul(count));
        pool.queue = pool.queue.map(|places| places.saturating_mul(count));
        let peaks = self.system.peak_loads[node];
        let mut peak_busy = peaks.0 * count;
        let peak_queue = peaks.1 * count;
        let (at, ..) = self.system.history.load_at(process, moment);
        let mut outbound_routes = shape.routes_of[node].clone();
        outbound_routes.retain(|route| !shape.is_between_peers(*route));
        outbound_routes.truncate(DEPENDENCIES);
        let attempts = &self.system.attempts;
        let (mut replica, served_requests) = self.summed_load(processes, &outbound_routes);
        let Replica { mut busy, queued, .. } = replica;
        if shape.topology.nodes[node].kind == "broker" {
            // The load of a broker includes undelivered events, which hold no thread. Only a queue proves that all threads are busy.
            let threads = pool.slots.unwrap_or(0);
            busy = (served_requests.0.len() as u32).max(threads * u32::from(queued > 0));
            (replica.busy, peak_busy) = (busy, threads * u32::from(peak_queue > 0));
        }
        let thread_limit = pool.slots.filter(|slots| *slots <= 8 || peak_busy >= *slots);
        let is_full = thread_limit.is_some_and(|threads| busy >= threads) && queued > 0;
        // A brief wait for a callee is ordinary until it exhausts the pool.
        let is_slow = attempts
            .in_flight(process, at)
            .any(|call| at - call.sent > playback_second(moment.plan).scaled(0.1));
        let blocked_threads =
            replica.blocked.iter().sum::<u32>() * u32::from(is_full || is_slow || busy > 8);
        let thread_groups = vec![
            (replica.wasted, Style::Idle),
            (blocked_threads, Style::Waiting),
            (busy - replica.wasted - blocked_threads, Style::Active),
        ];
        let is_replicated = shape.traits[node].is_store && shape.peer_routes[node].is_some();
        if let Some(threads) = thread_limit {
            self.set_slots(Content::Pool, threads, thread_groups);
            self.row.captions[1] = Style::Plain.label(counted(threads, "thread"));
        } else if outbound_routes.is_empty() && peak_busy > 12 && !is_replicated {
            // Without a thread limit, drawing requests that wait for a callee would only distract from that callee.
            self.set_slots(Content::Work, peak_busy.max(busy), thread_groups);
        } else if let Some(threads) = pool.slots {
            self.row.hidden_pool = (threads, thread_groups);
        }
        let is_small = thread_limit.is_some_and(|threads| threads <= 8);
        self.row.queue_scale = peak_queue.max(queued) * u32::from(peak_queue > 2 || is_small);
        let is_long = self.add_queue(&replica, pool.queue);
        if let Some(bulkheads) =
            self.system.bulkheads.as_ref().filter(|bulkheads| bulkheads.node == node && count == 1)
        {
            self.add_compartments(bulkheads, at, &served_requests);
        }
        self.note_thread_use(
            &replica,
            &outbound_routes,
            &served_requests,
            (blocked_threads > 0, is_long),
        );
    }

    /// Notes what keeps the threads busy.
    fn note_thread_use(
        &mut self,
        replica: &Replica,
        outbound_routes: &[u16],
        served_requests: &(Vec<u32>, Vec<u32>),
        (is_blocked, is_long): (bool, bool),
    ) {
        let busy = replica.busy;
        let main_blocker =
            outbound_routes.iter().zip(replica.blocked).max_by_key(|&(_, waiting)| waiting);
        let main_blocker = main_blocker
            .filter(|&(_, waiting)| is_blocked && waiting * 2 > busy && (is_long || busy > 8));
        if let Some((route, count)) = main_blocker {
            self.note_blocked_threads(*route, count, is_long);
        } else if is_long {
            self.note_dominant_type(
                if busy > 4 { &served_requests.0 } else { &served_requests.1 },
                busy > 4,
            );
        } else if self.row.content == Content::Work && self.row.places > 0 && busy > 12 {
            self.add_note(Style::Plain, format!("{busy} at once"));
        }
    }

    /// Adds the queued requests, and returns true if the queue is long.
    fn add_queue(&mut self, replica: &Replica, capacity: Option<u32>) -> bool {
        let queued = replica.queued;
        let expired = replica.expired;
        self.row.queue = vec![(expired, Style::Idle), (queued - expired, Style::Waiting)];
        if self.row.queue_scale > 0 {
            self.row.captions[0] = Style::Plain.label("queue");
        }
        let is_full = queued > 0 && Some(queued) == capacity;
        let is_long = queued > 4.max(replica.busy) || is_full;
        if is_full {
            self.add_note(Style::Bad, "queue full".to_owned());
        } else if capacity.is_some_and(|capacity| queued > 0 && queued * 10 >= capacity * 9) {
            self.add_note(Style::Bad, "queue nearly full".to_owned());
        } else if queued > 2 {
            self.add_note(Style::Waiting, format!("{queued} queued"));
        }
        if replica.wasted * 2 > replica.busy && expired > 0 {
            self.add_note(Style::Idle, "serves timed-out requests".to_owned());
            self.record_symptom(Symptom::WastedWork);
        } else if is_long {
            self.record_symptom(Symptom::LongQueue);
        }
        is_long
    }

    /// Notes the threads that wait for a call on a route.
    fn note_blocked_threads(&mut self, route: u16, count: u32, is_stuck: bool) {
        let shape = &self.moment.plan.shape;
        let callee_label =
            &shape.topology.nodes[usize::from(shape.routes[usize::from(route)].to)].label;
        let verb = if count == 1 { "waits" } else { "wait" };
        // A compartment has its own count.
        if self.card.rows.is_empty() {
            self.add_note(Style::Waiting, format!("{count} {verb} for {callee_label}"));
        }
        if is_stuck {
            self.symptoms.push((Symptom::Stuck, Place::Call(route)));
        }
    }

    /// Names the type of request that holds most threads or fills the queue, although it is rare.
    fn note_dominant_type(&mut self, served: &[u32], holds_threads: bool) {
        let plan = self.moment.plan;
        let kinds = &self.moment.recording.kinds;
        for (name, kind) in plan.request_types.iter().zip(1..) {
            let has_kind = |request: usize| {
                kinds.get(request).is_some_and(|request_kind| request_kind.0 == kind)
            };
            let type_count = served.iter().filter(|request| has_kind(**request as usize)).count();
            let sample_stride = kinds.len() / 200 + 1;
            let sampled_count = (0..kinds.len())
                .step_by(sample_stride)
                .filter(|request| has_kind(*request))
                .count();
            if type_count * 3 > served.len() * 2 && sampled_count * sample_stride * 3 < kinds.len()
            {
                let text = if holds_threads {
                    format!("{} held by {name}", counted(type_count, "thread"))
                } else {
                    format!("{type_count} from {name}")
                };
                self.card.notes.insert(
                    usize::from(!holds_threads).min(self.card.notes.len()),
                    Style::Waiting.label(text),
                );
            }
        }
    }
}
