//! A money transfer as a saga that resumes from its log after a crash.
//!
//! A child process runs the orchestrator and two banks, each with its own log, and exits abruptly after its n-th log record. The parent
//! then finishes the saga from the logs alone. The program tries every n, for a transfer that completes and for one that is compensated.
//!
//! Run it with `cargo run -p netsplit-machines --features serde --example saga`.

#[path = "io/child.rs"]
mod child;
#[path = "io/timers.rs"]
mod timers;
#[path = "io/wal.rs"]
mod wal;

use netsplit_base::machine::Output;
use netsplit_machines::transactions::saga::{
    Command, Input, Orchestrator, Participant, Phase, SagaOutcome, SagaSettings, transfer,
};
use std::path::{Path, PathBuf};
use std::process;
use std::sync::mpsc;
use timers::{Event, Timers};
use wal::Wal;

type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;

const SAGA_ID: u64 = 1;
/// The orchestrator's node ID. The banks are nodes 0 and 1.
const ORCHESTRATOR: u32 = 2;
/// The only account at each bank. It opens with a balance of 100.
const ACCOUNT: u32 = 7;
const UNKNOWN_ACCOUNT: u32 = 8;
const CRASH_EXIT_CODE: i32 = 70;

fn open_bank(folder: &Path, bank: u32) -> Result<(Wal, Participant)> {
    let (wal, log) = Wal::open(folder, bank)?;
    Ok((wal, Participant::recover(&[(ACCOUNT, 100)], &log)))
}

/// Recovers from the logs and drives the saga to its end. Returns its outcome and the banks' balances.
fn drive(
    folder: &Path,
    begin: Option<Input<Command, ()>>,
    mut after_record: impl FnMut(),
) -> Result<(SagaOutcome, [i64; 2])> {
    let mut banks = [open_bank(folder, 0)?, open_bank(folder, 1)?];
    let (mut wal, log) = Wal::open(folder, ORCHESTRATOR)?;
    let mut timers = Timers::new();
    let mut out = Vec::new();
    let (replies, inbox) = mpsc::channel();
    let mut orchestrator = Orchestrator::recover(SagaSettings::default(), &log, &mut out);
    if let Some(begin) = begin {
        orchestrator.step(begin, &mut out);
    }
    loop {
        for output in out.drain(..) {
            match output {
                Output::Persist(record) => {
                    wal.append(&record)?;
                    after_record();
                }
                Output::Send { to, message } => {
                    let (wal, bank) = &mut banks[to as usize];
                    let mut effects = Vec::new();
                    bank.step(ORCHESTRATOR, message, true, &mut effects);
                    for effect in effects {
                        if let Output::Persist(entry) = effect {
                            wal.append(&entry)?;
                            after_record();
                        } else if let Output::Send { message, .. } = effect {
                            replies.send(message)?;
                        }
                    }
                }
                Output::SetTimer { timer, min, max } => timers.set(timer, min, max),
                Output::CancelTimer(timer) => timers.cancel(timer),
                // A resumed saga has no waiting client, so the outcome is read from its phase.
                Output::Reply { .. } => {}
            }
        }
        let phase = orchestrator.state(SAGA_ID).phase;
        if let Phase::Ended(outcome) = phase.ok_or("the saga is not in the log")? {
            return Ok((outcome, banks.map(|(_, bank)| bank.total())));
        }
        let input = match timers.wait(&inbox)? {
            Event::Timer(saga) => Input::TimedOut(saga),
            Event::Message(report) => Input::Received(report),
        };
        orchestrator.step(input, &mut out);
    }
}

fn transfer_and_crash(folder: &Path, payee: u32, mut records_left: u32) -> Result {
    let steps = transfer((0, ACCOUNT), (1, payee), 30);
    let begin_input = Input::Begin { request: (), saga: SAGA_ID, steps };
    drive(folder, Some(begin_input), || {
        records_left -= 1;
        if records_left == 0 {
            process::exit(CRASH_EXIT_CODE);
        }
    })?;
    Ok(())
}

fn main() -> Result {
    if let Some((folder, payee, records)) = child::settings::<(PathBuf, u32, u32)>()? {
        return transfer_and_crash(&folder, payee, records);
    }
    // A saga logs its start. Each action or compensation then adds a record at the bank and one at the orchestrator.
    for (payee, record_count, expected) in [
        (ACCOUNT, 5, (SagaOutcome::Completed, [70, 130])),
        (UNKNOWN_ACCOUNT, 7, (SagaOutcome::Compensated, [100, 100])),
    ] {
        for crash_after in 1..=record_count {
            let folder = tempfile::tempdir()?;
            let status = child::command(&(folder.path(), payee, crash_after))?.status()?;
            assert_eq!(status.code(), Some(CRASH_EXIT_CODE));
            let (outcome, balances) = drive(folder.path(), None, || {})?;
            println!("crash after record {crash_after}: {outcome:?}, balances {balances:?}");
            assert_eq!((outcome, balances), expected);
        }
    }
    Ok(())
}

#[test]
fn end_to_end() -> Result {
    main()
}

#[test]
fn the_log_drops_a_torn_record_and_rejects_a_corrupt_one() -> Result {
    let folder = tempfile::tempdir()?;
    let open = || Wal::open::<u32>(folder.path(), 0);
    std::fs::write(folder.path().join("0.wal"), "1\n234")?;
    open()?.0.append(&5)?;
    assert_eq!(open()?.1, [1, 5]);
    std::fs::write(folder.path().join("0.wal"), "1\n?\n3\n")?;
    assert!(open().is_err());
    Ok(())
}
