//! The subset of C# that builds pipelines, and a parser for its statements and declarations.

use super::expressions::{self, parse_type_arguments};
use super::tokens::Token::{self, Group, Name, Symbol};

#[derive(Debug)]
pub(super) enum Statement<'a> {
    /// A variable, field or property with its initial value.
    Declare(&'a str, Expression<'a>),
    Evaluate(Expression<'a>),
    Return(Expression<'a>),
    Throw,
    Function(Function<'a>),
    Class(&'a str, Vec<Statement<'a>>),
    /// A block that always runs, such as a namespace or `try`.
    Block(Vec<Statement<'a>>),
    /// A condition with its `then` and `else` branches. A loop or `switch` is represented with an unknown condition.
    If(Expression<'a>, Vec<Statement<'a>>, Vec<Statement<'a>>),
}

/// A method or lambda.
#[derive(Debug)]
pub(super) struct Function<'a> {
    /// The method's name; empty for a lambda.
    pub(super) name: &'a str,
    /// The parameter names, each with its optional default value.
    pub(super) parameters: Vec<(&'a str, Option<Expression<'a>>)>,
    pub(super) is_extension: bool,
    pub(super) body: Vec<Statement<'a>>,
}

/// Arguments or initialisers, each with its name if it has one.
pub(super) type Arguments<'a> = Vec<(Option<&'a str>, Expression<'a>)>;

#[derive(Debug)]
pub(super) enum Expression<'a> {
    Number(f64, bool),
    Text(&'a str),
    /// An optional first operand, followed by names and calls: `a.b(c).d`.
    Chain(Option<Box<Self>>, Vec<ChainStep<'a>>),
    /// The class, the constructor arguments and the initialisers. A collection has the class `[]`.
    New(ChainStep<'a>, Arguments<'a>),
    Lambda(Function<'a>),
    /// A prefix operator, or a cast with the name of its type.
    Unary(&'a str, Box<Self>),
    Binary(&'a str, Box<Self>, Box<Self>),
    Conditional(Box<[Self; 3]>),
    Is(Box<Self>, Pattern<'a>),
    /// The subject and the arms, each with its pattern, guard and result.
    Switch(Box<Self>, Vec<(Pattern<'a>, Option<Self>, Self)>),
    /// Code outside the supported subset of C#.
    Unknown,
}

/// A member access or a call.
#[derive(Default, Debug)]
pub(super) struct ChainStep<'a> {
    pub(super) name: &'a str,
    /// The first type argument, without its namespace.
    pub(super) type_argument: &'a str,
    pub(super) arguments: Option<Arguments<'a>>,
}

#[derive(Debug)]
pub(super) enum Pattern<'a> {
    /// A comparison with a constant. With `==`, the operand may also be a type.
    Compare(&'a str, Box<Expression<'a>>),
    Not(Box<Self>),
    Any(Vec<Self>),
    All(Vec<Self>),
    /// A pattern for the member at a path. An empty path tests that the subject is not null.
    Member(Vec<&'a str>, Box<Self>),
    /// Binds the subject to a variable.
    Bind(&'a str),
}

/// The deepest nesting of statements and expressions. Deeper code is [`Expression::Unknown`].
pub(super) const MAX_DEPTH: usize = 120;

/// The statements of a file, class or block.
pub(super) fn parse_statements<'a>(mut tokens: &[Token<'a>], depth: usize) -> Vec<Statement<'a>> {
    let mut statements = Vec::new();
    while !tokens.is_empty() {
        statements.extend(parse_statement(&mut tokens, depth));
    }
    statements
}

/// Parses one statement. Always consumes at least one token, unless the input is empty.
fn parse_statement<'a>(tokens: &mut &[Token<'a>], depth: usize) -> Option<Statement<'a>> {
    let parse_body = |tokens: &mut &[Token<'a>]| -> Vec<Statement<'a>> {
        parse_statement(tokens, depth + 1).into_iter().collect()
    };
    match *tokens {
        [] => None,
        [_, rest @ ..] if depth > MAX_DEPTH => {
            *tokens = rest;
            Some(Statement::Return(Expression::Unknown))
        }
        [
            Group('[', _) | Symbol(";" | ":") | Name("try" | "finally" | "do" | "default"),
            rest @ ..,
        ]
        | [Name("using" | "lock"), Group('(', _), rest @ ..] => {
            *tokens = rest;
            None
        }
        [Group('{', inner), rest @ ..] => {
            *tokens = rest;
            Some(Statement::Block(parse_statements(inner, depth + 1)))
        }
        [Name("if"), Group('(', condition), rest @ ..] => {
            *tokens = rest;
            let then_branch = parse_body(tokens);
            let mut else_branch = Vec::new();
            if let [Name("else"), rest @ ..] = *tokens {
                *tokens = rest;
                else_branch = parse_body(tokens);
            }
            Some(Statement::If(expressions::parse(condition, depth), then_branch, else_branch))
        }
        [Name("for" | "foreach" | "while" | "switch"), Group('(', _), rest @ ..]
        | [Name("catch"), rest @ ..] => {
            *tokens = rest;
            Some(Statement::If(Expression::Unknown, parse_body(tokens), Vec::new()))
        }
        [Name("case"), rest @ ..] => {
            *tokens = rest;
            take_until(tokens, ":");
            None
        }
        [Name(keyword @ ("return" | "throw")), rest @ ..] => {
            *tokens = rest;
            let value = take_until(tokens, ";");
            if *keyword == "throw" {
                return Some(Statement::Throw);
            }
            Some(Statement::Return(expressions::parse(value, depth)))
        }
        _ => parse_declaration(tokens, depth),
    }
}

/// Consumes tokens up to and including `symbol`, and returns the tokens before the symbol.
fn take_until<'t, 'a>(tokens: &mut &'t [Token<'a>], symbol: &str) -> &'t [Token<'a>] {
    let end = tokens.iter().position(|token| matches!(token, Symbol(text) if *text == symbol));
    let (before, rest) = tokens.split_at(end.unwrap_or(tokens.len()));
    *tokens = rest.get(1..).unwrap_or_default();
    before
}

/// Parses a declaration or an expression statement. The first `=`, `=>`, `;` or block determines which it is.
fn parse_declaration<'a>(tokens: &mut &[Token<'a>], depth: usize) -> Option<Statement<'a>> {
    let input = *tokens;
    let end =
        input.iter().position(|token| matches!(token, Symbol("=" | "=>" | ";") | Group('{', _)));
    let (header, rest) = input.split_at(end.unwrap_or(input.len()));
    let is_creation = header.first() == Some(&Name("new"));

    match (header, rest) {
        // The setter of a property can replace its initial value.
        ([.., Name(name)], [Group('{', accessors), Symbol("="), rest @ ..]) => {
            *tokens = rest;
            let value = expressions::parse(take_until(tokens, ";"), depth);
            let is_number = matches!(value, Expression::Number(..));
            let is_mutable = is_number && accessors.contains(&Name("set"));
            Some(Statement::Declare(name, if is_mutable { Expression::Unknown } else { value }))
        }
        (_, [Group('{', inner), rest @ ..]) if !is_creation => {
            *tokens = rest;
            let body = parse_statements(inner, depth + 1);
            Some(match (declared_type(header), parse_signature(header)) {
                (Some(name), _) => Statement::Class(name, body),
                (None, Some((name, parameters))) => {
                    Statement::Function(build_function(name, parameters, body, depth))
                }
                (None, None) => Statement::Block(body),
            })
        }
        ([.., prefix, Name(name)], [Symbol("=" | "=>"), rest @ ..]) if *prefix != Symbol(".") => {
            *tokens = rest;
            Some(Statement::Declare(name, expressions::parse(take_until(tokens, ";"), depth)))
        }
        (_, [Symbol("=>"), rest @ ..]) => {
            *tokens = rest;
            let body = vec![Statement::Return(expressions::parse(take_until(tokens, ";"), depth))];
            let (name, parameters) = parse_signature(header)?;
            Some(Statement::Function(build_function(name, parameters, body, depth)))
        }
        ([.., Name(_) | Symbol(">" | "?"), Name(name)], [Symbol(";"), rest @ ..])
            if !matches!(header, [Name("using" | "namespace" | "await"), ..]) =>
        {
            *tokens = rest;
            Some(Statement::Declare(name, Expression::Unknown))
        }
        _ => Some(Statement::Evaluate(expressions::parse(take_until(tokens, ";"), depth))),
    }
}

/// The name of the type that a declaration header introduces, if any.
fn declared_type<'a>(header: &[Token<'a>]) -> Option<&'a str> {
    header.windows(2).find_map(|pair| match pair {
        [Name("class" | "struct" | "record" | "interface" | "enum"), Name(name)] => Some(*name),
        _ => None,
    })
}

/// The name and the parameter list in a method header.
fn parse_signature<'t, 'a>(header: &'t [Token<'a>]) -> Option<(&'a str, &'t [Token<'a>])> {
    (0..header.len()).find_map(|index| {
        let Name(name) = header[index] else {
            return None;
        };
        let rest = &header[index + 1..];
        match parse_type_arguments(rest).map_or(rest, |(_, rest)| rest) {
            [Group('(', parameters), ..] => Some((name, parameters.as_slice())),
            _ => None,
        }
    })
}

/// A function with the given parameter list.
pub(super) fn build_function<'a>(
    name: &'a str,
    parameter_tokens: &[Token<'a>],
    body: Vec<Statement<'a>>,
    depth: usize,
) -> Function<'a> {
    let parse_parameter = |mut tokens: &[Token<'a>]| {
        let name = match take_until(&mut tokens, "=") {
            [.., Name(name)] => *name,
            _ => "_",
        };
        (name, (!tokens.is_empty()).then(|| expressions::parse(tokens, depth)))
    };
    let parameters =
        expressions::split_at_commas(parameter_tokens).into_iter().map(parse_parameter).collect();
    Function {
        name,
        parameters,
        is_extension: parameter_tokens.first() == Some(&Name("this")),
        body,
    }
}
