#include "harness/session/comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <limits>
#include <memory>
#include <nlohmann/json.hpp>
#include <span>

#include "harness/gate/decide.h"
#include "harness/gate/policy.h"
#include "harness/gate/unsure.h"
#include "harness/launches/layout_deck.h"
#include "harness/notices.h"
#include "harness/refs/declaration.h"
#include "harness/session/alignment_note.h"
#include "harness/session/chosen.h"
#include "harness/session/conclusion.h"
#include "harness/session/counting.h"
#include "harness/session/pair_rule.h"
#include "harness/session/paired_times.h"
#include "harness/session/regression_turns.h"
#include "harness/session/resume.h"
#include "harness/session/second_look.h"
#include "harness/session/weighing.h"
#include "harness/suite/started_program.h"
#include "harness/unchanged/changed_files.h"
#include "harness/unchanged/kept_code.h"
#include "harness/unchanged/unrun_functions.h"
#include "harness/unchanged/untouched.h"

namespace harness {
namespace {

constexpr double busy_share =
    0.25;  // of the processors' time: if other programs use more, a gate without verdict says so

// Of every session of the comparison, JSON.
std::string details_of(const Request& request, const Sides& sides, const Policy& policy, const Within& within,
                       int core) {
  nlohmann::json details = {{"tolerance", policy.tolerance},
                            {"layout", sides.layout},
                            {"budget_s", policy.budget_s.value_or(TimeLimit::default_s)},
                            {"core", core},
                            {"strict", policy.strict},
                            {"precision", request.precision ? fmt::format("{:g}%", 100 * *request.precision) : ""},
                            {"pairing", request.pairing ? text_of(*request.pairing) : "auto"},
                            {"judged", json_of(sides.commits)}};
  // Who watches sees what may be slower, and why. Of many functions, none says anything.
  constexpr std::size_t most_edited = 10;
  if (const auto& edited = sides.edited.names(); !edited.empty() && edited.size() <= most_edited)
    details["edited"] = edited;
  if (within.shard.of > 1) details["shard"] = fmt::format("{}/{}", within.shard.number, within.shard.of);
  if (!within.release.empty()) details["release"] = within.release;
  return details.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// Says in the store why there is no answer.
void tell_end(const Error& error, const NewSession& wanted, std::unique_ptr<OpenSession> session, Store& store) {
  if (!session) return keep_failure(store, wanted, error);
  const std::int64_t id = session->id();
  session.reset();
  try {
    store.conclude(id, conclusion_of(error));
  } catch (const Error&) {
    // The first error says more than one of the store.
  }
}

// Keeps what both builds consist of, and leaves out the benchmarks that can reach no change.
std::vector<Finding> look_at_code(const Comparing& with, std::vector<Task>& tasks, Untouched& untouched) {
  const Version &base_side = with.sides.base, &head_side = with.sides.head;
  const bool are_refs = with.request.base.kind == Source::Kind::ref;
  BuildCode base = are_refs ? BuildCode(base_side) : code_in_place(base_side);
  BuildCode head = are_refs ? BuildCode(head_side) : code_in_place(head_side);
  if (!are_refs || !with.sides.is_one_build) {  // Otherwise, the benchmarks would be traced only for this.
    keep_code(with.tools.store, base_side.build, base, tasks, Side::base);
    keep_code(with.tools.store, head_side.build, head, tasks, Side::head);
  }
  const bool is_launched = measures_time(with.policy.metrics) || measures_memory(with.policy.metrics);
  if (!is_launched || !are_refs || with.request.all) return {};
  return untouched.leave_out(tasks, {std::move(base), std::move(head)});
}

// How many it can use at once: what needs several for itself is measured alone, and counting takes one.
std::size_t cores_for(std::span<const Task> tasks) {
  const bool fits = std::ranges::any_of(tasks, fits_one_core);
  return fits ? std::numeric_limits<std::size_t>::max() : 1;
}

// Links the first layouts of what will be measured. A program whose copies don't work like it is measured as built.
std::vector<Finding> check_layouts(std::span<const Task> tasks, Chosen& chosen) {
  std::vector<Finding> findings;
  for (const auto* arms : {&chosen.base_arms, &chosen.head_arms}) {
    for (const std::unique_ptr<Arm>& arm : *arms) {
      const auto uses_it = [&](const Task& task) { return task.base_arm == arm.get() || task.head_arm == arm.get(); };
      const std::string problem = std::ranges::any_of(tasks, uses_it) ? layouts_problem(*arm) : "";
      if (problem.empty()) continue;
      arm->suite.layouts.clear();
      const Finding finding = notices::unshuffled_because(program_path(arm->suite.command), problem);
      if (std::ranges::find(findings, finding) == findings.end()) findings.push_back(finding);
    }
  }
  return findings;
}

// All that a comparison is judged by.
struct Found {
  std::vector<gate::Evidence> evidence = {};
  Told told = {};
  SelfCheck self_check = SelfCheck::none;
  double others_share = 0;
  std::vector<ChangedFile> changed_files = {};
  std::vector<Finding> coverage_notes = {};
};

Found measure(const Comparing& with, const Shard& shard, bool counts, Chosen chosen, const PairRule* rule) {
  const auto& [request, sides, policy, tools, random, wanted, session] = with;
  const bool timed = measures_time(policy.metrics), weighs = measures_memory(policy.metrics);
  std::vector<Task> tasks = std::move(chosen.matched.tasks);
  Found found{.evidence = std::move(chosen.matched.unmatched)};
  const auto add = [&](std::vector<gate::Evidence> more) {
    std::ranges::move(more, std::back_inserter(found.evidence));
  };
  found.told.add(chosen.findings);
  Untouched untouched(policy.tolerance);
  const std::vector<Task> selected = tasks;
  if (request.pair.empty()) found.told.add(look_at_code(with, tasks, untouched));
  // Without times, pairs are taken only of programs whose memory counts.
  if (rule == nullptr && !timed) std::erase_if(tasks, [&](const Task& task) { return !weighs || !is_program(task); });
  // The parts are chosen before anything runs: a benchmark may run other functions on another machine, and all machines
  // have to choose alike.
  if (shard.of > 1) {
    for (const Task& task : leave_to_others(tasks, shard, tools.store, sides.head.build))
      found.evidence.push_back(unmeasured(task, {VerdictKind::missing, "the part that has it did not report"}));
  }
  const std::size_t most_cores = request.measuring.cores.value_or(std::numeric_limits<std::size_t>::max());
  const Deadline trials_start = tools.launcher.now();
  found.told.add(
      untouched.leave_out_unentered(tasks, tools, random, TimeLimit::for_entering_s(policy.budget_s), most_cores));
  const auto budget_s = TimeLimit::after_entering_s(policy.budget_s, seconds_since(tools.launcher, trials_start));
  if (request.pair.empty() && shard.of == 1) {
    found.changed_files = account_for_changes(sides.base, sides.head, selected, tasks);
    // A benchmark that is new, or that a filter leaves out, may well run the other functions.
    const bool has_all = found.evidence.empty() && request.measuring.filter.patterns().empty();
    if (timed && has_all && !selected.empty()) found.coverage_notes = unrun_functions(sides.edited, untouched, tasks);
    found.told.add(found.coverage_notes);
  }
  // If no benchmark runs changed code, there's no need to wait for other measurements.
  std::unique_ptr<const FileLock> claim;
  if (counts || !tasks.empty())
    claim = tools.launcher.claim_cores(std::min(most_cores, cores_for(tasks)),
                                       [&listener = tools.listener](const std::string& line) { listener.say(line); });

  found.told.add(check_layouts(tasks, chosen));  // like the builds, this comes before the time limit
  const TimeLimit limit(budget_s, tools.launcher);
  Counted counted;
  if (counts) {
    const Effort effort;
    const double limit_s = (timed ? counting_share : 1) * budget_s.value_or(0);
    counted = count_both({tools, session.id(), effort, random, limit_s, !tasks.empty()}, policy, sides,
                         request.measuring.lanes, chosen.selection);
  }
  Measured measured;
  if (rule != nullptr) {
    measured = compare_by_rule(std::move(tasks), with, *rule, limit);
  } else if (timed && !tasks.empty()) {  // else there is nothing to check the session by
    measured = compare_times(std::move(tasks), with, limit);
  } else if (weighs) {
    measured = launch_programs(std::move(tasks), with, limit);
  }
  found.self_check = measured.self_check;
  found.others_share = measured.others_share;
  found.told.add(measured.told);
  found.told.add(counted.findings);

  add(std::move(measured.untried));
  for (const Subject& subject : measured.subjects) {
    // If only its memory is asked for, it's judged below, unless there is none to judge.
    const bool has_pairs = subject.measured.failure.empty() && !subject.measured.pairs.empty();
    if (subject.is_control || (!timed && has_pairs)) continue;
    found.evidence.push_back(evidence_of(subject));
    found.evidence.back().changed_functions =
        sides.edited.likeliest_first(untouched.changed_functions(subject.measured.task));
    found.told.add(take_second_look(found.evidence.back(), subject.measured.task, subject.measured.pairs, sides, policy,
                                    tools.launcher));
    if (const auto note = alignment_note(subject, found.evidence.back().changed_functions)) found.told.add(*note);
  }
  if (weighs) add(judge_memory(measured.subjects, policy));
  add(untouched.evidence());
  add(std::move(counted.evidence));
  locate(found.evidence, chosen.head_arms, sides.renames);
  return found;
}

// The lines that declare what isn't as before, so that CI can show a verdict beside the code.
void find_declarations(std::vector<Verdict>& verdicts, const Build& head, const Launcher& launcher) {
  constexpr int most = 30;  // git reads all files for each
  constexpr double most_s = 5;
  const Deadline end = after(launcher, most_s);
  int asked = 0;
  for (Verdict& v : verdicts) {
    const Shown word = shown_as(v);
    if (!v.source.empty() || word == Shown::same || word == Shown::added || word == Shown::skipped) continue;
    if (++asked > most || launcher.now() > end) return;
    v.source = declaration_of(v.series.benchmark, "", head.dirty ? "" : head.commit);
  }
}

// Verdicts by the policy, and what they mean together. Of a part nothing follows: it is judged with the others.
Compared judge(const Comparing& with, bool is_part, Found found) {
  const Policy& policy = with.policy;
  Store& store = with.tools.store;
  const std::int64_t session = with.session.id();
  const bool is_gate = with.request.kind == SessionKind::gate, is_fit = found.self_check != SelfCheck::failed;
  std::vector<Verdict> verdicts;
  for (const gate::Evidence& evidence : found.evidence) verdicts.push_back(gate::decide(evidence, policy, today()));
  if (!is_part) gate::fail_if_nothing_was_measured(verdicts);
  if (is_gate) find_declarations(verdicts, with.sides.head.build, with.tools.launcher);
  found.told.add(gate::ended_acknowledgements(policy, today()));
  if (is_fit && !is_part) {
    const std::vector<bool> withholds = gate::withholding(verdicts, policy.strict);
    for (std::size_t i = 0; i < verdicts.size(); ++i) verdicts[i].withholds = withholds[i];
    const std::vector<Finding> open = gate::withheld_by(verdicts, policy.strict, is_gate);
    if (!open.empty() && found.others_share >= busy_share)
      found.told.add(notices::busy_machine("", 100 * found.others_share));
    found.told.doubt(open);
  }
  store.add(session, verdicts);
  // A session that goes on has said some of it before.
  const std::vector<Finding> known = store.findings(session);
  std::vector<Finding> fresh = found.told.findings;
  std::erase_if(fresh, [&](const Finding& f) { return std::ranges::find(known, f) != known.end(); });
  store.add(session, fresh);
  if (is_gate && is_fit) turn_regressions(store, with.session.record(), verdicts);
  std::vector<Exit> exits = gate::exits(verdicts, policy.strict, is_fit);
  Session record = with.session.record();
  record.conclusion.self_check = found.self_check;
  return {.session = std::move(record),
          .base = with.sides.base.build,
          .head = with.sides.head.build,
          .verdicts = std::move(verdicts),
          .findings = std::move(found.told.findings),
          .doubts = std::move(found.told.doubts),
          .exits = std::move(exits),
          .changed_files = std::move(found.changed_files),
          .coverage_notes = std::move(found.coverage_notes)};
}

// By the rule, or without one by the gate's.
Compared compare(const Request& request, const Sides& sides, Tools& tools, const Within& within, const PairRule* rule) {
  const Policy policy = in_force(sides.policy, request);
  const Shard& shard = within.shard;
  NewSession wanted{request.kind, within.parent, sides.base.build, sides.head.build,
                    request.measuring.seed.value_or(drawn_seed())};
  Random random(wanted.seed);
  std::unique_ptr<OpenSession> session;
  try {
    const bool counts = counts_something(tools.launcher, policy.metrics);
    Chosen chosen = choose(request, sides, policy, tools.launcher);
    wanted.details = details_of(request, sides, policy, within, tools.launcher.core());
    session = request.resume ? std::make_unique<OpenSession>(
                                   tools.store, reopen_newest(tools.store, request.kind, *wanted.base, *wanted.head))
                             : std::make_unique<OpenSession>(tools.store, wanted);
    const Comparing with{request, sides, policy, tools, random, wanted, *session};
    Compared compared = judge(with, shard.of > 1, measure(with, shard, counts, std::move(chosen), rule));
    const std::size_t stored = compared.findings.size();
    if (within.then) within.then(compared);
    tools.store.add(session->id(), std::span<const Finding>(compared.findings).subspan(stored));
    if (shard.of == 1) {
      compared.session.conclusion = conclusion_of(compared);
    } else {
      compared.session.conclusion.headline = fmt::format("Part {} of {} was measured", shard.number, shard.of);
    }
    tools.store.conclude(session->id(), compared.session.conclusion);
    session->done();
    return compared;
  } catch (const Error& error) {
    tell_end(error, wanted, std::move(session), tools.store);
    throw;
  }
}

}  // namespace

Compared compare(const Request& request, const Sides& sides, Tools& tools, const Within& within) {
  return compare(request, sides, tools, within, nullptr);
}

Compared compare(const Request& request, const Sides& sides, Tools& tools, const PairRule& rule) {
  return compare(request, sides, tools, {}, &rule);
}

}  // namespace harness
