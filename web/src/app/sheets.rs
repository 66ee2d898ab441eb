//! Bottom sheets, which hold the story, controls and charts on a phone.

use yew::prelude::*;

use crate::browser;
use crate::store::{Handle, Reveal, Tab};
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

/// The sheet that is open.
pub(crate) type Open = UseStateHandle<Option<Sheet>>;

/// Tracks the open sheet. Navigating to a tab or to evidence opens the charts sheet.
#[hook]
pub(crate) fn use_sheet(state: &Handle) -> Open {
    let sheet = use_state_eq(|| None);
    let (open, selected) = (sheet.setter(), state.inspector.selection().cloned());
    use_effect_with(selected, move |selected| {
        // The open sheet would cover the inspector.
        if selected.is_some() {
            open.set(None);
        }
    });
    let open = sheet.setter();
    let study = state.studies.current().map(|study| study.number);
    use_effect_with(study, move |study| {
        // The open sheet would cover the study card.
        if study.is_some() {
            open.set(None);
        }
    });
    let open = sheet.setter();
    let evidence = state
        .panel
        .evidence()
        .proof
        .as_ref()
        .filter(|proof| proof.evidence.is_some());
    let requested_view = evidence
        .map(|proof| proof.badge.clone())
        .or(state.panel.chart().map(str::to_owned));
    use_effect_with(
        (state.panel.tab(), requested_view),
        move |(tab, requested_view)| {
            if *tab != Tab::Charts || requested_view.is_some() {
                open.set(Some(Sheet::Charts));
            }
        },
    );
    let open = sheet.setter();
    use_effect_with(state.lesson.reveal(), move |reveal| match reveal {
        // A step may ask again for the tab that is already chosen.
        (_, Reveal::Panel) => open.set(Some(Sheet::Charts)),
        (1.., Reveal::Results) => open.set(None),
        _ => {}
    });
    use_effect_with(*sheet, |sheet| {
        if let Some(sheet) = sheet {
            show_above(*sheet);
        }
    });
    sheet
}

/// Scrolls to the view that a sheet acts on, so that it stays in view above the sheet.
fn show_above(sheet: Sheet) {
    let preferred = match sheet {
        Sheet::Controls => "netsplit-challenge, .main > .diagram",
        Sheet::Story => ".main > .tiles",
        Sheet::Charts => ".main > .verdicts",
    };
    if let Some(view) = browser::find(preferred).filter(|_| is_phone()) {
        view.scroll_into_view();
    }
}

/// The page's CSS class for the open sheet.
pub(crate) fn class(open: &Open) -> Option<&'static str> {
    let shown = SHEETS.iter().find(|(sheet, ..)| Some(*sheet) == **open);
    shown.map(|(.., class)| *class)
}

/// The buttons that open sheets, and close them.
pub(crate) fn buttons(open: &Open) -> Html {
    let button = |(sheet, name, class): (Sheet, &'static str, &'static str)| {
        let (is_open, open) = (**open == Some(sheet), open.clone());
        let toggle = move |_: MouseEvent| open.set((!is_open).then_some(sheet));
        html! { <button key={class} type="button" data-sheet={class} aria-expanded={is_open.to_string()} onclick={toggle}>{ name }</button> }
    };
    html! { <nav class="sheets" aria-label="More">{ for SHEETS.into_iter().map(button) }</nav> }
}
