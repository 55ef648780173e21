"""A seeded property test: whatever earlier builds and benchmarks did, and wherever a gate was killed, a kept version equals a
fresh one, and the user's folder never changes."""

import os
import random
import shutil
import signal

import pytest

pytestmark = pytest.mark.extended

NAMES = ["a", "b", "left/a", "left/b", "right/a", "right/b", "out/a", "out/b.o", "corpus/a", "corpus/b"]
TRACKED = NAMES[:6]
# Prints everything that a benchmark can see of its version.
DESCRIBE = """{
  find . -name .git -prune -o -type f -exec cksum {} + | sort
  find . -name .git -prune -o -printf '%p %y %m %l\\n' | sort
  git describe --tags --always; git status --porcelain; git tag
} 2>&1
"""
# Counts the steps of a gate, and kills it at the one that the test has chosen.
STEP = """echo >> "$NOTES/steps"
if [ "$(wc -l < "$NOTES/steps")" -eq "$KILL_AT" ]; then
  until [ -s "$NOTES/pid" ]; do sleep 0.01; done
  kill -KILL "$(cat "$NOTES/pid")"; exit
fi
"""
TOML = """schema = 1
[build]
commands = ["sh build"]
data = ["corpus"]
[[suite]]
name = "work"
kind = "metric"
command = "sh suite"
better = "less"
exact = true
"""


def random_writes(rng, count):
    def write():
        one, other = rng.sample(NAMES, 2)
        return rng.choice([
            f"echo {rng.random()} >> {one}", f"mv {one} {other}", f"rm -f {one}", f"chmod 700 {one}", f"ln -sf nowhere {one}",
            f"ln -f {one} {other}", f"rm -rf {one}; mkdir {one}; echo new > {one}/inner", "mv left x; mv right left; mv x right",
            f"cp -p {one} saved; tr 0-9 1-90 < saved > {one}; touch -r saved {one}",  # The size and the time stay the same.
            f"rm -rf {rng.choice(['left', 'out', 'corpus'])}", f"echo new > new-{rng.randrange(3)}",
        ])
    return "".join(f"({write()}) 2> /dev/null\n" for _ in range(count))


def change_at_random(project, rng, number):
    for name in rng.sample(TRACKED, 2):
        (project.folder / name).write_text(f"{rng.randrange(10, 99)}\n")
    if number == 0 or rng.random() < 0.5:
        project.write(build="mkdir -p out; cat left/a corpus/a >> out/a; cp /bin/true out/b.o\n"
                      + random_writes(rng, 2) + STEP + "true\n")
    # Only the first process of a version in a gate can expect what the build left.
    project.write(suite=f'[ -e "$NOTES/version-{number}" ] || {DESCRIBE.rstrip()} | cat > "$NOTES/version-{number}"\n'
                  + random_writes(rng, 4) + "git tag mine 2> /dev/null; git rm -q --cached build 2> /dev/null\n"
                  + STEP + "echo METRIC size=1\n")
    project.commit(f"version {number}")


def versions_seen(project, notes, cache, kill_at=0):
    shutil.rmtree(notes, ignore_errors=True)
    notes.mkdir()
    project.environment |= {"NOTES": str(notes), "KILL_AT": str(kill_at), "SWARMPERF_CACHE": str(cache)}
    before = state_of(project.folder)
    process = project.start("gate", "--base", "HEAD~1", "--all")
    (notes / "pid").write_text(str(process.pid))
    out, err = process.communicate(timeout=300)
    assert process.returncode in ([0, -signal.SIGKILL] if kill_at else [0]), out + err
    assert state_of(project.folder) == before
    return {file.name: file.read_text() for file in notes.glob("version-*")}


def state_of(folder):
    return {path: (os.lstat(path).st_mode, path.is_file() and path.read_bytes()) for path in folder.rglob("*")}


@pytest.mark.parametrize("seed", range(int(os.environ.get("KEPT_VERSION_SEEDS", "2"))))
def test_a_kept_version_equals_a_fresh_one(theirs, tmp_path, seed):
    rng, notes, cache = random.Random(seed), tmp_path / "notes", tmp_path / "cache"
    theirs.shares_machine = True
    for folder in "left", "right", "corpus":
        (theirs.folder / folder).mkdir()
    theirs.write(bench_dot_toml=TOML, _dot_gitignore="out\ncorpus\n", **dict.fromkeys([*TRACKED, "corpus/a", "corpus/b"], "10\n"))
    change_at_random(theirs, rng, 0)
    for number in range(1, 4):
        change_at_random(theirs, rng, number)
        if rng.random() < 0.3:
            (theirs.folder / "corpus/a").write_text(f"{number}\n")
        versions_seen(theirs, notes, cache, kill_at=rng.randrange(1, 7))
        if rng.random() < 0.3:
            theirs.git("tag", f"v{number}", "HEAD~1")
        kept = versions_seen(theirs, notes, cache)
        assert len(kept) == 2
        assert kept == versions_seen(theirs, notes, tmp_path / f"empty-{number}")
