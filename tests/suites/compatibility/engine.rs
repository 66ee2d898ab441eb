//! `ENGINE` changes whenever a released run does. The suite `digests` checks `digests.txt` against real runs.

use std::collections::BTreeMap;

use super::release::{self, Release};

const CURRENT: &str = include_str!("../digests.txt");

fn by_run(digests: &str) -> BTreeMap<&str, &str> {
    let lines = digests.lines();
    lines
        .map(|line| line.rsplit_once(' ').expect("a run and its digest"))
        .collect()
}

/// Checks an engine version and its digests against a release. Runs that only one of them has are ignored.
fn check(engine: u32, digests: &str, release: &Release) -> Result<(), String> {
    let name = &release.name;
    if engine < release.engine {
        return Err(format!(
            "ENGINE is {engine}, but {name} has {}",
            release.engine
        ));
    }
    let (current, released) = (by_run(digests), release.digests());
    let changed: Vec<_> = by_run(&released)
        .into_iter()
        .filter(|(run, digest)| current.get(run).is_some_and(|now| now != digest))
        .map(|(run, _)| run)
        .collect();
    match changed.first() {
        Some(first) if engine == release.engine => Err(format!(
            "{} digests differ from release {name}, which also has engine {engine}; the first is \"{first}\". \
             Raise ENGINE in core/engine/src/lib.rs to {}.",
            changed.len(),
            engine + 1
        )),
        _ => Ok(()),
    }
}

#[test]
fn digests_equal_those_of_every_release_with_this_engine() {
    for release in release::all() {
        if let Err(problem) = check(release::current_engine(), CURRENT, &release) {
            panic!("{problem}");
        }
    }
}

/// The first two releases share engine 1 although their runs differ.
#[test]
fn changed_digests_need_a_higher_engine() {
    let releases = release::all();
    let (first, second) = (&releases[0], &releases[1]);
    let problem = check(1, &second.digests(), first).expect_err("the digests differ");
    assert!(
        problem.contains("Raise ENGINE in core/engine/src/lib.rs to 2"),
        "{problem}"
    );
    assert_eq!(check(2, &second.digests(), first), Ok(()));
    assert_eq!(check(1, &second.digests(), second), Ok(()));
    assert!(check(0, &second.digests(), second).is_err());
}
