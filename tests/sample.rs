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
    /// True for all cases. Only then can a test assert how often each result occurs.
    pub(crate) is_whole: bool,
}

impl Sample {
    /// All cases, or every 23rd. That step is prime, so it does not follow a cycle in the cases.
    pub(crate) fn select<T>(self, cases: impl IntoIterator<Item = T>) -> Vec<T> {
        let step = if self.is_whole { 1 } else { 23 };
        cases.into_iter().step_by(step).collect()
    }
}
