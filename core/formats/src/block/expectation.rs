//! The `expect` statements of a block, and the runs that check them.

use std::sync::Arc;

use netsplit_base::params::{Issues, Path};
use netsplit_base::summary::{Holds, ObjectiveResult, Summary};
use netsplit_engine::plan::{Goal, Plan, RunLimits, check_type};
use netsplit_model::runner;
use netsplit_model::scenario::Document;
use serde_json::{Value, json};

use super::keys::check_length;
use super::text::Text;

/// A test case from a `netsplit` Markdown block: a scenario and its `expect` assertions. A block has one case for its initial state
/// and one per walkthrough step.
#[derive(Clone, Debug)]
pub struct Case {
    /// The number of the block's step that this case tests, starting at 1; `None` for the block's initial scenario.
    pub step: Option<usize>,
    /// The line on which the block or step starts.
    pub line: usize,
    /// The `expect` assertions to check on this case.
    pub expectations: Vec<Expectation>,
    /// Has an SLO for each statement, because some verdicts are computed only on request.
    pub(crate) plan: Plan,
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

impl Case {
    /// Checks the statements of the block or step at `path`.
    pub(super) fn new(
        mut document: Document,
        statements: &[String],
        path: &Path,
        text: &Text,
    ) -> Result<Self, Issues> {
        check_length(statements.len(), &path.child("expect"))?;
        let (scenario, catalogue) = (document.scenario()?, runner::catalogue());
        let (mut expectations, mut issues) = (Vec::new(), Issues::default());
        for (index, statement) in statements.iter().enumerate() {
            let path = path.child("expect").child(&index.to_string());
            let expectation = Expectation {
                text: statement.trim().to_owned(),
                line: text.position(path.as_str()).0,
            };
            let checked = Goal::parse(expectation.slo(), &catalogue).and_then(|goal| match goal {
                Goal::Metric { id, .. } => {
                    check_type(&id, scenario.requests.keys().map(String::as_str))
                }
                Goal::Verdict(_) => Ok(()),
            });
            match checked {
                Ok(()) => expectations.push(expectation),
                Err(problem) => issues.add(&path, problem),
            }
        }
        issues.or(())?;
        let own = scenario.objectives.iter().map(|slo| slo.want.as_str());
        let slos = own.chain(expectations.iter().map(Expectation::slo));
        let slos: Value = slos.map(|want| json!({ "want": want })).collect();
        document.set("objectives", slos)?;
        Ok(Self {
            step: None,
            line: text.position(path.as_str()).0,
            expectations,
            plan: runner::plan(&document)?,
        })
    }

    /// Simulates this case with `seed`. Pass the returned summary to [`Expectation::check`].
    pub fn run(&self, seed: u32, limits: RunLimits) -> Summary {
        let plan = Plan {
            limits,
            ..self.plan.clone()
        };
        runner::summarise_plan(&Arc::new(plan), seed)
    }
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
        ObjectiveResult {
            want: self.text.clone(),
            holds: match result.map_or(Holds::Undecided, |result| result.holds) {
                Holds::Yes if is_negated => Holds::No,
                Holds::No if is_negated => Holds::Yes,
                outcome => outcome,
            },
            says: result.map(|result| result.says.clone()).unwrap_or_default(),
        }
    }
}
