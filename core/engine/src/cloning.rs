//! Clones the trait objects of a simulation.

/// False in WebAssembly, where the code that copies every driver would add 2 % to the download. Reruns then start from time zero.
pub(crate) const CAN_FORK: bool = !cfg!(target_family = "wasm");

/// Declares the supertrait `$helper`, which makes a `Box<dyn $object>` cloneable.
///
/// A vtable keeps all its methods in the binary, so the `dyn-clone` crate would keep this code even where [`CAN_FORK`] is false.
macro_rules! cloneable {
    ($visibility:vis $object:ident: $helper:ident) => {
        /// Every type that is `Clone` implements it.
        $visibility trait $helper: Send + Sync {
            /// A boxed copy.
            fn clone_boxed(&self) -> Box<dyn $object>;
        }

        impl<T: $object + Clone + 'static> $helper for T {
            fn clone_boxed(&self) -> Box<dyn $object> {
                if $crate::cloning::CAN_FORK { Box::new(self.clone()) } else { unreachable!() }
            }
        }

        impl Clone for Box<dyn $object> {
            fn clone(&self) -> Self {
                (**self).clone_boxed()
            }
        }
    };
}

pub(crate) use cloneable;
