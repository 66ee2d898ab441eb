//! The tables of + SLO: today's values, each a button that adds an SLO.

use netsplit_base::summary::Summary;
use netsplit_session::editor::slo_choices::{SloChoice, SloRow, SloTable, slo_choices};
use netsplit_session::session::Design;
use yew::prelude::*;

use crate::ui::icon::Icon;
use crate::ui::shared::Shared;
use crate::workers::reader::hook::use_query;
use crate::workers::reader::queries::TopicMetrics;

#[derive(Properties, PartialEq)]
pub(super) struct ChoiceTablesProps {
    pub summary: Shared<Summary>,
    /// The design and the seed of the run.
    pub run: (Shared<Design>, u32),
    /// Receives the text of the chosen SLO.
    pub on_pick: Callback<String>,
}

#[component]
pub(super) fn ChoiceTables(
    ChoiceTablesProps { summary, run, on_pick }: &ChoiceTablesProps,
) -> Html {
    let has_events = summary.metric("backlog").is_some();
    let of_topics =
        use_query(has_events.then(|| TopicMetrics { scenario: run.0.json(), seed: run.1 }));
    let choices = slo_choices(summary, &of_topics.value);
    let cell = |choice: &Option<SloChoice>| {
        let Some(SloChoice { name, value, slo, is_set }) = choice.clone() else {
            return html! { <td /> };
        };
        let (label, title) = (format!("{name}: {value}"), format!("Add the SLO {slo}"));
        html! {
            <td>
                <button type="button" class="quiet" aria-label={label} title={(!is_set).then_some(title)} disabled={is_set} onclick={on_pick.reform(move |_| slo.clone())}>
                    if is_set { { Icon::Good.draw() } }
                    { value }
                </button>
            </td>
        }
    };
    let row = |row: &SloRow| html! { <tr><th scope="row"><bdi>{ &row.name }</bdi></th>{ for row.cells.iter().map(cell) }</tr> };
    let table = |table: &SloTable| {
        html! {
            <table>
                <thead><tr>{ for table.headings.iter().map(|heading| html! { <th scope="col">{ *heading }</th> }) }</tr></thead>
                <tbody>{ for table.rows.iter().map(row) }</tbody>
            </table>
        }
    };
    html! { <div class="slo-choices">{ for choices.iter().map(table) }</div> }
}
