//! Marks the servers of a cluster that serve stale reads. A read leaves no entry, so the logs cannot show it.

use std::ops::Range;

use netsplit_base::sort;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;

use crate::figures::cursor::Cursor;
use crate::figures::drawing::{Drawing, Style};
use crate::figures::replicas::{VersionRead, versions_read};

/// The stale reads of one store, in order of time.
#[derive(Debug)]
pub(super) struct StaleReads {
    reads: Vec<VersionRead>,
    first_process: u32,
}

impl StaleReads {
    pub(super) fn new(plan: &Plan, recording: &Recording, processes: &Range<u32>) -> Self {
        let mut reads = versions_read(plan, recording);
        reads.retain(|read| read.is_stale && processes.contains(&read.process));
        sort::by_key(&mut reads, |read| read.at);
        Self { reads, first_process: processes.start }
    }

    /// Marks each server with a recent stale read. The callout names the latest, unless it follows a write or reports a failure.
    pub(super) fn mark(&self, cursor: &Cursor<'_>, drawing: &mut Drawing) {
        let (from, to) = cursor.recent_time_range();
        let past = &self.reads[..self.reads.partition_point(|read| read.at <= to)];
        for read in past.iter().rev().take_while(|read| from <= read.at) {
            let card = &mut drawing.cards[(read.process - self.first_process) as usize];
            // The second note stands below the server's role.
            card.notes[1] = Style::Bad.label("stale reads");
            if drawing.focus.is_none() && drawing.callout.style != Style::Bad {
                drawing.callout =
                    Style::Bad.label(format!("{} serves stale reads", card.name.text));
            }
        }
    }
}
