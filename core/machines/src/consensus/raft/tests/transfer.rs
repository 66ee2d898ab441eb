//! Leadership transfer.

use super::super::Parameters;
use super::cluster::Cluster;
use super::{Replica, VARIANTS, write};

/// No time passes, so no election timer helps.
#[test]
fn a_lagging_successor_catches_up_and_leads_the_next_term() {
    let parameters = Parameters {
        max_batch: 1,
        in_flight: 1,
        pre_vote: true,
        ..Parameters::default()
    };
    for variant in VARIANTS {
        let mut cluster = Cluster::new(5, parameters, 1).with(*variant);
        let old = cluster.elect();
        cluster.deliver_matching(|_| true);
        let term = cluster.leader().unwrap().term();
        (0..10).for_each(|command| cluster.feed_input(old, write(command)));
        cluster.act(old, Replica::transfer_leadership);
        assert_eq!(cluster.leader().map(Replica::me), Some(old));
        cluster.feed_input(old, write(10));
        cluster.deliver_matching(|_| true);
        let new = cluster.leader().unwrap();
        assert_ne!(new.me(), old);
        assert_eq!(new.term(), term + 1);
        assert_eq!(new.state().0, (0..=10).collect::<Vec<_>>());
    }
}

#[test]
fn a_sole_voter_keeps_leading() {
    let mut cluster = Cluster::new(1, Parameters::default(), 1);
    let leader = cluster.elect();
    cluster.act(leader, Replica::transfer_leadership);
    assert_eq!(cluster.leader().map(Replica::me), Some(leader));
}
