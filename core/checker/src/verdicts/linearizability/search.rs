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
//! 2. An indeterminate operation is ordered only if it changes the state and enables its successor. Otherwise it could be moved
//!    after that successor (it has no return), or dropped if the successor is a write that hides it. Rule 1 has already taken the
//!    enabled reads, and a newly enabled compare-and-set depends on the operation, so in practice no write may follow it directly.
//! 3. An indeterminate operation may produce the unobserved state only if a failed compare-and-set needs that state (see `problem`).
//! 4. A write of an unobserved value goes before any other write, unless a failed compare-and-set needs the value to differ. In that
//!    position the value is overwritten at once, so no read is affected.
//! 5. A configuration in which some read can no longer find its value is not entered (see `value_counts`).
//!
//! The search records the furthest point that the list's first return ever reached. All operations that completed before that return can be ordered.

use std::iter;

use super::memo::VisitedSet;
use super::model::{Effect, State};
use super::problem::{IndeterminateClass, KnownOperation, NO_INDEX, SearchProblem};
use super::value_counts::{ValueCounts, ValueUse};

/// Result of a search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum SearchResult {
    /// A valid order exists.
    Ordered,
    /// No valid order exists. Holds the index of the operation at which the search got stuck; all operations that completed earlier can be ordered.
    Stuck(usize),
    /// The step budget ran out.
    Undecided,
}

/// Searches for a valid order within the budget `steps`, and deducts the steps used.
pub(super) fn search(problem: &SearchProblem<'_>, steps: &mut u64) -> SearchResult {
    let mut search = Search::new(problem, *steps);
    let result = search.run();
    *steps = search.steps_left;
    result
}

struct Search<'p> {
    problem: &'p SearchProblem<'p>,
    /// `next` and `previous` link the unordered calls and returns into a circular list, with node 0 as its head.
    next: Vec<u32>,
    previous: Vec<u32>,
    state: State,
    /// True if the most recently ordered operation is indeterminate.
    follows_indeterminate: bool,
    /// A bit set of the completed operations that have been ordered.
    ordered_bits: Vec<u64>,
    /// Number of completed operations still to order.
    unordered_count: usize,
    /// Number of ordered operations of each class.
    used_per_class: Vec<u32>,
    /// The index of the first class that still has unordered operations.
    first_open_class: usize,
    value_counts: ValueCounts<'p>,
    stack: Vec<Frame>,
    memo: VisitedSet,
    memo_key: Vec<u64>,
    steps_left: u64,
    furthest_node: u32,
}

/// A choice on the search stack, with the state to restore when backtracking.
struct Frame {
    choice: Choice,
    state: State,
    follows_indeterminate: bool,
}

/// The operation that is ordered next.
#[derive(Clone, Copy)]
enum Choice {
    /// A read-only operation, identified by its call node. Backtracking tries no alternative to this choice.
    ReadOnly(u32),
    /// A completed operation, identified by its call node.
    Known(u32),
    /// The next unused operation in this class of indeterminate operations.
    Indeterminate(u32),
}

impl<'p> Search<'p> {
    fn new(problem: &'p SearchProblem<'p>, steps: u64) -> Self {
        let node_count = problem.nodes.len() as u32;
        Self {
            problem,
            next: (1..node_count).chain([0]).collect(),
            previous: [node_count - 1].into_iter().chain(0..node_count - 1).collect(),
            state: problem.initial_state,
            follows_indeterminate: false,
            ordered_bits: vec![0; problem.known_operations.len().div_ceil(64)],
            unordered_count: problem.known_operations.len(),
            used_per_class: vec![0; problem.classes.len()],
            first_open_class: 0,
            value_counts: ValueCounts::new(problem),
            stack: Vec::with_capacity(problem.known_operations.len()),
            memo: VisitedSet::new(),
            memo_key: Vec::new(),
            steps_left: steps,
            furthest_node: 0,
        }
    }

    fn run(&mut self) -> SearchResult {
        let mut undone_choice = None;
        while self.unordered_count > 0 {
            if self.steps_left == 0 {
                return SearchResult::Undecided;
            }
            let choice = match undone_choice {
                None => self.first_choice(),
                Some(choice) => self.choice_after(choice),
            };
            undone_choice = match choice {
                Some((choice, state)) => {
                    self.apply_choice(choice, state);
                    None
                }
                None => match self.backtrack() {
                    Some(choice) => Some(choice),
                    None => return SearchResult::Stuck(self.stuck_operation()),
                },
            };
        }
        SearchResult::Ordered
    }

    fn stuck_operation(&self) -> usize {
        let node = self.problem.nodes[self.furthest_node as usize];
        self.problem.known_operations[node.known_index as usize].index as usize
    }

    /// The first choice in the current configuration; `None` if the configuration was already visited.
    fn first_choice(&mut self) -> Option<(Choice, State)> {
        let mut node = self.next[0];
        while !self.problem.nodes[node as usize].is_return {
            self.steps_left = self.steps_left.saturating_sub(1);
            if let Some(state) = self.state_after_call(node, true) {
                return Some((Choice::ReadOnly(node), state));
            }
            node = self.next[node as usize];
        }
        self.furthest_node = self.furthest_node.max(node);
        self.mark_visited(node).then(|| self.next_completed_choice(self.next[0])).flatten()
    }

    fn choice_after(&mut self, choice: Choice) -> Option<(Choice, State)> {
        match choice {
            Choice::ReadOnly(_) => None,
            Choice::Known(node) => self.next_completed_choice(self.next[node as usize]),
            Choice::Indeterminate(class) => self.next_indeterminate_choice(class + 1),
        }
    }

    /// The first enabled, state-changing completed operation at or after `node`.
    fn next_completed_choice(&mut self, mut node: u32) -> Option<(Choice, State)> {
        let priority_write = self.unobserved_write();
        while !self.problem.nodes[node as usize].is_return {
            self.steps_left = self.steps_left.saturating_sub(1);
            let must_wait =
                priority_write.is_some_and(|write| write != node && self.is_write(node));
            if !must_wait && let Some(state) = self.state_after_call(node, false) {
                return Some((Choice::Known(node), state));
            }
            node = self.next[node as usize];
        }
        self.indeterminate_before_return(0, node)
    }

    /// The first candidate that writes an unobserved value, if pruning rule 4 in the module documentation applies.
    fn unobserved_write(&self) -> Option<u32> {
        if self.problem.difference_matters {
            return None;
        }
        self.candidates().find(|node| {
            let operation = self.operation_at(*node);
            let is_unobserved = operation.effect == Effect::Write(State::UNOBSERVED);
            is_unobserved && self.may_follow(operation.effect, operation.predecessor)
        })
    }

    fn is_write(&self, node: u32) -> bool {
        matches!(self.operation_at(node).effect, Effect::Write(_))
    }

    /// The call nodes that precede the list's first return. Only these operations can be ordered next.
    fn candidates(&self) -> impl Iterator<Item = u32> {
        let next = |node: &u32| Some(self.next[*node as usize]);
        iter::successors(Some(self.next[0]), next)
            .take_while(|node| !self.problem.nodes[*node as usize].is_return)
    }

    fn operation_at(&self, node: u32) -> &'p KnownOperation {
        let index = self.problem.nodes[node as usize].known_index;
        &self.problem.known_operations[index as usize]
    }

    fn next_indeterminate_choice(&mut self, class: u32) -> Option<(Choice, State)> {
        let last_candidate = self.candidates().last().unwrap_or(0);
        self.indeterminate_before_return(class, self.next[last_candidate as usize])
    }

    /// Finds the first class at or after `start_class` whose next operation can be ordered now.
    fn indeterminate_before_return(
        &mut self,
        start_class: u32,
        first_return: u32,
    ) -> Option<(Choice, State)> {
        let problem = self.problem;
        for index in self.first_open_class.max(start_class as usize)..problem.classes.len() {
            let class = &problem.classes[index];
            // Classes are sorted by their first invocation.
            if class.call_positions[0] >= first_return {
                break;
            }
            self.steps_left = self.steps_left.saturating_sub(1);
            if let Some(state) =
                self.state_after_class(class, self.used_per_class[index], first_return)
            {
                return Some((Choice::Indeterminate(index as u32), state));
            }
        }
        None
    }

    /// The state after the operation called at `node`, if it may come next. `read_only` selects read-only operations or all others.
    fn state_after_call(&self, node: u32, read_only: bool) -> Option<State> {
        let operation = self.operation_at(node);
        if operation.effect.is_read_only() != read_only
            || !self.may_follow(operation.effect, operation.predecessor)
        {
            return None;
        }
        let state = self.problem.states.state_after(self.state, operation.effect)?;
        let loses_value =
            self.value_counts.loses_needed_value(operation.value_use, self.state, state);
        (!loses_value).then_some(state)
    }

    fn state_after_class(
        &self,
        class: &IndeterminateClass,
        used_count: u32,
        first_return: u32,
    ) -> Option<State> {
        let call_position = *class.call_positions.get(used_count as usize)?;
        if call_position >= first_return || !self.may_follow(class.effect, class.predecessor) {
            return None;
        }
        let state = self.problem.states.state_after(self.state, class.effect)?;
        let is_observable = state != State::UNOBSERVED || self.problem.difference_matters;
        let loses_value = self.value_counts.loses_needed_value(class.value_use, self.state, state);
        (state != self.state && is_observable && !loses_value && self.enables_operation(state))
            .then_some(state)
    }

    /// True if `state` may enable another operation.
    fn enables_operation(&self, state: State) -> bool {
        let is_enabled = |node| {
            let effect = self.operation_at(node).effect;
            let depends_on_state = !matches!(effect, Effect::Write(_));
            depends_on_state && self.problem.states.state_after(state, effect).is_some()
        };
        self.problem.cas_expected_states.contains(&state)
            || self.candidates().any(is_enabled)
            || self.problem.states.has_appends()
    }

    fn may_follow(&self, effect: Effect, predecessor: u32) -> bool {
        let hides_indeterminate = self.follows_indeterminate && matches!(effect, Effect::Write(_));
        !hides_indeterminate && (predecessor == NO_INDEX || self.is_ordered(predecessor))
    }

    fn is_ordered(&self, index: u32) -> bool {
        self.ordered_bits[index as usize / 64] >> (index % 64) & 1 == 1
    }

    fn apply_choice(&mut self, choice: Choice, state: State) {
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
                self.toggle_ordered(call);
                self.unordered_count -= 1;
                self.unlink(call);
                self.unlink(self.return_node(call));
            }
            Choice::Indeterminate(class) => self.consume_from_class(class as usize),
        }
    }

    fn consume_from_class(&mut self, class: usize) {
        self.used_per_class[class] += 1;
        let open_classes = &self.problem.classes[self.first_open_class..];
        let used_counts = &self.used_per_class[self.first_open_class..];
        let is_used_up = |(class, used): &(&IndeterminateClass, &u32)| {
            class.call_positions.len() == **used as usize
        };
        self.first_open_class +=
            open_classes.iter().zip(used_counts).take_while(is_used_up).count();
    }

    /// Backtracks to the most recent choice that has an alternative, undoes that choice too, and returns it.
    fn backtrack(&mut self) -> Option<Choice> {
        loop {
            let frame = self.stack.pop()?;
            self.state = frame.state;
            self.follows_indeterminate = frame.follows_indeterminate;
            self.value_counts.add_pending(self.value_use(frame.choice));
            match frame.choice {
                Choice::ReadOnly(call) | Choice::Known(call) => {
                    self.link(self.return_node(call));
                    self.link(call);
                    self.unordered_count += 1;
                    self.toggle_ordered(call);
                }
                Choice::Indeterminate(class) => {
                    self.used_per_class[class as usize] -= 1;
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
            Choice::ReadOnly(call) | Choice::Known(call) => self.operation_at(call).value_use,
            Choice::Indeterminate(class) => self.problem.classes[class as usize].value_use,
        }
    }

    fn return_node(&self, call: u32) -> u32 {
        self.operation_at(call).return_node
    }

    fn toggle_ordered(&mut self, call: u32) {
        let index = self.problem.nodes[call as usize].known_index;
        self.ordered_bits[index as usize / 64] ^= 1 << (index % 64);
    }

    fn unlink(&mut self, node: u32) {
        let previous = self.previous[node as usize];
        let next = self.next[node as usize];
        self.next[previous as usize] = next;
        self.previous[next as usize] = previous;
    }

    fn link(&mut self, node: u32) {
        let previous = self.previous[node as usize];
        let next = self.next[node as usize];
        self.next[previous as usize] = node;
        self.previous[next as usize] = node;
    }

    /// Memoises the current configuration, and returns false if it was already visited.
    ///
    /// Every operation called before the list's first call is ordered, and no operation called after `first_return` is. The memo key therefore
    /// includes only the bit set words and classes between those two points, which keeps keys short in long histories.
    fn mark_visited(&mut self, first_return: u32) -> bool {
        let nodes = &self.problem.nodes;
        let first_word = nodes[self.next[0] as usize].known_index as usize / 64;
        let end_word = (nodes[first_return as usize].calls_before as usize).div_ceil(64);
        let window = &self.ordered_bits[first_word..end_word];
        self.memo_key.clear();
        self.memo_key.extend([
            u64::from(self.follows_indeterminate),
            self.state.memo_word(),
            self.first_open_class as u64,
            first_word as u64,
            window.len() as u64,
        ]);
        self.memo_key.extend_from_slice(window);
        for class in self.first_open_class..self.used_per_class.len() {
            if self.problem.classes[class].call_positions[0] >= first_return {
                break;
            }
            if self.used_per_class[class] > 0 {
                let used_count = u64::from(self.used_per_class[class]);
                self.memo_key.push((class as u64) << 32 | used_count);
            }
        }
        self.memo.insert(&self.memo_key)
    }
}
