//! The gallery: every lab, by family.

use js_sys::futures::spawn_local;
use netsplit_labs::presets::{
    GalleryEntry, LearningPath, QUESTIONS, family_title, learning_paths, search_challenges,
    search_with_keywords,
};
use web_sys::HtmlElement;
use yew::prelude::*;

use super::path::open_lab_on_click;
use super::{loading, progress};
use crate::browser::{self, address, theme};
use crate::store::{Action, Dialog, Dispatch};
use crate::ui::listener::use_listener;
use crate::ui::modal::Modal;

#[derive(Properties, PartialEq)]
pub(crate) struct GalleryProps {
    /// The lab that is open.
    pub lab: Option<String>,
    pub dispatch: Dispatch,
}

/// Loading state of the lab index.
#[derive(Clone, PartialEq)]
enum IndexState {
    Loading,
    Failed(String),
    Loaded(loading::LabIndex),
}

#[component]
pub(crate) fn Gallery(props: &GalleryProps) -> Html {
    let query = use_state(String::new);
    let (index_state, retry) = use_lab_index();
    let search_field = use_search_focus();
    let close = props.dispatch.callback(|()| Action::ShowDialog(None));
    let new_design = props.dispatch.callback(|_| Action::ShowDialog(Some(Dialog::NewDesign)));
    let search = {
        let query = query.clone();
        Callback::from(move |event: InputEvent| {
            query.set(crate::ui::input_value(&event));
        })
    };
    html! {
        <Modal title="Labs" on_close={close}>
            <link rel="stylesheet" href={format!("{}paths.css", address::base())} />
            <script type="module" src="./posters.js" />
            <label class="search">
                <span>{ "Search" }</span>
                <input type="search" ref={search_field} value={(*query).clone()} oninput={search} />
            </label>
            { match &*index_state {
                IndexState::Loading => html! { <p class="nothing" role="status">{ "Loading the labs\u{2026}" }</p> },
                IndexState::Failed(why) => html! {
                    <div class="refused" role="alert">
                        <p>{ format!("The list of labs could not be loaded: {why}.") }</p>
                        <button type="button" onclick={retry}>{ "Try again" }</button>
                    </div>
                },
                IndexState::Loaded(index) => lab_listing(index, &query, props),
            } }
            <p class="hint elsewhere">
                <button type="button" class="link" onclick={new_design}>{ "New design" }</button>
                { ": start from a template, a questionnaire or a blank diagram." }
            </p>
            <p class="hint elsewhere">
                <a href="./labs/">{ "Browse all labs" }</a>
                { ", " }
                <a href="./validate/">{ "compare the simulator with published results" }</a>
                { ", or " }
                <a href="./check/">{ "check a Jepsen history from a real system" }</a>{ "." }
            </p>
        </Modal>
    }
}

/// Focuses the search field when the gallery opens, and when the user types elsewhere in the gallery.
#[hook]
fn use_search_focus() -> NodeRef {
    let field = use_node_ref();
    let focus = |field: &NodeRef| drop(field.cast::<HtmlElement>().map(|field| field.focus()));
    // This runs after the effect of the child that opens the dialog. An on-screen keyboard would cover the labs.
    use_effect_with(field.clone(), move |field| {
        if !browser::matches_media("(pointer: coarse)") {
            focus(field);
        }
    });
    let typed_field = field.clone();
    use_listener("keydown", move |event: &KeyboardEvent| {
        let is_character = event.key().trim().chars().count() == 1;
        if is_character && !(event.ctrl_key() || event.meta_key() || event.alt_key()) {
            focus(&typed_field);
        }
    });
    field
}

/// Fetches the lab index on mount. Returns the loading state and a callback that retries the fetch.
#[hook]
fn use_lab_index() -> (UseStateHandle<IndexState>, Callback<MouseEvent>) {
    let index_state = use_state(|| IndexState::Loading);
    let attempt = use_state(|| 0_u32);
    let setter = index_state.setter();
    use_effect_with(*attempt, move |_| {
        spawn_local(async move {
            let result = loading::fetch_index(&address::base()).await;
            setter.set(result.map_or_else(IndexState::Failed, IndexState::Loaded));
        });
    });
    let retry = {
        let list = index_state.setter();
        Callback::from(move |_| {
            list.set(IndexState::Loading);
            attempt.set(*attempt + 1);
        })
    };
    (index_state, retry)
}

/// Ranked search results, or all labs by family if the query is empty.
fn lab_listing(index: &loading::LabIndex, query: &str, props: &GalleryProps) -> Html {
    if !query.trim().is_empty() {
        return search_results(index, query, props);
    }
    let all_labs = index.labs.as_slice();
    let mut families: Vec<&str> = all_labs.iter().map(|lab| lab.family.as_str()).collect();
    families.dedup();
    let family = |name: &str| {
        let labs = all_labs.iter().filter(|lab| lab.family == name).collect();
        html! { <div key={name}>{ lab_section(family_title(name), labs, props) }</div> }
    };
    html! {
        <>
            <ul class="g-featured">{ for index.featured.iter().map(|lab| featured_lab(lab, &props.dispatch)) }</ul>
            <section class="family">
                <h3>{ "Learning paths" }</h3>
                <div class="g-paths">{ for learning_paths().iter().map(|path| learning_path(path, all_labs, props)) }</div>
            </section>
            <details class="family questions">
                <summary>{ "Find a lab by question" }</summary>
                <ul>{ for QUESTIONS.iter().map(|(question, id)| html! {
                    <li key={*id}><a href={format!("?lab={id}")} onclick={open_lab_on_click(id, &props.dispatch)}>{ *question }</a></li>
                }) }</ul>
            </details>
            { for families.into_iter().map(family) }
        </>
    }
}

/// A featured lab: its question and its poster, which `static/posters.js` animates.
fn featured_lab((id, question): &(String, String), dispatch: &Dispatch) -> Html {
    html! {
        <li>
            <a href={format!("?lab={id}")} onclick={open_lab_on_click(id, dispatch)}>
                { question }
                <netsplit-poster><img src={format!("./posters/{id}.svg#still")} alt="" /></netsplit-poster>
            </a>
        </li>
    }
}

/// Lists the labs of a learning path in order. Each lab is labelled with the part of its title before the colon, or with its whole title if that part
/// is ambiguous.
fn learning_path(path: &LearningPath, all_labs: &[GalleryEntry], props: &GalleryProps) -> Html {
    let step = |id: &&str| {
        let lab = all_labs.iter().find(|lab| lab.id == *id)?;
        let aria_current = (props.lab.as_ref() == Some(&lab.id)).then_some("page");
        let short_title = lab.title.split(':').next();
        let shares_short_title = |other: &GalleryEntry| {
            other.id != lab.id
                && path.labs.contains(&&*other.id)
                && other.title.split(':').next() == short_title
        };
        let name =
            short_title.filter(|_| !all_labs.iter().any(shares_short_title)).unwrap_or(&lab.title);
        Some(html! {
            <li><a href={format!("?lab={id}")} title={lab.title.clone()} aria-current={aria_current} onclick={open_lab_on_click(id, &props.dispatch)}>{ name }{ progress::completion_mark(id) }</a></li>
        })
    };
    let ids = path.labs.iter().chain(path.challenges.iter().map(|(id, _)| id));
    let completed_count = ids.clone().filter(|id| progress::is_complete(id)).count();
    html! {
        <div>
            <b>{ path.title }<small>{ format!("{completed_count} of {} done", ids.count()) }</small></b>
            <ol>{ for path.labs.iter().filter_map(step) }</ol>
            { super::challenge::gallery_list(path.challenges, &props.dispatch) }
        </div>
    }
}

fn search_results(index: &loading::LabIndex, query: &str, props: &GalleryProps) -> Html {
    let (matching_labs, is_approximate) = search_with_keywords(&index.labs, &index.keywords, query);
    let challenges = search_challenges(query);
    if matching_labs.is_empty() && challenges.is_empty() {
        return html! { <p class="nothing">{ "No lab matches your search." }</p> };
    }
    let is_approximate = is_approximate && challenges.is_empty();
    html! {
        <>
            if is_approximate {
                <p class="nothing">{ "No lab matches your search exactly. The labs below match words spelled similarly to your search terms." }</p>
            }
            if !matching_labs.is_empty() { { lab_section("Results".to_owned(), matching_labs, props) } }
            if !challenges.is_empty() { <section class="family">{ super::challenge::gallery_list(&challenges, &props.dispatch) }</section> }
        </>
    }
}

fn lab_section(title: String, labs: Vec<&GalleryEntry>, props: &GalleryProps) -> Html {
    html! {
        <section class="family">
            <h3>{ title }{ " " }<small>{ labs.len() }</small></h3>
            <ul class="cards">{ for labs.into_iter().map(|lab| lab_card(lab, props)) }</ul>
        </section>
    }
}

fn lab_card(lab: &GalleryEntry, props: &GalleryProps) -> Html {
    let aria_current = (props.lab.as_ref() == Some(&lab.id)).then_some("page");
    html! {
        <li key={lab.id.clone()}>
            <a class="card" href={format!("?lab={}", lab.id)} aria-current={aria_current} onclick={open_lab_on_click(&lab.id, &props.dispatch)}>
                <img src={format!("./labs/{}.svg{}", lab.id, theme::image_fragment())} alt="" loading="lazy" />
                <b>{ &lab.question }{ progress::completion_mark(&lab.id) }</b>
                <span>{ &lab.title }</span>
            </a>
        </li>
    }
}
