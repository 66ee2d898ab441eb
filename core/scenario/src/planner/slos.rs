//! Resolves the objectives and claims of a scenario.

use netsplit_base::params::{Issues, Path, shorten, unknown};
use netsplit_base::result_names::split_metric_id;
use netsplit_engine::plan::{Catalogue, Notice, Slo, check_type};

use crate::results::Declaration;
use crate::scenario::{Claim, Kind, Scenario};

/// Parses the objectives of a scenario, and adds notices for trivial ones.
///
/// # Errors
/// One error for each invalid objective.
pub(crate) fn resolve(
    scenario: &Scenario,
    catalogue: &Catalogue,
    notices: &mut Vec<Notice>,
) -> Result<Vec<(String, Slo)>, Issues> {
    let mut issues = Issues::default();
    let mut goals = Vec::new();
    for (index, objective) in scenario.objectives.iter().enumerate() {
        let path = Path::root().child("objectives").child(&index.to_string());
        let expression = &objective.want;
        match parse_objective(expression, scenario, catalogue) {
            Ok(goal) => {
                let trivial_notice =
                    Notice::settled(&path, expression, &goal, catalogue, scenario.duration);
                notices.extend(trivial_notice);
                goals.push((expression.clone(), goal));
            }
            Err(problem) => issues.add(&path, problem),
        }
    }
    for (index, claim) in scenario.claims.iter().enumerate() {
        let path = Path::root().child("claims").child(&index.to_string());
        check_claim_form(claim, catalogue, &path, &mut issues);
        for expression in claim.holds.iter().chain(&claim.violates) {
            if let Err(problem) = parse_objective(expression, scenario, catalogue) {
                issues.add(&path, problem);
            }
        }
    }
    issues.or(goals)
}

/// Checks that a claim makes exactly one kind of statement, and that a comparison names known results.
fn check_claim_form(claim: &Claim, catalogue: &Catalogue, path: &Path, issues: &mut Issues) {
    let is_comparison = !claim.improves.is_empty();
    let statements = [claim.holds.is_some(), claim.violates.is_some(), is_comparison];
    let found = match statements.into_iter().filter(|is_stated| *is_stated).count() {
        0 => Some("none"),
        1 => None,
        _ => Some("several"),
    };
    if let Some(found) = found {
        let problem = format!(
            "expected a claim with exactly one of `holds`, `violates` and `improves`, found {found}"
        );
        issues.add(path, problem);
    }
    if !is_comparison && (!claim.price.is_empty() || !claim.than.is_empty()) {
        issues.add(
            path,
            "expected `improves` in a claim that sets `price` or `than`, found none; add `improves`, or remove `price` and `than`",
        );
    }
    for (key, ids) in [("improves", &claim.improves), ("price", &claim.price)] {
        for id in ids.iter().filter(|id| catalogue.unit_of(id).is_none()) {
            if key == "price" {
                issues
                    .add(&path.child(key), format!("expected a metric id, found {}", shorten(id)));
            } else if !catalogue.verdicts.contains(&id.as_str()) {
                let problem = format!("expected a metric or verdict id, found {}", shorten(id));
                issues.add(&path.child(key), problem);
            }
        }
    }
}

/// Parses an objective and checks that its request type or topic exists.
pub(crate) fn parse_objective(
    expression: &str,
    scenario: &Scenario,
    catalogue: &Catalogue,
) -> Result<Slo, String> {
    let goal = Slo::parse(expression, catalogue)?;
    if let Slo::Metric { id, .. } = &goal {
        check_scope(id, scenario)?;
    }
    Ok(goal)
}

/// Checks that the request type or topic in a metric id such as `event_p99 of rides` exists.
///
/// # Errors
/// A message that says what was expected and what was found.
pub(crate) fn check_scope(id: &str, scenario: &Scenario) -> Result<(), String> {
    let (_, topic) = split_metric_id(id);
    let Some(topic) = topic.filter(|_| Declaration::of(id).is_some_and(|of| of.is_per_topic))
    else {
        return check_type(id, scenario.requests.keys().map(String::as_str));
    };
    let brokers = scenario.nodes.values().filter_map(|node| match &node.kind {
        Kind::Broker(broker) => Some(broker),
        _ => None,
    });
    let topics = brokers.flat_map(|broker| broker.topics.keys().map(String::as_str));
    if topics.clone().any(|name| name == topic) {
        Ok(())
    } else {
        Err(unknown("topic", topic, topics))
    }
}
