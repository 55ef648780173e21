#include "workloads/runtime/training/federation.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "kernels/data/aggregate.h"
#include "kernels/isa/check.h"
#include "kernels/neural/optimizer.h"
#include "workloads/runtime/scheduler/coordinator.h"
#include "workloads/runtime/training/local_trainer.h"

namespace workloads::daa {
namespace {

struct Order : swarm::MessageHeader {};

// What is wrong with examples, or nullptr.
const char* problem_of(const Examples& examples, const FederationPlan& plan, std::size_t fewest) {
  if (examples.labels.size() < fewest) return "an agent has at least one batch of examples, and some are judged";
  if (examples.x.size() != examples.labels.size() * plan.widths.front())
    return "each example has as many inputs as the first layer, and one class";
  if (!std::all_of(examples.x.begin(), examples.x.end(), [](float input) { return std::isfinite(input); }))
    return "an input is NaN or infinite; replace it, or leave its example out";
  const auto is_class = [&plan](std::uint32_t label) { return label < plan.widths.back(); };
  if (!std::all_of(examples.labels.begin(), examples.labels.end(), is_class))
    return "a class is a number below the width of the last layer";
  return nullptr;
}

// Trains on its own examples whenever it is told to.
class Trainer : public swarm::Receiver, public LocalTrainer {
 public:
  Trainer(const FederationPlan& plan, std::size_t number, const std::vector<float>& model)
      : LocalTrainer(plan, number), model_(model) {}
  void receive(swarm::MessageHeader&, swarm::Coordinator&) override { train(model_); }

 private:
  const std::vector<float>& model_;
};

}  // namespace

struct Federation::Parts {
  Parts(const FederationPlan& wanted, int workers)
      : plan(wanted),
        held_out(plan),
        model(held_out.model()),
        merged(model.size()),
        velocity(model.size()),
        coordinator(workers),
        orders(plan.agents) {
    for (std::size_t i = 0; i < plan.agents; ++i) {
      auto trainer = std::make_unique<Trainer>(plan, i, model);
      changes.push_back(trainer->change().data());
      shares.push_back(float(trainer->images()));
      trainers.push_back(trainer.get());
      orders[i].to = coordinator.add(std::move(trainer));
    }
  }

  FederationPlan plan;
  Evaluator held_out;
  std::vector<float> model, merged, velocity;
  swarm::Coordinator coordinator;
  std::vector<Order> orders;
  std::vector<Trainer*> trainers;  // the coordinator's
  std::vector<const float*> changes;
  std::vector<float> shares;
  std::uint64_t merges = 0;
};

const char* Federation::problem(const FederationPlan& plan) {
  if (plan.widths.size() < 2) return "give at least the widths of input and output";
  if (std::count(plan.widths.begin(), plan.widths.end(), std::size_t(0)) > 0) return "a layer has at least one value";
  if (plan.agents < 1 || plan.agents > kernels::aggregate_count_max) return "from 1 to 64 agents";
  if (plan.interval < 1) return "at least one step between two merges";
  if (plan.batch < 1 || (!plan.data && plan.images < plan.batch)) return "an agent has at least one batch of images";
  if (plan.data) {
    if (plan.data->of_agents.size() != plan.agents) return "each agent has examples of its own";
    for (const Examples& examples : plan.data->of_agents) {
      if (const char* const why = problem_of(examples, plan, plan.batch)) return why;
    }
    if (const char* const why = problem_of(plan.data->judged, plan, 1)) return why;
  }
  if (!(plan.rate > 0) || !std::isfinite(plan.rate)) return "the rate is above 0";
  if (!(plan.outer_momentum >= 0 && plan.outer_momentum < 1)) return "the momentum is from 0 to below 1";
  if (plan.hostile > plan.agents) return "more hostile agents than agents";
  return nullptr;
}

Federation::Federation(const FederationPlan& plan, int workers) {
  const char* const why = problem(plan);
  KERNEL_CHECK(why == nullptr, why);
  parts_ = std::make_unique<Parts>(plan, workers);
}
Federation::~Federation() = default;

void Federation::merge_by(Merge merge) { parts_->plan.merge = merge; }

void Federation::round() {
  Parts& p = *parts_;
  for (Order& order : p.orders) p.coordinator.send(order);
  p.coordinator.run();
  ++p.merges;
  merge_changes(p.plan.merge, p.changes, p.shares, p.merged);
  // Momentum descends and a change is added, hence the sign.
  kernels::momentum_step({.rate = -1, .momentum = p.plan.outer_momentum}, p.merged.data(), p.velocity.data(),
                         p.model.data(), p.model.size());
}

Score Federation::score() { return parts_->held_out.score(parts_->model); }
double Federation::loss_of(std::size_t agent) { return parts_->trainers[agent]->score(parts_->model).loss; }
const std::vector<float>& Federation::model() const { return parts_->model; }
void Federation::restore(const std::vector<float>& model) {
  KERNEL_CHECK(model.size() == parts_->model.size(), "Federation::restore: a model of another shape");
  std::copy(model.begin(), model.end(), parts_->model.begin());
  std::fill(parts_->velocity.begin(), parts_->velocity.end(), 0.0f);
}
void Federation::load(const std::vector<float>& model, kernels::Mlp& network) { load_model(model, network); }
std::uint64_t Federation::steps() const {
  return std::accumulate(parts_->trainers.begin(), parts_->trainers.end(), std::uint64_t(0),
                         [](std::uint64_t sum, const Trainer* trainer) { return sum + trainer->steps(); });
}
std::uint64_t Federation::merges() const { return parts_->merges; }
std::size_t Federation::round_bytes() const { return 2 * sizeof(float) * parts_->plan.agents * parts_->model.size(); }
std::size_t Federation::images_of(std::size_t agent) const { return parts_->trainers[agent]->images(); }

}  // namespace workloads::daa
