//! Tests that the expected values in the validation table match their closed-form formulas.
//!
//! [`crate::validation`] compares the same values with the simulation.

use std::collections::BTreeMap;

use netsplit_analysis::validation::{TOPICS, Topic};

/// The relative precision of the table's values. They have six digits, or four if the source publishes only four.
const RELATIVE_PRECISION: f64 = 1e-5;

/// Expected values of a topic, by reference and figure.
fn expected_values(id: &str) -> BTreeMap<(String, String), f64> {
    let source = TOPICS.iter().find(|source| source.id == id);
    let topic = Topic::parse(source.expect("there is such a topic").text);
    let references = topic.expect("a test reads every topic").references;
    let figures = references.into_iter().flat_map(|reference| {
        let name = reference.name;
        let figures = reference.figures.into_iter();
        figures.map(move |figure| ((name.clone(), figure.name), figure.expected.value))
    });
    figures.collect()
}

/// Asserts that a topic's expected values match formulas. Each entry has a reference name, a figure name and the formula's value.
fn assert_matches_formulas(id: &str, figures: &[(&str, &str, f64)]) {
    let table = expected_values(id);
    for (reference, figure, formula) in figures {
        let expected = table.get(&((*reference).to_owned(), (*figure).to_owned()));
        let expected = expected.unwrap_or_else(|| panic!("{reference}: {figure} is not there"));
        assert!(
            (expected - formula).abs() <= RELATIVE_PRECISION * formula,
            "{reference}: {figure} is {expected}, the formula gives {formula}"
        );
    }
}

const MEAN_TIME_LABEL: &str = "mean time in system / service time";
const QUEUE_LENGTH_LABEL: &str = "requests in the queue";

#[test]
fn mm1_references_match_their_formulas() {
    for load in [0.5, 0.8, 0.9] {
        let mean = 1.0 / (1.0 - load);
        let quantile = |p: f64| mean * libm::log(1.0 / (1.0 - p));
        let name = format!("M/M/1 at {load}");
        let formula_values = [
            (MEAN_TIME_LABEL, mean),
            ("median", quantile(0.5)),
            ("p90", quantile(0.9)),
            ("p99", quantile(0.99)),
            ("utilisation", load),
            (QUEUE_LENGTH_LABEL, load * load / (1.0 - load)),
        ];
        assert_matches_formulas(
            "queues",
            &formula_values.map(|(figure, formula)| (name.as_str(), figure, formula)),
        );
    }
}

/// The Pollaczek-Khinchine formula: the wait depends on the second moment of the service time.
#[test]
fn mg1_references_match_pollaczek_khinchine() {
    let mean_wait = |load: f64, second_moment: f64| load * second_moment / (2.0 * (1.0 - load));
    let bimodal_name = "M/G/1 at 0.6, service time 5 ms, or 55 ms for one request in ten";
    let formula_values = [
        ("M/D/1 at 0.5", MEAN_TIME_LABEL, 1.0 + mean_wait(0.5, 1.0)),
        ("M/D/1 at 0.5", QUEUE_LENGTH_LABEL, 0.5 * mean_wait(0.5, 1.0)),
        ("M/D/1 at 0.9", MEAN_TIME_LABEL, 1.0 + mean_wait(0.9, 1.0)),
        ("M/D/1 at 0.9", QUEUE_LENGTH_LABEL, 0.9 * mean_wait(0.9, 1.0)),
        (bimodal_name, MEAN_TIME_LABEL, 1.0 + mean_wait(0.6, 0.9 * 0.25 + 0.1 * 30.25)),
    ];
    assert_matches_formulas("queues", &formula_values);
}

/// Erlang B: the probability that an arrival is blocked, B(c, a), by its recursion.
fn erlang_b(servers: u32, load: f64) -> f64 {
    (1..=servers)
        .fold(1.0, |blocking, servers| load * blocking / (f64::from(servers) + load * blocking))
}

/// Erlang C: the probability that an arrival has to wait, C(c, a).
fn erlang_c(servers: u32, load: f64) -> f64 {
    let blocking_probability = erlang_b(servers, load);
    let idle_ratio = 1.0 - load / f64::from(servers);
    blocking_probability / (idle_ratio + blocking_probability * (1.0 - idle_ratio))
}

#[test]
fn erlang_formulas_match_published_values() {
    let assert_near = |actual: f64, published: f64| {
        assert!((actual - published).abs() < 5e-7, "{actual} {published}");
    };
    assert_near(erlang_c(2, 1.6), 0.711_111);
    assert_near(erlang_c(4, 3.2), 0.596_432);
    assert_near(erlang_c(10, 9.0), 0.668_732);
    assert_near(erlang_c(20, 18.0), 0.550_769);
    assert_near(erlang_b(2, 1.6), 0.329_897);
    assert_near(erlang_b(10, 9.0), 0.167_963);
    assert_near(erlang_b(20, 18.0), 0.109_213);
}

/// Probability that a request takes longer than three times the mean service time.
fn tail_probability(servers: u32, load: f64) -> f64 {
    let rate_difference = f64::from(servers) - 1.0 - load;
    let service_tail = libm::exp(-3.0);
    let wait_factor = if rate_difference == 0.0 {
        3.0
    } else {
        (1.0 - libm::exp(-3.0 * rate_difference)) / rate_difference
    };
    service_tail * (1.0 + erlang_c(servers, load) * wait_factor)
}

#[test]
fn mmc_references_match_erlang_c() {
    for (servers, load) in [(2, 1.6), (4, 3.2), (10, 9.0), (20, 18.0)] {
        let spare_capacity = f64::from(servers) - load;
        let wait_probability = erlang_c(servers, load);
        let name = format!("M/M/{servers} at {load} erlang");
        let formula_values = [
            (MEAN_TIME_LABEL, 1.0 + wait_probability / spare_capacity),
            ("requests slower than three service times", tail_probability(servers, load)),
            (QUEUE_LENGTH_LABEL, wait_probability * load / spare_capacity),
            ("utilisation", load / f64::from(servers)),
        ];
        assert_matches_formulas(
            "queues",
            &formula_values.map(|(figure, formula)| (name.as_str(), figure, formula)),
        );
    }
}

#[test]
fn finite_queue_references_match_their_formulas() {
    let load: f64 = 0.9;
    let powers =
        |from: u32| (from..11).map(|power| (0..power).fold(1.0, |product, _| product * load));
    let blocking_probability = powers(10).sum::<f64>() / powers(0).sum::<f64>();
    assert_matches_formulas("queues", &[("M/M/1/10 at 0.9", "blocked", blocking_probability)]);
    for (servers, load) in [(2, 1.6), (10, 9.0), (20, 18.0)] {
        for work in ["exponential", "constant"] {
            let name =
                format!("{servers} threads without a queue at {load} erlang, {work} service time");
            assert_matches_formulas("queues", &[(&name, "blocked", erlang_b(servers, load))]);
        }
    }
}

/// Server utilisation with users that think for 90 ms and are served in 10 ms.
fn closed_loop_utilisation(users: u32) -> f64 {
    let ratio = 10.0 / 90.0;
    let state_weight = |busy_users: u32| {
        (0..busy_users).fold(1.0, |weight, index| weight * f64::from(users - index) * ratio)
    };
    1.0 - 1.0 / (0..=users).map(state_weight).sum::<f64>()
}

#[test]
fn closed_loop_references_match_their_formulas() {
    for (users, label) in [(1, "1 user"), (5, "5 users"), (20, "20 users")] {
        let rate = closed_loop_utilisation(users) / 0.01;
        // By Little's law, users divided by rate is the cycle time, of which 90 ms is think time.
        let response_time = f64::from(users) / rate - 0.09;
        let name = format!("{label} with a think time of 90 ms");
        assert_matches_formulas(
            "queues",
            &[(&name, "requests per second", rate), (&name, "mean latency", response_time)],
        );
    }
}

fn power(base: f64, exponent: u32) -> f64 {
    (0..exponent).fold(1.0, |product, _| product * base)
}

#[test]
fn retry_chain_replica_and_fan_out_references_match_their_formulas() {
    for (failure_rate, attempts) in [(0.5, 3), (0.3, 2), (0.9, 10)] {
        let name =
            format!("{attempts} attempts, each with a {} % failure rate", failure_rate * 100.0);
        let all_fail = power(failure_rate, attempts);
        let mean_attempts = (1.0 - all_fail) / (1.0 - failure_rate);
        let formula_values =
            [("attempts per request", mean_attempts), ("success rate", 1.0 - all_fail)];
        assert_matches_formulas(
            "calls",
            &formula_values.map(|(figure, formula)| (name.as_str(), figure, formula)),
        );
    }
    let success_label = "success rate";
    let slow_label = "slow requests";
    let fan_out = |servers: u32| {
        format!("fan-out to {servers} servers, each slow for one request in a hundred")
    };
    let formula_values = [
        ("five services in series, each 99 % available", success_label, power(0.99, 5)),
        ("2 replicas tried in turn, each 90 % available", success_label, 1.0 - power(0.1, 2)),
        ("3 replicas tried in turn, each 90 % available", success_label, 1.0 - power(0.1, 3)),
        (&fan_out(100), slow_label, 1.0 - power(0.99, 100)),
        (&fan_out(10), slow_label, 1.0 - power(0.99, 10)),
    ];
    assert_matches_formulas("calls", &formula_values);
}

/// With W = R = 1, a read misses the latest write if it reaches another replica while that write is still replicating.
#[test]
fn minimal_quorum_staleness_matches_its_formula() {
    let write_rate = 20.0;
    let propagation_rate = 1.0 / 0.02;
    let stale_label = "stale reads";
    for replicas in [2, 3, 5] {
        let other_replica_ratio = f64::from(replicas - 1) / f64::from(replicas);
        let name = format!("N = {replicas}, W = R = 1, exponential delays");
        assert_matches_formulas(
            "staleness",
            &[(
                &name,
                stale_label,
                other_replica_ratio * write_rate / (write_rate + propagation_rate),
            )],
        );
        if replicas > 2 {
            let name = format!("N = {replicas}, W = R = 1, writes that never propagate");
            assert_matches_formulas("staleness", &[(&name, stale_label, other_replica_ratio)]);
        }
    }
}

/// Two leaders accept writes to one key, and replicate them to each other with a lag.
#[test]
fn two_leader_conflicts_match_their_formula() {
    for lag in [0.01, 0.025, 0.03] {
        let writes_per_lag = 10.0 * lag;
        let conflict_ratio = 1.0 - libm::exp(-2.0 * writes_per_lag);
        let lost_ratio = libm::exp(-writes_per_lag) * conflict_ratio / 2.0;
        let lag_ms = lag * 1000.0;
        let name = format!("2 leaders, 10 writes per second each, lag of {lag_ms:.0} ms");
        let formula_values = [
            (name.as_str(), "conflicting writes", conflict_ratio),
            (&name, "lost writes per 100 under last write wins", 100.0 * lost_ratio),
        ];
        assert_matches_formulas("replication", &formula_values);
    }
}
