//! The card that shows a study: an analysis over many runs, such as a sweep. The study is cancelled when the card closes or the scenario changes.

mod cheapest;
mod check;
mod inevitable;
mod map;
mod samples;
mod search;
pub(crate) mod state;
mod sweep;
mod trials;

use std::cell::RefCell;
use std::rc::Rc;

use netsplit_base::unit::Unit;
use netsplit_session::session::Design;
use web_sys::{HtmlElement, ScrollIntoViewOptions, ScrollLogicalPosition};
use yew::prelude::*;

use crate::browser::address;
use crate::evidence::value::format_difference;
use crate::store::{Action, Dispatch, Study, Topic};
use crate::ui::focus::button_handlers;
use crate::ui::icon::{Icon, icon_button};
use crate::ui::pointer;
use crate::ui::shared::Shared;
use crate::workers::pool::{Pool, Task};
use crate::workers::reader::hook::use_query;
use state::Sweep;

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct StudyCardProps {
    pub study: Shared<Study>,
    /// The current scenario.
    pub design: Shared<Design>,
    /// The baseline's scenario.
    pub baseline: Option<Shared<Design>>,
    pub dispatch: Dispatch,
}

#[component]
pub(crate) fn StudyCard(props: &StudyCardProps) -> Html {
    let node_ref = use_node_ref();
    let title = match props.study.topic {
        Topic::Check => "Results over many seeds",
        Topic::Sweep(_) => "Parameter sweep",
        Topic::Map(_) => "Two-parameter sweep",
        Topic::Search(_) => "Find a failure",
        Topic::Inevitable(_) => "When did failure become inevitable?",
        Topic::Cheapest(_) => "Find the cheapest",
    };
    {
        let node_ref = node_ref.clone();
        use_effect_with(title, move |_| {
            if let Some(card) = node_ref.cast::<HtmlElement>() {
                // Focusing a visible element cannot fail.
                let _ = card.focus();
            }
        });
    }
    let close = props.dispatch.callback(|_| Action::Study(None));
    html! {
        <section class="study" aria-label={title} tabindex="-1" ref={node_ref}>
            <link rel="stylesheet" href={format!("{}study.css", address::base())} />
            <div class="row">
                <h2>{ title }</h2>
                <span class="gap" />
                { icon_button(Icon::Close, "Close", false, close) }
            </div>
            { match props.study.topic {
                Topic::Check => html! { <check::Check ..props.clone() /> },
                Topic::Sweep(_) => html! { <sweep::Sweep ..props.clone() /> },
                Topic::Map(_) => html! { <map::Map ..props.clone() /> },
                Topic::Search(_) => html! { <search::Search ..props.clone() /> },
                Topic::Inevitable(_) => html! { <inevitable::Inevitable ..props.clone() /> },
                Topic::Cheapest(_) => html! { <cheapest::Cheapest ..props.clone() /> },
            } }
        </section>
    }
}

/// Returns the links to the baseline, if any, and to the study's design. Empty until the worker has computed them.
#[hook]
fn use_links(study: &Study) -> Rc<Vec<String>> {
    let links = use_query(Some(study.links_query()));
    if links.is_current { links.value } else { Rc::default() }
}

/// True unless the current design is known to differ from the study's design in anything but the swept controls.
#[hook]
fn use_is_current(props: &StudyCardProps, sweeps: &[&Sweep]) -> bool {
    let first_setting = |sweep: &&Sweep| (sweep.control.name.clone(), sweep.values[0].clone());
    use_is_current_except(props, sweeps.iter().map(first_setting).collect())
}

/// Like [`use_is_current`], but ignores the parameters in `varied`. Each must be paired with a valid value.
#[hook]
fn use_is_current_except(props: &StudyCardProps, varied: Vec<(String, String)>) -> bool {
    let equal_except = use_query(Some(props.study.equal_except_query(&props.design, varied)));
    let last_result = use_mut_ref(|| true);
    let is_same = *props.study.design == *props.design;
    if is_same || equal_except.is_current {
        last_result.replace(is_same || *equal_except.value);
    }
    *last_result.borrow()
}

/// A running or finished task.
struct TaskHandle<T> {
    task: Rc<RefCell<T>>,
    cancel: Callback<()>,
    /// Restarts the worker pool after the task has changed.
    restart: Callback<()>,
    is_loading: bool,
}

/// Runs the task of study `number` until it finishes or `is_current` becomes false.
#[hook]
fn use_task<T: Task + 'static>(
    number: u32,
    task: impl FnOnce() -> T,
    is_current: bool,
) -> TaskHandle<T> {
    let task = use_memo(number, |_| Rc::new(RefCell::new(task())));
    let task = (*task).clone();
    let pool = use_mut_ref(|| None::<Pool>);
    let update = use_force_update();
    let restarts = use_state(|| 0_u32);
    // The worker pool does not exist until after the first render, which counts as loading.
    let is_loading = pool.borrow().as_ref().is_none_or(Pool::is_loading);
    {
        let task = Rc::clone(&task);
        let pool = Rc::clone(&pool);
        let update = update.clone();
        use_effect_with((number, *restarts), move |_| {
            let pool_slot = Rc::clone(&pool);
            let shared_task = Rc::clone(&task);
            let on_change = Callback::from(move |()| {
                if shared_task.borrow().is_over() {
                    drop(pool_slot.take());
                }
                update.force_update();
            });
            let is_over = task.borrow().is_over();
            pool.replace((!is_over).then(|| Pool::start(task, on_change)));
            move || drop(pool.take())
        });
    }
    let restart = {
        let pool = Rc::clone(&pool);
        Callback::from(move |()| {
            drop(pool.take());
            restarts.set(*restarts + 1);
        })
    };
    let cancel = {
        let task = Rc::clone(&task);
        Callback::from(move |()| {
            drop(pool.take());
            task.borrow_mut().cancel();
            update.force_update();
        })
    };
    let stop = cancel.clone();
    use_effect_with(is_current, move |is_current| {
        if !*is_current {
            stop.emit(());
        }
    });
    TaskHandle { task, cancel, restart, is_loading }
}

/// The task's status, with a button to cancel or repeat it.
fn status_with_button<T: Task>(
    props: &StudyCardProps,
    work: &TaskHandle<T>,
    is_current: bool,
) -> Html {
    let is_over = work.task.borrow().is_over();
    let cancel = work.cancel.clone();
    let dispatch = props.dispatch.clone();
    let topic = props.study.topic.clone();
    let cancel_or_rerun = Callback::from(move |_: MouseEvent| {
        if is_over {
            dispatch.dispatch(Action::Study(Some(topic.clone())));
        } else {
            cancel.emit(());
        }
    });
    html! {
        <div class="tools">
            <button type="button" onclick={cancel_or_rerun}>{ if is_over { "Run again" } else { "Cancel" } }</button>
            { progress_status(work, is_current) }
        </div>
    }
}

/// The task's progress bar and status message.
fn progress_status<T: Task>(work: &TaskHandle<T>, is_current: bool) -> Html {
    let task = work.task.borrow();
    let (done, total) = task.runs();
    let message = if work.is_loading && !task.is_over() {
        "Loading the analysis tools\u{2026}".to_owned()
    } else {
        task.status(is_current)
    };
    html! {
        <>
            if !task.is_over() {
                <progress aria-label="Completed runs" max={total.to_string()} value={done.to_string()} />
            }
            <span class={classes!("says", (!is_current).then_some("earlier"))} role="status">{ message }</span>
        </>
    }
}

/// Quotes text as a single POSIX shell argument.
fn shell_quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// Scrolls the study card into view once it has content.
#[hook]
fn use_scroll_into_view(number: u32, has_content: bool) -> NodeRef {
    let node_ref = use_node_ref();
    let content_ref = node_ref.clone();
    use_effect_with((number, has_content), move |(_, has_content)| {
        let card = content_ref.cast::<HtmlElement>().filter(|_| *has_content);
        if let Some(card) = card.and_then(|node_ref| node_ref.closest(".study").ok().flatten()) {
            let options = ScrollIntoViewOptions::new();
            options.set_block(ScrollLogicalPosition::Nearest);
            card.scroll_into_view_with_scroll_into_view_options(&options);
        }
    });
    node_ref
}

/// Click and keyboard handlers for a chart with selectable values.
fn selection_handlers(
    choose: impl Fn(String) + 'static,
) -> (Callback<MouseEvent>, Callback<KeyboardEvent>) {
    let on_press = move |event| {
        if let Some(value) = pointer::closest_attribute(&event, "data-value") {
            choose(value);
        }
    };
    button_handlers("[data-value]", on_press.into())
}

/// Formats a margin of error; empty if it rounds to zero. Ratios use percentage points.
fn format_margin(unit: Unit, margin: Option<f64>) -> String {
    let size = margin.map(|margin| format_difference(unit, margin));
    let size = size.filter(|size| !is_zero(size));
    size.map_or_else(String::new, |size| format!("\u{b1} {size}"))
}

/// True if a printed number is zero.
fn is_zero(number_text: &str) -> bool {
    !number_text.contains(|letter: char| ('1'..='9').contains(&letter))
}
