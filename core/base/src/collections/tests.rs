//! Compares the collections with the standard B-tree.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::ops::Bound;

use super::{SortedMap, SortedSet};
use crate::luck::{DrawKey, Entity, Luck, Purpose, Seed};

/// Large, so that a chunk holds few entries.
type Value = [u32; 32];

fn random_numbers(seed: u64) -> impl FnMut(u32) -> u32 {
    let (luck, mut ordinal) = (Luck::new(Seed(seed)), 0);
    move |limit| {
        ordinal += 1;
        let key = DrawKey::ordinal(ordinal);
        let draw = luck.draw(Entity::named("test"), Purpose::Arrival, key);
        (draw.uniform() * f64::from(limit)) as u32
    }
}

fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

fn assert_same(map: &SortedMap<u32, Value>, oracle: &BTreeMap<u32, Value>) {
    assert_eq!(map.len(), oracle.len());
    assert!(map.iter().eq(oracle));
    assert!(map.iter().rev().eq(oracle.iter().rev()));
    assert_eq!(map.first_key_value(), oracle.first_key_value());
    assert_eq!(map.last_key_value(), oracle.last_key_value());
}

#[test]
fn random_operations_agree_with_a_b_tree() {
    let mut max_chunks = 0;
    for seed in 0..20 {
        let mut random = random_numbers(seed);
        let (mut map, mut oracle) = (SortedMap::new(), BTreeMap::new());
        for step in 0..3000 {
            let key = if seed % 4 == 0 { step } else { random(500) };
            let bound = |kind, key| {
                [Bound::Included(key), Bound::Excluded(key), Bound::Unbounded][kind as usize]
            };
            let range = (
                bound(random(3), key),
                bound(random(3), key + 1 + random(90)),
            );
            // The map grows, then empties.
            match random(if step < 1500 { 200 } else { 500 }) {
                0 => {
                    map.retain(|stored_key, _| stored_key / 40 != key / 40);
                    oracle.retain(|stored_key, _| stored_key / 40 != key / 40);
                }
                1 => {
                    let (mut upper, mut expected) = (map.split_off(&key), oracle.split_off(&key));
                    assert_same(&upper, &expected);
                    assert_same(&map, &oracle);
                    map.append(&mut upper);
                    oracle.append(&mut expected);
                }
                2..20 => {
                    map.range_mut(range)
                        .for_each(|(_, value): (_, &mut Value)| value[0] += 1);
                    oracle
                        .range_mut(range)
                        .for_each(|(_, value): (_, &mut Value)| value[0] += 1);
                }
                20..170 => assert_eq!(map.insert(key, [step; 32]), oracle.insert(key, [step; 32])),
                170..300 => assert_eq!(map.remove(&key), oracle.remove(&key)),
                300..400 => assert_eq!(map.pop_first(), oracle.pop_first()),
                _ => assert_eq!(map.pop_last(), oracle.pop_last()),
            }
            assert_eq!(map.get(&(key / 2)), oracle.get(&(key / 2)));
            assert!(map.range(range).eq(oracle.range(range)));
            assert!(map.range(range).rev().eq(oracle.range(range).rev()));
            if step % 50 == 0 {
                assert_same(&map, &oracle);
                assert!(map.clone().into_iter().eq(oracle.clone()));
            }
            max_chunks = max_chunks.max(map.head.len());
        }
    }
    assert!(max_chunks > 10, "{max_chunks}");
}

#[test]
fn equality_hashes_and_serialisation_ignore_the_insertion_order() {
    let entries = || (0..2000_u32).map(|key| (key, key * 7));
    let oracle: BTreeMap<_, _> = entries().collect();
    let (ascending, descending): (SortedMap<_, _>, SortedMap<_, _>) =
        (entries().collect(), entries().rev().collect());
    assert_ne!(ascending.head.len(), descending.head.len());
    assert_eq!(ascending, descending);
    assert_eq!([hash(&ascending), hash(&descending)], [hash(&oracle); 2]);
    let json = serde_json::to_string(&oracle).unwrap();
    assert_eq!(serde_json::to_string(&descending).unwrap(), json);
    assert_eq!(
        serde_json::from_str::<SortedMap<u32, u32>>(&json).unwrap(),
        ascending
    );
}

#[test]
fn set_operations_agree_with_a_b_tree() {
    let mut random = random_numbers(1);
    for _ in 0..200 {
        let lists = [3, 12].map(|limit| (0..random(limit)).map(|_| random(8)).collect::<Vec<_>>());
        let [a, b] = lists.clone().map(SortedSet::from_iter);
        let [x, y] = lists.map(BTreeSet::from_iter);
        assert!(a.difference(&b).eq(x.difference(&y)));
        assert!(b.intersection(&a).eq(y.intersection(&x)));
        assert_eq!(
            (a.is_subset(&b), a.is_disjoint(&b), a.cmp(&b)),
            (x.is_subset(&y), x.is_disjoint(&y), x.cmp(&y))
        );
        assert_eq!((format!("{b:?}"), hash(&b)), (format!("{y:?}"), hash(&y)));
        assert_eq!(
            serde_json::to_value(&b).unwrap(),
            serde_json::to_value(&y).unwrap()
        );
    }
}
