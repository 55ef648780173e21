#include "workloads/runtime/training/federation.h"

#include <gtest/gtest.h>

#include <cmath>

#include "kernels/neural/mlp.h"
#include "workloads/runtime/training/images.h"

namespace workloads::daa {
namespace {

FederationPlan small() { return {.widths = {64, 32, 5}, .agents = 5, .interval = 4, .batch = 16, .images = 64}; }

Score after(const FederationPlan& plan, int rounds, int workers = 1) {
  Federation federation(plan, workers);
  for (int i = 0; i < rounds; ++i) federation.round();
  return federation.score();
}

// Without threads, coordinator and kernels of aggregation: what a round must come to.
std::vector<double> serial_round(const FederationPlan& plan) {
  std::vector<double> sum;
  double total_weight = 0;
  for (std::size_t agent = 0; agent < plan.agents; ++agent) {
    kernels::Mlp net(plan.widths, plan.batch, kernels::Activation::relu, plan.seed);
    const Images images(plan.images * (1 + agent % 3), plan.widths.front(), plan.widths.back(), plan.seed, agent + 1);
    for (std::size_t step = 0; step < plan.interval; ++step) {
      const std::size_t at = step * plan.batch % images.labels.size();
      net.train(images.x.data() + at * plan.widths.front(), images.labels.data() + at, plan.batch, {.rate = plan.rate});
    }
    const double weight = plan.merge == Merge::weighted ? double(images.labels.size()) : 1;
    total_weight += weight;
    std::size_t at = 0;
    for (std::size_t layer = 0; layer < net.layers(); ++layer) {
      for (const std::vector<float>* tensor : {&net.weights(layer), &net.bias(layer)}) {
        sum.resize(std::max(sum.size(), at + tensor->size()));
        for (const float value : *tensor) sum[at++] += weight * double(value);
      }
    }
  }
  for (double& value : sum) value /= total_weight;
  return sum;
}

// Points in a square, by the quarter that they're in. The agents have different quarters.
Examples points(std::size_t count, std::uint32_t first, std::uint32_t classes) {
  Examples examples;
  for (std::uint32_t i = 0; i < count; ++i) {
    const std::uint32_t quarter = first + i % classes;
    const float along = 0.1f + 0.8f * float(i * 37 % 101) / 101, up = 0.1f + 0.8f * float(i * 53 % 103) / 103;
    examples.x.push_back((quarter % 2 == 0 ? 1.0f : -1.0f) * along);
    examples.x.push_back((quarter < 2 ? 1.0f : -1.0f) * up);
    examples.labels.push_back(quarter);
  }
  return examples;
}

TEST(Federation, LearnsFromYourData) {
  const auto data = std::make_shared<TrainingData>();
  data->of_agents = {points(64, 0, 2), points(96, 2, 2), points(64, 0, 4)};
  data->judged = points(101, 0, 4);
  FederationPlan plan = {.widths = {2, 16, 4}, .agents = 3, .interval = 4, .batch = 32, .data = data};
  ASSERT_EQ(Federation::problem(plan), nullptr);
  EXPECT_LT(after(plan, 0).accuracy, 0.6);
  EXPECT_GT(after(plan, 200).accuracy, 0.95);
  Federation federation(plan, 1);
  EXPECT_EQ(federation.images_of(1), 96u);

  plan.agents = 2;
  EXPECT_STREQ(Federation::problem(plan), "each agent has examples of its own");
  plan.agents = 3;
  plan.widths.back() = 3;
  EXPECT_STREQ(Federation::problem(plan), "a class is a number below the width of the last layer");
  plan.widths = {3, 4};
  EXPECT_STREQ(Federation::problem(plan), "each example has as many inputs as the first layer, and one class");
  plan.batch = 65;
  EXPECT_STREQ(Federation::problem(plan), "an agent has at least one batch of examples, and some are judged");
}

TEST(Federation, LearnsFromExamplesThatFillNoBatch) {
  const auto data = std::make_shared<TrainingData>();
  data->judged = points(16, 3, 1);
  data->of_agents = {points(32, 0, 2)};
  Examples& own = data->of_agents.front();
  own.x.insert(own.x.end(), data->judged.x.begin(), data->judged.x.end());
  own.labels.insert(own.labels.end(), data->judged.labels.begin(), data->judged.labels.end());
  const FederationPlan plan = {.widths = {2, 16, 4}, .agents = 1, .interval = 4, .batch = 32, .data = data};
  EXPECT_GT(after(plan, 200).accuracy, 0.95);
}

TEST(Federation, ARoundIsTheMeanOfWhatEachAgentLearns) {
  for (const Merge merge : {Merge::mean, Merge::weighted}) {
    FederationPlan plan = small();
    plan.merge = merge;
    Federation federation(plan, 1);
    federation.round();
    const std::vector<double> want = serial_round(plan);
    ASSERT_EQ(federation.model().size(), want.size());
    for (std::size_t i = 0; i < want.size(); ++i) ASSERT_NEAR(double(federation.model()[i]), want[i], 1e-6) << i;
  }
}

TEST(Federation, LearnsWhatNoAgentHasSeenAndWorkersChangeNothing) {
  FederationPlan plan = small();
  const Score before = after(plan, 0), alone = after(plan, 30), together = after(plan, 30, 3);
  EXPECT_GT(before.loss, 1.2);
  EXPECT_LT(alone.loss, before.loss / 2);
  EXPECT_GT(alone.accuracy, 0.85);
  EXPECT_EQ(alone.loss, together.loss);
  EXPECT_EQ(alone.accuracy, together.accuracy);
}

TEST(Federation, EveryIntervalAndMergeConverges) {
  for (const std::size_t interval : {1u, 10u, 50u, 100u}) {
    FederationPlan plan = small();
    plan.interval = interval;
    EXPECT_LT(after(plan, int(200 / interval)).loss, 0.7) << interval;
  }
  for (const Merge merge : {Merge::mean, Merge::weighted, Merge::median, Merge::trimmed}) {
    FederationPlan plan = small();
    plan.merge = merge;
    EXPECT_LT(after(plan, 40).loss, 0.7) << int(merge);
  }
}

TEST(Federation, MomentumOfTheMergedChangesIsFaster) {
  FederationPlan plan = small();
  const double without = after(plan, 10).loss;
  plan.outer_momentum = 0.7f;
  EXPECT_LT(after(plan, 10).loss, without);
}

TEST(Federation, HostileAgentsRuinAMeanAndNotAMedian) {
  for (const Hostility hostility : {Hostility::nan, Hostility::huge, Hostility::reversed}) {
    FederationPlan plan = small();
    plan.hostile = 1;
    plan.hostility = hostility;
    EXPECT_FALSE(after(plan, 40).loss < 1) << int(hostility);
    for (const Merge merge : {Merge::median, Merge::trimmed}) {
      plan.merge = merge;
      EXPECT_LT(after(plan, 40).loss, 0.8) << int(hostility);
    }
  }
}

// Returns examples for two agents with one input, whose sign is the class.
std::shared_ptr<TrainingData> signs_of_size(float size) {
  Examples examples;
  for (std::uint32_t i = 0; i < 64; ++i) {
    examples.x.push_back(i % 2 ? size : -size);
    examples.labels.push_back(i % 2);
  }
  return std::make_shared<TrainingData>(TrainingData{{examples, examples}, examples});
}

TEST(Federation, RefusesInputsThatAreNotFinite) {
  for (const float bad : {NAN, INFINITY, -INFINITY}) {
    for (const bool is_judged : {false, true}) {
      const auto data = signs_of_size(1);
      const FederationPlan plan{.widths = {1, 8, 2}, .agents = 2, .data = data};
      EXPECT_EQ(Federation::problem(plan), nullptr);
      (is_judged ? data->judged : data->of_agents[1]).x[5] = bad;
      EXPECT_STREQ(Federation::problem(plan), "an input is NaN or infinite; replace it, or leave its example out");
    }
  }
}

TEST(Federation, ADivergedModelHasAnInfiniteLossAndNoAccuracy) {
  Federation federation({.widths = {1, 8, 2}, .agents = 2, .hostile = 1, .data = signs_of_size(1)}, 1);
  federation.round();
  EXPECT_EQ(federation.score().loss, INFINITY);
  EXPECT_EQ(federation.score().accuracy, 0);
  EXPECT_EQ(federation.loss_of(1), INFINITY);
}

TEST(Federation, HugeInputsNeverGiveALossOfNaN) {
  for (const float size : {1e3f, 1e10f, 1e30f}) {
    const auto data = signs_of_size(size);
    data->of_agents[0].labels[0] = 1;  // With a wrong label, the gradient never vanishes.
    Federation federation({.widths = {1, 8, 2}, .agents = 2, .data = data}, 1);
    for (int round = 0; round < 10; ++round) {
      federation.round();
      EXPECT_FALSE(std::isnan(federation.score().loss)) << size;
    }
  }
}

TEST(Federation, GoesBackToAModelThatItHad) {
  Federation federation(small(), 1);
  federation.round();
  const std::vector<float> kept = federation.model();
  const double loss = federation.score().loss, of_one = federation.loss_of(1);
  federation.round();
  EXPECT_NE(federation.score().loss, loss);
  federation.restore(kept);
  EXPECT_EQ(federation.score().loss, loss);
  EXPECT_EQ(federation.loss_of(1), of_one);
  EXPECT_EQ(federation.images_of(1), 128u);
  EXPECT_EQ(federation.steps(), 2u * 5 * 4);
  EXPECT_EQ(federation.merges(), 2u);
  EXPECT_EQ(federation.round_bytes(), 2 * 5 * sizeof(float) * kept.size());
}

TEST(Federation, NamesWhatIsWrongWithAPlan) {
  const auto refused = [](void (*spoil)(FederationPlan&)) {
    FederationPlan plan = small();
    spoil(plan);
    return Federation::problem(plan) != nullptr;
  };
  EXPECT_FALSE(refused([](FederationPlan&) {}));
  EXPECT_TRUE(refused([](FederationPlan& p) { p.widths = {64}; }));
  EXPECT_TRUE(refused([](FederationPlan& p) { p.widths[1] = 0; }));
  EXPECT_TRUE(refused([](FederationPlan& p) { p.agents = 0; }));
  EXPECT_TRUE(refused([](FederationPlan& p) { p.agents = 65; }));
  EXPECT_TRUE(refused([](FederationPlan& p) { p.interval = 0; }));
  EXPECT_TRUE(refused([](FederationPlan& p) { p.images = p.batch - 1; }));
  EXPECT_TRUE(refused([](FederationPlan& p) { p.batch = 0; }));
  EXPECT_TRUE(refused([](FederationPlan& p) { p.rate = std::nanf(""); }));
  EXPECT_TRUE(refused([](FederationPlan& p) { p.outer_momentum = 1; }));
  EXPECT_TRUE(refused([](FederationPlan& p) { p.hostile = p.agents + 1; }));
  EXPECT_DEATH(Federation({.agents = 0}, 1), "from 1 to 64 agents");
  EXPECT_DEATH(Federation(small(), 1).restore({}), "another shape");
}

}  // namespace
}  // namespace workloads::daa
