"""Tests which figures scripts/bench compares with the baseline."""
import json
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))
import baseline  # noqa: E402

SAVED = """series = [
  {benchmark = "ask", what = "own native/avx2 tokens count count less none v1 exact secondary", launches = [100]},
  {benchmark = "ask", what = "own native/avx2 time s time less cpu v1", launches = [1]},
  {benchmark = "size", what = "own node/simd bytes B bytes less none v1 exact", launches = [500]},
]"""
NOW = [{"benchmark": name, "impl": "own", "lane": lane, "metric": metric, "unit": unit, "version": "1", "value": value} for name, lane, metric, unit, value in
       [("ask", "native/avx512", "tokens", "count", "120"), ("ask", "native/avx512", "time", "s", "3"), ("size", "node/simd", "bytes", "B", "600")]]


def test_counts_are_always_compared_and_sizes_only_with_the_same_compiler():
    tokens = "  ask tokens (native): 100 -> 120"
    assert baseline.comparison(baseline.portable_values(SAVED, set()), NOW)[1:] == [tokens]
    assert baseline.comparison(baseline.portable_values(SAVED, {"node"}), NOW)[1:] == [tokens, "  size bytes (node/simd): 500 -> 600"]


def test_sizes_of_another_variant_are_not_compared_and_it_says_so():
    relaxed = [NOW[2] | {"lane": "node/relaxed"}]
    assert baseline.comparison(baseline.portable_values(SAVED, {"node"}), relaxed)[1:] == [
        "  sizes aren't compared for node/relaxed: the baseline is from node/simd, which is other code"]


def test_a_later_comparison_does_not_replace_the_run():
    sessions = [{"session": number, "kind": kind, "started_ns": time} for number, kind, time in [(1, "run", 20), (2, "run", 10), (3, "ab", 30)]]
    assert baseline.newest_run(sessions) == "1"


def test_the_saved_baseline_has_tokens_and_sizes():
    text = (baseline.ROOT / json.loads(baseline.REFERENCE.read_text())["baseline"]).read_text()
    assert {"daa/model_tokens", "wasm/size"} <= {key.benchmark for key in baseline.portable_values(text, {"node"})}
    assert "wasm/size" not in {key.benchmark for key in baseline.portable_values(text, set())}
