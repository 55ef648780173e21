"""Tests verdicts and `doctor` on unusual machines: with one core, and with musl and BusyBox, as on Alpine."""
import os
import shutil
import subprocess

import pytest
from conftest import TOOL, Result

# This suite reads the wall clock, so it needs the preloaded clock to share a core.
SUITE = r"""#include <stdio.h>
#include <string.h>
#include <time.h>
static volatile int number;
static double now_ns(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1e9 + now.tv_nsec;
}
int main(int count, char** arguments) {
  const char* out = "/dev/null";
  for (int i = 1; i < count; ++i) {
    if (strstr(arguments[i], "--benchmark_list_tests")) return puts("count/real_time") < 0;
    if (strstr(arguments[i], "--benchmark_out=")) out = strchr(arguments[i], '=') + 1;
  }
  const double begin = now_ns();
  for (int i = 0; i < 2000000; ++i) number ^= 1;
  const double took = now_ns() - begin;
  fprintf(fopen(out, "w"), "{\"context\": {}, \"benchmarks\": [{\"name\": \"count/real_time\", \"run_type\": \"iteration\", \"iterations\": 1, "
          "\"real_time\": %f, \"cpu_time\": %f, \"time_unit\": \"ns\"}]}", took, took);
}
"""


def on_one_core(project, *arguments):
    process = project.start(*arguments, preexec_fn=lambda: os.sched_setaffinity(0, {max(os.sched_getaffinity(0))}))
    out, err = process.communicate(timeout=300)
    return Result(process.returncode, out, err)


def programs_in(folder, **scripts):
    folder.mkdir()
    for name, script in scripts.items():
        (folder / name).write_text(f"#!/bin/sh\n{script}\n")
        (folder / name).chmod(0o755)
    return folder


@pytest.mark.parametrize("compiler", ["cc", "musl-gcc"])
def test_one_core_is_enough_for_a_verdict(theirs, tmp_path, compiler):
    if not shutil.which(compiler):
        pytest.skip(f"{compiler} is missing")
    for library in "swarmperf-clock.so", "swarmperf-heap.so", "swarmperf-sweep.so":
        shutil.copy(TOOL.parent / library, tmp_path)
    shutil.copytree(theirs.tool.parent, tmp_path, symlinks=True, dirs_exist_ok=True)
    theirs.tool = tmp_path / "swarmperf"
    theirs.write(bench_dot_c=SUITE, bench_dot_toml=f'schema = 1\n[build]\ncommands = ["{compiler} -O1 bench.c -o bench"]\n'
                                                   '[[suite]]\nname = "c"\ncommand = "./bench"\n')
    theirs.commit("a benchmark")
    theirs.write(bench_dot_c=SUITE.replace("2000000", "8000000"))
    result = on_one_core(theirs, "gate", "--base", "HEAD", "--json")
    assert result.code == 1 and list(result.verdicts().values()) == ["slower"], result.err
    assert "N060" not in {finding["code"] for finding in result.json["findings"]}, "the versions share the core"


# This starts a command with a ptrace that lacks PTRACE_GET_SYSCALL_INFO, as in gVisor and before Linux 5.3.
OLD_PTRACE = r"""#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>
int main(int count, char** words) {
  struct sock_filter rules[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_ptrace, 0, 3),
                                BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 16), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, 0x420e, 0, 1),
                                BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EIO), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
  struct sock_fprog program = {6, rules};
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) || prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) || execvp(words[1], words + 1);
}
"""


def test_files_are_traced_with_the_ptrace_of_gvisor(theirs, tmp_path):
    subprocess.run(["cc", "-x", "c", "-", "-o", tmp_path / "old_ptrace"], input=OLD_PTRACE, text=True, check=True)
    theirs.tool = programs_in(tmp_path / "bin", swarmperf=f'exec {tmp_path}/old_ptrace {theirs.tool} "$@"') / "swarmperf"
    theirs.shares_machine = True
    theirs.write(number="METRIC size=1", unread="1",
                 bench_dot_toml='schema = 1\n[[suite]]\nname = "size"\nkind = "metric"\ncommand = "cat number"\nbetter = "less"\nexact = true\n')
    theirs.commit("a size")
    theirs.write(number="METRIC size=2", unread="2")
    result = theirs.call("gate", "--base", "HEAD", "--json")
    assert result.code == 1 and "W115" not in result.steady_findings(), result.out + result.err
    assert {file["path"]: file["coverage"] for file in result.json["changed_files"]} == {"number": "measured", "unread": "unused"}


def test_doctor_detects_a_single_core_and_alpine(theirs, tmp_path):
    theirs.environment["PATH"] = str(programs_in(tmp_path / "bin", apk="", ldd="echo '/lib/ld-musl-x86_64.so.1 (0x7f00)'"))
    rows = {row["code"]: row["text"] for row in on_one_core(theirs, "doctor", "--json").json["results"]}
    assert "the same one" in rows["N021"] and "musl" in rows["W180"]
    assert rows["N032"].endswith("apk add git")


def test_a_suite_changes_directory_although_busybox_env_lacks_the_option(theirs, tmp_path):
    programs = programs_in(tmp_path / "bin", busybox='case $1 in -C) exit 1 ;; esac; exec /usr/bin/env "$@"')
    (programs / "env").symlink_to("busybox")
    theirs.environment["PATH"] = f"{programs}:{os.environ['PATH']}"
    programs_in(theirs.folder / "part", size="echo METRIC size=$(cat number)")
    theirs.write(**{"part/number": "1", "bench.toml": 'schema = 1\n[[suite]]\nname = "size"\nkind = "metric"\ncommand = "env -C part ./size"\n'
                                                      'better = "less"\nexact = true\n'})
    theirs.commit("a size")
    theirs.write(**{"part/number": "2"})
    result = theirs.call("gate", "--base", "HEAD", "--json")
    assert result.code == 1 and list(result.verdicts().values()) == ["slower"], result.err
    assert [file["coverage"] for file in result.json["changed_files"]] == ["measured"], "the trace worked, too"


@pytest.mark.parametrize("address, processor, runner", [("1.0", "x86_64", "ubuntu-latest"), ("a-linux-aarch64.tar.xz", "aarch64", "ubuntu-24.04-arm")])
def test_the_ci_runner_matches_the_architecture_of_the_archive(project, address, processor, runner):
    result = project.call("init", "--only-ci", "--releases", f"https://example.invalid/{address}", "--sha256", "0" * 64)
    assert result.code == 0, result.err
    job = (project.folder / ".github/workflows/performance.yml").read_text()
    assert f"runs-on: {runner}\n" in job and f"linux-{processor}.tar.xz" in job
