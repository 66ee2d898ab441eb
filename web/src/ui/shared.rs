//! A reference-counted value with pointer equality.

use std::ops::Deref;
use std::sync::Arc;

/// A shared value, compared by identity, so that views render again only when it is replaced. A deep comparison would be
/// slower, and would always fail on NaN.
#[derive(Debug, Default)]
pub struct Shared<T>(Arc<T>);

impl<T> Shared<T> {
    /// Shares a value.
    pub fn new(value: T) -> Self {
        Self(Arc::new(value))
    }
}

impl<T> From<Arc<T>> for Shared<T> {
    fn from(value: Arc<T>) -> Self {
        Self(value)
    }
}

impl<T: Clone> Shared<T> {
    /// Clones the value and returns a mutable reference to the clone.
    pub fn change(&mut self) -> &mut T {
        // Always reallocate, so that the change is visible to pointer comparison.
        self.0 = Arc::new((*self.0).clone());
        Arc::make_mut(&mut self.0)
    }
}

impl<T> Clone for Shared<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T> PartialEq for Shared<T> {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl<T> Deref for Shared<T> {
    type Target = T;
    fn deref(&self) -> &T {
        &self.0
    }
}
