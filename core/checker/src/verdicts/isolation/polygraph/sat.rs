//! Backtracking with conflict-driven clause learning, over variables that the caller creates on demand.
//!
//! Clauses are stored as nogoods: sets of literals that cannot all be true. The caller gives each nogood an ordered tag, and a derived nogood inherits
//! the greatest tag of its premises. A proof of unsatisfiability therefore yields the greatest tag that the proof used.
//!
//! Source: Eén and Sörensson 2003, "An Extensible SAT-solver" (watched literals, first unique implication point).

use netsplit_base::collections::SortedSet;
use std::ops::Not;

/// A boolean variable or its negation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Literal(u32);

impl Literal {
    pub(super) fn variable(self) -> usize {
        self.0 as usize / 2
    }

    pub(super) fn is_positive(self) -> bool {
        self.0.is_multiple_of(2)
    }
}

impl Not for Literal {
    type Output = Self;

    fn not(self) -> Self {
        Self(self.0 ^ 1)
    }
}

/// Literals that cannot all be true. The solver watches the first two.
#[derive(Clone)]
pub(super) struct Nogood<T> {
    pub(super) literals: Vec<Literal>,
    pub(super) tag: T,
}

#[derive(Clone, Copy)]
struct Assignment<T> {
    literal: Literal,
    /// The number of decisions up to this assignment. Assignments of level 0 are final.
    decision_level: usize,
    /// The nogood that implied the assignment; `None` for a decision.
    reason: Option<usize>,
    /// The greatest tag that this assignment depends on. Set only at decision level 0.
    tag: Option<T>,
}

pub(super) struct Solver<T> {
    assignments: Vec<Option<Assignment<T>>>,
    /// True literals, in assignment order.
    trail: Vec<Literal>,
    /// The number of literals on the trail that have been propagated.
    propagated_count: usize,
    /// For each decision, its position on the trail.
    decision_positions: Vec<usize>,
    nogoods: Vec<Nogood<T>>,
    /// For each literal, the nogoods that watch it.
    watches: Vec<Vec<usize>>,
}

impl<T: Copy + Ord> Solver<T> {
    pub(super) fn new() -> Self {
        Self {
            assignments: Vec::new(),
            trail: Vec::new(),
            propagated_count: 0,
            decision_positions: Vec::new(),
            nogoods: Vec::new(),
            watches: Vec::new(),
        }
    }

    /// Creates a variable and returns its positive literal.
    pub(super) fn add_variable(&mut self) -> Literal {
        self.assignments.push(None);
        self.watches.extend([Vec::new(), Vec::new()]);
        Literal(self.watches.len() as u32 - 2)
    }

    pub(super) fn is_true(&self, literal: Literal) -> bool {
        self.assignments[literal.variable()].is_some_and(|assignment| assignment.literal == literal)
    }

    /// Starts a new decision level by assuming that an unassigned literal is true.
    pub(super) fn decide(&mut self, literal: Literal) {
        self.decision_positions.push(self.trail.len());
        self.assign(literal, None);
    }

    fn assign(&mut self, literal: Literal, reason: Option<usize>) {
        let level = self.decision_positions.len();
        let final_reason = reason.filter(|_| level == 0);
        self.assignments[literal.variable()] = Some(Assignment {
            literal,
            decision_level: level,
            reason,
            tag: final_reason.map(|reason| self.max_tag(&self.nogoods[reason])),
        });
        self.trail.push(literal);
    }

    /// The greatest tag among a nogood and the level-0 assignments of its literals.
    fn max_tag(&self, nogood: &Nogood<T>) -> T {
        let literals = nogood.literals.iter();
        let tags = literals.filter_map(|literal| self.assignments[literal.variable()]?.tag);
        tags.fold(nogood.tag, T::max)
    }

    fn decision_level(&self, literal: Literal) -> usize {
        self.assignments[literal.variable()].map_or(0, |assignment| assignment.decision_level)
    }

    /// Propagates the next true literal and returns it; `None` if all have been propagated.
    ///
    /// # Errors
    /// Returns the violated nogood if propagation finds a conflict.
    pub(super) fn propagate(&mut self, steps: &mut u64) -> Result<Option<Literal>, Nogood<T>> {
        let Some(&literal) = self.trail.get(self.propagated_count) else {
            return Ok(None);
        };
        self.propagated_count += 1;
        let mut watch_index = 0;
        while let Some(&index) = self.watches[literal.0 as usize].get(watch_index) {
            if self.nogoods[index].literals[0] == literal {
                self.nogoods[index].literals.swap(0, 1);
            }
            let literals = &self.nogoods[index].literals;
            let other_watch = literals[0];
            *steps = steps.saturating_sub(1);
            if self.is_true(!other_watch) {
                watch_index += 1;
            } else if let Some(new_watch) =
                (2..literals.len()).find(|position| !self.is_true(literals[*position]))
            {
                self.watches[literals[new_watch].0 as usize].push(index);
                self.watches[literal.0 as usize].swap_remove(watch_index);
                self.nogoods[index].literals.swap(1, new_watch);
            } else if self.is_true(other_watch) {
                return Err(self.nogoods[index].clone());
            } else {
                self.assign(!other_watch, Some(index));
            }
        }
        Ok(Some(literal))
    }

    /// Learns from a violated nogood that has a literal of the latest decision level, and backjumps.
    ///
    /// # Errors
    /// If no decision is left to undo, the problem is unsatisfiable. The error is the greatest tag that the proof used.
    pub(super) fn learn(&mut self, conflict: &Nogood<T>, steps: &mut u64) -> Result<(), T> {
        if self.decision_positions.is_empty() {
            return Err(self.max_tag(conflict));
        }
        let nogood = self.analyze_conflict(conflict, steps);
        let index = self.nogoods.len();
        let asserting_literal = nogood.literals[0];
        let mut backjump_level = 0;
        if let Some(&second_watch) = nogood.literals.get(1) {
            backjump_level = self.decision_level(second_watch);
            self.watches[asserting_literal.0 as usize].push(index);
            self.watches[second_watch.0 as usize].push(index);
        }
        self.nogoods.push(nogood);
        self.propagated_count = self.decision_positions[backjump_level];
        self.decision_positions.truncate(backjump_level);
        for literal in self.trail.drain(self.propagated_count..) {
            self.assignments[literal.variable()] = None;
        }
        self.assign(!asserting_literal, Some(index));
        Ok(())
    }

    /// Resolves a conflict until one literal of the latest level is left. The result is sorted by descending level.
    fn analyze_conflict(&self, conflict: &Nogood<T>, steps: &mut u64) -> Nogood<T> {
        let is_current_level =
            |literal: &Literal| self.decision_level(*literal) == self.decision_positions.len();
        let is_undoable = |literal: &Literal| self.decision_level(*literal) > 0;
        let mut tag = self.max_tag(conflict);
        let mut literal_set: SortedSet<_> =
            conflict.literals.iter().copied().filter(is_undoable).collect();
        let mut current_level_count = literal_set.iter().copied().filter(is_current_level).count();
        for literal in self.trail.iter().rev() {
            if current_level_count == 1 {
                break;
            }
            *steps = steps.saturating_sub(1);
            let reason =
                self.assignments[literal.variable()].and_then(|assignment| assignment.reason);
            if let Some(reason) = reason.map(|index| &self.nogoods[index])
                && literal_set.remove(literal)
            {
                current_level_count -= 1;
                tag = tag.max(self.max_tag(reason));
                *steps = steps.saturating_sub(reason.literals.len() as u64);
                for premise in reason.literals.iter().copied().filter(is_undoable) {
                    let is_new = premise != !*literal && literal_set.insert(premise);
                    current_level_count += usize::from(is_new && is_current_level(&premise));
                }
            }
        }
        let mut literals: Vec<_> = literal_set.into_iter().collect();
        literals.sort_by_key(|literal| std::cmp::Reverse(self.decision_level(*literal)));
        Nogood { literals, tag }
    }
}
