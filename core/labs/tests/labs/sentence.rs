//! The renderer of sentences.

use netsplit_base::summary::{Metric, Polarity};
use netsplit_base::time::Span;
use netsplit_base::topology::{Auxiliaries, NodeShape, Subtitle, Topology};
use netsplit_base::unit::Unit;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{IS, Names, Piece, Quantity, Sentence};

fn topology(labels: &[(&str, &str)]) -> Topology {
    let node = |(name, label): &(&str, &str)| NodeShape {
        name: (*name).to_owned(),
        label: (*label).to_owned(),
        kind: "store".to_owned(),
        detail: Subtitle::default(),
        first: 0,
        replicas: 3,
        auxiliaries: Auxiliaries::default(),
        concurrency: None,
        place: None,
    };
    Topology { nodes: labels.iter().map(node).collect(), ..Topology::default() }
}

#[test]
fn a_label_fits_the_grammar_of_its_sentence() {
    for (label, subject, object) in [
        ("Carts", "Carts store is down.", "The leader of Carts' queue"),
        ("Redis", "Redis is down.", "The leader of Redis' queue"),
        ("db", "db is down.", "The leader of db's queue"),
        ("Server", "The server cluster is down.", "The leader of the server cluster's queue"),
        (". é@^(", ". é@^( is down.", "The leader of . é@^('s queue"),
    ] {
        let node = Names(&topology(&[("db", label)])).node(0);
        assert_eq!(sentence![node, IS, "down"].stop().to_string(), subject);
        let phrase = sentence!["the leader of", node, Piece::Possessive, "queue"];
        assert_eq!(phrase.to_string(), object);
    }
}

#[test]
fn only_a_shared_label_gets_its_key() {
    let topology = topology(&[("a", "PostgreSQL"), ("b", "PostgreSQL"), ("c", "Redis")]);
    let call = Names(&topology).part("b->c");
    assert_eq!(sentence![call].to_string(), "PostgreSQL (b) \u{2192} Redis");
}

#[test]
fn a_verb_agrees_with_its_replicas_in_both_tenses() {
    let node = Names(&topology(&[("db", "Carts")])).node(0);
    let state = |count| {
        sentence![Piece::Replicas(node.clone(), count), IS, "down", Piece::Detail, "it hangs"]
    };
    assert_eq!(state(1).to_string(), "A replica of Carts is down: it hangs");
    assert_eq!(state(2).without_detail().in_past().to_string(), "2 replicas of Carts were down");
}

#[test]
fn a_number_stays_with_its_unit() {
    let wait = sentence!["it waits", Quantity::exact(Span::from_secs(0.5))].stop();
    let both = sentence![wait, "then", Quantity::percent(0.996), "fail"].stop();
    assert_eq!(both.to_string(), "It waits 500 ms. Then 99.6 % fail.");
    assert_eq!(both.unbreakable(), "It waits 500\u{a0}ms. Then 99.6\u{a0}% fail.");
}

#[test]
fn a_check_is_a_short_noun_phrase() {
    for (id, name, expected) in [
        ("linearizable", "Linearizability", "the linearizability check"),
        ("nothing-lost", "Durability of acknowledged writes", "the durability check"),
        ("recovers", "Recovery after faults", "the recovery check"),
        ("no-crash-loop", "Absence of crash loops", "the check for crash loops"),
    ] {
        assert_eq!(Sentence::check(id, name).clause(), expected);
    }
}

#[test]
fn a_metric_is_a_noun_phrase() {
    for (id, name, unit, expected) in [
        ("availability", "Availability", Unit::Share, "availability"),
        (
            "p99 of order",
            "p99 latency for Order",
            Unit::Seconds,
            "the p99 latency of Order requests",
        ),
        ("stale_reads", "Stale reads", Unit::Share, "the share of stale reads"),
        ("events_lost", "Lost events", Unit::Count, "the number of lost events"),
        ("backlog", "Peak consumer lag", Unit::Count, "the peak consumer lag"),
        ("cpu_utilisation", "CPU utilisation", Unit::Share, "the CPU utilisation"),
        (
            "event_p99 of rides",
            "p99 event latency for Rides",
            Unit::Seconds,
            "the p99 event latency on the topic rides",
        ),
    ] {
        let metric = Metric {
            id: id.to_owned(),
            name: name.to_owned(),
            value: None,
            unit,
            definition: String::new(),
            better: Polarity::Neither,
            note: None,
            is_lower_bound: false,
            extra_decimals: 0,
            line: None,
        };
        assert_eq!(Sentence::metric(&metric).clause(), expected);
    }
}
