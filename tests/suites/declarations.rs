//! Every result has one declaration, which agrees with its definition.

use std::collections::BTreeSet;

use netsplit_base::unit::Unit;
use netsplit_scenario::cause::Harm;
use netsplit_scenario::evaluation::{metrics, verdicts};
use netsplit_scenario::results::{Declaration, ResultKind};
use netsplit_scenario::scenario::settings::{Role, Setting};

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

/// The path of every key, with `*` for a name or an index.
fn declared_keys() -> BTreeSet<String> {
    let schema = netsplit_scenario::scenario::annotated_schema();
    crate::terms::all_keys(&schema).into_iter().map(|(path, _)| path).collect()
}

#[test]
fn the_table_of_settings_classifies_every_key() {
    let keys = declared_keys();
    let is_leaf = |path: &&String| !keys.iter().any(|other| other.starts_with(&format!("{path}.")));
    let is_classified = |path: &str| {
        // The rows of the two sections, and of a whole policy, say nothing about one key in them.
        Setting::at(path).is_some_and(|row| {
            row.is_exactly(path)
                || row.role != Role::Policy && !["nodes", "calls"].contains(&row.pattern)
        })
    };
    let missing: Vec<_> = keys.iter().filter(is_leaf).filter(|path| !is_classified(path)).collect();
    assert!(keys.len() > 500, "{}", keys.len());
    assert!(
        missing.is_empty(),
        "update core/scenario/src/scenario/settings/table.rs for {missing:?}"
    );
}

#[test]
fn every_row_of_the_table_of_settings_has_a_key() {
    let keys = declared_keys();
    let rows = Setting::all().iter().filter(|row| !keys.iter().any(|path| row.is_exactly(path)));
    assert_eq!(rows.map(|row| row.pattern).collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn a_key_has_the_meaning_of_its_node() {
    let noun = |mode: &str| {
        let design = serde_json::json!({ "nodes": { "db": { "replication": { "mode": mode } } } });
        Setting::in_design(&design, "nodes.db.replication.timeout").unwrap().noun
    };
    assert_eq!([noun("leader-follower"), noun("quorum")], ["failover timeout", "request timeout"]);
    assert!(Setting::has_role("nodes.app.handlers.a.b.0.load.1.on_error", Role::Policy));
    assert!(Setting::has_role("nodes.app.handlers.any.0.work", Role::Given));
    assert!(!Setting::affects_run("nodes.app.place.x") && Setting::affects_run("nodes.app.zones"));
}
