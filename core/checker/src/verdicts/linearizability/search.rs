//! The search for an order: just-in-time linearization with memoisation.
//!
//! ```text
//!   configuration = operations ordered so far (set) + state
//!   candidates    = operations called before the first return in the list
//!
//!       call a   call b   return b   call c   return a   return c
//!       ^^^^^^   ^^^^^^   ^ first return: a or b comes next, c cannot
//! ```
//!
//! To order an operation, its call and return are unlinked from the list; to undo that, they are linked again.
//! A configuration from which no order was found is remembered and never tried twice. Sources: Wing and Gong 1993, "Testing and
//! verifying concurrent objects"; Lowe 2017, "Testing for linearizability", section 4 (just-in-time linearization, memory);
//! Horn and Kroening 2015, "Faster linearizability checking via P-compositionality".
//!
//! Five pruning rules are added, none of which loses a valid order:
//!
//! 1. An enabled read-only candidate is ordered at once and never reconsidered: in any order that
//!    continues from here it can be moved to the front, since it changes no state and nothing must precede it.
//! 2. An operation of unknown outcome is ordered only if it changes the state, and what follows it is something that could not have come before it.
//!    Otherwise it could be moved behind its successor (it has no return, so it may come later) or be left out
//!    (where a write follows, no read observes it). Read-only candidates have all been taken before (1),
//!    and a compare-and-set that is possible only now depends on it; so the rule is: no write follows it directly.
//! 3. The unobserved state is reached by an operation of unknown outcome only if a failed compare-and-set
//!    needs it (see `problem`).
//!
//! 4. A write of an unobserved value goes before any other write, if no failed compare-and-set
//!    needs the difference: moved there from where it stood, it is replaced at once, and no read misses it.
//! 5. A configuration in which some read can no longer find its value is not entered (see `value_counts`).
//!
//! The search tracks the furthest first return that it reached. All operations that completed before that return can be ordered.

use std::iter;

use super::memo::Memo;
use super::model::{Effect, State};
use super::problem::{Class, Known, NONE, Problem};
use super::value_counts::{ValueCounts, ValueUse};

/// Result of a search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum SearchResult {
    /// A valid order exists.
    Ordered,
    /// No order exists. The operations that completed before the one with this index can be ordered.
    Stuck(usize),
    /// The step budget ran out.
    Undecided,
}

/// Searches for an order in at most `steps` steps, and subtracts those that it used.
pub(super) fn search(problem: &Problem<'_>, steps: &mut u64) -> SearchResult {
    let mut search = Search::new(problem, *steps);
    let answer = search.run();
    *steps = search.steps;
    answer
}

struct Search<'p> {
    problem: &'p Problem<'p>,
    /// A circular doubly linked list, with node 0 as its head.
    next: Vec<u32>,
    previous: Vec<u32>,
    state: State,
    /// True if an operation of unknown outcome was ordered last.
    follows_indeterminate: bool,
    /// Bit set of the operations of known outcome that are ordered.
    ordered: Vec<u64>,
    /// Number of completed operations still to order.
    left: usize,
    /// Number of ordered operations of each class.
    used: Vec<u32>,
    /// The index of the first class that still has unordered operations.
    first_open_class: usize,
    value_counts: ValueCounts<'p>,
    stack: Vec<Frame>,
    memo: Memo,
    key: Vec<u64>,
    steps: u64,
    furthest: u32,
}

/// An ordered operation, and the state to return to.
struct Frame {
    choice: Choice,
    state: State,
    follows_indeterminate: bool,
}

/// The operation that is ordered next.
#[derive(Clone, Copy)]
enum Choice {
    /// A read-only operation, by its call node. It has no alternatives to try.
    ReadOnly(u32),
    /// An operation of known outcome, by the node of its call.
    Known(u32),
    /// The next operation of a class.
    Indeterminate(u32),
}

impl<'p> Search<'p> {
    fn new(problem: &'p Problem<'p>, steps: u64) -> Self {
        let nodes = problem.nodes.len() as u32;
        Self {
            problem,
            next: (1..nodes).chain([0]).collect(),
            previous: [nodes - 1].into_iter().chain(0..nodes - 1).collect(),
            state: problem.initial,
            follows_indeterminate: false,
            ordered: vec![0; problem.known.len().div_ceil(64)],
            left: problem.known.len(),
            used: vec![0; problem.classes.len()],
            first_open_class: 0,
            value_counts: ValueCounts::new(problem),
            stack: Vec::with_capacity(problem.known.len()),
            memo: Memo::new(),
            key: Vec::new(),
            steps,
            furthest: 0,
        }
    }

    fn run(&mut self) -> SearchResult {
        let mut last = None;
        while self.left > 0 {
            if self.steps == 0 {
                return SearchResult::Undecided;
            }
            let choice = match last {
                None => self.first_choice(),
                Some(choice) => self.choice_after(choice),
            };
            last = match choice {
                Some((choice, state)) => {
                    self.order(choice, state);
                    None
                }
                None => match self.undo() {
                    Some(choice) => Some(choice),
                    None => return SearchResult::Stuck(self.stuck()),
                },
            };
        }
        SearchResult::Ordered
    }

    fn stuck(&self) -> usize {
        let node = self.problem.nodes[self.furthest as usize];
        self.problem.known[node.known as usize].operation as usize
    }

    /// The first choice in the current configuration; `None` if the configuration was already visited.
    fn first_choice(&mut self) -> Option<(Choice, State)> {
        let mut node = self.next[0];
        while !self.problem.nodes[node as usize].is_return {
            self.steps = self.steps.saturating_sub(1);
            if let Some(state) = self.leads_to(node, true) {
                return Some((Choice::ReadOnly(node), state));
            }
            node = self.next[node as usize];
        }
        self.furthest = self.furthest.max(node);
        self.is_new(node)
            .then(|| self.known_from(self.next[0]))
            .flatten()
    }

    fn choice_after(&mut self, choice: Choice) -> Option<(Choice, State)> {
        match choice {
            Choice::ReadOnly(_) => None,
            Choice::Known(node) => self.known_from(self.next[node as usize]),
            Choice::Indeterminate(class) => self.indeterminate_from(class + 1),
        }
    }

    /// The first enabled, state-changing completed operation at or after `node`.
    fn known_from(&mut self, mut node: u32) -> Option<(Choice, State)> {
        let blind = self.blind_write();
        while !self.problem.nodes[node as usize].is_return {
            self.steps = self.steps.saturating_sub(1);
            let waits = blind.is_some_and(|blind| blind != node && self.is_write(node));
            if !waits && let Some(state) = self.leads_to(node, false) {
                return Some((Choice::Known(node), state));
            }
            node = self.next[node as usize];
        }
        self.indeterminate_before_return(0, node)
    }

    /// The first candidate that writes an unobserved value, if rule 4 applies.
    fn blind_write(&self) -> Option<u32> {
        if self.problem.difference_matters {
            return None;
        }
        self.candidates().find(|node| {
            let known = self.known(*node);
            let blind = known.effect == Effect::Write(State::UNOBSERVED);
            blind && self.may_follow(known.effect, known.after)
        })
    }

    fn is_write(&self, node: u32) -> bool {
        matches!(self.known(node).effect, Effect::Write(_))
    }

    /// The calls before the first return.
    fn candidates(&self) -> impl Iterator<Item = u32> {
        let next = |node: &u32| Some(self.next[*node as usize]);
        iter::successors(Some(self.next[0]), next)
            .take_while(|node| !self.problem.nodes[*node as usize].is_return)
    }

    fn known(&self, node: u32) -> &'p Known {
        let number = self.problem.nodes[node as usize].known;
        &self.problem.known[number as usize]
    }

    fn indeterminate_from(&mut self, class: u32) -> Option<(Choice, State)> {
        let last = self.candidates().last().unwrap_or(0);
        self.indeterminate_before_return(class, self.next[last as usize])
    }

    /// The first class at or after `first` whose next operation is enabled. `returns` is the first return in the list.
    fn indeterminate_before_return(&mut self, first: u32, returns: u32) -> Option<(Choice, State)> {
        let problem = self.problem;
        for index in self.first_open_class.max(first as usize)..problem.classes.len() {
            let class = &problem.classes[index];
            // Classes are sorted by their first invocation.
            if class.before[0] >= returns {
                break;
            }
            self.steps = self.steps.saturating_sub(1);
            if let Some(state) = self.may_lead_to(class, self.used[index], returns) {
                return Some((Choice::Indeterminate(index as u32), state));
            }
        }
        None
    }

    /// The state after the operation called at `node`, if it may come next. `read_only` selects read-only operations or all others.
    fn leads_to(&self, node: u32, read_only: bool) -> Option<State> {
        let known = self.known(node);
        if known.effect.is_read_only() != read_only || !self.may_follow(known.effect, known.after) {
            return None;
        }
        let state = self.problem.states.after(self.state, known.effect)?;
        let loses = self
            .value_counts
            .loses_needed_value(known.value_use, self.state, state);
        (!loses).then_some(state)
    }

    fn may_lead_to(&self, class: &Class, used: u32, returns: u32) -> Option<State> {
        let before = *class.before.get(used as usize)?;
        if before >= returns || !self.may_follow(class.effect, class.after) {
            return None;
        }
        let state = self.problem.states.after(self.state, class.effect)?;
        let matters = state != State::UNOBSERVED || self.problem.difference_matters;
        let loses = self
            .value_counts
            .loses_needed_value(class.value_use, self.state, state);
        (state != self.state && matters && !loses && self.enables_operation(state)).then_some(state)
    }

    /// True if `state` may enable another operation.
    fn enables_operation(&self, state: State) -> bool {
        let by_known = |node| {
            let effect = self.known(node).effect;
            let read_only = !matches!(effect, Effect::Write(_));
            read_only && self.problem.states.after(state, effect).is_some()
        };
        self.problem.chains.contains(&state)
            || self.candidates().any(by_known)
            || self.problem.states.has_appends()
    }

    fn may_follow(&self, effect: Effect, after: u32) -> bool {
        let useless = self.follows_indeterminate && matches!(effect, Effect::Write(_));
        !useless && (after == NONE || self.is_ordered(after))
    }

    fn is_ordered(&self, known: u32) -> bool {
        self.ordered[known as usize / 64] >> (known % 64) & 1 == 1
    }

    fn order(&mut self, choice: Choice, state: State) {
        self.stack.push(Frame {
            choice,
            state: self.state,
            follows_indeterminate: self.follows_indeterminate,
        });
        self.state = state;
        self.follows_indeterminate = matches!(choice, Choice::Indeterminate(_));
        self.value_counts.remove_pending(self.value_use(choice));
        match choice {
            Choice::ReadOnly(call) | Choice::Known(call) => {
                self.toggle(call);
                self.left -= 1;
                self.unlink(call);
                self.unlink(self.returns(call));
            }
            Choice::Indeterminate(class) => self.consume_from_class(class as usize),
        }
    }

    fn consume_from_class(&mut self, class: usize) {
        self.used[class] += 1;
        let left = &self.problem.classes[self.first_open_class..];
        let used = &self.used[self.first_open_class..];
        let is_used_up = |(class, used): &(&Class, &u32)| class.before.len() == **used as usize;
        self.first_open_class += left.iter().zip(used).take_while(is_used_up).count();
    }

    /// Undoes choices up to and including the last one that had an alternative, and returns that one.
    fn undo(&mut self) -> Option<Choice> {
        loop {
            let frame = self.stack.pop()?;
            self.state = frame.state;
            self.follows_indeterminate = frame.follows_indeterminate;
            self.value_counts.add_pending(self.value_use(frame.choice));
            match frame.choice {
                Choice::ReadOnly(call) | Choice::Known(call) => {
                    self.link(self.returns(call));
                    self.link(call);
                    self.left += 1;
                    self.toggle(call);
                }
                Choice::Indeterminate(class) => {
                    self.used[class as usize] -= 1;
                    self.first_open_class = self.first_open_class.min(class as usize);
                }
            }
            if !matches!(frame.choice, Choice::ReadOnly(_)) {
                return Some(frame.choice);
            }
        }
    }

    fn value_use(&self, choice: Choice) -> ValueUse {
        match choice {
            Choice::ReadOnly(call) | Choice::Known(call) => self.known(call).value_use,
            Choice::Indeterminate(class) => self.problem.classes[class as usize].value_use,
        }
    }

    fn returns(&self, call: u32) -> u32 {
        self.known(call).returns
    }

    fn toggle(&mut self, call: u32) {
        let number = self.problem.nodes[call as usize].known;
        self.ordered[number as usize / 64] ^= 1 << (number % 64);
    }

    fn unlink(&mut self, node: u32) {
        let (before, behind) = (self.previous[node as usize], self.next[node as usize]);
        self.next[before as usize] = behind;
        self.previous[behind as usize] = before;
    }

    fn link(&mut self, node: u32) {
        let (before, behind) = (self.previous[node as usize], self.next[node as usize]);
        self.next[before as usize] = node;
        self.previous[behind as usize] = node;
    }

    /// Memoises the current configuration, and returns false if it was already visited. `returns` is the first return in the list.
    ///
    /// All operations called before the first call in the list are ordered, and none called after the first return is. So
    /// only the words of the bitset in between are kept, and likewise of the classes: keys stay short however long the history is.
    fn is_new(&mut self, returns: u32) -> bool {
        let nodes = &self.problem.nodes;
        let first = nodes[self.next[0] as usize].known as usize / 64;
        let end = (nodes[returns as usize].called as usize).div_ceil(64);
        let window = &self.ordered[first..end];
        self.key.clear();
        self.key.extend([
            u64::from(self.follows_indeterminate),
            self.state.word(),
            self.first_open_class as u64,
            first as u64,
            window.len() as u64,
        ]);
        self.key.extend_from_slice(window);
        for class in self.first_open_class..self.used.len() {
            if self.problem.classes[class].before[0] >= returns {
                break;
            }
            if self.used[class] > 0 {
                let used = u64::from(self.used[class]);
                self.key.push((class as u64) << 32 | used);
            }
        }
        self.memo.insert(&self.key)
    }
}
