#include "harness/process/starting/interrupt.h"

#include <fcntl.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <limits>

#include "harness/process/starting/interrupt_scopes.h"
#include "harness/support/error.h"

namespace harness {
namespace {

// The time for the code that waits to throw. Code that only computes never looks, and nothing of its work is lost.
constexpr unsigned usual_patience_s = 1, long_patience_s = 60;
std::atomic<unsigned> patience_s = usual_patience_s;

constexpr double not_scheduled = std::numeric_limits<double>::infinity();
std::atomic<double> scheduled_interrupt_s = not_scheduled;  // by the steady clock

double steady_clock_s() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

volatile std::sig_atomic_t caught = 0;
int wake[2] = {-1, -1};

void end_now(int /*alarm*/) {
  std::signal(caught, SIG_DFL);
  std::raise(caught);
}

void note(int signal) {
  constexpr double same_request_s = 0.1;  // `timeout` signals its child, and then the whole group.
  static std::atomic<double> caught_s = 0;
  if (caught != 0) {
    if (steady_clock_s() - caught_s < same_request_s) return;
    std::signal(signal, SIG_DFL);
    std::raise(signal);
  }
  caught_s = steady_clock_s();
  caught = signal;
  alarm(patience_s);
  const char byte = 1;
  [[maybe_unused]] const auto written = write(wake[1], &byte, 1);
}

}  // namespace

void watch_interrupts() {
  if (wake[0] >= 0 || pipe2(wake, O_CLOEXEC | O_NONBLOCK) != 0) return;
  struct sigaction action = {};
  action.sa_handler = note;
  sigaction(SIGINT, &action, nullptr);
  sigaction(SIGTERM, &action, nullptr);
  std::signal(SIGALRM, end_now);
  std::signal(SIGPIPE, SIG_IGN);
}

int interrupt_fd() { return wake[0]; }

void throw_if_interrupted() {
  if (caught != 0) alarm(0);
  if (caught == SIGINT) throw Error(Exit::interrupted, "interrupted; finished measurements are kept");
  if (caught == SIGTERM) throw Error(Exit::terminated, "terminated; finished measurements are kept");
  if (steady_clock_s() >= scheduled_interrupt_s) throw Error(Exit::terminated, "the time limit was reached");
}

PatientInterrupts::PatientInterrupts() { patience_s = long_patience_s; }
PatientInterrupts::~PatientInterrupts() { patience_s = usual_patience_s; }

ScheduledInterrupt::ScheduledInterrupt(double limit_s) { scheduled_interrupt_s = steady_clock_s() + limit_s; }
ScheduledInterrupt::~ScheduledInterrupt() { scheduled_interrupt_s = not_scheduled; }

}  // namespace harness
