//! The session guarantees on writes: whoever sees a write also sees what its author had written, or had read, before it.
//!
//! ```text
//! monotonic writes      author   write x --- write y
//! writes follow reads   author   read x ---- write y
//!                       reader                        read y --- read x: an older value
//! ```
//!
//! A value is older as it is for the guarantees on reads, or because the author of a write of the same key knew it. Chains through more users
//! are a matter of causal consistency.
//!
//! Source: Terry et al. 1994, "Session guarantees for weakly consistent replicated data", sections 3.3 and 3.4.

use std::collections::BTreeMap;

use netsplit_base::summary::Evidence;
use netsplit_engine::observer::{Derived, Facts, Judgement};
use netsplit_engine::recording::ClientRequest;

use super::causal::NOBODY_CAME_BACK;
use super::sessions::{Turn, Turns, is_older, source};

/// Authors that are looked at for each request, on average. Only stale reads need any.
const STEPS: usize = 64;

/// The verdicts by what authors had written, and by what they had read.
struct Judged([Judgement; 2]);

impl Derived for Judged {
    fn of(facts: &Facts<'_>) -> Self {
        Self(judge(&facts.recording.operations, &facts.get::<Turns>().0))
    }
}

pub(super) fn monotonic_writes(facts: &Facts<'_>) -> Judgement {
    facts.get::<Judged>().0[0].clone()
}

pub(super) fn writes_follow_reads(facts: &Facts<'_>) -> Judgement {
    facts.get::<Judged>().0[1].clone()
}

fn judge(operations: &[ClientRequest], turns: &[Turn]) -> [Judgement; 2] {
    [true, false].map(|of_writes| {
        let known = Known {
            operations,
            of_writes,
            ..Known::default()
        };
        known.judge(turns)
    })
}

type User = (u16, u32);

/// The knowledge of users so far. A write is named by its request, so one that began later has a higher number.
#[derive(Default)]
struct Known<'a> {
    operations: &'a [ClientRequest],
    /// True if a write depends on the writes of its author, false if on the reads.
    of_writes: bool,
    /// By author and key: ever newer writes that later ones depend on, each after the request that brought it.
    causes: BTreeMap<(User, u32), Vec<(u32, u32)>>,
    /// By author and write: the request that brought it first.
    brought: BTreeMap<(User, u32), u32>,
    /// By key: the newest of all causes.
    newest: BTreeMap<u32, u32>,
    /// By reader and author: the newest write that was read, and the read.
    seen: BTreeMap<User, BTreeMap<User, (u32, u32)>>,
    /// The same by reader and key, of the last read.
    last: BTreeMap<(User, u32), (u32, u32)>,
    steps: usize,
}

impl Known<'_> {
    fn request(&self, request: u32) -> ClientRequest {
        self.operations[request as usize]
    }

    fn user(&self, request: u32) -> User {
        (self.request(request).client, self.request(request).user)
    }

    fn precedes(&self, first: u32, second: u32) -> bool {
        (self.request(first).completed, first) < (self.request(second).arrived, second)
    }

    fn judge(mut self, turns: &[Turn]) -> Judgement {
        let mut came_back = false;
        for &(_, request, ends) in turns {
            if ends {
                self.learn(request);
            } else if !self.request(request).kind.mutates() {
                came_back |= self.seen.contains_key(&self.user(request));
                if let Some(chain) = self.reversed(request).or_else(|| self.missed(request)) {
                    return self.broken(chain, request);
                }
            }
            if self.steps / STEPS > self.operations.len() {
                return Judgement::inconclusive(format!(
                    "The check is inconclusive, because tracing the causal dependencies of stale reads exceeded the limit of {STEPS} steps per request."
                ));
            }
        }
        if !came_back {
            return Judgement::inconclusive(NOBODY_CAME_BACK.to_owned());
        }
        let says = format!(
            "Every user who saw a write also saw the values that the writer had {} before making that write.",
            self.done()
        );
        let cases = if self.of_writes {
            "acknowledged writes"
        } else {
            "reads of a written value"
        };
        Judgement::checked(self.causes.len(), cases, says, None)
    }

    /// A request has ended.
    fn learn(&mut self, request: u32) {
        let (own, user) = (self.request(request), self.user(request));
        let Some(write) = source(self.operations, &own) else {
            return;
        };
        if own.kind.mutates() == self.of_writes {
            self.brought.entry((user, write)).or_insert(request);
            let newest = self.newest.entry(own.key).or_default();
            *newest = write.max(*newest);
            let causes = self.causes.entry((user, own.key)).or_default();
            if causes.last().is_none_or(|(_, last)| *last < write) {
                causes.push((request, write));
            }
        }
        if !own.kind.mutates() {
            let author = self.user(write);
            let seen = self
                .seen
                .entry(user)
                .or_default()
                .entry(author)
                .or_default();
            *seen = (write, request).max(*seen);
            self.last.insert((user, own.key), (write, request));
        }
    }

    /// The cause, the write and the read of it, if a read returns the very value that this write replaced.
    fn reversed(&self, read: u32) -> Option<[u32; 3]> {
        let own = self.request(read);
        let (write, seen) = *self.last.get(&(self.user(read), own.key))?;
        let returned = source(self.operations, &own)?;
        let cause = *self.brought.get(&(self.user(write), returned))?;
        self.precedes(cause, write).then_some([cause, write, seen])
    }

    /// The same three, if a read returns something older than the cause of a write that its user has seen.
    fn missed(&mut self, read: u32) -> Option<[u32; 3]> {
        let (own, all) = (self.request(read), self.operations);
        let misses = |write: u32| is_older(all, own.value, all[write as usize].arrived);
        self.newest.get(&own.key).filter(|write| misses(**write))?;
        let authors = self.seen.get(&self.user(read))?;
        self.steps += authors.len();
        authors.iter().find_map(|(author, &(write, seen))| {
            let causes = self.causes.get(&(*author, own.key))?;
            let before = causes.partition_point(|(cause, _)| self.precedes(*cause, write));
            let (cause, needed) = *causes[..before].last()?;
            misses(needed).then_some([cause, write, seen])
        })
    }

    fn done(&self) -> &'static str {
        if self.of_writes { "written" } else { "read" }
    }

    fn broken(&self, [cause, write, seen]: [u32; 3], read: u32) -> Judgement {
        let own = self.request(read);
        let (at, key, done) = (own.arrived.as_secs(), own.key, self.done());
        let says = format!(
            "A user had {done} key {key} (request #{cause}) before making a write (request #{write}). A reader saw that write (request #{seen}), but then read a stale value of key {key} at {at:.3} s (request #{read})."
        );
        let evidence = Evidence {
            at,
            requests: vec![cause, write, seen, read],
            processes: Vec::new(),
            says: says.clone(),
        };
        Judgement::failed(says, evidence)
    }
}

#[cfg(test)]
mod tests {
    use netsplit_base::summary::Holds::{self, No, Undecided, Yes};
    use netsplit_engine::vocabulary::Verb::{Read, Write};

    use super::*;
    use crate::evaluation::stores::causal::tests::requests;
    use crate::evaluation::stores::sessions::turns;

    fn judge(all: &[ClientRequest]) -> [Judgement; 2] {
        super::judge(all, &turns(all))
    }

    fn holds(all: &[ClientRequest]) -> [Holds; 2] {
        judge(all).map(|judgement| judgement.holds)
    }

    #[test]
    fn a_write_comes_with_those_of_its_author_that_had_ended() {
        let mut all = requests(&[
            (1, Write, 7, 0),
            (1, Write, 8, 0),
            (2, Read, 8, 2),
            (2, Read, 7, 0),
        ]);
        assert_eq!(holds(&all), [No, Yes]);
        assert_eq!(holds(&all[..3]), [Undecided; 2]);
        all[0].completed.0 = 15;
        assert_eq!(holds(&all), [Yes; 2]);
    }

    #[test]
    fn a_write_comes_with_what_its_author_had_read() {
        let mut all = requests(&[
            (1, Write, 7, 0),
            (2, Read, 7, 1),
            (2, Write, 8, 0),
            (3, Read, 8, 3),
            (3, Read, 7, 0),
        ]);
        assert_eq!(holds(&all), [Yes, No]);
        let [_, broken] = judge(&all);
        assert_eq!(broken.evidence.unwrap().requests, [1, 2, 3, 4]);
        all[4].value = 1;
        assert_eq!(holds(&all), [Yes; 2]);
    }

    #[test]
    fn a_write_does_not_lose_to_the_one_that_it_replaced() {
        let all = requests(&[
            (1, Write, 7, 0),
            (1, Write, 7, 0),
            (2, Read, 7, 2),
            (2, Read, 7, 1),
        ]);
        assert_eq!(holds(&all), [No, Yes]);
    }
}
