//! Slow property tests, of which a plain `cargo test` runs a sample. Crates include this file by path.

/// Declares two tests for a function that takes a [`Sample`]: `NAME::sample`, and the slow `NAME::whole`.
macro_rules! property_test {
    ($name:ident) => {
        mod $name {
            #[test]
            fn sample() {
                super::$name($crate::sample::Sample { is_whole: false });
            }

            #[test]
            #[ignore = "slow: cargo xtask test"]
            fn whole() {
                super::$name($crate::sample::Sample { is_whole: true });
            }
        }
    };
}

pub(crate) use property_test;

/// The cases that a property test checks.
#[derive(Clone, Copy)]
pub(crate) struct Sample {
    /// True in the slow test.
    pub(crate) is_whole: bool,
}

impl Sample {
    /// All cases, or every 23rd. That step is prime, so it does not follow a cycle in the cases.
    pub(crate) fn select<T>(self, cases: impl IntoIterator<Item = T>) -> Vec<T> {
        let step = if self.is_whole { 1 } else { 23 };
        cases.into_iter().step_by(step).collect()
    }

    /// True if [`Self::campaign`] keeps every case. Only then can a test assert how often each result occurs.
    pub(crate) fn is_whole_campaign(self) -> bool {
        self.is_whole && std::env::var_os("NETSPLIT_SHORT_CAMPAIGNS").is_none()
    }

    /// Like [`Self::select`], for random cases. With `NETSPLIT_SHORT_CAMPAIGNS`, the slow test takes a third of them.
    pub(crate) fn campaign<T>(self, cases: impl IntoIterator<Item = T>) -> Vec<T> {
        if !self.is_whole || self.is_whole_campaign() {
            return self.select(cases);
        }
        // Fibonacci hashing spreads the third evenly, whereas a step of 3 would follow cycles in the cases.
        let is_kept = |index: u32| index.wrapping_mul(0x9E37_79B9) < u32::MAX / 3;
        (0..).zip(cases).filter(|(index, _)| is_kept(*index)).map(|(_, case)| case).collect()
    }
}
