//! On a phone, story, controls and charts are sheets over the lower part of the page: the diagram stays above them.

use yew::prelude::*;

use super::wiring::Handle;
use crate::browser;
use crate::state::Tab;

/// Content of a sheet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Sheet {
    /// Things to try and to watch.
    Story,
    /// Controls, comparisons and faults.
    Controls,
    /// The run over time.
    Charts,
}

/// The sheets in their order, each with its name and the class of a page that shows it.
const SHEETS: [(Sheet, &str, &str); 3] = [
    (Sheet::Story, "Try", "sheet-story"),
    (Sheet::Controls, "Controls", "sheet-controls"),
    (Sheet::Charts, "Charts", "sheet-charts"),
];

/// The sheet that is open.
pub type Open = UseStateHandle<Option<Sheet>>;

/// The sheet that is open. Whatever leads to a tab or to evidence opens that of the charts.
#[hook]
pub(super) fn use_sheet(state: &Handle) -> Open {
    let sheet = use_state_eq(|| None);
    let (open, selected) = (sheet.setter(), state.selection.clone());
    use_effect_with(selected, move |selected| {
        // The part has a sheet of its own, which would stand behind this one.
        if selected.is_some() {
            open.set(None);
        }
    });
    let open = sheet.setter();
    let proof = state.look.proof.as_ref().map(|proof| proof.badge.clone());
    let asked = (state.tab, proof.or(state.chart.clone()));
    use_effect_with(asked, move |(tab, asked)| {
        if *tab != Tab::Charts || asked.is_some() {
            open.set(Some(Sheet::Charts));
        }
    });
    use_effect_with(*sheet, |sheet| {
        if sheet.is_some() {
            show_above();
        }
    });
    sheet
}

/// Scrolls to the first figures and the diagram, which stay in sight above a sheet; only a phone has sheets.
fn show_above() {
    let first = |selector| browser::document().query_selector(selector).ok()?;
    let is_phone = first(".sheets").is_some_and(|buttons| buttons.client_height() > 0);
    if let Some(tiles) = first(".main > .tiles").filter(|_| is_phone) {
        tiles.scroll_into_view();
    }
}

/// Class of a page with a sheet.
pub fn class(open: &Open) -> Option<&'static str> {
    let shown = SHEETS.iter().find(|(sheet, ..)| Some(*sheet) == **open);
    shown.map(|(.., class)| *class)
}

/// The buttons that open sheets, and close them.
pub fn buttons(open: &Open) -> Html {
    let button = |(sheet, name, class): (Sheet, &'static str, &'static str)| {
        let (is_open, open) = (**open == Some(sheet), open.clone());
        let flip = move |_: MouseEvent| open.set((!is_open).then_some(sheet));
        html! { <button key={class} type="button" data-sheet={class} aria-expanded={is_open.to_string()} onclick={flip}>{ name }</button> }
    };
    html! { <nav class="sheets" aria-label="More">{ for SHEETS.into_iter().map(button) }</nav> }
}
