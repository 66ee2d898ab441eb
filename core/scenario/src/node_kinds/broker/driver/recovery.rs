//! Recovers a broker's log after a restart or an election, and records lost events.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::time::Instant;
use netsplit_engine::driver::{Driver, Runtime};
use netsplit_engine::packet::Request;
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::events::{EventChange, Input};

use super::{BrokerDriver, groups, observe, observe_published, subscriptions};
use crate::node_kinds::broker::log::{Log, Record};
use crate::node_kinds::broker::members::Members;
use crate::node_kinds::broker::replicated::News;

impl BrokerDriver {
    /// Resumes from a log: delivers every event whose consumption is not committed, possibly again.
    pub(super) fn go_on(&mut self, records: &[Record], first: bool, run: &mut dyn Runtime) {
        self.gather_groups(first, run);
        if self.settings.idempotent {
            self.known = records.iter().filter_map(Record::call).collect();
        }
        let open = self.open(records);
        for (event, _) in open.values() {
            self.keep(event, run);
        }
        let mut last = None;
        for ((event, place), (request, since)) in open {
            let id = request.event_id();
            if self.ages.is_old(id, since, run.local_now()) {
                self.log.forget(place, event, run);
                let to = self.settings.subscriptions[place].route;
                self.end(event, EventChange::Expired { to }, run);
                continue;
            }
            if last.replace(event) != Some(event) {
                self.note_age(id, since, run);
            }
            let key = request.key;
            self.step(place, Input::Published { event, key }, run);
        }
        self.log.begin_sync(run);
        self.report(run);
    }

    /// The unfinished events of a log by subscription, each with its arrival time.
    pub(super) fn open(&self, records: &[Record]) -> SortedMap<(u32, usize), (Request, Instant)> {
        let mut open = SortedMap::new();
        for record in records {
            for event in record.published() {
                let id = event.event_id();
                let since = record.since().unwrap_or_default();
                for place in self.subscribed(id.topic()) {
                    open.insert((id.number(), place), (event, since));
                }
            }
            if let Some((place, event)) = record.committed() {
                open.remove(&(event, place));
            }
        }
        open
    }

    /// Handles the changes of the replicated log until there are no more.
    pub(super) fn follow_log(&mut self, run: &mut dyn Runtime) {
        while let Log::Replicated(log) = &mut self.log {
            let news = log.news();
            if news.is_empty() {
                return;
            }
            for one in news {
                self.hear_news(one, run);
            }
        }
    }

    fn hear_news(&mut self, news: News, run: &mut dyn Runtime) {
        match news {
            News::Deposed => self.clear(run),
            News::Leads { last, open } => {
                let change = EventChange::Led;
                run.observe(Observed::Event {
                    event: last,
                    change,
                });
                for event in open {
                    observe_published(&event, run);
                }
            }
            News::Told(event) => observe_published(&event, run),
            News::Gathered(records) => {
                // Who is up it has to learn anew.
                self.groups = groups(&self.settings.subscriptions);
                self.groups.values_mut().for_each(Members::forget_consumers);
                self.go_on(&records, true, run);
            }
            News::Kept(event) => self.hand_out(&event, run),
        }
    }

    /// Records the events lost in a crash: those held only in memory, and at-most-once deliveries in flight.
    pub(super) fn drop_forgotten(&mut self, run: &mut dyn Runtime) {
        let records = match &self.log {
            Log::Memory => None,
            Log::Disk(log) => Some(log.disk.durable()),
            // Who leads next tells what is left.
            Log::Replicated(_) => return,
        };
        let committed = records.map(|records| {
            let committed = records.iter().filter_map(Record::committed);
            committed.collect::<SortedSet<_>>()
        });
        let is_gone = |place, event| {
            let committed = committed.as_ref();
            committed.is_none_or(|committed| committed.contains(&(place, event)))
        };
        let plans = self.settings.subscriptions.iter();
        for (place, (plan, own)) in plans.zip(&self.subscriptions).enumerate() {
            let gone = own.open().filter(|event| is_gone(place, *event));
            for kept in gone.filter_map(|event| self.events.get(&event)) {
                let to = plan.route;
                observe(&kept.request, EventChange::Dropped { to }, run);
            }
        }
    }

    /// Drops all volatile delivery state.
    pub(super) fn clear(&mut self, run: &mut dyn Runtime) {
        self.subscriptions = subscriptions(&self.settings.subscriptions);
        for since in self.under_way() {
            run.left(since);
        }
        self.events.clear();
        self.alarms.clear();
        self.groups.values_mut().for_each(Members::forget_consumers);
        self.ages.clear();
        self.backlog = 0;
        self.report(run);
    }
}
