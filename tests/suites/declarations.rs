//! Every result has one declaration, which agrees with its definition.

use std::collections::BTreeSet;

use netsplit_core::evaluation::{metrics, verdicts};
use netsplit_core::internal::scenario::cause::Harm;
use netsplit_core::internal::scenario::{Declaration, ResultKind};
use netsplit_core::unit::Unit;

#[test]
fn every_result_is_declared_once() {
    let ids = metrics().map(|metric| metric.id).chain(verdicts().map(|verdict| verdict.id));
    let defined: BTreeSet<_> = ids.collect();
    let declared: BTreeSet<_> = Declaration::all().map(|result| result.id).collect();
    let unmatched: Vec<_> = defined.symmetric_difference(&declared).collect();
    assert!(unmatched.is_empty(), "update core/scenario/src/results/table.rs for {unmatched:?}");
    assert_eq!(declared.len(), Declaration::all().count());
}

#[test]
fn a_declaration_agrees_with_its_definition() {
    let kind = |id| Declaration::of(id).unwrap().kind;
    for metric in metrics() {
        let id = metric.id;
        assert_ne!(kind(id), ResultKind::Verdict, "{id}");
        assert_eq!(
            matches!(kind(id), ResultKind::Duration(_)),
            metric.unit == Unit::Seconds,
            "{id}"
        );
        if let ResultKind::Violations(verdict) = kind(id) {
            assert_eq!(Harm::metric_of_verdict(verdict), Some(id));
        }
        if let Some(harm) = Harm::of(id) {
            assert!(Harm::ALL.contains(&harm), "{id}");
            assert_eq!(harm.metric(), Some(id));
        }
    }
    for verdict in verdicts() {
        assert_eq!(kind(verdict.id), ResultKind::Verdict);
        assert_ne!(Harm::metric_of_verdict(verdict.id).map(kind), Some(ResultKind::Verdict));
    }
}

#[test]
fn correctness_excludes_speed_and_availability() {
    let is_correctness = |id| Declaration::of(id).unwrap().checks_correctness();
    assert!(["linearizable", "atomic", "duplicates", "torn_sagas"].into_iter().all(is_correctness));
    assert!(
        !["recovers", "availability", "p99 of search", "in_doubt"].into_iter().any(is_correctness)
    );
}
