//! Synthetic systems for the diagram tests.

use netsplit_base::frame::{Impairment, Kind};
use netsplit_base::panel::{Badge, Mark, Tone};
use netsplit_base::status::Status;

use super::system::{Rng, SystemBuilder};

/// Clients, a balancer, a service with three replicas, a store.
pub(crate) fn chain() -> SystemBuilder {
    SystemBuilder::default()
        .with_node("clients", "client", "320 /s, Poisson", 1)
        .with_node("balancer", "balancer", "least requests", 1)
        .with_node("app", "service", "3 replicas, 8 slots each", 3)
        .with_node("store", "store", "1 replica, 20 slots", 1)
        .with_call(0, 1, 320.0)
        .with_call(1, 2, 318.0)
        .with_call(2, 3, 274.0)
        .with_messages(24)
}

/// The chain with every kind of fault.
pub(crate) fn chain_with_faults() -> SystemBuilder {
    let mut system = SystemBuilder::default()
        .with_node("readers", "client", "320 /s, 16 users", 1)
        .with_node("writers", "client", "180 /s, Poisson", 1)
        .with_node("api", "service", "4 replicas, 8 slots each", 4)
        .with_node("cache", "store", "2 replicas", 2)
        .with_node("store", "store", "1 replica, 20 slots", 1)
        .with_node("mail", "service", "2 replicas", 2)
        .with_call(0, 2, 320.0)
        .with_call(1, 2, 180.0)
        .with_call(2, 3, 2740.0)
        .with_call(2, 4, 98.5)
        .with_call(2, 5, 0.4)
        .with_messages(40)
        .with_status(3, Status::Paused)
        .with_status(4, Status::Crashed)
        .with_status(5, Status::HostDown)
        .with_status(8, Status::Crashed)
        .with_status(9, Status::HostDown)
        .with_status(10, Status::HostDown);
    system.frame.routes[0].failed = 0.124;
    system.frame.routes[2].cut = 0.5;
    system.frame.routes[3].failed = 1.0;
    system.frame.routes[4].cut = 1.0;
    system.frame.processes[2].queued = 1234;
    system = system
        .with_impairment(2, Kind::Slow, "work takes 10 times as long")
        .with_impairment(6, Kind::Clock, "its clock is +2 s off and runs 1 times as fast")
        .with_impairment(7, Kind::Faulty, "25 % of requests get an error");
    system.frame.routes[0]
        .impairments
        .push(Impairment { kind: Kind::Lossy, says: "5 % of transmissions are lost".to_owned() });
    let mark =
        |badge, says: &str, tone| Some(Mark { badges: vec![badge], says: says.to_owned(), tone });
    system.frame.processes[2].mark = mark(Badge::Leader, "leader of term 3", Tone::Good);
    system.frame.processes[6].mark = mark(Badge::Auxiliary, "stands by", Tone::Plain);
    system.frame.routes[3].mark = mark(Badge::BreakerOpen, "2 of 4 breakers open", Tone::Bad);
    system.frame.routes[1].mark = mark(Badge::BreakerHalfOpen, "breaker half open", Tone::Busy);
    system
}

/// A gateway that calls twelve services.
pub(crate) fn fan_out() -> SystemBuilder {
    let mut system = SystemBuilder::default()
        .with_node("clients", "client", "1,200 /s", 1)
        .with_node("gateway", "service", "2 replicas, 64 slots each", 2)
        .with_call(0, 1, 1200.0);
    for (index, name) in [
        "accounts",
        "basket",
        "catalogue",
        "delivery",
        "emails",
        "fraud",
        "geo",
        "history",
        "inventory",
        "journal",
        "kiosk",
        "ledger",
    ]
    .iter()
    .enumerate()
    {
        let node = index as u32 + 2;
        system = system.with_node(name, "service", "8 slots", 1 + node % 3).with_call(
            1,
            node,
            f64::from(node * node * 17),
        );
    }
    system.with_messages(60)
}

/// Fifty nodes in five layers.
pub(crate) fn fifty_nodes() -> SystemBuilder {
    let mut rng = Rng(11);
    let mut system = SystemBuilder::default().with_node("clients", "client", "9,000 /s", 1);
    system = system.with_node("gateway", "balancer", "round robin", 1).with_call(0, 1, 9000.0);
    for index in 2..50 {
        let kind = if index >= 40 { "store" } else { "service" };
        let name = format!("{kind}-{index}");
        system = system.with_node(&name, kind, "8 slots each", 1 + rng.next_below(4) as u32);
    }
    for index in 2..50u32 {
        let caller = match index {
            2..12 => 1,
            12..26 => 2 + rng.next_below(10) as u32,
            26..40 => 12 + rng.next_below(14) as u32,
            _ => 26 + rng.next_below(14) as u32,
        };
        system = system.with_call(caller, index, 10.0 + 900.0 * rng.next_fraction());
    }
    system.with_call(3, 45, 77.0).with_call(14, 47, 12.0).with_messages(400)
}

/// A service with `replicas` replicas, four of which are crashed, paused or on a failed host.
pub(crate) fn many_replicas(replicas: u32) -> SystemBuilder {
    let mut system = SystemBuilder::default()
        .with_node("clients", "client", "20,000 /s", 1)
        .with_node("workers", "service", "8 slots each", replicas)
        .with_node("store", "store", "sharded", 9)
        .with_call(0, 1, 20_000.0)
        .with_call(1, 2, 41_234.0)
        .with_messages(300);
    for (process, status) in
        [(4, Status::Crashed), (9, Status::Paused), (17, Status::HostDown), (30, Status::Crashed)]
    {
        system = system.with_status(process, status);
    }
    system
}

/// A system whose replicas are spread over three zones.
pub(crate) fn three_zones() -> SystemBuilder {
    SystemBuilder::default()
        .with_node("clients", "client", "320 /s", 2)
        .with_node("app", "service", "5 replicas, 8 slots each", 5)
        .with_node("store", "store", "3 replicas, quorum", 3)
        .with_call(0, 1, 320.0)
        .with_call(1, 2, 600.0)
        .with_messages(20)
        .with_three_zones()
}

/// Five replicas that exchange peer messages. Two of them are partitioned from the rest.
pub(crate) fn ring() -> SystemBuilder {
    let mut system = SystemBuilder::default()
        .with_node("clients", "client", "200 /s", 1)
        .with_node("log", "store", "5 replicas, raft", 5)
        .with_call(0, 1, 200.0)
        .with_call(1, 1, 900.0)
        .with_messages(40);
    let is_in_minority = |process: u32| (1..3).contains(&process);
    let links = system.topology.links.iter().enumerate();
    let partitioned_links = links.filter(|(_, link)| {
        link.route == 1 && is_in_minority(link.from) != is_in_minority(link.to)
    });
    system.frame.cut = partitioned_links.map(|(index, _)| index as u32).collect();
    system
}

/// Back edges, calls that skip layers, calls within a layer, and self-calls.
pub(crate) fn cycle() -> SystemBuilder {
    SystemBuilder::default()
        .with_node("clients", "client", "50 /s", 1)
        .with_node("orders", "service", "2 replicas", 2)
        .with_node("payments", "service", "2 replicas", 2)
        .with_node("ledger", "store", "1 replica", 1)
        .with_node("audit", "service", "1 replica", 1)
        .with_call(0, 1, 50.0)
        .with_call(1, 2, 48.0)
        .with_call(2, 3, 47.0)
        .with_call(2, 1, 5.0)
        .with_call(1, 3, 99.0)
        .with_call(3, 4, 12.0)
        .with_call(4, 4, 1.0)
        .with_call(0, 4, 3.0)
        .with_messages(30)
}

/// Explicit positions, with two nodes in the same column that call each other.
pub(crate) fn explicit_positions() -> SystemBuilder {
    SystemBuilder::default()
        .with_node("clients", "client", "50 /s", 1)
        .with_node("left", "service", "2 replicas", 2)
        .with_node("right", "service", "2 replicas", 2)
        .with_node(
            "a name of a node with exactly forty sig",
            "store",
            "with many words about what it is and does",
            1,
        )
        .with_call(0, 1, 50.0)
        .with_call(0, 2, 50.0)
        .with_call(1, 2, 47.0)
        .with_call(2, 3, 47.0)
        .with_messages(12)
        .with_position(0, 0.0, 0.5)
        .with_position(1, 1.0, 0.0)
        .with_position(2, 1.0, 1.0)
        .with_position(3, 2.0, 1.0)
}

/// Names that attempt markup injection.
pub(crate) fn markup_in_names() -> SystemBuilder {
    let long_name = "W".repeat(4000);
    SystemBuilder::default()
        .with_node("<script>alert('x')</script>", "client", "a\u{0}b\u{1b}[31m", 1)
        .with_node("\"><img src=x onerror=alert(1)>", "service", "&amp; ]]> <!-- -->", 2)
        .with_node(&long_name, "store", &long_name, 1)
        .with_node(
            "\u{202e}gnp.exe \u{5e9}\u{5dc}\u{5d5}\u{5dd}",
            "store",
            "\u{645}\u{631}\u{62d}\u{628}\u{627}",
            1,
        )
        .with_node("", "", "", 1)
        .with_node(
            "\u{6f22}\u{5b57}\u{306e}\u{540d}\u{524d}\u{1f980}",
            "service",
            "Z\u{0301}\u{0302}\u{0303}\u{0304}\u{0305}algo",
            1,
        )
        .with_call(0, 1, 50.0)
        .with_call(1, 2, 50.0)
        .with_call(1, 3, f64::NAN)
        .with_call(1, 4, f64::INFINITY)
        .with_call(1, 5, -4.0)
        .with_messages(20)
}
