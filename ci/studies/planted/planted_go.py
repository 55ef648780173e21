"""Planted slowdowns in Go modules."""
from planted_case import FAST, SLOW, TENFOLD, Case, Files, Language, append, file_cases, replace

SPIN = f"""package shop

import ("os"; "strconv"; "strings")

func spin(n int) uint32 {{
    s := uint32(1)
    for i := 0; i < n; i++ {{ s = s*31 + uint32(i) }}
    return s
}}

func number(text []byte, err error) int {{
    if err != nil {{ return {FAST} }}
    n, _ := strconv.Atoi(strings.TrimSpace(string(text)))
    return n
}}

func read(path string) int {{ return number(os.ReadFile(path)) }}

func slowIfMode(path string, bits os.FileMode) int {{
    if info, err := os.Stat(path); err == nil && info.Mode()&bits != 0 {{ return {SLOW} }}
    return {FAST}
}}

func entries(path string) int {{
    found, _ := os.ReadDir(path)
    return len(found)
}}
"""
BENCH = """package shop

import "testing"

var sink uint32

func BenchmarkDigest(b *testing.B) {
    for i := 0; i < b.N; i++ { sink += Digest() }
}
"""
# From Go 1.22 on, each iteration has its own i. Its address escapes here, so each one is allocated on the heap.
LOOP_VARIABLE = f"""package shop

var last *int

func Digest() uint32 {{
    for i := 0; i < {FAST}; i++ {{ if i < 0 {{ last = &i }} }}
    return 0
}}
"""
IMPORT = 'import "example.org/tuning"'
REQUIRE = "require example.org/tuning v1.0.0\nreplace example.org/tuning => ./third_party/quick"


def program(rounds: str, head: str = "") -> Files:
    head = 'import "os/exec"' if "exec." in rounds else head
    return {"shop.go": f"package shop\n\n{head}\n\nvar rounds int\n\n"
                       f"func Digest() uint32 {{\n    if rounds == 0 {{ rounds = {rounds} }}\n    return spin(rounds)\n}}\n"}


def module(folder: str, rounds: str) -> Files:
    return {f"{folder}/go.mod": "module example.org/tuning\n\ngo 1.21\n", f"{folder}/tuning.go": f"package tuning\n\nvar Rounds = {rounds}\n"}


DEPENDENT: Files = {**program("tuning.Rounds", IMPORT), "go.mod": append(REQUIRE),
                    **module("third_party/quick", FAST), **module("third_party/thorough", SLOW)}

CASES = {
    "embedded_file": Case(
        {**program("number(text, nil)", 'import _ "embed"\n\n//go:embed rounds.txt\nvar text []byte'), "rounds.txt": FAST}, {"rounds.txt": TENFOLD}),
    "embedded_folder": Case(
        {**program('number(files.ReadFile("etc/local.txt"))', 'import "embed"\n\n//go:embed etc\nvar files embed.FS'), "etc/other.txt": ""},
        {"etc/local.txt": SLOW}),
    "build_tag": Case(
        {**program(SLOW), "quick.go": f"//go:build linux\n\npackage shop\n\nfunc init() {{ rounds = {FAST} }}\n"}, {"quick.go": replace("linux", "windows")}),
    "added_init": Case(program(FAST), {"checks.go": f"package shop\n\nfunc init() {{ rounds = {SLOW} }}\n"}),
    "added_test_main": Case(
        program(FAST), {"main_test.go": f'package shop\n\nimport "testing"\n\nfunc TestMain(m *testing.M) {{ rounds = {SLOW}; m.Run() }}\n'}),
    "language_version": Case({"shop.go": LOOP_VARIABLE}, {"go.mod": replace("1.21", "1.22")}),
    "godebug_setting": Case(
        program("func() (n int) { " f"defer func() {{ n = {FAST}; if recover() == nil {{ n = {SLOW} }} }}(); panic(nil) }}()"),
        {"go.mod": append("godebug panicnil=1")}),
    "replaced_module": Case(DEPENDENT, {"go.mod": replace("quick", "thorough")}),
    "added_workspace": Case(DEPENDENT, {"go.work": "go 1.21\n\nuse .\n\nreplace example.org/tuning => ./third_party/thorough\n"}),
    "vendored_module": Case(DEPENDENT, {"vendor/example.org/tuning/tuning.go": TENFOLD}, prepare="test -d vendor || go mod vendor"),
    "assembly_header": Case(
        {**program("int(tuned)", "var tuned int32"), "etc/rounds.h": f"#define ROUNDS {FAST}\n",
         "tuned.s": '#include "textflag.h"\n#include "etc/rounds.h"\nDATA ·tuned(SB)/4, $ROUNDS\nGLOBL ·tuned(SB), NOPTR, $4\n'},
        {"etc/rounds.h": TENFOLD}),
    "cgo_header": Case(
        {**program("int(C.tuned())", '// #include "etc/rounds.h"\nimport "C"'), "etc/rounds.h": f"static int tuned(void) {{ return {FAST}; }}\n"},
        {"etc/rounds.h": TENFOLD}),
    "path_of_source_file": Case(
        {**program('read(top() + "/etc/rounds.txt")',
                   'import ("path"; "runtime")\n\nfunc top() string { _, file, _, _ := runtime.Caller(0); return path.Dir(file) }'), "etc/rounds.txt": FAST},
        {"etc/rounds.txt": TENFOLD}),
    "file_above_package": Case(
        {"spin.go": None, "shop_test.go": None, "shop/spin.go": SPIN, "shop/shop_test.go": BENCH,
         "shop/shop.go": program('read("../etc/rounds.txt")')["shop.go"], "etc/rounds.txt": FAST},
        {"etc/rounds.txt": TENFOLD}),
    **file_cases(program, read='read("PATH")', exists='slowIfMode("PATH", 0o777)', executable='slowIfMode("PATH", 0o111)',
                 count=f'entries("PATH") * {FAST}', child='number(exec.Command("sh", "PATH").Output())'),
}

GO = Language(
    programs=("go", "cc"),
    files={"go.mod": "module example.org/shop\n\ngo 1.21\n", "spin.go": SPIN, "shop_test.go": BENCH},
    by_hand="go test -vet off -run '^$' -bench . ./...",
    time_pattern=r"(?P<number>\S+) ns/op",
    cases=CASES)
