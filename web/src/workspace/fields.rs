//! Draws the fields of a part's form.

use netsplit_scenario::scenario::{ControlState, Widget};
use netsplit_session::editor::Edit;
use netsplit_session::editor::adjustment::Adjustment;
use netsplit_session::editor::form::{FormButton, FormField, PartForm};
use netsplit_session::editor::steps::StepCall;
use netsplit_session::session::scale::Scale;
use yew::prelude::*;

use crate::controls::field::Control;
use crate::controls::part::bare_track;
use crate::store::{Action, Dispatch, FieldInput};
use crate::ui::icon::Icon;
use crate::ui::input_value;

pub(super) struct Fields<'a> {
    pub form: &'a PartForm,
    /// The part's present key. The click that ends the edit of a name comes before the form has that key.
    pub part: &'a str,
    pub entries: &'a [FieldInput],
    pub dispatch: &'a Dispatch,
}

impl Fields<'_> {
    /// Adjacent switches share a row.
    pub(super) fn draw(&self) -> Html {
        let is_switch = |field: &FormField| matches!(field, FormField::Switch(_));
        let row = |row: &[FormField]| match row {
            [only] if !is_switch(only) => self.field(only),
            _ => {
                html! { <div class="switches">{ for row.iter().map(|field| self.field(field)) }</div> }
            }
        };
        // Yew matches a list without keys from its end, so a new field would take the focus from those before it.
        let rows = self
            .form
            .fields
            .chunk_by(|left, right| is_switch(left) && is_switch(right))
            .enumerate();
        rows.map(|(index, fields)| html! { <key={index}>{ row(fields) }</> }).collect()
    }

    fn field(&self, field: &FormField) -> Html {
        match field {
            FormField::Control(control) => self.control(control),
            FormField::Endpoint { node, index, call, name } => {
                let (part, index, call) = (node.clone(), *index, *call);
                let on_change = self.dispatch.callback(move |name| {
                    let adjustment = Adjustment::NameEndpoint(index, call, name);
                    Action::Edit(Edit::Adjust { part: part.clone(), adjustment })
                });
                let label = if call == StepCall::Action { "Action" } else { "Undo action" };
                html! { <NameField {label} name={name.clone()} {on_change} /> }
            }
            FormField::NewRequestType => {
                let part = self.part.to_owned();
                let on_change = self.dispatch.callback(move |name| {
                    let adjustment = Adjustment::AddRequestType(name);
                    Action::Edit(Edit::Adjust { part: part.clone(), adjustment })
                });
                html! { <NameField label="New request type" name="" adds_item=true {on_change} /> }
            }
            FormField::Stepper(label, count, [less, more]) => html! {
                <div class="stepper" role="group" aria-label={label.clone()}>
                    <span>{ label }</span>
                    <div>{ self.button(less, Icon::ZoomOut.draw()) }<b aria-live="polite">{ count }</b>{ self.button(more, Icon::ZoomIn.draw()) }</div>
                </div>
            },
            FormField::Switch(button) => html! {
                <label>
                    <button type="button" class="switch" role="switch" aria-checked={button.is_on.map(|is_on| is_on.to_string())} onclick={self.on_click(button)}><span class="knob" /></button>
                    { &button.label }
                </label>
            },
            FormField::Buttons(label, buttons) => html! {
                <div class="toggles" role="group" aria-label={label.clone()}>
                    <span>{ label }</span>{ for buttons.iter().map(|button| self.button(button, button.label.as_str().into())) }
                </div>
            },
        }
    }

    fn control(&self, control: &ControlState) -> Html {
        let curve = match control.editor {
            Widget::Slider { kind, min, max, .. } => {
                Some((Scale::customary(kind, (min, max)), bare_track()))
            }
            _ => None,
        };
        html! {
            <Control control={control.clone()} caption={control.label.clone()} is_compact=true {curve}
                entry={FieldInput::find(self.entries, &control.name)} dispatch={self.dispatch.clone()} />
        }
    }

    /// A button that becomes unavailable keeps the keyboard focus.
    fn button(&self, button: &FormButton, content: Html) -> Html {
        html! {
            <button type="button" aria-label={button.label.clone()} aria-pressed={button.is_on.map(|is_on| is_on.to_string())}
                aria-disabled={button.adjustment.is_none().then_some("true")} onclick={self.on_click(button)}>{ content }</button>
        }
    }

    fn on_click(&self, button: &FormButton) -> Option<Callback<MouseEvent>> {
        let ends =
            button.part.split("->").map(|end| if end == self.form.part { self.part } else { end });
        let edit = Edit::Adjust {
            part: ends.collect::<Vec<_>>().join("->"),
            adjustment: button.adjustment.clone()?,
        };
        Some(self.dispatch.callback(move |_| Action::Edit(edit.clone())))
    }
}

#[derive(Properties, PartialEq)]
struct NameFieldProps {
    label: &'static str,
    name: String,
    /// True if each name adds an item, after which the field is empty again.
    #[prop_or_default]
    adds_item: bool,
    on_change: Callback<String>,
}

#[component]
fn NameField(props: &NameFieldProps) -> Html {
    let draft = use_state_eq(|| None);
    use_effect_with((props.name.clone(), draft.setter()), |(_, setter)| setter.set(None));
    let value = (*draft).clone().unwrap_or_else(|| props.name.clone());
    let (setter, adds_item) = (draft.setter(), props.adds_item);
    let oninput = move |event: InputEvent| draft.set(Some(input_value(&event)));
    let onchange = props.on_change.reform(move |event: Event| {
        if adds_item {
            setter.set(None);
        }
        input_value(&event)
    });
    let placeholder = if adds_item { "such as checkout" } else { "optional name" };
    html! { <label class={classes!("name-field", adds_item.then_some("is-new"))}>{ props.label }<input type="text" {placeholder} autocomplete="off" spellcheck="false" {value} {oninput} {onchange} /></label> }
}
