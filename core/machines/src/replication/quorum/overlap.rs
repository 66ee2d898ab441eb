//! Probability that partial quorums do not intersect: closed forms.

/// Probability that a random read quorum misses a write quorum: `C(replicas - write, read) / C(replicas, read)`, where `C`
/// is the binomial coefficient.
///
/// The formula assumes that a write stays on the replicas that acknowledged it. In practice it spreads in the background, so this is an
/// upper bound on stale reads.
///
/// Source: Bailis et al. 2012, "Probabilistically bounded staleness for practical partial quorums", section 3.1.
pub fn miss_probability(replicas: u32, write: u32, read: u32) -> f64 {
    let miss_chance = |already_read: u32| {
        let stale_remaining = replicas.saturating_sub(write + already_read);
        f64::from(stale_remaining) / f64::from(replicas - already_read)
    };
    (0..read.min(replicas)).map(miss_chance).product()
}

/// Probability that a read returns one of the last `versions` writes, if it misses each with probability `miss`: `1 - miss^versions`.
pub fn within_versions(miss: f64, versions: u32) -> f64 {
    1.0 - libm::pow(miss, f64::from(versions))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The fraction of quorum pairs that do not intersect, by enumeration.
    fn disjoint_fraction(replicas: u32, write: u32, read: u32) -> f64 {
        let quorums =
            |size: u32| (0..1_u32 << replicas).filter(move |set| set.count_ones() == size);
        let intersections = quorums(write)
            .flat_map(|write_set| quorums(read).map(move |read_set| write_set & read_set));
        let mut total_pairs = 0_u32;
        let mut disjoint_pairs = 0_u32;
        for intersection in intersections {
            total_pairs += 1;
            disjoint_pairs += u32::from(intersection == 0);
        }
        f64::from(disjoint_pairs) / f64::from(total_pairs)
    }

    #[test]
    fn the_closed_form_matches_enumeration() {
        for replicas in 1..=7 {
            for (write, read) in (1..=replicas).flat_map(|w| (1..=replicas).map(move |r| (w, r))) {
                let closed_form = miss_probability(replicas, write, read);
                assert!((closed_form - disjoint_fraction(replicas, write, read)).abs() < 1e-12);
                assert_eq!(closed_form == 0.0, write + read > replicas);
            }
        }
    }

    #[test]
    fn with_n5_w3_r2_a_tenth_of_the_quorum_pairs_are_disjoint() {
        assert!((miss_probability(5, 3, 2) - 0.1).abs() < 1e-12);
        assert_eq!(miss_probability(5, 3, 3), 0.0);
    }

    #[test]
    #[ignore = "needs the shared data"]
    fn shared_data_miss_probabilities_match_the_reference() {
        let text =
            std::fs::read_to_string(crate::shared_data::path("vectors/quorum_intersection.csv"))
                .unwrap();
        for line in text.lines().skip(1) {
            let cells: Vec<&str> = line.split(',').collect();
            let count = |index: usize| cells[index].parse::<u32>().expect("a count");
            let replicas = count(0);
            let read = count(1);
            let write = count(2);
            let expected: f64 = cells[3].parse().expect("a probability");
            assert!((miss_probability(replicas, write, read) - expected).abs() < 1e-12, "{line}");
            assert_eq!(write + read > replicas, cells[4] == "yes", "{line}");
        }
    }
}
