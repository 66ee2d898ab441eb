//! The values of the C# interpreter, and the .NET operators and methods that it supports.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::rc::Rc;

use super::predicate::{self, Clause, Outcome};
use super::syntax::Function;
use crate::config_import::statuses;

#[derive(Clone, Debug)]
pub(super) enum Value<'a> {
    /// A value that the file does not determine.
    Unknown,
    /// An undeclared name: a type, an enum constant, or a variable with an unknown value.
    Name(&'a str),
    Null,
    Bool(bool),
    /// A number, and whether its type is integral.
    Number(f64, bool),
    /// A `TimeSpan`, in seconds.
    Time(f64),
    Text(&'a str),
    List(Rc<[Self]>),
    /// An index into the interpreter's objects.
    Object(usize),
    /// An index into the interpreter's pipelines: a builder, a version 7 policy or an HTTP client.
    Pipeline(usize),
    /// A class, represented by the index of the scope that holds its members.
    Class(usize),
    /// A function and the scope that it captures.
    Closure(&'a Function<'a>, usize),
    /// A `PredicateBuilder` or `PolicyBuilder`.
    Predicate(Rc<[Clause<'a>]>),
    /// The argument of a version 8 callback, or its `Outcome`.
    Outcome(Outcome),
    /// An exception, represented by the classes that it is an instance of.
    Exception(&'static [&'static str]),
    /// An `HttpResponseMessage`, represented by its status code.
    Response(u64),
    /// The headers of a response, or a part of the `Retry-After` header.
    Header(&'a str),
}

/// An options object. Keys are lower case, because configuration binding ignores case. Each value is stored with its original name.
#[derive(Default, Debug)]
pub(super) struct Object<'a> {
    pub(super) class: &'a str,
    pub(super) is_http: bool,
    pub(super) fields: BTreeMap<String, (&'a str, Value<'a>)>,
}

impl<'a> Object<'a> {
    pub(super) fn get(&self, name: &str) -> Option<&Value<'a>> {
        self.fields.get(&name.to_lowercase()).map(|(_, value)| value)
    }

    pub(super) fn set(&mut self, name: &'a str, value: Value<'a>) {
        self.fields.insert(name.to_lowercase(), (name, value));
    }
}

/// Evaluated arguments, each with its name if it has one.
#[derive(Default)]
pub(super) struct Arguments<'a>(pub(super) Vec<(Option<&'a str>, Value<'a>)>);

impl<'a> Arguments<'a> {
    /// The argument for the parameter with this position and name.
    pub(super) fn get(&self, index: usize, name: &str) -> Option<Value<'a>> {
        let named_argument = self.0.iter().find(|(label, _)| *label == Some(name));
        let argument =
            named_argument.or_else(|| self.0.get(index).filter(|(label, _)| label.is_none()));
        argument.map(|(_, value)| value.clone())
    }

    pub(super) fn values(&self) -> impl Iterator<Item = &Value<'a>> {
        self.0.iter().map(|(_, value)| value)
    }

    pub(super) fn first(&self) -> Value<'a> {
        self.values().next().cloned().unwrap_or(Value::Unknown)
    }
}

impl<'a> FromIterator<Value<'a>> for Arguments<'a> {
    fn from_iter<T: IntoIterator<Item = Value<'a>>>(values: T) -> Self {
        Self(values.into_iter().map(|value| (None, value)).collect())
    }
}

impl From<Option<bool>> for Value<'_> {
    fn from(truth: Option<bool>) -> Self {
        truth.map_or(Self::Unknown, Self::Bool)
    }
}

/// Three-valued "or": true if any operand is true, even if others are unknown.
pub(super) fn three_valued_or(operands: impl IntoIterator<Item = Option<bool>>) -> Option<bool> {
    let mut result = Some(false);
    for operand in operands {
        match operand {
            Some(true) => return operand,
            Some(false) => {}
            None => result = None,
        }
    }
    result
}

/// Three-valued "and".
pub(super) fn three_valued_and(operands: impl IntoIterator<Item = Option<bool>>) -> Option<bool> {
    three_valued_not(three_valued_or(operands.into_iter().map(three_valued_not)))
}

pub(super) fn three_valued_not(operand: Option<bool>) -> Option<bool> {
    operand.map(|truth| !truth)
}

impl<'a> Value<'a> {
    pub(super) fn integer(number: u64) -> Self {
        Self::Number(number as f64, true)
    }

    pub(super) fn boolean(&self) -> Option<bool> {
        match self {
            Self::Bool(truth) => Some(*truth),
            Self::Text(text) => text.to_lowercase().parse().ok(),
            _ => None,
        }
    }

    pub(super) fn number(&self) -> Option<f64> {
        let number = match self {
            Self::Number(number, _) => Some(*number),
            Self::Text(text) => text.parse().ok(),
            _ => None,
        };
        number.filter(|number| number.is_finite())
    }

    /// A `TimeSpan` in seconds. As text it is `[d.]hh:mm[:ss[.fff]]`.
    pub(super) fn seconds(&self) -> Option<f64> {
        let text = match self {
            Self::Time(seconds) => return Some(*seconds).filter(|seconds| !seconds.is_nan()),
            Self::Text(text) => text,
            _ => return None,
        };
        let (hours, rest) = text.split_once(':')?;
        let (days, hours) = hours.split_once('.').unwrap_or(("0", hours));
        let (minutes, seconds) = rest.split_once(':').unwrap_or((rest, "0"));
        let parts = [
            (days, 86_400.0, 1e4),
            (hours, 3600.0, 24.0),
            (minutes, 60.0, 60.0),
            (seconds, 1.0, 60.0),
        ];
        let part_seconds = parts.into_iter().map(|(text, unit, limit)| {
            let number = text.parse::<f64>().ok().filter(|number| (0.0..limit).contains(number));
            Some(number? * unit)
        });
        part_seconds.sum()
    }

    pub(super) fn is_null(&self) -> Option<bool> {
        match self {
            Self::Unknown | Self::Name(_) | Self::Header(_) => None,
            other => Some(matches!(other, Self::Null)),
        }
    }

    /// A property or constant of a .NET type.
    pub(super) fn member(&self, name: &'a str) -> Self {
        match (self, name) {
            (Self::Name("TimeSpan"), "Zero") => Self::Time(0.0),
            (Self::Name("TimeSpan"), "MaxValue") | (Self::Name("Timeout"), "InfiniteTimeSpan") => {
                Self::Time(f64::INFINITY)
            }
            (Self::Name("int" | "Int32"), "MaxValue") => Self::Number(i32::MAX.into(), true),
            (Self::Name("HttpStatusCode"), _) => {
                statuses::code_for_name(name).map_or(Self::Unknown, Self::integer)
            }
            (Self::Name("DelayBackoffType"), _) => Self::Text(name),
            (Self::Name(_), _) => Self::Name(name),
            (Self::Null, _) | (Self::Outcome(_), "Outcome") | (Self::Number(..), "Value") => {
                self.clone()
            }
            (Self::Outcome(outcome), "Exception") => {
                outcome.exception_classes.map_or(Self::Null, Self::Exception)
            }
            (Self::Outcome(outcome), "Result") => outcome.status.map_or(Self::Null, Self::Response),
            (Self::Outcome(outcome), "AttemptNumber") => Self::integer(outcome.attempt.into()),
            (Self::Response(status), "StatusCode") => Self::integer(*status),
            (Self::Response(_), "IsSuccessStatusCode") => Self::Bool(false),
            (Self::Response(_), "Headers") | (Self::Header(_), "RetryAfter" | "Delta") => {
                Self::Header(name)
            }
            (Self::Time(seconds), "TotalSeconds") => Self::Number(*seconds, false),
            (Self::Time(seconds), "TotalMilliseconds") => Self::Number(seconds * 1000.0, false),
            _ => Self::Unknown,
        }
    }

    /// Evaluates a .NET method. Returns `None` if the method is not supported.
    pub(super) fn call_method(&self, name: &str, arguments: &Arguments<'a>) -> Option<Self> {
        let first_arg = arguments.first();
        let second_arg = arguments.values().nth(1).cloned();
        Some(match (self, name) {
            (Self::Name("TimeSpan"), _) => {
                let units = [
                    ("FromMilliseconds", 1e-3),
                    ("FromSeconds", 1.0),
                    ("FromMinutes", 60.0),
                    ("FromHours", 3600.0),
                    ("FromDays", 86_400.0),
                ];
                let unit =
                    units.iter().find(|(factory, _)| *factory == name && second_arg.is_none());
                let seconds = match unit {
                    Some((_, unit)) => first_arg.number().map(|number| number * unit),
                    None => first_arg.seconds().filter(|_| name == "Parse"),
                };
                seconds.map_or(Self::Unknown, Self::Time)
            }
            (Self::Name("Math"), "Pow" | "Min" | "Max") => {
                first_arg.apply_binary(name, &second_arg?)
            }
            (Self::Name("PredicateResult"), "True" | "False") => Self::Bool(name == "True"),
            (Self::Name("ValueTask" | "Task"), "FromResult") => first_arg,
            (Self::Name("HttpClientResiliencePredicates"), "IsTransient") => match first_arg {
                Self::Outcome(outcome) => Self::Bool(outcome.is_transient()),
                _ => Self::Unknown,
            },
            (Self::List(items), "Contains") => {
                three_valued_or(items.iter().map(|item| item.compare("==", &first_arg))).into()
            }
            (Self::List(_), "ToArray" | "ToList") => self.clone(),
            _ => return None,
        })
    }

    /// Applies a comparison. With `==`, an exception may be compared with a class, as in a type pattern.
    pub(super) fn compare(&self, operator: &str, other: &Self) -> Option<bool> {
        let order = match (self, other) {
            (Self::Exception(classes), Self::Name(class)) if operator == "==" => {
                return predicate::is_instance(classes, class);
            }
            (Self::Response(_), Self::Name("HttpResponseMessage")) => Some(Ordering::Equal),
            (Self::Null, Self::Name(class))
                if class.ends_with("Exception") || *class == "HttpResponseMessage" =>
            {
                None
            }
            (Self::Null, value) | (value, Self::Null) => {
                value.is_null()?.then_some(Ordering::Equal)
            }
            (Self::Number(left, _), Self::Number(right, _))
            | (Self::Time(left), Self::Time(right)) => left.partial_cmp(right),
            (Self::Bool(left), Self::Bool(right)) => Some(left.cmp(right)),
            _ => return None,
        };
        Some(match operator {
            "==" => order == Some(Ordering::Equal),
            "!=" => order != Some(Ordering::Equal),
            "<" => order.is_some_and(Ordering::is_lt),
            "<=" => order.is_some_and(Ordering::is_le),
            ">" => order.is_some_and(Ordering::is_gt),
            _ => order.is_some_and(Ordering::is_ge),
        })
    }

    pub(super) fn apply_binary(&self, operator: &str, other: &Self) -> Self {
        match (self, operator, other) {
            (_, "==" | "!=" | "<" | "<=" | ">" | ">=", _) => self.compare(operator, other).into(),
            (_, "||" | "|", _) => three_valued_or([self.boolean(), other.boolean()]).into(),
            (_, "&&" | "&", _) => three_valued_and([self.boolean(), other.boolean()]).into(),
            (Self::Null, "??", _) => other.clone(),
            (_, "??", _) if self.is_null() == Some(false) => self.clone(),
            (Self::Number(left, is_left_integral), _, Self::Number(right, is_right_integral)) => {
                let is_integral = *is_left_integral && *is_right_integral && operator != "Pow";
                let result = apply_arithmetic(*left, operator, *right);
                let to_value = |number: f64| {
                    Self::Number(if is_integral { number.trunc() } else { number }, is_integral)
                };
                result.map_or(Self::Unknown, to_value)
            }
            (Self::Time(left), "+" | "-", Self::Time(right))
            | (Self::Time(left), "*" | "/", Self::Number(right, _))
            | (Self::Number(left, _), "*", Self::Time(right)) => {
                apply_arithmetic(*left, operator, *right).map_or(Self::Unknown, Self::Time)
            }
            _ => Self::Unknown,
        }
    }

    /// Applies a prefix operator or a cast.
    pub(super) fn apply_unary(self, operator: &str) -> Self {
        match (operator, self) {
            ("!", value) => three_valued_not(value.boolean()).into(),
            ("-", Self::Number(number, is_integral)) => Self::Number(-number, is_integral),
            ("int" | "long", Self::Number(number, _)) => Self::Number(number.trunc(), true),
            ("double" | "float", Self::Number(number, _)) => Self::Number(number, false),
            ("-", _) => Self::Unknown,
            (_, value) => value,
        }
    }
}

fn apply_arithmetic(left: f64, operator: &str, right: f64) -> Option<f64> {
    Some(match operator {
        "+" => left + right,
        "-" => left - right,
        "*" => left * right,
        "/" => left / right,
        "<<" => left * libm::exp2(right),
        "Pow" => libm::pow(left, right),
        "Min" => left.min(right),
        "Max" => left.max(right),
        _ => return None,
    })
}
