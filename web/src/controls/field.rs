//! The parameter editor: a slider with a number field, a choice, a switch, or a text field.

use netsplit_base::params::Kind;
use netsplit_scenario::scenario::part_slider::{PartSetting, PartSlider};
use netsplit_scenario::scenario::{ControlState, Widget};
use wasm_bindgen::JsCast;
use yew::prelude::*;

use crate::store::{Action, ActiveSlider, Dispatch, FieldInput};
use crate::ui::input_value;
use netsplit_session::session::scale::Scale;

/// Maximum number of options shown as buttons instead of a drop-down list.
const MAX_BUTTONS: usize = 4;

/// Maximum total length of the buttons' labels.
const MAX_BUTTON_CHARS: usize = 26;

/// Slider steps per Page Up or Page Down.
const STEPS_PER_PAGE_KEY: i64 = 10;

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct ControlProps {
    pub control: ControlState,
    /// The pending or rejected value, if any.
    pub entry: Option<FieldInput>,
    /// True in Explore, where the control may repeat one on the stage.
    #[prop_or_default]
    pub in_panel: bool,
    /// True if more than two options take a drop-down list, as on a lab's first screen.
    #[prop_or_default]
    pub is_compact: bool,
    /// A shorter text to show in place of the label, which remains the accessible name.
    #[prop_or_default]
    pub caption: Option<String>,
    /// The value that the lesson step asks the user to set.
    #[prop_or_default]
    pub target: Option<String>,
    /// On the stage, the slider's scale and the result curve drawn along it.
    #[prop_or_default]
    pub curve: Option<(Scale, Html)>,
    pub dispatch: Dispatch,
}

/// The callback that gives a control this value.
pub(super) fn set_on_click(
    dispatch: &Dispatch,
    control: &ControlState,
    text: &str,
) -> Callback<MouseEvent> {
    let name = control.name.clone();
    let text = text.to_owned();
    dispatch.callback(move |_| Action::Set {
        name: name.clone(),
        text: text.clone(),
        dragging: false,
    })
}

impl ControlProps {
    fn input_error(&self) -> Option<&str> {
        self.entry.as_ref()?.problem.as_deref()
    }

    /// The pending value, or else the current one.
    fn displayed_text(&self) -> &str {
        let pending_input = self.entry.as_ref().filter(|entry| entry.problem.is_none());
        pending_input.map_or(&self.control.text, |entry| &entry.text)
    }

    /// Converts a typed label to its value. Other text is treated as a value.
    fn value_for_label(&self, input_text: String) -> String {
        let matching_label =
            self.control.labels.iter().find(|(_, label)| label == input_text.trim());
        matching_label.map_or_else(
            || with_percent_sign(&self.control, input_text),
            |(value, _)| value.clone(),
        )
    }

    fn set_value(&self, text: String, dragging: bool) {
        self.dispatch.dispatch(Action::Set { name: self.control.name.clone(), text, dragging });
    }

    /// A callback that sets a value.
    fn set_on_click(&self, text: &str) -> Callback<MouseEvent> {
        set_on_click(&self.dispatch, &self.control, text)
    }

    /// An element id for ARIA references, with unsafe characters replaced.
    fn element_id(&self, part: &str) -> String {
        let sanitize = |c: char| if c.is_ascii_alphanumeric() { c } else { '-' };
        let name: String = self.control.name.chars().map(sanitize).collect();
        let prefix = if self.in_panel { "panel" } else { "c" };
        // A part's slider can be on the page twice, with different captions.
        let caption: String =
            self.caption.iter().flat_map(|text| text.chars()).map(sanitize).collect();
        format!("{prefix}{caption}-{part}-{name}")
    }
}

/// Appends `%` to a bare number typed in a percentage field. Without it, the number would be parsed as a ratio, as in files and links.
pub(crate) fn with_percent_sign(control: &ControlState, typed: String) -> String {
    let is_percentage = matches!(control.editor, Widget::Slider { kind: Kind::Share, .. });
    if is_percentage && typed.trim().parse::<f64>().is_ok() {
        format!("{}%", typed.trim())
    } else {
        typed
    }
}

/// The editor of one parameter.
#[component]
pub(crate) fn Control(props: &ControlProps) -> Html {
    let control = &props.control;
    let is_changed = control.is_changed();
    let original = control.label_of(&control.original);
    let field = match &control.editor {
        Widget::Slider { .. } if props.curve.is_some() => {
            html! { <span class="readout"><b aria-hidden="true">{ readout(props) }</b><ValueField ..props.clone() /></span> }
        }
        Widget::Slider { .. } | Widget::Text => html! { <ValueField ..props.clone() /> },
        Widget::Flag => flag_switch(props),
        Widget::Choice { .. } | Widget::Several { .. } | Widget::Part => Html::default(),
    };
    let mut on_approach = None;
    let lower_editor = match &control.editor {
        Widget::Slider { kind, min, max, magnitude, logarithmic, step } => {
            let fine_scale = || Scale::new(*kind, (*min, *max), *logarithmic, *step);
            let scale = props.curve.as_ref().map_or_else(fine_scale, |(scale, _)| scale.clone());
            // An unset value means no limit, so the thumb goes to the end.
            let position = magnitude.map_or(scale.last(), |magnitude| scale.position(magnitude));
            let slider = ActiveSlider {
                name: control.name.clone(),
                kind: *kind,
                scale,
                position,
                last_move: 0,
            };
            let entered = slider.clone();
            on_approach =
                Some(props.dispatch.callback(move |_| Action::EnterSlider(entered.clone())));
            html! { <Slider {slider} control={props.clone()} /> }
        }
        Widget::Choice { options } => choice_field(props, options),
        Widget::Several { options } => multi_select(props, options),
        Widget::Flag | Widget::Text | Widget::Part => Html::default(),
    };
    // The curve starts as soon as the pointer is on the label, and stays while the slider has the focus.
    let leave = on_approach
        .as_ref()
        .map(|_| on_leave(props, ":has([type=range]:focus)").reform(Event::from));
    html! {
        <div onpointerenter={on_approach} onpointerleave={leave} class={classes!("field", is_changed.then_some("changed"), props.target.is_some().then_some("wanted"))} data-control={control.name.clone()}>
            <div class="row">
                <span class="label" id={props.caption.is_none().then(|| props.element_id("label"))} title={control.help.clone()}>{ props.caption.as_ref().unwrap_or(&control.label) }</span>
                if props.caption.is_some() { <span id={props.element_id("label")} hidden=true>{ &control.label }</span> }
                if is_changed {
                    <button type="button" class="reset" onclick={props.set_on_click(&control.original)}
                        title={format!("Reset to {original}")} aria-label={format!("Reset {} to {original}", control.label)} />
                }
                <span class="gap" />
                { field }
            </div>
            { lower_editor }
            <p class="help">{ &control.help }</p>
            if let Some(problem) = props.input_error() {
                <p class="refusal" id={props.element_id("problem")} role="status">{ problem }</p>
            }
        </div>
    }
}

/// The value of a slider on the stage, typeset like the numbers above it: "+40 ms". Pointing at it or focusing it shows the text field.
fn readout(props: &ControlProps) -> String {
    let control = &props.control;
    let text = control.label_of(props.displayed_text());
    let unit = text.trim_start_matches(|letter: char| letter.is_ascii_digit() || letter == '.');
    let number = &text[..text.len() - unit.len()];
    if number.is_empty() || !unit.starts_with(|first: char| first == '%' || first.is_alphabetic()) {
        return text.to_owned();
    }
    let is_added = PartSlider::parse(&control.name)
        .is_some_and(|slider| slider.setting == PartSetting::Latency);
    let sign = if is_added { "+" } else { "" };
    format!("{sign}{number} {}", if is_added && number == "0" { "ms" } else { unit })
}

/// A text field. Rejected input stays in the field.
#[component]
fn ValueField(props: &ControlProps) -> Html {
    let draft = use_state(|| None::<String>);
    let control = &props.control;
    let text = props.entry.as_ref().map_or(&control.text, |entry| &entry.text);
    let label = control.label_of(text);
    let value = (*draft).clone().unwrap_or_else(|| label.to_owned());
    let size = (label != text).then(|| label.chars().count());
    let oninput = {
        let draft = draft.clone();
        Callback::from(move |event: InputEvent| draft.set(Some(input_value(&event))))
    };
    let commit = {
        let draft = draft.clone();
        let props = props.clone();
        Callback::from(move |_: Event| {
            if let Some(text) = (*draft).clone() {
                props.set_value(props.value_for_label(text), false);
                draft.set(None);
            }
        })
    };
    let discard_on_escape = Callback::from(move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            draft.set(None);
        }
    });
    let is_wide = matches!(props.control.editor, Widget::Text);
    let is_invalid = props.input_error().is_some();
    html! {
        <input type="text" class={classes!("num", is_wide.then_some("wide"), size.map(|_| "word"))} {value} {oninput} onchange={commit} onkeydown={discard_on_escape}
            spellcheck="false" autocomplete="off" size={size.unwrap_or(8).to_string()}
            aria-labelledby={props.element_id("label")}
            aria-invalid={is_invalid.then_some("true")}
            aria-describedby={is_invalid.then(|| props.element_id("problem"))} />
    }
}

#[derive(Properties, PartialEq)]
struct SliderProps {
    /// The slider at rest.
    slider: ActiveSlider,
    control: ControlProps,
}

#[component]
fn Slider(props: &SliderProps) -> Html {
    let SliderProps { slider, control } = props;
    let ActiveSlider { scale, kind, .. } = slider;
    let last_position = scale.last();
    // Keep the thumb at the dragged position until the worker responds.
    let dragged_to = use_mut_ref(|| None::<u32>);
    let is_pending = |dragged_to: &u32| {
        control.entry.is_some() && kind.print(scale.value(*dragged_to)) == control.displayed_text()
    };
    let position = dragged_to.borrow().filter(is_pending).unwrap_or(slider.position);
    let activate_slider = {
        let slider = slider.clone();
        control.dispatch.callback(move |to: u32| {
            let last_move = i64::from(to) - i64::from(position);
            Action::EnterSlider(ActiveSlider { position: to, last_move, ..slider.clone() })
        })
    };
    let move_slider = {
        let scale = scale.clone();
        let kind = *kind;
        let control = control.clone();
        let enter = activate_slider.clone();
        move |position: u32, dragging| {
            dragged_to.replace(Some(position));
            control.set_value(kind.print(scale.value(position)), dragging);
            enter.emit(position);
        }
    };
    let dispatch = control.dispatch.clone();
    use_effect_with(slider.name.clone(), |name| {
        let leave = Action::LeaveSlider(name.clone());
        move || dispatch.dispatch(leave)
    });
    let (oninput, onkeydown) = slider_callbacks(move_slider, position, last_position);
    let end_gesture = control.dispatch.callback(|_| Action::EndGesture);
    html! {
        <div class="slide">
          <div class="rail" style={format!("--fill:{:.3}", f64::from(position) / f64::from(last_position.max(1)))}>
            { control.curve.as_ref().map_or_default(|(_, curve)| curve.clone()) }
            { target_mark(control, *kind, scale) }
            <input type="range" min="0" max={last_position.to_string()} step="1" value={position.to_string()}
                onfocus={activate_slider.reform(move |_| position)} onblur={on_leave(control, ".field:hover input").reform(Event::from)}
                {oninput} {onkeydown} onchange={end_gesture} ondblclick={control.set_on_click(&control.control.original)}
                aria-labelledby={control.element_id("label")} aria-valuetext={control.control.label_of(control.displayed_text()).to_owned()} />
          </div>
            if has_none_button(control) {
                { none_button(control, *kind, scale) }
            }
        </div>
    }
}

/// The drag and keyboard callbacks of a slider. `move_slider` receives the new position and whether the thumb is being dragged.
fn slider_callbacks(
    move_slider: impl Fn(u32, bool) + Clone + 'static,
    position: u32,
    last_position: u32,
) -> (Callback<InputEvent>, Callback<KeyboardEvent>) {
    let oninput = {
        let slide = move_slider.clone();
        Callback::from(move |event: InputEvent| {
            slide(input_value(&event).parse().unwrap_or(0), true);
        })
    };
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if let Some(step) = steps_for_key(&event.key()) {
            event.prevent_default();
            let next = (i64::from(position) + step).clamp(0, i64::from(last_position));
            move_slider(next as u32, false);
        }
    });
    (oninput, onkeydown)
}

/// Marks the slider position that the lesson step asks the user to select.
fn target_mark(control: &ControlProps, kind: Kind, scale: &Scale) -> Html {
    let Some((text, value)) =
        control.target.as_ref().and_then(|text| Some((text, kind.parse(text).ok()?)))
    else {
        return Html::default();
    };
    let fraction = f64::from(scale.position(value)) / f64::from(scale.last().max(1));
    html! { <span class="goal" style={format!("--at:{fraction:.4}")} aria-hidden="true"><b>{ control.control.label_of(text) }</b></span> }
}

/// A callback that deactivates the slider, unless the event's target matches `in_use`.
fn on_leave(control: &ControlProps, in_use: &'static str) -> Callback<Event> {
    let (name, dispatch) = (control.control.name.clone(), control.dispatch.clone());
    Callback::from(move |event: Event| {
        let target = event.target_dyn_into::<web_sys::Element>();
        if !target.is_some_and(|target| target.matches(in_use).unwrap_or(false)) {
            dispatch.dispatch(Action::LeaveSlider(name.clone()));
        }
    })
}

/// Returns the number of steps by which a key press moves a slider.
fn steps_for_key(key: &str) -> Option<i64> {
    match key {
        "ArrowRight" | "ArrowUp" => Some(1),
        "ArrowLeft" | "ArrowDown" => Some(-1),
        "PageUp" => Some(STEPS_PER_PAGE_KEY),
        "PageDown" => Some(-STEPS_PER_PAGE_KEY),
        _ => None,
    }
}

/// Whether to show a button that unsets the value. The stage shows it only if the scenario or lesson step uses an unset value. Network links
/// need none, because an unset link inherits a number that the slider can also select.
fn has_none_button(props: &ControlProps) -> bool {
    let control = &props.control;
    let uses_none = control.original == "none"
        || control.text == "none"
        || props.target.as_deref() == Some("none");
    let is_inherited = control.standard.is_some() || control.name.starts_with("network.links.");
    control.optional && !is_inherited && (uses_none || props.curve.is_none())
}

/// A button that sets or clears an optional value.
fn none_button(props: &ControlProps, kind: Kind, scale: &Scale) -> Html {
    let is_unset = props.displayed_text() == "none";
    let label = props.control.label_of("none");
    let toggled_value =
        if is_unset { kind.print(scale.value(scale.last() / 2)) } else { "none".to_owned() };
    html! {
        <button type="button" class="none" aria-pressed={is_unset.to_string()} onclick={props.set_on_click(&toggled_value)}
            aria-label={format!("{}: {label}", props.control.label)}>{ label }</button>
    }
}

fn flag_switch(props: &ControlProps) -> Html {
    let is_on = props.displayed_text() == "true";
    html! {
        <button type="button" class="switch" role="switch" aria-checked={is_on.to_string()}
            aria-labelledby={props.element_id("label")} onclick={props.set_on_click(&(!is_on).to_string())}>
            <span class="knob" />
        </button>
    }
}

fn choice_field(props: &ControlProps, options: &[String]) -> Html {
    let label_length: usize =
        options.iter().map(|option| props.control.label_of(option).len()).sum();
    let max_buttons = if props.is_compact { 2 } else { MAX_BUTTONS };
    if props.in_panel || options.len() > max_buttons || label_length > MAX_BUTTON_CHARS {
        return dropdown_field(props, options);
    }
    let button = |option: &String| {
        let is_selected = *option == props.displayed_text();
        html! {
            <button key={option.clone()} type="button" class={(props.target.as_ref() == Some(option)).then_some("goal")} aria-pressed={is_selected.to_string()} onclick={props.set_on_click(option)}>
                { props.control.label_of(option) }
            </button>
        }
    };
    html! {
        <div class="seg" role="group" aria-labelledby={props.element_id("label")}>{ for options.iter().map(button) }</div>
    }
}

/// One independent toggle button per option.
fn multi_select(props: &ControlProps, options: &[String]) -> Html {
    let selected_options: Vec<&str> = props.displayed_text().split(", ").collect();
    let button = |option: &String| {
        let is_on = selected_options.contains(&option.as_str());
        let all_options = options.iter().map(String::as_str);
        let toggled_selection = all_options
            .filter(|candidate| (*candidate == option) != selected_options.contains(candidate));
        let text = toggled_selection.collect::<Vec<_>>().join(", ");
        html! {
            <button key={option.clone()} type="button" aria-pressed={is_on.to_string()} onclick={props.set_on_click(&text)}>{ props.control.label_of(option) }</button>
        }
    };
    html! {
        <div class="words" role="group" aria-labelledby={props.element_id("label")}>{ for options.iter().map(button) }</div>
    }
}

fn dropdown_field(props: &ControlProps, options: &[String]) -> Html {
    let on_select = {
        let props = props.clone();
        Callback::from(move |event: Event| props.set_value(crate::ui::select_value(&event), false))
    };
    let text = &props.displayed_text().to_owned();
    // Editing the scenario directly can produce a value outside the options.
    let custom_value = (!options.contains(text)).then(|| text.clone());
    html! {
        <select aria-labelledby={props.element_id("label")} onchange={on_select}>
            { for custom_value.iter().chain(options).map(|option| html! {
                <option key={option.clone()} value={option.clone()} selected={option == text}>{ props.control.label_of(option) }</option>
            }) }
        </select>
    }
}

/// Focuses the control with this zero-based index.
pub(crate) fn focus_control(index: u32) {
    let fields = crate::browser::document().query_selector_all(".controls [data-control]");
    let field = fields.ok().and_then(|fields| fields.item(index));
    let field = field.and_then(|field| field.dyn_into::<web_sys::Element>().ok());
    // Prefer the slider to its text field, because arrow keys then change the value.
    let find_in_field = |selector| field.as_ref()?.query_selector(selector).ok()?;
    let input = find_in_field("[type=range]").or_else(|| find_in_field("input, button, select"));
    if let Some(input) = input.and_then(|input| input.dyn_into::<web_sys::HtmlElement>().ok()) {
        // Cannot fail for a visible element.
        let _ = input.focus();
    }
}
