//! The network link model, which decides whether and when a message arrives.

use netsplit_base::collections::SortedMap;
use netsplit_base::random::{DrawKey, Entity, Purpose, RandomKey, Rng, Sampler};
use netsplit_base::sort;
use netsplit_base::time::{Instant, SECOND, Span};

use crate::kernel::LinkCondition;

/// The latency, loss and bandwidth settings of a network link.
#[derive(Clone, Debug)]
pub struct LinkProfile {
    /// The distribution of the one-way latency.
    pub latency: Sampler,
    /// The fraction of transmissions that are lost.
    pub loss: f64,
    /// The probability that a transmission is lost to a second source of packet loss, which is independent of `loss` and of faults.
    pub added_loss: f64,
    /// The fraction of datagrams that are duplicated.
    pub duplicate: f64,
    /// The fraction of datagrams that are delayed, so that later ones can overtake them.
    pub reorder: f64,
    /// The extra delay of a reordered datagram.
    pub reorder_by: Span,
    /// Bytes per second; `None` means no limit.
    pub bandwidth: Option<u64>,
    /// True for a TCP-like stream, which retransmits lost messages; false for UDP-like datagrams.
    pub stream: bool,
    /// The initial retransmission timeout (RTO), which doubles with each retransmission. Applies only if `stream` is true.
    pub retransmit: Span,
}

/// The result of sending a message on a link.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Transit {
    /// The message is delivered. The fields are its arrival time and the arrival time of its duplicate, if any.
    Arrives(Instant, Option<Instant>),
    /// The message is lost and not retransmitted.
    Lost,
    /// The link is partitioned. The message is buffered for retransmission after the partition heals.
    Held,
}

/// The inputs that determine a message's random draws.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct MessageRng {
    /// The random number generator.
    pub luck: Rng,
    /// The hashed name of the message's route (caller-to-callee edge).
    pub entity: Entity,
    /// The key from which the call's random numbers derive.
    pub random_key: RandomKey,
    /// The attempt number of the message's call.
    pub attempt: u16,
    /// True if the message is a response; false if it is a request.
    pub answer: bool,
}

/// The time after which a stream stops retransmitting a message and reports an error (`tcp_retries2` in Linux).
pub(crate) const RETRANSMISSION_LIMIT: Span = Span::from_millis(924_600);

/// The limit of a retransmission timeout's exponential backoff (`TCP_RTO_MAX` in Linux).
const MAX_RTO: Span = Span::from_millis(120_000);

/// The maximum number of transmissions of one message. It matters only if the initial retransmission timeout is tiny.
const MAX_TRANSMISSIONS: u32 = 48;

/// The simulated network: it decides whether and when a message `M` arrives.
///
/// ```text
/// send --> queue for bandwidth --> latency (sampled, plus injected delay) --> receive
///             stream:   a loss costs a retransmission timeout, doubled each time
///             datagram: never retransmitted; may be duplicated or reordered
/// ```
///
/// Each message has a dedicated connection, so it shares only the bandwidth with other messages of its link. During a partition, a stream
/// keeps its messages and retransmits until the link heals or the stream gives up. The timeout doubles as in TCP (RFC 6298, section 5.5).
#[derive(Clone, Debug)]
pub(crate) struct Network<M> {
    links: Vec<LinkState>,
    /// Sending process of each link.
    senders: Vec<u32>,
    /// The messages buffered on partitioned links, oldest first. They are keyed by `(sender, link)`, so healing a link or crashing a process needs no
    /// full scan.
    held: SortedMap<(u32, u32), Vec<HeldMessage<M>>>,
    /// The total number of messages buffered since the run began.
    total_held: u64,
    /// The number of messages currently buffered.
    currently_held: usize,
}

/// The state of one link.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct LinkState {
    /// The time at which the link finishes transmitting its queued bytes.
    free_at: Instant,
}

/// A message that a stream holds during a partition.
#[derive(Clone, Debug)]
struct HeldMessage<M> {
    /// A sequence number that orders all buffered messages.
    sequence: u64,
    sent_at: Instant,
    message: M,
}

impl MessageRng {
    /// The message's random number for `purpose`. Each `try_number` gives an independent number, as for a retransmission.
    pub(crate) fn draw(self, purpose: Purpose, try_number: u32) -> netsplit_base::random::Draw {
        let draw_index = (try_number << 1) as u16 | u16::from(self.answer);
        self.luck.draw(
            self.entity,
            purpose,
            DrawKey::leg(self.random_key, self.attempt, draw_index),
        )
    }
}

impl<M> Network<M> {
    /// Creates a network of idle links. `senders` holds the index of each link's sending process.
    pub(crate) fn new(senders: Vec<u32>) -> Self {
        Self {
            links: vec![LinkState::default(); senders.len()],
            senders,
            held: SortedMap::new(),
            total_held: 0,
            currently_held: 0,
        }
    }

    /// Sends a message on a link. `size` returns the message's size in bytes, and is called only if the link has a bandwidth limit.
    ///
    /// Retransmissions are predicted from `condition`. A simulation, whose faults can change meanwhile, sends only datagrams this way.
    #[inline]
    pub(crate) fn send(
        &mut self,
        now: Instant,
        link: u32,
        profile: &LinkProfile,
        condition: LinkCondition,
        size: impl FnOnce() -> u64,
        luck: MessageRng,
    ) -> Transit {
        if condition.cut {
            return if profile.stream { Transit::Held } else { Transit::Lost };
        }
        let link_state = &mut self.links[link as usize];
        let departure_time = link_state.reserve_departure(now, profile.bandwidth, size);
        let mut arrival_time = departure_time + condition.extra;
        if is_lossy(profile, condition) {
            let Some(delay) = loss_delay(now, profile, condition, luck) else {
                return Transit::Lost;
            };
            arrival_time += delay;
        }
        let arrival_time = arrival_time + profile.latency.sample(luck.draw(Purpose::Latency, 0));
        if profile.stream {
            Transit::Arrives(arrival_time, None)
        } else {
            datagram_transit(arrival_time, profile, luck)
        }
    }

    /// Transmits a message once, without retransmitting it. Returns its arrival time, or `None` if it is lost.
    #[inline]
    pub(crate) fn transmit(
        &mut self,
        now: Instant,
        link: u32,
        (profile, condition): (&LinkProfile, LinkCondition),
        size: impl FnOnce() -> u64,
        (luck, try_number): (MessageRng, u32),
    ) -> Option<Instant> {
        if condition.cut {
            return None;
        }
        let departure_time =
            self.links[link as usize].reserve_departure(now, profile.bandwidth, size);
        if is_lossy(profile, condition) && is_lost(now, profile, condition, luck, try_number) {
            return None;
        }
        Some(
            departure_time
                + condition.extra
                + profile.latency.sample(luck.draw(Purpose::Latency, 0)),
        )
    }

    /// Transmits a message in another message's segment, so that it is not lost on its own. Returns its arrival time.
    pub(crate) fn transmit_coalesced(
        &mut self,
        now: Instant,
        link: u32,
        (profile, condition): (&LinkProfile, LinkCondition),
        size: u64,
        luck: MessageRng,
    ) -> Instant {
        self.reserve_bandwidth(now, link, profile, size)
            + condition.extra
            + profile.latency.sample(luck.draw(Purpose::Latency, 0))
    }

    /// Reserves a link's bandwidth for a message, and returns the time at which the message's last byte is sent.
    pub(crate) fn reserve_bandwidth(
        &mut self,
        now: Instant,
        link: u32,
        profile: &LinkProfile,
        size: u64,
    ) -> Instant {
        self.links[link as usize].reserve_departure(now, profile.bandwidth, || size)
    }

    /// Buffers a stream message on a partitioned link until the partition heals.
    pub(crate) fn hold(&mut self, link: u32, sent: Instant, message: M) {
        let held_message = HeldMessage { sequence: self.total_held, sent_at: sent, message };
        let held_key = (self.senders[link as usize], link);
        self.held.entry(held_key).or_default().push(held_message);
        self.total_held += 1;
        self.currently_held += 1;
    }

    /// Removes and returns the messages that were buffered on partitioned links that have now healed, oldest first.
    ///
    /// `healed` lists `(link index, initial retransmission timeout)` pairs. Each message is returned with the time of its next
    /// retransmission, or with `None` if the sender has stopped retransmitting it.
    pub(crate) fn release(
        &mut self,
        now: Instant,
        healed: impl IntoIterator<Item = (u32, Span)>,
    ) -> Vec<(Option<Instant>, M)> {
        let mut released_messages = Vec::new();
        for (link, initial_rto) in healed {
            let held_key = (self.senders[link as usize], link);
            let link_messages = self.held.remove(&held_key).unwrap_or_default();
            released_messages.extend(link_messages.into_iter().map(|held| (initial_rto, held)));
        }
        self.currently_held -= released_messages.len();
        sort::by_key(&mut released_messages, |(_, held)| held.sequence);
        released_messages
            .into_iter()
            .map(|(initial_rto, held)| {
                (next_retransmission(initial_rto, held.sent_at, now), held.message)
            })
            .collect()
    }

    /// Removes and returns the messages that a crashed process has buffered on partitioned links, oldest first. `sender` is its process index.
    pub(crate) fn forget(&mut self, sender: u32) -> impl Iterator<Item = M> {
        let held_by_sender = self.held.range((sender, 0)..=(sender, u32::MAX));
        let held_keys: Vec<_> = held_by_sender.map(|(held_key, _)| *held_key).collect();
        let dropped_by_link = held_keys.iter().filter_map(|held_key| self.held.remove(held_key));
        let mut dropped_messages: Vec<_> = dropped_by_link.flatten().collect();
        self.currently_held -= dropped_messages.len();
        sort::by_key(&mut dropped_messages, |held| held.sequence);
        dropped_messages.into_iter().map(|held| held.message)
    }

    /// Number of messages held at partitioned links.
    pub(crate) fn held(&self) -> usize {
        self.currently_held
    }
}

impl LinkState {
    /// The time at which a message's last byte leaves the sender.
    fn reserve_departure(
        &mut self,
        now: Instant,
        bandwidth: Option<u64>,
        size: impl FnOnce() -> u64,
    ) -> Instant {
        let Some(bandwidth) = bandwidth else {
            return now;
        };
        let transmission_nanos =
            u128::from(size()) * u128::from(SECOND) / u128::from(bandwidth.max(1));
        self.free_at = self.free_at.max(now) + Span(transmission_nanos as u64);
        self.free_at
    }
}

/// True if the link loses packets at random.
#[inline]
pub(crate) fn is_lossy(profile: &LinkProfile, condition: LinkCondition) -> bool {
    profile.loss > 0.0 || condition.loss > 0.0 || profile.added_loss > 0.0
}

/// True if one transmission of a message is lost.
#[cold]
fn is_lost(
    at: Instant,
    profile: &LinkProfile,
    condition: LinkCondition,
    rng: MessageRng,
    transmission: u32,
) -> bool {
    let loss =
        if at < condition.lossy_until { profile.loss.max(condition.loss) } else { profile.loss };
    let combined_loss = loss + profile.added_loss - loss * profile.added_loss;
    rng.draw(Purpose::Loss, transmission).chance(combined_loss)
}

/// The delay that retransmissions add to a message; `None` if every transmission is lost.
#[cold]
fn loss_delay(
    sent_at: Instant,
    profile: &LinkProfile,
    condition: LinkCondition,
    rng: MessageRng,
) -> Option<Span> {
    let max_transmissions = if profile.stream { MAX_TRANSMISSIONS } else { 1 };
    let mut schedule = (0..max_transmissions).zip(transmission_offsets(profile.retransmit));
    let (_, delay) = schedule.find(|(transmission, delay)| {
        !is_lost(sent_at + *delay, profile, condition, rng, *transmission)
    })?;
    Some(delay)
}

/// The retransmission timeout (RTO) after `timeouts` consecutive expiries, with exponential backoff.
pub(super) fn backoff_rto(initial_rto: Span, timeouts: u32) -> Span {
    Span(initial_rto.0.saturating_mul(1 << timeouts)).min(MAX_RTO.max(initial_rto))
}

/// The send times of all transmissions of one message, as offsets from the first transmission, until the sender gives up.
pub(crate) fn transmission_offsets(initial_rto: Span) -> impl Iterator<Item = Span> {
    (0..MAX_TRANSMISSIONS).scan(Span::ZERO, move |next_offset, timeouts| {
        let delay = *next_offset;
        *next_offset = delay + backoff_rto(initial_rto, timeouts);
        (delay < RETRANSMISSION_LIMIT).then_some(delay)
    })
}

/// The next retransmission of a message first sent at `sent`; `None` if the stream has given up.
fn next_retransmission(initial_rto: Span, sent: Instant, now: Instant) -> Option<Instant> {
    let mut retransmissions = transmission_offsets(initial_rto).skip(1).map(|delay| sent + delay);
    retransmissions.find(|time| *time >= now)
}

fn datagram_transit(arrival_time: Instant, profile: &LinkProfile, rng: MessageRng) -> Transit {
    let is_reordered =
        profile.reorder > 0.0 && rng.draw(Purpose::Reorder, 0).chance(profile.reorder);
    let arrival_time = if is_reordered { arrival_time + profile.reorder_by } else { arrival_time };
    let is_duplicated =
        profile.duplicate > 0.0 && rng.draw(Purpose::Duplicate, 0).chance(profile.duplicate);
    let duplicate_arrival =
        is_duplicated.then(|| arrival_time + profile.latency.sample(rng.draw(Purpose::Latency, 1)));
    Transit::Arrives(arrival_time, duplicate_arrival)
}

#[cfg(test)]
mod tests {
    use netsplit_base::random::{Distribution, Seed};

    use super::*;

    fn profile(text: &str) -> LinkProfile {
        LinkProfile {
            latency: text.parse::<Distribution>().unwrap().sampler(),
            loss: 0.0,
            added_loss: 0.0,
            duplicate: 0.0,
            reorder: 0.0,
            reorder_by: Span::from_millis(10),
            bandwidth: None,
            stream: true,
            retransmit: Span::from_millis(200),
        }
    }

    fn message_rng(ordinal: u32) -> MessageRng {
        let entity = Entity::named("a->b");
        let stream_key = RandomKey::of_request(entity, 0, ordinal);
        MessageRng {
            luck: Rng::new(Seed(1)),
            entity,
            random_key: stream_key,
            attempt: 1,
            answer: false,
        }
    }

    fn send_messages(profile: &LinkProfile, count: u32) -> Vec<Transit> {
        let mut network = Network::<()>::new(vec![0]);
        let no_faults = LinkCondition::default();
        (0..count)
            .map(|key| {
                network.send(
                    Instant(u64::from(key)),
                    0,
                    profile,
                    no_faults,
                    || 1000,
                    message_rng(key),
                )
            })
            .collect()
    }

    fn first_arrival(transit: &Transit) -> Option<Instant> {
        match transit {
            Transit::Arrives(at, _) => Some(*at),
            Transit::Lost | Transit::Held => None,
        }
    }

    #[test]
    fn a_loss_delays_only_its_own_message() {
        let lossy_link = LinkProfile { loss: 0.2, ..profile("1ms") };
        let arrival_times: Vec<_> =
            send_messages(&lossy_link, 20_000).iter().filter_map(first_arrival).collect();
        assert_eq!(arrival_times.len(), 20_000);
        for (seconds, expected) in [(0.002, 0.2), (0.2, 0.2), (0.6, 0.04), (1.4, 0.008)] {
            let late_count = arrival_times.iter().filter(|at| at.as_secs() > seconds).count();
            let ratio = late_count as f64 / 20_000.0;
            assert!((ratio / expected - 1.0).abs() < 0.2, "{seconds}: {ratio}");
        }
    }

    #[test]
    fn datagrams_are_lost_duplicated_and_reordered_at_the_configured_rates() {
        let datagram_link = LinkProfile {
            loss: 0.2,
            duplicate: 0.1,
            reorder: 0.5,
            stream: false,
            ..profile("1ms")
        };
        let transits = send_messages(&datagram_link, 20_000);
        let fraction = |count: usize| count as f64 / 20_000.0;
        let lost_count = transits.iter().filter(|transit| **transit == Transit::Lost).count();
        assert!((fraction(lost_count) - 0.2).abs() < 0.01);
        let duplicate_count = transits
            .iter()
            .filter(|transit| matches!(transit, Transit::Arrives(_, Some(_))))
            .count();
        assert!((fraction(duplicate_count) - 0.08).abs() < 0.01);
        assert!(!transits.iter().filter_map(first_arrival).is_sorted());
    }

    #[test]
    fn a_bandwidth_limit_queues_messages() {
        let slow_link = LinkProfile { bandwidth: Some(1_000_000), ..profile("5ms") };
        let arrival_times: Vec<_> =
            send_messages(&slow_link, 3).iter().filter_map(first_arrival).collect();
        assert_eq!(arrival_times, [6, 7, 8].map(|millis| Instant(millis * 1_000_000)));
    }

    #[test]
    fn a_partition_buffers_streams_and_drops_datagrams() {
        let mut network = Network::<&str>::new(vec![0]);
        let partition = LinkCondition { cut: true, ..LinkCondition::default() };
        let stream = profile("1ms");
        assert_eq!(
            network.send(Instant(0), 0, &stream, partition, || 0, message_rng(0)),
            Transit::Held
        );
        let datagram = LinkProfile { stream: false, ..stream };
        assert_eq!(
            network.send(Instant(0), 0, &datagram, partition, || 0, message_rng(0)),
            Transit::Lost
        );
        network.hold(0, Instant(0), "kept");
        let initial_rto = Span::from_millis(200);
        assert_eq!(network.release(Instant(1), []), []);
        let released = network.release(Instant::from_secs(0.7), [(0, initial_rto)]);
        assert_eq!(released, [(Some(Instant::from_secs(1.4)), "kept")]);
        assert_eq!(network.held(), 0);
    }

    /// A network with two buffered messages on each of four links, added in descending link order. Process 7 sends on links 0 and 2, and process 8 on
    /// links 1 and 3.
    fn with_held_messages() -> Network<u32> {
        let mut network = Network::new(vec![7, 8, 7, 8]);
        for message in 0..8 {
            network.hold(3 - message % 4, Instant(0), message);
        }
        network
    }

    #[test]
    fn healed_links_release_messages_oldest_first() {
        let mut network = with_held_messages();
        let initial_rto = Span::from_millis(200);
        let released =
            network.release(Instant(1), [(0, initial_rto), (1, initial_rto), (3, initial_rto)]);
        let order: Vec<_> = released.iter().map(|(_, message)| *message).collect();
        assert_eq!(order, [0, 2, 3, 4, 6, 7]);
        assert_eq!(network.held(), 2, "link 2 is still cut");
    }

    #[test]
    fn a_crash_drops_only_the_buffered_messages_of_its_process() {
        let mut network = with_held_messages();
        let dropped_messages: Vec<_> = network.forget(7).collect();
        assert_eq!(dropped_messages, [1, 3, 5, 7]);
        assert_eq!(network.forget(7).count(), 0);
        assert_eq!(network.held(), 4);
    }

    #[test]
    fn a_stream_stops_at_its_retransmission_limit() {
        let at_millis = |millis| Instant::ZERO + Span::from_millis(millis);
        let next_send =
            |millis| next_retransmission(Span::from_millis(200), Instant::ZERO, at_millis(millis));
        assert_eq!(next_send(110_000), Some(at_millis(204_600)));
        assert_eq!(next_send(700_000), Some(at_millis(804_600)));
        assert_eq!(next_send(805_000), None);
        let dead_link = LinkProfile { loss: 1.0, ..profile("1ms") };
        assert_eq!(send_messages(&dead_link, 1), [Transit::Lost]);
    }

    #[test]
    fn a_retransmission_arrives_once_packet_loss_has_ended() {
        let mut network = Network::<()>::new(vec![0]);
        let total_loss = LinkCondition {
            loss: 1.0,
            lossy_until: Instant::from_secs(0.01),
            ..LinkCondition::default()
        };
        let profile = profile("1ms");
        let transit = network.send(Instant::ZERO, 0, &profile, total_loss, || 0, message_rng(1));
        let expected_arrival = Instant::from_secs(0.201);
        assert_eq!(transit, Transit::Arrives(expected_arrival, None));
    }
}
