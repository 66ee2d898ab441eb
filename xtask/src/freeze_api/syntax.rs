//! Prints the types and generics of rustdoc JSON as Rust source.

use super::api::{Api, list, text, variant};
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
pub(super) struct Scope<'a> {
    pub(super) api: &'a Api,
    pub(super) crate_index: usize,
    /// The type that replaces `Self`.
    pub(super) self_type: String,
    pub(super) impl_trait: ImplTrait,
    pub(super) parameters: Vec<String>,
    pub(super) predicates: Vec<String>,
}

/// A comma-separated list between two delimiters, or nothing if it is empty.
pub(super) fn enclosed(open: &str, items: &[String], close: &str) -> String {
    if items.is_empty() {
        return String::new();
    }
    format!("{open}{}{close}", items.join(", "))
}

/// The `for<'a>` of a higher-ranked bound.
fn binder(bound: &Value) -> String {
    let names = list(&bound["generic_params"]).map(|parameter| text(&parameter["name"]).to_owned());
    enclosed("for<", &names.collect::<Vec<_>>(), "> ")
}

impl<'a> Scope<'a> {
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
    pub(super) fn declare(&mut self, generics: &Value) -> Vec<String> {
        let mut names = Vec::new();
        for parameter in list(&generics["params"]) {
            let name = text(&parameter["name"]);
            let declaration = match variant(&parameter["kind"]) {
                (_, inner) if inner["is_synthetic"] == true => continue,
                ("const", inner) => format!("const {name}: {}", self.ty(&inner["type"])),
                (_, inner) => {
                    self.constrain(name, inner);
                    name.to_owned()
                }
            };
            self.parameters.push(declaration);
            names.push(name.to_owned());
        }
        for (_, predicate) in list(&generics["where_predicates"]).map(variant) {
            let subject = match predicate["lifetime"].as_str() {
                Some(lifetime) => lifetime.to_owned(),
                None => binder(predicate) + &self.ty(&predicate["type"]),
            };
            self.constrain(&subject, predicate);
        }
        names
    }

    /// Gives a type or lifetime the bounds of a declaration.
    pub(super) fn constrain(&mut self, subject: &str, declaration: &Value) {
        let bounds = self.bounds(
            declaration
                .get("bounds")
                .unwrap_or(&declaration["outlives"]),
        );
        if !bounds.is_empty() {
            self.predicates.push(format!("{subject}: {bounds}"));
        }
    }

    /// Returns `middle` preceded by the generic parameter list and followed by the `where` clause.
    pub(super) fn around(&self, middle: &str) -> String {
        let mut parameters = self.parameters.clone();
        parameters.sort_by_key(|parameter| !parameter.starts_with('\''));
        enclosed("<", &parameters, ">") + middle + &enclosed(" where ", &self.predicates, "")
    }

    fn bounds(&mut self, bounds: &Value) -> String {
        let bounds = list(bounds).filter_map(|bound| match variant(bound) {
            ("trait_bound", inner) => Some(self.trait_bound(inner)),
            ("outlives", lifetime) => Some(text(lifetime).to_owned()),
            ("use", _) => None,
            (lifetime, _) => Some(lifetime.to_owned()),
        });
        bounds.collect::<Vec<_>>().join(" + ")
    }

    fn trait_bound(&mut self, bound: &Value) -> String {
        let modifier = if bound["modifier"] == "maybe" {
            "?"
        } else {
            ""
        };
        binder(bound) + modifier + &self.path(&bound["trait"])
    }

    /// Prints a type. A type that users cannot name is printed as `_`.
    pub(super) fn ty(&mut self, ty: &Value) -> String {
        match variant(ty) {
            ("resolved_path", path) => self.path(path),
            ("generic", name) if name == "Self" => self.self_type.clone(),
            ("generic" | "primitive", name) => text(name).to_owned(),
            ("tuple", types) => match &self.types(list(types))[..] {
                [only] => format!("({only},)"),
                elements => format!("({})", elements.join(", ")),
            },
            ("slice", element) => format!("[{}]", self.ty(element)),
            ("array", array) => format!("[{}; {}]", self.ty(&array["type"]), text(&array["len"])),
            ("borrowed_ref", reference) => self.reference(reference),
            ("dyn_trait", object) => {
                let mut bounds: Vec<_> = list(&object["traits"])
                    .map(|bound| self.trait_bound(bound))
                    .collect();
                bounds.extend(object["lifetime"].as_str().map(str::to_owned));
                format!("(dyn {})", bounds.join(" + "))
            }
            ("function_pointer", pointer) => {
                let inputs = self.inputs(&pointer["sig"]).join(", ");
                format!(
                    "{}fn({inputs}){}",
                    binder(pointer),
                    self.output(&pointer["sig"])
                )
            }
            ("qualified_path", path) if path["trait"]["path"] == "" => {
                format!("{}::{}", self.ty(&path["self_type"]), text(&path["name"]))
            }
            ("qualified_path", path) => {
                let (owner, trait_path) = (self.ty(&path["self_type"]), self.path(&path["trait"]));
                format!("<{owner} as {trait_path}>::{}", text(&path["name"]))
            }
            ("impl_trait", bounds) => self.opaque(bounds),
            (other, _) => {
                format!("compile_error!(\"freeze-api cannot print a type of kind {other}\")")
            }
        }
    }

    fn reference(&mut self, reference: &Value) -> String {
        let target = self.ty(&reference["type"]);
        let mut_keyword = if reference["is_mutable"] == true {
            "mut "
        } else {
            ""
        };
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

    fn opaque(&mut self, bounds: &Value) -> String {
        let bounds = self.bounds(bounds);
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

    fn types<'v>(&mut self, types: impl Iterator<Item = &'v Value>) -> Vec<String> {
        types.map(|ty| self.ty(ty)).collect()
    }

    /// The argument types of a signature.
    pub(super) fn inputs(&mut self, signature: &Value) -> Vec<String> {
        self.types(list(&signature["inputs"]).map(|input| &input[1]))
    }

    /// The return type of a signature with its arrow, if it has one.
    pub(super) fn output(&mut self, signature: &Value) -> String {
        match &signature["output"] {
            Value::Null => String::new(),
            output => format!(" -> {}", self.ty(output)),
        }
    }

    fn path(&mut self, path: &Value) -> String {
        let Some(name) = self.api.reference(self.crate_index, &path["id"]) else {
            return "_".to_owned();
        };
        let (style, inner) = variant(&path["args"]);
        if style == "parenthesized" {
            let inputs = self.types(list(&inner["inputs"])).join(", ");
            return format!("{name}({inputs}){}", self.output(inner));
        }
        let arguments = list(&inner["args"]).map(|argument| match variant(argument) {
            ("type", ty) => self.ty(ty),
            ("const", constant) => text(&constant["expr"]).to_owned(),
            (_, lifetime) => text(lifetime).to_owned(),
        });
        let mut arguments: Vec<_> = arguments.collect();
        for constraint in list(&inner["constraints"]) {
            let name = text(&constraint["name"]);
            arguments.push(match variant(&constraint["binding"]) {
                ("equality", term) => format!("{name} = {}", self.ty(&term["type"])),
                (_, bounds) => format!("{name}: {}", self.bounds(bounds)),
            });
        }
        name + &enclosed("<", &arguments, ">")
    }
}
