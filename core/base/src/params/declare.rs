//! The macros that turn declarations of parameters into types.

/// Declares a struct of parameters: the help, type, default and range of each field.
///
/// A field without a default is required; `@fixed` marks a field that may not change in the middle of a run. `without KEYS` names the
/// [`ExcludedKeys`](crate::params::ExcludedKeys) of a field whose type has more keys than apply here.
#[macro_export]
macro_rules! declare {
    ($(#[doc = $about:literal])+ $vis:vis struct $name:ident { $($fields:tt)* }) => {
        $crate::params::declare! { @without_field_impl $(#[doc = $about])+ $vis struct $name { $($fields)* } }

        impl $crate::params::Field for $name {
            const KIND: $crate::params::Kind = $crate::params::Kind::Group;

            fn read(
                value: &serde_json::Value,
                path: &$crate::params::Path,
                issues: &mut $crate::params::Issues,
            ) -> Option<Self> {
                let mut object = $crate::params::example::open_declared(value, Self::DECLARED, path, issues)?;
                let read = Self::read_fields(&mut object, issues);
                object.close(issues);
                read
            }

            fn write(&self) -> serde_json::Value {
                $crate::params::declared::write(Self::DECLARED, &self.held())
            }

            fn bare() -> serde_json::Value {
                $crate::params::declared::empty_value(Self::DECLARED)
            }

            fn schema() -> serde_json::Value {
                Self::declared_schema()
            }

            fn find(&self, path: &[&str]) -> Option<$crate::params::Param> {
                $crate::params::declared::find(Self::DECLARED, &self.held(), path)
            }

            fn list(&self, prefix: &str, into: &mut Vec<(String, $crate::params::Param)>) {
                $crate::params::declared::list(Self::DECLARED, &self.held(), prefix, into);
            }
        }
    };

    (
        @without_field_impl
        $(#[doc = $about:literal])+
        $vis:vis struct $name:ident {
            $(
                $(#[doc = $help:literal])+
                $field:ident: $type:ty $(= $default:expr)? $(, in $min:literal..=$max:literal)? $(, @$fixed:ident)? $(, without $excluded:ident)?;
            )*
        }
    ) => {
        $(#[doc = $about])+
        #[derive(Clone, PartialEq, Debug)]
        $vis struct $name {
            $( $(#[doc = $help])+ pub $field: $type, )*
        }

        impl $name {
            /// Declarations of the fields, in their order.
            const DECLARED: &'static [$crate::params::declared::Declaration] = &[$(
                $crate::params::declared::Declaration {
                    identifier: stringify!($field),
                    kind: <$type as $crate::params::Field>::KIND,
                    help: concat!($($help),+),
                    range: $crate::params::declare!(@range $($min, $max)?),
                    default: $crate::params::declare!(@written $type $(, $default)?),
                    bare: <$type as $crate::params::Field>::bare,
                    optional: <$type as $crate::params::Field>::OPTIONAL,
                    takes_percentage: <$type as $crate::params::Field>::TAKES_PERCENTAGE,
                    is_fixed: $crate::params::declare!(@fixed $($fixed)?),
                    excluded: $crate::params::declare!(@excluded $($excluded)?),
                },
            )*];

            /// JSON Schema of the fields.
            fn declared_schema() -> serde_json::Value {
                let types: &[fn() -> serde_json::Value] = &[$( <$type as $crate::params::Field>::schema ),*];
                $crate::params::declared::schema(Self::DECLARED, types)
            }

            /// Values of the fields, in the order of their declarations.
            fn held(&self) -> Vec<&dyn $crate::params::declared::ErasedField> {
                vec![$( &self.$field ),*]
            }

            /// Parses the declared fields from `object`.
            pub(crate) fn read_fields(
                object: &mut $crate::params::Object<'_>,
                issues: &mut $crate::params::Issues,
            ) -> Option<Self> {
                let mut declared = Self::DECLARED.iter();
                // All fields are parsed before the first `?`, so that all validation errors are reported together.
                $(
                    let default = $crate::params::declare!(@value $type $(, $default)?);
                    let $field = object.field::<$type>(declared.next()?, default, issues);
                )*
                Some(Self { $( $field: $field?, )* })
            }

            /// The declaration of one field.
            pub fn param_of(name: &str) -> Option<$crate::params::Param> {
                $crate::params::declared::param(Self::DECLARED, name)
            }
        }
    };

    // Defaults for the optional parts of a declaration.
    (@range) => { $crate::params::declared::ANY };
    (@range $min:literal, $max:literal) => { ($min, $max) };
    (@fixed) => { false };
    (@fixed fixed) => { true };
    (@excluded) => { $crate::params::ExcludedKeys::NONE };
    (@excluded $excluded:ident) => { $excluded };
    (@value $type:ty) => { None };
    (@value $type:ty, $default:expr) => { Some((|| $default) as fn() -> $type) };
    (@written $type:ty) => { None };
    (@written $type:ty, $default:expr) => {
        Some(|| {
            let value: $type = $default;
            $crate::params::Field::write(&value)
        })
    };
}

/// Declares a fieldless enum that is parsed from one of a fixed set of strings, each with help text.
#[macro_export]
macro_rules! choices {
    (
        $(#[doc = $about:literal])+
        $vis:vis enum $name:ident {
            $( $(#[doc = $help:literal])+ $variant:ident = $word:literal, )+
        }
    ) => {
        $(#[doc = $about])+
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
        $vis enum $name {
            $( $(#[doc = $help])+ $variant, )+
        }

        impl $name {
            /// The allowed keywords, in declaration order.
            pub const WORDS: &'static [&'static str] = &[$($word),+];

            /// The keyword of this option in a scenario.
            pub const fn word(self) -> &'static str {
                match self { $( Self::$variant => $word, )+ }
            }
        }

        impl $crate::params::Field for $name {
            const KIND: $crate::params::Kind = $crate::params::Kind::Choice(Self::WORDS);

            fn read(
                value: &serde_json::Value,
                path: &$crate::params::Path,
                issues: &mut $crate::params::Issues,
            ) -> Option<Self> {
                match $crate::params::word_of(value, Self::WORDS) {
                    $( Some($word) => Some(Self::$variant), )+
                    _ => {
                        $crate::params::expected_word(value, Self::WORDS, path, issues);
                        None
                    }
                }
            }

            fn write(&self) -> serde_json::Value {
                serde_json::Value::from(self.word())
            }

            fn schema() -> serde_json::Value {
                let words = [$( ($word, concat!($($help),+)) ),+];
                let word = |(word, help): (&str, &str)| serde_json::json!({ "const": word, "description": help.trim() });
                serde_json::json!({ "oneOf": words.map(word) })
            }
        }
    };
}

/// Declares an internally tagged enum of parameter structs, written as `{"kind": "service", ...}`.
#[macro_export]
macro_rules! tagged {
    (
        $(#[doc = $about:literal])+
        $vis:vis enum $name:ident by $tag:literal {
            $( $(#[doc = $help:literal])+ $variant:ident($type:ty) = $word:literal, )+
        }
    ) => {
        $(#[doc = $about])+
        #[derive(Clone, PartialEq, Debug)]
        $vis enum $name {
            $( $(#[doc = $help])+ $variant($type), )+
        }

        impl $name {
            /// Allowed values of the tag.
            pub const WORDS: &'static [&'static str] = &[$($word),+];

            /// The tag value of this variant.
            pub const fn word(&self) -> &'static str {
                match self { $( Self::$variant(_) => $word, )+ }
            }
        }

        impl $crate::params::Field for $name {
            const KIND: $crate::params::Kind = $crate::params::Kind::Group;

            fn read(
                value: &serde_json::Value,
                path: &$crate::params::Path,
                issues: &mut $crate::params::Issues,
            ) -> Option<Self> {
                let mut object = $crate::params::example::open_tagged(value, $tag, Self::WORDS, path, issues)?;
                let word = Self::read_tag(&mut object, issues)?;
                let read = Self::read_variant(word, &mut object, issues);
                object.close(issues);
                read
            }

            fn write(&self) -> serde_json::Value {
                let mut value = self.held().written();
                if let Some(map) = value.as_object_mut() {
                    map.insert($tag.to_owned(), self.word().into());
                }
                value
            }

            fn bare() -> serde_json::Value {
                let variants: &[(&str, fn() -> serde_json::Value)] =
                    &[$( ($word, <$type as $crate::params::Field>::bare) ),+];
                let bare = variants.iter().find(|(_, bare)| !bare().is_null());
                bare.map_or(serde_json::Value::Null, |(word, _)| serde_json::json!({ $tag: word }))
            }

            fn schema() -> serde_json::Value {
                let mut variants = Vec::new();
                $(
                    let mut schema = <$type as $crate::params::Field>::schema();
                    schema["description"] = concat!($($help),+).trim().into();
                    schema["properties"][$tag] = serde_json::json!({ "const": $word, "description": schema["description"] });
                    if let Some(required) = schema["required"].as_array_mut() {
                        required.push($tag.into());
                    }
                    variants.push(schema);
                )+
                serde_json::json!({ "oneOf": variants })
            }

            fn find(&self, path: &[&str]) -> Option<$crate::params::Param> {
                if path == [$tag] {
                    return Some(Self::tag_param());
                }
                self.held().found(path)
            }

            fn list(&self, prefix: &str, into: &mut Vec<(String, $crate::params::Param)>) {
                into.push((format!("{prefix}.{}", $tag), Self::tag_param()));
                self.held().listed(prefix, into);
            }
        }

        impl $name {
            /// Reads the tag that selects the object's variant.
            pub(crate) fn read_tag(
                object: &mut $crate::params::Object<'_>,
                issues: &mut $crate::params::Issues,
            ) -> Option<&'static str> {
                object.tag($tag, Self::WORDS, issues)
            }

            /// Reads the fields of the variant with this tag value.
            pub(crate) fn read_variant(
                word: &str,
                object: &mut $crate::params::Object<'_>,
                issues: &mut $crate::params::Issues,
            ) -> Option<Self> {
                match word {
                    $( $word => <$type>::read_fields(object, issues).map(Self::$variant), )+
                    _ => None,
                }
            }

            /// The variant's parameter struct, type-erased.
            fn held(&self) -> &dyn $crate::params::declared::ErasedField {
                match self { $( Self::$variant(inner) => inner, )+ }
            }

            /// The declaration of the tag itself.
            fn tag_param() -> $crate::params::Param {
                $crate::params::Param {
                    name: $tag,
                    kind: $crate::params::Kind::Choice(Self::WORDS),
                    help: concat!($($about),+).trim().to_owned(),
                    min: f64::NEG_INFINITY,
                    max: f64::INFINITY,
                    default: serde_json::Value::Null,
                    bare: serde_json::Value::Null,
                    optional: false,
                    takes_percentage: false,
                    required: true,
                    live: false,
                    tag: true,
                }
            }
        }
    };
}

/// Implements [`Field`](crate::params::Field) for an externally tagged enum, written as `{"call": "db"}`.
///
/// A variant in brackets is untagged: one of its fields and an optional guard identify it. Items after the variants are added to the `impl`.
#[macro_export]
macro_rules! one_entry {
    (
        $name:ident {
            $( [$whole:ident($whole_type:ty) = $field:literal $(if $guard:ident)?: $form:literal] )*
            $( $(#[doc = $help:literal])* $variant:ident($type:ty) = $word:literal: $held:literal, )+
        }
        $($more:tt)*
    ) => {
        impl $crate::params::Field for $name {
            const KIND: $crate::params::Kind = $crate::params::Kind::Group;

            fn read(
                value: &serde_json::Value,
                path: &$crate::params::Path,
                issues: &mut $crate::params::Issues,
            ) -> Option<Self> {
                $(
                    if value.get($field).is_some() $(&& $guard(value))? {
                        return <$whole_type as $crate::params::Field>::read(value, path, issues).map(Self::$whole);
                    }
                )*
                match $crate::params::only_entry(value) {
                    $(
                        Some(($word, held)) => {
                            <$type as $crate::params::Field>::read(held, &path.child($word), issues).map(Self::$variant)
                        }
                    )+
                    _ => {
                        let forms = [$( ($word, concat!("{\"", $word, "\": ", $held, "}")), )+ $( ($field, $form), )*];
                        $crate::params::expected_entry(value, &forms, path, issues);
                        None
                    }
                }
            }

            fn write(&self) -> serde_json::Value {
                match self {
                    $( Self::$variant(held) => serde_json::json!({ $word: $crate::params::Field::write(held) }), )+
                    $( Self::$whole(held) => $crate::params::Field::write(held), )*
                }
            }

            fn schema() -> serde_json::Value {
                serde_json::json!({ "oneOf": [
                    $({
                        "type": "object",
                        "description": concat!("`{\"", $word, "\": ", $held, "}`"),
                        "properties": { $word: $crate::params::declared::with_help(<$type as $crate::params::Field>::schema(), concat!($($help),*)) },
                        "required": [$word],
                        "additionalProperties": false,
                    },)+
                    $( <$whole_type as $crate::params::Field>::schema(), )*
                ] })
            }

            $($more)*
        }
    };
}
