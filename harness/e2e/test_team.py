"""Runs generated sequences of a team's work against the model in team_model.py, and those that once showed a fault."""
import itertools
import os

import pytest
from hypothesis import HealthCheck, Phase, seed, settings
from hypothesis.stateful import run_state_machine_as_test
from team_model import TeamModel


def run_sequences(tool, number, examples, steps, phases):
    """Returns how many sequences had all steps. Hypothesis begins with a dozen short ones, and has more of those in between."""
    models = []
    limits = settings(max_examples=examples, stateful_step_count=steps, phases=phases, deadline=None, database=None,
                      suppress_health_check=list(HealthCheck))
    run_state_machine_as_test(seed(number)(lambda: models.append(TeamModel(tool)) or models[-1]), settings=limits)
    return sum(model.checked_steps >= steps for model in models)


@pytest.mark.weekly  # Each push runs the sequences that once failed.
def test_short_sequences(quick_tool):
    assert run_sequences(quick_tool, 1, examples=18, steps=8, phases=[Phase.generate]) > 0


@pytest.mark.weekly
@pytest.mark.parametrize("part", range(4))
def test_long_sequences(quick_tool, part):
    """Runs 100 sequences of 30 steps in all. TEAM_SEED chooses others."""
    seeds, complete = itertools.count(1000 * int(os.environ.get("TEAM_SEED", "1")) + 100 * part), 0
    while complete < 25:
        complete += run_sequences(quick_tool, next(seeds), examples=45, steps=30, phases=[Phase.generate, Phase.shrink])


# Each of these once showed a fault. A step is a rule of the model with its arguments.
SEQUENCES = {
    "ids": [("commit_and_push", 0, 1.0)] * 3,
    "discarded edit": [("gate_uncommitted_files", 0, 1.3, False)],
    "committed edit": [("gate_uncommitted_files", 0, 1.3, True), ("decide", 0, "own"), ("push",)],
    "two branches with one base": [("open_branch", 0, 1.3, False, "gate"), ("open_branch", 0, 2.0, True, "gate"), ("open_branch", 0, 1.0, False, "gate"),
                                   ("close_branch", 0, "abandon", False), ("close_branch", 1, "merge", False), ("close_branch", 0, "squash", False)],
    "revert of the older of two equal slowdowns": [("commit_and_push", 0, 1.3), ("commit_and_push", 0, 1.3), ("revert", 0)],
    "merge of pruned comparisons": [("prune",), ("commit_and_push", 0, 1.3), ("merge_the_jobs_database",), ("clone_anew",), ("prune",),
                                    ("merge_an_earlier_database",)],
    "number of a gate's entry after a merge": [("gate_uncommitted_files", 0, 1.3, True), ("push",), ("merge_the_jobs_database",)],
    "owner after a merge": [("commit_and_push", 0, 1.3), ("decide", 0, "own"), ("push",), ("merge_the_jobs_database",)],
    "acceptance before a rename": [("open_branch", 0, 1.3, False, "accept"), ("close_branch", 0, "rebase", True), ("rename_benchmark", 0), ("clone_anew",)],
    "repair after an update": [("repair_and_land", 0, 1.3, "gate", "merge", False, "gate", "merge")],
    "repair in another file without a gate": [("repair_and_land", 0, 1.3, "gate", "none", True, "none", "squash")],
    "rebased repair": [("repair_and_land", 0, 1.3, "gate", "rebase", True, "gate", "rebase")],
    "repair after a rename": [("open_branch", 0, 1.3, False, "gate"), ("rename_benchmark", 0), ("update_branch", 0, "rebase", "none"),
                              ("repair_branch", 0, False, "gate"), ("close_branch", 0, "rebase", False)],
    "gate in parts": [("gate_uncommitted_files", 0, 1.3, True), ("open_branch", 0, 1.0, False, "parts"), ("close_branch", 0, "merge", False)],
    "revert of the notes": [("open_branch", 0, 1.3, True, "gate"), ("close_branch", 0, "squash", False), ("revert_a_part", 0, False)],
    "older gate that is stored later": [("open_branch", 0, 1.3, False, "none"), ("colleague_gates_a_branch", 0), ("repair_branch", 0, False, "gate"),
                                        ("close_branch", 0, "merge", False), ("merge_an_earlier_database",)],
    "colleague's squash": [("colleague_lands_a_change", 0, 1.3, "squash", True), ("speed_up", 0, "gate", "merge")],
}


@pytest.mark.extended
@pytest.mark.parametrize("name", SEQUENCES)
def test_a_sequence_that_once_failed(quick_tool, name):
    model = TeamModel(quick_tool)
    try:
        for step, *arguments in [("begin",), *SEQUENCES[name]]:
            getattr(model, step)(*arguments)
            model.the_list_is_right()
    finally:
        model.teardown()


@pytest.mark.weekly  # The sequence with a revert is the quick one.
def test_a_new_clone_lists_the_slowdowns_that_remain_after_300_pushes(quick_tool):
    model = TeamModel(quick_tool)
    try:
        for push in range(300):
            if push in (165, 285):
                model.revert(model.revertible().index(model.open()[1]))
            else:
                model.commit_and_push(push // 60, 1.3 if push % 30 == 10 else 1.0)
        model.clone_anew()
        assert len(model.open()) == 8
        model.the_list_is_right()
    finally:
        model.teardown()
