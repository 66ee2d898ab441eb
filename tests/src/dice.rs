//! A seeded random number generator for tests, which gives the same values natively and in the browser.

use netsplit_core::luck::{Draw, DrawKey, Entity, Luck, Purpose, Seed};

/// A deterministic random number generator.
#[derive(Clone, Debug)]
pub struct Dice {
    luck: Luck,
    thrown: u64,
}

impl Dice {
    /// Creates a generator from a seed.
    pub fn new(seed: u64) -> Self {
        Self {
            luck: Luck::new(Seed(seed)),
            thrown: 0,
        }
    }

    fn draw(&mut self) -> Draw {
        self.thrown += 1;
        self.luck.draw(
            Entity::named("dice"),
            Purpose::Sample,
            DrawKey::ordinal(self.thrown),
        )
    }

    /// A whole number from `low` to `high`, both included.
    pub fn between(&mut self, low: u32, high: u32) -> u32 {
        low + self.draw().below(high - low + 1)
    }

    /// True with this probability.
    pub fn chance(&mut self, probability: f64) -> bool {
        self.draw().chance(probability)
    }

    /// A number strictly between 0 and 1.
    pub fn uniform(&mut self) -> f64 {
        self.draw().uniform()
    }

    /// Picks a random element.
    ///
    /// # Panics
    /// If `options` is empty.
    pub fn pick<T: Clone>(&mut self, options: &[T]) -> T {
        options[self.draw().below(options.len() as u32) as usize].clone()
    }
}
