//! The side of a network partition that is cut off.

use netsplit_base::topology::Topology;

use crate::figures::drawing::{Label, Style};

/// The network partitions at one instant.
pub(in crate::figures) struct Partition {
    /// By process: its neighbours across a partition, in either direction.
    lost: Vec<Vec<usize>>,
    is_cut_off: Vec<bool>,
}

impl Partition {
    /// Finds the sides from the links that are cut.
    ///
    /// If clients reach only one side of a partition between replicas, the other side is cut off. Otherwise each side without a majority is.
    /// Another server is cut off if no client reaches it any more,
    /// unless the partition only separates its whole node from the clients.
    pub(in crate::figures) fn of(topology: &Topology, is_cut: &dyn Fn(u32) -> bool) -> Self {
        let count = topology.processes.len();
        let mut is_cut_off = vec![false; count];
        let links = || {
            let all = (0..)
                .zip(&topology.links)
                .map(|(index, link)| (index, link.from as usize, link.to as usize));
            all.filter(|(_, from, to)| from != to && *from.max(to) < count)
        };
        let mut lost = vec![Vec::new(); count];
        for (_, from, to) in links().filter(|(index, ..)| is_cut(*index)) {
            if !lost[from].contains(&to) {
                lost[from].push(to);
                lost[to].push(from);
            }
        }
        if lost.iter().all(Vec::is_empty) {
            return Self { lost, is_cut_off };
        }
        let node_of = |process: usize| &topology.nodes[topology.processes[process].node as usize];
        let is_client = |process| node_of(process).kind == "client";
        let mut is_reached: Vec<_> = (0..count).map(is_client).collect();
        let mut has_grown = true;
        while std::mem::take(&mut has_grown) {
            for (_, from, to) in links() {
                if is_reached[from] && !is_reached[to] && !lost[from].contains(&to) {
                    is_reached[to] = true;
                    has_grown = true;
                }
            }
        }
        for (process, neighbours) in lost.iter().enumerate() {
            let members = node_of(process).member_processes();
            let is_member = |other: &&usize| members.contains(&(**other as u32));
            let has_reached_peer =
                members.clone().any(|peer| is_reached.get(peer as usize) == Some(&true));
            let has_lost_reached_peer =
                neighbours.iter().filter(is_member).any(|peer| is_reached[*peer]);
            is_cut_off[process] = match neighbours.iter().filter(is_member).count() {
                0 => {
                    !is_reached[process]
                        && neighbours.iter().any(|other| {
                            is_reached[*other] && (has_reached_peer || !is_client(*other))
                        })
                }
                _ if has_reached_peer && !is_reached[process] => true,
                _ if is_reached[process] && !has_lost_reached_peer => false,
                lost_peers => 2 * lost_peers >= members.len(),
            };
        }
        Self { lost, is_cut_off }
    }

    pub(in crate::figures) fn cuts_off(&self, process: u32) -> bool {
        self.is_cut_off.get(process as usize) == Some(&true)
    }

    /// True if a partition runs between some of these processes.
    pub(in crate::figures) fn divides(&self, processes: &[u32]) -> bool {
        let mut lost =
            processes.iter().filter_map(|process| self.lost.get(*process as usize)).flatten();
        lost.any(|other| processes.contains(&(*other as u32)))
    }

    /// The note for a partition between the replicas of a card that cuts none of them off.
    pub(in crate::figures) fn inner_cut_note(&self, processes: &[u32]) -> Option<Label> {
        let is_partial =
            self.divides(processes) && !processes.iter().any(|process| self.cuts_off(*process));
        is_partial.then(|| Style::Waiting.label("partly partitioned"))
    }
}
