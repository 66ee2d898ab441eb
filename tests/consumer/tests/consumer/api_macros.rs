//! The notation of the `api_*` modules, which `cargo xtask freeze-api` generates. They are type-checked and never run.
//!
//! A check may start with its generics, as in `[<T>() where T: Clone]`.

/// A value of any type.
pub(crate) const fn any<T>() -> T {
    panic!("API checks are never run")
}

/// A value of the type behind a reference.
pub(crate) fn owned<T>(_: &T) -> T {
    any()
}

macro_rules! any {
    ($($ty:ty)?) => { crate::api_macros::any$(::<$ty>)?() };
}

/// Type-checks a block under some generics.
macro_rules! check {
    ([$($generics:tt)+] $body:block) => { const _: () = { fn check $($generics)+ $body }; };
    ($body:block) => { check! { [()] $body } };
}

macro_rules! import {
    ($($module:ident)::+ { $($names:tt)* }) => { use $($module)::+::{$($names)*}; };
}

/// Each path of a module exports these names.
macro_rules! exports {
    ($($($module:ident)::+),+ { $($names:tt)* }) => { exports! { @each { $($names)* } $($($module)::+),+ } };
    (@each $names:tt $($($module:ident)::+),+) => { $(const _: () = { use $($module)::+::$names; };)+ };
}

/// A type alias has this target, or these parameters.
macro_rules! alias {
    ($($name:ident)::+ = $target:ty) => { check! {{ let _: &$target = any!(&$($name)::+); }} };
    ($($name:ident)::+ <$($parameter:tt),+>) => { const _: () = { type Alias<$($parameter),+> = $($name)::+<$($parameter),+>; }; };
}

/// A struct has these fields. Without `[..]`, it has no others. The compiler reports a new field as "inaccessible fields".
macro_rules! fields {
    ($([$($generics:tt)+])? $($name:ident)::+ $(<$($argument:tt),+>)? $({ $($field:tt: $ty:ty),+ })? $([$rest:tt])?) => {
        check! { $([$($generics)+])? {
            let value = any!($($name)::+ $(<$($argument),+>)?);
            let $($name)::+ { $($($field: _,)+)? $($rest)? } = value;
            $($(let _: $ty = crate::api_macros::owned(&value.$field);)+)?
        }}
    };
}

/// An enum has these variants, with fields as in `fields!`. Without a final `_`, it has no others.
macro_rules! variants {
    (
        $([$($generics:tt)+])? $($name:ident)::+ $(<$($argument:tt),+>)?
        { $($variant:ident $({ $($field:tt: $ty:ty),+ })? $([$rest:tt])?),* } $($wildcard:tt)?
    ) => {
        check! { $([$($generics)+])? {
            use $($name)::+ as Enum;
            let value = any!(Enum $(<$($argument),+>)?);
            $($($(if let Enum::$variant { $field: field, .. } = &value { let _: $ty = crate::api_macros::owned(field); })+)?)*
            match value {
                $(Enum::$variant { $($($field: _,)+)? $($rest)? } => {})*
                $($wildcard => {})?
            }
        }}
    };
}

/// A module or type has these functions, `name(Argument) -> Result`, and constants, `NAME -> Type`.
macro_rules! uses {
    (@path ($($owner:tt)+) $($rest:tt)+) => { $($owner)+::$($rest)+ };
    (($($owner:tt)+) $($values:tt)+) => { uses! { [()] ($($owner)+) $($values)+ } };
    ($generics:tt $owner:tt $($name:ident $(<$($explicit:ident),+>)? $(($($input:ty),*))? $(-> $output:ty)?);+) => {
        check! { $generics {
            $(let _ $(: $output)? = uses!(@path $owner $name $(::<$($explicit),+>)? $(($(any!($input)),*))?);)+
        }}
    };
}

/// A trait requires only these items.
macro_rules! implement {
    ($implementation:item) => {
        const _: () = {
            struct Implementor<T>(T);
            $implementation
        };
    };
}
