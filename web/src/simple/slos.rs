//! The SLOs of the user's design, as chips by the numbers. The workspace also adds, edits and removes them.

use netsplit_base::internal::{COMPARISON_SIGNS, Caveat};
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_scenario::internal::cause::Harm;
use netsplit_session::internal::{Check, checks};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::store::{Action, Dispatch, FieldInput, StateHandle};
use crate::ui::focus::focus_after_render;
use crate::ui::icon::Icon;
use crate::ui::pointer::closest_element;
use crate::ui::popover::{self, Anchor, Popover};

/// The metric, name and text of the SLOs that are offered to a design without them.
const COMMON_SLOS: [(&str, &str, &str); 2] = [
    ("availability", "Availability \u{2265} 99 %", "availability >= 99%"),
    ("p99", "p99 latency \u{2264} 200 ms", "p99 <= 200ms"),
];

/// The chips of a run. Each number takes the first chip that bounds it.
pub(super) struct Chips<'a> {
    state: &'a StateHandle,
    summary: &'a Summary,
    checks: Vec<Check<'a>>,
    remaining: Vec<Check<'a>>,
}

impl<'a> Chips<'a> {
    pub(super) fn of(state: &'a StateHandle, summary: &'a Summary, caveats: &'a [Caveat]) -> Self {
        let checks = checks(summary, caveats);
        let remaining = checks.iter().filter(|check| check.is_slo).cloned().collect();
        Self { state, summary, checks, remaining }
    }

    pub(super) fn below(&mut self, metric: &str) -> Option<Html> {
        let is_about = |check: &Check<'_>| {
            check.subject() == metric || Harm::metric_of_verdict(check.subject()) == Some(metric)
        };
        let index = self.remaining.iter().position(is_about)?;
        let check = self.remaining.remove(index);
        self.chip(&check, Some("SLO"))
    }

    /// The chips that no number has taken, and the button that adds one.
    pub(super) fn others(&self) -> Html {
        let mut offers = Vec::new();
        for (metric, name, text) in COMMON_SLOS {
            let is_new = self.checks.iter().all(|check| check.subject() != metric);
            offers.extend(is_new.then(|| (name.to_owned(), text.to_owned())));
        }
        let verdicts = self.checks.iter().filter(|check| !check.is_slo);
        offers.extend(verdicts.map(|check| (check.name.clone(), check.id.to_owned())));
        html! {
            <div class="c-slos">
                <>{ for self.remaining.iter().filter_map(|check| self.chip(check, None)) }</>
                if self.state.workspace.is_open() {
                    { self.editor("new", "Add an SLO".to_owned(), ("", offers), html! { <>{ Icon::ZoomIn.draw() }{ "SLO" }</> }) }
                }
            </div>
        }
    }

    fn chip(&self, check: &Check<'_>, short_name: Option<&str>) -> Option<Html> {
        let state = self.state;
        let index =
            self.summary.objectives.iter().position(|slo| slo.want == check.id)?.to_string();
        let (class, icon, outcome) = match check.holds {
            _ if state.lacks_results() => ("is-open", Icon::Unknown, "not checked"),
            CheckOutcome::No => ("is-missed", Icon::Bad, check.outcome()),
            _ if check.is_plain_pass() => ("is-met", Icon::Good, check.outcome()),
            CheckOutcome::Yes => ("is-open", Icon::Good, check.outcome()),
            CheckOutcome::Undecided => ("is-open", Icon::Unknown, check.outcome()),
        };
        let (name, bound) = split_bound(check.id);
        let metric = self.summary.metric(check.subject()).map_or(name, |metric| &metric.name);
        let text = match bound {
            "" => check.name.clone(),
            _ => format!("{} {}", short_name.unwrap_or(metric), typeset(bound)),
        };
        let label = format!(
            "{text}{}: {outcome}",
            short_name.map(|_| format!(" for {metric}")).unwrap_or_default()
        );
        let content = html! { <>{ icon.draw() }<span>{ text }</span></> };
        let path = slo_path(&index);
        // The index is that of the run on screen, so it is wrong while an edit is pending.
        let remove = state.is_settled().then(|| {
            state.dispatcher().callback(move |_| {
                focus_after_render(".c-slos > button");
                Action::Set { name: path.clone(), text: String::new(), dragging: false }
            })
        });
        let explain = state.dispatcher().callback(|_| Action::ShowDiagnosis);
        let reasons = check.warnings.iter().map(|warning| format!(" {warning}"));
        let title = reasons.fold(check.says.to_owned(), |text, reason| text + &reason);
        Some(html! {
            <span class={classes!("c-slo", class)} {title}>
                if state.workspace.is_open() {
                    { self.editor(&index, label, (check.id, Vec::new()), content) }
                    <button type="button" class="remove" aria-label={format!("Remove the SLO {}", check.name)} onclick={remove}>{ Icon::Close.draw() }</button>
                } else if check.holds == CheckOutcome::No {
                    <button type="button" aria-label={label} onclick={explain}>{ content }</button>
                } else {
                    <span role="img" aria-label={label}>{ content }</span>
                }
            </span>
        })
    }

    fn editor(
        &self,
        index: &str,
        label: String,
        (slo, offers): (&str, Vec<(String, String)>),
        content: Html,
    ) -> Html {
        let path = slo_path(index);
        let entry = FieldInput::find(self.state.edits.field_inputs(), &path);
        let is_failed =
            self.checks.iter().any(|check| check.id == slo && check.holds == CheckOutcome::No);
        html! {
            <SloEditor {path} {label} slo={slo.to_owned()} {offers} {entry} {is_failed} slo_count={self.summary.objectives.len()} dispatch={self.state.dispatcher()}>{ content }</SloEditor>
        }
    }
}

fn slo_path(index: &str) -> String {
    format!("objectives.{index}.want")
}

/// Splits an SLO before its comparison sign.
fn split_bound(slo: &str) -> (&str, &str) {
    slo.split_at(slo.find(COMPARISON_SIGNS).unwrap_or(slo.len()))
}

/// The sign, number and unit of a bound such as `>= 99%`.
fn bound_parts(bound: &str) -> [&str; 3] {
    let rest = bound.trim_start_matches(COMPARISON_SIGNS);
    let value = rest.trim();
    let unit = value.trim_start_matches(|digit: char| digit.is_ascii_digit() || digit == '.');
    [&bound[..bound.len() - rest.len()], &value[..value.len() - unit.len()], unit]
}

fn typeset(bound: &str) -> String {
    let [sign, number, unit] = bound_parts(bound);
    let gap = if unit.starts_with('/') { "" } else { " " };
    let sign = sign.replace(">=", "\u{2265}").replace("<=", "\u{2264}");
    format!("{sign} {number}{gap}{}", unit.trim()).trim_end().to_owned()
}

/// The SLO after the user has typed over it. A threshold alone keeps the metric, and a number also keeps the unit.
fn completed(slo: &str, typed: &str) -> String {
    let (metric, bound) = split_bound(slo);
    let [sign, _, unit] = bound_parts(bound);
    match bound_parts(typed.trim()) {
        ["", number, new_unit] if !number.is_empty() && !bound.is_empty() => {
            format!("{metric}{sign} {number}{}", if new_unit.is_empty() { unit } else { new_unit })
        }
        _ => typed.to_owned(),
    }
}

#[derive(Properties, PartialEq)]
struct SloEditorProps {
    path: String,
    label: String,
    /// The SLO as it is written; empty for a new one.
    slo: String,
    /// The name and text of each SLO that one click adds.
    offers: Vec<(String, String)>,
    entry: Option<FieldInput>,
    is_failed: bool,
    slo_count: usize,
    children: Html,
    dispatch: Dispatch,
}

/// A button with a form for one SLO. The form closes when the SLO is accepted.
#[component]
fn SloEditor(props: &SloEditorProps) -> Html {
    let source = use_state_eq(|| None);
    let (node_ref, field) = (use_node_ref(), use_node_ref());
    let close = use_callback((node_ref.clone(), source.setter()), |(), (node_ref, setter)| {
        popover::close(node_ref);
        setter.set(None);
    });
    use_effect_with((close.clone(), props.slo.clone(), props.slo_count), |(close, ..)| {
        close.emit(());
    });
    let (setter, dispatch, is_failed) = (source.setter(), props.dispatch.clone(), props.is_failed);
    let open = move |event: MouseEvent| {
        setter.set(closest_element(&event, "button"));
        if is_failed {
            dispatch.dispatch(Action::ShowDiagnosis);
        }
    };
    let (name, slo, dispatch, keep) =
        (props.path.clone(), props.slo.clone(), props.dispatch.clone(), close.clone());
    let set = Callback::from(move |typed: String| match completed(&slo, &typed) {
        text if text == slo => keep.emit(()),
        text => dispatch.dispatch(Action::Set { name: name.clone(), text, dragging: false }),
    });
    let input = field.clone();
    let onsubmit = set.reform(move |event: SubmitEvent| {
        event.prevent_default();
        input.cast::<HtmlInputElement>().map(|input| input.value()).unwrap_or_default()
    });
    let slo = props.slo.clone();
    use_effect_with((field.clone(), source.is_some()), move |(field, _)| {
        if let Some(input) = field.cast::<HtmlInputElement>() {
            input.set_value(&slo);
            input.select();
        }
    });
    let offer = |(name, text): &(String, String)| {
        let text = text.clone();
        html! { <button type="button" onclick={set.reform(move |_| text.clone())}>{ name }</button> }
    };
    let (title, verb) = if props.slo.is_empty() { ("New SLO", "Add") } else { ("SLO", "Set") };
    let form = (*source).clone().map(|source| html! {
        <Popover class="fault-menu slo-menu" label={title} anchor={Anchor::Button(source.clone(), popover::bounds(&source))} avoids=".c-results, .top, .heading" is_ready=true {node_ref}
            on_dismiss={close.reform(drop)}>
            <form class="row" {onsubmit}>
                <input ref={field} type="text" data-focus="" required=true autocomplete="off" spellcheck="false" placeholder="p95 < 100ms" aria-label={title} />
                <button type="submit">{ verb }</button>
            </form>
            if let Some(problem) = props.entry.as_ref().and_then(|entry| entry.problem.as_ref()) { <p class="refusal" role="status">{ problem }</p> }
            <div class="choice">{ for props.offers.iter().map(offer) }</div>
        </Popover>
    });
    let form = popover::use_layer(form);
    html! {
        <><button type="button" aria-label={props.label.clone()} aria-haspopup="dialog" onclick={open}>{ props.children.clone() }</button>{ form }</>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_typed_threshold_keeps_the_rest_of_the_slo() {
        for (typed, slo) in
            [("250", "p99 <= 250ms"), (" 1.5s", "p99 <= 1.5s"), ("p50 < 9ms", "p50 < 9ms")]
        {
            assert_eq!(completed("p99 <= 200ms", typed), slo);
        }
        assert_eq!(completed("", "250"), "250");
        assert_eq!(
            [">=99.9%", "< 50/s", "<= 0"].map(typeset),
            ["\u{2265} 99.9 %", "< 50/s", "\u{2264} 0"]
        );
    }
}
