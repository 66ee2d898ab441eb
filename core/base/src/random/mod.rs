//! Counter-based randomness: every draw is a pure function of seed, entity, purpose and key.
//!
//! There is no shared sequence: attempt 1 of request 7 does not depend on earlier draws. A request therefore gets the same random values
//! under two designs (common random numbers), curves change smoothly under a slider, and an injected fault cannot change the past.
//!
//! ```text
//! Seed ---------- Luck --- draw(entity, purpose, key) --> Draw --- uniform, chance, below
//!                                                           |
//!                                    Distribution -> Sampler --> Span        Zipf --> key
//! ```
//!
//! Random words come from Threefry (see `threefry`), samples from inverse transform sampling, and all functions beyond
//! `+ - * / sqrt` from `libm`, so that native and wasm builds agree bit for bit.

mod distribution;
mod logarithm;
mod normal;
#[cfg(test)]
mod tests;
mod threefry;
mod zipf;

pub use distribution::{Distribution, Sampler};
pub use logarithm::ln;
pub use normal::quantile as normal_quantile;
pub use zipf::Zipf;

/// The random seed of a simulation run. The same scenario and seed always give the same run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Debug)]
pub struct Seed(pub u64);

/// Identifies the component that draws a random number, by the hash of a path such as `orders/2`.
///
/// Entities are identified by name, so inserting another node does not change their random values.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Entity(u64);

impl Entity {
    /// Creates an entity by hashing `path` with 64-bit FNV-1a, then the `MurmurHash3` finaliser.
    ///
    /// Without the finaliser, names that differ only in their last letter would have similar hashes.
    pub const fn named(path: &str) -> Self {
        let bytes = path.as_bytes();
        let mut hash: u64 = 0xcbf2_9ce4_8422_2325;
        let mut index = 0;
        while index < bytes.len() {
            hash = (hash ^ bytes[index] as u64).wrapping_mul(0x0000_0100_0000_01b3);
            index += 1;
        }
        hash = (hash ^ (hash >> 33)).wrapping_mul(0xff51_afd7_ed55_8ccd);
        hash = (hash ^ (hash >> 33)).wrapping_mul(0xc4ce_b9fe_1a85_ec53);
        Self(hash ^ (hash >> 33))
    }
}

/// The decision that a random number is drawn for. Each purpose has an independent random stream.
///
/// Shared URLs reproduce their runs only if the discriminants stay stable: a new purpose takes a new number, and none is ever reused.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[repr(u8)]
pub enum Purpose {
    /// Time of the next arrival.
    Arrival = 1,
    /// Choice between a read and a write.
    Operation = 2,
    /// The data key that an operation reads or writes.
    Key = 3,
    /// Think time between two requests of a user.
    Think = 4,
    /// Service time of a piece of work.
    Work = 5,
    /// Latency of a message.
    Latency = 6,
    /// Loss of a message.
    Loss = 7,
    /// Duplication of a message.
    Duplicate = 8,
    /// Reordering of a message.
    Reorder = 9,
    /// Backend that a load balancer picks.
    Balance = 10,
    /// Spontaneous failure of a call.
    Error = 11,
    /// Duration of a randomised timer, between its minimum and maximum.
    Timer = 12,
    /// Jitter of the backoff before a retry.
    Jitter = 13,
    /// Time until a write is durable.
    Fsync = 14,
    /// Trace sampling: whether a request is traced.
    Sample = 15,
    /// The user who sends a request.
    User = 16,
    /// Whether a participant rejects a saga step.
    Refusal = 17,
    /// Extra latency that depends on the message type.
    Kind = 18,
    /// Length of a period of uptime or downtime under random outages.
    Outage = 19,
    /// A failure injected by a handler.
    Fail = 20,
    /// Probabilistic rejection of a call by a limiter.
    Limit = 21,
    /// Choices made when generating random faults, such as the fault type.
    Chaos = 22,
    /// Shard positions on a hash ring.
    Placement = 23,
    /// Time that a process takes to start.
    Boot = 24,
    /// The next probe target of a failure detector.
    Probe = 25,
    /// Arm of a weighted branch in a handler.
    Branch = 40,
    /// Selection of a request as a poison message.
    Poison = 41,
}

/// The counter of the counter-based generator: it distinguishes random draws that have the same [`Entity`] and [`Purpose`].
///
/// Keys from [`Self::ordinal`] and [`Self::leg`] can collide, so use only one of the two for a given entity and purpose.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct DrawKey(u64);

impl DrawKey {
    /// Creates a key from a sequence number, such as that of an arrival, timer or write.
    pub const fn ordinal(ordinal: u64) -> Self {
        Self(ordinal)
    }

    /// Creates a key for one step (`leg`) of a call attempt, such as sending a message. `random_key` identifies the call's random stream.
    ///
    /// The attempt and leg are XOR-ed into the request's key. A resulting collision is as unlikely as any other 64-bit collision.
    pub const fn leg(random_key: RandomKey, attempt: u16, leg: u16) -> Self {
        Self(random_key.0 ^ (attempt as u64) << 48 ^ (leg as u64) << 32)
    }
}

/// Identifies the random stream of a request or of one of its calls. The key stays the same when the system design changes (common random
/// numbers).
///
/// It derives from names and positions, never from event order. A request that takes a different path therefore keeps its random values on
/// the parts that both paths share.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
// Four-byte alignment lets a packet and the tag of its event fit into 48 bytes.
#[repr(C, packed(4))]
pub struct RandomKey(u64);

impl RandomKey {
    /// Derives the random-stream key of a request from its client node, the simulated user who sends it, and its sequence number (`ordinal`).
    pub const fn of_request(client: Entity, user: u32, ordinal: u32) -> Self {
        Self(mix64(client.0 ^ ((user as u64) << 32 | ordinal as u64)))
    }

    /// The key as an integer that identifies the request or call.
    pub const fn as_u64(self) -> u64 {
        self.0
    }

    /// Derives the random-stream key of a nested call from its `route` (caller-to-callee edge) and its position in the handler, `place`.
    #[must_use]
    pub const fn call(self, route: Entity, place: u64) -> Self {
        Self(mix64(self.0 ^ route.0.rotate_left(17)).wrapping_add(mix64(place)))
    }
}

/// The finaliser of `SplitMix64` (Steele, Lea and Flood 2014, figure 9): a bijection that mixes well.
pub const fn mix64(word: u64) -> u64 {
    let word = word.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let word = (word ^ (word >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let word = (word ^ (word >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    word ^ (word >> 31)
}

/// A seeded, counter-based random number generator. It has no mutable state, so copies produce the same draws.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Rng {
    seed: Seed,
}

impl Rng {
    /// Creates the generator for a seed.
    pub const fn new(seed: Seed) -> Self {
        Self { seed }
    }

    /// Returns the random draw for these inputs. Equal inputs give equal draws, regardless of call order.
    #[inline]
    pub fn draw(self, entity: Entity, purpose: Purpose, key: DrawKey) -> Draw {
        Draw { key: [self.seed.0, entity.0], counter: [key.0, purpose as u64] }
    }
}

/// A random draw: two independent 64-bit words.
///
/// All methods read the first word, except [`second`](Self::second), which reads the other, and [`two_below`](Self::two_below), which reads
/// both. Results from the same word are correlated, so use a separate draw for each independent decision.
///
/// The words are computed lazily, because most draws are never read, such as the draw for a message on a link with a constant latency.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Draw {
    key: [u64; 2],
    counter: [u64; 2],
}

impl Draw {
    #[inline]
    fn random_words(self) -> [u64; 2] {
        threefry::threefry2x64(self.key, self.counter)
    }

    /// A uniform random number in the open interval (0, 1). Repeated calls on the same draw return the same number.
    #[inline]
    pub fn uniform(self) -> f64 {
        to_open_unit_interval(self.random_words()[0])
    }

    /// A second uniform random number in (0, 1), independent of [`Self::uniform`].
    #[inline]
    pub fn second(self) -> f64 {
        to_open_unit_interval(self.random_words()[1])
    }

    /// A uniform random integer in `0..n`, or 0 if `n` is 0.
    ///
    /// The high half of the first word is scaled, without rejection, so that one draw always suffices: the probability of
    /// each number is off by less than 2^-32.
    #[inline]
    pub fn below(self, n: u32) -> u32 {
        scale_to_range(self.random_words()[0], n)
    }

    /// Two independent uniform random integers, in `0..n` and `0..m`.
    #[inline]
    pub fn two_below(self, n: u32, m: u32) -> (u32, u32) {
        let [first, second] = self.random_words();
        (scale_to_range(first, n), scale_to_range(second, m))
    }

    /// True with this probability: never for 0 or less (or NaN), always for 1 or more.
    ///
    /// For a given draw the result is monotonic in `probability`: raising a loss rate never restores a lost message.
    #[inline]
    pub fn chance(self, probability: f64) -> bool {
        probability >= 1.0 || (probability > 0.0 && self.uniform() < probability)
    }
}

/// The high half of a word, scaled to `0..n`.
#[inline]
fn scale_to_range(word: u64, n: u32) -> u32 {
    (((word >> 32) * u64::from(n)) >> 32) as u32
}

/// Converts a random word to the midpoint of one of 2^52 equal subintervals of (0, 1), selected by the word's high bits.
///
/// Using 53 bits would need 54-bit midpoints, and the highest midpoint would round to 1. With 52 bits, both `u` and `1 - u` are exact, so upper and
/// lower tails have the same resolution. The bits become the mantissa of a number in [1, 2), which is then shifted down. On x86 this avoids an
/// integer-to-float conversion that would make each draw wait for the previous draw.
#[inline]
fn to_open_unit_interval(word: u64) -> f64 {
    const ONE_MINUS_HALF_STEP: f64 = 1.0 - f64::EPSILON / 2.0;
    f64::from_bits(1.0_f64.to_bits() | word >> 12) - ONE_MINUS_HALF_STEP
}
