//! Encodes the simulation worker's messages. Chart values are transferred as raw arrays beside the serialized response.

use js_sys::{Array, Float64Array};
use netsplit_session::session::Response;
use netsplit_session::session::message::Message;
use wasm_bindgen::{JsCast, JsValue};

use super::{Report, RunResult};
use crate::workers::client::Service;
use crate::workers::{program, protocol};

pub(super) struct Simulator;

/// A message from the worker.
pub(super) enum Output {
    Reports(Vec<Report>),
    /// The worker has been busy for long. Holds the simulated fraction of its run; `None` after the run, or during other work.
    Progress(Option<f64>),
}

impl Service for Simulator {
    type Request = Message;
    type Response = Output;

    fn program() -> JsValue {
        program::program("startWorker")
    }

    /// Background work has a label, by which tests and debuggers recognise it. The worker ignores that.
    fn encode(message: &Message) -> JsValue {
        let request = protocol::request(message);
        let label = match message {
            Message::Prefetch(_) => "hint",
            Message::Find(_) => "find",
            _ => return request,
        };
        protocol::set(request.unchecked_ref(), label, &JsValue::TRUE);
        request
    }

    fn decode(message: &JsValue) -> Option<Output> {
        match message.dyn_ref::<Array>() {
            Some(batch) => batch
                .iter()
                .map(|item| decode_report(&item))
                .collect::<Option<_>>()
                .map(Output::Reports),
            None => Some(Output::Progress(message.as_f64())),
        }
    }
}

fn decode_report(item: &JsValue) -> Option<Report> {
    Some(match protocol::read(item, "reply")? {
        Response::Ran { run, mut summary, frame } => {
            summary.attach(&protocol::field(item, "charts")?.dyn_ref::<Float64Array>()?.to_vec());
            Report::Ran(RunResult::new(run, *summary, frame))
        }
        response => Report::Response(Box::new(response)),
    })
}

/// Encodes responses as one batch. Returns the batch and the buffers to transfer with it.
pub(super) fn encode_batch(responses: Vec<Response>) -> (Array, Array) {
    let (batch, buffers) = (Array::new(), Array::new());
    for mut response in responses {
        let charts = match &mut response {
            Response::Ran { summary, .. } => Some(Float64Array::from(summary.detach().as_slice())),
            _ => None,
        };
        let packed = protocol::pack(&response);
        buffers.push(&packed.buffer());
        let item = protocol::message("reply", &packed);
        if let Some(charts) = charts {
            buffers.push(&charts.buffer());
            protocol::set(item.unchecked_ref(), "charts", &charts);
        }
        batch.push(&item);
    }
    (batch, buffers)
}
