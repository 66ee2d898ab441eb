//! Messages between the page and its worker: the program, a greeting, then questions and answers.
//!
//! First the page sends the program that it runs itself ([`crate::program`]), so both are of one build. Every later
//! message is an object with one of these fields: `hello` (the worker listens), `ask` (a question), `hint` (a [`Hint`]), `answer` (a
//! [`Response`], with its `bulk` beside it, and any earlier answer in `before`), `done` (the work of a sampler or of the reader) or `broken` (a sentence, the last thing that a dying worker says).
//!
//! Questions and answers travel as bytes in the format of `postcard`. As objects of JavaScript they took more time, and
//! reading them was a twelfth of the program.

use js_sys::{Array, Float64Array, Object, Reflect, Uint8Array};
use netsplit_core::session::{Hint, Reply, Response};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_wasm_bindgen::Serializer;
use wasm_bindgen::{JsCast, JsValue};

/// A value as bytes, for those who only pass it on.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Packed(Vec<u8>);

impl Packed {
    /// Packs a value.
    pub fn of<T: Serialize>(value: &T) -> Self {
        // Numbers, text, lists and options always pack.
        Self(postcard::to_allocvec(value).unwrap_or_default())
    }

    /// The value; `None` if the bytes are none of that type.
    pub fn unpack<T: DeserializeOwned>(&self) -> Option<T> {
        postcard::from_bytes(&self.0).ok()
    }
}

/// A message to the page.
#[derive(Debug)]
pub enum Heard {
    /// The worker listens.
    Hello,
    /// Answers, the earliest first.
    Responses(Vec<Response>),
    /// The worker is dying, and why.
    Broken(String),
}

impl Heard {
    /// Reads a message of the worker; `None` if it is none.
    pub fn read(data: &JsValue) -> Option<Self> {
        if field(data, "hello").is_some() {
            return Some(Self::Hello);
        }
        if let Some(broken) = field(data, "broken") {
            return broken.as_string().map(Self::Broken);
        }
        responses(data).map(Self::Responses)
    }
}

fn responses(data: &JsValue) -> Option<Vec<Response>> {
    let mut answer: Response = unpack(&field(data, "answer")?)?;
    if let (Response::Ran { summary, .. }, Some(bulk)) = (&mut answer, field(data, "bulk")) {
        summary.attach(&bulk.dyn_into::<Float64Array>().ok()?.to_vec());
    }
    let mut all = field(data, "before").map_or(Some(Vec::new()), |before| responses(&before))?;
    all.push(answer);
    Some(all)
}

/// The hint in a message of the page; `None` if there is none.
pub fn hinted(data: &JsValue) -> Option<Hint> {
    unpack(&field(data, "hint")?)
}

/// The question in a message of the page; `None` if there is none.
pub fn asked<T: DeserializeOwned>(data: &JsValue) -> Option<T> {
    unpack(&field(data, "ask")?)
}

/// The work of a sampler or of the reader, in its message; `None` if there is none.
pub fn done<T: DeserializeOwned>(data: &JsValue) -> Option<T> {
    unpack(&field(data, "done")?)
}

fn field(data: &JsValue, name: &str) -> Option<JsValue> {
    let value = Reflect::get(data, &name.into()).ok()?;
    (!value.is_undefined()).then_some(value)
}

/// A message with one field.
fn message(name: &str, value: &JsValue) -> JsValue {
    let object = Object::new();
    set(&object, name, value);
    object.into()
}

/// Sets a property of an object that was just made.
pub fn set(object: &Object, name: &str, value: &JsValue) {
    // Such an object takes every property.
    let _ = Reflect::set(object, &name.into(), value);
}

/// A value of the core as plain objects, lists, numbers and text.
pub fn plain<T: Serialize + ?Sized>(value: &T) -> JsValue {
    // These types hold strings, numbers, lists and options only: they always serialise.
    value
        .serialize(&Serializer::json_compatible())
        .unwrap_or(JsValue::NULL)
}

/// The greeting of the worker.
pub fn hello() -> JsValue {
    message("hello", &JsValue::TRUE)
}

fn pack<T: Serialize>(value: &T) -> Uint8Array {
    Uint8Array::from(Packed::of(value).0.as_slice())
}

fn unpack<T: DeserializeOwned>(bytes: &JsValue) -> Option<T> {
    let bytes: &Uint8Array = bytes.dyn_ref()?;
    Packed(bytes.to_vec()).unpack()
}

/// A question of the page.
pub fn ask<T: Serialize>(question: &T) -> JsValue {
    message("ask", &pack(question))
}

/// A hint of the page.
pub fn hint(hint: &Hint) -> JsValue {
    message("hint", &pack(hint))
}

/// The work of a sampler or of the reader, for the page.
pub fn tell<T: Serialize>(done: &T) -> JsValue {
    message("done", &pack(done))
}

/// The last words of a worker.
pub fn broken(why: &str) -> JsValue {
    message("broken", &why.into())
}

/// Answers of the worker as one message, and the buffers that it transfers.
pub fn answers(replies: impl Iterator<Item = Reply>) -> (JsValue, Array) {
    let handed = Array::new();
    let message = replies.fold(JsValue::UNDEFINED, |before, reply| {
        let message = Object::new();
        let answer = pack(&reply.answer);
        handed.push(&answer.buffer());
        set(&message, "answer", &answer);
        set(&message, "before", &before);
        if !reply.bulk.is_empty() {
            let bulk = Float64Array::from(reply.bulk.as_slice());
            handed.push(&bulk.buffer());
            set(&message, "bulk", &bulk);
        }
        message.into()
    });
    (message, handed)
}
