//! The driver of a cluster member: its failure detector and its view of the leader.

use netsplit_base::random::{DrawKey, Purpose};
use netsplit_engine::driver::{Driver, MachineSettings, Runtime, TaskId, TimerKey};
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::vocabulary::{MessageKind, Observed, Outcome, ReportName};
use netsplit_machines::detection::{
    Detector, Heartbeat, Input, MemberStatus, Output, ProbeMessage, SwimMessage, TimerId,
};

use super::plan::Settings;

/// A failure detector that can be reconfigured during a run.
pub(super) trait ConfigurableDetector:
    Detector<Message: TracedMessage + Send + Sync> + Clone + Send + Sync + 'static
{
    fn configure(&mut self, settings: &Settings);
}

/// A message with a kind for the trace.
pub(super) trait TracedMessage {
    fn kind(&self) -> MessageKind;
}

impl TracedMessage for Heartbeat {
    fn kind(&self) -> MessageKind {
        MessageKind::Heartbeat
    }
}

impl TracedMessage for ProbeMessage {
    fn kind(&self) -> MessageKind {
        match self {
            Self::Ping(_) => MessageKind::Ping,
            Self::Ack(_) => MessageKind::Pong,
        }
    }
}

impl TracedMessage for SwimMessage {
    fn kind(&self) -> MessageKind {
        match self {
            Self::Ping(..) => MessageKind::Ping,
            Self::Ack(..) => MessageKind::Pong,
            Self::Ask { .. } => MessageKind::PingRequest,
        }
    }
}

/// A process with its detector.
#[derive(Clone)]
pub(super) struct ClusterDriver<D> {
    detector: D,
    /// The member number within the cluster.
    member_number: u32,
    cluster_size: u32,
    /// The process index of the cluster's first member.
    first_process: u32,
    /// The incarnation: the number of crashes so far.
    life: u32,
    /// The numbers of steps taken and messages sent so far, across restarts.
    step_count: u64,
    messages_sent: u32,
}

/// Number of low bits of a timer number that hold its purpose. The higher bits hold the incarnation.
const PURPOSE_BITS: u32 = 16;

impl<D: ConfigurableDetector> ClusterDriver<D> {
    pub(super) fn new(detector: D, first: u32, number: u32, size: u32) -> Self {
        Self {
            detector,
            member_number: number,
            cluster_size: size,
            first_process: first,
            life: 0,
            step_count: 0,
            messages_sent: 0,
        }
    }

    fn step(&mut self, input: Input<D::Message>, run: &mut dyn Runtime) {
        self.step_count += 1;
        let draw = run.draw(Purpose::Probe, DrawKey::ordinal(self.step_count));
        let mut outputs = Vec::new();
        self.detector.step(run.monotonic_now(), input, draw, &mut outputs);
        for output in outputs {
            match output {
                Output::Send { to, message } => {
                    self.messages_sent += 1;
                    let kind = message.kind();
                    let payload = run.letters().post(message);
                    run.send(to, self.messages_sent, kind, payload);
                }
                Output::Wake { wake, min, max } => {
                    let key = TimerKey {
                        timer: self.life << PURPOSE_BITS | wake.reason,
                        setting: wake.setting,
                    };
                    run.set_timer(key, min, max);
                }
                Output::Thinks { of, opinion } => {
                    self.observe_opinion(of, opinion, run);
                    self.report_membership(run);
                }
            }
        }
    }

    /// The lowest-numbered member that this process does not consider failed.
    fn leader(&self) -> u32 {
        let mut lower_members = 0..self.member_number;
        let first_live_member =
            lower_members.find(|member| self.detector.opinion(*member) != MemberStatus::Failed);
        first_live_member.unwrap_or(self.member_number)
    }

    fn report_membership(&self, run: &mut dyn Runtime) {
        let live_members = (0..self.cluster_size)
            .filter(|member| self.detector.opinion(*member) != MemberStatus::Failed);
        run.report(&[
            (ReportName::Members, live_members.count() as u64),
            (ReportName::Leader, u64::from(self.leader()) + 1),
        ]);
    }

    fn observe_opinion(&self, member: u32, opinion: MemberStatus, run: &mut dyn Runtime) {
        let process = self.first_process + member;
        run.observe(Observed::Thinks { of: process, opinion });
    }
}

impl<D: ConfigurableDetector> Driver for ClusterDriver<D> {
    fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime) {
        self.life = incarnation;
        if incarnation > 0 {
            self.observe_opinion(self.member_number, MemberStatus::Up, run);
        }
        self.step(Input::Started, run);
        self.report_membership(run);
    }

    fn act(&mut self, task: TaskId, _: &Request, run: &mut dyn Runtime) {
        match self.leader() {
            leader if leader == self.member_number => run.reply(task, Outcome::Success, 0),
            leader => run.reply(task, Outcome::NotLeader, leader + 1),
        }
    }

    fn receive(&mut self, from: u32, _: &Packet, payload: PayloadHandle, run: &mut dyn Runtime) {
        if let Some(message) = run.letters().open(payload) {
            self.step(Input::Received { from, message }, run);
        }
    }

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        // Ignore timers from before a crash.
        if key.timer >> PURPOSE_BITS == self.life {
            let wake =
                TimerId { reason: key.timer & ((1 << PURPOSE_BITS) - 1), setting: key.setting };
            self.step(Input::Woken(wake), run);
        }
    }

    fn synced(&mut self, _: &mut dyn Runtime) {}

    /// Starts a new incarnation, which invalidates the running timers.
    fn crash(&mut self, run: &mut dyn Runtime) {
        self.life += 1;
        self.observe_opinion(self.member_number, MemberStatus::Failed, run);
    }

    fn lose_disk(&mut self) {}

    fn records(&self) -> u64 {
        0
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast() {
            ConfigurableDetector::configure(&mut self.detector, settings);
        }
    }
}
