//! Tests of `figures::queue::latest`.

use netsplit_replay::figures::queue::latest::Latest;
use std::collections::BTreeMap;

#[test]
fn a_full_table_agrees_with_a_map() {
    for capacity in [1, 2, 3, 10, 682, 683] {
        let mut table = Latest::with_capacity(capacity);
        let mut map = BTreeMap::new();
        let key = |number: usize| (number as u32 % 3, number as u32 / 6, (number % 2) as u16);
        for index in 0..4 * capacity {
            let message_key = key(index * 7 % capacity);
            assert_eq!(table.insert(message_key, index), map.insert(message_key, index));
        }
        for number in 0..2 * capacity {
            assert_eq!(table.get(key(number)), map.get(&key(number)).copied());
        }
    }
}

#[test]
fn an_empty_table_has_no_key() {
    assert_eq!(Latest::with_capacity(0).get((0, 0, 0)), None);
}
