//! A table of each cluster member's view of the others at one instant.

use netsplit_base::panel::{Cell, StateTable, StateTableRow, Tone};
use netsplit_base::time::Instant;
use netsplit_engine::observer::{NodeTable, RunSnapshot};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::detection::MemberStatus;

use super::Settings;

/// The changes to the members' views of each other in one cluster, in time order.
#[derive(Debug)]
struct MembershipViews {
    first_process: u32,
    cluster_size: u32,
    /// The time, the observing member, the observed member and the new opinion.
    changes: Vec<(Instant, u32, u32, MemberStatus)>,
}

/// The table of a node, if it is a cluster.
pub(super) fn node_table(
    plan: &Plan,
    recording: &Recording,
    node: u32,
) -> Option<Box<dyn NodeTable>> {
    plan.settings[0].nodes[node as usize].machine_as::<Settings>()?;
    let node_info = &plan.shape.topology.nodes[node as usize];
    let first = node_info.first;
    let size = node_info.replicas;
    let observations = recording.observations.iter();
    let observations =
        observations.filter(|observation| (first..first + size).contains(&observation.process));
    let changes = observations.filter_map(|observation| match observation.what {
        Observed::Thinks { of, opinion } => {
            Some((observation.at, observation.process - first, of - first, opinion))
        }
        _ => None,
    });
    Some(Box::new(MembershipViews {
        first_process: first,
        cluster_size: size,
        changes: changes.collect(),
    }))
}

impl NodeTable for MembershipViews {
    fn at(&self, moment: &RunSnapshot<'_>) -> StateTable {
        let size = self.cluster_size as usize;
        let mut opinions = vec![MemberStatus::Up; size * size];
        let change_count = self.changes.partition_point(|change| change.0 <= moment.at);
        for (_, observer, subject, opinion) in &self.changes[..change_count] {
            let row_offset = *observer as usize * size;
            if observer == subject {
                // A crash resets the member's view of the others.
                opinions[row_offset..row_offset + size].fill(MemberStatus::Up);
            }
            opinions[row_offset + *subject as usize] = *opinion;
        }
        let name = |member: usize| moment.name(self.first_process + member as u32);
        let row = |observer: usize| StateTableRow {
            label: name(observer).to_owned(),
            cells: (0..size)
                .map(|subject| {
                    cell(
                        opinions[observer * size + subject],
                        (observer, subject),
                        [name(observer), name(subject)],
                    )
                })
                .collect(),
        };
        StateTable {
            title: "Membership views".to_owned(),
            help: "Each row shows what one cluster member believes about every member: up, suspected (?) or failed (x).".to_owned(),
            rows: (0..size).map(row).collect(),
        }
    }
}

fn cell(
    opinion: MemberStatus,
    (observer, subject): (usize, usize),
    [observer_name, subject_name]: [&str; 2],
) -> Cell {
    let (text, description, tone) = match opinion {
        MemberStatus::Up if observer == subject => {
            ("up", format!("{observer_name} is up."), Tone::Good)
        }
        MemberStatus::Failed if observer == subject => {
            ("down", format!("{observer_name} is down."), Tone::Bad)
        }
        MemberStatus::Up => {
            ("", format!("{observer_name} considers {subject_name} up."), Tone::Plain)
        }
        MemberStatus::Suspected => {
            ("?", format!("{observer_name} suspects {subject_name}."), Tone::Busy)
        }
        MemberStatus::Failed => {
            ("x", format!("{observer_name} has declared {subject_name} failed."), Tone::Bad)
        }
    };
    Cell { text: text.to_owned(), says: description, group: opinion as u32, tone }
}
