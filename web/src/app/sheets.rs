//! Bottom sheets, which hold the story, controls and charts on a phone.

use yew::prelude::*;

use crate::browser;
use crate::store::{Reveal, StateHandle, Tab};
use crate::ui::is_phone;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Sheet {
    /// The list of steps and the lab's notes.
    Story,
    Controls,
    /// The time series charts.
    Charts,
}

/// Each sheet with its label and the CSS class that the page has while it is open.
const SHEETS: [(Sheet, &str, &str); 3] = [
    (Sheet::Story, "About", "sheet-story"),
    (Sheet::Controls, "Controls", "sheet-controls"),
    (Sheet::Charts, "Charts", "sheet-charts"),
];

/// The state handle that holds the open sheet, if any.
pub(crate) type SheetHandle = UseStateHandle<Option<Sheet>>;

/// Tracks the open sheet. Navigating to a tab or to evidence opens the charts sheet.
#[hook]
pub(crate) fn use_sheet(state: &StateHandle) -> SheetHandle {
    let sheet = use_state_eq(|| None);
    let setter = sheet.setter();
    let selection = state.inspector.selection().cloned();
    use_effect_with(selection, move |selection| {
        // The open sheet would cover the inspector.
        if selection.is_some() {
            setter.set(None);
        }
    });
    let setter = sheet.setter();
    let study = state.studies.current().map(|study| study.number);
    use_effect_with(study, move |study| {
        // The open sheet would cover the study card.
        if study.is_some() {
            setter.set(None);
        }
    });
    let setter = sheet.setter();
    let evidence = state.panel.evidence().proof.as_ref().filter(|proof| proof.evidence.is_some());
    let requested_view =
        evidence.map(|proof| proof.badge.clone()).or(state.panel.linked_chart().map(str::to_owned));
    use_effect_with((state.panel.tab(), requested_view), move |(tab, requested_view)| {
        if *tab != Tab::Charts || requested_view.is_some() {
            setter.set(Some(Sheet::Charts));
        }
    });
    let setter = sheet.setter();
    use_effect_with(state.lesson.scroll_request(), move |reveal| match reveal {
        // A lesson step may request the tab that is already selected, which does not trigger the effect above.
        (_, Reveal::Panel) => setter.set(Some(Sheet::Charts)),
        (1.., Reveal::Results) => setter.set(None),
        _ => {}
    });
    use_effect_with(*sheet, |sheet| {
        if let Some(sheet) = sheet {
            reveal_related_content(*sheet);
        }
    });
    sheet
}

/// On a phone, scrolls to the content that a sheet relates to, so that the content is visible above the sheet.
fn reveal_related_content(sheet: Sheet) {
    let selector = match sheet {
        Sheet::Controls => "netsplit-challenge, .main > .diagram",
        Sheet::Story => ".main > .tiles",
        Sheet::Charts => ".main > .verdicts",
    };
    if let Some(view) = browser::find(selector).filter(|_| is_phone()) {
        view.scroll_into_view();
    }
}

/// The page's CSS class for the open sheet.
pub(crate) fn open_sheet_class(open_sheet: &SheetHandle) -> Option<&'static str> {
    let entry = SHEETS.iter().find(|(sheet, ..)| Some(*sheet) == **open_sheet);
    entry.map(|(.., class)| *class)
}

/// The buttons that toggle the sheets.
pub(crate) fn toggle_buttons(open: &SheetHandle) -> Html {
    let button = |(sheet, name, class): (Sheet, &'static str, &'static str)| {
        let is_open = **open == Some(sheet);
        let open = open.clone();
        let toggle = move |_: MouseEvent| open.set((!is_open).then_some(sheet));
        html! { <button key={class} type="button" data-sheet={class} aria-expanded={is_open.to_string()} onclick={toggle}>{ name }</button> }
    };
    html! { <nav class="sheets" aria-label="More">{ for SHEETS.into_iter().map(button) }</nav> }
}
