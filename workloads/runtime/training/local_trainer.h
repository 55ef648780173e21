// The parts of federated training that don't depend on how agents talk: one agent's training, the merge of all
// changes, and the score of a model. A model is a list of all weights and biases, layer by layer.
#pragma once

#include <span>

#include "kernels/neural/mlp.h"
#include "workloads/runtime/training/federation.h"

namespace workloads::daa {

std::vector<float> model_of(kernels::Mlp& network);
// Ends the program if the model has another shape than the network.
void load_model(const std::vector<float>& model, kernels::Mlp& network);

// Computes the merged change. `shares` has a weight for each change, which only Merge::weighted uses.
void merge_changes(Merge merge, std::span<const float* const> changes, std::span<const float> shares,
                   std::span<float> merged);

// A network with examples to score models on.
class Evaluator {
 public:
  // Uses the examples that no agent has.
  explicit Evaluator(const FederationPlan& plan);
  Evaluator(const FederationPlan& plan, std::shared_ptr<const Examples> examples);
  Score score(const std::vector<float>& model);
  // Returns the model that was used last. At first, that's the initial one, which is the same for all agents.
  std::vector<float> model() { return model_of(network_); }
  std::size_t images() const { return examples_->labels.size(); }

 protected:
  const FederationPlan plan_;
  kernels::Mlp network_;
  const std::shared_ptr<const Examples> examples_;
};

// Trains on the examples of one agent, and scores models on them.
class LocalTrainer : public Evaluator {
 public:
  LocalTrainer(const FederationPlan& plan, std::size_t agent);
  // Takes `interval` steps from the model, and leaves the difference in change(). A hostile agent falsifies it.
  void train(const std::vector<float>& model);
  const std::vector<float>& change() const { return change_; }
  std::uint64_t steps() const { return steps_; }

 private:
  const bool is_hostile_;
  std::vector<float> change_;
  std::size_t next_ = 0;
  std::uint64_t steps_ = 0;
};

}  // namespace workloads::daa
