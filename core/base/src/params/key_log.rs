//! Records the unknown keys of a parse, with the keys that were valid in their place. The released `Issue` has no field for them.

use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex};

use super::Path;

/// A key that its object does not declare.
#[derive(Clone, Debug)]
pub struct UnknownKey {
    /// The dotted path of the key, as in its error.
    pub path: String,
    /// The keys that the object declares.
    pub known_keys: Vec<&'static str>,
}

/// A log that a [`Path`] shares with its descendants. It does not affect the path's equality or hash.
#[derive(Clone, Default, Debug)]
pub(super) struct KeyLog(Option<Arc<Mutex<Vec<UnknownKey>>>>);

impl KeyLog {
    pub(super) fn record(&self, key: UnknownKey) {
        if let Some(mut keys) = self.0.as_ref().and_then(|log| log.lock().ok()) {
            keys.push(key);
        }
    }
}

impl PartialEq for KeyLog {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for KeyLog {}

impl Hash for KeyLog {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// A copy of `path` that records the unknown keys found below it.
pub fn with_key_log(path: &Path) -> Path {
    let mut path = path.clone();
    path.key_log.0.get_or_insert_default();
    path
}

/// The unknown keys found so far below a path from [`with_key_log`].
pub fn logged_keys(path: &Path) -> Vec<UnknownKey> {
    let keys = path.key_log.0.as_ref().and_then(|log| log.lock().ok());
    keys.map_or_else(Vec::new, |keys| keys.clone())
}
