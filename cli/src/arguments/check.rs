//! Arguments and help of `check`.

use clap::Args;
use netsplit_checker::history::{Keys, Value};
use netsplit_checker::verdicts::checker::{Checker, ConsistencyModel};
use netsplit_checker::verdicts::linearizability::{FailedCas, Nil, Options};

const CHECK_HELP: &str = "A history is linearizable if its operations have a total order that respects real time and in which every read returns the latest write.
Each key is checked separately. An operation that ends in \"info\", or never completes, may or may not have taken effect.

Formats (detected automatically; gzip files are decompressed):
  JSON objects, one after another or in one array
    {\"process\": 0, \"type\": \"invoke\", \"f\": \"write\", \"key\": \"x\", \"value\": 3, \"time\": 120}
    {\"process\": 0, \"type\": \"ok\", \"f\": \"write\", \"key\": \"x\", \"value\": 3, \"time\": 250}
  EDN operation maps, one after another or in one vector or list
    {:process 0, :type :invoke, :f :write, :value 3}
  lines of a jepsen.log
    INFO  jepsen.util - 0 :invoke :write 3
  Porcupine-style records in JSON or EDN, one per operation
    {\"client\": 0, \"input\": {\"op\": \"put\", \"key\": \"x\", \"value\": 3}, \"call\": 120, \"output\": {},
     \"return\": 250}

Events:
  type   invoke, ok, fail or info
  f      read, write, cas (its value is [expected, new]), get, put, append, acquire or release
  key    optional; without it the history has a single register, unless the values contain the keys (--keys)
  index  orders the events if every event has one; otherwise time (nanoseconds) does, or else line order. At equal times an invocation comes before a completion.
  error  on a failed cas, means only that the cas had no effect. An error such as mismatch or precondition-failed
         is treated like a failure without an error (--failed-cas).
  A completion's key and value must match its invocation, or be nil.
Record fields, whose names ignore case and underscores (ClientId, client_id):
  input   op (get, put, append, read, write or cas, or 0 for get, 1 for put, 2 for append or cas),
          key, value; for a cas: expected and new, arg1 and arg2, or the pair as value
  output  value of a read; exists: false (nil), ok: false (a cas that failed), unknown: true or an
          error (the outcome is unknown, as it is when return is missing)
Values:
  Numbers are compared exactly, with arbitrary precision. In JSON 1 and 1.0 are equal, in EDN they
  differ. Maps and sets are compared by content. A list equals a vector with the same elements.

Examples:
  netsplit check jepsen.log                  Jepsen's etcd test: keys start absent, nil means absent,
                                             a failed cas saw another value
  netsplit check history.edn --initial 0 --nil unknown --failed-cas no-effect
                                             Knossos semantics: keys start at 0, nil reads are ignored, a failed cas is a no-op
  netsplit check history.edn --keys tuples   independent keys: values are [key value]
  netsplit check kv.edn --model kv           get, put and append on strings
  netsplit check history.edn --model list-append --consistency snapshot-isolation
                                             transactions of [:append 3 1] and [:r 3 nil]
  netsplit check history.edn --consistency causal
                                             no process sees an effect before its causes
  netsplit check log.jsonl --read-value result
                                             successful reads have their value in \"result\"
  grep -v nemesis history.jsonl | netsplit check - --json | jq .violation

Consistency models for key operations, strongest first:
  linearizable         one order of the operations on each key, consistent with real time
  sequential           one order of all operations, consistent with each process's program order
  causal               no process sees an effect before its causes: causal memory or causal convergence
  read-your-writes     a process reads its own writes, or newer values
  monotonic-reads      a process never reads an older value than it has already read
  monotonic-writes     a process's writes become visible in the order issued
  writes-follow-reads  a write becomes visible after the values that its process had read
  Causal and weaker models need unique written values, so that each read identifies its write.
  Processes with the same \"session\" field count as one process.

Isolation levels of list-append and rw-register, as named by Elle, and the anomalies each forbids:
  read-uncommitted     G0
  read-committed       also G1a, G1b and G1c
  snapshot-isolation   also internal, lost-update, G-single and G-nonadjacent
  serializable         also G2-item; repeatable-read is the same, as there are no predicate reads
  strong-session-read-uncommitted, strong-session-read-committed,
  strong-session-snapshot-isolation, strong-session-serializable
                       also respect per-process order (G-single-process and so on)
  strong-read-uncommitted, strong-read-committed, strong-snapshot-isolation, strict-serializable
                       also respect real-time order (G-single-realtime and so on)

Exit codes: 0 if the check passed, 1 if it failed (the offending operations are printed), 2 if the input is invalid, 3 if it is inconclusive: nothing was read, or the search
reached --max-steps.";

/// Judges a history.
#[derive(Args)]
#[command(after_help = CHECK_HELP)]
pub(crate) struct Check {
    /// The history: a file, or - for standard input.
    #[arg(value_name = "HISTORY|-")]
    pub(crate) source: String,
    /// Data model (register, cas-register, kv or mutex) or workload (list-append, rw-register, multi-register, long-fork, bank, counter, set or queue).
    /// Defaults to the simplest model that supports every operation in the history, or kv if reads of unwritten keys return an empty string.
    #[arg(long, value_name = "MODEL")]
    pub(crate) model: Option<Checker>,
    /// Consistency model to check. For key operations: linearizable (default), sequential, causal, read-your-writes, monotonic-reads,
    /// monotonic-writes or writes-follow-reads. For list-append and rw-register transactions: an isolation level listed below; the
    /// default is serializable.
    #[arg(long, value_name = "WORD")]
    pub(crate) consistency: Option<ConsistencyModel>,
    /// Initial value of every key: nil, a number, a string (quote a numeric string: "\"3\"") or EDN such as :a. For counter, the starting value; for bank,
    /// each account's balance.
    #[arg(long, value_name = "V", default_value = "nil", allow_negative_numbers = true)]
    pub(crate) initial: Value,
    /// Meaning of a read that returns nil: absent (the key has no value) or unknown (the read gives no information).
    #[arg(long, value_name = "MEANING", default_value = "absent")]
    pub(crate) nil: Nil,
    /// Meaning of a compare-and-set that fails without an error: observed (it saw a different value) or no-effect (it changed
    /// nothing, and gives no information about the value).
    #[arg(long, value_name = "MEANING", default_value = "observed")]
    pub(crate) failed_cas: FailedCas,
    /// Location of each operation's key: tuples (values are [key value]), field (the "key" field), none (a single register),
    /// or detect (tuples if every read is invoked with [key nil], otherwise field).
    #[arg(long, value_name = "PLACE", default_value = "detect")]
    pub(crate) keys: Keys,
    /// Field that holds the result of a successful read. Defaults to "value".
    #[arg(long, value_name = "FIELD")]
    pub(crate) read_value: Option<String>,
    /// Search budget in steps. If it runs out, the result is inconclusive (exit code 3).
    #[arg(long, value_name = "N", default_value_t = Options::default().steps)]
    pub(crate) max_steps: u64,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}
