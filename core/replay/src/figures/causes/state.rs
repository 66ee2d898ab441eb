//! Checks a cause against the state of processes, links and policies at the cursor.

use netsplit_base::status::Status;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::vocabulary::{BreakerState, Outcome};
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Place};

use crate::figures::cursor::Cursor;

/// Whether the state behind a cause holds at the cursor; `None` if the state at one instant does not decide that.
pub(super) fn holds(cursor: &Cursor<'_>, Cause { mechanism, place }: Cause) -> Option<bool> {
    let shape = &cursor.plan.shape;
    let node = &shape.topology.nodes[usize::from(place.node(shape))];
    Some(match (mechanism, mechanism.delay(), place) {
        (Mechanism::ReplicaDown, ..) | (_, Some(Delay::NoQuorum), _) => {
            node.member_processes().any(|process| cursor.status(process) != Status::Up)
        }
        (Mechanism::Minority | Mechanism::IsolatedReplica, ..) | (_, Some(Delay::Partition), _) => {
            any_link(cursor, place, &|link| cursor.conditions.links[link].cut)
        }
        (_, Some(Delay::Retransmission), _) => {
            let profiles = &settings_at(cursor.plan, cursor.at).profiles;
            any_link(cursor, place, &|link| {
                let profile = &profiles[usize::from(shape.link_profiles[link])];
                profile.loss + profile.added_loss + cursor.conditions.links[link].loss > 0.0
            })
        }
        (_, Some(Delay::Leaderless(_)), _) => {
            let (_, periods) =
                cursor.causes?.vacancies.iter().find(|(store, _)| *store == node.first)?;
            let next = periods.get(periods.partition_point(|period| period.to <= cursor.at));
            next.is_some_and(|period| period.from <= cursor.at)
        }
        (Mechanism::Failed(Outcome::BreakerOpen), _, Place::Call(route)) => {
            let caller = &shape.topology.nodes[usize::from(shape.routes[usize::from(route)].from)];
            caller.processes().any(|process| cursor.breaker(process, route) != BreakerState::Closed)
        }
        (_, Some(Delay::Queue), _)
            if node
                .processes()
                .all(|process| cursor.state.processes[process as usize].queued == 0) =>
        {
            false
        }
        (.., Place::Process(process)) => is_outage_of(cursor, mechanism, process)?,
        _ => return None,
    })
}

/// Whether a process has the outage behind a mechanism; `None` if the mechanism is no outage.
pub(super) fn is_outage_of(
    cursor: &Cursor<'_>,
    mechanism: Mechanism,
    process: u32,
) -> Option<bool> {
    let status = cursor.status(process);
    match (mechanism, mechanism.delay()) {
        (Mechanism::Down | Mechanism::Crashed | Mechanism::Killed, _)
        | (_, Some(Delay::Downtime)) => Some(!matches!(status, Status::Up | Status::Paused)),
        (_, Some(Delay::Pause)) => Some(status == Status::Paused),
        _ => None,
    }
}

/// True if a link of a route, or a link to or from a process, passes a test.
fn any_link(cursor: &Cursor<'_>, place: Place, test: &dyn Fn(usize) -> bool) -> bool {
    let mut links = cursor.plan.shape.topology.links.iter().enumerate();
    links.any(|(index, link)| {
        let is_at_place = match place {
            Place::Process(process) => link.from == process || link.to == process,
            Place::Call(route) => link.route == u32::from(route),
        };
        is_at_place && test(index)
    })
}
