// The forms of benchmark in divan's reference.
//
// Left out: the option `crate`, which only renames divan; and --test and --list, which ask for no measurement.
mod work;

use divan::{counter::ItemsCount, AllocProfiler, Bencher};
use std::time::Duration;
use work::*;

#[global_allocator]
static ALLOCATOR: AllocProfiler = AllocProfiler::system();

fn main() {
    factor();
    divan::Divan::from_args().skip_exact("forms::left_out").main();
}

#[divan::bench]
fn function() -> u64 {
    work(1)
}

#[divan::bench]
fn left_out() {}

#[divan::bench(name = "odd name (a+b), c::d")]
fn named() -> u64 {
    work(1)
}

#[divan::bench(args = [1, 4])]
fn numbers(size: u64) -> u64 {
    work(size)
}

#[divan::bench(args = ["a b", "twice", "twice"])]
fn texts(text: &str) -> u64 {
    work(text.len() as u64)
}

#[divan::bench(types = [Vec<String>], consts = [4])]
fn generic<T: Default, const SIZE: u64>() -> (T, u64) {
    (T::default(), work(SIZE))
}

#[divan::bench(sample_count = 5, sample_size = 20)]
fn fixed_counts() -> u64 {
    work(1)
}

#[divan::bench(min_time = 0.3, max_time = 1)]
fn own_times() -> u64 {
    work(1)
}

// Only the timed part counts towards this benchmark's time, so filling that time could take minutes.
#[divan::bench(skip_ext_time, sample_count = 10)]
fn slow_inputs(bencher: Bencher) {
    bencher.with_inputs(|| std::thread::sleep(Duration::from_millis(20))).bench_values(|()| work(4));
}

#[divan::bench]
fn input_references(bencher: Bencher) {
    bencher.with_inputs(|| SlowToDrop(untimed(1))).input_counter(|_| ItemsCount::new(3u32)).bench_refs(|_| work(1));
}

#[divan::bench]
fn local(bencher: Bencher) {
    let mut total = untimed(20);
    bencher.bench_local(|| total ^= work(1));
}

#[divan::bench]
fn slow_drop() -> SlowToDrop {
    SlowToDrop(work(1))
}

#[divan::bench(bytes_count = 100u32, chars_count = 5u32, cycles_count = 7u32)]
fn counters_and_allocations() -> Box<u64> {
    Box::new(work(1))
}

#[divan::bench(threads = [1, 2])]
fn thread_counts() -> u64 {
    work(10)
}

#[divan::bench(threads = 2)]
fn two_threads() -> u64 {
    work(10)
}

#[divan::bench]
fn waits() {
    wait()
}

#[divan::bench]
fn prints(bencher: Bencher) {
    println!("preparing");
    bencher.bench(|| work(1));
}

#[divan::bench(ignore)]
fn ignored() -> u64 {
    work(1)
}

#[divan::bench]
fn returns_early(_: Bencher) {}

#[divan::bench_group(name = "group", sample_count = 20)]
mod module {
    #[divan::bench]
    fn member() -> u64 {
        super::work(1)
    }
}
