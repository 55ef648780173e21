#include "harness/pairing/layout_deck.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <set>

#include "harness/layouts/layouts.h"

namespace harness {
namespace {

// The executable doesn't exist, so nothing is linked.
Arm arm_with(std::size_t layouts) {
  Arm arm;
  arm.suite.folder = "/no/such/folder";
  arm.suite.command = {"bench"};
  for (std::size_t i = 0; i < layouts; ++i) arm.suite.layouts.push_back("bench.layout-" + std::to_string(i));
  return arm;
}

TEST(LayoutDeck, GivesEachLaunchAnUnusedLayout) {
  const Arm base = arm_with(24), head = arm_with(24);
  Task task;
  task.base_arm = &base;
  task.head_arm = &head;
  task.base.name = task.head.name = "a";
  LayoutDeck deck;
  Random random(1);
  std::set<std::size_t> base_layouts, head_layouts;
  std::size_t equal_layouts = 0;
  for (std::size_t launch = 1; launch <= 24; ++launch) {
    const auto [base_layout, head_layout] = *deck.dealt(task, random).held_layouts;
    base_layouts.insert(base_layout);
    head_layouts.insert(head_layout);
    equal_layouts += base_layout == head_layout;
    EXPECT_EQ(base_layouts.size(), launch);
    EXPECT_EQ(head_layouts.size(), launch);
    if (launch == layouts_in_lot) {
      EXPECT_LT(*base_layouts.rbegin(), layouts_in_lot) << "no more are linked than needed";
    }
  }
  EXPECT_EQ(equal_layouts, 24U) << "unchanged code lies alike in both versions";
  EXPECT_LT((*deck.dealt(task, random).held_layouts)[0], 24U) << "then they come again";
}

TEST(LayoutDeck, CoversAllAlignmentsInFourLaunchesPerBenchmark) {
  const Arm arm = arm_with(48);
  Task a, b;
  a.base_arm = b.base_arm = &arm;
  a.base.name = "a";
  b.base.name = "b";
  LayoutDeck deck;
  const auto alignment = [&](std::vector<const Task*> group) {
    return (*deck.dealt_together(group).held_layouts)[0] % alignment_count;
  };
  std::set<std::size_t> alignments_of_a, alignments_of_b = {alignment({&b})};
  for (int launch = 0; launch < 3; ++launch) {
    const std::size_t shared = alignment({&a, &b});
    alignments_of_a.insert(shared);
    alignments_of_b.insert(shared);
    Task plain = a;
    plain.is_long = true;
    EXPECT_EQ(alignment({&plain}), std::size_t(3 - launch)) << "long runs have their own turns";
  }
  alignments_of_a.insert(alignment({&a}));
  EXPECT_EQ(alignments_of_a.size(), 4U);
  EXPECT_EQ(alignments_of_b.size(), 4U);
}

TEST(LayoutDeck, GivesThePartsOfAPairOneAlignmentEach) {
  const Arm arm = arm_with(48);
  Task task;
  task.base_arm = task.head_arm = &arm;
  LayoutDeck deck;
  Random random(1);
  deck.dealt(task, random);  // the calibration
  task.parts = 4;
  for (std::size_t pair = 0; pair < 14; ++pair) {
    const std::vector<Task> parts = deck.dealt_in_parts(std::array<const Task*, 1>{&task});
    ASSERT_EQ(parts.size(), 4U);
    for (std::size_t i = 0; i < parts.size(); ++i) {
      const std::size_t layout = (4 * pair + i) % 48;
      EXPECT_EQ(parts[i].held_layouts, (std::array{layout, layout}));
    }
  }
}

TEST(LayoutDeck, DistinguishesProgramsAtTheSameAddress) {
  Arm arm = arm_with(24);
  Task task;
  task.base_arm = &arm;
  task.base.name = "a";
  LayoutDeck deck;
  Random random(1);
  deck.dealt(task, random);
  arm = arm_with(1);
  arm.suite.command = {"another"};
  for (int launch = 0; launch < 8; ++launch) EXPECT_EQ((*deck.dealt(task, random).held_layouts)[0], 0U);
}

TEST(LayoutDeck, RejectsACopyThatListsDifferentBenchmarks) {
  for (const auto& [script, is_usable] : {std::pair("echo a; echo b", true), {"echo a", false}, {"exit 1", false}}) {
    const TemporaryFolder folder;
    Arm arm;
    arm.suite = {.command = {"./bench"}, .folder = folder.path, .layouts = {"./bench.layout-01"}};
    for (const auto& [name, text] : {std::pair("/bench", "echo b; echo a"), {"/bench.layout-01", script}}) {
      std::ofstream(folder.path + name) << "#!/bin/sh\n" << text << '\n';
      std::filesystem::permissions(folder.path + name, std::filesystem::perms::owner_all);
    }
    arm.listing = list_suite(arm.suite);
    Task task;
    task.base_arm = &arm;
    Random random(1);
    EXPECT_EQ(LayoutDeck().dealt(task, random).held_layouts.has_value(), is_usable) << script;
    EXPECT_EQ(layouts_problem(arm).empty(), is_usable) << script;
  }
}

TEST(LayoutDeck, KeepsHeldLayoutsAndSkipsArmsWithoutAny) {
  const Arm base = arm_with(24), head = arm_with(0);
  Task task;
  task.base_arm = &head;
  LayoutDeck deck;
  Random random(1);
  EXPECT_FALSE(deck.dealt(task, random).held_layouts.has_value());
  task.base_arm = &base;
  task.head_arm = &base;
  task.held_layouts = {3, 17};
  EXPECT_EQ(deck.dealt(task, random).held_layouts, (std::array<std::size_t, 2>{3, 17}));
}

}  // namespace
}  // namespace harness
