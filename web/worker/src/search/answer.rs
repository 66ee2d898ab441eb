//! The searches behind Find a fix and Find fixes. Their answers are JSON.

use netsplit_analysis::diagnosis::answer::{Answer, Diagnosis};
use netsplit_analysis::diagnosis::fix::words::Remedy;
use netsplit_analysis::executor::Executor;
use netsplit_analysis::weak_points::{self, Change, DEFAULT_CHANGES, Survey};
use netsplit_base::params::Issues;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence::{Mention, Sentence, TextSpan};
use netsplit_session::session::checks::checks;
use netsplit_session::weak_points::ProposedChange;
use serde_json::{Value, json};

use super::{Search, Target};

/// Executes a search. `on_change` gets each proposed change as soon as it is final.
pub(super) async fn find(
    search: &Search,
    executor: &dyn Executor,
    on_change: &dyn Fn(ProposedChange),
) -> Result<String, String> {
    let answer = async {
        let document = Document::parse(&search.scenario)?;
        match &search.target {
            Target::Fix(tile) => {
                answers_for_tile(&document, search.seed, tile.as_deref(), executor).await.map(offer)
            }
            Target::Changes(known) => {
                let survey = Survey::new(&document, search.seed)?;
                let (cells, load) = known.complete(&survey, executor).await;
                let report = |change: &Change| on_change(proposed(change));
                let found = weak_points::changes(
                    &survey,
                    &cells,
                    &load,
                    DEFAULT_CHANGES,
                    executor,
                    &report,
                );
                Ok(json!(found.await.iter().map(proposed).collect::<Vec<_>>()))
            }
        }
    };
    answer.await.map(|value| value.to_string()).map_err(|issues| issues.to_string())
}

/// The answers for the failed SLOs that `is_wanted` accepts, with one change for all of them.
pub async fn answers(
    document: &Document,
    (run, seed): (&Run, u32),
    is_wanted: &dyn Fn(&Answer) -> bool,
    executor: &dyn Executor,
) -> Vec<Answer> {
    let mut diagnosis = Diagnosis::of(run, seed);
    diagnosis.answers.retain(is_wanted);
    diagnosis.experiment(document, (run, seed), executor, &|| false).await;
    diagnosis.answers
}

/// The answers for the SLOs of the selected tile, or for all SLOs if those have not failed.
///
/// One change may serve all SLOs. If it does not meet the tile's, the search is repeated for those alone.
async fn answers_for_tile(
    document: &Document,
    seed: u32,
    tile: Option<&str>,
    executor: &dyn Executor,
) -> Result<Vec<Answer>, Issues> {
    let run = runner::run(document, seed)?;
    let checks = checks(&run.summary);
    let is_selected = |answer: &Answer| {
        let mut of_tile = checks.iter().filter(|check| Some(check.subject()) == tile);
        of_tile.any(|check| answer.slo.as_deref() == Some(check.id))
    };
    let all = answers(document, (&run, seed), &|_| true, executor).await;
    let (selected, others): (Vec<_>, Vec<_>) = all.into_iter().partition(is_selected);
    Ok(if selected.is_empty() {
        others
    } else if others.is_empty() || selected.iter().any(|answer| answer.remedy.fix().is_some()) {
        [selected, others].concat()
    } else {
        answers(document, (&run, seed), &is_selected, executor).await
    })
}

/// `fix` is the fix, or else the change that helps most. It lists its name, a statement, the path of the trigger's setting, and then its changes.
/// Without one, `unfixed` has an answer for each group of SLOs that fail for one reason.
fn offer(mut answers: Vec<Answer>) -> Value {
    let remedies = || answers.iter().map(|answer| &answer.remedy);
    if let Some(fix) =
        remedies().find_map(Remedy::fix).or_else(|| remedies().find_map(Remedy::mitigation))
    {
        let slider = fix.trigger_setting.clone().unwrap_or_default();
        let texts = [&[fix.name.clone(), page_text(&fix.statement), slider], &fix.set[..]].concat();
        return json!({ "fix": texts, "unfixed": [] });
    }
    let mut groups = Vec::new();
    while let Some(answer) = answers.first().cloned() {
        let covered = answers.extract_if(.., |other| answer.covers(other));
        let slos: Vec<_> = covered.map(|other| other.slo).collect();
        let parts: Vec<_> =
            answer.parts().iter().map(|(label, text)| (*label, page_text(text))).collect();
        groups.push(json!({ "slos": slos, "parts": parts, "stoppedEarly": answer.stopped_early }));
    }
    json!({ "fix": null, "unfixed": groups })
}

fn proposed(change: &Change) -> ProposedChange {
    ProposedChange {
        text: page_text(&change.text),
        gain: page_text(&change.gain),
        cost: change
            .cost
            .as_ref()
            .map_or_else(|| "Nothing gets clearly worse.".to_owned(), page_text),
        set: change.set.clone(),
    }
}

/// A sentence as text that a link can carry. A name that may run from right to left is isolated, so that it cannot reorder its neighbours.
fn page_text(sentence: &Sentence) -> String {
    let text = |span: TextSpan| match span.mention {
        Some(mention) if mention.is_name() && !span.text.is_ascii() => {
            format!("\u{2068}{}\u{2069}", span.text)
        }
        Some(Mention::Quantity) => span.text.replace(' ', "\u{a0}"),
        _ => span.text,
    };
    sentence.spans().into_iter().map(text).collect()
}
