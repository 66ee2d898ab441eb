//! The second worker of a session, which simulates further seeds of a finding. It starts with its first run.

use std::cell::RefCell;
use std::rc::Weak;

use netsplit_session::session::Response;
use netsplit_session::session::message::Message;

use super::codec::{Output, Simulator};
use super::{Report, SessionState};
use crate::browser;
use crate::workers::client::{Client, Event};

/// True if a second worker would have a core of its own. The page, the first worker and the browser's compiler each need one during a move.
pub(super) fn is_useful() -> bool {
    browser::window().navigator().hardware_concurrency() >= 4.0
}

/// Starts a helper that passes its results to the session's worker. That worker never waits for them, so a helper's failure needs no handling.
pub(super) fn start(session: Weak<RefCell<SessionState>>) -> Client<Simulator> {
    Client::start(None, move |event| {
        let (Event::Progress(Output::Reports(reports)) | Event::Response(Output::Reports(reports))) =
            event
        else {
            return;
        };
        for report in reports {
            if let (Report::Response(response), Some(session)) = (report, session.upgrade())
                && let Response::Measured(results) = *response
            {
                session.borrow().send(&Message::Measured(results));
            }
        }
    })
}
