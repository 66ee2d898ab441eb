//! EDN, the data notation of Clojure, in which Jepsen and Knossos store histories.
//!
//! The parser accepts all of EDN, and the extensions that Clojure's printer emits, such as ratios, namespaced maps and regular
//! expressions. Comments, `#_ discarded` forms and metadata are skipped. Forms are canonicalised: maps and sets are sorted, lists
//! become vectors, and each number has one spelling. As in Clojure, `1`, `1.0` and `1.0M` differ. `##NaN` equals itself.
//! Sources: github.com/edn-format/edn, clojure.lang.EdnReader.

mod atom;
mod reader;

pub(super) use reader::{Reader, parse_single_form};
