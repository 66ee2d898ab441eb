//! Parsed EDN or JSON values in canonical form.

use std::fmt;

use super::operation::Value;

/// A parsed value in canonical form, so that equal values compare equal.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Form {
    Nil,
    /// An integer that fits in 64 bits.
    Int(i64),
    /// Any other number, in canonical form.
    Number(String),
    Text(String),
    /// A keyword, without its colon.
    Keyword(String),
    Symbol(String),
    /// A boolean, a character, a special number such as `##Inf`, or a regular expression, stored as text.
    Literal(String),
    /// A vector or a list.
    List(Vec<Form>),
    /// A set, sorted and without duplicates.
    Set(Vec<Form>),
    /// A map, sorted by its unique keys.
    Map(Vec<(Form, Form)>),
    /// A form and the tag before it.
    Tagged(String, Box<Form>),
}

impl Form {
    /// The text of a keyword or a string.
    pub(super) fn name(&self) -> Option<&str> {
        match self {
            Self::Keyword(name) | Self::Text(name) => Some(name),
            _ => None,
        }
    }

    /// Builds a set. If an item occurs twice, returns that item as the error.
    pub(super) fn set(mut items: Vec<Self>) -> Result<Self, Self> {
        netsplit_base::sort::ascending(&mut items);
        let duplicate = items.windows(2).find(|pair| pair[0] == pair[1]);
        match duplicate {
            Some(pair) => Err(pair[0].clone()),
            None => Ok(Self::Set(items)),
        }
    }

    /// Builds a map. If a key occurs twice, returns that key as the error.
    pub(super) fn map(mut pairs: Vec<(Self, Self)>) -> Result<Self, Self> {
        netsplit_base::sort::by(&mut pairs, |(key, _), (next_key, _)| key.cmp(next_key));
        let duplicate = pairs.windows(2).find(|adjacent| adjacent[0].0 == adjacent[1].0);
        match duplicate {
            Some(adjacent) => Err(adjacent[0].0.clone()),
            None => Ok(Self::Map(pairs)),
        }
    }

    /// Builds a number from its canonical spelling, using `Int` if the number fits.
    pub(super) fn number(spelling: String) -> Self {
        spelling.parse().map_or_else(|_| Self::Number(spelling), Self::Int)
    }
}

impl fmt::Display for Form {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Nil => f.write_str("nil"),
            Self::Int(number) => number.fmt(f),
            Self::Text(text) => write!(f, "{text:?}"),
            Self::Keyword(name) => write!(f, ":{name}"),
            Self::Number(text) | Self::Symbol(text) | Self::Literal(text) => f.write_str(text),
            Self::List(items) => write_list(f, "[", items, "]"),
            Self::Set(items) => write_list(f, "#{", items, "}"),
            Self::Map(pairs) => {
                f.write_str("{")?;
                for (index, (name, value)) in pairs.iter().enumerate() {
                    let comma = if index > 0 { ", " } else { "" };
                    write!(f, "{comma}{name} {value}")?;
                }
                f.write_str("}")
            }
            Self::Tagged(tag, form) => write!(f, "#{tag} {form}"),
        }
    }
}

fn write_list(f: &mut fmt::Formatter<'_>, open: &str, items: &[Form], close: &str) -> fmt::Result {
    f.write_str(open)?;
    for (index, item) in items.iter().enumerate() {
        write!(f, "{}{item}", if index > 0 { " " } else { "" })?;
    }
    f.write_str(close)
}

impl From<Form> for Value {
    fn from(form: Form) -> Self {
        match form {
            Form::Nil => Self::Nil,
            Form::Int(number) => Self::Int(number),
            Form::Text(text) => Self::Text(text),
            other => Self::Form(other.to_string()),
        }
    }
}
