//! Scripted and randomised tests of event delivery.

use netsplit_base::random::{DrawKey, Entity, Purpose, Rng, Seed};

use super::*;

const SETTINGS: SubscriptionSettings = SubscriptionSettings {
    visibility_timeout: None,
    order: DeliveryOrder::ByKey,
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

fn first_delivery_ended(event: u32, acknowledged: bool) -> Input {
    delivery_ended(event, 1, acknowledged)
}

fn delivery_ended(event: u32, delivery: u32, acknowledged: bool) -> Input {
    let end = if acknowledged { End::Acknowledged } else { End::Failed };
    Input::Ended { event, delivery, end }
}

/// Publishes two events with one key and a third with another. Returns the outputs of each publish.
fn publish_three_events(settings: SubscriptionSettings) -> (Subscription, [Vec<Output>; 3]) {
    let mut subscription = Subscription::new(settings);
    let publish = |(event, key)| step(&mut subscription, Input::Published { event, key });
    let outputs = [(1, 0), (2, 0), (3, 1)].map(publish);
    (subscription, outputs)
}

#[test]
fn a_log_keeps_the_order_of_a_key_and_a_queue_does_not() {
    let (mut log, publish_outputs) = publish_three_events(SETTINGS);
    assert_eq!(publish_outputs, [vec![deliver(1, 1)], vec![], vec![deliver(3, 1)]]);
    let outputs = step(&mut log, first_delivery_ended(1, true));
    assert_eq!(outputs, [Output::Commit(1), Output::Done(1), deliver(2, 1)]);
    let (_, queue_outputs) =
        publish_three_events(SubscriptionSettings { order: DeliveryOrder::Free, ..SETTINGS });
    assert_eq!(queue_outputs, [vec![deliver(1, 1)], vec![deliver(2, 1)], vec![]]);
}

#[test]
fn an_unacknowledged_event_is_redelivered_and_blocks_only_a_log() {
    let pause = Output::Pause { event: 1, pause: Span(7) };
    let (mut log, _) = publish_three_events(SETTINGS);
    assert_eq!(step(&mut log, first_delivery_ended(1, false)), [pause]);
    assert_eq!(step(&mut log, Input::Waited(1)), [deliver(1, 2)]);
    let (mut queue, _) =
        publish_three_events(SubscriptionSettings { order: DeliveryOrder::Free, ..SETTINGS });
    assert_eq!(step(&mut queue, first_delivery_ended(1, false)), [pause]);
    let outputs = step(&mut queue, first_delivery_ended(2, true));
    assert_eq!(outputs, [Output::Commit(2), Output::Done(2), deliver(3, 1)]);
    assert_eq!(step(&mut queue, Input::Waited(1)), [deliver(1, 2)]);
}

#[test]
fn a_poison_message_is_dead_lettered_at_the_delivery_limit() {
    let (mut log, _) =
        publish_three_events(SubscriptionSettings { deliveries: Some(2), ..SETTINGS });
    step(&mut log, first_delivery_ended(1, false));
    step(&mut log, Input::Waited(1));
    let outputs = step(&mut log, delivery_ended(1, 2, false));
    assert_eq!(outputs, [Output::Commit(1), Output::Dead(1), deliver(2, 1)]);
}

#[test]
fn the_in_flight_event_of_a_failed_consumer_is_redelivered_first() {
    let (mut log, _) = publish_three_events(SETTINGS);
    assert_eq!(step(&mut log, Input::TakenBack(0)), []);
    assert_eq!(step(&mut log, first_delivery_ended(1, true)), [], "it has lost the lane");
    assert_eq!(step(&mut log, Input::Opened(0)), [deliver(1, 2)]);
    assert_eq!(step(&mut log, first_delivery_ended(1, true)), [], "it is somebody else's");
    let outputs = step(&mut log, delivery_ended(1, 2, true));
    assert_eq!(outputs, [Output::Commit(1), Output::Done(1), deliver(2, 1)]);
}

#[test]
fn a_closed_lane_finishes_its_deliveries_and_starts_no_more() {
    let (mut log, _) = publish_three_events(SETTINGS);
    step(&mut log, Input::Closed(0));
    let expected = [Output::Commit(1), Output::Done(1)];
    assert_eq!(step(&mut log, first_delivery_ended(1, true)), expected);
    assert_eq!(step(&mut log, Input::Opened(0)), [deliver(2, 1)]);
    step(&mut log, first_delivery_ended(2, false));
    step(&mut log, Input::Closed(0));
    assert_eq!(step(&mut log, Input::Waited(2)), [], "closed meanwhile");
    assert_eq!(step(&mut log, Input::Opened(0)), [deliver(2, 2)]);
}

#[test]
fn a_lane_with_an_unreachable_consumer_waits_until_it_is_reopened() {
    let (mut log, _) = publish_three_events(SETTINGS);
    let unreached = Input::Ended { event: 1, delivery: 1, end: End::Unreached };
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
    assert_eq!(step(&mut log, first_delivery_ended(1, true))[2..], [deliver(2, 1)]);
    assert_eq!(step(&mut log, first_delivery_ended(2, true))[2..], [], "3 came later");
    assert_eq!(step(&mut log, Input::Asked(0)), [deliver(3, 1)]);
}

#[test]
fn at_most_once_never_redelivers_and_may_lose_events() {
    let (mut log, publish_outputs) =
        publish_three_events(SubscriptionSettings { commits_first: true, ..SETTINGS });
    assert_eq!(publish_outputs[0], [Output::Commit(1), deliver(1, 1)]);
    let outputs = step(&mut log, first_delivery_ended(1, false));
    assert_eq!(outputs, [Output::Lost(1), Output::Commit(2), deliver(2, 1)]);
    assert_eq!(step(&mut log, first_delivery_ended(2, true)), [Output::Done(2)]);
    assert_eq!(step(&mut log, first_delivery_ended(2, true)), [], "it is over");
    assert_eq!(step(&mut log, Input::TakenBack(1)), [Output::Lost(3)]);
    assert_eq!(step(&mut log, Input::Opened(1)), [], "nobody gets it twice");
}

#[test]
fn an_expired_event_is_dropped_unless_its_delivery_succeeds() {
    let expiry_outputs = |event| [Output::Commit(event), Output::Expired(event)];
    let (mut log, _) = publish_three_events(SETTINGS);
    assert_eq!(step(&mut log, Input::Expired(2)), expiry_outputs(2), "it waits");
    assert_eq!(step(&mut log, Input::Expired(1)), [], "it is under way");
    assert_eq!(step(&mut log, first_delivery_ended(1, false)), expiry_outputs(1));
    assert_eq!(step(&mut log, Input::Expired(3)), []);
    let expected = [Output::Commit(3), Output::Done(3)];
    assert_eq!(step(&mut log, first_delivery_ended(3, true)), expected);
    assert_eq!(log.backlog(), 0);
}

#[test]
fn an_event_that_expires_awaiting_redelivery_frees_its_lane() {
    let (mut log, _) = publish_three_events(SETTINGS);
    step(&mut log, first_delivery_ended(1, false));
    let outputs = step(&mut log, Input::Expired(1));
    assert_eq!(outputs, [Output::Commit(1), Output::Expired(1), deliver(2, 1)]);
    assert_eq!(step(&mut log, Input::Waited(1)), [], "it is gone");
    step(&mut log, Input::Expired(2));
    let reclaim_outputs = step(&mut log, Input::TakenBack(0));
    assert_eq!(reclaim_outputs, [Output::Commit(2), Output::Expired(2)]);
}

/// Deliveries succeed, fail or expire in random order. Checks that each event ends exactly once,
/// that the concurrency limit holds, and that a log keeps the order of each key.
fn check_random_run(seed: u64, order: DeliveryOrder) {
    const EVENTS: u32 = 200;
    let rng = Rng::new(Seed(seed));
    let draw = |turn: u64, bound| {
        let key = DrawKey::ordinal(turn);
        rng.draw(Entity::named("test"), Purpose::Timer, key).below(bound)
    };
    let mut subscription = Subscription::new(SubscriptionSettings {
        order,
        parallel: 4,
        deliveries: Some(3),
        ..SETTINGS
    });
    let mut published_count = 0;
    let mut turn = 0;
    let mut in_flight = Vec::new();
    let mut awaiting_retry = Vec::new();
    let mut finished_events = Vec::new();
    let mut expired = Vec::new();
    while finished_events.len() + expired.len() < EVENTS as usize {
        turn += 1;
        let pick = |count: usize| {
            let index = draw(turn << 1, count as u32) as usize;
            (count > 0).then_some(index)
        };
        let input = match draw(turn << 1 | 1, 12) {
            0..=3 if published_count < EVENTS => {
                published_count += 1;
                Some(Input::Published { event: published_count, key: published_count % 7 })
            }
            4 => {
                let index = pick(awaiting_retry.len());
                index.map(|index| Input::Waited(awaiting_retry.swap_remove(index)))
            }
            5 => pick(published_count as usize).map(|index| Input::Expired(index as u32 + 1)),
            roll => pick(in_flight.len()).map(|index| {
                let (event, delivery) = in_flight.swap_remove(index);
                delivery_ended(event, delivery, roll % 2 == 0)
            }),
        };
        for output in input.map_or_else(Vec::new, |input| step(&mut subscription, input)) {
            match output {
                Output::Deliver { event, delivery } => in_flight.push((event, delivery)),
                Output::Pause { event, .. } => awaiting_retry.push(event),
                Output::Done(event) | Output::Dead(event) => finished_events.push(event),
                Output::Expired(event) => expired.push(event),
                Output::Commit(_) => {}
                Output::Lost(event) => panic!("{event} is lost"),
            }
        }
        assert!(in_flight.len() <= 4, "{in_flight:?}");
        assert_eq!(
            subscription.backlog() + finished_events.len() + expired.len(),
            published_count as usize
        );
    }
    let events_of_key = |key| finished_events.iter().filter(move |event| **event % 7 == key);
    let in_order = (0..7).all(|key| events_of_key(key).is_sorted());
    assert!(in_order || order == DeliveryOrder::Free);
    assert!(!expired.is_empty() && !finished_events.is_empty());
    finished_events.extend(expired);
    finished_events.sort_unstable();
    assert!(finished_events.into_iter().eq(1..=EVENTS), "each once");
}

#[test]
fn each_event_ends_exactly_once() {
    for seed in 0..50 {
        check_random_run(seed, DeliveryOrder::ByKey);
        check_random_run(seed, DeliveryOrder::Free);
    }
}

#[test]
fn the_last_delivery_to_a_lost_consumer_is_a_dead_letter() {
    let unreached = Input::Ended { event: 1, delivery: 1, end: End::Unreached };
    for loss in [Input::TakenBack(0), unreached] {
        let (mut log, _) =
            publish_three_events(SubscriptionSettings { deliveries: Some(1), ..SETTINGS });
        assert_eq!(step(&mut log, loss), [Output::Commit(1), Output::Dead(1)]);
        assert_eq!(step(&mut log, Input::Opened(0)), [deliver(2, 1)]);
    }
}
