"""The library that the generated benchmarks call, in six languages.

A benchmark is one expression that's the same in every language. It adds up calls of these functions:

    spin(n)               computes for about n nanoseconds
    rare(slot, every, n)  calls spin(n) once in `every` calls; each caller needs its own slot, from 0 to 7
    nap()                 sleeps for 0.3 ms
    in_thread(n)          waits for another thread to call spin(n)
    child()               starts a process and waits for it
    fault_pages()         allocates 1 MiB from the system, touches each page, and frees it
    make_garbage()        allocates 2000 small objects, which live for a while
"""
from __future__ import annotations

from dataclasses import dataclass
from typing import Mapping


@dataclass(frozen=True)
class Library:
    path: str
    helpers: str
    function: str  # NAME and BODY stand for a benchmark's name and expression.
    end: str = ""

    def files(self, bodies: Mapping[str, str]) -> dict[str, str]:
        functions = "".join(self.function.replace("NAME", name).replace("BODY", body) + "\n" for name, body in bodies.items())
        return {self.path: self.helpers + functions + self.end}


CPP = Library("shop.cpp", """#include <spawn.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>
#include <pthread.h>
static unsigned counts[8];
__attribute__((noipa)) unsigned spin(unsigned n) {
  unsigned s = 1;
  for (unsigned i = 0; i < n; ++i) s = (s * 31) ^ i;
  return s;
}
unsigned rare(int slot, unsigned every, unsigned n) { return ++counts[slot] % every ? 0 : spin(n); }
unsigned nap() { return usleep(300); }
unsigned in_thread(unsigned n) {
  pthread_t thread;
  pthread_create(&thread, nullptr, [](void* n) -> void* { *(unsigned*)n = spin(*(unsigned*)n); return nullptr; }, &n);
  pthread_join(thread, nullptr);
  return n;
}
unsigned child() {
  char name[] = "true", *arguments[] = {name, nullptr};
  pid_t pid;
  if (posix_spawnp(&pid, name, nullptr, nullptr, arguments, environ)) abort();
  return waitpid(pid, nullptr, 0);
}
unsigned fault_pages() {
  volatile char* buffers[4];
  for (auto& buffer : buffers) {
    buffer = (char*)malloc(256 << 10);
    for (int i = 0; i < 256 << 10; i += 4096) buffer[i] = 1;
  }
  for (auto buffer : buffers) free((void*)buffer);
  return 0;
}
unsigned make_garbage() {
  static void* kept[1 << 16];
  static unsigned short next;
  for (int i = 0; i < 2000; ++i) { free(kept[++next]); kept[next] = malloc(64); }
  return next;
}
""", "unsigned NAME() { return BODY; }")

GO = Library("shop.go", """package shop

import ("os/exec"; "syscall"; "time")

var counts [8]uint32
var kept [1 << 16]*[8]int
var next uint16

//go:noinline
func spin(n uint32) uint32 {
    s := uint32(1)
    for i := uint32(0); i < n; i++ { s = (s * 31) ^ i }
    return s
}
func rare(slot int, every, n uint32) uint32 {
    if counts[slot]++; counts[slot]%every != 0 { return 0 }
    return spin(n)
}
func nap() uint32 { time.Sleep(300 * time.Microsecond); return 0 }
func in_thread(n uint32) uint32 {
    result := make(chan uint32)
    go func() { result <- spin(n) }()
    return <-result
}
func child() uint32 {
    if err := exec.Command("true").Run(); err != nil { panic(err) }
    return 0
}
func fault_pages() uint32 {
    buffer, _ := syscall.Mmap(-1, 0, 1<<20, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_PRIVATE|syscall.MAP_ANON)
    for i := 0; i < 1<<20; i += 4096 { buffer[i] = 1 }
    syscall.Munmap(buffer)
    return 0
}
func make_garbage() uint32 {
    for i := 0; i < 2000; i++ { next++; kept[next] = new([8]int) }
    return 0
}
""", "func NAME() uint32 { return BODY }")

PYTHON = Library("shop/__init__.py", """import collections
import subprocess
import threading
import time

counts = [0] * 8
kept = collections.deque(maxlen=1 << 16)

def spin(n):
    s = 1
    for i in range(n // 30):
        s ^= i
    return s

def rare(slot, every, n):
    counts[slot] += 1
    return 0 if counts[slot] % every else spin(n)

def nap():
    time.sleep(0.0003)
    return 0

def in_thread(n):
    thread = threading.Thread(target=spin, args=(n,))
    thread.start()
    thread.join()
    return 0

def child():
    return subprocess.check_call(["true"])

def fault_pages():
    return len([bytearray(256 << 10) for _ in range(4)])

def make_garbage():
    for _ in range(2000):
        cycle = []
        cycle.append(cycle)
        kept.append(cycle)
    return 0
""", "\ndef NAME():\n    return BODY")

JAVASCRIPT = Library("src/index.js", """import { execFileSync } from 'node:child_process';
import { Worker } from 'node:worker_threads';
const counts = new Int32Array(8), kept = new Array(1 << 16).fill(null), shared = new Int32Array(new SharedArrayBuffer(8));
let next = 0, worker, pages;
function spin(n) {
  let s = 1;
  for (let i = 0; i < n; i++) s = Math.imul(s, 31) ^ i;
  return s;
}
function rare(slot, every, n) { return ++counts[slot] % every ? 0 : spin(n); }
function nap() { return Atomics.wait(shared, 1, 0, 0.3).length; }
function in_thread(n) {
  if (!worker) {
    worker = new Worker(`${spin}
      import('node:worker_threads').then(({ workerData: shared }) => {
        for (;;) { Atomics.wait(shared, 0, 0); globalThis.sink = spin(Atomics.load(shared, 0)); Atomics.store(shared, 0, 0); Atomics.notify(shared, 0); }
      });`, { eval: true, workerData: shared });
    worker.unref();
  }
  Atomics.store(shared, 0, n);
  Atomics.notify(shared, 0);
  while (Atomics.load(shared, 0)) Atomics.wait(shared, 0, n);
  return 0;
}
function child() { return execFileSync('true').length; }
function fault_pages() {
  pages ??= new Uint8Array(new ArrayBuffer(0, { maxByteLength: 1 << 20 }));
  pages.buffer.resize(1 << 20);
  for (let i = 0; i < 1 << 20; i += 4096) pages[i] = 1;
  pages.buffer.resize(0);
  return 0;
}
function make_garbage() {
  for (let i = 0; i < 2000; i++) kept[next = (next + 1) & 0xffff] = { i, next };
  return 0;
}
""", "export function NAME() { return BODY; }")

RUST = Library("src/lib.rs", """#![allow(dead_code)]
use std::hint::black_box;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
static COUNTS: [AtomicU64; 8] = [const { AtomicU64::new(0) }; 8];
static KEPT: std::sync::Mutex<std::collections::VecDeque<Box<[u64; 8]>>> = std::sync::Mutex::new(std::collections::VecDeque::new());
#[inline(never)]
fn spin(n: u64) -> u64 { (0..black_box(n) as u32).fold(1, |s: u32, i| s.wrapping_mul(31) ^ i).into() }
fn rare(slot: usize, every: u64, n: u64) -> u64 { if (COUNTS[slot].fetch_add(1, Relaxed) + 1) % every != 0 { 0 } else { spin(n) } }
fn nap() -> u64 { std::thread::sleep(std::time::Duration::from_micros(300)); 0 }
fn in_thread(n: u64) -> u64 { std::thread::spawn(move || spin(n)).join().unwrap() }
fn child() -> u64 { std::process::Command::new("true").status().unwrap().success().into() }
fn fault_pages() -> u64 { black_box([(); 4].map(|_| vec![1u8; 256 << 10])).len() as u64 }
fn make_garbage() -> u64 {
    let mut kept = KEPT.lock().unwrap();
    for i in 0..2000 {
        if kept.len() == 1 << 16 { kept.pop_front(); }
        kept.push_back(Box::new([i; 8]));
    }
    0
}
""", "pub fn NAME() -> u64 { BODY }")

# The C library always takes a block of 64 MiB from the system, and gives it back at once.
JAVA = Library("src/main/java/shop/Shop.java", """package shop;
class Shop {
  static final int[] counts = new int[8];
  static final Object[] kept = new Object[1 << 16];
  static char next;
  static int sink;
  static sun.misc.Unsafe unsafe;
  static int spin(int n) {
    int s = 1;
    for (int i = 0; i < n; i++) s = (s * 31) ^ i;
    return s;
  }
  static int rare(int slot, int every, int n) { return ++counts[slot] % every != 0 ? 0 : spin(n); }
  static int nap() { java.util.concurrent.locks.LockSupport.parkNanos(300_000); return 0; }
  static int in_thread(int n) throws Exception {
    Thread thread = new Thread(() -> sink = spin(n));
    thread.start();
    thread.join();
    return sink;
  }
  static int child() throws Exception { return new ProcessBuilder("true").start().waitFor(); }
  static int fault_pages() throws Exception {
    if (unsafe == null) {
      var field = sun.misc.Unsafe.class.getDeclaredField("theUnsafe");
      field.setAccessible(true);
      unsafe = (sun.misc.Unsafe) field.get(null);
    }
    long buffer = unsafe.allocateMemory(64 << 20);
    for (int i = 0; i < 1 << 20; i += 4096) unsafe.putByte(buffer + i, (byte) 1);
    unsafe.freeMemory(buffer);
    return 0;
  }
  static int make_garbage() {
    for (int i = 0; i < 2000; i++) kept[++next] = new long[8];
    return 0;
  }
""", "  static int NAME() throws Exception { return BODY; }", "}\n")
