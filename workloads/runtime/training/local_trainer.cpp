#include "workloads/runtime/training/local_trainer.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "kernels/data/aggregate.h"
#include "kernels/isa/check.h"
#include "kernels/neural/gradient_mean.h"
#include "kernels/neural/optimizer.h"
#include "workloads/runtime/training/images.h"

namespace workloads::daa {
namespace {

using kernels::Mlp;

constexpr std::size_t judged_images = 512;

template <class Visit>
std::size_t each_tensor(Mlp& net, Visit visit) {
  std::size_t at = 0;
  for (std::size_t layer = 0; layer < net.layers(); ++layer) {
    for (std::vector<float>* tensor : {&net.weights(layer), &net.bias(layer)}) {
      visit(*tensor, at);
      at += tensor->size();
    }
  }
  return at;
}

// Returns the plan's examples for the agent, or else generated images.
std::shared_ptr<const Examples> examples_of(const FederationPlan& plan, std::size_t agent) {
  if (plan.data) return {plan.data, &plan.data->of_agents[agent]};
  return std::make_shared<Images>(plan.images * (1 + agent % 3), plan.widths.front(), plan.widths.back(), plan.seed,
                                  agent + 1);
}
std::shared_ptr<const Examples> judged_examples(const FederationPlan& plan) {
  if (plan.data) return {plan.data, &plan.data->judged};
  return std::make_shared<Images>(judged_images, plan.widths.front(), plan.widths.back(), plan.seed, 0);
}

}  // namespace

std::vector<float> model_of(Mlp& network) {
  std::vector<float> model(each_tensor(network, [](std::vector<float>&, std::size_t) {}));
  each_tensor(network, [&](std::vector<float>& tensor, std::size_t at) {
    std::copy_n(tensor.data(), tensor.size(), model.data() + at);
  });
  return model;
}

void load_model(const std::vector<float>& model, Mlp& network) {
  const std::size_t wanted = each_tensor(network, [](std::vector<float>&, std::size_t) {});
  KERNEL_CHECK(model.size() == wanted, "Federation::load: a model of another shape");
  each_tensor(network, [&](std::vector<float>& tensor, std::size_t at) {
    std::copy_n(model.data() + at, tensor.size(), tensor.data());
  });
}

void merge_changes(Merge merge, std::span<const float* const> changes, std::span<const float> shares,
                   std::span<float> merged) {
  const std::size_t count = changes.size(), n = merged.size();
  switch (merge) {
    case Merge::mean:
      return kernels::gradient_mean(changes.data(), count, merged.data(), n);
    case Merge::weighted:
      return kernels::weighted_mean(changes.data(), shares.data(), count, merged.data(), n);
    case Merge::median:
      return kernels::column_median(changes.data(), count, merged.data(), n);
    case Merge::trimmed:
      return kernels::trimmed_mean(changes.data(), count, count / 5, merged.data(), n);
  }
}

Evaluator::Evaluator(const FederationPlan& plan) : Evaluator(plan, judged_examples(plan)) {}

Evaluator::Evaluator(const FederationPlan& plan, std::shared_ptr<const Examples> examples)
    : plan_(plan),
      network_(plan.widths, plan.batch, kernels::Activation::relu, plan.seed),
      examples_(std::move(examples)) {}

Score Evaluator::score(const std::vector<float>& model) {
  load_model(model, network_);
  const std::size_t pixels = plan_.widths.front(), classes = plan_.widths.back(), batch = plan_.batch;
  Score score;
  const std::size_t count = examples_->labels.size();
  for (std::size_t first = 0; first < count; first += batch) {
    const std::size_t rows = std::min(batch, count - first);
    const float* p = network_.forward(examples_->x.data() + first * pixels, rows);
    for (std::size_t row = 0; row < rows; ++row, p += classes) {
      const std::uint32_t label = examples_->labels[first + row];
      score.loss -= std::log(std::max(double(p[label]), 1e-30));
      score.accuracy += !std::isnan(p[label]) && std::size_t(std::max_element(p, p + classes) - p) == label;
    }
  }
  // Every comparison with NaN is false, so a loop that waits for a small loss would take it for one.
  score.loss = std::isnan(score.loss) ? std::numeric_limits<double>::infinity() : score.loss / double(count);
  score.accuracy /= double(count);
  return score;
}

LocalTrainer::LocalTrainer(const FederationPlan& plan, std::size_t agent)
    : Evaluator(plan, examples_of(plan, agent)), is_hostile_(agent < plan.hostile), change_(model().size()) {}

void LocalTrainer::train(const std::vector<float>& model) {
  load_model(model, network_);
  for (std::size_t step = 0; step < plan_.interval; ++step, ++steps_, next_ += plan_.batch) {
    if (next_ >= images()) next_ = 0;
    // If the last examples don't fill a batch, it repeats some of those before them.
    const std::size_t first = std::min(next_, images() - plan_.batch);
    network_.train(examples_->x.data() + first * plan_.widths.front(), examples_->labels.data() + first, plan_.batch,
                   {.rate = plan_.rate});
  }
  each_tensor(network_, [&](std::vector<float>& tensor, std::size_t at) {
    kernels::delta(tensor.data(), model.data() + at, change_.data() + at, tensor.size());
  });
  if (!is_hostile_) return;
  const float factor = plan_.hostility == Hostility::nan    ? std::numeric_limits<float>::quiet_NaN()
                       : plan_.hostility == Hostility::huge ? 1e6f
                                                            : -10.0f;
  for (float& value : change_) value *= factor;
}

}  // namespace workloads::daa
