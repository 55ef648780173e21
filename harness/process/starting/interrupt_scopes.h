// Changes how interrupts work (interrupt.h) while an object lives. This affects all threads, and scopes of one kind
// mustn't be nested.
#pragma once

namespace harness {

// After a signal, gives running code up to a minute to finish, instead of the usual second, before the process is
// ended. A second signal still ends it at once.
class PatientInterrupts {
 public:
  PatientInterrupts();
  PatientInterrupts(const PatientInterrupts&) = delete;
  PatientInterrupts& operator=(const PatientInterrupts&) = delete;
  ~PatientInterrupts();
};

// After `limit_s`, everything that waits for a process or a lock throws as if SIGTERM had arrived. So builds and trials
// end in the same orderly way. Call throw_if_interrupted() after the scope to find out whether a signal did arrive.
class ScheduledInterrupt {
 public:
  explicit ScheduledInterrupt(double limit_s);
  ScheduledInterrupt(const ScheduledInterrupt&) = delete;
  ScheduledInterrupt& operator=(const ScheduledInterrupt&) = delete;
  ~ScheduledInterrupt();
};

}  // namespace harness
