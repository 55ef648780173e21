// The campaign of runtime/training/campaign.h as a swarm: the members, the sponsor and the bank are agents of the
// runtime, and share nothing but messages. wasm/campaign.mjs does the same under Node. A round has these steps:
//
//  1. Each member trains its copy of the model, and sends the change to the round's proposer. Members take turns at
//  that.
//  2. The proposer merges the changes, and sends the new model to everybody.
//  3. Each member tries it on its own images, and sends its vote to all members. Each counts the votes by itself.
//  4. If the step stands, the members pay the proposer, and the sponsor pays the members.
//
// In an autonomous campaign, proposers merge by the median once two steps in a row were rejected. Hostile members
// falsify their changes and votes, but follow the protocol. Nothing is signed.
#pragma once

#include <string>
#include <vector>

#include "workloads/runtime/training/campaign.h"

namespace workloads::daa {

inline constexpr Amount proposer_reward = 5;  // from each other member, for a step that stands

struct SwarmOutcome {
  Score score;  // The last model that stood has it, on images that no member has.
  std::size_t rounds = 0;
  std::vector<std::size_t> proposers = {};  // one for each step that stood
  Merge merge = Merge::mean;                // in the last round
  double images_per_s = 0;
  std::vector<std::int64_t> earnings = {};  // the change of each member's balance
  bool is_supply_intact = false;
  std::string failure = {};  // why an agent failed, or ""
};

// Runs on `workers` threads; 0 is the runtime's default. The outcome doesn't depend on that number, except for its
// speed. `plan.poll` isn't used. Throws std::invalid_argument for an invalid plan, or one with outer momentum.
SwarmOutcome run_swarm_campaign(const CampaignPlan& plan, int workers = 0);

// Returns what's wrong with the model, with any member's pay or with the supply of tokens, or else "".
std::string campaign_problem(const CampaignPlan& plan, const SwarmOutcome& outcome);

}  // namespace workloads::daa
