//! The program of the page, in three parts: what the page needs for the first lab, what its worker needs besides, and the rest.

use std::fs;
use std::path::{Path, PathBuf};

use crate::linked::Linked;
use crate::{glue, parts};

/// Ends of the names of the parts' files, in the order in which they are loaded (`web/src/rest.rs`).
const PARTS: [&str; 3] = ["_bg.wasm", "_engine.wasm", "_rest.wasm"];

/// Names, in part, of functions that the page does without: the ways into the worker and into scenarios.
const ENGINE: &[&str] = &[
    "core::ptr::drop_in_place::<netsplit_core::scenario::document",
    "netsplit_core::scenario::Scenario",
    "netsplit_core::scenario::document",
    "netsplit_core::session::request::Reading>::answer",
    "netsplit_web::references",
    "netsplit_web::sampler",
    "netsplit_web::worker",
    "serde_json",
    "startWorker",
];

/// Names, as they begin or in part, of functions that the first lab does without. What only they call comes with them.
const LATE: &[&str] = &[
    "(netsplit_core::vocabulary::RequestKind, netsplit_core::plan::program::Program)",
    "<str>::to_lowercase",
    "BTreeMap<alloc::string::String, netsplit_core::params::unit::Share> as netsplit_core::params::field::Field>::read",
    "BTreeMap<netsplit_core::packet::CallId, u32>",
    "BTreeMap<netsplit_core::vocabulary::RequestKind, netsplit_core::plan::program::Program>>::bulk_build",
    "BTreeMap<u32, u32> as core::iter",
    "BalancingContext<(netsplit_core::packet::CallId",
    "BalancingContext<alloc::string::String, serde_json::value::Value",
    "BalancingContext<netsplit_core::driver::TaskId",
    "BalancingContext<u32",
    "Disk<netsplit_core::consensus",
    "Field>::list",
    "Held>::listed",
    "NodeKind>::writes_to",
    "PrettyFormatter",
    "SlicePartialEq",
    "clone_subtree::<alloc::string::String, netsplit_core::scenario",
    "core::slice::sort::select::median_of_medians",
    "core::slice::sort::unstable::heapsort",
    "core::str::slice_error_fail",
    "drift::sort::<&str, ",
    "drift::sort::<(u32, u32), <(u32, u32)",
    "drift::sort::<u32, ",
    "escape_debug_ext",
    "gif::",
    "marker::Mut, (netsplit_core::packet::CallId",
    "marker::Mut, netsplit_core::driver::TaskId",
    "marker::Mut, u32, alloc::vec::Vec<alloc::string::String>",
    "netsplit_core::driver::Runtime>::begin_conversation",
    "netsplit_core::driver::Runtime>::converse",
    "netsplit_core::driver::Runtime>::send",
    "netsplit_core::driver::Runtime>::start",
    "netsplit_core::editor",
    "netsplit_core::experiment::chance",
    "netsplit_core::experiment::inevitable",
    "netsplit_core::experiment::request_goal",
    "netsplit_core::experiment::search",
    "netsplit_core::experiment::seeds",
    "netsplit_core::experiment::trial",
    "netsplit_core::experiment::violated",
    "netsplit_core::experiment::why",
    "netsplit_core::formats",
    "netsplit_core::guidance",
    "netsplit_core::kernel::network::Held",
    "netsplit_core::kinds::",
    "netsplit_core::link::Link>::allowed",
    "netsplit_core::link::Link>::check_view::{closure",
    "netsplit_core::link::Link>::compared_with",
    "netsplit_core::link::Link>::other",
    "netsplit_core::link::Link>::unknown_control",
    "netsplit_core::link::open_packed",
    "netsplit_core::link::packed",
    "netsplit_core::luck::distribution::text::Percentage",
    "netsplit_core::luck::distribution::text::allowed_forms",
    "netsplit_core::luck::distribution::text::read_pairs",
    "netsplit_core::luck::distribution::text::read_percentage",
    "netsplit_core::luck::normal",
    "netsplit_core::nodes::call::session::dependencies",
    "netsplit_core::nodes::rollout::Rolling, alloc::collections::btree::node::marker",
    "netsplit_core::nodes::simulation::Simulation>::abandon_rest",
    "netsplit_core::nodes::simulation::Simulation>::accept_connection",
    "netsplit_core::nodes::simulation::Simulation>::begun",
    "netsplit_core::nodes::simulation::Simulation>::call_up_waiting",
    "netsplit_core::nodes::simulation::Simulation>::close_connection",
    "netsplit_core::nodes::simulation::Simulation>::consult",
    "netsplit_core::nodes::simulation::Simulation>::duplicate",
    "netsplit_core::nodes::simulation::Simulation>::ejection",
    "netsplit_core::nodes::simulation::Simulation>::fail_fast",
    "netsplit_core::nodes::simulation::Simulation>::give_back",
    "netsplit_core::nodes::simulation::Simulation>::hedging",
    "netsplit_core::nodes::simulation::Simulation>::hold",
    "netsplit_core::nodes::simulation::Simulation>::new_connection",
    "netsplit_core::nodes::simulation::Simulation>::pass_gates",
    "netsplit_core::nodes::simulation::Simulation>::schedule_outage",
    "netsplit_core::nodes::simulation::Simulation>::send_close",
    "netsplit_core::nodes::simulation::Simulation>::start_timer",
    "netsplit_core::nodes::simulation::Simulation>::waited_enough",
    "netsplit_core::observers::effects::check_cascade",
    "netsplit_core::observers::losses",
    "netsplit_core::observers::stores::bounded::check",
    "netsplit_core::observers::stores::causal::CAUSAL_READS::{closure#1}",
    "netsplit_core::observers::stores::dependencies",
    "netsplit_core::observers::stores::linearizable::history_with_repetitions",
    "netsplit_core::observers::stores::ribbon",
    "netsplit_core::observers::stores::sequential",
    "netsplit_core::observers::stores::sessions",
    "netsplit_core::observers::stores::settled",
    "netsplit_core::observers::stores::staleness::Answers",
    "netsplit_core::plan::dynamic_target::ResolvedTarget>::label",
    "netsplit_core::plan::kind::Site>::check_event",
    "netsplit_core::plan::kind::Weakness",
    "netsplit_core::planner::chaos",
    "netsplit_core::planner::faults::Finder>::hit_links",
    "netsplit_core::planner::faults::add_settings",
    "netsplit_core::planner::message_times::travelling",
    "netsplit_core::policies",
    "netsplit_core::presets::search",
    "netsplit_core::replay::Replay>::log",
    "netsplit_core::replay::Replay>::tell",
    "netsplit_core::replication",
    "netsplit_core::resilience",
    "netsplit_core::scenario::accepts",
    "netsplit_core::scenario::call::Budget>::read_fields",
    "netsplit_core::scenario::call::Call> as core::cmp::PartialEq",
    "netsplit_core::scenario::call::Eject>::read_fields",
    "netsplit_core::scenario::call::Hedge>::read_fields",
    "netsplit_core::scenario::change",
    "netsplit_core::scenario::control::has",
    "netsplit_core::scenario::fault::Chaos>::read_fields",
    "netsplit_core::scenario::fault::Clock",
    "netsplit_core::scenario::fault::Cut>::read_fields",
    "netsplit_core::scenario::fault::Errors>::read_fields",
    "netsplit_core::scenario::fault::Latency",
    "netsplit_core::scenario::fault::Loss>::read_fields",
    "netsplit_core::scenario::fault::Outages>::read_fields",
    "netsplit_core::scenario::fault::Rollout>::read_fields",
    "netsplit_core::scenario::fault::Slow>::read_fields",
    "netsplit_core::scenario::lab::SourceTable>::read_fields",
    "netsplit_core::scenario::limit::",
    "netsplit_core::scenario::lines",
    "netsplit_core::scenario::network::Link>::read_fields",
    "netsplit_core::scenario::node::Node> as core::cmp::PartialEq",
    "netsplit_core::scenario::parameter::apply",
    "netsplit_core::scenario::parameter::grow",
    "netsplit_core::scenario::step::Cached>::read_fields",
    "netsplit_core::scenario::step::FanOut>::read_fields",
    "netsplit_core::scenario::step::Publish",
    "netsplit_core::scenario::step::Step> as core::cmp::PartialEq",
    "netsplit_core::scenario::typed::names",
    "netsplit_core::scenario::workload::Closed>::read_fields",
    "netsplit_core::scenario::workload::Ramp>::read_fields",
    "netsplit_core::scenario::workload::RequestType>::read_fields",
    "netsplit_core::scenario::workload::Spike>::read_fields",
    "netsplit_core::scenario::workload::Workload> as core::cmp::PartialEq",
    "netsplit_core::session::Past>::replay",
    "netsplit_core::session::Session>::inquire_further",
    "netsplit_core::session::Session>::look",
    "netsplit_core::stores",
    "netsplit_core::stores::leadership::words::tell",
    "netsplit_core::transactions",
    "netsplit_core::verdicts::linearizability::explain",
    "netsplit_core::verdicts::linearizability::problem::Problem>::maybe",
    "netsplit_core::verdicts::linearizability::search",
    "netsplit_core::verdicts::linearizability::shrink",
    "netsplit_core::verdicts::linearizability::violated",
    "netsplit_core::views",
    "netsplit_core::vocabulary::breakers",
    "netsplit_core::vocabulary::groups",
    "netsplit_picture::why",
    "netsplit_web::api",
    "netsplit_web::conductor",
    "netsplit_web::engine::hire",
    "netsplit_web::file",
    "netsplit_web::histories",
    "netsplit_web::labs::list",
    "netsplit_web::pictures",
    "netsplit_web::pool",
    "netsplit_web::reader",
    "netsplit_web::reel",
    "netsplit_web::sampler",
    "netsplit_web::state::State>::study",
    "netsplit_web::state::editing",
    "netsplit_web::state::trials",
    "netsplit_web::view::beside",
    "netsplit_web::view::charts::Latencies",
    "netsplit_web::view::editor",
    "netsplit_web::view::embedding",
    "netsplit_web::view::export",
    "netsplit_web::view::film",
    "netsplit_web::view::gallery",
    "netsplit_web::view::guidance",
    "netsplit_web::view::help",
    "netsplit_web::view::inspector",
    "netsplit_web::view::log",
    "netsplit_web::view::operations",
    "netsplit_web::view::parameters",
    "netsplit_web::view::rerun",
    "netsplit_web::view::share",
    "netsplit_web::view::source",
    "netsplit_web::view::space_time",
    "netsplit_web::view::standing",
    "netsplit_web::view::state_timelines",
    "netsplit_web::view::study",
    "netsplit_web::view::terms::explained",
    "netsplit_web::view::terms::fetch",
    "netsplit_web::view::terms::uses",
    "netsplit_web::view::why",
    "netsplit_web::view::wire",
    "quicksort::<&str, ",
    "quicksort::<(u32, u32), ",
    "quicksort::<u32, ",
    "serde_json::error::ErrorCode",
    "serde_json::read::StrRead",
    "strsim::",
    "weezl::",
];

/// Functions for scripts that the page loads when they are asked for, and for other pages.
const FOR_SCRIPTS: &[&str] = &[
    "advise",
    "checkHistory",
    "decide",
    "design",
    "drawHistory",
    "exported",
    "formats",
    "imported",
    "parse",
    "questions",
    "references_contents",
    "references_new",
    "references_rows",
    "references_sample",
    "run",
    "startReader",
    "startSampler",
    "worth",
];

/// Names among them that it needs: its own nodes, what looks at every run, and what drops a value, be it ever so empty.
const NEEDED: &[&str] = &[
    "(&netsplit_core::plan::Plan,)",
    "::gate_as",
    "::has_",
    "::is_there",
    "::observer::mark",
    "::writes_behind",
    "Object>::field::<core::option::Option<netsplit_core::scenario::accepts",
    "Option<netsplit_core::stores::single::",
    "core::ops::drop::Drop>::drop",
    "drop_in_place::<netsplit_core::views::Viewer>",
    "netsplit_core::kinds::balancer",
    "netsplit_core::kinds::client",
    "netsplit_core::kinds::of",
    "netsplit_core::kinds::router::observer::shards",
    "netsplit_core::kinds::service::handlers",
    "netsplit_core::kinds::service::params",
    "netsplit_core::kinds::service::plan",
    "netsplit_core::kinds::store",
    "netsplit_core::observers::losses::may_lose",
    "netsplit_core::policies::breaker::observer::rows",
    "Option<netsplit_core::nodes::call::session",
    "Option<netsplit_core::policies::",
    "netsplit_core::policies::gates",
    "netsplit_core::replication::single",
    "netsplit_core::stores::leadership::words",
    "netsplit_core::stores::raft::majorities::changing",
    "netsplit_core::stores::single::SingleSettings",
    "netsplit_core::stores::single::driver",
    "netsplit_core::stores::single::params::Durability",
    "netsplit_core::stores::single::params::Single",
    "netsplit_core::traffic::balancing",
    "netsplit_web::view::wiring",
    "spans_regions",
];

/// Divides the program of a site.
///
/// # Errors
/// A sentence, if there is no program or it cannot be divided.
pub(crate) fn divide(site: &Path, linked: &Path) -> Result<(), String> {
    let program = find(site)?;
    let said = |cause| format!("{}: {cause}", program.display());
    let whole = fs::read(&program).map_err(|cause| said(cause.to_string()))?;
    let linked = fs::read(linked)
        .map_err(|cause| cause.to_string())
        .and_then(|linked| Linked::read(&linked))
        .map_err(|cause| format!("{}: {cause}", linked.display()))?;
    let mut parts = parts::divide(&whole, &linked, PARTS.len(), earliest).map_err(said)?;
    let script = program.to_string_lossy().replace(PARTS[0], ".js");
    let failed = |cause| format!("{script}: {cause}");
    let text = fs::read_to_string(&script).map_err(failed)?;
    let text = glue::shorten(&mut parts[0], &text).map_err(said)?;
    fs::write(&script, text).map_err(failed)?;
    PARTS.iter().zip(parts).try_for_each(|(end, mut part)| {
        let name = program.to_string_lossy().replace(PARTS[0], end);
        fs::write(&name, part.emit_wasm()).map_err(|cause| format!("{name}: {cause}"))
    })
}

fn find(site: &Path) -> Result<PathBuf, String> {
    let files = fs::read_dir(site).map_err(|cause| format!("{}: {cause}", site.display()))?;
    let mut paths = files.flatten().map(|file| file.path());
    let program = paths.find(|path| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        name.starts_with("netsplit-web-") && name.ends_with("_bg.wasm")
    });
    program.ok_or_else(|| format!("{}: there is no program", site.display()))
}

/// The first part in which a function may be. A small one does not wait for the rest: it saves little, and often only says that there
/// is nothing to do.
fn earliest(function: &str, is_small: bool) -> usize {
    let name = without_hashes(function);
    let among = |names: &[&str]| names.iter().any(|part| name.contains(part));
    if FOR_SCRIPTS.contains(&function) || !is_small && among(LATE) && !among(NEEDED) {
        2
    } else {
        // Small generic functions with the same code are merged under the name of any one of them, so only a path of its own counts.
        let is_own = ENGINE
            .iter()
            .any(|path| name.trim_start_matches('<').starts_with(path));
        usize::from(is_own || !is_small && among(ENGINE))
    }
}

/// A name as it is written in the sources: `core::f` of `core[c5930c85a12de822]::f`.
fn without_hashes(function: &str) -> String {
    let mut parts = function.split('[');
    let mut name = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once(']') {
            Some((hash, rest))
                if hash.len() > 10 && hash.chars().all(|c| c.is_ascii_hexdigit()) =>
            {
                name.push_str(rest);
            }
            _ => name.extend(["[", part]),
        }
    }
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_have_no_hashes_of_crates() {
        let name =
            "<[u8] as core[c5930c85a12de822]::A<netsplit_core[7d3cc1e8daa08698]::kinds::B>>::f";
        let plain = "<[u8] as core::A<netsplit_core::kinds::B>>::f";
        assert_eq!(without_hashes(name), plain);
        assert_eq!(earliest(name, false), 2);
    }

    #[test]
    fn a_small_function_does_not_go_with_a_type_in_its_name() {
        assert_eq!(earliest("<netsplit_web::worker::Desk>::wake", true), 1);
        assert_eq!(earliest("<RawVec<serde_json::Value>>::grow_one", true), 0);
    }

    #[test]
    fn the_nodes_of_the_first_lab_come_first() {
        assert_eq!(earliest("netsplit_core::kinds::saga::plan::f", false), 2);
        assert!(earliest("netsplit_core::kinds::client::plan::f", false) < 2);
        assert!(earliest("netsplit_core::nodes::simulation::f", false) < 2);
    }
}
