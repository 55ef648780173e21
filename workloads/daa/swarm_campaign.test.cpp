// Tests the swarm against the campaign that makes plain calls, and that its check notices what can go wrong.
#include "workloads/daa/swarm_campaign.h"

#include <gtest/gtest.h>

#include "workloads/runtime/latency.h"

namespace workloads::daa {
namespace {

CampaignPlan small_swarm(std::size_t hostile) {
  return {.federation = {.widths = {64, 32, 5},
                         .agents = 5,
                         .interval = 10,
                         .batch = 16,
                         .images = 64,
                         .hostile = hostile,
                         .hostility = Hostility::huge},
          .loss_wanted = 0.7,
          .rounds_max = 20,
          .autonomous = true};
}

TEST(SwarmCampaign, DecidesAndLearnsExactlyAsPlainCallsDo) {
  for (const std::size_t hostile : {0U, 1U, 2U}) {
    const CampaignPlan plan = small_swarm(hostile);
    const CampaignOutcome expected = Campaign(plan, 1, now_ns).run();
    for (const int workers : {1, 4}) {
      const SwarmOutcome outcome = run_swarm_campaign(plan, workers);
      EXPECT_EQ(outcome.rounds, expected.rounds);
      EXPECT_EQ(outcome.proposers.size(), expected.accepted);
      EXPECT_EQ(outcome.score.loss, expected.score.loss);
      EXPECT_EQ(outcome.merge, hostile == 0 ? Merge::mean : Merge::median);
      // Two hostile members have more than a third of the stakes.
      EXPECT_EQ(campaign_problem(plan, outcome).empty(), hostile < 2) << campaign_problem(plan, outcome);
    }
  }
}

TEST(SwarmCampaign, MembersPayTheProposer) {
  CampaignPlan plan = small_swarm(0);
  plan.rounds_max = 1;
  // The wage is 160. The others each pay 5 to the first member, and a fee of 2.
  EXPECT_EQ(run_swarm_campaign(plan, 2).earnings, (std::vector<std::int64_t>{180, 153, 153, 153, 153}));
}

TEST(SwarmCampaign, TheCheckNamesWhatIsWrong) {
  CampaignPlan plan = small_swarm(1);
  SwarmOutcome outcome = run_swarm_campaign(plan, 2);
  outcome.merge = Merge::mean;
  EXPECT_EQ(campaign_problem(plan, outcome), "the hostile members' steps weren't rejected");
  ++outcome.earnings[3];
  EXPECT_TRUE(campaign_problem(plan, outcome).starts_with("member 3 has the wrong pay"));
  outcome.is_supply_intact = false;
  EXPECT_EQ(campaign_problem(plan, outcome), "tokens were made or lost");
  plan.purse = 100;
  EXPECT_EQ(campaign_problem(plan, run_swarm_campaign(plan, 2)), "an agent failed: the bank refused a payment");
}

}  // namespace
}  // namespace workloads::daa
