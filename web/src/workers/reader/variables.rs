//! The parameters that "Find the cheapest" offers to vary, with suggested values.

use netsplit_analysis::experiment::seeds::Design;
use netsplit_analysis::experiment::space::Space;
use netsplit_base::params::{Issues, Kind};
use netsplit_base::sort;
use netsplit_scenario::scenario::{ControlState, Document, Widget, controls, parameters};
use netsplit_session::session::Documents;
use serde::{Deserialize, Serialize};

use super::policy_controls;
use super::queries::Query;
use crate::workers::optimization::Over;

/// The smallest upper bound to suggest for a range of counts.
const MIN_RANGE_END: f64 = 8.0;

/// A count above this limit, such as a queue capacity, gets a few suggested values instead of a range.
const MAX_RANGED_COUNT: f64 = 20.0;

/// The default search adds more replica counts only while it stays within this many designs.
const MAX_DEFAULT_DESIGNS: u32 = 100;

/// The default search adds policy controls only while it stays within this many designs.
const MAX_POLICY_DESIGNS: u32 = 300;

/// The maximum number of nodes considered for the default search. Checking each node requires planning the scenario a few times.
const MAX_DEFAULT_NODES: usize = 5;

/// Asks for the parameters of a scenario that can be varied.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Variables {
    /// The scenario.
    pub scenario: String,
}

/// The answer to [`Variables`].
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Suggestions {
    /// Controls and the parameters of nodes and calls, each with its label.
    pub all: Vec<(Over, String)>,
    /// Replica counts of priced nodes, and the design's policy controls.
    pub defaults: Vec<Over>,
    /// True if the scenario has no SLO.
    pub lacks_slos: bool,
    /// True if no node has a price.
    pub lacks_prices: bool,
}

impl Query for Variables {
    type Answer = Suggestions;

    fn answer(&self, documents: &Documents) -> Result<Self::Answer, Issues> {
        let document = documents.read(&self.scenario)?;
        let design = Design::new(&document)?;
        let nodes = parameters(&document, &document, "nodes");
        let calls = parameters(&document, &document, "calls");
        let controls = controls(&document, &document);
        let candidates = controls.iter().chain(&nodes).chain(&calls);
        let policies =
            policy_controls::search_axes(&document, &document.scenario()?.controls, &controls);
        Ok(Suggestions {
            all: candidates.filter_map(suggest_axis).collect(),
            defaults: default_axes(&document, replica_count_axes(&document, &nodes), policies),
            lacks_slos: design.plan().goals.is_empty(),
            lacks_prices: design.plan().price <= 0.0,
        })
    }
}

fn suggest_axis(state: &ControlState) -> Option<(Over, String)> {
    let values = match &state.editor {
        // A comma separates values, so an option that contains one cannot be listed.
        Widget::Choice { options } if options.iter().all(|option| !option.contains(',')) => {
            options.join(",")
        }
        Widget::Flag => "false,true".to_owned(),
        Widget::Slider { kind, min, max, magnitude, .. } => match suggested_count_range(state) {
            Some((low, now, high)) if f64::from(now) <= MAX_RANGED_COUNT => {
                format!("{low}..{high}")
            }
            _ => {
                let nearby_values =
                    magnitude.iter().flat_map(|current| [current / 2.0, *current, current * 2.0]);
                let mut values: Vec<_> =
                    nearby_values.map(|value| kind.print(value.max(*min).min(*max))).collect();
                values.dedup();
                values.join(",")
            }
        },
        _ => return None,
    };
    let name = state.name.clone();
    Some((Over { name, values }, state.label.clone()))
}

/// The start of a count's suggested range, its current value, and the end of the range.
fn suggested_count_range(state: &ControlState) -> Option<(u32, u32, u32)> {
    let Widget::Slider { kind: Kind::Count, min, max, magnitude: Some(now), .. } = state.editor
    else {
        return None;
    };
    let high = (2.0 * now).max(MIN_RANGE_END).min(max);
    (min < high).then_some((min as u32, now as u32, high as u32))
}

/// Chooses the default search axes: the first replica count, then as many policies and other replica counts as the size limits allow.
fn default_axes(document: &Document, counts: Vec<Over>, policies: Vec<Over>) -> Vec<Over> {
    let mut counts = counts.into_iter();
    let mut selected_axes = Vec::from_iter(counts.next());
    let policies = policies.into_iter().map(|axis| (axis, MAX_POLICY_DESIGNS));
    for (over, max) in policies.chain(counts.map(|over| (over, MAX_DEFAULT_DESIGNS))) {
        selected_axes.push(over);
        let axes: Result<_, _> = selected_axes.iter().map(Over::axis).collect();
        let space = axes.ok().and_then(|axes| Space::for_optimizer(axes).ok());
        if !space.is_some_and(|space| space.size() <= max && space.check_distinct(document).is_ok())
        {
            selected_axes.pop();
        }
    }
    selected_axes
}

/// The replica counts of priced nodes: replicated nodes first, then by cost.
fn replica_count_axes(document: &Document, nodes: &[ControlState]) -> Vec<Over> {
    let priced_candidate = |state: &ControlState| {
        let node = state.name.strip_suffix(".replicas")?.split('.').nth(1)?;
        let path = format!("nodes.{node}.price");
        let price = nodes.iter().find(|other| other.name == path)?;
        let price = Kind::Money.parse(&price.text).ok()?;
        let (low, current, high) = suggested_count_range(state).filter(|_| price > 0.0)?;
        Some(((current > 1, price * f64::from(current)), state.name.clone(), low..=high))
    };
    let mut candidates: Vec<_> = nodes.iter().filter_map(priced_candidate).collect();
    sort::by(&mut candidates, |(a, ..), (b, ..)| b.0.cmp(&a.0).then(b.1.total_cmp(&a.1)));
    let mut axes = Vec::new();
    for (_, name, mut range) in candidates.into_iter().take(MAX_DEFAULT_NODES) {
        // Other parameters may rule out the counts at either end.
        let is_valid =
            |count: &u32| Design::with(document, &[(name.clone(), count.to_string())]).is_ok();
        let (Some(low), Some(high)) = (range.find(is_valid), range.rfind(is_valid)) else {
            continue;
        };
        let values = format!("{low}..{high}");
        axes.push(Over { name, values });
    }
    axes
}

#[cfg(test)]
mod tests {
    use super::*;

    fn suggestions(price: &str) -> Suggestions {
        let scenario = format!(
            r#"{{ "v": 1, "duration": "5s",
            "nodes": {{ "users": {{ "kind": "client" }},
                "app": {{ "kind": "service", "replicas": 6, "price": "{price}", "handlers": {{ "any": [{{ "work": "1ms" }}] }} }} }},
            "workload": {{ "users": {{ "loop": "open", "to": "app", "rate": "20/s" }} }} }}"#
        );
        Variables { scenario }.answer(&Documents::default()).unwrap()
    }

    #[test]
    fn policy_controls_are_varied_but_the_load_is_not() {
        let scenario = netsplit_labs::presets::first().document().text();
        let result = Variables { scenario }.answer(&Documents::default()).unwrap();
        let defaults: Vec<_> = result.defaults.iter().map(Over::argument).collect();
        assert!(defaults.contains(&"attempts=1,2,3".to_owned()), "{defaults:?}");
        assert!(result.defaults.iter().all(|over| over.name != "rate"));
    }

    #[test]
    fn the_default_is_the_replica_count_of_a_priced_node() {
        let priced = suggestions("$50");
        let defaults: Vec<_> = priced.defaults.iter().map(Over::argument).collect();
        assert_eq!(defaults, ["nodes.app.replicas=1..12"]);
        assert!(priced.lacks_slos && !priced.lacks_prices);
        assert!(priced.all.iter().all(|(over, _)| over.axis().is_ok()));
        let unpriced = suggestions("$0");
        assert!(unpriced.defaults.is_empty() && unpriced.lacks_prices);
    }
}
