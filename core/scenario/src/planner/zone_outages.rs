//! Handles overlapping zone and region crashes. Together they can take down a multi-zone failover monitor's quorum, even if no single crash does.

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;
use netsplit_engine::plan::{PlannedFault, Shape};

use super::target;
use crate::scenario::{FaultKind, Scenario};

/// Adds a multi-zone monitor to the targets of each crash that leaves a majority of the monitor's zones down. The monitor recovers when that crash
/// ends.
pub(super) fn add_monitors(scenario: &Scenario, shape: &Shape, faults: &mut [PlannedFault]) {
    let area = |fault: &PlannedFault| match &scenario.faults[fault.origin as usize].kind {
        FaultKind::Crash(crash)
            if fault.effect.is_some() && target::is_zone_or_region(&crash.target) =>
        {
            Some(crash.target.as_str())
        }
        _ => None,
    };
    let indexed_faults = faults.iter().enumerate();
    let mut crashes: Vec<_> = indexed_faults
        .filter_map(|(index, fault)| Some((fault.from, index, area(fault)?)))
        .collect();
    sort::by_key(&mut crashes, |(from, ..)| *from);
    let mut down_until = SortedMap::new();
    for (from, index, area) in crashes {
        let fault = &mut faults[index];
        let until = down_until.entry(area).or_insert(fault.to);
        *until = fault.to.max(*until);
        down_until.retain(|_, until| *until > from);
        let down_areas: Vec<_> = down_until.keys().collect();
        for monitor in target::monitors_in(shape, &down_areas) {
            if !fault.processes.contains(&monitor) {
                fault.processes.push(monitor);
            }
        }
    }
}
