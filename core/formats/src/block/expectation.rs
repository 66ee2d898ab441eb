//! The `expect` statements of a block, and the runs that check them.

use std::sync::Arc;

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::params::{self, Issues, Path, unknown};
use netsplit_base::summary::{CheckOutcome, ObjectiveResult, Summary};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Plan, RunLimits, Slo, check_type};
use netsplit_engine::recording::{Level, Recording};
use netsplit_scenario::evaluation::fault_free::skip_fault_free_run;
use netsplit_scenario::runner;
use netsplit_scenario::runner::evaluate;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use super::Variant;
use super::keys::check_length;
use super::text::SourceMap;

/// A test case from a `netsplit` Markdown block: a scenario and its `expect` assertions. A block has one case for its initial state
/// and one per walkthrough step.
#[derive(Clone, Debug)]
pub struct Case {
    /// The number of the block's step that this case tests, starting at 1; `None` for the block's initial scenario.
    pub step: Option<usize>,
    /// The name of the design that this case tests, if the block has `compare`.
    pub design: Option<String>,
    /// The line on which the block or step starts.
    pub line: usize,
    /// The `expect` assertions to check on this case.
    pub expectations: Vec<Expectation>,
    /// The plan to run. It includes an SLO for each statement, because some verdicts are computed only on request.
    plan: Plan,
}

/// One assertion in a block's `expect` list: an SLO that must pass or, if prefixed with `not`, must fail.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Expectation {
    /// The assertion as written in the block.
    pub text: String,
    /// The assertion's line number within the block.
    pub line: usize,
}

/// An entry of `expect`.
struct Statement<'a> {
    /// The design that the statement applies to, or `None` if it applies to all designs.
    design: Option<&'a str>,
    text: &'a str,
    path: Path,
}

/// Flattens an `expect` value into a list of statements. The value is a statement, a list, or a map from design names to either.
fn collect_statements<'a>(
    value: &'a Value,
    (design, path): (Option<&'a str>, Path),
    variants: &[Variant],
    out: &mut (Vec<Statement<'a>>, Issues),
) {
    let design_names = || variants.iter().map(|variant| variant.name.as_str());
    match value {
        Value::Null if design.is_none() => {}
        Value::String(text) => {
            // YAML parses a quoted `Name: statement` as one string, so split off the design name here.
            let design_and_text = text
                .rsplit_once(": ")
                .filter(|(name, _)| design.is_none() && design_names().any(|known| known == *name));
            let (design, text) =
                design_and_text.map_or((design, text.as_str()), |(name, rest)| (Some(name), rest));
            out.0.push(Statement { design, text, path });
        }
        Value::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                collect_statements(item, (design, path.child(&index.to_string())), variants, out);
            }
        }
        Value::Object(entries) if design.is_none() && !variants.is_empty() => {
            for (name, nested) in entries {
                if design_names().any(|known| known == name) {
                    collect_statements(nested, (Some(name), path.child(name)), variants, out);
                } else {
                    out.1.add(&path.child(name), unknown("design", name, design_names()));
                }
            }
        }
        other => params::expected(
            other,
            "an SLO such as \"p99 <= 250ms\", or a list of them",
            &path,
            &mut out.1,
        ),
    }
}

impl Case {
    /// Builds the cases for the block or step at `path`: one per compared design, or a single case if there is no `compare`.
    pub(super) fn for_each_design(
        document: &Document,
        variants: &[Variant],
        expect: &Value,
        path: &Path,
        text: &SourceMap,
    ) -> Result<Vec<Self>, Issues> {
        let mut flattened = (Vec::new(), Issues::default());
        collect_statements(expect, (None, path.child("expect")), variants, &mut flattened);
        let statements = flattened.1.or(flattened.0)?;
        check_length(statements.len(), &path.child("expect"))?;
        if variants.is_empty() {
            return Ok(vec![Self::new(document.clone(), None, &statements, path, text)?]);
        }
        let build_case = |variant: &Variant| {
            Self::new(variant.apply(document)?, Some(&variant.name), &statements, path, text)
        };
        variants.iter().map(build_case).collect()
    }

    fn new(
        mut document: Document,
        design: Option<&str>,
        statements: &[Statement<'_>],
        path: &Path,
        text: &SourceMap,
    ) -> Result<Self, Issues> {
        let scenario = document.scenario()?;
        let catalogue = runner::catalogue();
        let mut expectations = Vec::new();
        let mut issues = Issues::default();
        let applies_to_design =
            |statement: &&Statement<'_>| statement.design.is_none() || statement.design == design;
        for statement in statements.iter().filter(applies_to_design) {
            let path = &statement.path;
            let expectation = Expectation {
                text: statement.text.trim().to_owned(),
                line: text.position(path.as_str()).0,
            };
            let validation =
                Slo::parse(expectation.slo(), &catalogue).and_then(|goal| match goal {
                    Slo::Metric { id, .. } => {
                        check_type(&id, scenario.requests.keys().map(String::as_str))
                    }
                    Slo::Verdict(_) => Ok(()),
                });
            match validation {
                Ok(()) => expectations.push(expectation),
                Err(problem) => issues.add(path, problem),
            }
        }
        issues.or(())?;
        let scenario_slos = scenario.objectives.iter().map(|slo| slo.want.as_str());
        let slos = scenario_slos.chain(expectations.iter().map(Expectation::slo));
        let slos: Value = slos.map(|want| json!({ "want": want })).collect();
        document.set("objectives", slos)?;
        Ok(Self {
            step: None,
            design: design.map(str::to_owned),
            line: text.position(path.as_str()).0,
            expectations,
            plan: runner::plan(&document)?,
        })
    }

    /// Simulates this case with `seed`. Pass the returned summary to [`Expectation::check`].
    pub fn run(&self, seed: u32, limits: RunLimits) -> Summary {
        let (plan, recording) = self.record_run(seed, limits);
        runner::evaluate_recording(&plan, &recording)
    }

    fn record_run(&self, seed: u32, limits: RunLimits) -> (Arc<Plan>, Recording) {
        let plan = Arc::new(Plan { limits, ..self.plan.clone() });
        let recording = runner::record(&plan, seed, Level::Totals);
        (plan, recording)
    }
}

/// Like [`Case::run`], but returns the whole run.
pub fn run_case(case: &Case, seed: u32, limits: RunLimits) -> runner::Run {
    let (plan, recording) = case.record_run(seed, limits);
    let facts = EvaluationContext::new(&plan, &recording);
    skip_fault_free_run(&facts);
    let summary = evaluate(&facts);
    drop(facts);
    let recording = Arc::new(recording);
    runner::Run { plan, recording, summary }
}

/// Returns a caveat if a browser tab's limits would truncate `case`. `summary` comes from a complete run of the case.
pub fn page_truncation(case: &Case, seed: u32, summary: &Summary) -> Option<Caveat> {
    let limits = RunLimits::default();
    // Every event records less than a kilobyte, so a run with few events cannot reach the limit.
    if summary.truncated.is_some() || summary.events * 1000 < limits.memory.0 {
        return None;
    }
    let plan = Arc::new(Plan { limits, ..case.plan.clone() });
    let recording = runner::record(&plan, seed, Level::Full);
    recording.truncated?;
    Some(CaveatCode::PageLimit.with(format!(
        "A page would truncate this run at {:.1} s of {}, so readers would see inconclusive results. Its limits are {} of memory and {} events. Lower `duration` or the request rate.",
        recording.end.as_secs(), plan.duration, limits.memory, limits.events
    )))
}

impl Expectation {
    fn slo(&self) -> &str {
        self.text.strip_prefix("not ").unwrap_or(&self.text)
    }

    /// Evaluates the assertion on a summary from [`Case::run`]. The result includes the measured value. `not` leaves an
    /// inconclusive SLO inconclusive.
    pub fn check(&self, summary: &Summary) -> ObjectiveResult {
        let result = summary.objectives.iter().find(|slo| slo.want == self.slo());
        let is_negated = self.slo() != self.text;
        let holds = match result.map_or(CheckOutcome::Undecided, |result| result.holds) {
            CheckOutcome::Yes if is_negated => CheckOutcome::No,
            CheckOutcome::No if is_negated => CheckOutcome::Yes,
            outcome => outcome,
        };
        let says = result.map_or_default(|result| result.says.clone());
        ObjectiveResult::new(&self.text, holds, says)
    }
}
