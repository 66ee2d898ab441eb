//! Answers of the reader, for views. The last one stays until the next has come, so nothing flickers.

use std::rc::Rc;

use yew::prelude::*;

use super::queries::Query;
use crate::workers::reader;

/// The last answer that has come.
pub(crate) struct Answer<T> {
    /// The answer; the default before the first one.
    pub(crate) value: Rc<T>,
    /// True if it is that of the present query.
    pub(crate) is_current: bool,
}

/// Asks whenever the query is another one. One is out at a time, so a slider skips those whose answers nobody would see.
#[hook]
pub(crate) fn use_answer<Q: Query>(query: Option<Q>) -> Answer<Q::Answer> {
    let known = use_state(|| (None::<Q>, Rc::<Q::Answer>::default()));
    let is_out = use_mut_ref(|| false);
    let (value, is_current) = (Rc::clone(&known.1), known.0 == query);
    use_effect(move || {
        if let Some(query) = query.filter(|_| !is_current)
            && !is_out.replace(true)
        {
            reader::ask(query.clone(), move |answer| {
                is_out.replace(false);
                known.set((Some(query), Rc::new(answer)));
            });
        }
    });
    Answer { value, is_current }
}
