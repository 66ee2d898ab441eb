//! Tests of `replay::impairment`.

use netsplit_base::frame::Kind;
use netsplit_base::time::Span;
use netsplit_engine::kernel::{LinkCondition, ProcessCondition};
use netsplit_replay::replay::impairment::{RouteLinks, of_process};

#[test]
fn a_healthy_process_has_no_impairments() {
    assert_eq!(
        of_process(&ProcessCondition::default()),
        [] as [netsplit_base::frame::Impairment; 0]
    );
    assert_eq!(
        route_links(&[LinkCondition::default()]).impairments(),
        [] as [netsplit_base::frame::Impairment; 0]
    );
}

#[test]
fn every_impairment_kind_is_reported() {
    let condition = ProcessCondition {
        slowness: 10.0,
        errors: 0.25,
        clock_offset: -2_000_000_000,
        ..ProcessCondition::default()
    };
    let impairments = of_process(&condition);
    let kinds: Vec<Kind> = impairments.iter().map(|impairment| impairment.kind).collect();
    assert_eq!(kinds, [Kind::Slow, Kind::Faulty, Kind::Clock]);
    assert_eq!(impairments[0].says, "processing takes 10x as long");
    assert!(impairments[2].says.contains("offset -2 s"), "{}", impairments[2].says);
}

fn route_links(links: &[LinkCondition]) -> RouteLinks {
    let mut route = RouteLinks::default();
    for link in links {
        route.take(link);
    }
    route
}

#[test]
fn a_route_is_as_bad_as_its_worst_link() {
    let links = [
        LinkCondition { cut: true, ..LinkCondition::default() },
        LinkCondition { extra: Span(200_000_000), loss: 0.1, ..LinkCondition::default() },
    ];
    let route = route_links(&links);
    assert_eq!(route.cut(), 0.5);
    let impairments = route.impairments();
    assert_eq!(impairments[0].says, "200ms of added latency");
    assert_eq!(impairments[1].kind, Kind::Lossy);
}
