//! Runs the missing cells on a pool of workers. The pool ends with a drag, an edit or the page's visibility, and the cells so far stay.

use std::cell::RefCell;
use std::rc::Rc;

use netsplit_session::weak_points::{Job, JobResult, SurveyKey, SurveyRequest, Surveyor};
use yew::prelude::*;

use crate::store::weak_points::WeakPointAction;
use crate::store::{Action, Dispatch, StateHandle};
use crate::workers::pool::{Jobs, Pool};

/// The jobs of one table, whose results are in the store.
struct Survey {
    key: SurveyKey,
    started: Vec<Job>,
    dispatch: Dispatch,
}

impl Jobs<Surveyor> for Survey {
    fn setup_request(&self) -> Option<SurveyRequest> {
        Some(SurveyRequest::Open(self.key.clone()))
    }

    fn next(&mut self, _: usize) -> Option<SurveyRequest> {
        let state = self.dispatch.latest();
        let job = state.next_survey_job(&self.key, &self.started)?;
        self.started.push(job);
        Some(state.weak_points.table(&self.key)?.request(job))
    }

    fn take(&mut self, result: JobResult) {
        self.dispatch
            .dispatch(Action::WeakPoints(WeakPointAction::Tested(self.key.clone(), result)));
    }

    fn fail(&mut self, why: &str) {
        self.take(JobResult::Failed(format!("The test of the parts has stopped: {why}.")));
    }
}

#[hook]
pub(crate) fn use_survey(state: &StateHandle, is_visible: bool) {
    let dispatch = state.dispatcher();
    use_memo(state.wanted_survey().filter(|_| is_visible), |key| {
        let survey = Survey { key: key.clone()?, started: Vec::new(), dispatch };
        Some(Pool::<Surveyor>::start(Rc::new(RefCell::new(survey)), Callback::noop()))
    });
}
