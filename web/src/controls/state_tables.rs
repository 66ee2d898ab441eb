//! Tables that show the internal state of a node's processes at the playback cursor.

use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use yew::prelude::*;

/// Number of distinct group styles. Further groups reuse them.
const GROUP_STYLE_COUNT: u32 = 6;

/// Renders each state table with one row per process.
pub(crate) fn draw(state_tables: &[StateTable]) -> Html {
    state_tables.iter().map(state_table).collect()
}

fn state_table(state_table: &StateTable) -> Html {
    html! {
        <section key={state_table.title.clone()} class="state-table" aria-label={state_table.title.clone()}>
            <h3>{ &state_table.title }</h3>
            <p class="hint">{ &state_table.help }</p>
            <div class="cells" tabindex="0" role="region" aria-label={format!("{} table", state_table.title)}>
                <table><tbody>{ for state_table.rows.iter().enumerate().map(|(index, table_row)| row(index, table_row)) }</tbody></table>
            </div>
        </section>
    }
}

fn row(index: usize, row: &StateTableRow) -> Html {
    html! {
        <tr key={index}>
            <th scope="row">{ &row.label }</th>
            { for row.cells.iter().enumerate().map(|(index, table_cell)| cell(index, table_cell)) }
        </tr>
    }
}

fn cell(index: usize, cell: &Cell) -> Html {
    if cell.text.is_empty() && cell.says.is_empty() {
        return html! { <td key={index} class="empty" /> };
    }
    let tone = match cell.tone {
        Tone::Plain => "plain",
        Tone::Good => "good",
        Tone::Busy => "busy",
        Tone::Bad => "bad",
    };
    let class = classes!(format!("g{}", cell.group % GROUP_STYLE_COUNT), tone);
    html! {
        <td key={index} {class} title={cell.says.clone()}>
            <span aria-hidden="true">{ &cell.text }</span><span class="unseen">{ &cell.says }</span>
        </td>
    }
}
