//! Encodes the simulation worker's messages. Chart values are transferred as raw arrays alongside the serialized response.

use js_sys::{Array, Float64Array};
use netsplit_session::internal::{CurveQuery, FindingRequest, Move, PageSession, Update};
use netsplit_session::session::{Hint, Reply, Request, Response, Session};
use wasm_bindgen::{JsCast, JsValue};

use super::{Report, RunResult};
use crate::workers::client::Service;
use crate::workers::{program, protocol};

pub(super) struct Simulator;

/// A message to the worker.
pub(super) enum Input<'a> {
    Request(&'a Request),
    Move(&'a Move),
    Hint(&'a Hint, Option<&'a CurveQuery>),
    Find(&'a FindingRequest),
    /// Requests a checkpoint. The worker does not respond if it has no checkpoint.
    Checkpoint,
    Resume(&'a JsValue),
}

/// A message from the worker.
pub(super) enum Output {
    Reports(Vec<Report>),
    /// The worker has been busy for long. Holds the simulated fraction of its run; `None` after the run, or during other work.
    Progress(Option<f64>),
    /// A packed checkpoint, which only workers read.
    Checkpoint(JsValue),
}

impl Input<'_> {
    pub(super) fn encode(&self) -> JsValue {
        match self {
            Self::Request(request) => protocol::request(request),
            Self::Move(request) => protocol::message("move", &protocol::pack(request)),
            Self::Hint(hint, points) => protocol::message("hint", &protocol::pack(&(hint, points))),
            Self::Find(request) => protocol::message("find", &protocol::pack(request)),
            Self::Checkpoint => protocol::message("checkpoint", &JsValue::TRUE),
            Self::Resume(checkpoint) => protocol::message("resume", checkpoint),
        }
    }
}

impl Service for Simulator {
    type Request = JsValue;
    type Response = Output;

    fn program() -> JsValue {
        program::program("startWorker")
    }

    fn encode(input: &JsValue) -> JsValue {
        input.clone()
    }

    fn decode(message: &JsValue) -> Option<Output> {
        if message.is_null() || message.as_f64().is_some() {
            return Some(Output::Progress(message.as_f64()));
        }
        let Some(batch) = message.dyn_ref::<Array>() else {
            return Some(Output::Checkpoint(message.clone()));
        };
        let report = |pair: &[JsValue]| {
            let Some(chart_values) = pair[1].dyn_ref::<Float64Array>() else {
                return protocol::unpack(&pair[0]).map(Report::Update);
            };
            Some(match protocol::unpack(&pair[0])? {
                (Response::Ran { run, mut summary, frame }, caveats) => {
                    summary.attach(&chart_values.to_vec());
                    Report::Ran(RunResult::new(run, *summary, frame, caveats))
                }
                (response, _) => Report::Response(Box::new(response)),
            })
        };
        let reports: Option<_> = batch.to_vec().chunks_exact(2).map(report).collect();
        reports.map(Output::Reports)
    }
}

/// Encodes replies, each with its caveats, and updates as one batch. Returns the batch and the buffers to transfer with it.
pub(super) fn encode_batch(
    session: &Session,
    replies: &[Reply],
    updates: &[Update],
) -> (Array, Array) {
    let batch = Array::new();
    let buffers = Array::new();
    for reply in replies {
        let response = protocol::pack(&(&reply.answer, session.caveats(&reply.answer)));
        let chart_values = Float64Array::from(reply.bulk.as_slice());
        buffers.push(&response.buffer());
        buffers.push(&chart_values.buffer());
        batch.push(&response);
        batch.push(&chart_values);
    }
    for update in updates {
        batch.push(&protocol::pack(update));
        batch.push(&JsValue::NULL);
    }
    (batch, buffers)
}
