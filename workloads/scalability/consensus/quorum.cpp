// Simulates honest participants (participant.h) and two-faced (Byzantine) ones on a network that runs in virtual time.
#include "workloads/runtime/agreement/participant.h"
#include "workloads/scalability/consensus/network.h"
#include "workloads/scalability/consensus/protocols.h"

namespace workloads::swarm::consensus {
namespace {

struct QuorumSimulation final : Table {
  explicit QuorumSimulation(const ConsensusPlan& requested)
      : plan(requested), network(requested.loss, requested.seed) {}
  unsigned participants() const override { return plan.participants; }
  std::uint64_t timeout_us() const override { return 20'000; }
  // The proposer is pseudo-random, so that colluding participants can't hold consecutive rounds.
  unsigned proposer(int round) const override {
    const std::uint64_t hash = (plan.seed + 1) * 0x9e3779b97f4a7c15u + std::uint64_t(round) * 0xd1342543de82ef95u;
    return unsigned((hash >> 40) % plan.participants);
  }
  bool faulty(unsigned who) const { return who < plan.faulty; }
  void broadcast(Message message) override {
    for (unsigned to = 0; to < plan.participants; ++to) {
      message.to = std::uint16_t(to);
      if (to != message.from) network.send(message);
    }
  }
  void wake(Message message, std::uint64_t delay_us) override { network.wake(message, delay_us); }
  // Each participant proposes its own value, and a faulty one also proposes a second.
  std::uint32_t proposal_of(unsigned id) override { return id + 1; }
  bool is_a_proposal(std::uint32_t value) const override {
    return value >= 1 && value <= plan.participants + plan.faulty;
  }

  void decided(std::uint32_t value, int round) override {
    decision_log.note(value, is_a_proposal(value), unsigned(round) + 1, network.now_us());
  }

  const ConsensusPlan& plan;
  Network network;
  Minutes decision_log;
};

// A colluding participant. It proposes different values to the two halves of the group, and votes for an accomplice's
// values in the same way. If an honest participant proposes, this participant sends one half a vote for that proposal,
// and the other half a nil vote.
class TwoFaced {
 public:
  TwoFaced(QuorumSimulation& simulation, unsigned id) : simulation_(simulation), id_(id) {}
  void receive(const Message& message) {
    if (message.round < next_round_ || message.kind > precommit) return;
    next_round_ = message.round + 1;
    const unsigned proposer = simulation_.proposer(message.round);
    const bool is_accomplice = simulation_.faulty(proposer);
    const std::uint32_t even = is_accomplice ? proposer + 1 : message.value;
    const std::uint32_t odd = is_accomplice ? simulation_.plan.participants + proposer + 1 : nothing;
    if (proposer == id_) send_to_halves(proposal, message.round, even, odd);
    for (const Kind kind : {prevote, precommit}) send_to_halves(kind, message.round, even, odd);
  }

 private:
  void send_to_halves(Kind kind, int round, std::uint32_t even, std::uint32_t odd) {
    for (unsigned to = 0; to < simulation_.plan.participants; ++to) {
      if (to == id_) continue;
      simulation_.network.send({.from = std::uint16_t(id_),
                                .to = std::uint16_t(to),
                                .kind = kind,
                                .round = round,
                                .value = to % 2 == 0 ? even : odd});
    }
  }
  QuorumSimulation& simulation_;
  unsigned id_;
  int next_round_ = 0;
};

}  // namespace

Decision decide_by_quorum(const ConsensusPlan& plan) {
  QuorumSimulation simulation(plan);
  std::vector<Participant> honest;
  std::vector<TwoFaced> two_faced;
  for (unsigned id = 0; id < plan.participants; ++id) {
    honest.emplace_back(simulation, id);
    two_faced.emplace_back(simulation, id);
  }
  for (unsigned id = plan.faulty; id < plan.participants; ++id) honest[id].start(0);
  if (plan.fault == Fault::two_faced && simulation.faulty(simulation.proposer(0)))
    two_faced[simulation.proposer(0)].receive({});
  Message message;
  while (simulation.decision_log.decision.decided < plan.participants - plan.faulty &&
         simulation.network.next(message, minute_us)) {
    if (!simulation.faulty(message.to)) {
      honest[message.to].receive(message);
    } else if (plan.fault == Fault::two_faced) {
      two_faced[message.to].receive(message);
    }
  }
  simulation.decision_log.decision.letters = simulation.network.letters();
  return simulation.decision_log.decision;
}

}  // namespace workloads::swarm::consensus
