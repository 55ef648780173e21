#include "workloads/runtime/training/ballot.h"

#include <gtest/gtest.h>

#include "workloads/runtime/latency.h"

namespace workloads::economy {
namespace {

daa::CampaignPlan small_campaign(std::size_t hostile) {
  return {.federation = {.widths = {64, 32, 5},
                         .agents = 5,
                         .interval = 10,
                         .batch = 16,
                         .images = 64,
                         .merge = daa::Merge::median,
                         .hostile = hostile,
                         .hostility = daa::Hostility::huge},
          .loss_wanted = 0.7,
          .rounds_max = 20};
}

// Voting through agents must give the same decisions as calling the voters sequentially.
TEST(Ballot, IsCastByAgents) {
  for (const std::size_t hostile : {0u, 1u, 2u}) {
    agents::System system({.workers = 2});
    Ballot ballot(system, 5);
    daa::CampaignPlan plan = small_campaign(hostile);
    const daa::CampaignOutcome sequential = daa::Campaign(plan, 1, now_ns).run();
    plan.poll = ballot.poll();
    const daa::CampaignOutcome outcome = daa::Campaign(plan, 1, now_ns).run();
    EXPECT_EQ(outcome.accepted, sequential.accepted);
    EXPECT_EQ(outcome.score.loss, sequential.score.loss);
    EXPECT_EQ(ballot.votes(), 5 * outcome.rounds);
    EXPECT_EQ(outcome.finished, hostile < 2) << "two of five have more than a third of the stake";
  }
}

TEST(Ballot, AMissingVoteCountsAsNo) {
  agents::System system({.workers = 2});
  Ballot ballot(system, 3);  // only three agents for five voters
  daa::CampaignPlan plan = small_campaign(0);
  plan.rounds_max = 3;
  plan.poll = ballot.poll();
  EXPECT_EQ(daa::Campaign(plan, 1, now_ns).run().accepted, 0u);
}

// A clock that advances by an hour on every call.
std::uint64_t fast_clock_ns() {
  static std::atomic<std::uint64_t> now{0};
  return now += 3'600'000'000'000;
}

TEST(Ballot, ALateVoteCountsAsNo) {
  for (const bool is_limited : {true, false}) {
    agents::System system({.workers = 2});
    Ballot ballot(system, 5, is_limited ? agents::Duration(std::chrono::minutes{10}) : agents::forever, fast_clock_ns);
    daa::CampaignPlan plan = small_campaign(0);
    plan.rounds_max = 3;
    plan.poll = ballot.poll();
    const daa::CampaignOutcome outcome = daa::Campaign(plan, 1, now_ns).run();
    if (is_limited) {
      EXPECT_EQ(outcome.accepted, 0u);
    }
    EXPECT_EQ(ballot.votes(), is_limited ? 0 : 5 * outcome.rounds);
  }
}

// The campaign changes the model after the poll. A vote that was still running would overwrite the state that refuse()
// has set.
TEST(Ballot, WaitsForLateVoters) {
  daa::FederationPlan plan = small_campaign(0).federation;
  plan.images = 10'000;  // makes each vote take much longer than its time limit
  daa::Federation federation(plan, 1);
  std::vector<daa::Voter> voters;
  for (std::size_t agent = 0; agent < plan.agents; ++agent) voters.emplace_back(federation, agent, false);
  for (int round = 0; round < 5; ++round) federation.round();
  agents::System system({.workers = 8});
  Ballot ballot(system, plan.agents, agents::Duration(0));
  EXPECT_EQ(ballot.poll()(voters), 0u);
  for (daa::Voter& voter : voters) voter.refuse();
  system.run();
  for (daa::Voter& voter : voters) {
    voter.accept();
    EXPECT_TRUE(voter.votes_for_it()) << "it compares the model with the one before the rounds";
  }
}

}  // namespace
}  // namespace workloads::economy
