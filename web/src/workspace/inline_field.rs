//! A text of the design that is edited in place.

use netsplit_session::internal::NAMED;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::store::{Action, Dispatch};
use crate::ui::typed;

#[derive(Clone, Properties, PartialEq)]
pub(super) struct InlineFieldProps {
    pub label: &'static str,
    pub path: String,
    pub value: String,
    /// If given, the field takes the focus, and calls this when editing ends.
    #[prop_or_default]
    pub on_close: Option<Callback<()>>,
    pub dispatch: Dispatch,
}

impl InlineFieldProps {
    fn set(&self, text: String) {
        let name = self.path.clone();
        self.dispatch.dispatch(Action::Set {
            name,
            text,
            dragging: true,
        });
    }
}

/// Every keystroke is applied, so that it is saved; together they are one undo step. Escape restores the old text.
#[component]
pub(super) fn InlineField(props: &InlineFieldProps) -> Html {
    // The old text and the typed one, during an edit.
    let texts = use_state(|| None::<(String, String)>);
    let (old, value) = (*texts)
        .clone()
        .unwrap_or_else(|| (props.value.clone(), props.value.clone()));
    let input = use_node_ref();
    use_effect_with(
        (input.clone(), props.on_close.is_some()),
        |(input, takes_focus)| {
            if let Some(input) = input.cast::<HtmlInputElement>().filter(|_| *takes_focus) {
                // A visible field can take the focus.
                let _ = input.focus();
                input.select();
            }
        },
    );
    let (input_props, setter, before) = (props.clone(), texts.setter(), old.clone());
    let oninput = move |event: InputEvent| {
        setter.set(Some((before.clone(), typed(&event))));
        input_props.set(typed(&event));
    };
    let (keydown_props, is_changed) = (props.clone(), old != value);
    let onkeydown = move |event: KeyboardEvent| {
        match event.key().as_str() {
            _ if event.is_composing() => return,
            "Escape" if is_changed => keydown_props.set(old.clone()),
            "Escape" | "Enter" => {}
            _ => return,
        }
        let _ = event.target_unchecked_into::<HtmlInputElement>().blur();
    };
    let blur_props = props.clone();
    let onblur = move |_: FocusEvent| {
        if let Some((earlier, _)) = texts
            .as_ref()
            .filter(|_| blur_props.path.starts_with("nodes."))
        {
            blur_props.dispatch.dispatch(Action::Set {
                name: format!("{}{NAMED}", blur_props.path),
                text: earlier.clone(),
                dragging: false,
            });
        }
        texts.set(None);
        blur_props.dispatch.dispatch(Action::EndGesture);
        blur_props
            .on_close
            .as_ref()
            .inspect(|on_close| on_close.emit(()));
    };
    html! {
        <input type="text" class="inline" ref={input} aria-label={props.label} placeholder={props.label} autocomplete="off"
            {value} {oninput} {onkeydown} {onblur} />
    }
}
