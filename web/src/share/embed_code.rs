//! The embed builder: its options, its preview, and the Markdown and HTML snippets it generates.

use std::rc::Rc;

use netsplit_base::time::Span;
use yew::prelude::*;

use crate::browser::address;
use crate::store::State;
use crate::store::options::ViewOptions;
use crate::ui::copy::Snippet;
use crate::ui::select_value;
use crate::workers::block_text;

#[derive(Properties, PartialEq)]
pub(super) struct EmbeddingProps {
    pub state: Rc<State>,
    pub settings: EmbedSettings,
    /// True to include the current view and time in the link.
    pub moment: bool,
}

/// The label and link value of each view. The first is the default.
const VIEWS: [(&str, &str); 4] =
    [("Figure", ""), ("Figure and chart", "both"), ("Diagram", "diagram"), ("Chart", "charts")];

/// The label and link value of each theme.
const THEMES: [(&str, &str); 3] = [("Automatic", "auto"), ("Light", "light"), ("Dark", "dark")];

/// Heights in pixels.
const HEIGHTS: [u32; 4] = [420, 560, 720, 900];

/// The number of leading metrics that are always offered.
const OFFERED_METRICS: usize = 6;

#[derive(Clone, PartialEq)]
pub(super) struct EmbedSettings {
    view_index: usize,
    theme_index: usize,
    height: u32,
    autoplay: bool,
    /// Names of the controls that are shown.
    controls: Vec<String>,
    /// Ids of the metrics that are shown.
    metric_ids: Vec<String>,
}

impl EmbedSettings {
    /// Returns the default settings, which need no link parameters.
    pub(super) fn initial(state: &State) -> Self {
        let embed = ViewOptions::for_design(state.design());
        let controls =
            embed.shown_controls(state.design(), Vec::new(), &[], state.settings.lab().is_some());
        let summary = state.runs.summary();
        let metrics = summary.map(|summary| embed.shown_metrics(summary, &state.outline().tiles));
        Self {
            view_index: 0,
            theme_index: 0,
            height: HEIGHTS[1],
            autoplay: !state.links().include_time(),
            controls: controls.iter().map(|control| control.name.clone()).collect(),
            metric_ids: metrics.iter().flatten().map(|metric| metric.id.clone()).collect(),
        }
    }
}

/// Shows the Markdown block, followed by HTML snippets for pages without Markdown or scripts.
#[component]
pub(super) fn Embedding(props: &EmbeddingProps) -> Html {
    let state = &props.state;
    let settings = &props.settings;
    let view = view_params(settings, state, props.moment);
    let [frame, element] = snippets(
        state,
        settings,
        &state.links().embed_url(props.moment, &view),
        &embed_url(state, settings, props.moment),
    );
    html! {
        <>
            <Snippet name="Block" is_code=true text={markdown_block(state, settings, props.moment, view)} />
            <p class="source">
                { "Paste it into Markdown. Your site needs " }<a href={format!("{}docs/embedding/", address::base())} target="_blank">{ "one script" }</a>{ "." }
            </p>
            <Snippet name="Web component" text={element} />
            <Snippet name="iframe" text={frame} />
        </>
    }
}

/// Renders a live preview of the embed.
pub(super) fn preview(state: &State, settings: &EmbedSettings, include_view: bool) -> Html {
    let link = embed_url(state, settings, include_view);
    // The key recreates the iframe when the link changes, because navigating an existing iframe would add a history entry.
    html! { <div><iframe class="preview" key={link.clone()} src={link.clone()} title="Preview" /></div> }
}

pub(super) fn options_section(state: &State, settings: &UseStateHandle<EmbedSettings>) -> Html {
    html! {
        <>
            <h3>{ "Embed options" }</h3>
            { option_dropdowns(settings) }
            { control_checkboxes(state, settings) }
            { checkboxes("Metrics", &tiles(state, settings), settings, |settings| &mut settings.metric_ids) }
        </>
    }
}

fn embed_url(state: &State, settings: &EmbedSettings, include_view: bool) -> String {
    let embed = vec![("embed", "1".to_owned())];
    state
        .links()
        .embed_url(include_view, &[embed, view_params(settings, state, include_view)].concat())
}

/// Builds the fenced Markdown block. The fence is longer than any run of backticks in the content.
fn markdown_block(
    state: &State,
    settings: &EmbedSettings,
    include_view: bool,
    mut view: Vec<(&str, String)>,
) -> String {
    if settings.height != EmbedSettings::initial(state).height {
        view.push(("height", settings.height.to_string()));
    }
    if include_view && state.links().include_time() {
        view.push(("t", Span::from_secs((state.playback.cursor() * 1e3).ceil() / 1e3).to_string()));
    }
    let view = view.into_iter().map(|(name, value)| (name.to_owned(), value));
    let current_view = state.links().view_params().into_iter().filter(|_| include_view);
    let text = block_text(
        &state.links().baseline_link_request(),
        state.seed(),
        view.chain(current_view).chain(state.comparison.link_params()),
    );
    let mut fence = "```".to_owned();
    while text.contains(&fence) {
        fence.push('`');
    }
    format!("{fence}netsplit\n{text}{fence}\n")
}

/// The link parameters for settings that differ from the defaults.
fn view_params(
    settings: &EmbedSettings,
    state: &State,
    include_view: bool,
) -> Vec<(&'static str, String)> {
    let mut view = Vec::new();
    if settings.view_index > 0 {
        view.push(("view", VIEWS[settings.view_index].1.to_owned()));
    }
    if settings.theme_index > 0 {
        view.push(("theme", THEMES[settings.theme_index].1.to_owned()));
    }
    // By default, an embed plays unless its link has a time.
    if settings.autoplay == (include_view && state.links().include_time()) {
        view.push(("autoplay", u8::from(settings.autoplay).to_string()));
    }
    let initial = EmbedSettings::initial(state);
    if settings.controls != initial.controls {
        view.push(("controls", settings.controls.join(",")));
    }
    if settings.metric_ids != initial.metric_ids {
        view.push(("tiles", settings.metric_ids.join(",")));
    }
    view
}

/// A callback that updates the settings.
fn update_callback<E>(
    settings: &UseStateHandle<EmbedSettings>,
    change: impl Fn(&mut EmbedSettings, E) + 'static,
) -> Callback<E> {
    let settings = settings.clone();
    Callback::from(move |event| {
        let mut next = (*settings).clone();
        change(&mut next, event);
        settings.set(next);
    })
}

fn option_dropdowns(settings: &UseStateHandle<EmbedSettings>) -> Html {
    let dropdown = |label: &'static str,
                    names: Vec<String>,
                    selected_index: usize,
                    set: fn(&mut EmbedSettings, usize)| {
        let onchange = update_callback(settings, move |settings, event: Event| {
            set(settings, select_value(&event).parse().unwrap_or(0));
        });
        html! {
            <label>{ label }{ " " }<select {onchange}>{ for names.iter().enumerate().map(|(index, name)| html! {
                <option key={index} value={index.to_string()} selected={index == selected_index}>{ name }</option>
            }) }</select></label>
        }
    };
    let names =
        |options: &[(&str, &str)]| options.iter().map(|(name, _)| (*name).to_owned()).collect();
    let heights = HEIGHTS.iter().map(|height| format!("{height} px"));
    let height = HEIGHTS.iter().position(|height| *height == settings.height);
    let toggle_autoplay = update_callback(settings, |settings, _: Event| {
        settings.autoplay = !settings.autoplay;
    });
    html! {
        <div class="tools">
            { dropdown("View", names(&VIEWS), settings.view_index, |settings, index| settings.view_index = index) }
            { dropdown("Theme", names(&THEMES), settings.theme_index, |settings, index| settings.theme_index = index) }
            { dropdown("Height", heights.collect(), height.unwrap_or(0), |settings, index| settings.height = HEIGHTS[index]) }
            <label class="check"><input type="checkbox" checked={settings.autoplay} onchange={toggle_autoplay} />{ "Autoplay" }</label>
        </div>
    }
}

/// The checkboxes that select the embed's controls.
fn control_checkboxes(state: &State, settings: &UseStateHandle<EmbedSettings>) -> Html {
    let controls = netsplit_session::internal::all_controls(state.design()).into_iter();
    let controls: Vec<_> = controls.map(|control| (&*control.name, &*control.label)).collect();
    checkboxes("Controls", &controls, settings, |settings| &mut settings.controls)
}

/// Returns the ID and name of each selectable metric: the first few, those that the lab features, and those already selected.
fn tiles<'a>(state: &'a State, settings: &EmbedSettings) -> Vec<(&'a str, &'a str)> {
    let metrics = state.runs.summary().into_iter().flat_map(|summary| &summary.metrics);
    let is_named = |id| state.outline().tiles.contains(id) || settings.metric_ids.contains(id);
    let selectable_metrics = metrics
        .enumerate()
        .filter(|(index, metric)| *index < OFFERED_METRICS || is_named(&metric.id));
    selectable_metrics.map(|(_, metric)| (&*metric.id, &*metric.name)).collect()
}

/// Renders one checkbox per `(name, label)` option. `checked_names` returns the settings field that lists the checked options.
fn checkboxes(
    legend: &'static str,
    options: &[(&str, &str)],
    settings: &UseStateHandle<EmbedSettings>,
    checked_names: fn(&mut EmbedSettings) -> &mut Vec<String>,
) -> Html {
    let mut current_settings = (**settings).clone();
    let current_names = checked_names(&mut current_settings);
    let checkbox = |&(name, label): &(&str, &str)| {
        let toggled_name = name.to_owned();
        let checked = current_names.contains(&toggled_name);
        let toggle = update_callback(settings, move |settings, _: Event| {
            checked_names(settings).retain(|checked_name| *checked_name != toggled_name);
            checked_names(settings).extend((!checked).then(|| toggled_name.clone()));
        });
        html! { <label key={name} class="check"><input type="checkbox" {checked} onchange={toggle} />{ label }</label> }
    };
    html! {
        if !options.is_empty() {
            <fieldset class="tools"><legend>{ legend }</legend>{ for options.iter().map(checkbox) }</fieldset>
        }
    }
}

/// The iframe and web component snippets. Both are also valid MDX: every tag is closed, and none has a style.
fn snippets(
    state: &State,
    settings: &EmbedSettings,
    page_url: &str,
    embed_url: &str,
) -> [String; 2] {
    let title = escape_html(&state.outline().title);
    let home = address::base();
    let height = settings.height;
    let iframe = format!(
        "<iframe src=\"{}\" title=\"{title}\" width=\"100%\" height=\"{height}\" loading=\"lazy\" frameBorder=\"0\"></iframe>",
        escape_html(embed_url)
    );
    let query = page_url.split_once('?').map_or("", |(_, query)| query);
    // The inner link is the fallback where scripts are disabled.
    let element = format!(
        "<script async src=\"{home}embed.js\"></script>\n\
         <netsplit-lab link=\"{}\" title=\"{title}\" height=\"{height}\"><a href=\"{}\">{}</a></netsplit-lab>",
        escape_html(&format!("?{query}")),
        escape_html(page_url),
        no_script_fallback(state, &title),
    );
    [iframe, element]
}

/// The fallback where scripts do not run: the poster of an unchanged lab, or else the title.
fn no_script_fallback(state: &State, title: &str) -> String {
    let Some(lab) = state.settings.unchanged_lab(&state.runs) else {
        return title.to_owned();
    };
    let home = address::base();
    format!("<img src=\"{home}posters/{lab}.svg\" alt=\"{title}\" width=\"100%\" />")
}

fn escape_html(text: &str) -> String {
    text.replace('&', "&amp;").replace('"', "&quot;").replace('<', "&lt;")
}
