#include "harness/process/clocks/fair_clock/preempted.h"

// Defines a struct rseq_cs: version, flags, start, length and abort address. The abort address must follow the
// signature that glibc registers (sys/rseq.h), because the kernel checks it whenever it inspects a critical section.
#ifdef __aarch64__
asm(".pushsection .text\n.balign 4\n1: nop\n.inst 0xd428bc00\n2: brk #0\n.popsection\n"
#else
asm(".pushsection .text\n1: nop\n.long 0x53053053\n2: ud2\n.popsection\n"
#endif
    ".pushsection .data.rel.ro,\"aw\"\n.balign 32\n"
    ".globl fair_clock_nowhere\n.hidden fair_clock_nowhere\n"
    "fair_clock_nowhere: .long 0, 0\n.quad 1b, 1, 2b\n.popsection\n");
