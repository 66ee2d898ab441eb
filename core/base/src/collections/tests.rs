//! Compares the collections with the standard B-tree.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::ops::Bound;

use super::{IdMap, SortedMap, SortedSet};
use crate::random::{DrawKey, Entity, Purpose, Rng, Seed};

/// A large value type, so that a chunk holds few entries.
type LargeValue = [u32; 32];

fn random_numbers(seed: u64) -> impl FnMut(u32) -> u32 {
    let rng = Rng::new(Seed(seed));
    let mut ordinal = 0;
    move |limit| {
        ordinal += 1;
        let key = DrawKey::ordinal(ordinal);
        let draw = rng.draw(Entity::named("test"), Purpose::Arrival, key);
        (draw.uniform() * f64::from(limit)) as u32
    }
}

fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

fn assert_matches_oracle(map: &SortedMap<u32, LargeValue>, oracle: &BTreeMap<u32, LargeValue>) {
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
        let mut random_below = random_numbers(seed);
        let mut map = SortedMap::new();
        let mut oracle = BTreeMap::new();
        for step in 0..3000 {
            let key = if seed % 4 == 0 { step } else { random_below(500) };
            let bound = |kind, key| {
                [Bound::Included(key), Bound::Excluded(key), Bound::Unbounded][kind as usize]
            };
            let range =
                (bound(random_below(3), key), bound(random_below(3), key + 1 + random_below(90)));
            // The map grows, then empties.
            match random_below(if step < 1500 { 200 } else { 500 }) {
                0 => {
                    map.retain(|stored_key, _| stored_key / 40 != key / 40);
                    oracle.retain(|stored_key, _| stored_key / 40 != key / 40);
                }
                1 => {
                    let mut upper = map.split_off(&key);
                    let mut expected = oracle.split_off(&key);
                    assert_matches_oracle(&upper, &expected);
                    assert_matches_oracle(&map, &oracle);
                    map.append(&mut upper);
                    oracle.append(&mut expected);
                }
                2..20 => {
                    map.range_mut(range).for_each(|(_, value): (_, &mut LargeValue)| value[0] += 1);
                    oracle
                        .range_mut(range)
                        .for_each(|(_, value): (_, &mut LargeValue)| value[0] += 1);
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
                assert_matches_oracle(&map, &oracle);
                assert!(map.clone().into_iter().eq(oracle.clone()));
            }
            max_chunks = max_chunks.max(map.leading_chunks.len());
        }
    }
    assert!(max_chunks > 10, "{max_chunks}");
}

#[test]
fn equality_hashes_and_serialisation_ignore_the_insertion_order() {
    let entries = || (0..2000_u32).map(|key| (key, key * 7));
    let oracle: BTreeMap<_, _> = entries().collect();
    let ascending: SortedMap<_, _> = entries().collect();
    let descending: SortedMap<_, _> = entries().rev().collect();
    assert_ne!(ascending.leading_chunks.len(), descending.leading_chunks.len());
    assert_eq!(ascending, descending);
    assert_eq!([hash(&ascending), hash(&descending)], [hash(&oracle); 2]);
    let json = serde_json::to_string(&oracle).unwrap();
    assert_eq!(serde_json::to_string(&descending).unwrap(), json);
    assert_eq!(serde_json::from_str::<SortedMap<u32, u32>>(&json).unwrap(), ascending);
}

#[test]
fn set_operations_agree_with_a_b_tree() {
    let mut random_below = random_numbers(1);
    for _ in 0..200 {
        let lists = [3, 12]
            .map(|limit| (0..random_below(limit)).map(|_| random_below(8)).collect::<Vec<_>>());
        let [left, right] = lists.clone().map(SortedSet::from_iter);
        let [left_oracle, right_oracle] = lists.map(BTreeSet::from_iter);
        assert!(left.difference(&right).eq(left_oracle.difference(&right_oracle)));
        assert_eq!(left.cmp(&right), left_oracle.cmp(&right_oracle));
        assert_eq!(
            (format!("{right:?}"), hash(&right)),
            (format!("{right_oracle:?}"), hash(&right_oracle))
        );
        assert_eq!(
            serde_json::to_value(&right).unwrap(),
            serde_json::to_value(&right_oracle).unwrap()
        );
    }
}

#[test]
fn an_id_map_matches_the_b_tree() {
    let mut random = random_numbers(7);
    let (mut map, mut oracle, mut last_id) = (IdMap::default(), BTreeMap::new(), 100);
    for _ in 0..5000 {
        if random(5) == 0 {
            last_id += 1 + random(3);
            map.push(last_id, last_id);
            oracle.insert(last_id, last_id);
        }
        let id = last_id + 2 - random(12);
        assert_eq!(map.get(id), oracle.get(&id));
        assert_eq!(map.remove(id), oracle.remove(&id));
        assert_eq!(map.len(), oracle.len());
    }
}
