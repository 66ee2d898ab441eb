//! Zone and region crashes that overlap: together they may take a multi-zone monitor's quorum, which none of them does alone.

use netsplit_base::internal::SortedMap;
use netsplit_base::sort;
use netsplit_engine::plan::{PlannedFault, Shape};

use super::target;
use crate::scenario::{FaultKind, Scenario};

/// Adds each multi-zone monitor to the crashes that begin while a majority of its zones is down. It returns when that crash ends.
pub(super) fn add_monitors(scenario: &Scenario, shape: &Shape, faults: &mut [PlannedFault]) {
    let area = |fault: &PlannedFault| match &scenario.faults[fault.origin as usize].kind {
        FaultKind::Crash(crash) if fault.effect.is_some() && target::is_area(&crash.target) => {
            Some(crash.target.as_str())
        }
        _ => None,
    };
    let indexed = faults.iter().enumerate();
    let mut crashes: Vec<_> = indexed
        .filter_map(|(index, fault)| Some((fault.from, index, area(fault)?)))
        .collect();
    sort::by_key(&mut crashes, |(from, ..)| *from);
    let mut down_until = SortedMap::new();
    for (from, index, area) in crashes {
        let fault = &mut faults[index];
        let until = down_until.entry(area).or_insert(fault.to);
        *until = fault.to.max(*until);
        down_until.retain(|_, until| *until > from);
        let down: Vec<_> = down_until.keys().collect();
        for monitor in target::monitors_in(shape, &down) {
            if !fault.processes.contains(&monitor) {
                fault.processes.push(monitor);
            }
        }
    }
}
