//! The rows from which the panel's tabs are built.

use yew::prelude::*;

use crate::store::{Action, Dispatch};
use netsplit_scenario::scenario::Tab;

/// A row that starts a tool. `is_open` is `Some` if the row also closes the tool.
pub(super) fn tool(
    title: &str,
    description: &str,
    is_open: Option<bool>,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button type="button" class="item tool" aria-pressed={is_open.map(|is_open| is_open.to_string())} {onclick}>
            <span>{ title }if !description.is_empty() { { " " }<small>{ description }</small> }</span>
        </button>
    }
}

/// A row that shows or hides a view below the figure.
pub(super) fn view_toggle(tab: Tab, description: &str, open_tab: Tab, dispatch: &Dispatch) -> Html {
    let is_open = tab == open_tab;
    let onclick = dispatch.callback(move |_| Action::Tab(if is_open { Tab::Charts } else { tab }));
    tool(crate::evidence::detail::tab_title(tab), description, Some(is_open), onclick)
}

/// A row that shows or hides the chart with this id.
pub(super) fn chart_toggle(
    id: &str,
    [title, description]: [&str; 2],
    open_chart: Option<&str>,
    dispatch: &Dispatch,
) -> Html {
    let is_open = open_chart == Some(id);
    let chart = (!is_open).then(|| id.to_owned());
    tool(
        title,
        description,
        Some(is_open),
        dispatch.callback(move |_| Action::Chart(chart.clone())),
    )
}

/// A row that unfolds to `content`. While it is folded, it shows `preview`.
pub(super) fn fold(title: &str, preview: &str, is_open: bool, content: Html) -> Html {
    html! {
        <details key={title} class="fold" open={is_open}>
            <summary class="item"><span>{ title }</span>{ " " }<i>{ preview }</i></summary>
            { content }
        </details>
    }
}
