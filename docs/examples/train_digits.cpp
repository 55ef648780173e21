// Four processes train a classifier for handwritten digits together, and one of them is killed during the training.
//   example_train_digits docs/examples/digits/digits.csv.gz
//
// Each process computes gradients on a quarter of the images. One of them is also the leader: it averages the
// gradients, updates the model, and saves it after each round. If the leader is killed, another process continues from
// the saved model.
#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <iostream>

#include "kernels/neural/mlp.h"
#include "workloads/runtime/remote/child_process.h"
#include "workloads/runtime/remote/local_server.h"
#include "workloads/runtime/remote/remote.h"

using namespace workloads::agents;
using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr std::size_t processes = 4, pixels = 64, held_out = 357;
constexpr std::uint32_t rounds = 400, killed_after = 100;
constexpr float rate = 0.5f;

struct Images {
  std::vector<float> pixels;
  std::vector<std::uint32_t> digits;
};

// Reads every `step`-th row from `begin` up to `end`. The first `held_out` rows are reserved for testing.
Images read(const std::string& file, std::size_t begin, std::size_t end, std::size_t step) {
  const gzFile rows = gzopen(file.c_str(), "r");
  Images images;
  std::array<char, 512> line;
  for (std::size_t row = 0; rows != nullptr && gzgets(rows, line.data(), line.size()) != nullptr; ++row) {
    if (row < begin || row >= end || (row - begin) % step != 0) continue;
    const char* next = line.data();
    for (std::size_t i = 0; i < pixels; ++i, next = std::strchr(next, ',') + 1)
      images.pixels.push_back(float(std::atoi(next)) / 16);
    images.digits.push_back(std::uint32_t(std::atoi(next)));
  }
  if (rows != nullptr) gzclose(rows);
  if (images.digits.empty()) throw std::runtime_error(file + " has no images; want docs/examples/digits/digits.csv.gz");
  return images;
}

// A model or a gradient, with the number of its round.
struct Numbers {
  std::uint32_t round = 0;
  std::vector<float> values = {};
};
// The leader sends this after each round.
struct Report {
  pid_t leader = 0;
  Numbers model = {};
};

class Network {
 public:
  explicit Network(std::size_t images) : net_({pixels, 32, 10}, images, kernels::Activation::relu, 1) {}

  std::vector<float> weights() {
    std::vector<float> all;
    for (std::size_t i = 0; i < net_.layers(); ++i) {
      append(all, net_.weights(i));
      append(all, net_.bias(i));
    }
    return all;
  }
  void set_weights(const std::vector<float>& all) {
    const float* next = all.data();
    for (std::size_t i = 0; i < net_.layers(); ++i) {
      for (std::vector<float>* part : {&net_.weights(i), &net_.bias(i)}) {
        std::copy_n(next, part->size(), part->begin());
        next += part->size();
      }
    }
  }
  std::vector<float> gradient(const Images& images) {
    net_.backward(images.pixels.data(), images.digits.data(), images.digits.size());
    std::vector<float> all;
    for (std::size_t i = 0; i < net_.layers(); ++i) {
      append(all, net_.weights_gradient(i));
      append(all, net_.bias_gradient(i));
    }
    return all;
  }
  double accuracy(const Images& images) {
    const float* probabilities = net_.forward(images.pixels.data(), images.digits.size());
    std::size_t correct = 0;
    for (const std::uint32_t digit : images.digits) {
      correct += std::max_element(probabilities, probabilities + 10) == probabilities + digit;
      probabilities += 10;
    }
    return double(correct) / double(images.digits.size());
  }

 private:
  static void append(std::vector<float>& to, const std::vector<float>& part) {
    to.insert(to.end(), part.begin(), part.end());
  }
  kernels::Mlp net_;
};

void report_failure(const AgentExit& ended) {
  if (ended.how != ExitReason::finished)
    std::cerr << "an agent of process " << getpid() << " has failed: " << ended.why << '\n';
}

std::string learner_of(std::size_t process) { return "learner-" + std::to_string(process); }

// Replies to each model with its gradient on this process's images.
Agent learn(Context& self, const Images* images) {
  Network network(images->digits.size());
  while (Message message = co_await self.receive()) {
    const std::optional<Numbers> model = message.as<Numbers>();
    if (!model) continue;
    network.set_weights(model->values);
    self.reply(message, Numbers{model->round, network.gradient(*images)});
  }
}

// Forwards one learner's gradient to the leader, or an empty message if the learner is gone or too slow.
Agent ask(Context& self, Address learner, Numbers model, Address leader) {
  Message answer = co_await self.ask(learner, model, 1s);
  self.send(leader, answer ? answer.take() : "");
}

Agent lead(Context& self, Remote remote) {
  for (;;) {
    Journal journal = co_await Journal::stand_by(self, remote, "model");
    Numbers model = journal.state<Numbers>().value_or(Numbers{0, Network(1).weights()});
    try {
      while (model.round < rounds) {
        for (std::size_t i = 0; i < processes; ++i)
          self.spawn(ask, remote.address_of(learner_of(i)), model, self.address());
        std::vector<Numbers> gradients;
        for (std::size_t i = 0; i < processes; ++i) {
          const Message message = co_await self.receive();
          if (const std::optional<Numbers> gradient = message.as<Numbers>()) gradients.push_back(*gradient);
        }
        if (gradients.empty()) continue;
        for (const Numbers& gradient : gradients) {
          for (std::size_t i = 0; i < model.values.size(); ++i)
            model.values[i] -= rate / float(gradients.size()) * gradient.values[i];
        }
        ++model.round;
        co_await journal.save(self, model);  // now the round survives a kill
        self.send(remote.address_of("teacher"), Report{getpid(), model});
      }
      co_return;
    } catch (const Superseded&) {  // another process took over, because this one seemed dead
    }
  }
}

int work(const std::string& server, const std::string& file, std::size_t process) {
  const Images images = read(file, held_out + process, std::size_t(-1), processes);
  System system({.on_end = report_failure});
  const Remote remote(system, {.server = server});
  remote.share(learner_of(process), system.spawn(learn, &images));
  system.spawn(lead, remote);
  system.run();
  return 0;
}

// Receives a report after each round, and kills the leader once.
Agent teach(Context& self, System* system, const Images* images, std::function<void(pid_t)> restart) {
  Network network(images->digits.size());
  std::uint32_t last = 0;
  Clock::time_point killed;
  for (pid_t victim = 0; last < rounds;) {
    const Message message = co_await self.receive();
    const std::optional<Report> report = message.as<Report>();
    if (!report) continue;
    const auto& [leader, model] = *report;
    if (victim != 0 && leader != victim) {
      const auto pause = std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - killed);
      std::cout << "process " << leader << " leads from round " << model.round << " on, after " << pause.count()
                << " ms\n";
      victim = 0;
    }
    last = model.round;
    network.set_weights(model.values);
    if (last % killed_after == 0)
      std::cout << "round " << last << ": " << int(100 * network.accuracy(*images))
                << " % of the held-out images are right\n";
    if (last == killed_after) {
      victim = leader;
      killed = Clock::now();
      restart(victim);
      std::cout << "process " << victim << ", the leader, is killed and started anew\n";
    }
  }
  system->stop();
}

int main(int argc, char** argv) {
  try {
    if (argc == 5 && argv[1] == std::string("--work")) return work(argv[2], argv[3], std::size_t(std::atoi(argv[4])));
    if (argc != 2) return std::cerr << "usage: example_train_digits docs/examples/digits/digits.csv.gz\n", 2;
    const Images images = read(argv[1], 0, held_out, 1);
    const LocalServer server;
    System system({.on_end = report_failure});
    const Remote remote(system, {.server = server.url()});
    std::array<pid_t, processes> children;
    const auto start = [&](std::size_t i) {
      children[i] = start_child("/proc/self/exe", {"--work", server.url(), argv[1], std::to_string(i)});
    };
    for (std::size_t i = 0; i < processes; ++i) start(i);
    const std::function<void(pid_t)> restart = [&](pid_t victim) {
      const auto child = std::find(children.begin(), children.end(), victim);
      kill_child(victim);
      start(std::size_t(child - children.begin()));
    };
    remote.share("teacher", system.spawn(teach, &system, &images, restart));
    system.run();
    for (const pid_t child : children) kill_child(child);
  } catch (const std::exception& e) {
    std::cerr << e.what() << '\n';
    return 1;
  }
}
