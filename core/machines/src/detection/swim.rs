//! The SWIM membership protocol.

use netsplit_base::collections::SortedMap;
use netsplit_base::random::{Draw, mix64};
use netsplit_base::time::{Instant, Span};

use super::{
    Detector, Input, MemberStatus, NEXT_INTERVAL, Output, Suspicions, TimerId, Timing,
    other_members, schedule_first_interval, schedule_next_interval, wake_after,
};

/// Settings of the [`Swim`] failure detector.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct SwimSettings {
    /// Timeout of a direct ping, after which indirect pings are requested.
    pub timeout: Span,
    /// Number of members asked to ping indirectly.
    pub helpers: u32,
    /// True to probe in shuffled round-robin order, which reaches each of `n` members within `2n - 1` periods. False picks targets at random.
    pub in_turn: bool,
}

/// A membership update, piggybacked on SWIM messages.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct MembershipUpdate {
    /// Index of the member whose status is reported.
    pub of: u32,
    /// The member's status.
    pub opinion: MemberStatus,
    /// The member's incarnation number, which it increments to refute a suspicion. An update with a higher number wins.
    pub incarnation: u32,
}

/// The updates piggybacked on a message.
type GossipUpdates = Vec<MembershipUpdate>;

/// A SWIM protocol message. Each one carries piggybacked membership updates.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum SwimMessage {
    /// A probe, with a sequence number that the `Ack` echoes.
    Ping(u32, GossipUpdates),
    /// Acknowledges a direct or indirect ping.
    Ack(u32, GossipUpdates),
    /// Requests an indirect ping (`ping-req` in the paper).
    #[doc(alias = "ping-req")]
    Ask {
        /// The member to ping.
        member: u32,
        /// The sequence number to echo in the `Ack`.
        number: u32,
        /// Piggybacked membership updates.
        news: GossipUpdates,
    },
}

/// The SWIM failure detector: each member probes one other per period, and gossips membership updates on its messages.
///
/// ```text
/// every period     a --ping--> b            one member, chosen at random or in turn
///                  a <--ack--- b
///
/// no ack in time   a --ask b--> c --ping--> b        k others ask on its behalf:
///                  a <---ack--- c <--ack--- b        perhaps only the way from a to b is bad
///
/// period is over   b is suspected. It must refute that with a higher incarnation before the suspicion times out.
/// ```
///
/// Use it in large groups: neither the message load per member nor the time to first detection grows with the group. Updates spread by
/// gossip, so they take longer to reach every member.
///
/// An update with a higher incarnation number wins; at equal incarnations, the worse status wins. Only a member can increment its own
/// incarnation, which also lets a failed member rejoin (as in memberlist; the paper requires a new identity).
///
/// Sources: Das, Gupta and Motivala 2002, "SWIM: scalable weakly-consistent infection-style process group membership protocol", sections 3 and 4;
/// Dadgar, Phillips and Currey 2018, "Lifeguard", section III: a member is told first that it is suspected.
#[doc(alias = "gossip")]
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Swim {
    timing: Timing,
    settings: SwimSettings,
    me: u32,
    member_count: u32,
    suspicions: Suspicions,
    /// The latest known incarnation number of each member.
    incarnations: Vec<u32>,
    /// The target and sequence number of this period's probe, until it is acknowledged.
    pending_probe: Option<(u32, u32)>,
    /// The remaining round-robin targets, in reverse order.
    probe_order: Vec<u32>,
    /// The last sequence number used.
    last_sequence: u32,
    /// Indirect pings by local sequence number: the requester and its sequence number.
    relayed_pings: SortedMap<u32, (u32, u32)>,
    /// The sequence number at the start of this period. Older relays are discarded when the period ends.
    last_period: u32,
    /// Updates still being gossiped, with their transmission counts.
    gossip_queue: Vec<(MembershipUpdate, u32)>,
}

/// The timer for the direct ping timeout.
const PING_TIMER_ID: u32 = 0;

/// Maximum updates per message, so that it fits in a packet.
const MAX_UPDATES: usize = 8;

/// The retransmit multiplier: transmissions of an update per decimal digit of the group size, as in memberlist.
const RETRANSMIT_MULTIPLIER: u32 = 4;

impl Swim {
    /// Creates the failure detector for member index `me` in a group of `size` members.
    pub fn new(pace: Timing, settings: SwimSettings, me: u32, size: u32) -> Self {
        Self {
            timing: pace,
            settings,
            me,
            member_count: size,
            suspicions: Suspicions::new(pace.grace, PING_TIMER_ID + 1, size),
            incarnations: vec![0; size as usize],
            pending_probe: None,
            probe_order: Vec::new(),
            last_sequence: 0,
            relayed_pings: SortedMap::new(),
            last_period: 0,
            gossip_queue: Vec::new(),
        }
    }

    /// Replaces the settings.
    pub fn configure(&mut self, pace: Timing, settings: SwimSettings) {
        self.timing = pace;
        self.settings = settings;
        self.suspicions.configure(pace.grace);
    }

    /// Ends the protocol period and starts the next.
    fn start_next_period(&mut self, draw: Draw, out: &mut Vec<Output<SwimMessage>>) {
        if let Some((member, _)) = self.pending_probe.take() {
            self.suspect(member, out);
        }
        self.relayed_pings = self.relayed_pings.split_off(&self.last_period);
        self.last_period = self.last_sequence;
        let (target_seed, failed_member_seed) = draw.two_below(u32::MAX, u32::MAX);
        self.ping_failed_member(failed_member_seed, out);
        if let Some(member) = self.next_target(target_seed) {
            self.last_sequence += 1;
            self.pending_probe = Some((member, self.last_sequence));
            self.send_ping(member, self.last_sequence, out);
            let wake = TimerId { reason: PING_TIMER_ID, setting: self.last_sequence };
            wake_after(self.settings.timeout, wake, out);
        }
        schedule_next_interval(self.timing, out);
    }

    /// Pings a random member if it is marked as failed. Without this, the two sides of a healed partition would never merge.
    fn ping_failed_member(&mut self, seed: u32, out: &mut Vec<Output<SwimMessage>>) {
        let peers = other_members(self.member_count, self.me).collect();
        let random_peer = pick_random(peers, 1, seed).pop();
        if let Some(failed_member) =
            random_peer.filter(|peer| self.suspicions.of(*peer) == MemberStatus::Failed)
        {
            self.last_sequence += 1;
            self.send_ping(failed_member, self.last_sequence, out);
        }
    }

    /// The next probe target; `None` if all other members have failed.
    fn next_target(&mut self, seed: u32) -> Option<u32> {
        if !self.settings.in_turn {
            return pick_random(self.live_members(), 1, seed).pop();
        }
        // Skip members that have failed since the shuffle.
        while let Some(target) = self.probe_order.pop() {
            if self.suspicions.of(target) != MemberStatus::Failed {
                return Some(target);
            }
        }
        let members = self.live_members();
        let count = members.len();
        self.probe_order = pick_random(members, count, seed);
        self.probe_order.pop()
    }

    /// The other members that have not failed.
    fn live_members(&self) -> Vec<u32> {
        let others = other_members(self.member_count, self.me);
        others.filter(|member| self.suspicions.of(*member) != MemberStatus::Failed).collect()
    }

    fn send_ping(&mut self, to: u32, sequence: u32, out: &mut Vec<Output<SwimMessage>>) {
        let message = SwimMessage::Ping(sequence, self.take_gossip_updates(to));
        out.push(Output::Send { to, message });
    }

    fn send_ack(&mut self, to: u32, sequence: u32, out: &mut Vec<Output<SwimMessage>>) {
        let message = SwimMessage::Ack(sequence, self.take_gossip_updates(to));
        out.push(Output::Send { to, message });
    }

    /// Requests indirect pings after the direct ping timed out.
    fn ping_indirectly(&mut self, draw: Draw, out: &mut Vec<Output<SwimMessage>>) {
        let Some((member, number)) = self.pending_probe else {
            return;
        };
        let mut candidates = self.live_members();
        candidates.retain(|other| *other != member);
        let seed = draw.below(u32::MAX);
        for to in pick_random(candidates, self.settings.helpers as usize, seed) {
            let message = SwimMessage::Ask { member, number, news: self.take_gossip_updates(to) };
            out.push(Output::Send { to, message });
        }
    }

    /// Completes the local probe, or forwards the acknowledgement of an indirect ping.
    fn handle_ack(&mut self, sequence: u32, out: &mut Vec<Output<SwimMessage>>) {
        if self.pending_probe.is_some_and(|(_, probe_sequence)| probe_sequence == sequence) {
            self.pending_probe = None;
        } else if let Some((requester, requester_sequence)) = self.relayed_pings.remove(&sequence) {
            self.send_ack(requester, requester_sequence, out);
        }
    }

    /// Suspects a member that acknowledged neither direct nor indirect pings.
    fn suspect(&mut self, member: u32, out: &mut Vec<Output<SwimMessage>>) {
        if self.suspicions.of(member) == MemberStatus::Up {
            self.suspicions.suspect(member, out);
            self.queue_gossip(member);
        }
    }

    /// Queues a member's status for gossip, replacing older updates about it.
    fn queue_gossip(&mut self, member: u32) {
        self.gossip_queue.retain(|(fact, _)| fact.of != member);
        self.gossip_queue.push((self.status_update(member), 0));
    }

    fn status_update(&self, of: u32) -> MembershipUpdate {
        MembershipUpdate {
            of,
            opinion: self.suspicions.of(of),
            incarnation: self.incarnations[of as usize],
        }
    }

    /// The updates to piggyback: first any suspicion or failure of the receiver, then the least transmitted ones.
    fn take_gossip_updates(&mut self, to: u32) -> GossipUpdates {
        let receiver_update =
            Some(self.status_update(to)).filter(|fact| fact.opinion != MemberStatus::Up);
        let mut updates: GossipUpdates = receiver_update.into_iter().collect();
        netsplit_base::sort::by_key(&mut self.gossip_queue, |(_, transmissions)| *transmissions);
        let free_slots = MAX_UPDATES - updates.len();
        for (fact, transmissions) in self.gossip_queue.iter_mut().take(free_slots) {
            *transmissions += 1;
            if fact.of != to {
                updates.push(*fact);
            }
        }
        let max_transmissions = RETRANSMIT_MULTIPLIER * (self.member_count.ilog10() + 1);
        self.gossip_queue.retain(|(_, transmissions)| *transmissions < max_transmissions);
        updates
    }

    fn apply_updates(&mut self, news: &GossipUpdates, out: &mut Vec<Output<SwimMessage>>) {
        for fact in news {
            if fact.of == self.me {
                self.refute(*fact);
            } else if self.is_newer(*fact) {
                self.incarnations[fact.of as usize] = fact.incarnation;
                match fact.opinion {
                    // Reset the status first, so that a newer incarnation gets a fresh grace period.
                    MemberStatus::Suspected => {
                        self.suspicions.change(fact.of, MemberStatus::Up, out);
                        self.suspicions.suspect(fact.of, out);
                    }
                    MemberStatus::Up | MemberStatus::Failed => {
                        self.suspicions.change(fact.of, fact.opinion, out);
                    }
                }
                self.queue_gossip(fact.of);
            }
        }
    }

    fn is_newer(&self, fact: MembershipUpdate) -> bool {
        let MembershipUpdate { opinion, incarnation, .. } = self.status_update(fact.of);
        (fact.incarnation, fact.opinion) > (incarnation, opinion)
    }

    /// Refutes a suspicion or failure of this member by incrementing its incarnation.
    fn refute(&mut self, fact: MembershipUpdate) {
        let local_incarnation = self.incarnations[self.me as usize];
        if fact.opinion != MemberStatus::Up && fact.incarnation >= local_incarnation {
            self.incarnations[self.me as usize] = fact.incarnation + 1;
            self.queue_gossip(self.me);
        }
    }

    fn receive(&mut self, from: u32, message: SwimMessage, out: &mut Vec<Output<SwimMessage>>) {
        match message {
            SwimMessage::Ping(number, news) => {
                self.apply_updates(&news, out);
                self.send_ack(from, number, out);
            }
            SwimMessage::Ack(number, news) => {
                self.apply_updates(&news, out);
                self.handle_ack(number, out);
            }
            SwimMessage::Ask { member, number, news } => {
                self.apply_updates(&news, out);
                self.last_sequence += 1;
                self.relayed_pings.insert(self.last_sequence, (from, number));
                self.send_ping(member, self.last_sequence, out);
            }
        }
    }
}

/// Picks `count` random members by a partial Fisher-Yates shuffle.
fn pick_random(mut members: Vec<u32>, count: usize, seed: u32) -> Vec<u32> {
    let count = count.min(members.len());
    for index in 0..count {
        let remaining = (members.len() - index) as u64;
        let offset = ((mix64((u64::from(seed) << 32) | index as u64) >> 32) * remaining) >> 32;
        members.swap(index, index + offset as usize);
    }
    members.truncate(count);
    members
}

impl Detector for Swim {
    type Message = SwimMessage;

    fn step(
        &mut self,
        _: Instant,
        input: Input<SwimMessage>,
        draw: Draw,
        out: &mut Vec<Output<SwimMessage>>,
    ) {
        match input {
            Input::Started => {
                let last_sequence = self.last_sequence;
                *self = Self::new(self.timing, self.settings, self.me, self.member_count);
                // Keep the sequence number, so that acknowledgements from before the restart are ignored.
                (self.last_sequence, self.last_period) = (last_sequence, last_sequence);
                schedule_first_interval(self.timing, out);
            }
            Input::Received { from, message } => self.receive(from, message, out),
            Input::Woken(NEXT_INTERVAL) => self.start_next_period(draw, out),
            Input::Woken(wake) => match self.suspicions.member(wake) {
                None if self
                    .pending_probe
                    .is_some_and(|(_, sequence)| sequence == wake.setting) =>
                {
                    self.ping_indirectly(draw, out);
                }
                Some(member) if self.suspicions.is_over(member, wake) => {
                    self.suspicions.change(member, MemberStatus::Failed, out);
                    self.queue_gossip(member);
                }
                None | Some(_) => {}
            },
        }
    }

    fn opinion(&self, of: u32) -> MemberStatus {
        self.suspicions.of(of)
    }
}
