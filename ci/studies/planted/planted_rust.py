"""Planted slowdowns in Rust crates with divan."""
from planted_case import FAST, SLOW, TENFOLD, Case, Files, Language, append, file_cases, replace

# Dependencies aren't optimised, because each case compiles them again.
MANIFEST = """[package]
name = "shop"
version = "0.1.0"
edition = "2021"

[dev-dependencies]
divan = { version = "=0.1.21", default-features = false }

[[bench]]
name = "speed"
harness = false

[profile.bench.package."*"]
opt-level = 0

"""
SPIN = f"""#![allow(dead_code)]
pub fn spin(n: usize) -> usize {{
    (0..n).fold(1, |s: usize, i| std::hint::black_box(s.wrapping_mul(31).wrapping_add(i)))
}}
pub fn number(text: &str) -> usize {{ text.trim().parse().unwrap_or({FAST}) }}
pub fn read(path: &str) -> usize {{ number(&std::fs::read_to_string(path).unwrap_or_default()) }}
pub fn output(program: &str, arguments: &[&str]) -> usize {{
    number(&String::from_utf8_lossy(&std::process::Command::new(program).args(arguments).output().unwrap().stdout))
}}
pub fn slow_if(condition: bool) -> usize {{ if condition {{ {SLOW} }} else {{ {FAST} }} }}
"""
BENCH = "fn main() { divan::main(); }\n\n#[divan::bench]\nfn digest() -> usize { shop::digest() }\n"
BUILD_SCRIPT = """fn main() {
    println!("cargo:rerun-if-changed=build.rs");
    std::fs::copy("etc/rounds.txt", std::env::var("OUT_DIR").unwrap() + "/rounds.rs").unwrap();
}
"""
MACRO = """#[proc_macro]
pub fn rounds(_: proc_macro::TokenStream) -> proc_macro::TokenStream { std::fs::read_to_string("etc/rounds.txt").unwrap().parse().unwrap() }
"""
FROM_ENVIRONMENT = 'number(&std::env::var("ROUNDS").unwrap_or_default())'
CONFIG = ".cargo/config.toml"
DATA, MORE_DATA = {"etc/rounds.txt": FAST}, {"etc/rounds.txt": TENFOLD}


def program(rounds: str, manifest: str = "") -> Files:
    return {"src/lib.rs": "mod spin;\nuse spin::*;\nstatic ROUNDS: std::sync::OnceLock<usize> = std::sync::OnceLock::new();\n"
                          f"pub fn digest() -> usize {{ spin(*ROUNDS.get_or_init(|| {rounds})) }}\n",
            "Cargo.toml": append(manifest)}


def crate(folder: str, source: str, manifest: str = "") -> Files:
    return {f"{folder}/Cargo.toml": f'[package]\nname = "tuning"\nversion = "1.0.0"\nedition = "2021"\n{manifest}', f"{folder}/src/lib.rs": source}


DEPENDENCY = '[dependencies]\ntuning = { path = "tuning" }'
STATIC = f"pub static ROUNDS: usize = {FAST};\n"

CASES = {
    "default_feature": Case(program('slow_if(cfg!(feature = "checks"))', "[features]\ndefault = []\nchecks = []"),
                            {"Cargo.toml": replace("default = []", 'default = ["checks"]')}),
    "profile": Case(program("slow_if(cfg!(debug_assertions))"), {"Cargo.toml": append("[profile.bench.package.shop]\ndebug-assertions = true")}),
    "build_script_input_undeclared": Case({**program('include!(concat!(env!("OUT_DIR"), "/rounds.rs"))'), "build.rs": BUILD_SCRIPT, **DATA}, MORE_DATA),
    "added_build_script": Case(program('number(option_env!("ROUNDS").unwrap_or(""))'),
                               {"build.rs": f'fn main() {{ println!("cargo:rustc-env=ROUNDS={SLOW}"); }}\n'}),
    "macro_reads_file": Case({**program("tuning::rounds!()", DEPENDENCY), **crate("tuning", MACRO, "[lib]\nproc-macro = true\n"), **DATA}, MORE_DATA),
    "embedded_file": Case({**program('number(include_str!("../etc/rounds.txt"))'), **DATA}, MORE_DATA),
    "manifest_dir_compiled_in": Case({**program('read(concat!(env!("CARGO_MANIFEST_DIR"), "/etc/rounds.txt"))'), **DATA}, MORE_DATA),
    "manifest_dir_at_run_time": Case({**program('read(&(std::env::var("CARGO_MANIFEST_DIR").unwrap_or_default() + "/etc/rounds.txt"))'), **DATA}, MORE_DATA),
    "static_of_path_dependency": Case({**program("tuning::ROUNDS", DEPENDENCY), **crate("tuning", STATIC)}, {"tuning/src/lib.rs": TENFOLD}),
    "config_overrides_dependency": Case(
        {**program("tuning::ROUNDS", DEPENDENCY), **crate("tuning", STATIC), **crate("fork", STATIC.replace(FAST, SLOW))}, {CONFIG: 'paths = ["fork"]\n'}),
    "own_binary_as_child": Case(
        {**program('output(&std::env::var("TOOL").unwrap(), &[])'), "src/bin/tool.rs": f'fn main() {{ println!("{FAST}"); }}\n',
         "benches/speed.rs": replace("divan::main", 'std::env::set_var("TOOL", env!("CARGO_BIN_EXE_tool")); divan::main')},
        {"src/bin/tool.rs": TENFOLD}),
    "set_by_main": Case(program(FROM_ENVIRONMENT), {"benches/speed.rs": replace("divan::main", f'std::env::set_var("ROUNDS", "{SLOW}"); divan::main')}),
    "config_rustflags": Case(program("slow_if(cfg!(checks))"), {CONFIG: '[build]\nrustflags = ["--cfg", "checks"]\n'}),
    "config_env": Case({**program(FROM_ENVIRONMENT), CONFIG: f'[env]\nROUNDS = "{FAST}"\n'}, {CONFIG: TENFOLD}),
    "config_runner": Case(program(FROM_ENVIRONMENT), {CONFIG: f"[target.'cfg(unix)']\nrunner = \"env ROUNDS={SLOW}\"\n"}),
    **file_cases(program, read='read("PATH")', exists='slow_if(std::fs::metadata("PATH").is_ok())',
                 executable='slow_if(std::os::unix::fs::MetadataExt::mode(&std::fs::metadata("PATH").unwrap()) & 0o111 != 0)',
                 count=f'std::fs::read_dir("PATH").unwrap().count() * {FAST}', child='output("sh", &["PATH"])'),
}

RUST = Language(
    programs=("cargo",),
    files={".gitignore": "target\n", "Cargo.toml": MANIFEST, "src/spin.rs": SPIN, "benches/speed.rs": BENCH},
    prepare="test -f Cargo.lock || cargo generate-lockfile",
    by_hand="cargo bench --bench speed",
    time_pattern=r"─ digest +(?P<number>[\d.]+) (?P<unit>\w+)",
    cases=CASES)
