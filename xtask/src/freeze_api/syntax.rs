//! Prints the types and generics of rustdoc JSON as Rust source.

use super::api::{Api, array_items, split_variant, str_or_empty};
use serde_json::Value;

/// How `impl Trait` is printed.
#[derive(Clone, Copy)]
pub(super) enum ImplTrait {
    /// Print it as a new type parameter of the scope. This is used for call arguments.
    Parameter,
    /// Print it as `_`. This is used for return values.
    Inferred,
    /// Print it unchanged. This is used for method definitions.
    Verbatim,
}

/// The generic parameters and bounds under which types are printed.
#[derive(Clone)]
pub(super) struct GenericScope<'a> {
    pub(super) api: &'a Api,
    pub(super) crate_index: usize,
    /// The type that replaces `Self`.
    pub(super) self_type: String,
    pub(super) impl_trait: ImplTrait,
    pub(super) parameters: Vec<String>,
    pub(super) predicates: Vec<String>,
}

/// A comma-separated list between two delimiters, or nothing if it is empty.
pub(super) fn delimited_list(open: &str, items: &[String], close: &str) -> String {
    if items.is_empty() {
        return String::new();
    }
    format!("{open}{}{close}", items.join(", "))
}

/// The `for<'a>` of a higher-ranked bound.
fn binder(bound: &Value) -> String {
    let names = array_items(&bound["generic_params"])
        .map(|parameter| str_or_empty(&parameter["name"]).to_owned());
    delimited_list("for<", &names.collect::<Vec<_>>(), "> ")
}

impl<'a> GenericScope<'a> {
    pub(super) fn new(api: &'a Api, crate_index: usize) -> Self {
        Self {
            api,
            crate_index,
            self_type: "Self".to_owned(),
            impl_trait: ImplTrait::Verbatim,
            parameters: Vec::new(),
            predicates: Vec::new(),
        }
    }

    /// Adds generic parameters with their bounds, and returns their names.
    pub(super) fn declare_generics(&mut self, generics: &Value) -> Vec<String> {
        let mut names = Vec::new();
        for parameter in array_items(&generics["params"]) {
            let name = str_or_empty(&parameter["name"]);
            let declaration = match split_variant(&parameter["kind"]) {
                (_, inner) if inner["is_synthetic"] == true => continue,
                ("const", inner) => format!("const {name}: {}", self.format_type(&inner["type"])),
                (_, inner) => {
                    self.add_bounds(name, inner);
                    name.to_owned()
                }
            };
            self.parameters.push(declaration);
            names.push(name.to_owned());
        }
        for (_, predicate) in array_items(&generics["where_predicates"]).map(split_variant) {
            let subject = match predicate["lifetime"].as_str() {
                Some(lifetime) => lifetime.to_owned(),
                None => binder(predicate) + &self.format_type(&predicate["type"]),
            };
            self.add_bounds(&subject, predicate);
        }
        names
    }

    /// Gives a type or lifetime the bounds of a declaration.
    pub(super) fn add_bounds(&mut self, subject: &str, declaration: &Value) {
        let bounds =
            self.format_bounds(declaration.get("bounds").unwrap_or(&declaration["outlives"]));
        if !bounds.is_empty() {
            self.predicates.push(format!("{subject}: {bounds}"));
        }
    }

    /// Returns `middle` preceded by the generic parameter list and followed by the `where` clause.
    pub(super) fn wrap_in_generics(&self, middle: &str) -> String {
        let mut parameters = self.parameters.clone();
        parameters.sort_by_key(|parameter| !parameter.starts_with('\''));
        delimited_list("<", &parameters, ">")
            + middle
            + &delimited_list(" where ", &self.predicates, "")
    }

    fn format_bounds(&mut self, bounds: &Value) -> String {
        let bounds = array_items(bounds).filter_map(|bound| match split_variant(bound) {
            ("trait_bound", inner) => Some(self.format_trait_bound(inner)),
            ("outlives", lifetime) => Some(str_or_empty(lifetime).to_owned()),
            ("use", _) => None,
            (lifetime, _) => Some(lifetime.to_owned()),
        });
        bounds.collect::<Vec<_>>().join(" + ")
    }

    fn format_trait_bound(&mut self, bound: &Value) -> String {
        let modifier = if bound["modifier"] == "maybe" { "?" } else { "" };
        binder(bound) + modifier + &self.format_path(&bound["trait"])
    }

    /// Prints a type. A type that users cannot name is printed as `_`.
    pub(super) fn format_type(&mut self, ty: &Value) -> String {
        match split_variant(ty) {
            ("resolved_path", path) => self.format_path(path),
            ("generic", name) if name == "Self" => self.self_type.clone(),
            ("generic" | "primitive", name) => str_or_empty(name).to_owned(),
            ("tuple", types) => match &self.format_types(array_items(types))[..] {
                [only] => format!("({only},)"),
                elements => format!("({})", elements.join(", ")),
            },
            ("slice", element) => format!("[{}]", self.format_type(element)),
            ("array", array) => {
                format!("[{}; {}]", self.format_type(&array["type"]), str_or_empty(&array["len"]))
            }
            ("borrowed_ref", reference) => self.format_reference(reference),
            ("dyn_trait", object) => {
                let mut bounds: Vec<_> = array_items(&object["traits"])
                    .map(|bound| self.format_trait_bound(bound))
                    .collect();
                bounds.extend(object["lifetime"].as_str().map(str::to_owned));
                format!("(dyn {})", bounds.join(" + "))
            }
            ("function_pointer", pointer) => {
                let inputs = self.format_argument_types(&pointer["sig"]).join(", ");
                format!(
                    "{}fn({inputs}){}",
                    binder(pointer),
                    self.format_return_type(&pointer["sig"])
                )
            }
            ("qualified_path", path) if path["trait"]["path"] == "" => {
                format!("{}::{}", self.format_type(&path["self_type"]), str_or_empty(&path["name"]))
            }
            ("qualified_path", path) => {
                let owner = self.format_type(&path["self_type"]);
                let trait_path = self.format_path(&path["trait"]);
                format!("<{owner} as {trait_path}>::{}", str_or_empty(&path["name"]))
            }
            ("impl_trait", bounds) => self.format_impl_trait(bounds),
            (other, _) => {
                format!("compile_error!(\"freeze-api cannot print a type of kind {other}\")")
            }
        }
    }

    fn format_reference(&mut self, reference: &Value) -> String {
        let target = self.format_type(&reference["type"]);
        let mut_keyword = if reference["is_mutable"] == true { "mut " } else { "" };
        let Some(lifetime) = reference["lifetime"].as_str() else {
            return format!("&{mut_keyword}{target}");
        };
        // A signature implies this bound; a call in a function body does not.
        if matches!(self.impl_trait, ImplTrait::Inferred)
            && reference.to_string().contains("\"generic\"")
        {
            self.predicates.push(format!("{target}: {lifetime}"));
        }
        format!("&{lifetime} {mut_keyword}{target}")
    }

    fn format_impl_trait(&mut self, bounds: &Value) -> String {
        let bounds = self.format_bounds(bounds);
        match self.impl_trait {
            ImplTrait::Inferred => "_".to_owned(),
            ImplTrait::Verbatim => format!("impl {bounds}"),
            ImplTrait::Parameter => {
                let name = format!("T{}", self.parameters.len());
                self.parameters.push(format!("{name}: {bounds}"));
                name
            }
        }
    }

    fn format_types<'v>(&mut self, types: impl Iterator<Item = &'v Value>) -> Vec<String> {
        types.map(|ty| self.format_type(ty)).collect()
    }

    /// The argument types of a signature.
    pub(super) fn format_argument_types(&mut self, signature: &Value) -> Vec<String> {
        self.format_types(array_items(&signature["inputs"]).map(|input| &input[1]))
    }

    /// The return type of a signature with its arrow, if it has one.
    pub(super) fn format_return_type(&mut self, signature: &Value) -> String {
        match &signature["output"] {
            Value::Null => String::new(),
            output => format!(" -> {}", self.format_type(output)),
        }
    }

    fn format_path(&mut self, path: &Value) -> String {
        let Some(name) = self.api.referenced_name(self.crate_index, &path["id"]) else {
            return "_".to_owned();
        };
        let (style, inner) = split_variant(&path["args"]);
        if style == "parenthesized" {
            let inputs = self.format_types(array_items(&inner["inputs"])).join(", ");
            return format!("{name}({inputs}){}", self.format_return_type(inner));
        }
        let arguments = array_items(&inner["args"]).map(|argument| match split_variant(argument) {
            ("type", ty) => self.format_type(ty),
            ("const", constant) => str_or_empty(&constant["expr"]).to_owned(),
            (_, lifetime) => str_or_empty(lifetime).to_owned(),
        });
        let mut arguments: Vec<_> = arguments.collect();
        for constraint in array_items(&inner["constraints"]) {
            let name = str_or_empty(&constraint["name"]);
            arguments.push(match split_variant(&constraint["binding"]) {
                ("equality", term) => format!("{name} = {}", self.format_type(&term["type"])),
                (_, bounds) => format!("{name}: {}", self.format_bounds(bounds)),
            });
        }
        name + &delimited_list("<", &arguments, ">")
    }
}
