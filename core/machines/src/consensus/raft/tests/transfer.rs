//! Leadership transfer.

use super::super::Parameters;
use super::cluster::Cluster;
use super::{Replica, variants, write_request};

/// The clock does not advance during the transfer, so it must succeed without an election timeout.
#[test]
fn a_lagging_successor_catches_up_and_leads_the_next_term() {
    let parameters =
        Parameters { max_batch: 1, in_flight: 1, pre_vote: true, ..Parameters::default() };
    for parameters in variants(parameters) {
        let mut cluster = Cluster::new(5, parameters, 1);
        let old_leader = cluster.run_until_elected();
        cluster.deliver_matching(|_| true);
        let term = cluster.leader().unwrap().term();
        (0..10).for_each(|command| cluster.feed_input(old_leader, write_request(command)));
        cluster.run_on_replica(old_leader, Replica::transfer_leadership);
        assert_eq!(cluster.leader().map(Replica::me), Some(old_leader));
        cluster.feed_input(old_leader, write_request(10));
        cluster.deliver_matching(|_| true);
        let new_leader = cluster.leader().unwrap();
        assert_ne!(new_leader.me(), old_leader);
        assert_eq!(new_leader.term(), term + 1);
        assert_eq!(new_leader.state().0, (0..=10).collect::<Vec<_>>());
    }
}

#[test]
fn a_sole_voter_keeps_leading() {
    let mut cluster = Cluster::new(1, Parameters::default(), 1);
    let leader = cluster.run_until_elected();
    cluster.run_on_replica(leader, Replica::transfer_leadership);
    assert_eq!(cluster.leader().map(Replica::me), Some(leader));
}
