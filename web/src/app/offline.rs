//! The button that stores the whole site for offline use.

use wasm_bindgen::JsValue;
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::browser::scripts;

const DOWNLOADING_STATUS: &str = "Downloading the site…";

#[component]
pub(crate) fn Offline() -> Html {
    let status = use_state(String::new);
    let setter = status.setter();
    let download = move |_: MouseEvent| {
        let setter = setter.clone();
        setter.set(DOWNLOADING_STATUS.to_owned());
        spawn_local(async move {
            let result = scripts::call("offline-cache", "cacheSite", &JsValue::NULL).await;
            let (Ok(sentence) | Err(sentence)) = result;
            setter.set(sentence);
        });
    };
    html! {
        <>
            <p>{ "Labs that you have opened work without a connection. You can also store all other labs, the analysis tools and the manual in this browser." }</p>
            <p>
                <button type="button" class="do" disabled={*status == DOWNLOADING_STATUS} onclick={download}>{ "Make available offline" }</button>
                { " " }<span role="status">{ status.as_str() }</span>
            </p>
        </>
    }
}
