//! Tests a lab's claims over many seeds.

use std::sync::Arc;

use netsplit_base::caveat::Caveat;
use netsplit_base::params::{Issue, Issues, Path};
use netsplit_base::summary::CheckOutcome;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Catalogue, Plan, Slo};
use netsplit_engine::recording::Level;
use netsplit_scenario::editing::changed;
use netsplit_scenario::runner::measured_objective;
use netsplit_scenario::runner::objective_of;
use netsplit_scenario::runner::{Run, catalogue, evaluate, plan, record};
use netsplit_scenario::scenario::{Claim, Document};
use serde_json::{Value, json};

use super::improvement::{Improvement, RunResults};
use crate::diagnosis::answer::default_caveats;

/// A claimed violation must occur on this seed, because a lab opens with it.
const DEFAULT_SEED: u32 = netsplit_labs::link::DEFAULT_SEED;

/// The result of testing a claim (a statement about a lab's expected behaviour) on all its seeds.
#[derive(Clone, PartialEq, Debug)]
pub struct ClaimResult {
    /// The claim as a plain-language sentence.
    pub says: String,
    /// The fraction of seeds on which the claim was true.
    pub share: f64,
    /// The fraction of seeds on which the claim must be true.
    pub needed: f64,
    /// True if `share` is at least `needed` and no seed was inconclusive. A claim that expects an SLO violation must also be true on the
    /// default seed.
    pub holds: bool,
    /// True if the claim was true on the default seed.
    pub default_seed_agrees: bool,
    /// Number of seeds that were tried.
    pub seeds: u32,
    /// The number of seeds with an inconclusive result.
    pub undecided: u32,
}

/// Claims (expected results of a scenario) that use the same settings, so that one simulation run per seed tests them all.
///
/// Groups and seeds can run in any order, on any thread. Collect their [`ClaimRun`]s and pass them to [`claim_results`].
#[derive(Clone, Debug)]
pub struct ClaimGroup {
    plan: Arc<Plan>,
    document: Document,
    members: Vec<GroupedClaim>,
}

/// One claim in a [`ClaimGroup`].
#[derive(Clone, Debug)]
struct GroupedClaim {
    /// The index of the claim in the lab.
    claim_index: usize,
    /// The number of seeds to test, starting at 1.
    seed_count: u32,
    assertion: Assertion,
}

/// The property that a claim asserts.
#[derive(Clone, Debug)]
enum Assertion {
    /// An objective, as written and as parsed.
    Objective(String, Slo),
    /// A comparison with a baseline.
    Improvement(Improvement),
}

/// The result of one claim on one seed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClaimRun {
    /// The index of the claim in the scenario's list of claims.
    pub claim: usize,
    /// Seed of the run.
    pub seed: u32,
    /// Whether the claim's SLO passed in this run, even for a `violates` claim, which expects the SLO to fail.
    pub holds: CheckOutcome,
}

impl ClaimGroup {
    /// Groups a lab's claims by their settings. `seeds` returns the number of seeds for each claim.
    ///
    /// # Errors
    /// If a claim has an invalid setting or SLO. The error has the claim's path.
    pub fn all(document: &Document, seeds: impl Fn(&Claim) -> u32) -> Result<Vec<Self>, Issues> {
        let catalogue = catalogue();
        let mut groups: Vec<Self> = Vec::new();
        let scenario = document.scenario()?;
        let lab = with_claim_slos(document, &scenario.claims);
        for (index, claim) in scenario.claims.iter().enumerate() {
            let add_claim_path = |issues| prefix_claim_path(index, issues);
            let document = changed(&lab, &claim.set).map_err(add_claim_path)?;
            let member = GroupedClaim {
                claim_index: index,
                seed_count: seeds(claim).max(1),
                assertion: Assertion::parse(&lab, claim, &catalogue).map_err(add_claim_path)?,
            };
            let matching_group = groups.iter_mut().find(|group| group.document == document);
            match matching_group {
                Some(group) => group.members.push(member),
                None => groups.push(Self {
                    plan: Arc::new(plan(&document).map_err(add_claim_path)?),
                    document,
                    members: vec![member],
                }),
            }
        }
        Ok(groups)
    }

    /// The seeds on which at least one claim of this group is tested.
    pub fn seeds(&self) -> impl Iterator<Item = u32> + use<> {
        1..=self.members.iter().map(|member| member.seed_count).max().unwrap_or(0)
    }

    /// Simulates the scenario with `seed`, and returns a result for each claim in this group that is tested on that seed.
    pub fn run(&self, seed: u32) -> Vec<ClaimRun> {
        let recording = record(&self.plan, seed, Level::Totals);
        self.check_claims(&EvaluationContext::new(&self.plan, &recording), seed)
    }

    fn check_claims(&self, facts: &EvaluationContext<'_>, seed: u32) -> Vec<ClaimRun> {
        let compares_incident = |member: &GroupedClaim| matches!(&member.assertion, Assertion::Improvement(claim) if claim.needs_incident_cost());
        let results = RunResults::evaluate(facts, self.members.iter().any(compares_incident));
        let check_member = |member: &GroupedClaim| match &member.assertion {
            // A lab may teach that a number misleads, so its claims are about the number itself.
            Assertion::Objective(want, goal) if facts.plan.source.is_lab => {
                measured_objective(facts, want, goal, &results.metrics, &results.verdicts).holds
            }
            Assertion::Objective(want, goal) => {
                objective_of(facts, want, goal, &results.metrics, &results.verdicts).0.holds
            }
            Assertion::Improvement(improvement) => {
                improvement.check_against_baseline(&results, seed)
            }
        };
        let members = self.members.iter().filter(|member| seed <= member.seed_count);
        members
            .map(|member| ClaimRun { claim: member.claim_index, seed, holds: check_member(member) })
            .collect()
    }

    /// The reasons why an `improves` claim failed in `run`. Empty if the claim is of another kind or is not in this group.
    pub fn shortfalls(&self, run: &ClaimRun) -> Vec<String> {
        let member = self.members.iter().find(|member| member.claim_index == run.claim);
        let Some(Assertion::Improvement(improvement)) = member.map(|member| &member.assertion)
        else {
            return Vec::new();
        };
        let recording = record(&self.plan, run.seed, Level::Totals);
        improvement.failure_reasons(
            &RunResults::evaluate(&EvaluationContext::new(&self.plan, &recording), true),
            run.seed,
        )
    }
}

/// Like [`ClaimGroup::run`], but on seed 1 also returns the caveats of the run.
pub fn run_claims(group: &ClaimGroup, seed: u32) -> (Vec<ClaimRun>, Vec<Caveat>) {
    let recording = Arc::new(record(&group.plan, seed, Level::Totals));
    let facts = EvaluationContext::new(&group.plan, &recording);
    let runs = group.check_claims(&facts, seed);
    if seed != 1 {
        return (runs, Vec::new());
    }
    let summary = evaluate(&facts);
    let run = Run { plan: Arc::clone(&group.plan), recording: Arc::clone(&recording), summary };
    let defaults = default_caveats(&run, seed);
    let caveats = [run.summary.caveats, defaults].concat();
    (runs, caveats)
}

impl Assertion {
    fn parse(lab: &Document, claim: &Claim, catalogue: &Catalogue) -> Result<Self, Issues> {
        if let Some(want) = claim.holds.as_ref().or(claim.violates.as_ref()) {
            let goal = Slo::parse(want, catalogue).map_err(Issue::whole)?;
            return Ok(Self::Objective(want.clone(), goal));
        }
        if claim.improves.is_empty() {
            let problem = "a claim needs one of the keys `holds`, `violates` or `improves`";
            return Err(Issue::whole(problem).into());
        }
        Improvement::new(lab, claim).map(Self::Improvement)
    }
}

/// Adds the claims' checks to the lab's SLOs, because some verdicts are evaluated only if an SLO names them.
fn with_claim_slos(document: &Document, claims: &[Claim]) -> Document {
    let mut objectives = match document.get("objectives") {
        Some(Value::Array(objectives)) => objectives.clone(),
        _ => Vec::new(),
    };
    let checks = claims.iter().filter_map(|claim| claim.holds.as_ref().or(claim.violates.as_ref()));
    let verdicts = catalogue().verdicts;
    let improved_ids = claims.iter().flat_map(|claim| &claim.improves);
    let checks = checks.chain(improved_ids.filter(|id| verdicts.contains(&id.as_str())));
    for want in checks.map(|want| json!({ "want": want })) {
        if !objectives.contains(&want) {
            objectives.push(want);
        }
    }
    let mut with_slos = document.clone();
    // A malformed check is reported later, at the path of its claim.
    match with_slos.set("objectives", Value::from(objectives)) {
        Ok(()) => with_slos,
        Err(_) => document.clone(),
    }
}

/// Aggregates the runs of all groups, given in any order, into one result per claim.
pub fn claim_results(claims: &[Claim], runs: &[ClaimRun]) -> Vec<ClaimResult> {
    let claim_result = |(index, claim): (usize, &Claim)| {
        let claim_runs: Vec<_> = runs.iter().filter(|run| run.claim == index).collect();
        ClaimResult::from_runs(claim, &claim_runs)
    };
    claims.iter().enumerate().map(claim_result).collect()
}

impl ClaimResult {
    /// The claim's outcome: passed, failed or inconclusive. A claim that did not pass is inconclusive if it has inconclusive seeds, and
    /// counting them as true would reach `needed`.
    pub fn outcome(&self) -> CheckOutcome {
        let undecided_ratio = f64::from(self.undecided) / f64::from(self.seeds.max(1));
        if self.holds {
            CheckOutcome::Yes
        } else if self.undecided > 0 && self.share + undecided_ratio >= self.needed - 1e-9 {
            CheckOutcome::Undecided
        } else {
            CheckOutcome::No
        }
    }

    fn from_runs(claim: &Claim, runs: &[&ClaimRun]) -> Self {
        let expected_outcome =
            if claim.violates.is_some() { CheckOutcome::No } else { CheckOutcome::Yes };
        let count =
            |holds: CheckOutcome| runs.iter().filter(|run| run.holds == holds).count() as u32;
        let pass_rate = f64::from(count(expected_outcome)) / (runs.len().max(1)) as f64;
        let undecided_count = count(CheckOutcome::Undecided);
        let passes_on_default_seed =
            |run: &&ClaimRun| run.seed == DEFAULT_SEED && run.holds == expected_outcome;
        let default_seed_agrees = runs.iter().copied().any(|run| passes_on_default_seed(&run));
        Self {
            says: claim.says.clone(),
            share: pass_rate,
            needed: claim.share.0,
            holds: pass_rate >= claim.share.0
                && undecided_count == 0
                && (expected_outcome == CheckOutcome::Yes || default_seed_agrees),
            default_seed_agrees,
            seeds: runs.len() as u32,
            undecided: undecided_count,
        }
    }
}

/// Prefixes the path of each issue with the claim's path.
fn prefix_claim_path(index: usize, mut issues: Issues) -> Issues {
    for issue in &mut issues.0 {
        let dot = if issue.path.is_empty() { "" } else { "." };
        issue.path = format!("claims.{index}{dot}{}", issue.path);
    }
    issues
}

/// Checks that every claim of a lab can be tested: its settings must lead to a valid scenario.
///
/// # Errors
/// All problems, with the path of the claim.
pub(crate) fn validate_claims(document: &Document) -> Result<(), Issues> {
    let mut issues = Issues::default();
    for (index, claim) in document.scenario()?.claims.iter().enumerate() {
        let path = Path::root().child("claims").child(&index.to_string());
        let baseline = (!claim.than.is_empty()).then_some(("than", &claim.than));
        for (key, settings) in [("set", &claim.set)].into_iter().chain(baseline) {
            let plan_result = changed(document, settings).and_then(|changed| plan(&changed));
            for issue in plan_result.err().into_iter().flat_map(|problems| problems.0) {
                issues.add(&path.child(key), issue.to_string());
            }
        }
    }
    issues.or(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn claims_with_the_same_settings_share_their_runs() {
        let mut document = netsplit_labs::presets::first().document();
        let claims = json!([
            { "says": "a", "holds": "availability >= 1%", "seeds": 3 },
            { "says": "b", "set": { "attempts": 2 }, "holds": "availability >= 1%", "seeds": 2 },
            { "says": "c", "violates": "availability >= 99%", "seeds": 1 },
            { "says": "d", "set": { "attempts": "2" }, "violates": "conservation", "seeds": 2 }
        ]);
        document.set("claims", claims).unwrap();
        let groups = ClaimGroup::all(&document, |claim| claim.seeds).unwrap();
        let group_sizes = groups.iter().map(|group| group.members.len());
        assert_eq!(group_sizes.collect::<Vec<_>>(), [2, 2]);
        let last_seeds = groups.iter().map(|group| group.seeds().last());
        assert_eq!(last_seeds.collect::<Vec<_>>(), [Some(3), Some(2)]);
        let tasks = groups.iter().flat_map(|group| group.seeds().map(move |seed| (group, seed)));
        let mut runs: Vec<_> = tasks.flat_map(|(group, seed)| group.run(seed)).collect();
        let scenario = document.scenario().unwrap();
        let results = claim_results(&scenario.claims, &runs);
        let seeds: Vec<_> = results.iter().map(|result| result.seeds).collect();
        assert_eq!(seeds, [3, 2, 1, 2]);
        let holds: Vec<_> = results.iter().map(|result| result.holds).collect();
        assert_eq!(holds, [true, true, true, false]);
        runs.reverse();
        assert_eq!(claim_results(&scenario.claims, &runs), results);
    }
}
