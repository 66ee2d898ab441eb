//! Counts the steps of a program, as a deterministic measure of its cost.
//!
//! A program compiled with `-C instrument-coverage` counts how often each branch is taken, and writes the counters to `LLVM_PROFILE_FILE` on exit.
//! Their sum is the step count, which is the same in every run and on every machine. The standard library is precompiled, so only its generic code is
//! counted: comparisons and iteration count, but copying a block of memory does not.
//!
//! This module parses the profile itself, because it needs only the sum. An external coverage tool would have to be installed and match the compiler's
//! version.

use std::env;
use std::fs;
use std::process::{self, Command};
use std::thread;

/// The magic number that starts a 64-bit raw profile: `\xfflprofr\x81`.
const MAGIC: u64 = 0xff6c_7072_6f66_7281;

/// The supported raw profile version, which LLVM 23 writes.
const VERSION: u64 = 11;

/// The number of 64-bit fields in the header.
const HEADER_FIELDS: usize = 19;

/// The size of one function record, in bytes.
const FUNCTION_RECORD_BYTES: u64 = 72;

/// Runs one of this binary's tests in a separate process, with an environment variable set. Returns its step count.
///
/// # Panics
/// If the test fails, or this binary was compiled without counters.
pub fn steps_of(test: &str, variable: &str, value: &str) -> u64 {
    // Include the thread id in the file name, because tests run on several threads of one process.
    let process = process::id();
    let thread = thread::current().id();
    let file = env::temp_dir().join(format!("netsplit-{process}-{thread:?}.profraw"));
    let executable = env::current_exe().expect("a test has a binary");
    let run = Command::new(executable)
        .args([test, "--exact", "--ignored", "--nocapture"])
        .env(variable, value)
        .env("LLVM_PROFILE_FILE", &file)
        .output()
        .expect("a binary that runs can be run again");
    let counters = fs::read(&file);
    // Remove the file even after a failure, or a later run with the same file name would add to it.
    let _ = fs::remove_file(&file);
    let stderr = String::from_utf8_lossy(&run.stderr);
    assert!(run.status.success(), "{test} fails: {stderr}");
    sum_counters(&counters.expect("nothing was counted: run `cargo xtask test growth`"))
}

/// The sum of the counters in a file.
fn sum_counters(bytes: &[u8]) -> u64 {
    let read_u64 = |offset: usize| {
        let bytes = bytes[offset..offset + 8].try_into();
        u64::from_le_bytes(bytes.expect("eight bytes"))
    };
    let header: Vec<_> = (0..HEADER_FIELDS).map(|index| read_u64(index * 8)).collect();
    assert_eq!(header[0], MAGIC, "a file of counters");
    // The upper 32 bits of the version field are instrumentation flags.
    let version = header[1] & u64::from(u32::MAX);
    assert_eq!(
        version, VERSION,
        "the compiler writes another version of the format: see InstrProfData.inc of its LLVM"
    );
    let [id_bytes, functions, padding, counters] = [header[2], header[3], header[4], header[5]];
    let counters_offset =
        HEADER_FIELDS as u64 * 8 + id_bytes + functions * FUNCTION_RECORD_BYTES + padding;
    (0..counters).map(|counter| read_u64((counters_offset + counter * 8) as usize)).sum()
}
