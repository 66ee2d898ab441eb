//! Arguments and help of `check`.

use clap::Args;
use netsplit_core::history::{Keys, Value};
use netsplit_core::verdicts::judge::{ConsistencyModel, Judge};
use netsplit_core::verdicts::linearizability::{FailedCas, Nil, Options};

const HISTORIES: &str = "\
Linearizable: all operations fit into one order that respects real time and in which every read
returns the value that was written last. Each key is judged for itself. An operation that ends in
\"info\", or never, may have taken effect or not.

Formats, told apart by their content; files compressed by gzip are unpacked:
  JSON objects, one after another or in one array
    {\"process\": 0, \"type\": \"invoke\", \"f\": \"write\", \"key\": \"x\", \"value\": 3, \"time\": 120}
    {\"process\": 0, \"type\": \"ok\", \"f\": \"write\", \"key\": \"x\", \"value\": 3, \"time\": 250}
  EDN operation maps, one after another or in one vector or list
    {:process 0, :type :invoke, :f :write, :value 3}
  lines of a jepsen.log
    INFO  jepsen.util - 0 :invoke :write 3
  records of whole operations in JSON or EDN, as users of Porcupine log them
    {\"client\": 0, \"input\": {\"op\": \"put\", \"key\": \"x\", \"value\": 3}, \"call\": 120, \"output\": {},
     \"return\": 250}

Events:
  type   invoke, ok, fail or info
  f      read, write, cas (its value is [expected, new]), get, put, append, acquire or release
  key    may be left out: there is one register then, unless values hold the keys (--keys)
  index  is the order, where every event has one; else time (nanoseconds), where every event has
         one; else the lines. At equal times an invocation comes before a completion.
  error  of a failed cas: it had no effect, and no more is known; unless the error is called
         mismatch, precondition-failed or the like, which says what a failure without error does
  A completion that names another key or value than its invocation is refused; nil names none.
Records, in which case and underscores of names do not matter (ClientId, client_id):
  input   op (get, put, append, read, write or cas, or 0 for get, 1 for put, 2 for append or cas),
          key, value; of a cas expected and new, arg1 and arg2, or the pair as value
  output  value of a read; exists: false (nil), ok: false (a cas that failed), unknown: true or an
          error (the outcome is unknown, as it is without return)
Values:
  Numbers are compared exactly, whatever their length. In JSON 1 and 1.0 are equal, in EDN they
  differ. Maps and sets are equal by content, and a list is a vector.

Examples:
  netsplit check jepsen.log                  etcd under Jepsen: absent at first, nil means absent,
                                             a failed cas saw another value
  netsplit check history.edn --initial 0 --nil unknown --failed-cas no-effect
                                             as Knossos reads it: 0 at first, a read of nil says
                                             nothing, a failed cas only had no effect
  netsplit check history.edn --keys tuples   independent keys: values are [key value]
  netsplit check kv.edn --model kv           get, put and append of text
  netsplit check history.edn --model list-append --consistency snapshot-isolation
                                             transactions of [:append 3 1] and [:r 3 nil]
  netsplit check history.edn --consistency causal
                                             nobody finds an effect without its causes
  netsplit check log.jsonl --read-value result
                                             the value of a read that is ok is in \"result\"
  grep -v nemesis history.jsonl | netsplit check - --json | jq .violation

Consistency of operations on keys, each with all that is below it:
  linearizable         one order of the operations on each key, which respects time
  sequential           one order of all operations, which keeps that of each process
  causal               an order for each process, in which no effect comes before its causes
  read-your-writes     a process finds what it wrote, or something newer
  monotonic-reads      a process finds nothing older than before
  monotonic-writes     the writes of a process are seen in their order
  writes-follow-reads  a write is seen after what its process had found before
  For causal and below, a value that is found must have been written once: only then is it known
  whose it is.

Isolation levels of list-append and rw-register, by Elle's names, and the anomalies each forbids:
  read-uncommitted     G0
  read-committed       also G1a, G1b and G1c
  snapshot-isolation   also internal, lost-update, G-single and G-nonadjacent
  serializable         also G2-item; repeatable-read is the same, as there are no predicate reads
  strong-session-read-uncommitted, strong-session-read-committed,
  strong-session-snapshot-isolation, strong-session-serializable
                       the same in the order of each process (G-single-process and so on)
  strong-read-uncommitted, strong-read-committed, strong-snapshot-isolation, strict-serializable
                       the same in real-time order (G-single-realtime and so on)

Exit codes: 0 if it is linearizable, or what else is asked for, 1 if not (with the operations that
show it), 2 if the input is refused, 3 if it is inconclusive: nothing was read, or the search
reached --max-steps.";

/// Judges a history.
#[derive(Args)]
#[command(after_help = HISTORIES)]
pub(crate) struct Check {
    /// The history: a file, or - for the standard input.
    #[arg(value_name = "HISTORY|-")]
    pub(crate) source: String,
    /// Model of a key: register, cas-register, kv or mutex; or a whole workload: list-append, rw-register, multi-register, long-fork, bank, counter, set or queue. Without
    /// it, the simplest that has all operations of the history, and kv if reads return the empty text where nobody wrote it.
    #[arg(long, value_name = "MODEL")]
    pub(crate) model: Option<Judge>,
    /// The promise that the history must keep. Operations on keys: linearizable (usual), sequential, causal, read-your-writes, monotonic-reads,
    /// monotonic-writes or writes-follow-reads. Transactions of list-append and rw-register: an isolation level from the list below; the
    /// default is serializable.
    #[arg(long, value_name = "WORD")]
    pub(crate) consistency: Option<ConsistencyModel>,
    /// Value of every key at first: nil, a number, a text ("\"3\"" in quotes for the text) or EDN such as :a. For counter, its start value; for bank,
    /// the balance of each account.
    #[arg(
        long,
        value_name = "V",
        default_value = "nil",
        allow_negative_numbers = true
    )]
    pub(crate) initial: Value,
    /// Meaning of a read of nil: absent (there is no value) or unknown (nothing).
    #[arg(long, value_name = "MEANING", default_value = "absent")]
    pub(crate) nil: Nil,
    /// Meaning of a failed compare-and-set without error: observed (another value was there) or no-effect (only that).
    #[arg(long, value_name = "MEANING", default_value = "observed")]
    pub(crate) failed_cas: FailedCas,
    /// Place of the key of an operation: tuples (values are [key value]), field (the field key), none (one register),
    /// or detect (tuples if every read is invoked with [key nil], else the field).
    #[arg(long, value_name = "PLACE", default_value = "detect")]
    pub(crate) keys: Keys,
    /// Field in which a read that is ok has its value, where that is not "value".
    #[arg(long, value_name = "FIELD")]
    pub(crate) read_value: Option<String>,
    /// Search budget in steps; beyond it the result is inconclusive (exit code 3).
    #[arg(long, value_name = "N", default_value_t = Options::default().steps)]
    pub(crate) max_steps: u64,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}
