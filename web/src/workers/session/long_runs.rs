//! The progress of the long runs in all simulation workers, such as those of a race.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use yew::prelude::*;

use super::{SessionClient, SessionState};
use crate::workers::client::Failure;

thread_local! {
    static SESSIONS: RefCell<Vec<Weak<RefCell<SessionState>>>> = RefCell::default();
    static LISTENER: RefCell<Option<UseForceUpdateHandle>> = RefCell::default();
}

pub(super) fn register(client: &SessionClient) {
    SESSIONS.with_borrow_mut(|sessions| {
        sessions.retain(|session| session.strong_count() > 0);
        sessions.push(Rc::downgrade(&client.0));
    });
}

pub(super) fn set_progress(client: &SessionClient, fraction: Option<f64>) {
    let previous = std::mem::replace(&mut client.0.borrow_mut().progress, fraction);
    if let Some(listener) = LISTENER.with_borrow(Clone::clone).filter(|_| previous != fraction) {
        listener.force_update();
    }
}

fn busy_clients() -> Vec<SessionClient> {
    SESSIONS.with_borrow(|sessions| {
        let alive = sessions.iter().filter_map(Weak::upgrade);
        alive.filter(|session| session.borrow().progress.is_some()).map(SessionClient).collect()
    })
}

/// The simulated fraction of the least advanced long run. Only one component may use this hook.
#[hook]
pub(crate) fn use_progress() -> Option<f64> {
    LISTENER.set(Some(use_force_update()));
    busy_clients().iter().filter_map(|client| client.0.borrow().progress).reduce(f64::min)
}

/// Ends the workers of all long runs. A stopped run has no result, because a partial result would depend on the device's speed.
pub(crate) fn stop() {
    for client in busy_clients() {
        client.recover(&Failure::Stopped);
    }
}
