use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::json;

use super::*;

/// A shop whose only subscriber is down from 4 s to 7 s.
fn shop(slos: &[&str], view: &View) -> (Scorecard, Summary) {
    let document = Document::from_value(json!({
        "v": 1, "duration": "12s", "slos": slos,
        "requests": { "browse": { "weight": 6 }, "checkout": { "weight": 4, "operation": "write" } },
        "nodes": {
            "users": { "kind": "client" },
            "api": { "kind": "service", "handlers": {
                "browse": [{ "work": "3ms" }],
                "checkout": [{ "work": "40ms" }, { "publish": "placed", "to": "bus" }],
            } },
            "bus": { "kind": "broker", "topics": { "placed": { "to": ["mail"] } } },
            "mail": { "kind": "service", "handlers": { "any": [{ "work": "5ms" }] } },
        },
        "workload": { "users": { "loop": "open", "to": "api", "rate": "40/s", "mix": { "requests": ["browse", "checkout"] } } },
        "faults": [{ "fault": "crash", "target": "mail", "at": "4s", "duration": "3s" }],
    }))
    .unwrap();
    let summary = runner::run(&document, 1).unwrap().summary;
    (Scorecard::of(view, &Design::of(&document, &document).unwrap(), &summary), summary)
}

fn subjects(card: &Scorecard) -> Vec<&str> {
    card.tiles.iter().map(|tile| tile.subject.as_str()).collect()
}

fn peak(card: &Scorecard, summary: &Summary) -> f64 {
    let (_, line) = card.plot.as_ref().unwrap().series(summary).unwrap();
    line.values.iter().copied().fold(0.0, f64::max)
}

#[test]
fn each_slo_has_a_tile_in_its_order_and_the_first_failure_has_the_chart() {
    let slos = ["error_rate <= 1%", "p99 of checkout <= 350ms", "event_p99 <= 100ms", "p50 < 1us"];
    let view = View { tiles: Some(vec!["goodput".into(), "p50".into()]), ..View::default() };
    let (card, summary) = shop(&slos, &view);
    assert_eq!(subjects(&card), ["availability", "p99 of checkout", "event_p99", "p50", "goodput"]);
    let labels = card.tiles.iter().filter_map(|tile| Some(&tile.slo.as_ref()?.label));
    assert!(labels.eq(["error_rate ≤ 1 %", "SLO ≤ 350 ms", "SLO ≤ 100 ms", "SLO < 1 us"]));
    let plot = card.plot.as_ref().unwrap();
    assert_eq!(plot.title, "p99 event latency");
    assert_eq!(plot.bound.as_ref().map(|bound| (bound.value, bound.is_upper)), Some((0.1, true)));
    assert!(plot.is_logarithmic(&summary) && peak(&card, &summary) > 2.5);
}

#[test]
fn a_selected_tile_has_the_line_of_its_request_type_or_topic() {
    for (slo, values) in [
        ("p99 of browse <= 1s", 0.003..0.02),
        ("p95 of checkout <= 1s", 0.04..0.09),
        ("mean <= 1s", 0.015..0.04),
        ("goodput of checkout >= 1/s", 16.0..32.0),
        ("event_mean of placed <= 9s", 1.0..4.5),
        ("backlog of placed <= 900", 30.0..90.0),
    ] {
        let tile = Some(split_bound(slo).0.trim().to_owned());
        let (card, summary) = shop(&["p50 < 1us", slo], &View { tile, ..View::default() });
        assert!(card.is_selected(&card.tiles[1]), "{slo}");
        assert!(card.plot.as_ref().unwrap().bound.is_some(), "{slo}");
        assert!(values.contains(&peak(&card, &summary)), "{slo}: {}", peak(&card, &summary));
    }
}

#[test]
fn a_design_that_passes_has_the_chart_that_the_incident_moves_most() {
    let (card, _) = shop(&["availability >= 99%", "event_p99 <= 9s"], &View::default());
    assert_eq!(card.selected.as_deref(), Some("event_p99"));
    let (card, _) = shop(&[], &View::default());
    assert_eq!(subjects(&card), ["availability", "p99"]);
    assert_eq!((card.selected, card.plot.unwrap().title.as_str()), (None, "p99 event latency"));
}

#[test]
fn only_an_embed_omits_an_slo_and_then_charts_a_failure_that_it_keeps() {
    let slos = ["p50 < 1us", "event_p99 <= 100ms", "no-event-lost"];
    let view = View::read(&[("tiles".into(), "-p50,-no-event-lost".into())]);
    assert_eq!(subjects(&shop(&slos, &view).0), ["p50", "event_p99", "no-event-lost"]);
    let (card, _) = shop(&slos, &View { is_embed: true, ..view });
    assert_eq!((subjects(&card), card.selected.as_deref()), (vec!["event_p99"], Some("event_p99")));
}

#[test]
fn a_check_shows_its_count() {
    let (card, _) = shop(&["no-event-lost"], &View::default());
    assert_eq!(card.tiles[0].metric.as_deref(), Some("events_lost"));
}

#[test]
fn a_bound_is_typeset_like_a_value() {
    assert_eq!([">=99.9%", "< 50/s", "<= 0"].map(typeset_bound), ["≥ 99.9 %", "< 50/s", "≤ 0"]);
}
