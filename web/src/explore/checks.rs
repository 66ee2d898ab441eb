//! The SLOs and checks of the Metrics tab. Each row opens its explanation and its evidence.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_scenario::scenario::Widget;
use netsplit_session::session::checks::{Check, checks};
use yew::prelude::*;

use super::rows;
use crate::controls::field::Control;
use crate::store::{
    Action, Dispatch, EvidenceAction, FieldInput, OpenVerdict, SLO_KEY_PREFIX, StateHandle,
    plain_control,
};
use crate::ui::format_time;
use crate::ui::icon::Icon;
use crate::ui::shared::Shared;

pub(super) fn draw(state: &StateHandle, summary: &Shared<Summary>) -> Html {
    let open = state.panel.evidence().proof.clone();
    let is_editable = open.is_some() && state.settings.original().locks().is_none();
    html! {
        <Checks summary={summary.clone()} assumed={state.design().assumed_slos().to_vec()} {open}
            entries={is_editable.then(|| state.edits.field_inputs().clone())} is_stale={state.lacks_results()}
            highlighted={state.place().topics()} dispatch={state.dispatcher()} />
    }
}

#[derive(Properties, PartialEq)]
struct ChecksProps {
    summary: Shared<Summary>,
    /// The SLOs that the importer generated, rather than the user.
    assumed: Vec<String>,
    open: Option<Shared<OpenVerdict>>,
    /// Field inputs that were rejected or are not yet applied; `None` if the SLOs are read-only.
    entries: Option<Shared<Vec<FieldInput>>>,
    /// True if the results belong to an earlier design.
    is_stale: bool,
    /// Ids of the verdicts that the current step is about.
    highlighted: Vec<String>,
    dispatch: Dispatch,
}

impl ChecksProps {
    fn is_open(&self, check: &Check<'_>) -> bool {
        self.open.as_ref().is_some_and(|open| open.id() == check.id)
    }

    fn is_highlighted(&self, check: &Check<'_>) -> bool {
        self.highlighted.iter().any(|id| id == check.id)
    }
}

/// Lists the SLOs and the checks that need attention. The other checks are folded.
#[component]
fn Checks(props: &ChecksProps) -> Html {
    let mut listed = Vec::new();
    let mut folded = Vec::new();
    let mut is_unfolded = false;
    for check in &checks(&props.summary) {
        if check.is_slo || !check.has_passed() || props.is_highlighted(check) {
            listed.push(row(check, props));
        } else {
            is_unfolded |= props.is_open(check);
            folded.push(row(check, props));
        }
    }
    if folded.len() == 1 {
        listed.append(&mut folded);
    }
    let title = format!("{} {}checks", folded.len(), if listed.is_empty() { "" } else { "other " });
    html! {
        <section class="verdicts" aria-label="SLOs and checks">
            <h2>{ "SLOs and checks" }</h2>
            if listed.is_empty() && folded.is_empty() { <p class="hint">{ "This design has none." }</p> }
            <div>{ for listed }</div>
            if !folded.is_empty() {
                { rows::fold(&title, if props.is_stale { OUT_OF_DATE } else { "passed" }, is_unfolded, folded.into_iter().collect()) }
            }
        </section>
    }
}

const OUT_OF_DATE: &str = "out of date";

fn row(check: &Check<'_>, props: &ChecksProps) -> Html {
    let (class, icon) = match check.holds {
        _ if props.is_stale => ("stale", Icon::Unknown),
        CheckOutcome::Yes => ("ok", Icon::Good),
        CheckOutcome::No => ("bad", Icon::Bad),
        CheckOutcome::Undecided => ("warn", Icon::Unknown),
    };
    let is_open = props.is_open(check) && !props.is_stale;
    let key = format!("{}{}", if check.is_slo { SLO_KEY_PREFIX } else { "" }, check.id);
    let verdict = (!is_open).then(|| OpenVerdict { key, evidence: check.evidence.cloned() });
    let onclick = props
        .dispatch
        .callback(move |_| Action::Evidence(EvidenceAction::Verdict(verdict.clone())));
    let is_assumed = props.assumed.iter().any(|assumed| assumed == check.id);
    html! {
        <div>
            <button type="button" class={classes!("item", "verdict", class, props.is_highlighted(check).then_some("pointed"))}
                aria-expanded={is_open.to_string()} disabled={props.is_stale} {onclick}>
                { icon.draw() }
                <span>{ &check.name }{ is_assumed.then_some(" (assumed)") }<span class="unseen">{ ": " }</span></span>
                <i>{ if props.is_stale { OUT_OF_DATE } else { check.outcome() } }</i>
            </button>
            if is_open { { explanation(check, props) } }
        </div>
    }
}

/// The reason for a check's outcome, with the editor of an SLO.
fn explanation(check: &Check<'_>, props: &ChecksProps) -> Html {
    html! {
        <div class="evidence">
            <div role="status">
                <p>{ check.says }</p>
                if let Some(evidence) = check.evidence {
                    if !check.says.contains(&evidence.says) { <p>{ &evidence.says }</p> }
                    <p>{ "The evidence is at " }{ format_time(evidence.at) }{ "." }</p>
                }
            </div>
            { slo_editor(check, props).unwrap_or_default() }
        </div>
    }
}

fn slo_editor(check: &Check<'_>, props: &ChecksProps) -> Option<Html> {
    let index = props.summary.objectives.iter().position(|slo| slo.want == check.id)?;
    let name = format!("objectives.{index}.want");
    let entry = FieldInput::find(props.entries.as_ref()?, &name);
    let mut control = plain_control(name, "Edit SLO", Widget::Text, check.id.to_owned());
    "Enter a metric and a bound, such as p99 <= 250ms, or a verdict. An empty field removes the SLO."
        .clone_into(&mut control.help);
    Some(
        html! { <div class="slo explained"><Control key={index} {control} {entry} dispatch={props.dispatch.clone()} /></div> },
    )
}
