//! Static checks of a scenario.

use netsplit_base::params::{Issues, Path};
use netsplit_engine::plan::{Notice, Plan, Slo};
use netsplit_machines::resilience::BreakerSettings;
use netsplit_scenario::scenario::{Document, Scenario};

use super::{validate_claims, validate_tries};
use netsplit_scenario::runner::{catalogue, plan};

/// Validates a scenario, including its claims (expected results) and suggested experiments. Returns the compiled scenario, and warnings about
/// settings that are valid but ineffective.
///
/// # Errors
/// Every validation error in the scenario.
pub fn lint(document: &Document) -> Result<(Plan, Vec<Notice>), Issues> {
    let plan = plan(document)?;
    validate_claims(document)?;
    validate_tries(document)?;
    let scenario = document.scenario()?;
    let mut notices = plan.notices.clone();
    notices.extend(trivial_claim_notices(&scenario));
    notices.extend(breakers_without_timeout(&plan));
    Ok((plan, notices))
}

/// Notices for claims that are true, or false, in every possible run.
fn trivial_claim_notices(scenario: &Scenario) -> Vec<Notice> {
    let catalogue = catalogue();
    let root = Path::root().child("claims");
    let mut notices = Vec::new();
    for (index, claim) in scenario.claims.iter().enumerate() {
        let path = root.child(&index.to_string());
        for want in claim.holds.iter().chain(&claim.violates) {
            let goal = Slo::parse(want, &catalogue).ok();
            let trivial_notice =
                |goal| Notice::settled(&path, want, &goal, &catalogue, scenario.duration);
            notices.extend(goal.and_then(trivial_notice));
        }
    }
    notices
}

/// Notices for circuit breakers on calls without a timeout: an unanswered probe would keep them half-open forever.
fn breakers_without_timeout(plan: &Plan) -> Vec<Notice> {
    let calls = Path::root().child("calls");
    let routes = plan.shape.topology.routes.iter();
    let routes = routes.zip(&plan.settings[0].routes);
    let routes_without_timeout = routes.filter(|(_, settings)| {
        settings.gate_as::<BreakerSettings>().is_some()
            && settings.timeout.is_none()
            && settings.deadline.is_none()
    });
    routes_without_timeout
        .map(|(route, _)| {
            let problem = "this call has a circuit breaker but no timeout, so a probe that gets no response keeps the breaker half-open forever";
            let advice = "add a timeout or a deadline to the call";
            Notice::new(&calls.child(&route.name), problem.to_owned(), advice)
        })
        .collect()
}
