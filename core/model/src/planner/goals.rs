//! Resolves the objectives and claims of a scenario.

use netsplit_base::params::{Issues, Path, shorten};
use netsplit_engine::plan::{Catalogue, Goal, Notice, check_type};

use crate::scenario::{Claim, Scenario};

/// Parses the objectives of a scenario, and adds notices for trivial ones.
///
/// # Errors
/// One error for each invalid objective.
pub(crate) fn resolve(
    scenario: &Scenario,
    catalogue: &Catalogue,
    notices: &mut Vec<Notice>,
) -> Result<Vec<(String, Goal)>, Issues> {
    let mut issues = Issues::default();
    let mut goals = Vec::new();
    for (index, objective) in scenario.objectives.iter().enumerate() {
        let path = Path::root().child("objectives").child(&index.to_string());
        let want = &objective.want;
        match of_scenario(want, scenario, catalogue) {
            Ok(goal) => {
                let settled = Notice::settled(&path, want, &goal, catalogue, scenario.duration);
                notices.extend(settled);
                goals.push((want.clone(), goal));
            }
            Err(problem) => issues.add(&path, problem),
        }
    }
    for (index, claim) in scenario.claims.iter().enumerate() {
        let path = Path::root().child("claims").child(&index.to_string());
        check_form(claim, catalogue, &path, &mut issues);
        for want in claim.holds.iter().chain(&claim.violates) {
            if let Err(problem) = of_scenario(want, scenario, catalogue) {
                issues.add(&path, problem);
            }
        }
    }
    issues.or(goals)
}

/// Checks that a claim makes exactly one kind of statement, and that a comparison names known results.
fn check_form(claim: &Claim, catalogue: &Catalogue, path: &Path, issues: &mut Issues) {
    let compares = !claim.improves.is_empty();
    let stated = [claim.holds.is_some(), claim.violates.is_some(), compares];
    let found = match stated.into_iter().filter(|is_stated| *is_stated).count() {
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
    if !compares && (!claim.price.is_empty() || !claim.than.is_empty()) {
        issues.add(
            path,
            "expected `improves` in a claim that sets `price` or `than`, found none; add `improves`, or remove `price` and `than`",
        );
    }
    for (key, ids) in [("improves", &claim.improves), ("price", &claim.price)] {
        for id in ids.iter().filter(|id| catalogue.unit_of(id).is_none()) {
            if key == "price" {
                issues.add(
                    &path.child(key),
                    format!("expected a metric id, found {}", shorten(id)),
                );
            } else if !catalogue.verdicts.contains(&id.as_str()) {
                let problem = format!("expected a metric or verdict id, found {}", shorten(id));
                issues.add(&path.child(key), problem);
            }
        }
    }
}

/// Parses an objective and checks that its request type exists.
pub(crate) fn of_scenario(
    want: &str,
    scenario: &Scenario,
    catalogue: &Catalogue,
) -> Result<Goal, String> {
    let goal = Goal::parse(want, catalogue)?;
    if let Goal::Metric { id, .. } = &goal {
        check_type(id, scenario.requests.keys().map(String::as_str))?;
    }
    Ok(goal)
}

#[cfg(test)]
mod tests {
    use netsplit_base::time::Span;
    use netsplit_engine::plan::Comparison;

    use super::*;

    #[test]
    fn objectives_read_what_people_write() {
        let catalogue = crate::runner::catalogue();
        let parse = |text| Goal::parse(text, &catalogue);
        let goal = parse("p99 <= 250ms").unwrap();
        assert_eq!(
            goal,
            Goal::Metric {
                id: "p99".to_owned(),
                comparison: Comparison::AtMost,
                bound: 0.25
            }
        );
        assert!(parse("availability >= 99.9%").is_ok());
        assert!(parse("conservation").is_ok());
        for text in [
            "p99",
            "p99 < 5",
            "happiness >= 3",
            "p99 <= soon",
            "p99 <= 5/s",
            "availability >= 99ms",
            "amplification <= nanx",
            "",
        ] {
            assert!(parse(text).unwrap_err().contains("expected"), "{text}");
        }
    }

    #[test]
    fn objectives_that_are_settled_before_the_run_are_told() {
        let catalogue = crate::runner::catalogue();
        let notice = |want: &str| {
            let goal = Goal::parse(want, &catalogue).unwrap();
            let path = Path::root().child("objectives");
            Notice::settled(&path, want, &goal, &catalogue, Span::from_millis(30_000))
        };
        for (want, words) in [
            ("availability >= 101%", "always fails"),
            ("availability <= -1%", "always fails"),
            ("availability >= 0%", "always passes"),
            ("availability <= 100%", "always passes"),
            ("p99 <= -1ms", "never below 0 ms"),
            ("p99 >= 31s", "always fails"),
            ("p99 <= 30s", "never above 30.0 s"),
            ("goodput >= 0/s", "always passes"),
            ("terms <= -1", "always fails"),
        ] {
            let said = notice(want).unwrap_or_else(|| panic!("{want}")).to_string();
            assert!(said.contains(words), "{want}: {said}");
        }
        for want in [
            "availability >= 100%",
            "stale_reads <= 0%",
            "p99 <= 29s",
            "terms <= 0",
            "amplification >= 1x",
            "conservation",
        ] {
            assert_eq!(notice(want), None, "{want}");
        }
    }
}
