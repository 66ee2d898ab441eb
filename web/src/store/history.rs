//! Undo and redo, with one step for each gesture.

const MAX_UNDO_STEPS: usize = 200;

/// The current value with the undo and redo stacks.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct UndoHistory<T> {
    pub current: T,
    undo_stack: Vec<T>,
    redo_stack: Vec<T>,
}

impl<T> UndoHistory<T> {
    pub(super) fn new(current: T) -> Self {
        Self { current, undo_stack: Vec::new(), redo_stack: Vec::new() }
    }

    /// The values that undo leads to, newest first.
    pub(super) fn earlier(&self) -> impl Iterator<Item = &T> {
        self.undo_stack.iter().rev()
    }

    pub(super) fn can_undo(&self) -> bool {
        !self.undo_stack.is_empty()
    }

    pub(super) fn can_redo(&self) -> bool {
        !self.redo_stack.is_empty()
    }

    /// Sets the current value, as a new undo step unless it continues the last one.
    pub(super) fn record(&mut self, value: T, continues_step: bool) {
        let earlier = std::mem::replace(&mut self.current, value);
        self.redo_stack.clear();
        self.undo_stack.extend((!continues_step).then_some(earlier));
        if self.undo_stack.len() > MAX_UNDO_STEPS {
            self.undo_stack.remove(0);
        }
    }

    pub(super) fn forget_redo(&mut self) {
        self.redo_stack.clear();
    }

    pub(super) fn undo(&mut self) {
        if let Some(value) = self.undo_stack.pop() {
            self.redo_stack.push(std::mem::replace(&mut self.current, value));
        }
    }

    pub(super) fn redo(&mut self) {
        if let Some(value) = self.redo_stack.pop() {
            self.undo_stack.push(std::mem::replace(&mut self.current, value));
        }
    }
}
