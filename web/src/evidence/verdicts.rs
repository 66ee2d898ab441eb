//! SLOs and verdicts as badges that open their evidence.

use netsplit_base::internal::Caveat;
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_model::scenario::Widget;
use netsplit_session::internal::{Check, checks, outcome_word};
use yew::prelude::*;

use crate::controls::field::Control;
use crate::store::{
    Action, Baseline, Dispatch, DispatchExt, EvidenceAction, FieldInput, OpenVerdict,
    SLO_KEY_PREFIX, plain_control,
};
use crate::ui::format_time;
use crate::ui::icon::Icon;
use crate::ui::shared::Shared;

#[derive(Properties, PartialEq)]
pub(crate) struct VerdictsProps {
    pub summary: Shared<Summary>,
    pub caveats: Shared<Vec<Caveat>>,
    /// The SLOs that the importer generated, rather than the user.
    pub assumed: Vec<String>,
    /// The run to compare with.
    pub baseline: Option<Shared<Baseline>>,
    /// The verdict that was opened.
    pub proof: Option<Shared<OpenVerdict>>,
    /// Field inputs that were rejected or are not yet applied. If this is `None`, the SLOs are read-only.
    #[prop_or_default]
    pub entries: Option<Shared<Vec<FieldInput>>>,
    /// True if the results belong to an earlier design.
    pub is_stale: bool,
    /// Ids of the verdicts that the current step highlights.
    #[prop_or_default]
    pub highlighted: Vec<String>,
    #[prop_or_default]
    pub is_dragging: bool,
    pub dispatch: Dispatch,
}

/// A badge: an SLO or a verdict.
struct Badge<'a> {
    key: String,
    check: Check<'a>,
    /// The baseline's outcome, if it differs.
    baseline_status: Option<CheckOutcome>,
    is_highlighted: bool,
}

impl Badge<'_> {
    /// True if the check passed without a warning, is not highlighted and does not differ from the baseline.
    fn is_collapsible(&self) -> bool {
        self.check.is_plain_pass() && self.baseline_status.is_none() && !self.is_highlighted
    }

    /// Records the baseline's outcome, if it differs.
    fn with_baseline_status(mut self, baseline_badges: &[Badge<'_>]) -> Self {
        let baseline_badge = baseline_badges.iter().find(|badge| badge.key == self.key);
        let baseline_outcome = baseline_badge.map(|badge| badge.check.holds);
        self.baseline_status = baseline_outcome.filter(|outcome| *outcome != self.check.holds);
        self
    }
}

/// The number of badges that fit on one line next to the count of collapsed badges.
const BADGES_PER_LINE: usize = 2;

/// Returns the keys of the badges to collapse. Passed checks are collapsed, except for the first SLOs if there is room for them.
fn collapsed_keys<'a>(badges: &'a [Badge<'_>]) -> Vec<&'a str> {
    let quiet_badges = badges.iter().filter(|badge| badge.is_collapsible());
    let mut keys: Vec<_> = quiet_badges.map(|badge| badge.key.as_str()).collect();
    let free_slots = BADGES_PER_LINE.saturating_sub(badges.len() - keys.len());
    let leading_slos = keys.iter().take_while(|key| key.starts_with(SLO_KEY_PREFIX));
    keys.split_off(leading_slos.count().min(free_slots))
}

/// The badges in display order: highlighted, then failed, then the others.
fn sorted_badges(props: &VerdictsProps) -> Vec<Badge<'_>> {
    let baseline = props.baseline.as_ref();
    let baseline_badges =
        baseline.map_or_else(Vec::new, |pinned| badges(&pinned.summary, &pinned.caveats));
    let rank = |badge: &Badge<'_>| (!badge.is_highlighted, badge.check.holds != CheckOutcome::No);
    let mut result = Vec::new();
    for mut badge in badges(&props.summary, &props.caveats) {
        let id = badge.check.id;
        badge.is_highlighted = props.highlighted.iter().any(|highlighted| highlighted == id);
        if props.assumed.iter().any(|assumed| assumed == id) {
            badge.check.name += " (assumed)";
        }
        let index = result.partition_point(|other| rank(other) <= rank(&badge));
        result.insert(index, badge.with_baseline_status(&baseline_badges));
    }
    result
}

/// The SLO and verdict badges. The list wraps, but keeps its height during a slider drag so that the figure below does not jump.
#[component]
pub(crate) fn Verdicts(props: &VerdictsProps) -> Html {
    let shows_all = use_state(|| false);
    let open_key = props.proof.as_ref().map(|proof| proof.badge.as_str());
    let list = use_node_ref();
    let height = use_memo(props.is_dragging, |is_dragging| {
        let list = list.cast::<web_sys::Element>().filter(|_| *is_dragging)?;
        Some(format!("height:{}px", list.client_height()))
    });
    let badges = sorted_badges(props);
    if props.is_stale {
        return stale_badges(&badges);
    }
    let hidden_keys = collapsed_keys(&badges);
    let collapsed_count = hidden_keys.len();
    let is_visible = |badge: &&Badge<'_>| {
        collapsed_count < 2
            || *shows_all
            || !hidden_keys.contains(&badge.key.as_str())
            || open_key == Some(badge.key.as_str())
    };
    let passed_label = if collapsed_count == badges.len() {
        format!("All {collapsed_count} passed")
    } else if badges.iter().filter(is_visible).all(|badge| badge.check.holds != CheckOutcome::Yes) {
        format!("{collapsed_count} passed")
    } else {
        format!("{collapsed_count} more passed")
    };
    let toggle = {
        let shows_all = shows_all.clone();
        Callback::from(move |_: MouseEvent| shows_all.set(!*shows_all))
    };
    let open_badge = badges.iter().find(|badge| Some(badge.key.as_str()) == open_key);
    html! {
        <section class="verdicts" aria-label="Verdicts">
            <ul class="badges" style={(*height).clone()} ref={list}>
                { for badges.iter().filter(is_visible).map(|badge| draw_badge(badge, open_key, props)) }
                if collapsed_count > 1 {
                    <li key="quiet">
                        <button type="button" class="badge ok" aria-pressed={shows_all.to_string()} onclick={toggle}>
                            if *shows_all { { "Fewer" } } else { { Icon::Good.draw() }{ passed_label } }
                        </button>
                    </li>
                }
            </ul>
            if let Some(badge) = open_badge {
                { badge_details(badge, props) }
            }
        </section>
    }
}

/// Renders the SLO badges as out of date, because their outcomes are unknown for the current design.
fn stale_badges(badges: &[Badge<'_>]) -> Html {
    let slos = badges.iter().filter(|badge| badge.check.is_slo);
    let names = ["Results"].into_iter().chain(slos.map(|badge| badge.check.name.as_str()));
    html! {
        <section class="verdicts" aria-label="Verdicts">
            <ul class="badges" tabindex="0">
                { for names.map(|name| html! { <li class="badge stale">{ Icon::Unknown.draw() }{ name }{ ": out of date" }</li> }) }
            </ul>
        </section>
    }
}

/// The explanation of an open badge, with the editor of an SLO.
fn badge_details(badge: &Badge<'_>, props: &VerdictsProps) -> Html {
    let check = &badge.check;
    html! {
        <div class="evidence">
            <div role="status">
                <p><b>{ &check.name }{ ": " }{ check.outcome() }{ ". " }</b>{ check.says }</p>
                { warning_list(&check.warnings) }
                if let Some(evidence) = check.evidence.filter(|evidence| !check.says.contains(&evidence.says)) {
                    <p>{ &evidence.says }</p>
                }
            </div>
            { slo_editor(badge, props).unwrap_or_default() }
        </div>
    }
}

/// The warnings of an SLO, to show below its result.
pub(crate) fn warning_list(caveats: &[&Caveat]) -> Html {
    html! { { for caveats.iter().map(|caveat| html! { <p class="caution">{ crate::ui::format_notice(&caveat.to_string()) }</p> }) } }
}

fn slo_editor(badge: &Badge<'_>, props: &VerdictsProps) -> Option<Html> {
    let slo_text = badge.check.is_slo.then_some(badge.check.id)?;
    let index = props.summary.objectives.iter().position(|slo| slo.want == slo_text)?;
    let name = format!("objectives.{index}.want");
    let entry = FieldInput::find(props.entries.as_ref()?, &name);
    let mut control = plain_control(name, "Edit SLO", Widget::Text, slo_text.to_owned());
    "Enter a metric and a bound, such as p99 <= 250ms, or a verdict. An empty field removes the SLO."
        .clone_into(&mut control.help);
    Some(
        html! { <div class="slo explained"><Control key={index} {control} {entry} dispatch={props.dispatch.clone()} /></div> },
    )
}

/// The name on the badge of an SLO.
pub(crate) fn slo_badge_name(summary: &Summary, slo_text: &str) -> Option<String> {
    let mut checks = checks(summary, &[]).into_iter();
    Some(checks.find(|check| check.is_slo && check.id == slo_text)?.name)
}

fn draw_badge(badge: &Badge<'_>, open_key: Option<&str>, props: &VerdictsProps) -> Html {
    let check = &badge.check;
    let (class, icon) = match check.holds {
        CheckOutcome::Yes if check.warnings.is_empty() => ("badge ok", Icon::Good),
        CheckOutcome::No => ("badge bad", Icon::Bad),
        CheckOutcome::Yes | CheckOutcome::Undecided => ("badge warn", Icon::Unknown),
    };
    let expanded = open_key == Some(badge.key.as_str());
    let open_verdict = OpenVerdict { badge: badge.key.clone(), evidence: check.evidence.cloned() };
    let proof = (!expanded).then_some(open_verdict);
    let toggle_evidence =
        props.dispatch.callback(move |_| Action::Evidence(EvidenceAction::Verdict(proof.clone())));
    html! {
        <li key={badge.key.clone()}>
            <button type="button" class={classes!(class, badge.is_highlighted.then_some("pointed"))} aria-expanded={expanded.to_string()} onclick={toggle_evidence}>
                { icon.draw() }
                <span>
                    { &check.name }{ ": " }{ check.outcome() }
                    if let Some(evidence) = check.evidence.filter(|_| check.holds == CheckOutcome::No) {
                        { " " }<u>{ "at " }{ format_time(evidence.at) }</u>
                    }
                </span>
                if let Some(before) = badge.baseline_status {
                    <small>{ format!("(A: {})", outcome_word(before)) }</small>
                }
            </button>
        </li>
    }
}

fn badges<'a>(summary: &'a Summary, caveats: &'a [Caveat]) -> Vec<Badge<'a>> {
    let badges = checks(summary, caveats).into_iter().map(|check| Badge {
        key: if check.is_slo {
            format!("{SLO_KEY_PREFIX}{}", check.id)
        } else {
            check.id.to_owned()
        },
        check,
        baseline_status: None,
        is_highlighted: false,
    });
    badges.collect()
}
