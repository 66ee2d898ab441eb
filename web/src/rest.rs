//! The later parts of the program: the engine, which a worker needs for the first lab, and the rest, loaded after the first picture.
//!
//! `site/src/parts.rs` divides the finished program and says how the parts find each other. A function that is not here yet loads the
//! next part at once and then tries again, so nobody has to know which functions those are; [`load`] only sees to it that this is rare.

use std::cell::{Cell, RefCell};

use js_sys::futures::future_to_promise;
use js_sys::{Array, Object, Promise, Reflect, WebAssembly};
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::XmlHttpRequest;

use crate::{labs, program};

/// The parts, in the order in which they are put in place.
const PARTS: [&str; 2] = ["engine", "rest"];

thread_local! {
    /// Where the rest is on its way.
    static COMING: RefCell<Option<Promise>> = const { RefCell::new(None) };
    /// The parts that are compiled, by their places.
    static COMPILED: Array = Array::new();
    /// Number of the parts that are in place.
    static HERE: Cell<u32> = const { Cell::new(0) };
    /// All that they export.
    static SHARED: Object = Object::assign(&Object::new(), wasm_bindgen::exports().unchecked_ref());
}

/// True if the whole program is here.
pub fn is_here() -> bool {
    HERE.get() as usize == PARTS.len()
}

/// The parts that are compiled. Whoever has compiled one adds it to this list; the page hands it on to its workers.
#[wasm_bindgen(js_name = parts, skip_typescript)]
pub fn compiled() -> Array {
    COMPILED.with(Array::clone)
}

/// Loads the rest beside everything else, once; if that fails, the next call tries again. The promise never fails: see [`is_here`].
#[wasm_bindgen(js_name = rest, skip_typescript)]
pub fn load() -> Promise {
    let start = || {
        future_to_promise(async {
            if complete().await.is_err() {
                COMING.take();
            }
            Ok(JsValue::UNDEFINED)
        })
    };
    COMING.with_borrow_mut(|coming| coming.get_or_insert_with(start).clone())
}

async fn complete() -> Result<(), JsValue> {
    for part in compiled().length()..PARTS.len() as u32 {
        let answer = labs::fetch(&address(part)).await?;
        let module: Promise = WebAssembly::compile(&answer.array_buffer()?.await?);
        compiled().set(part, module.await?);
    }
    while !is_here() {
        put_in_place()?;
    }
    Ok(())
}

/// Loads the next part while the program waits: a function was called that is not here yet.
///
/// # Panics
/// If it cannot be loaded: nobody could go on without it.
#[wasm_bindgen(js_name = loadRest, skip_typescript)]
pub fn load_at_once() {
    assert!(
        put_in_place().is_ok(),
        "a part of the program could not be loaded"
    );
}

/// The bytes at an address. Only text can be waited for everywhere, so each byte comes as a letter.
fn read(address: &str) -> Result<JsValue, JsValue> {
    let request = XmlHttpRequest::new()?;
    request.open_with_async("GET", address, false)?;
    request.override_mime_type("text/plain; charset=x-user-defined")?;
    request.send()?;
    let text = request.response_text()?.unwrap_or_default();
    let bytes: Vec<u8> = text.chars().map(|letter| letter as u8).collect();
    Ok(js_sys::Uint8Array::from(&bytes[..]).into())
}

/// Gives the next part what it shares with those before; it puts its functions where they are looked for.
fn put_in_place() -> Result<(), JsValue> {
    let (part, compiled) = (HERE.get(), compiled());
    if part == compiled.length() {
        compiled.set(
            part,
            WebAssembly::Module::new(&read(&address(part))?)?.into(),
        );
    }
    let (imports, shared) = (Object::new(), SHARED.with(Object::clone));
    Reflect::set(&imports, &"before".into(), &shared)?;
    let instance = WebAssembly::Instance::new(compiled.get(part).unchecked_ref(), &imports)?;
    Object::assign(&shared, &instance.exports());
    HERE.set(part + 1);
    Ok(())
}

/// A part has the name of the program.
fn address(part: u32) -> String {
    let program = program::address();
    let name = program.strip_suffix(".js").unwrap_or(&program);
    format!("{name}_{}.wasm", PARTS[part as usize])
}
