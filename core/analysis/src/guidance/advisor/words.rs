//! Guesses a node's role from its name, because a scenario does not declare how critical its data is.

/// Words that suggest money or stock, where a stale read or a duplicate is costly.
const PRECIOUS: [&str; 24] = [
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
const LISTENERS: [&str; 12] = [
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
const DATABASES: [&str; 7] = [
    "db", "database", "sql", "postgres", "mysql", "oracle", "mongo",
];

/// The word for money or stock in a text, if there is one.
pub(super) fn precious(text: &str) -> Option<String> {
    words(text).find(|word| PRECIOUS.contains(&word.as_str()))
}

/// True if a name suggests a service that could be notified asynchronously.
pub(super) fn listens(text: &str) -> bool {
    words(text).any(|word| LISTENERS.contains(&word.as_str()))
}

/// True if a text names a database.
pub(super) fn is_database(text: &str) -> bool {
    words(text).any(|word| DATABASES.contains(&word.as_str()))
}

fn words(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(|letter: char| !letter.is_alphabetic());
    words.map(str::to_lowercase)
}
