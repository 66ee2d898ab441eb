//! Splits the recording of a router into epochs, one for each placement of its keys.

use netsplit_base::random::mix64;
use netsplit_base::sort;
use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::RunSnapshot;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Observed;

use super::{Flow, KeyRange, Layout, Ring, Shard};
use crate::figures::cursor::{Cursor, Focus, playback_second};
use crate::figures::drawing::{Content, Drawing, Label, Row, Stop, Style, Token, Wire};
use crate::figures::episode::Episode;
use crate::figures::queue::source::recent_rate;
use crate::figures::replicas::settings_at;
use crate::figures::system::SystemSource;
use crate::figures::{Body, Source};
use crate::replay::utilisation;
use netsplit_scenario::node_kinds::RouterSettings;
use netsplit_scenario::node_kinds::router::params::Partitioning;

/// The shard index of a key whose owner the recording does not show.
const UNKNOWN_SHARD: u16 = u16::MAX;
/// The maximum number of keys sampled for a hash ring or for range sharding.
const MAX_KEYS: usize = 1000;
/// The maximum number of keys listed for modulo hashing.
const MODULO_KEYS: usize = 48;

/// A period in which the target assignment of keys to shards does not change.
#[derive(Debug, Default)]
struct Epoch {
    start: Instant,
    /// The figure at the start of the epoch, without key ranges.
    figure: Ring,
    /// Sampled keys, in order, each with the time of its move.
    keys: Vec<(KeyRange, Instant)>,
    /// The times at which each shard lost and gained a key.
    move_times: Vec<[Vec<Instant>; 2]>,
}

#[derive(Debug)]
pub(super) struct RingSource {
    routes: Vec<u16>,
    epochs: Vec<Epoch>,
    node: usize,
    system: SystemSource,
    /// A sample of the migrations, in order.
    migrations: Vec<Move>,
}

/// A migration of one key: time, key, old shard and new shard.
type Move = (Instant, u32, u16, u16);

/// Each placement of a router with its start, its key counts and its migrations.
fn placements(recording: &Recording, process: u32) -> Vec<(Instant, Vec<u32>, Vec<Move>)> {
    let mut placements: Vec<(Instant, Vec<u32>, Vec<Move>)> = Vec::new();
    for observation in
        recording.observations.iter().filter(|observation| observation.process == process)
    {
        if let Observed::Placed { shard: 0, .. } = observation.what {
            placements.push((observation.at, Vec::new(), Vec::new()));
        }
        match (observation.what, placements.last_mut()) {
            (Observed::Placed { keys, .. }, Some(last)) => last.1.push(keys),
            (Observed::Moved { key, from, to }, Some(last)) => {
                last.2.push((observation.at, key, from, to));
            }
            _ => {}
        }
    }
    placements
}

impl RingSource {
    pub(super) fn new(plan: &Plan, recording: &Recording, node: u32) -> Self {
        let mut index = Self {
            routes: Vec::new(),
            epochs: Vec::new(),
            node: node as usize,
            system: SystemSource::new(plan, recording, Some(node as usize), &[]),
            migrations: Vec::new(),
        };
        let Some(initial_settings) = settings_at::<RouterSettings>(plan, node, Instant::ZERO)
        else {
            return index;
        };
        index.routes.clone_from(&initial_settings.routes);
        let process = plan.shape.topology.nodes[node as usize].first;
        let mut placements = placements(recording, process);
        let mut owners = observed_owners(plan, recording, node, initial_settings);
        for (_, key, from, _) in placements.iter().flat_map(|(_, _, moves)| moves).rev() {
            owners[*key as usize] = *from;
        }
        // A restart or a new migration rate records the same placement again, so merge consecutive duplicates.
        let settings =
            |at| settings_at::<RouterSettings>(plan, node, at).unwrap_or(initial_settings);
        placements.dedup_by(|next, last| {
            let is_same = next.1 == last.1 && settings(next.0).by == settings(last.0).by;
            if is_same {
                last.2.append(&mut next.2);
            }
            is_same
        });
        let mut keys_per_shard = placements.first().map_or_default(|(_, counts, _)| counts.clone());
        for (start, target_counts, moves) in &placements {
            let shards = (0..).zip(keys_per_shard.iter().zip(target_counts));
            let shards = shards.map(|(shard_index, (before, after))| Shard {
                id: initial_settings.shard(plan, shard_index).name.clone(),
                name: initial_settings.shard(plan, shard_index).label.clone(),
                before: *before,
                after: *after,
                ..Shard::default()
            });
            let mut epoch = Epoch::new(settings(*start), shards.collect(), &owners, moves);
            epoch.start = *start;
            index.epochs.push(epoch);
            for migration @ (at, key, from, to) in moves {
                if index
                    .migrations
                    .last()
                    .is_none_or(|last| *at - last.0 > playback_second(plan).scaled(0.17))
                {
                    index.migrations.push(*migration);
                }
                owners[*key as usize] = *to;
                keys_per_shard[*from as usize] = keys_per_shard[*from as usize].saturating_sub(1);
                keys_per_shard[*to as usize] += 1;
            }
        }
        index
    }

    fn add_load(&self, moment: &RunSnapshot<'_>, shard_index: usize, shard: &mut Shard) {
        let route = self.routes[shard_index] as usize;
        let shape = &moment.plan.shape;
        shard.rate = recent_rate(moment, &moment.recording.routes[route].attempts);
        for process in shape.topology.nodes[shape.routes[route].to as usize].processes() {
            shard.utilisation = shard.utilisation.max(utilisation(moment, process));
            shard.is_up |= moment.status(process) == Status::Up;
        }
    }
}

/// Whether a node is a router when the run starts.
pub(super) fn is_router(plan: &Plan, node: u32) -> bool {
    plan.settings[0].nodes[node as usize].machine_as::<RouterSettings>().is_some()
}

/// The initial shard of each key. It is computed directly if the placement has no random salt; otherwise it is the first shard that served the key.
fn observed_owners(
    plan: &Plan,
    recording: &Recording,
    node: u32,
    settings: &RouterSettings,
) -> Vec<u16> {
    if layout(settings) != Layout::Ring {
        return settings.places(0);
    }
    let mut owners = vec![UNKNOWN_SHARD; settings.keys as usize];
    let mut is_routed = vec![false; recording.operations.len()];
    let shard_of = |store| {
        let mut routes = settings.routes.iter();
        routes.position(|route| plan.shape.routes[*route as usize].to == store)
    };
    let calls = &recording.store_calls;
    for calls in calls.chunk_by(|call, next| {
        (call.request, call.key, call.invoked) == (next.request, next.key, next.invoked)
    }) {
        // Several calls at once are a scatter-gather query, which says nothing about the owner.
        let ([call], Some(is_routed)) = (calls, is_routed.get_mut(calls[0].request as usize))
        else {
            continue;
        };
        *is_routed |= u32::from(call.store) == node;
        if let Some(owner) = owners.get_mut(call.key as usize)
            && *is_routed
            && *owner == UNKNOWN_SHARD
            && let Some(shard) = shard_of(call.store)
        {
            *owner = shard as u16;
        }
    }
    owners
}

fn layout(settings: &RouterSettings) -> Layout {
    match settings.by {
        Partitioning::Modulo => Layout::Modulo,
        Partitioning::Range => Layout::Ranges,
        Partitioning::Ring | Partitioning::Region => Layout::Ring,
    }
}

/// The position of a key on the ring, as `Placement::Ring` hashes it.
pub fn ring_position(key: u32) -> u32 {
    (mix64(1 << 63 | u64::from(key)) >> 32) as u32
}

impl Epoch {
    fn new(settings: &RouterSettings, shards: Vec<Shard>, owners: &[u16], moves: &[Move]) -> Self {
        let mut epoch = Self::default();
        let layout = layout(settings);
        let mut targets = if layout == Layout::Ring { owners.to_vec() } else { settings.places(0) };
        let mut moved_at = vec![Instant::NEVER; owners.len()];
        epoch.move_times = vec![Default::default(); shards.len()];
        for (at, key, from, to) in moves {
            (targets[*key as usize], moved_at[*key as usize]) = (*to, *at);
            epoch.move_times[*from as usize][0].push(*at);
            epoch.move_times[*to as usize][1].push(*at);
        }
        let mut flow_matrix = vec![0; shards.len() * shards.len()];
        let mut sample: Vec<(u32, u32, Instant)> = Vec::new();
        for (key, (from, to)) in (0..).zip(owners.iter().zip(&targets)) {
            if *from != UNKNOWN_SHARD {
                flow_matrix[*from as usize * shards.len() + *to as usize] += u32::from(from != to);
                let position = if layout == Layout::Ring { ring_position(key) } else { key };
                sample.push((position, key, moved_at[key as usize]));
            }
        }
        sort::ascending(&mut sample);
        if layout == Layout::Modulo {
            sample.truncate(MODULO_KEYS);
        }
        epoch.add_keys(layout, &sample, owners, &targets);
        let figure = &mut epoch.figure;
        for (cell, keys) in flow_matrix.into_iter().enumerate().filter(|(_, keys)| *keys > 0) {
            let (from, to) = ((cell / shards.len()) as u16, (cell % shards.len()) as u16);
            figure.flows.push(Flow { from, to, keys });
            figure.moving += keys;
        }
        // The run may end before the last key of a ring has moved.
        let key_gains = shards.iter().map(|shard| shard.after.saturating_sub(shard.before));
        figure.moving = figure.moving.max(key_gains.sum());
        (figure.layout, figure.shards) = (layout, shards);
        (figure.heading, figure.caption) = heading_and_caption(settings, figure);
        epoch
    }

    /// Turns the sampled keys (position, key, time of its move) into adjacent ranges.
    fn add_keys(
        &mut self,
        layout: Layout,
        sample: &[(u32, u32, Instant)],
        owners: &[u16],
        targets: &[u16],
    ) {
        let mut start = 0.0;
        for chunk in sample.chunks(sample.len().div_ceil(MAX_KEYS).max(1)) {
            let (position, key, at) = chunk[chunk.len() - 1];
            let end = (f64::from(position) + 1.0)
                / if layout == Layout::Ring { 4_294_967_296.0 } else { 1.0 };
            let (from, to) = (owners[key as usize], targets[key as usize]);
            self.keys.push((KeyRange { start, end, from, to, has_moved: false }, at));
            start = end;
        }
        if let (Layout::Ring, Some((first_range, _))) = (layout, self.keys.first_mut()) {
            // The arc of the first key begins at the last key, before the top of the ring.
            first_range.start = start - 1.0;
        }
    }
}

fn strategy_name(layout: Layout) -> &'static str {
    match layout {
        Layout::Modulo => "modulo hashing",
        Layout::Ranges => "range partitioning",
        Layout::Ring => "consistent hashing",
    }
}

/// The heading and the caption.
fn heading_and_caption(settings: &RouterSettings, figure: &Ring) -> (String, String) {
    let shard_count = settings.in_use.len();
    let (heading, rule) = match figure.layout {
        Layout::Modulo => (
            format!("Modulo hashing: shard = (key mod {shard_count}) + 1"),
            "With modulo hashing, consecutive keys go to the shards in turn.",
        ),
        Layout::Ranges => {
            ("Range partitioning".to_owned(), "Each shard owns one contiguous range of keys.")
        }
        Layout::Ring => (
            format!(
                "Consistent hashing: {} per shard",
                Unit::counted(settings.points, "virtual node")
            ),
            "Each key belongs to the next virtual node clockwise on the hash ring.",
        ),
    };
    let Some(first_flow) = figure.flows.first() else {
        return (heading, rule.to_owned());
    };
    let [from, to] = [first_flow.from, first_flow.to].map(|shard| &figure.shards[shard as usize]);
    let reason = match figure.layout {
        Layout::Modulo => {
            "every key whose remainder changes, even between existing shards".to_owned()
        }
        Layout::Ranges => "those between an old and a new split point".to_owned(),
        Layout::Ring
            if to.before == 0 && figure.flows.iter().all(|flow| flow.to == first_flow.to) =>
        {
            format!("only those on the arcs that the new shard takes over ({})", to.name)
        }
        Layout::Ring
            if from.after == 0 && figure.flows.iter().all(|flow| flow.from == first_flow.from) =>
        {
            format!("only those on the arcs of the removed shard ({})", from.name)
        }
        Layout::Ring => "those on the arcs that change owner".to_owned(),
    };
    let percent = f64::from(figure.moving) * 100.0 / f64::from(settings.keys);
    (heading, format!("{} % of the keys move: {reason}.", Unit::Count.print(percent.round())))
}

impl Source for RingSource {
    fn at(&self, moment: &Cursor<'_>) -> (Body, String) {
        let started_epochs = self.epochs.partition_point(|epoch| epoch.start <= moment.at);
        let Some(epoch) = self.epochs[..started_epochs].last() else {
            let mut figure = Ring::default();
            figure.caption += "The router has not assigned any keys to shards yet.";
            return (Body::Ring(figure.clone()), figure.caption);
        };
        let mut figure = epoch.figure.clone();
        let count_until_now =
            |times: &Vec<Instant>| times.partition_point(|at| *at <= moment.at) as u32;
        for (shard_index, (shard, [loss_times, gain_times])) in
            figure.shards.iter_mut().zip(&epoch.move_times).enumerate()
        {
            shard.keys = (shard.before + count_until_now(gain_times))
                .saturating_sub(count_until_now(loss_times));
            figure.moved += count_until_now(gain_times);
            self.add_load(moment, shard_index, shard);
        }
        figure.moved = figure.moved.min(figure.moving);
        for (key, at) in &epoch.keys {
            let has_moved = *at <= moment.at;
            match figure.ranges.last_mut() {
                Some(last)
                    if figure.layout != Layout::Modulo
                        && (last.from, last.to, last.has_moved)
                            == (key.from, key.to, has_moved) =>
                {
                    last.end = key.end;
                }
                _ => figure.ranges.push(KeyRange { has_moved, ..*key }),
            }
        }
        let mut text = format!("{}. {}", figure.heading, figure.caption);
        if figure.moving > 0 {
            text = format!(
                "{text} Migrated so far: {} of {}.",
                figure.moved,
                Unit::counted(figure.moving, "key")
            );
        }
        if let Some(busiest) = figure
            .shards
            .iter()
            .max_by(|left, right| left.rate.total_cmp(&right.rate))
            .filter(|shard| shard.rate > 0.0)
        {
            text = format!(
                "{text} The busiest shard is {}, with {:.0} calls/s.",
                busiest.name, busiest.rate
            );
        }
        (Body::Ring(figure), text)
    }

    fn episode(&self, run: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        self.system.episode_of(run, focus)
    }

    fn draw(&self, moment: &Cursor<'_>, body: &Body) -> Drawing {
        let mut drawing = self.system.drawing(moment);
        let Body::Ring(ring) = body else {
            return drawing;
        };
        // The key space needs the whole breadth of the figure, so regions get no frames.
        drawing.zones.fill(Label::default());
        drawing.cells.iter_mut().for_each(|cell| cell.band = 0);
        let shape = &moment.plan.shape;
        let vertex = |node: usize| self.system.graph.vertex_of(shape.topology.nodes[node].first);
        let shard_vertex = |shard: u16| {
            let route = usize::from(self.routes[usize::from(shard)]);
            vertex(shape.routes[route].to.into())
        };
        for (shard, shard_index) in ring.shards.iter().zip(0..) {
            if let Some(card) =
                shard_vertex(shard_index).map(|vertex| &mut drawing.cards[vertex as usize])
            {
                card.tag = Style::Plain.label(Unit::counted(shard.keys, "key"));
                card.shard = Some(shard_index);
            }
        }
        let playback_second = playback_second(moment.plan).as_secs();
        for &(at, key, from, to) in &self.migrations {
            let progress = (moment.at.as_secs() - at.as_secs()) / playback_second + 0.5;
            if let Some((from, to)) = shard_vertex(from)
                .zip(shard_vertex(to))
                .filter(|_| moment.is_playing && (0.0..1.0).contains(&progress))
            {
                drawing.tokens.push(Token {
                    serial: !key,
                    is_on_wire: true,
                    place: drawing.wires.len() as u32,
                    way: [Stop::Exit, Stop::Entrance],
                    progress,
                    label: Style::Network.label("key moves"),
                    ..Token::default()
                });
                drawing.wires.push(Wire { ends: [from, to], ..Wire::default() });
            }
        }
        let keys: u32 = ring.shards.iter().map(|shard| shard.after).sum();
        let moving_percent = (f64::from(ring.moving) * 100.0 / f64::from(keys.max(1))).round();
        if let Some(card) = vertex(self.node).map(|vertex| &mut drawing.cards[vertex as usize]) {
            card.rows = vec![Row { content: Content::Keys, ..Row::default() }];
            card.tag = Style::Plain.label(strategy_name(ring.layout));
            if ring.moving > 0 {
                card.notes = vec![
                    Style::Network.label(format!("{} of {keys} keys change shard", ring.moving)),
                ];
            }
        }
        if ring.moved < ring.moving && drawing.callout.style != Style::Bad {
            drawing.callout_cause = None;
            (drawing.callout, drawing.subject) = (
                Style::Network.label(format!("{moving_percent} % of the keys must move")),
                vertex(self.node),
            );
        }
        drawing
    }
}
