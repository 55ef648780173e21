// Tests Council on a simulated network that runs in virtual time, and delays, reorders and drops messages.
#include "workloads/runtime/agreement/council.h"

#include <gmock/gmock.h>

#include <random>

#include "workloads/runtime/agreement/bytes.h"
#include "workloads/runtime/agreement/testing.h"

namespace workloads::agreement {
namespace {

class SimulatedNetwork {
 public:
  struct Node {
    unsigned member;
    unsigned recipients;  // one bit for each member; a two-faced member has two nodes
    std::unique_ptr<Council> council;
    std::vector<std::string> records = {};
  };

  SimulatedNetwork(unsigned members, double loss, std::uint64_t seed)
      : memberships_(members_of(members)), loss_(loss), random_(seed) {}
  void add(unsigned member, unsigned recipients = ~0u) {
    nodes.push_back({member, recipients, std::make_unique<Council>(memberships_[member])});
  }
  void want(std::size_t node, const std::string& value) {
    nodes[node].council->want(value, now_us);
    send_from(nodes[node]);
  }
  void kill(std::size_t node) { nodes[node].council.reset(); }
  void start(std::size_t node) {
    Node& restarted = nodes[node];
    restarted.council = std::make_unique<Council>(memberships_[restarted.member]);
    for (const std::string& record : restarted.records) restarted.council->restore(record);
    restarted.council->greet();
    send_from(restarted);
  }
  // Runs until `done` returns true. Returns false if that takes more than ten virtual minutes.
  template <class Done>
  bool run(Done done) {
    for (const std::uint64_t end_us = now_us + 600'000'000; !done();) {
      std::uint64_t next_us = in_flight_.empty() ? ~std::uint64_t(0) : in_flight_.begin()->first;
      for (const Node& node : nodes) {
        if (node.council) next_us = std::min(next_us, node.council->due_us());
      }
      if (next_us > end_us) return false;
      now_us = std::max(now_us, next_us);
      while (!in_flight_.empty() && in_flight_.begin()->first <= now_us) {
        const Council::Outgoing message = std::move(in_flight_.begin()->second);
        in_flight_.erase(in_flight_.begin());
        for (Node& node : nodes) {
          if (node.member != message.to || !node.council) continue;
          node.council->receive(message.letter, now_us);
          send_from(node);
        }
      }
      for (Node& node : nodes) {
        if (!node.council || node.council->due_us() > now_us) continue;
        node.council->ring(now_us);
        send_from(node);
      }
    }
    return true;
  }
  std::vector<std::string> log_of(std::size_t node) const {
    std::vector<std::string> values;
    const Council& council = *nodes[node].council;
    for (std::uint64_t i = 0; i < council.size(); ++i) values.push_back(council.entry(i).value);
    return values;
  }

  std::vector<Node> nodes;
  std::uint64_t now_us = 0;
  std::size_t sent_bytes = 0;
  std::function<void(Council::Outgoing&)> tamper = [](Council::Outgoing&) {};
  unsigned cut_off = 0;  // bit mask of the members that can neither send nor receive

 private:
  void send_from(Node& from) {
    for (std::string& record : from.council->take_records()) from.records.push_back(std::move(record));
    for (Council::Outgoing& message : from.council->take_letters()) {
      sent_bytes += message.letter.size();
      tamper(message);
      const bool is_reachable =
          (from.recipients >> message.to & 1) != 0 && ((cut_off >> message.to | cut_off >> from.member) & 1) == 0;
      if (is_reachable && double(random_()) >= loss_ * 4294967296.0)
        in_flight_.emplace(now_us + 200 + random_() % 2000, std::move(message));
    }
  }
  std::vector<Membership> memberships_;
  double loss_;
  std::mt19937 random_;
  std::multimap<std::uint64_t, Council::Outgoing> in_flight_;
};

// Submits ten values from each honest member, and expects each to appear exactly once in the common log.
void expect_agreement(SimulatedNetwork& network, const std::vector<std::size_t>& honest, const std::string& label) {
  std::vector<std::string> submitted;
  for (int i = 0; i < 10; ++i) {
    for (const std::size_t node : honest) {
      submitted.push_back(label + " " + std::to_string(node) + ":" + std::to_string(i));
      network.want(node, submitted.back());
    }
  }
  const auto has_all = [&] {
    return std::all_of(honest.begin(), honest.end(), [&](std::size_t node) {
      const std::vector<std::string> log = network.log_of(node);
      return std::all_of(submitted.begin(), submitted.end(),
                         [&](const std::string& value) { return std::count(log.begin(), log.end(), value) > 0; });
    });
  };
  ASSERT_TRUE(network.run(has_all)) << label;
  const std::vector<std::string> first = network.log_of(honest[0]);
  for (const std::string& value : submitted) EXPECT_EQ(std::count(first.begin(), first.end(), value), 1) << label;
  for (const std::size_t node : honest) {
    const std::vector<std::string> log = network.log_of(node);
    const std::size_t common = std::min(log.size(), first.size());
    EXPECT_TRUE(std::equal(log.begin(), log.begin() + std::ptrdiff_t(common), first.begin())) << label;
  }
}

TEST(Council, AgreesOnValuesAndTheirOrder) {
  for (const unsigned members : {1u, 2u, 4u, 7u}) {
    for (const double loss : {0.0, 0.1}) {
      for (std::uint64_t seed = 1; seed <= 3; ++seed) {
        SimulatedNetwork network(members, loss, seed);
        std::vector<std::size_t> all;
        for (unsigned i = 0; i < members; ++i) {
          network.add(i);
          all.push_back(i);
        }
        expect_agreement(network, all, std::to_string(members) + " members, seed " + std::to_string(seed));
      }
    }
  }
}

// Returns whether each member's log has gained `count` values.
bool agrees_on_large_values(SimulatedNetwork& network, std::size_t count, std::size_t bytes) {
  for (std::size_t i = 0; i < count; ++i) network.want(i % network.nodes.size(), std::string(bytes, char(i)));
  const auto has_all = [&](const SimulatedNetwork::Node& node) { return node.council->size() == count; };
  return network.run([&] { return std::ranges::all_of(network.nodes, has_all); });
}

TEST(Council, SendsAValueToEachMemberAboutOnce) {
  constexpr std::size_t members = 10, bytes = 100'000;
  SimulatedNetwork network(members, 0, 1);
  for (unsigned i = 0; i < members; ++i) network.add(i);
  ASSERT_TRUE(agrees_on_large_values(network, members, bytes));
  EXPECT_LT(network.sent_bytes, 2 * members * (members - 1) * bytes);
}

TEST(Council, FetchesLargeValuesThatWereLost) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    SimulatedNetwork network(4, 0.2, seed);
    for (unsigned i = 0; i < 4; ++i) network.add(i);
    ASSERT_TRUE(agrees_on_large_values(network, 40, 60'000)) << seed;
    for (std::size_t node = 1; node < 4; ++node) EXPECT_TRUE(network.log_of(node) == network.log_of(0)) << seed;
  }
}

TEST(Council, SendsLittleWhileThereIsNoQuorum) {
  constexpr std::size_t values = 20, bytes = 100'000;
  SimulatedNetwork network(4, 0, 1);
  network.add(1, 0);
  for (std::size_t i = 0; i < values; ++i) network.want(0, std::string(bytes, 'x'));
  network.run([&] { return network.now_us > 10'000'000; });
  EXPECT_LT(network.sent_bytes, 20'000'000u) << "three members get half a megabyte, about ten times";
}

// Votes are verified in batches, so one forged signature must neither count nor spoil the others.
TEST(Council, CountsNoForgedVotes) {
  for (const unsigned forgers : {2u, 3u}) {
    SimulatedNetwork network(7, 0, 1);
    for (unsigned i = 0; i < 7; ++i) network.add(i);
    network.tamper = [&](Council::Outgoing& message) {
      const unsigned sender = std::uint8_t(message.letter[0]);
      if (sender < 7 - forgers) return;
      message.letter[message.letter.size() - 20] ^= 1;
      if (message.letter[1] == swarm::consensus::certificate) message.letter.clear();  // Its proof would count.
    };
    network.want(0, "value");
    network.run([&] { return network.now_us > 2'000'000; });
    EXPECT_EQ(network.log_of(0).size(), forgers == 2 ? 1u : 0u) << "a quorum is five";
  }
}

// The faulty member is two nodes that share a key and submit different values. Each talks to half of the others.
TEST(Council, AgreesDespiteAnEquivocatingMember) {
  for (unsigned faulty = 0; faulty < 4; ++faulty) {
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      SimulatedNetwork network(4, 0.05, seed);
      std::vector<std::size_t> honest;
      for (unsigned i = 0; i < 4; ++i) {
        if (i == faulty) continue;
        honest.push_back(network.nodes.size());
        network.add(i);
      }
      network.add(faulty, 0b0101);
      network.add(faulty, 0b1010);
      network.want(3, "one");
      network.want(4, "other");
      expect_agreement(network, honest, "member " + std::to_string(faulty) + ", seed " + std::to_string(seed));
    }
  }
}

TEST(Council, ContinuesWithoutAMemberAndLetsItCatchUp) {
  SimulatedNetwork network(4, 0, 1);
  for (unsigned i = 0; i < 4; ++i) network.add(i);
  expect_agreement(network, {0, 1, 2, 3}, "all");
  network.cut_off = 1u << 2;
  const std::uint64_t cut_us = network.now_us;
  expect_agreement(network, {0, 1, 3}, "without one");
  EXPECT_LT(network.now_us - cut_us, 500'000u);
  EXPECT_LT(network.log_of(2).size(), network.log_of(0).size());
  network.cut_off = 0;
  expect_agreement(network, {0, 1, 2, 3}, "all again");
}

TEST(Council, DecidesNothingWithoutAQuorumAndLosesNothing) {
  SimulatedNetwork network(4, 0, 1);
  for (unsigned i = 0; i < 4; ++i) network.add(i);
  network.cut_off = 0b1100;
  network.want(0, "value");
  const std::uint64_t end_us = network.now_us + 5'000'000;
  network.run([&] { return network.now_us > end_us; });
  EXPECT_TRUE(network.log_of(0).empty());
  network.cut_off = 0;
  EXPECT_TRUE(network.run([&] { return network.log_of(3) == std::vector<std::string>{"value"}; }));
}

// Members are killed at random times, singly and all at once, and restart from their records.
TEST(Council, KeepsDecisionsWhenAllMembersAreKilled) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    SimulatedNetwork network(4, 0.05, seed);
    std::mt19937 random{std::uint32_t(seed)};
    for (unsigned i = 0; i < 4; ++i) network.add(i);
    std::vector<std::string> decided;
    for (int turn = 0; turn < 20; ++turn) {
      network.want(random() % 4, std::to_string(turn));
      const std::uint64_t end_us = network.now_us + random() % 8000;
      network.run([&] { return network.now_us >= end_us; });
      for (std::size_t node = 0; node < 4; ++node) {
        const std::vector<std::string> log = network.log_of(node);
        const std::size_t common = std::min(log.size(), decided.size());
        ASSERT_TRUE(std::equal(log.begin(), log.begin() + std::ptrdiff_t(common), decided.begin())) << seed;
        if (log.size() > decided.size()) decided = log;
      }
      const unsigned killed = turn % 5 == 4 ? 0b1111 : 1u << random() % 4;
      for (std::size_t node = 0; node < 4; ++node) {
        if ((killed >> node & 1) != 0) network.kill(node);
      }
      for (std::size_t node = 0; node < 4; ++node) {
        if ((killed >> node & 1) != 0) network.start(node);
      }
    }
    expect_agreement(network, {0, 1, 2, 3}, "seed " + std::to_string(seed));
    const std::vector<std::string> log = network.log_of(0);
    EXPECT_TRUE(std::equal(decided.begin(), decided.end(), log.begin())) << seed;
  }
}

TEST(Council, IgnoresMalformedRecords) {
  const auto vote_of = [](std::int32_t round) {
    return Writer().number('v').number(std::uint64_t(0)).number(round).take();
  };
  const std::string vote = vote_of(0);
  for (const std::string& record :
       {vote_of(INT32_MAX), vote_of(INT32_MIN), vote_of(-2), vote_of(1 << 30), vote.substr(0, 5), vote + "more",
        std::string("l"), std::string("d"), std::string()}) {
    Council council(members_of(1)[0]);
    council.restore(record);
    council.want("value", 0);
    EXPECT_EQ(council.size(), 1u) << testing::PrintToString(record);
  }
}

TEST(Council, IgnoresMalformedMessages) {
  SimulatedNetwork network(4, 0, 1);
  for (unsigned i = 0; i < 4; ++i) network.add(i);
  std::mt19937 random(3);
  std::vector<Council::Outgoing> real;
  Council writer(members_of(4)[1]);
  writer.want("value", 0);
  for (const Council::Outgoing& message : writer.take_letters()) {
    for (int i = 0; i < 2000; ++i) {
      std::string bytes = message.letter.substr(0, random() % (message.letter.size() + 1));
      if (!bytes.empty() && i % 2 == 0) bytes[random() % bytes.size()] ^= char(1 + random() % 255);
      if (bytes != message.letter) network.nodes[0].council->receive(bytes, 0);
    }
  }
  EXPECT_TRUE(network.nodes[0].council->take_letters().empty()) << "nothing of it was signed by a member";
  expect_agreement(network, {0, 1, 2, 3}, "after that");
}

}  // namespace
}  // namespace workloads::agreement
