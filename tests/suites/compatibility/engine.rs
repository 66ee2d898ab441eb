//! `ENGINE` changes whenever a released run does. The suite `digests` checks `digests.txt` against real runs.

use std::collections::BTreeMap;

use super::release::{self, Release};

const CURRENT_DIGESTS: &str = include_str!("../digests.txt");

fn digests_by_run(digests: &str) -> BTreeMap<&str, &str> {
    let lines = digests.lines();
    lines.map(|line| line.rsplit_once(' ').expect("a run and its digest")).collect()
}

/// Checks an engine version and its digests against a release. Runs that only one of them has are ignored.
fn check_against_release(engine: u32, digests: &str, release: &Release) -> Result<(), String> {
    let name = &release.name;
    if engine < release.engine_version {
        return Err(format!("ENGINE is {engine}, but {name} has {}", release.engine_version));
    }
    let current = digests_by_run(digests);
    let released = release.digests();
    let changed_runs: Vec<_> = digests_by_run(&released)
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

#[test]
fn digests_equal_those_of_every_release_with_this_engine() {
    for release in release::all() {
        if let Err(problem) =
            check_against_release(release::current_engine(), CURRENT_DIGESTS, &release)
        {
            panic!("{problem}");
        }
    }
}

/// The first two releases share engine 1 although their runs differ.
#[test]
fn changed_digests_need_a_higher_engine_version() {
    let releases = release::all();
    let (first, second) = (&releases[0], &releases[1]);
    let problem =
        check_against_release(1, &second.digests(), first).expect_err("the digests differ");
    assert!(problem.contains("Raise ENGINE in core/engine/src/lib.rs to 2"), "{problem}");
    assert_eq!(check_against_release(2, &second.digests(), first), Ok(()));
    assert_eq!(check_against_release(1, &second.digests(), second), Ok(()));
    assert!(check_against_release(0, &second.digests(), second).is_err());
}
