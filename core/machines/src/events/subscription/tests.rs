//! Scripted and randomised tests of event delivery.

use netsplit_base::luck::{DrawKey, Entity, Luck, Purpose, Seed};

use super::*;

const SETTINGS: SubscriptionSettings = SubscriptionSettings {
    order: Order::ByKey,
    parallel: 2,
    commits_first: false,
    deliveries: None,
    pause: Span(7),
};

fn step(subscription: &mut Subscription, input: Input) -> Vec<Output> {
    let mut out = Vec::new();
    subscription.step(input, &mut out);
    out
}

fn deliver(event: u32, delivery: u32) -> Output {
    Output::Deliver { event, delivery }
}

fn ended(event: u32, acknowledged: bool) -> Input {
    delivery_ended(event, 1, acknowledged)
}

fn delivery_ended(event: u32, delivery: u32, acknowledged: bool) -> Input {
    let end = if acknowledged {
        End::Acknowledged
    } else {
        End::Failed
    };
    Input::Ended {
        event,
        delivery,
        end,
    }
}

/// Publishes two events with one key and a third with another. Returns the outputs of each publish.
fn published(settings: SubscriptionSettings) -> (Subscription, [Vec<Output>; 3]) {
    let mut subscription = Subscription::new(settings);
    let publish = |(event, key)| step(&mut subscription, Input::Published { event, key });
    let done = [(1, 0), (2, 0), (3, 1)].map(publish);
    (subscription, done)
}

#[test]
fn a_log_keeps_the_order_of_a_key_and_a_queue_does_not() {
    let (mut log, done) = published(SETTINGS);
    assert_eq!(done, [vec![deliver(1, 1)], vec![], vec![deliver(3, 1)]]);
    let next = step(&mut log, ended(1, true));
    assert_eq!(next, [Output::Commit(1), Output::Done(1), deliver(2, 1)]);
    let (_, done) = published(SubscriptionSettings {
        order: Order::Free,
        ..SETTINGS
    });
    assert_eq!(done, [vec![deliver(1, 1)], vec![deliver(2, 1)], vec![]]);
}

#[test]
fn an_unacknowledged_event_is_redelivered_and_blocks_only_a_log() {
    let pause = Output::Pause {
        event: 1,
        pause: Span(7),
    };
    let (mut log, _) = published(SETTINGS);
    assert_eq!(step(&mut log, ended(1, false)), [pause]);
    assert_eq!(step(&mut log, Input::Waited(1)), [deliver(1, 2)]);
    let (mut queue, _) = published(SubscriptionSettings {
        order: Order::Free,
        ..SETTINGS
    });
    assert_eq!(step(&mut queue, ended(1, false)), [pause]);
    let next = step(&mut queue, ended(2, true));
    assert_eq!(next, [Output::Commit(2), Output::Done(2), deliver(3, 1)]);
    assert_eq!(step(&mut queue, Input::Waited(1)), [deliver(1, 2)]);
}

#[test]
fn a_poison_message_is_dead_lettered_at_the_delivery_limit() {
    let (mut log, _) = published(SubscriptionSettings {
        deliveries: Some(2),
        ..SETTINGS
    });
    step(&mut log, ended(1, false));
    step(&mut log, Input::Waited(1));
    let next = step(&mut log, delivery_ended(1, 2, false));
    assert_eq!(next, [Output::Commit(1), Output::Dead(1), deliver(2, 1)]);
}

#[test]
fn the_in_flight_event_of_a_failed_consumer_is_redelivered_first() {
    let (mut log, _) = published(SETTINGS);
    assert_eq!(step(&mut log, Input::TakenBack(0)), []);
    assert_eq!(step(&mut log, ended(1, true)), [], "it has lost the lane");
    assert_eq!(step(&mut log, Input::Opened(0)), [deliver(1, 2)]);
    assert_eq!(step(&mut log, ended(1, true)), [], "it is somebody else's");
    let next = step(&mut log, delivery_ended(1, 2, true));
    assert_eq!(next, [Output::Commit(1), Output::Done(1), deliver(2, 1)]);
}

#[test]
fn a_closed_lane_finishes_its_deliveries_and_starts_no_more() {
    let (mut log, _) = published(SETTINGS);
    step(&mut log, Input::Closed(0));
    let done = [Output::Commit(1), Output::Done(1)];
    assert_eq!(step(&mut log, ended(1, true)), done);
    assert_eq!(step(&mut log, Input::Opened(0)), [deliver(2, 1)]);
    step(&mut log, ended(2, false));
    step(&mut log, Input::Closed(0));
    assert_eq!(step(&mut log, Input::Waited(2)), [], "closed meanwhile");
    assert_eq!(step(&mut log, Input::Opened(0)), [deliver(2, 2)]);
}

#[test]
fn a_lane_with_an_unreachable_consumer_waits_until_it_is_reopened() {
    let (mut log, _) = published(SETTINGS);
    let unreached = Input::Ended {
        event: 1,
        delivery: 1,
        end: End::Unreached,
    };
    assert_eq!(step(&mut log, unreached), []);
    assert_eq!(step(&mut log, Input::Opened(0)), [deliver(1, 2)]);
}

#[test]
fn a_poll_delivers_only_the_events_already_queued() {
    let mut log = Subscription::new(SETTINGS);
    assert_eq!(step(&mut log, Input::Asked(0)), []);
    for event in [1, 2] {
        assert_eq!(step(&mut log, Input::Published { event, key: 0 }), []);
    }
    assert_eq!(step(&mut log, Input::Asked(0)), [deliver(1, 1)]);
    assert_eq!(step(&mut log, Input::Published { event: 3, key: 0 }), []);
    assert_eq!(step(&mut log, ended(1, true))[2..], [deliver(2, 1)]);
    assert_eq!(step(&mut log, ended(2, true))[2..], [], "3 came later");
    assert_eq!(step(&mut log, Input::Asked(0)), [deliver(3, 1)]);
}

#[test]
fn at_most_once_never_redelivers_and_may_lose_events() {
    let (mut log, done) = published(SubscriptionSettings {
        commits_first: true,
        ..SETTINGS
    });
    assert_eq!(done[0], [Output::Commit(1), deliver(1, 1)]);
    let next = step(&mut log, ended(1, false));
    assert_eq!(next, [Output::Lost(1), Output::Commit(2), deliver(2, 1)]);
    assert_eq!(step(&mut log, ended(2, true)), [Output::Done(2)]);
    assert_eq!(step(&mut log, ended(2, true)), [], "it is over");
    assert_eq!(step(&mut log, Input::TakenBack(1)), [Output::Lost(3)]);
    assert_eq!(step(&mut log, Input::Opened(1)), [], "nobody gets it twice");
}

#[test]
fn an_expired_event_is_dropped_unless_its_delivery_succeeds() {
    let expired = |event| [Output::Commit(event), Output::Expired(event)];
    let (mut log, _) = published(SETTINGS);
    assert_eq!(step(&mut log, Input::Expired(2)), expired(2), "it waits");
    assert_eq!(step(&mut log, Input::Expired(1)), [], "it is under way");
    assert_eq!(step(&mut log, ended(1, false)), expired(1));
    assert_eq!(step(&mut log, Input::Expired(3)), []);
    let done = [Output::Commit(3), Output::Done(3)];
    assert_eq!(step(&mut log, ended(3, true)), done);
    assert_eq!(log.backlog(), 0);
}

#[test]
fn an_event_that_expires_awaiting_redelivery_frees_its_lane() {
    let (mut log, _) = published(SETTINGS);
    step(&mut log, ended(1, false));
    let next = step(&mut log, Input::Expired(1));
    assert_eq!(next, [Output::Commit(1), Output::Expired(1), deliver(2, 1)]);
    assert_eq!(step(&mut log, Input::Waited(1)), [], "it is gone");
    step(&mut log, Input::Expired(2));
    let next = step(&mut log, Input::TakenBack(0));
    assert_eq!(next, [Output::Commit(2), Output::Expired(2)]);
}

/// Deliveries succeed, fail or expire in random order. Checks that each event ends exactly once,
/// that the concurrency limit holds, and that a log keeps the order of each key.
fn play(seed: u64, order: Order) {
    const EVENTS: u32 = 200;
    let luck = Luck::new(Seed(seed));
    let draw = |turn: u64, below| {
        let key = DrawKey::ordinal(turn);
        luck.draw(Entity::named("test"), Purpose::Timer, key)
            .below(below)
    };
    let mut subscription = Subscription::new(SubscriptionSettings {
        order,
        parallel: 4,
        deliveries: Some(3),
        ..SETTINGS
    });
    let (mut next, mut turn) = (0, 0);
    let (mut under_way, mut pausing, mut ended) = (Vec::new(), Vec::new(), Vec::new());
    let mut expired = Vec::new();
    while ended.len() + expired.len() < EVENTS as usize {
        turn += 1;
        let pick = |count: usize| {
            let index = draw(turn << 1, count as u32) as usize;
            (count > 0).then_some(index)
        };
        let input = match draw(turn << 1 | 1, 12) {
            0..=3 if next < EVENTS => {
                next += 1;
                Some(Input::Published {
                    event: next,
                    key: next % 7,
                })
            }
            4 => {
                let index = pick(pausing.len());
                index.map(|index| Input::Waited(pausing.swap_remove(index)))
            }
            5 => pick(next as usize).map(|index| Input::Expired(index as u32 + 1)),
            luck => pick(under_way.len()).map(|index| {
                let (event, delivery) = under_way.swap_remove(index);
                delivery_ended(event, delivery, luck % 2 == 0)
            }),
        };
        for output in input.map_or_else(Vec::new, |input| step(&mut subscription, input)) {
            match output {
                Output::Deliver { event, delivery } => under_way.push((event, delivery)),
                Output::Pause { event, .. } => pausing.push(event),
                Output::Done(event) | Output::Dead(event) => ended.push(event),
                Output::Expired(event) => expired.push(event),
                Output::Commit(_) => {}
                Output::Lost(event) => panic!("{event} is lost"),
            }
        }
        assert!(under_way.len() <= 4, "{under_way:?}");
        assert_eq!(
            subscription.backlog() + ended.len() + expired.len(),
            next as usize
        );
    }
    let of_key = |key| ended.iter().filter(move |event| **event % 7 == key);
    let in_order = (0..7).all(|key| of_key(key).is_sorted());
    assert!(in_order || order == Order::Free);
    assert!(!expired.is_empty() && !ended.is_empty());
    ended.extend(expired);
    ended.sort_unstable();
    assert!(ended.into_iter().eq(1..=EVENTS), "each once");
}

#[test]
fn each_event_ends_exactly_once() {
    for seed in 0..50 {
        play(seed, Order::ByKey);
        play(seed, Order::Free);
    }
}

#[test]
fn the_last_delivery_to_a_lost_consumer_is_a_dead_letter() {
    let unreached = Input::Ended {
        event: 1,
        delivery: 1,
        end: End::Unreached,
    };
    for loss in [Input::TakenBack(0), unreached] {
        let (mut log, _) = published(SubscriptionSettings {
            deliveries: Some(1),
            ..SETTINGS
        });
        assert_eq!(step(&mut log, loss), [Output::Commit(1), Output::Dead(1)]);
        assert_eq!(step(&mut log, Input::Opened(0)), [deliver(2, 1)]);
    }
}
