//! Hints in names: an architecture does not declare the value of its data, but people call a bank a bank.

/// Money and stock: what is sold twice or paid twice costs.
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

/// Names of listeners, which may hear of something later: no answer depends on them.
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

/// Names of databases, whatever kind of node stands for them.
const DATABASES: [&str; 7] = [
    "db", "database", "sql", "postgres", "mysql", "oracle", "mongo",
];

/// The word for money or stock in a text, if there is one.
pub(super) fn precious(text: &str) -> Option<String> {
    words(text).find(|word| PRECIOUS.contains(&word.as_str()))
}

/// True if a text names somebody who may hear of things later.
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
