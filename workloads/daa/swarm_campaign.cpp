#include "workloads/daa/swarm_campaign.h"

#include <algorithm>
#include <cstring>
#include <map>
#include <mutex>
#include <stdexcept>

#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/latency.h"
#include "workloads/runtime/training/local_trainer.h"

namespace workloads::daa {
namespace campaign_protocol {

using agents::Address;
using agents::Agent;
using agents::Context;
using agents::Message;

// Messages. Floats travel as bytes, because a string is copied at once, and a vector element by element.
struct Join {
  std::size_t member = 0;
  Amount stake = 0;
};
struct Roster {
  std::vector<Address> members;
  std::vector<Amount> stakes;
};
struct BeginRound {
  std::size_t proposer = 0;
  Roster roster;
  Address bank = agents::nobody;
};
struct Change {
  std::size_t member = 0;
  std::string floats;
};
struct Proposal {
  Merge merge = Merge::mean;
  std::string floats;
};
struct CastVote {
  std::size_t member = 0;
  bool is_for = false;
};
struct Decision {
  bool stands = false;
};
struct Payment {  // The sender pays.
  Address to = agents::nobody;
  Amount amount = 0;
  Operation operation = Operation::transfer;
};
struct Receipt {
  Refusal refusal = Refusal::none;
};
struct Statement {
  std::vector<std::int64_t> earnings;
  bool is_supply_intact = false;
};

std::string as_bytes(const std::vector<float>& floats) {
  return {reinterpret_cast<const char*>(floats.data()), floats.size() * sizeof(float)};
}

std::vector<float> as_floats(const std::string& bytes) {
  std::vector<float> floats(bytes.size() / sizeof(float));
  std::memcpy(floats.data(), bytes.data(), floats.size() * sizeof(float));
  return floats;
}

Amount wage_of(const CampaignPlan& plan) { return plan.price * plan.federation.interval * plan.federation.batch; }

// Carries out payments, and answers any other question with a statement.
Agent run_bank(Context& self, const Roster& roster, Address sponsor, Amount purse) {
  Tokens tokens;
  Ledger& ledger = tokens.ledger();
  std::map<Address, AccountId> accounts = {{sponsor, ledger.open(purse).value()}};
  for (std::size_t i = 0; i < roster.members.size(); ++i)
    accounts[roster.members[i]] = ledger.open(roster.stakes[i]).value();
  while (Message message = co_await self.receive()) {
    if (const auto payment = message.as<Payment>()) {
      const Transfer transfer = {accounts.at(message.from()), accounts.at(payment->to), payment->amount};
      self.reply(message, Receipt{tokens.perform({transfer, payment->operation, Priority::normal})});
      continue;
    }
    Statement statement{{}, ledger.audit() == ledger.supply()};
    for (std::size_t i = 0; i < roster.members.size(); ++i)
      statement.earnings.push_back(std::int64_t(*ledger.balance(accounts[roster.members[i]]) - roster.stakes[i]));
    self.reply(message, statement);
  }
}

agents::Task<> pay(Context& self, Address bank, Payment payment) {
  const Message answer = co_await self.ask(bank, payment, agents::forever);
  if (answer.as<Receipt>().value().refusal != Refusal::none) throw std::runtime_error("the bank refused a payment");
}

Proposal propose(Merge merge, const std::vector<float>& model, const std::map<std::size_t, std::vector<float>>& changes,
                 const Roster& roster) {
  std::vector<const float*> in_order;  // The order of arrival would change the rounding.
  std::vector<float> shares, merged(model.size());
  for (const auto& [member, change] : changes) {
    in_order.push_back(change.data());
    shares.push_back(float(roster.stakes[member]));
  }
  merge_changes(merge, in_order, shares, merged);
  for (std::size_t i = 0; i < merged.size(); ++i) merged[i] += model[i];
  return {merge, as_bytes(merged)};
}

bool has_two_thirds(const std::map<std::size_t, bool>& votes, const Roster& roster) {
  Amount in_favour = 0, all = 0;
  for (const auto& [member, is_for] : votes) {
    all += roster.stakes[member];
    if (is_for) in_favour += roster.stakes[member];
  }
  return 3 * in_favour > 2 * all;
}

// Changes and votes may arrive early, but a member only acts on them once its own is among them.
Agent run_member(Context& self, const CampaignPlan& plan, std::size_t number, Address sponsor) {
  const std::size_t count = plan.federation.agents;
  LocalTrainer trainer(plan.federation, number);
  std::vector<float> model = trainer.model(), proposed;
  double loss = trainer.score(model).loss, proposed_loss = loss;
  Merge merge = plan.federation.merge;
  std::size_t rejected_in_a_row = 0;
  BeginRound round;
  std::map<std::size_t, std::vector<float>> changes;
  std::map<std::size_t, bool> votes;
  self.send(sponsor, Join{number, trainer.images()});
  while (const Message message = co_await self.receive()) {
    if (auto begin = message.as<BeginRound>()) {
      round = std::move(*begin);
      trainer.train(model);
      const Change change{number, as_bytes(trainer.change())};
      self.send(round.roster.members[round.proposer], change);
    } else if (const auto change = message.as<Change>()) {
      changes[change->member] = as_floats(change->floats);
      if (changes.size() < count) continue;
      const Proposal proposal = propose(merge, model, std::exchange(changes, {}), round.roster);
      self.send(sponsor, proposal);
      for (const Address member : round.roster.members) self.send(member, proposal);
    } else if (const auto proposal = message.as<Proposal>()) {
      proposed = as_floats(proposal->floats);
      proposed_loss = trainer.score(proposed).loss;
      const CastVote vote{number, (proposed_loss < loss) != (number < plan.federation.hostile)};
      for (const Address member : round.roster.members) self.send(member, vote);
    } else if (const auto vote = message.as<CastVote>()) {
      votes[vote->member] = vote->is_for;
      if (votes.size() < count) continue;
      const bool stands = has_two_thirds(std::exchange(votes, {}), round.roster);
      rejected_in_a_row = stands ? 0 : rejected_in_a_row + 1;
      if (plan.autonomous && rejected_in_a_row == 2) merge = Merge::median;
      if (stands) {
        model.swap(proposed);
        loss = proposed_loss;
        const Payment reward{round.roster.members[round.proposer], proposer_reward};
        if (number != round.proposer) co_await pay(self, round.bank, reward);
      }
      self.send(sponsor, Decision{stands});
    }
  }
}

// Begins each round, and pays the wages. It has no vote, and only learns what the members have decided.
Agent run_sponsor(Context& self, const CampaignPlan& plan, SwarmOutcome* outcome) {
  const std::size_t count = plan.federation.agents;
  Evaluator unseen(plan.federation);
  outcome->score = unseen.score(unseen.model());
  Roster roster{std::vector<Address>(count), std::vector<Amount>(count)};
  for (std::size_t i = 0; i < count; ++i) {
    const Message message = co_await self.receive();
    const Join join = message.as<Join>().value();
    roster.members[join.member] = message.from();
    roster.stakes[join.member] = join.stake;
  }
  const Address bank = self.spawn(run_bank, roster, self.address(), plan.purse);
  const std::uint64_t start_ns = now_ns();
  while (outcome->score.loss > plan.loss_wanted && outcome->rounds < plan.rounds_max) {
    const BeginRound round{outcome->rounds++ % count, roster, bank};
    for (const Address member : roster.members) self.send(member, round);
    Score score;
    std::size_t in_favour = 0;
    for (std::size_t i = 0; i < count + 1; ++i) {
      const Message message = co_await self.receive();
      if (const auto proposal = message.as<Proposal>()) {
        score = unseen.score(as_floats(proposal->floats));  // while the members vote
        outcome->merge = proposal->merge;
      } else {
        in_favour += message.as<Decision>().value().stands;
      }
    }
    if (in_favour == 0) continue;
    if (in_favour < count) throw std::runtime_error("the members disagree about the result of a vote");
    outcome->score = score;
    outcome->proposers.push_back(round.proposer);
    for (const Address member : roster.members) {
      const Payment wage{member, wage_of(plan), Operation::task};
      co_await pay(self, bank, wage);
    }
  }
  const std::size_t images = outcome->rounds * count * plan.federation.interval * plan.federation.batch;
  outcome->images_per_s = double(images) * 1e9 / double(now_ns() - start_ns);
  const Message answer = co_await self.ask(bank, "statement", agents::forever);
  Statement statement = answer.as<Statement>().value();
  outcome->earnings = std::move(statement.earnings);
  outcome->is_supply_intact = statement.is_supply_intact;
}

}  // namespace campaign_protocol

SwarmOutcome run_swarm_campaign(const CampaignPlan& plan, int workers) {
  if (const char* const why = Federation::problem(plan.federation)) throw std::invalid_argument(why);
  if (plan.federation.outer_momentum != 0) throw std::invalid_argument("a swarm has no outer momentum; set it to 0");
  SwarmOutcome outcome;
  std::mutex mutex;
  const auto note_failure = [&](const agents::AgentExit& exit) {
    const std::lock_guard lock(mutex);
    if (exit.how != agents::ExitReason::finished && outcome.failure.empty()) outcome.failure = exit.why;
  };
  {
    agents::System system({.workers = workers, .on_end = note_failure});
    const agents::Address sponsor = system.spawn(campaign_protocol::run_sponsor, plan, &outcome);
    for (std::size_t i = 0; i < plan.federation.agents; ++i)
      system.spawn(campaign_protocol::run_member, plan, i, sponsor);
    system.run();
  }
  return outcome;
}

std::string campaign_problem(const CampaignPlan& plan, const SwarmOutcome& outcome) {
  if (!outcome.failure.empty()) return "an agent failed: " + outcome.failure;
  if (!(outcome.score.loss <= plan.loss_wanted))
    return "the campaign is unfinished, at a loss of " + std::to_string(outcome.score.loss);
  if (!outcome.is_supply_intact) return "tokens were made or lost";
  const std::size_t count = plan.federation.agents, steps = outcome.proposers.size();
  const Amount cost = proposer_reward + FeeTable().fee(Operation::transfer, Priority::normal, proposer_reward);
  for (std::size_t member = 0; member < count; ++member) {
    const auto proposed = std::size_t(std::ranges::count(outcome.proposers, member));
    const Amount income = steps * campaign_protocol::wage_of(plan) + proposed * (count - 1) * proposer_reward;
    if (outcome.earnings.at(member) != std::int64_t(income - (steps - proposed) * cost))
      return "member " + std::to_string(member) + " has the wrong pay for " + std::to_string(steps) + " steps";
  }
  const bool needs_median = plan.autonomous && plan.federation.hostile > 0;
  return needs_median && outcome.merge != Merge::median ? "the hostile members' steps weren't rejected" : "";
}

}  // namespace workloads::daa
