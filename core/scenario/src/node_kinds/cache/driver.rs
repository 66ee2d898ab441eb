//! The driver of a cache: lookups, fills, invalidations and write-behind.

use std::sync::Arc;

use netsplit_base::collections::SortedMap;
use netsplit_base::random::{DrawKey, Purpose};
use netsplit_base::time::Span;
use netsplit_engine::driver::{CacheOperation, Driver, MachineSettings, Runtime, TaskId, TimerKey};
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload::Payload;
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::vocabulary::{Observed, Outcome, ReportName, Verb, written_by};
use netsplit_machines::traffic::{Cache, Lookup};

use super::plan::Settings;

/// A cache and the writes that it has not yet flushed to the backing store.
#[derive(Clone)]
pub(super) struct CacheDriver {
    settings: Settings,
    /// The instance number.
    instance_number: u32,
    cache: Cache<TaskId>,
    /// The last unflushed write of each key.
    buffered_writes: SortedMap<u32, BufferedWrite>,
    /// The purpose of each running timer, by generation.
    timers: SortedMap<u32, TimerPurpose>,
    /// The generation of the most recent timer.
    timer_generation: u32,
    draw_count: u64,
    /// True until the cache crashes or is flushed. While it is true, a cache with a fixed hit ratio assumes that a key without an entry has its
    /// initial value.
    is_intact: bool,
}

/// A write that the store does not have yet.
#[derive(Clone, Copy)]
struct BufferedWrite {
    request: Request,
    /// True while the flush is in flight.
    is_flushing: bool,
}

#[derive(Clone, Copy)]
enum TimerPurpose {
    /// The lease on a key's load has expired.
    Lease { key: u32, load: u32 },
    /// A key's buffered write is due to be flushed.
    Save(u32),
}

impl CacheDriver {
    pub(super) fn new(settings: Settings, number: u32) -> Self {
        Self {
            cache: Cache::new(settings.cache),
            settings,
            instance_number: number,
            buffered_writes: SortedMap::new(),
            timers: SortedMap::new(),
            timer_generation: 0,
            draw_count: 0,
            is_intact: false,
        }
    }

    /// Draws a uniform random number.
    fn draw_uniform(&mut self, run: &dyn Runtime) -> f64 {
        self.draw_count += 1;
        let key = DrawKey::ordinal(self.draw_count);
        run.draw(Purpose::Timer, key).uniform()
    }

    /// Fills a warm cache with initial values. The most popular key is inserted last, so that it is evicted last.
    fn preload(&mut self, run: &dyn Runtime) {
        let keys_by_instance = Arc::clone(&self.settings.warm);
        let keys = keys_by_instance.get(self.instance_number as usize).or(keys_by_instance.first());
        for key in keys.into_iter().flatten().rev() {
            let age = self.draw_uniform(run);
            self.cache.preload(run.local_now(), *key, 0, age);
        }
    }

    fn wake_after(&mut self, delay: Span, purpose: TimerPurpose, run: &mut dyn Runtime) {
        self.timer_generation += 1;
        let generation = self.timer_generation;
        self.timers.insert(generation, purpose);
        run.wake_after(delay, TimerKey { timer: 0, setting: generation });
    }

    /// Responds with a hit or a miss. A coalesced request gets its response later.
    fn handle_lookup(&mut self, task: TaskId, key: u32, run: &mut dyn Runtime) {
        let sample = self.draw_uniform(run);
        let buffered_value = self.buffered_writes.get(&key).map(|write| write.request.written());
        let lookup = match (buffered_value, self.settings.hit_ratio) {
            (Some(value), _) => Lookup::Hit(value),
            (None, Some(ratio)) if sample >= ratio => Lookup::Load,
            (None, ratio) => match self.cache.look_up(run.local_now(), key, sample, task) {
                Lookup::Load if ratio.is_some() && self.is_intact => Lookup::Hit(0),
                lookup => lookup,
            },
        };
        let hit = matches!(lookup, Lookup::Hit(_));
        run.observe(Observed::Lookup { hit });
        if !hit {
            run.note_miss(task);
        }
        match lookup {
            Lookup::Hit(value) => run.reply(task, Outcome::Success, value),
            Lookup::Load => {
                if let (true, Some(load)) = (self.settings.cache.coalesce, self.cache.load(key)) {
                    self.wake_after(
                        self.settings.cache.lease,
                        TimerPurpose::Lease { key, load },
                        run,
                    );
                }
                run.reply(task, Outcome::Miss, 0);
            }
            Lookup::Wait => {
                run.extend_lookup(task, self.settings.cache.lease);
                run.park(task);
            }
        }
    }

    /// Repeats the lookup for requests whose coalesced load did not complete.
    fn repeat_lookups(&mut self, key: u32, waiters: Vec<TaskId>, run: &mut dyn Runtime) {
        for task in waiters {
            self.handle_lookup(task, key, run);
        }
    }

    /// Invalidates an entry. If the hit ratio is fixed, it already accounts for misses after writes, so the entry gets the new value instead.
    fn invalidate(&mut self, request: &Request, run: &mut dyn Runtime) {
        let key = request.key;
        let waiters = match self.settings.hit_ratio {
            Some(_) => self.cache.replace(run.local_now(), key, written_by(request.request), 0.0),
            None => self.cache.drop(key),
        };
        self.repeat_lookups(key, waiters, run);
    }

    /// Stores a value. A write replaces the entry, whereas a value loaded from the store completes a cache fill.
    fn store_value(&mut self, request: &Request, run: &mut dyn Runtime) {
        let now = run.local_now();
        let sample = self.draw_uniform(run);
        let key = request.key;
        let value = request.value;
        let waiters = if request.payload() == Payload::Value(written_by(request.request)) {
            self.cache.replace(now, key, value, sample)
        } else {
            self.cache.keep(now, key, value, sample)
        };
        for task in waiters {
            run.reply(task, Outcome::Success, value);
        }
    }

    /// Buffers a write and schedules its flush.
    fn write_behind(&mut self, request: &Request, delay: Span, run: &mut dyn Runtime) {
        self.store_value(request, run);
        let write = BufferedWrite { request: *request, is_flushing: false };
        let previous_write = self.buffered_writes.insert(request.key, write);
        // A flush that is already scheduled will send the new value.
        if previous_write.is_none_or(|previous| previous.is_flushing) {
            self.wake_after(delay, TimerPurpose::Save(request.key), run);
        }
    }

    fn report_state(&self, run: &mut dyn Runtime) {
        run.report(&[(ReportName::Keys, self.cache.len() as u64)]);
        if self.settings.delay.is_some() {
            run.report(&[(ReportName::Unsynced, self.buffered_writes.len() as u64)]);
        }
    }
}

impl Driver for CacheDriver {
    fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime) {
        self.is_intact = incarnation == 0;
        if incarnation == 0 {
            self.preload(run);
        }
        self.report_state(run);
    }

    fn act(&mut self, task: TaskId, request: &Request, run: &mut dyn Runtime) {
        match (request.verb, self.settings.delay) {
            (Verb::Read, _) => self.handle_lookup(task, request.key, run),
            (Verb::Write | Verb::CompareAndSet | Verb::Event, delay) => {
                match delay {
                    Some(delay) => self.write_behind(request, delay, run),
                    None if request.payload() == Payload::Invalidate => {
                        self.invalidate(request, run);
                    }
                    None => self.store_value(request, run),
                }
                run.reply(task, Outcome::Success, 0);
            }
        }
        self.report_state(run);
    }

    fn consult(
        &mut self,
        task: TaskId,
        action: CacheOperation,
        request: &Request,
        run: &mut dyn Runtime,
    ) {
        match action {
            CacheOperation::Recall => return self.handle_lookup(task, request.key, run),
            CacheOperation::Keep => self.store_value(request, run),
            CacheOperation::Drop => self.invalidate(request, run),
        }
        run.reply(task, Outcome::Success, 0);
        self.report_state(run);
    }

    /// Handles the result of a write-behind flush. A failed flush is retried.
    fn finished(
        &mut self,
        _: u16,
        request: &Request,
        outcome: Outcome,
        _: u32,
        run: &mut dyn Runtime,
    ) {
        let key = request.key;
        let Some(write) = self.buffered_writes.get_mut(&key) else {
            return;
        };
        if write.request.request != request.request {
            return;
        }
        if outcome.is_success() {
            self.buffered_writes.remove(&key);
        } else if let Some(delay) = self.settings.delay {
            write.is_flushing = false;
            self.wake_after(delay, TimerPurpose::Save(key), run);
        }
        self.report_state(run);
    }

    fn flush(&mut self) {
        self.is_intact = false;
        self.cache.flush();
    }

    fn receive(&mut self, _: u32, _: &Packet, _: PayloadHandle, _: &mut dyn Runtime) {}

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        match self.timers.remove(&key.setting) {
            Some(TimerPurpose::Lease { key, load }) if self.cache.load(key) == Some(load) => {
                let waiters = self.cache.give_up_load(key);
                self.repeat_lookups(key, waiters, run);
            }
            Some(TimerPurpose::Save(key)) => {
                if let Some(write) = self.buffered_writes.get_mut(&key) {
                    write.is_flushing = true;
                    run.start(0, &write.request);
                }
            }
            Some(TimerPurpose::Lease { .. }) | None => {}
        }
    }

    fn synced(&mut self, _: &mut dyn Runtime) {}

    /// Empties the cache, and records unsent write-behind writes as lost.
    fn crash(&mut self, run: &mut dyn Runtime) {
        for (key, write) in std::mem::take(&mut self.buffered_writes) {
            if !write.is_flushing {
                let value = write.request.written();
                run.observe(Observed::Lost { key, value });
            }
        }
        self.cache = Cache::new(self.settings.cache);
        self.timers.clear();
        self.report_state(run);
    }

    fn lose_disk(&mut self) {}

    fn records(&self) -> u64 {
        0
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast::<Settings>() {
            self.settings = settings.clone();
            self.cache.configure(settings.cache);
        }
    }
}
