//! Clients: open-loop arrivals at a given rate, or closed-loop users who wait for each response.

use netsplit_base::random::{Draw, DrawKey, Purpose, RandomKey};

use super::event::Event;
use super::run::Simulation;
use super::state::call::{CallContext, Caller};
use crate::payload::Payload;
use crate::plan::{Load, MixSettings, TypeSettings, WorkloadSettings};
use crate::recording::TraceEvent;
use crate::vocabulary::{Outcome, RequestKind, Verb};
use crate::write_values::first_value;

impl Simulation {
    /// Starts the workload of every client.
    pub(super) fn start_clients(&mut self) {
        for client in 0..self.shape.traits.len() as u16 {
            let Some(workload) = self.workload(client) else {
                continue;
            };
            match &workload.load {
                Load::Open { users, .. } => {
                    self.clients.create_users(client, *users);
                    self.schedule_arrival(client, 0);
                }
                Load::Closed { users, .. } => {
                    let users = *users;
                    self.clients.create_users(client, users);
                    for user in 0..users {
                        self.schedule_after_think_time(client, user, 0);
                    }
                }
            }
        }
    }

    fn workload(&self, client: u16) -> Option<&WorkloadSettings> {
        self.settings.nodes[client as usize].workload.as_ref()
    }

    /// Schedules the next request of an open loop.
    fn schedule_arrival(&mut self, client: u16, ordinal: u32) {
        let arrival_gap = self.clients.next_arrival_gap(client);
        let Some(WorkloadSettings { load: Load::Open { curve, poisson, .. }, .. }) =
            self.workload(client)
        else {
            return;
        };
        let arrival_time = curve.after(self.now, if *poisson { arrival_gap } else { 1.0 });
        self.schedule(arrival_time, Event::Arrival { client, ordinal });
    }

    /// Sends an open-loop request and schedules the next arrival.
    pub(super) fn on_open_loop_arrival(&mut self, client: u16, ordinal: u32) {
        self.send_client_request(client, 0, ordinal);
        self.schedule_arrival(client, ordinal + 1);
    }

    /// Schedules a user's next request after the think time.
    fn schedule_after_think_time(&mut self, client: u16, user: u32, ordinal: u32) {
        let key = DrawKey::ordinal(u64::from(user) << 32 | u64::from(ordinal));
        let draw = self.rng.draw(self.shape.entities[client as usize], Purpose::Think, key);
        let Some(WorkloadSettings { load: Load::Closed { think, .. }, .. }) = self.workload(client)
        else {
            return;
        };
        let send_time = self.now + think.sample(draw);
        self.schedule(send_time, Event::Thought { client, user, ordinal });
    }

    /// Sends a client request.
    pub(super) fn send_client_request(&mut self, client: u16, user: u32, ordinal: u32) {
        let entity = self.shape.entities[client as usize];
        let stream_key = RandomKey::of_request(entity, user, ordinal);
        let draw = |purpose| self.rng.draw(entity, purpose, DrawKey::leg(stream_key, 0, 0));
        let (Some(workload), Some(route)) =
            (self.workload(client), self.shape.client_routes[client as usize])
        else {
            return;
        };
        let (kind, verb, keys) = match &workload.mix {
            MixSettings::Plain { reads, keys } => {
                let is_read = draw(Purpose::Operation).chance(*reads);
                let verb = if is_read { Verb::Read } else { Verb::Write };
                (RequestKind::default(), verb, keys)
            }
            MixSettings::Types(types) => {
                let request_type = TypeSettings::choose(types, draw(Purpose::Operation));
                (request_type.kind, request_type.verb, &request_type.keys)
            }
        };
        let verb = workload.load.verb(ordinal).unwrap_or(verb);
        let key = workload.first + keys.sample(draw(Purpose::Key).uniform());
        let traced = self.is_traced(entity, DrawKey::leg(stream_key, 0, 0));
        let user = match &workload.load {
            Load::Open { users: 0, .. } => ordinal,
            Load::Open { users, .. } => draw(Purpose::User).below(*users),
            Load::Closed { .. } => user,
        };
        let request = self.recorder.invoke(self.now, (client, user), kind, verb, key);
        let versions = self.clients.versions_of(request, (client, user), key);
        let payload = match verb {
            Verb::Read => {
                let load = self.workload(client).map(|workload| &workload.load);
                Payload::Session(self.clients.session_token(client, user, load))
            }
            Verb::Write | Verb::CompareAndSet | Verb::Event => {
                Payload::Value(self.recorder.value_of(request))
            }
        };
        let (tag, value) = payload.pack();
        if traced {
            self.recorder.trace(self.now, TraceEvent::Invoked { request });
        }
        self.adjust_in_flight(client, 1);
        let context = CallContext {
            stream_key,
            lineage: stream_key,
            request,
            key,
            value,
            tag,
            versions,
            endpoint: 0,
            verb,
            is_original: true,
            traced,
        };
        let process = self.shape.topology.nodes[client as usize].first;
        self.recorder.entered(process);
        self.start_call(Caller::Client, process, route, 0, context);
    }

    /// Completes a client request.
    pub(super) fn complete_client_request(
        &mut self,
        context: CallContext,
        outcome: Outcome,
        value: u32,
    ) {
        // A client sees all writes of one request as a single write, so their values map to the first write's value.
        let needs_first_value =
            self.calls.write_ordinals.has_multi_write_request() && outcome.is_success();
        let value = if needs_first_value { first_value(value) } else { value };
        let (client, user, arrived) = self.recorder.sender_of(context.request);
        self.recorder.complete(self.now, context.request, outcome, value);
        if context.traced {
            self.recorder
                .trace(self.now, TraceEvent::Completed { request: context.request, outcome });
        }
        if context.versions.is_some() && outcome.is_success() {
            let versions = &mut self.clients.versions;
            versions.record_response((client, user), context.key, context.versions, value);
        }
        let process = self.shape.topology.nodes[client as usize].first;
        self.recorder.left(self.now, process, arrived);
        self.adjust_in_flight(client, -1);
        if let Some(ordinal) = self.clients.complete_request((client, user), &context, outcome)
            && self.has_more_requests(client, ordinal)
        {
            self.schedule_after_think_time(client, user, ordinal);
        }
    }

    /// True if a closed-loop user who has sent `sent_count` requests should send another.
    fn has_more_requests(&self, client: u16, sent_count: u32) -> bool {
        let load = self.workload(client).map(|workload| &workload.load);
        match load {
            Some(Load::Closed { requests, .. }) => requests.is_none_or(|limit| sent_count < limit),
            Some(Load::Open { .. }) | None => false,
        }
    }

    fn adjust_in_flight(&mut self, client: u16, change: i32) {
        let in_flight = self.clients.adjust_in_flight(client, change);
        let process = self.shape.topology.nodes[client as usize].first;
        self.recorder.load(self.now, process, in_flight, 0);
    }
}

impl TypeSettings {
    /// Draws a request type.
    fn choose(types: &[Self], draw: Draw) -> &Self {
        let uniform = draw.uniform();
        let position = types.partition_point(|request_type| request_type.up_to <= uniform);
        // Rounding may leave the last cumulative weight slightly below one.
        &types[position.min(types.len() - 1)]
    }
}

impl Load {
    /// The operation of a user's nth request; `None` if it is random.
    fn verb(&self, ordinal: u32) -> Option<Verb> {
        match self {
            Self::Closed { journey, .. } if !journey.is_empty() => {
                Some(journey[ordinal as usize % journey.len()])
            }
            Self::Closed { .. } | Self::Open { .. } => None,
        }
    }
}
