//! The hook for reader queries. The previous result stays until the next arrives, to avoid flicker.

use std::rc::Rc;

use yew::prelude::*;

use super::queries::Query;
use crate::workers::reader;

/// The latest query result.
pub(crate) struct QueryResult<T> {
    /// The latest result, or the default value before the first response.
    pub(crate) value: Rc<T>,
    /// True if the result belongs to the current query.
    pub(crate) is_current: bool,
}

/// Sends the query whenever it changes. At most one is in flight; intermediate queries are skipped.
#[hook]
pub(crate) fn use_query<Q: Query>(query: Option<Q>) -> QueryResult<Q::Answer> {
    let last_result = use_state(|| (None::<Q>, Rc::<Q::Answer>::default()));
    let is_in_flight = use_mut_ref(|| false);
    let value = Rc::clone(&last_result.1);
    let is_current = last_result.0 == query;
    use_effect(move || {
        if let Some(query) = query.filter(|_| !is_current)
            && !is_in_flight.replace(true)
        {
            reader::ask(query.clone(), move |answer| {
                is_in_flight.replace(false);
                last_result.set((Some(query), Rc::new(answer)));
            });
        }
    });
    QueryResult { value, is_current }
}
