//! Custom drivers of the release 9019ed6, which encode all content of a request in its `value`.

use std::any::Any;
use std::sync::{Arc, Mutex};

use netsplit_core::driver::{Driver, Errand, MachineSettings, Runtime, TaskId, TimerKey};
use netsplit_core::experiment;
use netsplit_core::letters::Letter;
use netsplit_core::packet::{Order, Packet, Request, Token};
use netsplit_core::plan::{Handlers, Op, Plan, Program};
use netsplit_core::scenario::Document;
use netsplit_core::vocabulary::{DROP, EventId, Outcome, RequestKind, Verb};
use serde_json::{Value, json};

/// A driver that makes its calls one after the other when the run starts, and records requests and responses.
#[derive(Clone, Debug, Default)]
struct Script {
    calls: Vec<(u16, Verb, u32)>,
    /// The verb and value with which it hands each request to its background program.
    starts: Option<(Verb, u32)>,
    requests: Arc<Mutex<Vec<Request>>>,
    responses: Arc<Mutex<Vec<(Outcome, u32)>>>,
}

impl Script {
    fn call(&self, number: u32, run: &mut dyn Runtime) {
        if let Some(&(route, verb, value)) = self.calls.get(number as usize) {
            run.call(&Errand { number, route, task: None, writer: None, verb, key: 0, value });
        }
    }

    /// Replaces the driver and the handlers of a node.
    fn install(&self, plan: &mut Plan, node: &str, background: Vec<Program>) {
        let node = plan.shape.node(node).expect("the node exists");
        let settings = &mut Arc::make_mut(&mut plan.settings[0]).nodes[usize::from(node)];
        settings.handlers = Handlers::each(|_| Program::of(vec![Op::Act]));
        settings.handlers.background = background;
        settings.machine = Some(Arc::new(self.clone()));
    }

    fn requests(&self) -> Vec<Request> {
        self.requests.lock().expect("no panic").clone()
    }
}

impl Driver for Script {
    fn recover(&mut self, _: u32, run: &mut dyn Runtime) {
        self.call(0, run);
    }

    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        self.requests.lock().expect("no panic").push(*request);
        if let Some((verb, value)) = self.starts {
            run.start(0, &Request { value, verb, ..*request });
        }
        run.note_seen(task, 7);
        run.reply(task, Outcome::Success, 0);
    }

    fn called(&mut self, number: u32, outcome: Outcome, value: u32, run: &mut dyn Runtime) {
        self.responses.lock().expect("no panic").push((outcome, value));
        self.call(number + 1, run);
    }

    fn finished(&mut self, _: u16, _: &Request, outcome: Outcome, value: u32, _: &mut dyn Runtime) {
        let mut responses = self.responses.lock().expect("no panic");
        responses.push((outcome, value));
    }

    fn receive(&mut self, _: u32, _: &Packet, _: Letter, _: &mut dyn Runtime) {}

    fn timer(&mut self, _: TimerKey, _: &mut dyn Runtime) {}

    fn synced(&mut self, _: &mut dyn Runtime) {}

    fn crash(&mut self, _: &mut dyn Runtime) {}

    fn lose_disk(&mut self) {}

    fn records(&self) -> u64 {
        0
    }
}

impl MachineSettings for Script {
    fn driver(&self, _: u32, _: u32) -> Box<dyn Driver> {
        Box::new(self.clone())
    }

    fn expected_events(&self) -> f64 {
        1.0
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}

/// One user reads one key at `app`, which runs these steps. Transaction 1 of `db` is always declined.
fn plan(steps: &Value) -> Plan {
    let scenario = json!({
        "v": 1, "duration": "1s", "warm_up": "0s", "cool_down": "0s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": steps } },
            "backend": { "kind": "service" },
            "cache": { "kind": "cache" },
            "locks": { "kind": "locks", "lease": "10s" },
            "db": { "kind": "database", "values": { "x": 0 }, "transactions": {
                "a": [{ "write": { "x": "x + 1" } }],
                "b": [{ "require": "x < 0" }, { "write": { "x": "x + 1" } }]
            } }
        },
        "workload": { "users": {
            "loop": "closed", "to": "app", "users": 1, "think": "100ms", "mix": { "reads": "100%", "keys": 1 }
        } }
    });
    let document = Document::from_value(scenario).expect("the scenario is valid");
    experiment::plan(&document).expect("the scenario is valid")
}

fn route(plan: &Plan, callee: &str) -> u16 {
    let app = plan.shape.node("app").expect("the node exists");
    plan.shape.route(app, callee).expect("the route exists")
}

/// Runs a plan with a recording driver in a node, and returns the requests that it got.
fn received(mut plan: Plan, node: &str) -> Vec<Request> {
    let script = Script::default();
    script.install(&mut plan, node, Vec::new());
    experiment::simulation(&Arc::new(plan), 1, None).run();
    script.requests()
}

#[test]
fn a_driver_reads_session_tokens() {
    let requests = received(plan(&json!([{ "call": "backend" }])), "backend");
    let tokens = [0, 1].map(|index| Token::of(requests[index].value));
    assert_eq!(tokens, [Token::Nothing, Token::Position(7)]);
    assert_eq!(requests[1].passed_on(), (Verb::Read, Token::Position(7).value()));
}

#[test]
fn a_driver_reads_transactions_and_lock_tokens() {
    let steps = json!([{ "locked": "locks", "do": [{ "transaction": "b", "at": "db" }] }]);
    let requests = received(plan(&steps), "db");
    let orders = [0, 1].map(|index| Order::of(requests[index].value));
    assert_eq!(orders, [1, 2].map(|token| Order { transaction: 1, token }));
}

#[test]
fn a_driver_calls_transactions_locks_and_caches() {
    let mut plan = plan(&json!([
        { "locked": "locks", "do": [{ "transaction": "a", "at": "db" }] },
        { "cached": "cache", "load": [{ "work": "1ms" }] }
    ]));
    let [db, locks, cache] = ["db", "locks", "cache"].map(|callee| route(&plan, callee));
    let order = |transaction| Order { transaction, token: 0 }.value();
    let steps = [
        ((db, Verb::Write, order(0)), (Outcome::Success, 0)),
        ((db, Verb::Write, order(1)), (Outcome::Declined, 0)),
        ((locks, Verb::Write, 0), (Outcome::Success, 1)),
        ((locks, Verb::Write, 1), (Outcome::Success, 0)),
        ((locks, Verb::Write, 0), (Outcome::Success, 2)),
        ((cache, Verb::Write, 5), (Outcome::Success, 0)),
        ((cache, Verb::Read, 0), (Outcome::Success, 5)),
        ((cache, Verb::Write, DROP), (Outcome::Success, 0)),
        ((cache, Verb::Read, 0), (Outcome::Miss, 0)),
    ];
    let (calls, expected): (Vec<_>, Vec<_>) = steps.into_iter().unzip();
    let script = Script { calls, ..Script::default() };
    script.install(&mut plan, "app", Vec::new());
    experiment::simulation(&Arc::new(plan), 1, None).run();
    assert_eq!(*script.responses.lock().expect("no panic"), expected);
}

#[test]
fn a_driver_hands_an_order_on_to_a_database() {
    for (transaction, expected) in [(0, Outcome::Success), (1, Outcome::Declined)] {
        let mut plan = plan(&json!([{ "transaction": "a", "at": "db" }]));
        let hand_on = Program::of(vec![Op::HandOn(route(&plan, "db"))]);
        let token = 0;
        let script = Script {
            starts: Some((Verb::Write, Order { transaction, token }.value())),
            ..Script::default()
        };
        script.install(&mut plan, "app", vec![hand_on]);
        experiment::simulation(&Arc::new(plan), 1, None).run();
        assert_eq!(script.responses.lock().expect("no panic")[0].0, expected);
    }
}

#[test]
fn a_driver_starts_programs_with_other_content() {
    let event = EventId::new(RequestKind::default(), 3);
    for (verb, value) in
        [(Verb::Write, 5), (Verb::Read, Token::Write(5).value()), (Verb::Event, event.0)]
    {
        let mut plan = plan(&json!([{ "call": "backend" }]));
        let hand_on = Program::of(vec![Op::HandOn(route(&plan, "backend"))]);
        let script = Script { starts: Some((verb, value)), ..Script::default() };
        script.install(&mut plan, "app", vec![hand_on]);
        // The user's second request carries a session token, which the driver replaces.
        let request = received(plan, "backend")[1];
        assert_eq!((request.verb, request.value), (verb, value));
        assert_eq!(request.event(), (verb == Verb::Event).then_some(event));
    }
}
