//! The worker that runs cells of the weak points. It is part of the page's binary, so the map needs no download.

use netsplit_session::weak_points::{JobResult, SurveyRequest, Surveyor};
use wasm_bindgen::JsValue;

use super::client::Service;
use super::{program, protocol, server};

impl Service for Surveyor {
    type Request = SurveyRequest;
    type Response = JobResult;

    fn program() -> JsValue {
        program::program("startSurveyor")
    }

    fn encode(request: &SurveyRequest) -> JsValue {
        protocol::request(request)
    }

    fn decode(response: &JsValue) -> Option<JobResult> {
        protocol::unpack(response)
    }
}

/// The entry point of the worker.
pub fn start_surveyor() {
    let mut surveyor = Surveyor::default();
    server::serve(move |request| surveyor.execute(request));
}
