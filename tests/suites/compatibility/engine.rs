//! `ENGINE` changes whenever a released run does. The suite `digests` checks `digests.txt` against real runs.

use std::collections::BTreeMap;

use super::release::{self, Release};

const CURRENT_DIGESTS: &str = include_str!("../digests.txt");
const RELEASED_DIGESTS: &str = include_str!("releases/digests.txt");

fn digests_by_run(digests: &str) -> BTreeMap<&str, &str> {
    let lines = digests.lines();
    lines.map(|line| line.rsplit_once(' ').expect("a run and its digest")).collect()
}

/// Checks an engine version and its digests against the newest release. Runs that only one of them has are ignored.
fn check_against_release(engine: u32, digests: &str, release: &Release) -> Result<(), String> {
    let name = &release.name;
    if engine < release.engine_version {
        return Err(format!("ENGINE is {engine}, but {name} has {}", release.engine_version));
    }
    let current = digests_by_run(digests);
    let changed_runs: Vec<_> = digests_by_run(RELEASED_DIGESTS)
        .into_iter()
        .filter(|(run, digest)| current.get(run).is_some_and(|now| now != digest))
        .map(|(run, _)| run)
        .collect();
    match changed_runs.first() {
        Some(first) if engine == release.engine_version => Err(format!(
            "{} digests differ from release {name}, which also has engine {engine}; the first is \"{first}\". \
             Raise ENGINE in core/engine/src/lib.rs to {}.",
            changed_runs.len(),
            engine + 1
        )),
        _ => Ok(()),
    }
}

fn newest_release() -> Release {
    release::all().pop().expect("a release is frozen")
}

#[test]
fn digests_equal_those_of_a_release_with_this_engine() {
    let engine = release::current_engine();
    assert_eq!(check_against_release(engine, CURRENT_DIGESTS, &newest_release()), Ok(()));
}

#[test]
fn changed_digests_need_a_higher_engine_version() {
    let release = newest_release();
    let engine = release.engine_version;
    let changed = RELEASED_DIGESTS.replacen('\n', "0\n", 1);
    let problem = check_against_release(engine, &changed, &release).expect_err("a digest differs");
    let advice = format!("Raise ENGINE in core/engine/src/lib.rs to {}", engine + 1);
    assert!(problem.contains(&advice), "{problem}");
    assert_eq!(check_against_release(engine + 1, &changed, &release), Ok(()));
    assert_eq!(check_against_release(engine, RELEASED_DIGESTS, &release), Ok(()));
    assert!(check_against_release(engine - 1, RELEASED_DIGESTS, &release).is_err());
}
