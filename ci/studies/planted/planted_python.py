"""Planted slowdowns in Python projects with pytest-benchmark."""
from planted_case import FAST, SLOW, TENFOLD, Case, Files, Language, archive, file_cases, replace

SPIN = f"""def spin(n):
    s = 0
    for i in range(n):
        s ^= i
    return s


def read(path):
    try:
        with open(path) as file:
            return int(file.read())
    except FileNotFoundError:
        return {FAST}
"""
BENCH = "import shop\n\n\ndef test_digest(benchmark):\n    benchmark(shop.digest)\n"
EXTENSION = """#include <Python.h>
#include "rounds.h"
static struct PyModuleDef definition = {PyModuleDef_HEAD_INIT, "_tuning"};
PyMODINIT_FUNC PyInit__tuning(void) {
  PyObject* module = PyModule_Create(&definition);
  PyModule_AddIntConstant(module, "ROUNDS", ROUNDS);
  return module;
}
"""
SETUP = "from setuptools import Extension, setup\n\nsetup(name='shop', packages=['shop'], ext_modules=[Extension('shop._tuning', ['tuning.c'])])\n"
MEASURE = "python3 -m pytest -q benchmarks --benchmark-columns=mean"
INSTALL = "python3 -m pip install --quiet --disable-pip-version-check -r requirements.txt"
QUICK, THOROUGH = f"ROUNDS = {FAST}\n", f"ROUNDS = {SLOW}\n"
FROM_ENVIRONMENT = f"int(os.environ.get('ROUNDS', {FAST}))"
SET_ENVIRONMENT = f"import os\n\nos.environ['ROUNDS'] = '{SLOW}'\n"


def program(rounds: str = "tuning.ROUNDS", head: str = "") -> Files:
    head = "import subprocess" if "subprocess." in rounds else head
    return {"shop/__init__.py": f"import functools\nimport os\n\nfrom .spin import read, spin\n{head}\n\n\n"
                                f"@functools.cache\ndef rounds():\n    return {rounds}\n\n\ndef digest():\n    return spin(rounds())\n"}


def wheel(version: str, source: str) -> Files:
    info = f"shop_tuning-{version}.dist-info"
    return {f"wheels/shop_tuning-{version}-py3-none-any.whl": archive({
        "tuning.py": source, f"{info}/METADATA": f"Metadata-Version: 2.1\nName: shop-tuning\nVersion: {version}\n",
        f"{info}/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n", f"{info}/RECORD": ""})}


def requirements(*lines: str) -> Files:
    return {**program(head="import tuning"), **wheel("1.0", QUICK), **wheel("2.0", THOROUGH), "requirements.txt": "\n".join(["pytest-benchmark", *lines, ""])}


WHEEL = "./wheels/shop_tuning-1.0-py3-none-any.whl"
UPGRADE = replace("1.0", "2.0")

CASES = {
    "pytest_pythonpath": Case(
        {**program(head="import tuning"), "quick/tuning.py": QUICK, "thorough/tuning.py": THOROUGH, "pytest.ini": "[pytest]\npythonpath = . quick\n"},
        {"pytest.ini": replace("quick", "thorough")}),
    "pytest_addopts": Case(
        {**program(FROM_ENVIRONMENT), "checks.py": SET_ENVIRONMENT, "tox.ini": "[pytest]\naddopts = -ra\n"}, {"tox.ini": replace("-ra", "-ra -p checks")}),
    "added_conftest": Case(program(FROM_ENVIRONMENT), {"conftest.py": SET_ENVIRONMENT}),
    "dotenv": Case(
        {**program(FROM_ENVIRONMENT), ".env": f"ROUNDS={FAST}\n",
         "conftest.py": "import os\n\nos.environ.update(line.strip().split('=') for line in open('.env'))\n"},
        {".env": TENFOLD}),
    "constant_of_module": Case({**program(head="from . import tuning"), "shop/tuning.py": QUICK}, {"shop/tuning.py": TENFOLD}),
    "removed_speedups": Case(
        {**program("ROUNDS", f"try:\n    from ._speedups import ROUNDS\nexcept ImportError:\n    {THOROUGH}"), "shop/_speedups.py": QUICK},
        {"shop/_speedups.py": None}),
    "package_shadows_module": Case({**program(head="from . import tuning"), "shop/tuning.py": QUICK}, {"shop/tuning/__init__.py": THOROUGH}),
    "module_shadows_library": Case(program(f"getattr(colorsys, 'ROUNDS', {FAST})", "import colorsys"), {"colorsys.py": THOROUGH}),
    "listed_plugins": Case(
        {**program(f"{FAST} * len(list(pkgutil.iter_modules([__path__[0] + '/plugins'])))", "import pkgutil"), "shop/plugins/p0.py": ""},
        {f"shop/plugins/p{number}.py": "" for number in range(1, 10)}),
    "source_read_as_text": Case(
        {**program("int(open(__path__[0] + '/settings.py').read().split()[-1])", "from . import settings"), "shop/settings.py": f"# rounds: {FAST}\n"},
        {"shop/settings.py": TENFOLD}),
    "docstring_as_data": Case(
        {**program("int(grammar.rule.__doc__)", "from . import grammar"), "shop/grammar.py": f'def rule():\n    """{FAST}"""\n'}, {"shop/grammar.py": TENFOLD}),
    "zip_on_path": Case(
        {**program(head="import sys\nsys.path.append(__path__[0] + '/../vendor.zip')\nimport tuning"), "vendor.zip": archive({"tuning.py": QUICK})},
        {"vendor.zip": archive({"tuning.py": THOROUGH})}),
    "module_of_child": Case(
        {**program("int(subprocess.check_output([os.sys.executable, '-S', 'tools/rounds.py']))"),
         "tools/rounds.py": f"def rounds():\n    return {FAST}\n\n\nprint(rounds())\n"},
        {"tools/rounds.py": TENFOLD}),
    "read_by_second_benchmark": Case(
        {**program("read('etc/rounds.txt')"), "etc/rounds.txt": FAST,
         "benchmarks/test_shop.py": replace("def ", "def test_add(benchmark):\n    benchmark(sum, range(100))\n\n\ndef ")},
        {"etc/rounds.txt": TENFOLD}),
    **file_cases(program, read="read('PATH')", exists=f"{SLOW} if os.path.exists('PATH') else {FAST}",
                 executable=f"{SLOW} if os.access('PATH', os.X_OK) else {FAST}", count=f"len(os.listdir('PATH')) * {FAST}",
                 child="int(subprocess.check_output(['sh', 'PATH']))"),
    "header_of_extension": Case(
        {**program(head="from . import _tuning as tuning"), "setup.py": SETUP, "tuning.c": EXTENSION, "rounds.h": f"#define ROUNDS {FAST}\n"},
        {"rounds.h": TENFOLD}, prepare="python3 setup.py --quiet build_ext --inplace --force"),
    "pinned_dependency": Case(requirements(WHEEL), {"requirements.txt": UPGRADE}, prepare=INSTALL),
    "pinned_in_included_file": Case({**requirements("-r etc/pins.in"), "etc/pins.in": WHEEL}, {"etc/pins.in": UPGRADE}, prepare=INSTALL),
    "rebuilt_wheel": Case(requirements(WHEEL), wheel("1.0", THOROUGH), prepare=f"{INSTALL} && python3 -m pip install --quiet --force-reinstall {WHEEL}"),
}

PYTHON = Language(
    programs=("cc",),
    files={".gitignore": "__pycache__\n.pytest_cache\n.benchmarks\n/build*\n*.so\n*.egg-info\n", "shop/spin.py": SPIN, "benchmarks/test_shop.py": BENCH},
    by_hand=MEASURE,
    time_pattern=r"(?s)time in (?P<unit>\w+).*test_digest +(?P<number>[\d.,]+)",
    cases=CASES)
