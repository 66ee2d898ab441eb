//! Every Rust path in the manual's prose exists. A compile error here breaks users' programs: fix the library.

use netsplit_core::consensus::key_value::{Command, KeyValue};
use netsplit_core::consensus::raft::Input;
use netsplit_core::replay::Replay;
use netsplit_core::resilience::{CircuitBreaker, Permit, Rejected};
use netsplit_core::scenario::Document;
use netsplit_core::summary::CheckOutcome;
use netsplit_core::time::{Instant, Span};
use netsplit_core::transactions::database::Abort;
use netsplit_core::{experiment, input, params::Issues, scenario};

use crate::doc_pages::pages;

/// Pages for contributors, which may name any item.
const CONTRIBUTOR_PAGES: [&str; 2] = ["docs/adding-a-pattern.md", "docs/development.md"];

/// Imports each path from a crate, and lists the paths as text.
macro_rules! paths {
    ($name:ident in $($library:ident),+: $paths:tt) => {
        $(const _: () = {
            #[allow(unused_imports, reason = "only has to resolve")]
            use $library::$paths;
        };)+
        const $name: &str = stringify!($paths);
    };
}

paths!(CORE in netsplit_core: {
    config_export, config_import, figures, latency_import, link, recording, replay, run_export, summary,
    experiment::optimize, experiment::run, experiment::search, experiment::seeds, experiment::sweep,
    input::decode, input::open, input::scenario as read_scenario, scenario::apply,
});

paths!(MACHINES in netsplit_core, netsplit_machines: {
    consensus::raft, replication::quorum, resilience::CircuitBreaker, traffic::LoadBalancer,
    transactions::database, transactions::saga,
    machine::Output::CancelTimer, machine::Output::Persist, machine::Output::Reply, machine::Output::Send,
    machine::Output::SetTimer,
});

/// The methods and variants that [`the_described_methods_work`] uses.
const MEMBERS: &str =
    "Document::parse, Document::with_limits, Input::Persisted, Replay::figure, Instant::from";

#[test]
fn the_described_methods_work() -> Result<(), Box<dyn std::error::Error>> {
    fn assert_error<E: std::error::Error>() {}
    assert_error::<Rejected>();
    assert_error::<Abort>();
    let _: Option<Permit> = None;
    let _ = (CircuitBreaker::success, CircuitBreaker::failure, CircuitBreaker::release);
    let _ = (Document::with_limits, Replay::figure);
    let _ = |input: &Input<Command, KeyValue, ()>| matches!(input, Input::Persisted { .. });
    let _ = [CheckOutcome::Yes, CheckOutcome::No, CheckOutcome::Undecided];

    let second = std::time::Duration::from_secs(1);
    assert_eq!(std::time::Duration::from(Span::from(second)), second);
    assert_eq!(Instant::from(second), Instant::ZERO + Span::from(second));

    let yaml = "v: 1\nduration: 1s\nnodes: { users: { kind: client }, db: { kind: store } }\n\
                workload: { users: { loop: open, to: db, rate: 5/s } }\n";
    let mut document = input::scenario(&input::decode(yaml.as_bytes())?)?;
    input::open(yaml.as_bytes())?;
    scenario::apply(&mut document, "duration", "2s")?;
    assert!(experiment::run(&document, 1)?.summary.metric("availability").is_some());

    let issues: Issues =
        Document::parse("/* a comment */ { \"v\": 99 }").expect_err("it is too new");
    assert_eq!(issues.0[0].path, "v");
    Ok(())
}

/// The Rust path at the start of a code span, unless it is one of the standard library.
fn rust_path(span: &str) -> Option<&str> {
    let is_path = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '_' | ':');
    let path = span.split(|letter| !is_path(letter)).next()?;
    (path.contains("::") && !path.starts_with("std::")).then_some(path)
}

#[test]
fn every_path_in_the_manual_is_listed() {
    let listed = [CORE, MACHINES, MEMBERS].join(",").replace(" :: ", "::");
    let listed: Vec<_> = listed.split([',', ' ', '\n', '{', '}']).collect();
    let mut checked = 0;
    for page in pages().iter().filter(|page| !CONTRIBUTOR_PAGES.contains(&page.path.as_str())) {
        for path in page.code_spans.iter().filter_map(|span| rust_path(span)) {
            assert!(listed.contains(&path), "{}: add `{path}` to {}", page.path, file!());
            checked += 1;
        }
    }
    assert!(checked > 0);
}
