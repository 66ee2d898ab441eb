//! Converts scenario paths to readable setting names.

use netsplit_base::params::capitalize;
use netsplit_scenario::scenario::standard_path;
use netsplit_session::session::Design;
use netsplit_session::session::fault_title::fault_title;

/// Returns a readable name for `path`. For example, `calls.orders->stock.retry.attempts` becomes `Orders → Stock: retry attempts`.
pub(crate) fn setting_name(design: &Design, path: &str) -> String {
    let label = |name: &str| {
        let node = design.nodes.iter().find(|(key, _)| key == name);
        node.map_or(name, |(_, label)| label).to_owned()
    };
    let words = |keys: &str| keys.replace(['.', '_'], " ");
    let mut parts = path.splitn(3, '.');
    let section = parts.next();
    let name = parts.next().unwrap_or_default();
    let subject = match (section, name.split_once("->")) {
        (Some("calls"), Some((from, to))) => format!("{} \u{2192} {}", label(from), label(to)),
        (Some("calls"), None) => "Every call".to_owned(),
        (Some("nodes"), _) if name == "*" => "Every node".to_owned(),
        (Some("nodes" | "workload"), _) => label(name),
        (Some("faults"), _) => return fault_title(design, name, parts.next()),
        _ => return capitalize(&words(&standard_path(path))),
    };
    match standard_path(path).splitn(3, '.').nth(2) {
        Some(keys) => format!("{subject}: {}", words(keys)),
        None => subject,
    }
}
