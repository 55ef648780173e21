// The work of the Rust forms. checker.py writes work.txt.
use std::{hint::black_box, sync::OnceLock, time::Duration};

pub fn factor() -> u64 {
    static FACTOR: OnceLock<u64> = OnceLock::new();
    *FACTOR.get_or_init(|| std::fs::read_to_string("work.txt").unwrap().trim().parse().unwrap())
}

#[inline(never)]
fn spin(steps: u64) -> u64 {
    (0..black_box(steps)).fold(1, |x: u64, i| (x ^ x >> 7).wrapping_mul(31).wrapping_add(i))
}

pub fn work(size: u64) -> u64 {
    black_box(spin(10_000 * size * factor()))
}

pub fn untimed(size: u64) -> u64 {
    black_box(spin(40_000 * size))
}

pub fn wait() {
    std::thread::sleep(Duration::from_millis(factor()))
}

pub struct SlowToDrop(pub u64);

impl Drop for SlowToDrop {
    fn drop(&mut self) {
        black_box(self.0 + untimed(1));
    }
}
