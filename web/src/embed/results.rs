//! The numbers of an embed, and the outcome of its SLOs and verdicts in one line.

use netsplit_base::summary::{Holds, Metric, Summary};
use yew::prelude::*;

use super::options::Embed;
use crate::store::{State, Tab};
use crate::ui::icon::Icon;

/// An SLO or a verdict.
struct Check<'a> {
    name: String,
    holds: Holds,
    says: &'a str,
}

pub(crate) fn draw(state: &State, embed: &Embed) -> Html {
    let Some(summary) = &state.summary else {
        return Html::default();
    };
    let baseline = state.baseline.as_ref().map(|baseline| &*baseline.summary);
    let metrics = embed.shown_metrics(&state.outline, summary, &state.highlighted);
    // A verdict whose evidence has no tab of its own is explained in the list.
    let is_open =
        state.evidence_view.proof.is_some() && state.tab == Tab::Charts && embed.tried.is_none();
    html! {
        <section class="e-results" aria-label="Results">
            { for metrics.into_iter().map(|metric| number(metric, baseline)) }
            { outcome(summary, baseline, is_open) }
        </section>
    }
}

fn number(metric: &Metric, baseline: Option<&Summary>) -> Html {
    let (value, unit) = match metric.value {
        Some(value) => metric.unit.parts(value),
        None => ("\u{2013}".to_owned(), ""),
    };
    let before = baseline.and_then(|summary| summary.metric(&metric.id)?.value);
    let before = before.map(|value| format!(" (A: {})", metric.unit.print(value)));
    html! {
        <p class="e-number" data-metric={metric.id.clone()} title={format!("{}: {}", metric.name, metric.definition)}>
            <span>{ &metric.name }</span>
            <b><span class="v">{ value }</span>{ " " }<small>{ unit }{ before }</small></b>
        </p>
    }
}

/// The verdicts, then the SLOs on metrics.
fn checks(summary: &Summary) -> Vec<Check<'_>> {
    let mut all = Vec::new();
    for verdict in &summary.verdicts {
        all.push(Check {
            name: verdict.name.clone(),
            holds: verdict.holds,
            says: &verdict.says,
        });
    }
    for slo in &summary.objectives {
        if summary.verdict(&slo.want).is_some() {
            continue;
        }
        let sign = slo.want.find(['<', '>', '=']).unwrap_or(0);
        let (id, bound) = slo.want.split_at(sign);
        let name = summary.metric(id.trim()).map_or(id, |metric| &metric.name);
        let bound = bound.replace(">=", "\u{2265}").replace("<=", "\u{2264}");
        all.push(Check {
            name: format!("SLO {name} {bound}"),
            holds: slo.holds,
            says: &slo.says,
        });
    }
    all
}

pub(super) fn word(holds: Holds) -> &'static str {
    match holds {
        Holds::Yes => "passed",
        Holds::No => "failed",
        Holds::Undecided => "inconclusive",
    }
}

/// The worst outcome. It opens the list of all checks and notices.
fn outcome(summary: &Summary, baseline: Option<&Summary>, is_open: bool) -> Html {
    let (all, before) = (checks(summary), baseline.map(checks).unwrap_or_default());
    let notices = &summary.notices;
    if all.is_empty() && notices.is_empty() {
        return Html::default();
    }
    let first = |holds| all.iter().find(|check| check.holds == holds);
    let worst = first(Holds::No).or_else(|| first(Holds::Undecided));
    let (class, icon) = match worst.map(|check| check.holds) {
        Some(Holds::No) => ("e-failed", Icon::Bad),
        None if !all.is_empty() => ("e-passed", Icon::Good),
        _ => ("e-inconclusive", Icon::Unknown),
    };
    let (name, mut status) = match worst {
        Some(worst) => {
            let alike = all.iter().filter(|check| check.holds == worst.holds);
            let status = match (alike.count() - 1, word(worst.holds)) {
                (0, word) => format!(": {word}"),
                (more, word) => format!(" and {more} more: {word}"),
            };
            (worst.name.as_str(), status)
        }
        None if all.is_empty() => ("No checks", String::new()),
        None => ("All checks", " passed".to_owned()),
    };
    if !notices.is_empty() {
        status.push_str(", see notes");
    }
    let line = |check: &Check<'_>| {
        let before = before.iter().find(|other| other.name == check.name);
        let before = before.map(|other| format!(" (A: {})", word(other.holds)));
        html! { <li><b>{ format!("{}: {}", check.name, word(check.holds)) }{ before }</b>{ check.says }</li> }
    };
    html! {
        <details class="e-checks" open={is_open}>
            <summary {class}>{ icon.draw() }<span>{ name }</span><b>{ status }</b></summary>
            <ul tabindex="0" aria-label="Checks and notes">
                { for all.iter().map(line) }
                { for notices.iter().map(|notice| html! { <li><b>{ "Note" }</b>{ crate::ui::notice(notice) }</li> }) }
            </ul>
        </details>
    }
}
