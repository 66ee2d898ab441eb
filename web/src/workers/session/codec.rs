//! Encodes the messages of the simulation worker. Chart values travel beside their response, without packing.

use js_sys::{Array, Float64Array};
use netsplit_session::session::{Hint, Reply, Request, Response};
use wasm_bindgen::{JsCast, JsValue};

use crate::workers::client::Service;
use crate::workers::{program, protocol};

pub(super) struct Simulator;

pub(super) enum Input {
    Request(Request),
    /// It has no response, and may be lost.
    Hint(Hint),
}

impl Service for Simulator {
    type Request = Input;
    type Response = Vec<Response>;

    fn program() -> JsValue {
        program::program("startWorker")
    }

    fn encode(input: &Input) -> JsValue {
        match input {
            Input::Request(request) => protocol::request(request),
            Input::Hint(hint) => protocol::message("hint", &protocol::pack(hint)),
        }
    }

    fn decode(batch: &JsValue) -> Option<Vec<Response>> {
        let response = |pair: &[JsValue]| {
            let mut response = protocol::unpack(&pair[0])?;
            if let Response::Ran { summary, .. } = &mut response {
                summary.attach(&pair[1].dyn_ref::<Float64Array>()?.to_vec());
            }
            Some(response)
        };
        let parts = batch.dyn_ref::<Array>()?.to_vec();
        parts.chunks_exact(2).map(response).collect()
    }
}

/// Replies as one batch, and the buffers to transfer.
pub(super) fn batch(replies: &[Reply]) -> (Array, Array) {
    let (batch, buffers) = (Array::new(), Array::new());
    for reply in replies {
        let response = protocol::pack(&reply.answer);
        let bulk = Float64Array::from(reply.bulk.as_slice());
        buffers.push(&response.buffer());
        buffers.push(&bulk.buffer());
        batch.push(&response);
        batch.push(&bulk);
    }
    (batch, buffers)
}
