//! Turns fuzzer bytes into structured choices, so that mutating a byte changes one part of the input.

/// The fuzzer bytes that have not been consumed.
pub(crate) struct Choices<'a>(&'a [u8]);

impl<'a> Choices<'a> {
    /// Wraps fuzzer bytes. Once they run out, every choice takes its first option.
    pub(crate) fn of(bytes: &'a [u8]) -> Self {
        Self(bytes)
    }

    /// True if any byte is left.
    pub(crate) fn has_bytes(&self) -> bool {
        !self.0.is_empty()
    }

    fn next_byte(&mut self) -> usize {
        match self.0.split_first() {
            Some((first, rest)) => {
                self.0 = rest;
                usize::from(*first)
            }
            None => 0,
        }
    }

    /// Returns a number in `0..count`. `count` must not be 0.
    pub(crate) fn next_below(&mut self, count: usize) -> usize {
        let high_bits = if count > 256 { self.next_byte() << 8 } else { 0 };
        (high_bits | self.next_byte()) % count
    }

    /// Picks an element of `options`.
    pub(crate) fn pick<'t, T>(&mut self, options: &'t [T]) -> &'t T {
        &options[self.next_below(options.len())]
    }

    /// True with probability `1 / times`.
    pub(crate) fn once_in(&mut self, times: usize) -> bool {
        self.next_below(times) == times - 1
    }
}
