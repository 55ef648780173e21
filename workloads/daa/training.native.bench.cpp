// Training together: one operation is 200 local steps of each of ten agents, with a merge after every `interval` of
// them, from weights that know nothing; what comes of it has to know images that no agent has. A campaign is a whole
// task, until the model is good enough: the runtime's agents train, vote and pay each other, on the default workers.
#include "harness/bench/bench.h"
#include "workloads/daa/swarm_campaign.h"
#include "workloads/runtime/training/federation.h"

namespace {

using namespace bench;
using namespace workloads::daa;

constexpr std::size_t steps = 200;

std::unique_ptr<Work> training(const Params& p) {
  const auto interval = std::size_t(p["interval"]);
  auto federation = std::make_shared<Federation>(FederationPlan{.interval = interval}, 1);
  auto last = std::make_shared<Score>();
  return op([=, blank = federation->model()] {
           federation->restore(blank);
           for (std::size_t step = 0; step < steps; step += interval) federation->round();
           return *last = federation->score();
         })
      .items(double(10 * steps))
      .metric("loss", [last] { return last->loss; })
      .metric("round_bytes", [federation] { return double(federation->round_bytes()); })
      .expect([](const Score& score) -> std::string {
        return score.accuracy >= 0.85 ? "" : std::to_string(score.accuracy) + " of the images known; want 0.85";
      });
}

BENCH({.name = "daa/training",
       .params = grid("interval", {1, 10, 50, 100}),
       .metrics = {{.name = "loss", .unit = "1"},
                   {.name = "round_bytes", .unit = "B", .kind = Kind::bytes, .exact = true}},
       .make = training});

// The time includes starting the workers and the agents.
std::unique_ptr<Work> campaign(const Params& p) {
  const CampaignPlan plan = {.federation = {.agents = std::size_t(p["agents"]), .interval = 20}};
  auto last = std::make_shared<SwarmOutcome>();
  return op([=] { return *last = run_swarm_campaign(plan); })
      .metric("accuracy", [last] { return last->score.accuracy; })
      .metric("images_per_s", [last] { return last->images_per_s; })
      .expect([plan](const SwarmOutcome& outcome) { return campaign_problem(plan, outcome); });
}

BENCH({.name = "daa/campaign",
       .version = 2,
       .params = grid("agents", {5, 10, 20}),
       .clock = Clock::wall,
       .metrics = {{.name = "accuracy", .unit = "1", .better = Better::more, .kind = Kind::share},
                   {.name = "images_per_s", .unit = "1/s", .better = Better::more}},
       .make = campaign});

// Two of ten hand in nonsense, and the campaign finds out and goes on without them.
BENCH({.name = "daa/autonomy",
       .version = 2,
       .clock = Clock::wall,
       .metrics = {{.name = "rounds", .unit = "1", .exact = true}},
       .make = [](const Params&) -> std::unique_ptr<Work> {
         const CampaignPlan plan = {.federation = {.interval = 20, .hostile = 2, .hostility = Hostility::huge},
                                    .autonomous = true};
         auto last = std::make_shared<SwarmOutcome>();
         return op([=] { return *last = run_swarm_campaign(plan); })
             .metric("rounds", [last] { return double(last->rounds); })
             .expect([plan](const SwarmOutcome& outcome) { return campaign_problem(plan, outcome); });
       }});

}  // namespace
