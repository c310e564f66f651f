//! Preempts the threads of a Rust program at its atomic operations, of which
//! locks and channels are also made. LLVM's `tsan` pass replaces each operation
//! with a call of a function in this file.

use std::cell::Cell;
use std::sync::atomic::{AtomicU8, AtomicU16, AtomicU32, AtomicU64, Ordering::SeqCst, fence};
use std::thread::sleep;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// LLVM's numbers for memory orderings.
const RELAXED: i32 = 0;
const RELEASE: i32 = 3;
const SEQ_CST: i32 = 5;

/// The number of short pauses, which bounds the cost of a run.
const MAX_PAUSES: u64 = 1200;
/// The first visits to each place pause for longer, because a periodic task has
/// few chances to overlap with a handler.
const LONG_PAUSE: Duration = Duration::from_millis(30);
const LONG_VISITS: u64 = 6;
/// No pause begins in the quiet part of each cycle, so that queues can drain.
const CYCLE_MS: u128 = 230;
const QUIET_MS: u128 = 60;
/// The number of routine operations for each one that gets a pause.
const ROUTINE_PERIOD: u64 = 61;
const PLACES: usize = 4093;

const ZERO: AtomicU64 = AtomicU64::new(0);
static VISITS: [AtomicU64; PLACES] = [ZERO; PLACES];
static PAUSES: AtomicU64 = ZERO;
static ROUTINE_OPERATIONS: AtomicU64 = ZERO;

#[derive(Clone, Copy, PartialEq)]
enum Access {
    Read,
    Write,
}

thread_local! {
    /// The address and the kind of the thread's previous operation.
    static PREVIOUS: Cell<(usize, Access)> = const { Cell::new((0, Access::Read)) };
}

/// Decides whether to pause before an operation. A routine operation looks like
/// an unlock or a reference count. It rarely gets a pause, unless the thread
/// reads and writes one variable in two consecutive steps.
fn before<T>(variable: &T, access: Access, is_routine: bool) {
    let address = variable as *const T as usize;
    let (last_address, last_access) = PREVIOUS.with(|last| last.replace((address, access)));
    if !is_routine || (address == last_address && access != last_access) {
        pause(Some(&VISITS[stack_depth() % PLACES]));
    } else if ROUTINE_OPERATIONS.fetch_add(1, SeqCst) % ROUTINE_PERIOD == 0 {
        pause(None);
    }
}

/// Returns a number that distinguishes most places in the program. A thread's
/// local storage is at a fixed distance from its stack.
fn stack_depth() -> usize {
    let top = 0u8;
    PREVIOUS.with(|base| (base as *const _ as usize).wrapping_sub(&top as *const u8 as usize))
}

fn pause(visits: Option<&AtomicU64>) {
    let new_place = visits.filter(|visits| visits.load(SeqCst) < LONG_VISITS);
    if (new_place.is_none() && PAUSES.load(SeqCst) >= MAX_PAUSES) || is_quiet() {
        return;
    }
    let count = PAUSES.fetch_add(1, SeqCst);
    let mut duration = Duration::from_millis(count.wrapping_pow(3) % 1009 % 8);
    if let Some(visits) = new_place {
        visits.fetch_add(1, SeqCst);
        duration += LONG_PAUSE;
    }
    sleep(duration);
}

/// Uses the wall clock, so that all nodes are quiet at the same time.
fn is_quiet() -> bool {
    let now = SystemTime::now().duration_since(UNIX_EPOCH);
    now.unwrap_or_default().as_millis() % CYCLE_MS < QUIET_MS
}

/// Defines the operations on the integers of one size.
macro_rules! operations {
    ($bits:literal, $atomic:ty, $int:ty) => {
        const _: () = {
            #[unsafe(export_name = concat!("__tsan_atomic", $bits, "_load"))]
            extern "C" fn load(variable: &$atomic, ordering: i32) -> $int {
                before(variable, Access::Read, ordering != SEQ_CST);
                variable.load(SeqCst)
            }

            #[unsafe(export_name = concat!("__tsan_atomic", $bits, "_store"))]
            extern "C" fn store(variable: &$atomic, value: $int, _: i32) {
                before(variable, Access::Write, false);
                variable.store(value, SeqCst)
            }

            #[unsafe(export_name = concat!("__tsan_atomic", $bits, "_compare_exchange_val"))]
            extern "C" fn cas(variable: &$atomic, from: $int, to: $int, _: i32, _: i32) -> $int {
                before(variable, Access::Write, false);
                let (Ok(found) | Err(found)) = variable.compare_exchange(from, to, SeqCst, SeqCst);
                found
            }

            update!($bits, $atomic, $int, "_exchange", swap);
            update!($bits, $atomic, $int, "_fetch_add", fetch_add);
            update!($bits, $atomic, $int, "_fetch_sub", fetch_sub);
            update!($bits, $atomic, $int, "_fetch_and", fetch_and);
            update!($bits, $atomic, $int, "_fetch_nand", fetch_nand);
            update!($bits, $atomic, $int, "_fetch_or", fetch_or);
            update!($bits, $atomic, $int, "_fetch_xor", fetch_xor);
        };
    };
}

/// Defines an operation that changes a variable and returns its old value.
macro_rules! update {
    ($bits:literal, $atomic:ty, $int:ty, $name:literal, $method:ident) => {
        #[unsafe(export_name = concat!("__tsan_atomic", $bits, $name))]
        extern "C" fn $method(variable: &$atomic, value: $int, ordering: i32) -> $int {
            let is_routine = matches!(ordering, RELAXED | RELEASE);
            before(variable, Access::Write, is_routine);
            variable.$method(value, SeqCst)
        }
    };
}

operations!(8, AtomicU8, u8);
operations!(16, AtomicU16, u16);
operations!(32, AtomicU32, u32);
operations!(64, AtomicU64, u64);

#[unsafe(no_mangle)]
extern "C" fn __tsan_atomic_thread_fence(_: i32) {
    fence(SeqCst)
}

#[unsafe(no_mangle)]
extern "C" fn __tsan_atomic_signal_fence(_: i32) {
    fence(SeqCst)
}
