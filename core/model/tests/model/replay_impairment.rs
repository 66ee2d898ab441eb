//! Tests of `replay::impairment`.

use netsplit_base::frame::Kind;
use netsplit_base::time::Span;
use netsplit_engine::kernel::{LinkCondition, ProcessCondition};
use netsplit_replay::internal::tested::impairment::{RouteLinks, of_process};

#[test]
fn a_process_that_is_fine_has_none() {
    assert!(of_process(&ProcessCondition::default()).is_empty());
    assert!(
        together(&[LinkCondition::default()])
            .impairments()
            .is_empty()
    );
}

#[test]
fn each_kind_is_told() {
    let condition = ProcessCondition {
        slowness: 10.0,
        errors: 0.25,
        clock_offset: -2_000_000_000,
        ..ProcessCondition::default()
    };
    let all = of_process(&condition);
    let kinds: Vec<Kind> = all.iter().map(|one| one.kind).collect();
    assert_eq!(kinds, [Kind::Slow, Kind::Faulty, Kind::Clock]);
    assert_eq!(all[0].says, "processing takes 10x as long");
    assert!(all[2].says.contains("offset -2 s"), "{}", all[2].says);
}

fn together(links: &[LinkCondition]) -> RouteLinks {
    let mut all = RouteLinks::default();
    for link in links {
        all.take(link);
    }
    all
}

#[test]
fn a_route_is_as_bad_as_its_worst_link() {
    let links = [
        LinkCondition {
            cut: true,
            ..LinkCondition::default()
        },
        LinkCondition {
            extra: Span(200_000_000),
            loss: 0.1,
            ..LinkCondition::default()
        },
    ];
    let route = together(&links);
    assert_eq!(route.cut(), 0.5);
    let all = route.impairments();
    assert_eq!(all[0].says, "200ms of added latency");
    assert_eq!(all[1].kind, Kind::Lossy);
}
