//! Guesses a node's role from its name, because a scenario does not declare how critical its data is.

/// Words that suggest money or stock, where a stale read or a duplicate is costly.
const CRITICAL_DATA_WORDS: [&str; 24] = [
    "money",
    "payment",
    "payments",
    "pay",
    "bank",
    "balance",
    "balances",
    "wallet",
    "wallets",
    "price",
    "prices",
    "pricing",
    "invoice",
    "invoices",
    "billing",
    "ledger",
    "stock",
    "inventory",
    "seats",
    "booking",
    "bookings",
    "reservations",
    "tickets",
    "till",
];

/// Words that suggest a service whose response the caller does not need.
const SUBSCRIBER_WORDS: [&str; 12] = [
    "mail",
    "email",
    "emails",
    "sms",
    "notification",
    "notifications",
    "notifier",
    "newsletter",
    "analytics",
    "statistics",
    "audit",
    "reporting",
];

/// Words that suggest a database, regardless of the node kind.
const DATABASE_WORDS: [&str; 7] = ["db", "database", "sql", "postgres", "mysql", "oracle", "mongo"];

/// Returns the first word in `text` that suggests money or stock.
pub(super) fn critical_data_word(text: &str) -> Option<String> {
    lowercase_words(text).find(|word| CRITICAL_DATA_WORDS.contains(&word.as_str()))
}

/// True if a name suggests a service that could be notified asynchronously.
pub(super) fn suggests_subscriber(text: &str) -> bool {
    lowercase_words(text).any(|word| SUBSCRIBER_WORDS.contains(&word.as_str()))
}

/// True if the name of a traced operation says that it only reads, as `get-items` or `select` do.
pub(super) fn suggests_read_only(name: &str) -> bool {
    const READ_VERBS: [&str; 6] = ["get", "head", "list", "select", "find", "search"];
    const WRITE_VERBS: [&str; 7] = ["post", "put", "patch", "add", "set", "save", "new"];
    // These write verbs also match inside a word, as in `findandmodify` or `getorcreatecart`.
    const WRITE_STEMS: [&str; 7] =
        ["create", "insert", "update", "modify", "replace", "remove", "delete"];
    let words: Vec<_> = lowercase_words(name).filter(|word| !word.is_empty()).collect();
    // Check both ends of the name: an HTTP method precedes its route, and an RPC method follows its service.
    let is_http_get = words.iter().take(2).any(|word| word == "get");
    let is_read = |word: &String| READ_VERBS.iter().any(|verb| word.starts_with(verb));
    (is_http_get || words.last().is_some_and(is_read))
        && !words.iter().any(|word| WRITE_VERBS.contains(&word.as_str()))
        && !WRITE_STEMS.iter().any(|stem| name.contains(stem))
}

/// True if a text names a database.
pub(crate) fn is_database(text: &str) -> bool {
    lowercase_words(text).any(|word| DATABASE_WORDS.contains(&word.as_str()))
}

fn lowercase_words(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(|letter: char| !letter.is_alphabetic());
    words.map(str::to_lowercase)
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_write_verb_outweighs_a_read_verb() {
        for name in ["findandmodify", "create-listing", "save-search"] {
            assert!(!super::suggests_read_only(name), "{name}");
        }
        assert!(super::suggests_read_only("get-settings"));
    }
}
