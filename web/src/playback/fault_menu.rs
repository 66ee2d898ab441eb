//! The menu of a process or connection in a figure. It starts or ends a fault at the cursor.

use netsplit_base::frame::Frame;
use netsplit_base::summary::Summary;
use netsplit_base::time::Span;
use netsplit_session::session::Design;
use web_sys::HtmlDialogElement;
use yew::prelude::*;

use super::fault_buttons;
use crate::store::{Action, FaultList};
use crate::ui::shared::Shared;
use crate::workers::reader::hook::use_query;

/// The fault types in the menu. The inspector has the others.
const PROCESS_FAULTS: &[&str] = &["crash", "restart", "pause", "cut"];
const CONNECTION_FAULTS: &[&str] = &["cut", "latency"];

/// The part of a figure that the user chose.
#[derive(Clone, PartialEq)]
pub(super) struct Target {
    /// A node, a process, or two of them joined by `->`.
    pub part: String,
    pub label: String,
    /// The menu's position in the viewport, in pixels.
    pub anchor: (f64, f64),
}

/// The run at the cursor.
#[derive(Clone, PartialEq)]
pub(super) struct Run {
    pub design: Shared<Design>,
    pub summary: Shared<Summary>,
    pub frame: Shared<Frame>,
    pub cursor: f64,
}

#[derive(Properties, PartialEq)]
pub(super) struct FaultMenuProps {
    pub target: Target,
    pub run: Run,
    /// Receives the chosen action, or `None` if the menu is dismissed.
    pub on_close: Callback<Option<Action>>,
}

#[component]
pub(super) fn FaultMenu(props: &FaultMenuProps) -> Html {
    let FaultMenuProps { target, run, .. } = props;
    let duration = use_state(|| fault_buttons::DEFAULT_DURATION);
    let possible = use_query(Some(fault_buttons::query(&target.part, &run.design)));
    let node_ref = use_node_ref();
    // Opening with the buttons in place focuses the first of them.
    use_effect_with(
        (node_ref.clone(), possible.is_current),
        |(node_ref, is_ready)| {
            if let Some(dialog) = node_ref.cast::<HtmlDialogElement>().filter(|_| *is_ready) {
                // Cannot fail for a mounted dialog.
                let _ = dialog.show_modal();
            }
        },
    );
    let close = {
        let node_ref = node_ref.clone();
        props.on_close.reform(move |action| {
            // Closing before the removal returns the focus to the figure.
            node_ref
                .cast::<HtmlDialogElement>()
                .inspect(HtmlDialogElement::close);
            action
        })
    };
    let on_action = close.reform(Some);
    let on_backdrop = close.filter_reform(|event: MouseEvent| {
        event.target_dyn_into::<HtmlDialogElement>().map(|_| None)
    });
    let is_down = run
        .status(&target.part)
        .is_some_and(|status| !["up", "paused"].contains(&status));
    let kinds = if target.part.contains("->") {
        CONNECTION_FAULTS
    } else {
        PROCESS_FAULTS
    };
    let options = possible
        .value
        .iter()
        .filter(|option| kinds.contains(&option.kind.as_str()));
    let options: Vec<_> = options
        .filter(|option| !is_down || option.kind == "cut")
        .collect();
    let (x, y) = target.anchor;
    html! {
        <dialog class="fault-menu" aria-label={target.label.clone()} style={format!("--x:{x:.0}px;--y:{y:.0}px")} ref={node_ref}
            onclick={move |event| on_backdrop.emit(event).unwrap_or_default()} oncancel={close.reform(|_| None)}>
            <div>
                <p><b>{ &target.label }</b>{ format!(" at {:.2} s", run.cursor) }</p>
                if run.design.locks().is_none() { { recovery_buttons(&target.part, run, &on_action) } }
                if options.is_empty() {
                    <p>{ "No fault applies here." }</p>
                } else {
                    { crate::ui::lock::guard(&run.design, "faults", fault_buttons::draw(&options, true, &duration, &on_action)) }
                }
            </div>
        </dialog>
    }
}

impl Run {
    /// The status of a process; `None` for other parts.
    fn status(&self, part: &str) -> Option<&str> {
        let mut processes = self
            .summary
            .topology
            .processes
            .iter()
            .zip(&self.frame.processes);
        let (_, now) = processes.find(|(process, _)| process.name == part)?;
        Some(&now.status)
    }
}

/// A button that ends each active fault of a part. Faults do not undo each other, so a new one could not.
fn recovery_buttons(part: &str, run: &Run, on_action: &Callback<Action>) -> Html {
    let list = FaultList::of(&run.design);
    let is_up = run.status(part) == Some("up") || part.contains("->");
    let active = run
        .summary
        .faults
        .iter()
        .filter(|span| (span.from..span.to).contains(&run.cursor));
    let buttons = active.filter_map(|span| {
        let index = span.origin as usize;
        let verb = match list.kind_if_targeting(index, part)? {
            "crash" if !is_up => "Restart",
            "pause" if !is_up => "Resume",
            "cut" | "latency" | "loss" => "Heal",
            _ => return None,
        };
        let elapsed = Span::from_secs(run.cursor - span.from).to_string();
        let setting = (format!("{}.lasts", list.path(index)), elapsed);
        let onclick = on_action.reform(move |_| Action::Change(vec![setting.clone()]));
        Some(html! { <p><button type="button" {onclick}>{ verb }</button>{ format!(" ends \u{201c}{}\u{201d}", span.label) }</p> })
    });
    buttons.collect()
}
