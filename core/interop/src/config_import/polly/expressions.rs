//! Parses C# expressions and patterns by precedence climbing.

use super::syntax::{self, Arguments, ChainStep, Expression, MAX_DEPTH, Pattern, Statement};
use super::tokens::Token::{self, Group, Name, Number, Symbol, Text};

/// Binary operators, from lowest to highest precedence.
const PRECEDENCE_LEVELS: [&[&str]; 10] = [
    &["=", "+=", "-=", "*=", "/="],
    &["?"],
    &["??"],
    &["||", "|"],
    &["&&", "&"],
    &["==", "!="],
    &["<", ">", "<=", ">=", "is", "as"],
    &["<<"],
    &["+", "-"],
    &["*", "/", "%"],
];
/// The lowest index in [`PRECEDENCE_LEVELS`] whose operators may appear in a pattern's constant.
const CONSTANT_PRECEDENCE: usize = 7;

/// Parses all the tokens as one expression. Returns [`Expression::Unknown`] on failure.
pub(super) fn parse<'a>(tokens: &[Token<'a>], depth: usize) -> Expression<'a> {
    let mut parser = Parser { rest: tokens, depth };
    let expression = parser.parse_binary(0).filter(|_| parser.rest.is_empty());
    expression.unwrap_or(Expression::Unknown)
}

/// Parses leading type arguments, if any. Returns the first type's name and the remaining tokens.
pub(super) fn parse_type_arguments<'t, 'a>(
    tokens: &'t [Token<'a>],
) -> Option<(&'a str, &'t [Token<'a>])> {
    const MAX_TOKENS: usize = 40;
    let mut depth = 0;
    let mut first_type = "";
    let mut in_first_argument = true;
    for (index, token) in tokens.iter().enumerate().take(MAX_TOKENS) {
        match token {
            Symbol("<") => depth += 1,
            _ if depth == 0 => return None,
            Symbol(">") if depth == 1 => return Some((first_type, &tokens[index + 1..])),
            Symbol(">") => depth -= 1,
            Symbol(",") => in_first_argument = false,
            Name(name) if in_first_argument && depth == 1 => first_type = name,
            Name(_) | Symbol("." | "?") | Group('[' | '(', _) => {}
            _ => return None,
        }
    }
    None
}

/// Splits a list at its commas, except those between type arguments.
pub(super) fn split_at_commas<'t, 'a>(tokens: &'t [Token<'a>]) -> Vec<&'t [Token<'a>]> {
    let mut items = Vec::new();
    let mut start = 0;
    let mut index = 0;
    while index < tokens.len() {
        if tokens[index] == Symbol(",") {
            items.push(&tokens[start..index]);
            start = index + 1;
        }
        index = parse_type_arguments(&tokens[index..])
            .map_or(index + 1, |(_, rest)| tokens.len() - rest.len());
    }
    items.extend(Some(&tokens[start..]).filter(|last| !last.is_empty()));
    items
}

struct Parser<'t, 'a> {
    rest: &'t [Token<'a>],
    depth: usize,
}

impl<'t, 'a> Parser<'t, 'a> {
    fn eat(&mut self, word: &str) -> bool {
        let is_next = matches!(self.rest, [Symbol(next) | Name(next), ..] if *next == word);
        self.rest = &self.rest[usize::from(is_next)..];
        is_next
    }

    fn eat_group(&mut self, bracket: char) -> Option<&'t [Token<'a>]> {
        match self.rest {
            [Group(opening, inner), rest @ ..] if *opening == bracket => {
                self.rest = rest;
                Some(inner)
            }
            _ => None,
        }
    }

    fn descend(&mut self) -> Option<()> {
        self.depth += 1;
        (self.depth <= MAX_DEPTH).then_some(())
    }

    fn parse_binary(&mut self, min_level: usize) -> Option<Expression<'a>> {
        let depth = self.depth;
        let mut left = self.parse_unary()?;
        while let [Symbol(operator) | Name(operator), rest @ ..] = self.rest
            && let Some(level) = PRECEDENCE_LEVELS.iter().position(|level| level.contains(operator))
            && level >= min_level
        {
            self.rest = rest;
            self.descend()?;
            left = match *operator {
                "is" => Expression::Is(Box::new(left), self.parse_pattern()?),
                // Parse the right-hand side separately, so that the assignment is kept even if its value cannot be parsed.
                _ if level == 0 => {
                    let value = parse(std::mem::take(&mut self.rest), self.depth);
                    Expression::Binary(operator, Box::new(left), Box::new(value))
                }
                "?" => {
                    let then_branch = self.parse_binary(0)?;
                    self.eat(":").then_some(())?;
                    Expression::Conditional(Box::new([left, then_branch, self.parse_binary(0)?]))
                }
                _ => {
                    let right = self.parse_binary(level + 1)?;
                    Expression::Binary(operator, Box::new(left), Box::new(right))
                }
            };
        }
        self.depth = depth;
        Some(left)
    }

    fn parse_unary(&mut self) -> Option<Expression<'a>> {
        self.descend()?;
        while self.eat("await") || self.eat("async") || self.eat("static") {}
        let (operator, rest) = match self.rest {
            [Symbol(operator @ ("!" | "-" | "++" | "--")), rest @ ..] => (*operator, rest),
            [Group('(', cast), rest @ ..] if starts_operand(rest) => match cast[..] {
                [.., Name(name)] | [.., Name(name), Symbol("?")] => (name, rest),
                _ => ("", rest),
            },
            [Name(_), Symbol("=>"), rest @ ..] => {
                return Some(self.parse_lambda(&self.rest[..1], rest));
            }
            [Group('(', list), Symbol("=>"), rest @ ..] => {
                return Some(self.parse_lambda(list, rest));
            }
            _ => return self.parse_postfix(),
        };
        self.rest = rest;
        Some(Expression::Unary(operator, Box::new(self.parse_unary()?)))
    }

    /// Parses a lambda. An unparsable body becomes an unknown value, so the enclosing expression still parses.
    fn parse_lambda(&mut self, parameters: &[Token<'a>], rest: &[Token<'a>]) -> Expression<'a> {
        let body = match rest {
            [Group('{', block)] => syntax::parse_statements(block, self.depth),
            _ => vec![Statement::Return(parse(rest, self.depth))],
        };
        self.rest = &[];
        Expression::Lambda(syntax::build_function("", parameters, body, self.depth))
    }

    fn parse_postfix(&mut self) -> Option<Expression<'a>> {
        let mut steps = Vec::new();
        let head = match self.rest {
            [Name(name), ..] if *name != "new" => {
                steps.push(self.parse_chain_step()?);
                None
            }
            // A fragment may start in the middle of a chain.
            [Symbol("."), ..] => Some(Box::new(Expression::Unknown)),
            _ => Some(Box::new(self.parse_primary()?)),
        };
        loop {
            if self.eat(".") || self.eat("?.") || self.eat("::") {
                steps.push(self.parse_chain_step()?);
            } else if self.eat_group('[').is_some() {
                steps.push(ChainStep { name: "[]", ..ChainStep::default() });
            } else if !self.eat("!") {
                break;
            }
        }
        let operand = Expression::Chain(head, steps);
        if self.eat("++") || self.eat("--") {
            return Some(Expression::Unary("++", Box::new(operand)));
        }
        if !self.eat("switch") {
            return Some(operand);
        }
        let arms = split_at_commas(self.eat_group('{')?)
            .into_iter()
            .map(|rest| Parser { rest, depth: self.depth }.parse_switch_arm());
        Some(Expression::Switch(Box::new(operand), arms.collect::<Option<_>>()?))
    }

    fn parse_switch_arm(mut self) -> Option<(Pattern<'a>, Option<Expression<'a>>, Expression<'a>)> {
        let arrow_index = self.rest.iter().position(|token| *token == Symbol("=>"))?;
        let result = parse(&self.rest[arrow_index + 1..], self.depth);
        self.rest = &self.rest[..arrow_index];
        let pattern = self.parse_pattern()?;
        let guard = self.eat("when").then(|| parse(self.rest, self.depth));
        (guard.is_some() || self.rest.is_empty()).then_some((pattern, guard, result))
    }

    fn parse_primary(&mut self) -> Option<Expression<'a>> {
        let (token, rest) = self.rest.split_first()?;
        self.rest = rest;
        let collection = ChainStep { name: "[]", ..ChainStep::default() };
        Some(match token {
            Number(number, is_integral) => Expression::Number(*number, *is_integral),
            Text(text) => Expression::Text(text),
            Group('(', inner) => parse(inner, self.depth),
            Group(_, inner) => Expression::New(collection, self.parse_arguments(inner, "=")),
            Name(_) => {
                let mut class = self.parse_chain_step().unwrap_or_default();
                while class.arguments.is_none() && self.eat(".") {
                    class = self.parse_chain_step()?;
                }
                if let Some(inner) = self.eat_group('(') {
                    class.arguments = Some(self.parse_arguments(inner, ":"));
                }
                if self.eat_group('[').is_some() || matches!(class.name, "List" | "HashSet") {
                    class = collection;
                }
                let initialisers = self.eat_group('{').unwrap_or_default();
                Expression::New(class, self.parse_arguments(initialisers, "="))
            }
            Symbol(_) => return None,
        })
    }

    fn parse_chain_step(&mut self) -> Option<ChainStep<'a>> {
        let [Name(name), rest @ ..] = self.rest else {
            return None;
        };
        let type_argument;
        (type_argument, self.rest) = parse_type_arguments(rest).unwrap_or(("", rest));
        let arguments = self.eat_group('(').map(|inner| self.parse_arguments(inner, ":"));
        Some(ChainStep { name, type_argument, arguments })
    }

    fn parse_arguments(&self, tokens: &[Token<'a>], separator: &str) -> Arguments<'a> {
        let parse_argument = |item: &[Token<'a>]| match item {
            [Name(name), Symbol(symbol), value @ ..] if *symbol == separator => {
                (Some(*name), parse(value, self.depth))
            }
            _ => (None, parse(item, self.depth)),
        };
        split_at_commas(tokens).into_iter().map(parse_argument).collect()
    }

    fn parse_pattern(&mut self) -> Option<Pattern<'a>> {
        self.descend()?;
        let mut alternatives = Vec::new();
        while alternatives.is_empty() || self.eat("or") {
            let mut conjuncts = vec![self.parse_simple_pattern()?];
            while self.eat("and") {
                conjuncts.push(self.parse_simple_pattern()?);
            }
            alternatives.push(Pattern::All(conjuncts));
        }
        Some(Pattern::Any(alternatives))
    }

    fn parse_whole_pattern(&self, rest: &[Token<'a>]) -> Option<Pattern<'a>> {
        let mut parser = Parser { rest, depth: self.depth };
        parser.parse_pattern().filter(|_| parser.rest.is_empty())
    }

    fn parse_simple_pattern(&mut self) -> Option<Pattern<'a>> {
        if self.eat("not") {
            self.descend()?;
            return Some(Pattern::Not(Box::new(self.parse_simple_pattern()?)));
        }
        if let Some(inner) = self.eat_group('(') {
            return self.parse_whole_pattern(inner);
        }
        let mut conjuncts = Vec::new();
        if !self.eat("_") && !self.eat("var") && !matches!(self.rest, [Group('{', _), ..]) {
            let operator = ["<", ">", "<=", ">="].into_iter().find(|operator| self.eat(operator));
            conjuncts.push(Pattern::Compare(
                operator.unwrap_or("=="),
                Box::new(self.parse_binary(CONSTANT_PRECEDENCE)?),
            ));
        }
        if let Some(members) = self.eat_group('{') {
            conjuncts.push(Pattern::Member(Vec::new(), Box::new(Pattern::All(Vec::new()))));
            for member in split_at_commas(members) {
                let colon_index = member.iter().position(|token| *token == Symbol(":"))?;
                let path = member[..colon_index].iter().filter_map(|token| match token {
                    Name(name) => Some(*name),
                    _ => None,
                });
                let pattern = self.parse_whole_pattern(&member[colon_index + 1..])?;
                conjuncts.push(Pattern::Member(path.collect(), Box::new(pattern)));
            }
        }
        if let [Name(name), rest @ ..] = self.rest
            && !matches!(*name, "or" | "and" | "when")
        {
            self.rest = rest;
            conjuncts.push(Pattern::Bind(name));
        }
        Some(Pattern::All(conjuncts))
    }
}

/// Whether parentheses before these tokens are a cast.
fn starts_operand(tokens: &[Token<'_>]) -> bool {
    match tokens.first() {
        Some(Name(name)) => {
            !matches!(*name, "is" | "as" | "switch" | "or" | "and" | "when" | "with")
        }
        Some(Number(..) | Text(_) | Group('(', _)) => true,
        _ => false,
    }
}
