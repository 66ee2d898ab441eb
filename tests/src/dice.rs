//! A seeded random number generator for tests, which gives the same values natively and in the browser.

use netsplit_base::random::{Draw, DrawKey, Entity, Purpose, Rng, Seed};

/// A deterministic random number generator.
#[derive(Clone, Debug)]
pub struct Dice {
    randomness: Rng,
    draw_count: u64,
}

impl Dice {
    /// Creates a generator from a seed.
    pub fn new(seed: u64) -> Self {
        Self { randomness: Rng::new(Seed(seed)), draw_count: 0 }
    }

    fn draw(&mut self) -> Draw {
        self.draw_count += 1;
        self.randomness.draw(
            Entity::named("dice"),
            Purpose::Sample,
            DrawKey::ordinal(self.draw_count),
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
