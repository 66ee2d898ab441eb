//! An inline editor for a text setting of the design, such as its title.

use netsplit_session::editor::Edit;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::store::{Action, Dispatch};
use crate::ui::input_value;

#[derive(Clone, Properties, PartialEq)]
pub(super) struct InlineFieldProps {
    pub label: &'static str,
    pub path: String,
    pub value: String,
    /// Called when editing ends. If it is set, the field also takes the focus when it appears.
    #[prop_or_default]
    pub on_close: Option<Callback<()>>,
    /// True if its dock gives it the focus.
    #[prop_or_default]
    pub is_first: bool,
    pub dispatch: Dispatch,
}

impl InlineFieldProps {
    fn set(&self, text: String) {
        let name = self.path.clone();
        self.dispatch.dispatch(Action::Set { name, text, dragging: true });
    }
}

/// An inline text field. Each keystroke is applied immediately so that it is autosaved, but the whole edit is one undo step. Escape restores the
/// original text.
#[component]
pub(super) fn InlineField(props: &InlineFieldProps) -> Html {
    // During an edit, this holds the original text and the current text.
    let texts = use_state(|| None::<(String, String)>);
    let (original, value) =
        (*texts).clone().unwrap_or_else(|| (props.value.clone(), props.value.clone()));
    let input = use_node_ref();
    use_effect_with((input.clone(), props.on_close.is_some()), |(input, takes_focus)| {
        if let Some(input) = input.cast::<HtmlInputElement>().filter(|_| *takes_focus) {
            // Focusing a visible field cannot fail.
            let _ = input.focus();
            input.select();
        }
    });
    let input_props = props.clone();
    let setter = texts.setter();
    let original_text = original.clone();
    let oninput = move |event: InputEvent| {
        setter.set(Some((original_text.clone(), input_value(&event))));
        input_props.set(input_value(&event));
    };
    let keydown_props = props.clone();
    let is_changed = original != value;
    let onkeydown = move |event: KeyboardEvent| {
        match event.key().as_str() {
            _ if event.is_composing() => return,
            "Escape" if is_changed => keydown_props.set(original.clone()),
            "Escape" | "Enter" => {}
            // The field has nothing to undo, so the key takes back the new node.
            "z" if !is_changed
                && keydown_props.is_first
                && (event.ctrl_key() || event.meta_key()) =>
            {
                keydown_props.dispatch.dispatch(Action::Undo);
            }
            _ => return,
        }
        let _ = event.target_unchecked_into::<HtmlInputElement>().blur();
    };
    let blur_props = props.clone();
    let onblur = move |_: FocusEvent| {
        if let Some((previous_label, _)) = (*texts).clone()
            && let ["nodes", node, _] = blur_props.path.split('.').collect::<Vec<_>>()[..]
        {
            let edit = Edit::DeriveKey { node: node.to_owned(), previous_label };
            blur_props.dispatch.dispatch(Action::Edit(edit));
        }
        texts.set(None);
        blur_props.dispatch.dispatch(Action::EndGesture);
        blur_props.on_close.as_ref().inspect(|on_close| on_close.emit(()));
    };
    html! {
        <input type="text" class="inline" ref={input} aria-label={props.label} placeholder={props.label} autocomplete="off" data-focus={props.is_first.then_some("")}
            {value} {oninput} {onkeydown} {onblur} />
    }
}
