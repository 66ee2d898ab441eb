//! Causal consistency: nobody sees an effect without its cause.
//!
//! ```text
//! user 1   write photo 1 --- write comment 2
//! user 2                               read comment: 2 --- read photo: none
//! ```
//!
//! A write happened before all that its user did once it was confirmed, and before all that somebody did who had read it. A read
//! is wrong if a write of its key had happened before it, and the value that it returned had happened before that write. Which of
//! two writes is newer is never guessed: those that did not happen one before the other are concurrent, and either may be read.
//!
//! Sources: Ahamad et al. 1995, "Causal memory: definitions, implementation, and programming", section 2; Bouajjani et al. 2017,
//! "On verifying causal consistency", section 3 (`WriteCORead` and `WriteCOInitRead`).

use std::collections::BTreeMap;

use netsplit_base::summary::Evidence;
use netsplit_engine::driver::ReadPromise;
use netsplit_engine::observer::{Derived, Facts, Judgement, VerdictDefinition};
use netsplit_engine::recording::ClientRequest;
use netsplit_engine::vocabulary::written_by;

use super::answers::if_reads_have_values;
use super::has_promise;
use super::sessions::{Turn, Turns};
use crate::stores::counted;

/// Judged where a store promises it or an objective asks for it.
pub(super) const CAUSAL_READS: VerdictDefinition = VerdictDefinition {
    id: "causal-reads",
    name: "Causal consistency",
    applies: |plan| {
        has_promise(
            plan,
            "causal-reads",
            &[ReadPromise::Dependencies, ReadPromise::Causal],
        )
    },
    check: |facts| if_reads_have_values(facts, |facts| facts.get::<Judged>().0.clone()),
};

/// The verdict on the users of a run.
struct Judged(Judgement);

impl Derived for Judged {
    fn of(facts: &Facts<'_>) -> Self {
        Self(judge(&facts.recording.operations, &facts.get::<Turns>().0))
    }
}

/// The most writes that are compared: each keeps a bit for every other one.
const WRITES: usize = 8192;

/// A set of writes, a bit each.
#[derive(Clone, Default)]
struct Writes(Vec<u64>);

impl Writes {
    fn add(&mut self, write: usize) {
        let word = write / 64;
        if self.0.len() <= word {
            self.0.resize(word + 1, 0);
        }
        self.0[word] |= 1 << (write % 64);
    }

    fn has(&self, write: usize) -> bool {
        let word = self.0.get(write / 64);
        word.is_some_and(|word| word >> (write % 64) & 1 == 1)
    }

    /// A number above those of all its writes.
    fn end(&self) -> usize {
        self.0.len() * 64
    }

    fn add_all(&mut self, others: &Self) {
        let length = self.0.len().max(others.0.len());
        self.0.resize(length, 0);
        for (word, other) in self.0.iter_mut().zip(&others.0) {
            *word |= other;
        }
    }
}

/// Order of the writes and reads of a run, as far as it has got.
struct Causality<'a> {
    operations: &'a [ClientRequest],
    /// The requests that write, by their number among these.
    writes: Vec<u32>,
    /// The writes that happened before each of them.
    before: Vec<Writes>,
    /// The writes of each key, in the order in which they began.
    of_key: BTreeMap<u32, Vec<usize>>,
    /// The writes that happened before the next request of each user.
    seen: BTreeMap<(u16, u32), Writes>,
}

impl<'a> Causality<'a> {
    fn new(operations: &'a [ClientRequest]) -> Self {
        let writes = (0..).zip(operations).filter(|(_, own)| own.kind.mutates());
        let writes: Vec<u32> = writes.map(|(request, _)| request).collect();
        let mut of_key: BTreeMap<u32, Vec<usize>> = BTreeMap::new();
        for (write, request) in writes.iter().enumerate() {
            let key = operations[*request as usize].key;
            of_key.entry(key).or_default().push(write);
        }
        Self {
            operations,
            before: vec![Writes::default(); writes.len()],
            writes,
            of_key,
            seen: BTreeMap::new(),
        }
    }

    /// Number of the write of a value.
    fn write_of(&self, value: u32) -> Option<usize> {
        let request = value.checked_sub(written_by(0))?;
        self.writes.binary_search(&request).ok()
    }

    /// A write begins: all that its user has seen happened before it.
    fn begin(&mut self, write: usize) {
        let own = &self.operations[self.writes[write] as usize];
        if let Some(seen) = self.seen.get(&(own.client, own.user)) {
            self.before[write] = seen.clone();
        }
    }

    /// A user has seen a write, and with it all that happened before it.
    fn see(&mut self, user: (u16, u32), write: usize) {
        let seen = self.seen.entry(user).or_default();
        if !seen.has(write) {
            seen.add_all(&self.before[write]);
            seen.add(write);
        }
    }

    /// The write that a read misses, if what it returned had happened before it. One that began earlier than that cannot be it.
    fn missed(&self, read: &ClientRequest) -> Option<u32> {
        let seen = self.seen.get(&(read.client, read.user))?;
        let returned = self.write_of(read.value);
        if returned.is_none() && read.value != 0 {
            return None;
        }
        let all = self.of_key.get(&read.key)?;
        let of_key = all[..all.partition_point(|write| *write < seen.end())]
            .iter()
            .rev();
        let newer = of_key.take_while(|write| returned.is_none_or(|returned| **write > returned));
        let mut missed = newer.filter(|write| {
            seen.has(**write) && returned.is_none_or(|returned| self.before[**write].has(returned))
        });
        missed.next().map(|write| self.writes[*write])
    }
}

/// A read that misses a write.
struct Gap {
    read: u32,
    missed: u32,
}

/// Number of reads of users who had seen something, and those that miss a write that had happened before them.
fn gaps(operations: &[ClientRequest], turns: &[Turn]) -> (u32, Vec<Gap>) {
    let mut causality = Causality::new(operations);
    let (mut judged, mut gaps) = (0, Vec::new());
    // What a user has seen matters as long as there is another request to come.
    let by_user = (0..).zip(operations);
    let last: BTreeMap<_, u32> = by_user
        .map(|(request, own)| ((own.client, own.user), request))
        .collect();
    let mut begun = 0;
    for &(at, request, ends) in turns {
        // Those that nobody knows the outcome of, too: somebody may read them.
        while let Some(write) = causality.writes.get(begun)
            && (operations[*write as usize].arrived, *write) <= (at, request)
        {
            causality.begin(begun);
            begun += 1;
        }
        let own = &operations[request as usize];
        let user = (own.client, own.user);
        if ends && last[&user] > request {
            if let Some(write) = causality.write_of(own.value) {
                causality.see(user, write);
            }
        } else if !ends && !own.kind.mutates() && causality.seen.contains_key(&user) {
            judged += 1;
            let missed = causality.missed(own);
            gaps.extend(missed.map(|missed| Gap {
                read: request,
                missed,
            }));
        }
    }
    (judged, gaps)
}

/// Why nothing can be said of sessions.
pub(super) const NOBODY_CAME_BACK: &str = "No user sent a second request, so causal consistency cannot be checked. In an open-loop workload, every request comes from a new user unless the workload sets `users`.";

fn judge(operations: &[ClientRequest], turns: &[Turn]) -> Judgement {
    let writes = operations.iter().filter(|own| own.kind.mutates()).count();
    if writes > WRITES {
        return Judgement::inconclusive(format!(
            "The run has too many writes to check causal consistency: {writes} writes, above the limit of {WRITES}."
        ));
    }
    let (judged, gaps) = gaps(operations, turns);
    if judged == 0 {
        return Judgement::inconclusive(NOBODY_CAME_BACK.to_owned());
    }
    let Some(first) = gaps.first() else {
        return Judgement::checked(
            judged as usize,
            "reads",
            "No user saw a write without also seeing the writes that causally precede it."
                .to_owned(),
            None,
        );
    };
    let own = &operations[first.read as usize];
    let says = format!(
        "Found {}. At {:.3} s, a read of key {} (request #{}) missed the write of request #{}, although the user had already seen a value that causally depends on that write.",
        counted(gaps.len() as u32, "violation", "violations"),
        own.arrived.as_secs(),
        own.key,
        first.read,
        first.missed
    );
    let evidence = Evidence {
        at: own.arrived.as_secs(),
        requests: vec![first.missed, first.read],
        processes: Vec::new(),
        says: says.clone(),
    };
    Judgement::failed(says, evidence)
}

#[cfg(test)]
pub(super) mod tests {
    use netsplit_base::summary::Holds;
    use netsplit_base::time::Instant;
    use netsplit_engine::vocabulary::{Outcome, Verb};

    use super::*;
    use crate::evaluation::stores::sessions::turns;

    /// A request of a user that takes a nanosecond; a write has a value of its own.
    fn request(user: u32, at: u64, verb: Verb, key: u32, value: u32) -> ClientRequest {
        ClientRequest {
            arrived: Instant(at),
            completed: Instant(at + 1),
            client: 0,
            user,
            kind: verb,
            key,
            value,
            outcome: Some(Outcome::Success),
            endings: 1,
        }
    }

    /// Requests, of which the writes get the values of their places.
    pub(in crate::evaluation) fn requests(
        requests: &[(u32, Verb, u32, u32)],
    ) -> Vec<ClientRequest> {
        let made = (0..)
            .zip(requests)
            .map(|(place, (user, verb, key, value))| {
                let value = if verb.mutates() {
                    written_by(place)
                } else {
                    *value
                };
                request(*user, 10 * u64::from(place), *verb, *key, value)
            });
        made.collect()
    }

    fn judge(all: &[ClientRequest]) -> Judgement {
        super::judge(all, &turns(all))
    }

    fn holds(asked: &[(u32, Verb, u32, u32)]) -> Holds {
        judge(&requests(asked)).holds
    }

    use Verb::{Read, Write};

    #[test]
    fn an_effect_comes_with_its_cause() {
        let photo_and_comment = [(1, Write, 7, 0), (1, Write, 8, 0), (2, Read, 8, 2)];
        let then = |value| {
            let read = [(2, Read, 7, value)];
            holds(&[&photo_and_comment[..], &read].concat())
        };
        assert_eq!(then(0), Holds::No);
        assert_eq!(then(1), Holds::Yes);
    }

    #[test]
    fn causes_pass_from_user_to_user() {
        let chain = [
            (1, Write, 7, 0),
            (1, Write, 7, 0),
            (2, Read, 7, 2),
            (2, Write, 8, 0),
            (3, Read, 8, 4),
        ];
        let then = |value| {
            let read = [(3, Read, 7, value)];
            holds(&[&chain[..], &read].concat())
        };
        assert_eq!([0, 1, 2].map(then), [Holds::No, Holds::No, Holds::Yes]);
    }

    #[test]
    fn writes_that_know_nothing_of_each_other_have_no_order() {
        let concurrent = [
            (1, Write, 7, 0),
            (2, Write, 7, 0),
            (3, Read, 7, 2),
            (3, Read, 7, 1),
        ];
        assert_eq!(holds(&concurrent), Holds::Yes);
    }

    #[test]
    fn nobody_who_came_once_can_miss_anything() {
        let strangers = [(1, Write, 7, 0), (2, Read, 7, 0), (3, Read, 7, 1)];
        assert_eq!(holds(&strangers), Holds::Undecided);
        let same = [(1, Write, 7, 0), (1, Read, 7, 0)];
        assert_eq!(holds(&same), Holds::No);
    }

    #[test]
    fn a_write_that_timed_out_is_ordered_with_nothing_after_it() {
        let mut requests = vec![
            request(1, 0, Write, 7, 1),
            request(1, 10, Write, 7, 2),
            request(1, 20, Read, 7, 2),
            request(1, 30, Read, 7, 1),
        ];
        assert_eq!(judge(&requests).holds, Holds::No);
        requests[0].outcome = Some(Outcome::Timeout);
        assert_eq!(judge(&requests).holds, Holds::Yes, "it may have come late");
    }
}
