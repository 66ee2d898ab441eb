//! The Link and Embed tabs of Share: the screen as text to copy.

use std::rc::Rc;

use netsplit_labs::view::View;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use super::embed_choices::{EmbedChoices, Form};
use super::embed_code::{CodeFormat, preview_heights};
use super::poster::{Poster, lab_with_poster, use_poster};
use super::preview::Preview;
use crate::browser::address::{self, LONG, TOO_LONG};
use crate::store::{Action, Dispatch, State};
use crate::ui::copy::Copy;
use crate::ui::{input_value, labelled_dropdown};

const LINK_FORMATS: &[CodeFormat] = &[CodeFormat::Link, CodeFormat::MarkdownLink];
const WEAK_POINT_FORMATS: &[CodeFormat] =
    &[CodeFormat::Link, CodeFormat::MarkdownLink, CodeFormat::MarkdownTable];
const EMBED_FORMATS: &[CodeFormat] = &[CodeFormat::Block, CodeFormat::Element, CodeFormat::Iframe];
const THEMES: [(&str, &str); 3] = [("auto", "Automatic"), ("light", "Light"), ("dark", "Dark")];

#[derive(Properties, PartialEq)]
pub(super) struct CodeProps {
    pub state: Rc<State>,
    pub is_embed: bool,
    pub choices: UseStateHandle<EmbedChoices>,
    pub dispatch: Dispatch,
}

#[component]
pub(super) fn Code(props: &CodeProps) -> Html {
    let state = &props.state;
    let chosen_format = use_state(String::new);
    let theme = use_state(|| "auto".to_owned());
    let title = use_state(|| state.title().map_or_else(|| state.heading(), str::to_owned));
    let table =
        state.weak_points.shown().filter(|it| state.shows_weak_points() && it.is_complete());
    let formats = match table {
        _ if props.is_embed => EMBED_FORMATS,
        Some(_) => WEAK_POINT_FORMATS,
        None => LINK_FORMATS,
    };
    let format =
        *formats.iter().find(|format| format.label() == *chosen_format).unwrap_or(&formats[0]);
    let view = if props.is_embed {
        View { theme: (*theme != "auto").then(|| (*theme).clone()), ..props.choices.view(state) }
    } else {
        state.linked_view()
    };
    let url = address::absolute(&view.address());
    let has_poster = props.choices.has_poster() && lab_with_poster(&view, state).is_none();
    let poster = use_poster((props.is_embed && has_poster).then_some(&view));
    let text = use_memo((url.clone(), format, table.cloned(), poster.clone()), |_| {
        format.write(&view, state, &poster)
    });
    let heights = use_memo((url.clone(), format), |_| {
        props.is_embed.then(|| preview_heights(format, &view, state))
    });
    let format_names: Vec<_> =
        formats.iter().map(|format| (format.label(), format.label())).collect();
    let set_title = title.setter();
    let dispatch = props.dispatch.clone();
    let oninput = move |event: InputEvent| {
        set_title.set(input_value(&event));
        dispatch.dispatch(Action::Title(input_value(&event)));
    };
    html! {
        <>
            if props.is_embed {
                <label>{ "Title" }<input type="text" value={(*title).clone()} placeholder={state.heading()} {oninput} /></label>
                <Form state={state.clone()} choices={props.choices.clone()} />
            }
            <div class="share-options">
                { dropdown("Format", format.label(), &format_names, chosen_format.setter()) }
                if props.is_embed { { dropdown("Theme", &theme, &THEMES, theme.setter()) } }
            </div>
            if poster == Poster::Pending {
                <p class="share-code" role="status">{ "Drawing the poster\u{2026}" }</p>
            } else {
                { code_box(format, &text) }
            }
            if let Poster::Failed(reason) = &poster { <p class="caution">{ format!("This embed has no poster: {reason}") }</p> }
            if format != CodeFormat::Block { { length_warning(url.len()) } }
            { description(format) }
            // The key resets "Copied" when the text changes.
            <fieldset class="share-copy" disabled={poster == Poster::Pending}><Copy key={(*text).clone()} class="primary" label="Copy" name={format!("Copy {}", format.label())} text={copy_callback(&text)} /></fieldset>
            if let Some(heights) = *heights { <Preview {url} {heights} /> }
        </>
    }
}

fn dropdown(
    label: &'static str,
    chosen: &str,
    options: &[(&str, &str)],
    choice: UseStateSetter<String>,
) -> Html {
    let options = options.iter().map(|(value, name)| ((*value).to_owned(), (*name).to_owned()));
    labelled_dropdown(
        label,
        chosen,
        options.collect(),
        &Callback::from(move |value| choice.set(value)),
    )
}

fn copy_callback(text: &str) -> Callback<(), String> {
    let text = text.to_owned();
    Callback::from(move |()| text.clone())
}

fn code_box(format: CodeFormat, text: &str) -> Html {
    let onfocus = |event: FocusEvent| {
        if let Some(area) = event.target_dyn_into::<HtmlTextAreaElement>() {
            area.select();
        }
    };
    html! { <textarea class="share-code" readonly=true rows="8" aria-label={format.label()} value={text.trim_end().to_owned()} {onfocus} /> }
}

fn length_warning(length: usize) -> Html {
    html! {
        if length > TOO_LONG {
            <p class="caution">{ "This link is too long for many browsers and chat apps. Save the scenario as a file instead." }</p>
        } else if length > LONG {
            <p class="caution">{ format!("This link is {length} characters long. Some apps truncate long links.") }</p>
        }
    }
}

fn description(format: CodeFormat) -> Html {
    match format {
        CodeFormat::Link | CodeFormat::MarkdownLink => {
            html! { <p>{ "The link opens the numbers, figure and sliders that you see now." }</p> }
        }
        CodeFormat::MarkdownTable => {
            html! { <p>{ "Each harm links to its run, and each link holds the whole design." }</p> }
        }
        CodeFormat::Block => html! {
            <p>{ "Your site needs " }<a href={format!("{}docs/embedding/", address::base())} target="_blank">{ "one script" }</a>{ "." }</p>
        },
        CodeFormat::Element | CodeFormat::Iframe => Html::default(),
    }
}
