//! Tests of the order of events.

use super::*;

fn edn_event(kind: &str, process: &str, f: &str, rest: &str) -> String {
    format!("{{:process {process} :type :{kind} :f :{f} {rest}}}\n")
}

#[test]
fn events_are_ordered_by_time_if_all_have_timestamps() {
    let write_event =
        |kind, process, time| edn_event(kind, process, "write", &format!(":value 1 :time {time}"));
    let text = write_event("invoke", "0", 50)
        + &write_event("ok", "0", 60)
        + &write_event("invoke", "1", 10)
        + &write_event("ok", "1", 60);
    let history = read_text(&text);
    assert_eq!(history.clock, Clock::Nanoseconds);
    let invocation_time = |operation: &Operation| operation.invoked.at;
    let times: Vec<_> = history.operations.iter().map(invocation_time).collect();
    assert_eq!(times, [10, 50]);
    // Both operations complete at time 60, so their completions are unordered.
    assert_eq!(history.operations[1].completed, history.operations[0].completed);
}

#[test]
fn line_order_is_ignored_for_equal_timestamps() {
    let lines = [
        edn_event("invoke", "0", "write", ":value 1 :time 1"),
        edn_event("ok", "0", "write", ":value 1 :time 5"),
        edn_event("invoke", "0", "write", ":value 2 :time 5"),
        edn_event("ok", "0", "write", ":value 2 :time 5"),
        edn_event("invoke", "0", "read", ":value nil :time 5"),
        edn_event("ok", "0", "read", ":value 2 :time 7"),
        edn_event("invoke", "1", "read", ":value nil :time 5"),
        edn_event("ok", "1", "read", ":value nil :time 6"),
    ];
    let describe = |order: &[usize]| {
        let text: String = order.iter().map(|index| lines[*index].as_str()).collect();
        let operations = read_text(&text).operations.into_iter();
        let mut descriptions: Vec<_> = operations
            .map(|operation| {
                format!(
                    "{} {:?} {:?} {:?}",
                    operation.call, operation.invoked.at, operation.completed, operation.outcome
                )
            })
            .collect();
        descriptions.sort();
        descriptions
    };
    let expected = describe(&[0, 1, 2, 3, 4, 5, 6, 7]);
    assert!(expected.iter().all(|description| !description.contains("Unknown")), "{expected:?}");
    for order in [[7, 6, 5, 4, 3, 2, 1, 0], [6, 7, 0, 2, 3, 1, 4, 5], [4, 2, 0, 6, 3, 1, 7, 5]] {
        assert_eq!(describe(&order), expected, "{order:?}");
    }
}

#[test]
fn an_operation_that_begins_as_another_ends_overlaps_with_it() {
    let write = edn_event("invoke", "0", "write", ":value 1 :time 1")
        + &edn_event("ok", "0", "write", ":value 1 :time 5");
    let read = edn_event("invoke", "1", "read", ":time 5")
        + &edn_event("ok", "1", "read", ":value nil :time 7");
    for text in [write.clone() + &read, read.clone() + &write] {
        let history = read_text(&text);
        assert_eq!(history.operations[0].completed, Some(history.operations[1].invoked), "{text}");
    }
}

#[test]
fn events_are_ordered_by_index_if_all_have_an_index() {
    let text = |times: [u64; 4]| {
        edn_event("invoke", "5", "read", &format!(":index 2 :time {}", times[2]))
            + &edn_event("invoke", "3", "write", &format!(":value 4 :index 0 :time {}", times[0]))
            + &edn_event("ok", "3", "write", &format!(":value 4 :index 1 :time {}", times[1]))
            + "{:process :nemesis :type :info :f :cut :time 7}\n"
            + &edn_event("ok", "5", "read", &format!(":value nil :index 7 :time {}", times[3]))
    };
    let skewed_history = read_text(&text([900, 1500, 1480, 1600]));
    assert_eq!(skewed_history.clock, Clock::Index);
    assert!(skewed_history.operations[0].completed < Some(skewed_history.operations[1].invoked));
    assert_eq!(skewed_history.operations[1].completed.map(|at| at.at), Some(7));
    // Timestamps that agree with the index are kept, and the index breaks ties.
    let consistent_history = read_text(&text([900, 1500, 1500, 1600]));
    assert_eq!(consistent_history.clock, Clock::Nanoseconds);
    assert!(
        consistent_history.operations[0].completed < Some(consistent_history.operations[1].invoked)
    );
    // Without timestamps, line numbers are shown unless they contradict the index.
    let strip_times = |text: &str| {
        let segments = text.split(" :time ").enumerate();
        let strip_time_value = |(index, part): (usize, &str)| match index {
            0 => part.to_owned(),
            _ => part[part.find('}').unwrap_or_default()..].to_owned(),
        };
        segments.map(strip_time_value).collect::<String>()
    };
    let shuffled_history = read_text(&strip_times(&text([1, 2, 3, 4])));
    assert_eq!(shuffled_history.clock, Clock::Index);
    assert!(
        shuffled_history.operations[0].completed < Some(shuffled_history.operations[1].invoked)
    );
    let lines = edn_event("invoke", "0", "read", ":index 3")
        + &edn_event("ok", "0", "read", ":value 1 :index 8");
    assert_eq!(read_text(&lines).clock, Clock::Lines);
    // If any event lacks an index, timestamps decide.
    let partly_indexed = read_text(&text([900, 1500, 1480, 1600]).replace(":index 7", ""));
    assert_eq!(partly_indexed.clock, Clock::Nanoseconds);
    assert!(partly_indexed.operations[0].completed > Some(partly_indexed.operations[1].invoked));
}

#[test]
fn duplicate_indices_are_rejected() {
    let text = edn_event("invoke", "0", "read", ":index 3")
        + &edn_event("ok", "0", "read", ":value 1 :index 3");
    assert_eq!(
        parse_error(&text),
        "line 2: index 3 is already used on line 1; each event needs a unique index"
    );
    let negative_index = edn_event("invoke", "0", "read", ":index -1");
    assert_eq!(
        parse_error(&negative_index),
        "line 1: expected a non-negative integer, found index -1"
    );
}

#[test]
fn timestamps_are_printed_exactly() {
    let moment = Timestamp::nanos(1_764_409_315_123_456_789);
    assert_eq!(moment.seconds(9), "1764409315.123456789 s");
    assert_eq!(moment.seconds(3), "1764409315.123 s");
    assert_eq!(Timestamp::nanos(83_611_592_040).seconds(3), "83.611 s");
    let decimals_for = |moments: &[u64]| decimals(moments.iter().map(|at| Timestamp::nanos(*at)));
    assert_eq!(decimals_for(&[0, 1_000_000, 1_000_000]), 3);
    assert_eq!(decimals_for(&[0, 1_000]), 6);
    assert_eq!(decimals_for(&[1_764_409_315_123_456_789, 1_764_409_315_123_456_788]), 9);
}
