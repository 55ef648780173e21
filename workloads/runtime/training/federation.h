// Agents that train one network together, each on data of its own that it shows to nobody. In a round every agent takes
// the model as it is, trains it for `interval` steps and hands in what it changed; the changes are merged and the model
// moves. `interval` 1 is synchronous descent, more of it local descent (Stich 2019), Merge::weighted federated
// averaging (McMahan et al. 2017), `outer_momentum` with it DiLoCo (Douillard et al. 2023) with momentum by Polyak.
//
//   auto data = std::make_shared<TrainingData>();
//   data->of_agents = {{inputs, classes}, {other_inputs, other_classes}};
//   data->judged = {unseen_inputs, unseen_classes};
//   Federation federation({.widths = {64, 32, 10}, .agents = 2, .data = data}, 2);
//   for (int round = 0; round < 1000 && federation.score().loss > 0.1; ++round) federation.round();
//
//   kernels::Mlp network({64, 32, 10}, 1, kernels::Activation::relu, 1);
//   Federation::load(federation.model(), network);                     // network.forward() tells what something is
//
// Without data, the agents learn to tell generated images apart, as benchmarks do.
//
// What comes of a round does not depend on the number of workers, to the last bit.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

namespace kernels {
class Mlp;
}

namespace workloads::daa {

// median and trimmed (a fifth at either end) bear agents that hand in anything at all, NaN too, while these are fewer
// than half and at most a fifth.
enum class Merge { mean, weighted, median, trimmed };
// What hostile agents hand in instead of what they learnt.
enum class Hostility { nan, huge, reversed };

// Inputs, one after the other, and the class of each. Every input has to be finite.
struct Examples {
  std::vector<float> x;
  std::vector<std::uint32_t> labels;
};
struct TrainingData {
  std::vector<Examples> of_agents;  // at least a batch for each
  Examples judged;                  // that no agent has: score() says how well the model does on them
};

// Who learns what from how much, and how changes are merged.
struct FederationPlan {
  std::vector<std::size_t> widths = {784, 128, 10};
  std::size_t agents = 10;    // 1 to 64
  std::size_t interval = 10;  // local steps between two merges, at least 1
  std::size_t batch = 32;     // images of a step
  std::size_t images = 256;   // that are generated for an agent: once, twice or three times as many, in turn
  float rate = 0.2f;          // of local steps: plain descent
  float outer_momentum = 0;   // of the merged changes, below 1
  Merge merge = Merge::mean;
  std::size_t hostile = 0;  // agents, at most all
  Hostility hostility = Hostility::nan;
  std::uint64_t seed = 1;
  std::shared_ptr<const TrainingData> data = {};  // instead of generated images
};

// Of the model on examples that no agent has.
struct Score {
  // The mean cross-entropy, in nats. It's infinite if the model has diverged: scale the inputs, or lower the rate.
  double loss = 0;
  double accuracy = 0;  // share of images whose likeliest class is theirs
};

class Federation {
 public:
  // On `workers` >= 1 threads, the caller of round() included. Ends the program on what problem() would name.
  Federation(const FederationPlan& plan, int workers);
  ~Federation();

  // Returns what is wrong with a plan, or nullptr.
  static const char* problem(const FederationPlan& plan);

  void round();
  // From now on changes are merged so.
  void merge_by(Merge merge);
  // Costs about as much as four local steps.
  Score score();
  // Returns the mean loss that an agent's own images have under the model.
  double loss_of(std::size_t agent);
  // All weights and biases, layer by layer. restore() takes what model() gave.
  const std::vector<float>& model() const;
  void restore(const std::vector<float>& model);
  // Puts what model() gave into a network of the same widths, whose activation has to be relu.
  static void load(const std::vector<float>& model, kernels::Mlp& network);
  // How many steps all agents have taken, and how often their changes were merged.
  std::uint64_t steps() const;
  std::uint64_t merges() const;
  // What one round would send between processes, by the sizes: the model to every agent and the changes back. Here
  // nothing is sent, the agents share memory.
  std::size_t round_bytes() const;
  std::size_t images_of(std::size_t agent) const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace workloads::daa
