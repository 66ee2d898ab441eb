//! The messages between the page and every worker.
//!
//! The page first sends the WebAssembly program, then requests. Each message from a worker has one of these fields:
//!
//! | field | meaning |
//! |---|---|
//! | `ready` | the worker accepts requests |
//! | `progress` | a partial result of the oldest open request |
//! | `response` | the result of a request |
//! | `error` | the worker has failed; the client terminates it |
//!
//! Rust values travel as `postcard` bytes, which is faster and needs less code than JavaScript objects.

use js_sys::{Object, Reflect, Uint8Array};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_wasm_bindgen::Serializer;
use wasm_bindgen::{JsCast, JsValue};

/// A serialized value that can be forwarded without decoding.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Packed(Vec<u8>);

impl Packed {
    /// Serializes a value.
    pub fn of<T: Serialize>(value: &T) -> Self {
        // Serializing numbers, strings, lists and options cannot fail.
        Self(postcard::to_vec(value).unwrap_or_default())
    }

    /// Decodes the value; `None` if the bytes are not a valid `T`.
    pub fn unpack<T: DeserializeOwned>(&self) -> Option<T> {
        postcard::from_bytes(&self.0).ok()
    }
}

/// A field of a message, unless it is undefined.
pub fn field(data: &JsValue, name: &str) -> Option<JsValue> {
    let value = Reflect::get(data, &name.into()).ok()?;
    (!value.is_undefined()).then_some(value)
}

/// A message with one field.
pub fn message(name: &str, value: &JsValue) -> JsValue {
    let object = Object::new();
    set(&object, name, value);
    object.into()
}

/// Sets a property on a newly created plain object.
pub fn set(object: &Object, name: &str, value: &JsValue) {
    // `Reflect::set` cannot fail on a new plain object.
    let _ = Reflect::set(object, &name.into(), value);
}

/// Converts a value to JSON-compatible JavaScript data.
pub fn plain<T: Serialize + ?Sized>(value: &T) -> JsValue {
    // These types hold strings, numbers, lists and options only: they always serialise.
    value.serialize(&Serializer::json_compatible()).unwrap_or(JsValue::NULL)
}

/// Serialises a value.
pub fn pack<T: Serialize>(value: &T) -> Uint8Array {
    Uint8Array::from(Packed::of(value).0.as_slice())
}

/// Reads a value that [`pack`] wrote.
pub fn unpack<T: DeserializeOwned>(bytes: &JsValue) -> Option<T> {
    let bytes: &Uint8Array = bytes.dyn_ref()?;
    Packed(bytes.to_vec()).unpack()
}

/// The message that carries a request.
pub fn request<T: Serialize>(request: &T) -> JsValue {
    message("request", &pack(request))
}

/// Deserializes the value in the field `name` of a message.
pub fn read<T: DeserializeOwned>(message: &JsValue, name: &str) -> Option<T> {
    unpack(&field(message, name)?)
}
