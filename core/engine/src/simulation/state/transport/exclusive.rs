//! Transport for packets that have a connection to themselves. Each retransmission is an event, so it meets the faults of its own moment.

use super::{DeliverySink, LinkContext, Transport, profile_of};
use crate::kernel::{RETRANSMISSION_LIMIT, transmission_offsets};
use crate::packet::Packet;
use crate::plan::Settings;
use crate::simulation::event::{LostPacketId, TimerOwner};

/// A packet that waits for its retransmission timeout.
#[derive(Clone)]
pub(super) struct LostPacket {
    packet: Packet,
    /// The number of its transmissions so far.
    losses: u32,
}

impl Transport {
    /// Transmits a packet that has been lost `losses` times.
    #[inline(always)]
    pub(super) fn send_exclusive(
        &mut self,
        packet: Packet,
        losses: u32,
        path: LinkContext<'_>,
        mut out: DeliverySink<'_>,
    ) {
        match self.transmit(&packet, losses, path, out.now) {
            Some(at) => out.schedule_delivery(packet, at),
            None => self.back_off(packet, losses, path.settings, out),
        }
    }

    /// Handles an expired retransmission timer.
    pub(crate) fn retransmit_exclusive(
        &mut self,
        id: LostPacketId,
        path: LinkContext<'_>,
        out: DeliverySink<'_>,
    ) {
        if let Some(LostPacket { packet, losses }) = self.lost_packets.remove(id) {
            self.send_exclusive(packet, losses, path, out);
        }
    }

    /// Schedules the next transmission of a lost packet. After the last one, its attempt times out at the retransmission limit.
    #[cold]
    fn back_off(
        &mut self,
        packet: Packet,
        earlier_losses: u32,
        settings: &Settings,
        mut out: DeliverySink<'_>,
    ) {
        let initial_rto = profile_of(&self.shape, settings, packet.link).retransmit;
        let mut offsets = transmission_offsets(initial_rto).skip(earlier_losses as usize);
        let elapsed = offsets.next().unwrap_or(RETRANSMISSION_LIMIT);
        let Some(next) = offsets.next() else {
            self.time_out_attempt(&packet, out.now + (RETRANSMISSION_LIMIT - elapsed), &mut out);
            return self.drop_packet(packet, out);
        };
        out.record_lost(&packet);
        let id = self.lost_packets.insert(LostPacket { packet, losses: earlier_losses + 1 });
        let timer = TimerOwner::LostPacket { link: packet.link, id };
        out.schedule(out.now + (next - elapsed), timer.into());
    }
}
