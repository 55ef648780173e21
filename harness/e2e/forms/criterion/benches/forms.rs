// The forms of benchmark in criterion's user guide. The fork criterion2 uses this file, too.
//
// Left out: the executors of async runtimes, which work like the one here; plots and profilers; cargo-criterion; the
// attribute #[criterion], which needs nightly Rust; and --test and --profile-time, which ask for no measurement.
mod work;

use criterion::async_executor::AsyncExecutor;
use criterion::measurement::{Measurement, ValueFormatter};
use criterion::{criterion_group, criterion_main, BatchSize, BenchmarkId, Criterion, SamplingMode, Throughput};
use std::future::Future;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::task::{Context, Poll, Waker};
use std::time::Duration;
use work::*;

struct Executor;

impl AsyncExecutor for Executor {
    fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        match std::pin::pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(value) => value,
            Poll::Pending => unreachable!("no future here waits"),
        }
    }
}

fn loops(c: &mut Criterion) {
    c.bench_function("iter", |b| b.iter(|| work(1)));
    c.bench_function("large drop", |b| b.iter_with_large_drop(|| SlowToDrop(work(1))));
    c.bench_function("batched", |b| b.iter_batched(|| untimed(1), |_| work(1), BatchSize::SmallInput));
    c.bench_function("each call", |b| b.iter_batched_ref(|| SlowToDrop(untimed(1)), |_| work(1), BatchSize::PerIteration));
    c.bench_function("custom", |b| {
        b.iter_custom(|count| {
            untimed(count);
            Duration::from_millis(count * factor())
        })
    });
    c.bench_function("async", |b| b.to_async(Executor).iter(|| async { work(1) }));
    c.bench_function("waits", |b| b.iter(wait));
    c.bench_function("threads", |b| b.iter(|| std::thread::scope(|s| drop((s.spawn(|| work(100)), work(100))))));
    c.bench_function("prints", |b| {
        println!("preparing");
        b.iter(|| work(1))
    });
}

fn names(c: &mut Criterion) {
    c.bench_function("odd name (a+b) [c]|d", |b| b.iter(|| work(1)));
    c.bench_function(&"long ".repeat(25), |b| b.iter(|| work(1)));
    c.bench_function("twice", |b| b.iter(|| work(1)));
    c.bench_function("twice", |b| b.iter(|| work(4)));
    c.bench_with_input(BenchmarkId::new("input", 4), &4, |b, &size| b.iter(|| work(size)));
}

fn groups(c: &mut Criterion) {
    let mut group = c.benchmark_group("sizes");
    for (size, throughput) in [(1, Throughput::Bytes(100)), (4, Throughput::Elements(4))] {
        group.throughput(throughput).bench_with_input(BenchmarkId::from_parameter(size), &size, |b, &size| b.iter(|| work(size)));
    }
    group.finish();
    let mut group = c.benchmark_group("settings");
    group.sample_size(12).sampling_mode(SamplingMode::Flat).significance_level(0.1).nresamples(1001);
    group.warm_up_time(Duration::from_millis(20)).measurement_time(Duration::from_millis(50));
    group.bench_function("own times", |b| b.iter(|| work(1)));
    group.finish();
}

// This measurement counts steps instead of time.
struct Steps;
static STEPS: AtomicU64 = AtomicU64::new(0);

#[rustfmt::skip]
impl Measurement for Steps {
    type Intermediate = u64;
    type Value = u64;
    fn start(&self) -> u64 { STEPS.load(Relaxed) }
    fn end(&self, start: u64) -> u64 { STEPS.load(Relaxed) - start }
    fn add(&self, a: &u64, b: &u64) -> u64 { a + b }
    fn zero(&self) -> u64 { 0 }
    fn to_f64(&self, value: &u64) -> f64 { *value as f64 }
    fn formatter(&self) -> &dyn ValueFormatter { self }
}

#[rustfmt::skip]
impl ValueFormatter for Steps {
    fn scale_values(&self, _: f64, _: &mut [f64]) -> &'static str { "steps" }
    fn scale_throughputs(&self, _: f64, _: &Throughput, _: &mut [f64]) -> &'static str { "steps" }
    fn scale_for_machines(&self, _: &mut [f64]) -> &'static str { "steps" }
}

fn steps(c: &mut Criterion<Steps>) {
    c.bench_function("steps", |b| b.iter(|| work(1) ^ STEPS.fetch_add(300 * factor(), Relaxed)));
}

criterion_group!(timed, loops, names, groups);
criterion_group! { name = counted; config = Criterion::default().with_measurement(Steps).sample_size(20); targets = steps }
criterion_main!(timed, counted);
