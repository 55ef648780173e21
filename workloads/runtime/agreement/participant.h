// One participant in the quorum protocol, independent of the transport: rounds of proposal, prevote and precommit. It
// follows algorithm 1 of Buchman, Kwon and Milosevic, "The latest gossip on BFT consensus" (2018), and the code cites
// its line numbers. Messages are assumed to be signed, so nobody can impersonate another participant, and a certificate
// (the precommits of a quorum) can be passed on. Both the simulation (scalability/consensus/quorum.cpp) and groups of
// real processes (council.h) run this code.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

#include "kernels/data/aggregate.h"

namespace workloads::swarm::consensus {

// A message between participants, in any of the protocols.
struct Message {
  std::uint64_t due_us = 0;
  std::uint32_t number = 0;  // sequence number: messages that are due at the same time arrive in sending order
  std::uint16_t from = 0, to = 0;
  std::uint16_t kind = 0;
  std::int32_t round = 0, valid_round = -1;
  std::uint32_t value = 0;
  std::array<std::uint64_t, 2> proof{};  // one bit for each participant whose vote is attached
};

// The types of messages, and of the timeouts that a participant schedules for itself.
enum Kind : std::uint16_t {
  proposal,
  prevote,
  precommit,
  certificate,
  propose_timeout,
  prevote_timeout,
  precommit_timeout
};
constexpr std::uint32_t nothing = 0;  // the nil vote; real values are numbers that a Table assigns

// A quorum is more than two thirds. If fewer than a third are faulty, any two quorums share an honest participant.
constexpr unsigned quorum_of(unsigned participants) { return 2 * participants / 3 + 1; }

// A set of up to 128 participants.
struct Voters {
  std::array<std::uint64_t, 2> bits{};
  // Adds one participant, or all members of another set.
  void add(unsigned voter) { bits[voter / 64] |= std::uint64_t(1) << voter % 64; }
  void add(const Voters& others) {
    for (std::size_t i = 0; i < bits.size(); ++i) bits[i] |= others.bits[i];
  }
  unsigned count() const { return unsigned(kernels::vote_count(bits.data(), 128)); }
};

// Votes of one kind in one round. Honest participants vote once, so there are few distinct values.
struct Tally {
  Voters anyone;
  std::vector<std::pair<std::uint32_t, Voters>> by_value;
  // Counts the vote of one participant, or of a set.
  template <class VoterOrSet>
  void add(std::uint32_t value, const VoterOrSet& voter) {
    anyone.add(voter);
    for (auto& [known, voters] : by_value) {
      if (known == value) return voters.add(voter);
    }
    by_value.push_back({value, {}});
    by_value.back().second.add(voter);
  }
  Voters of(std::uint32_t value) const {
    for (const auto& [known, voters] : by_value) {
      if (known == value) return voters;
    }
    return {};
  }
  unsigned count(std::uint32_t value) const { return of(value).count(); }
};

// The proposal and votes that a participant has received in one round.
struct Round {
  Tally prevotes, precommits;
  Voters heard;
  std::uint32_t value = nothing;  // the first proposal that arrived
  int valid_round = -1;
  bool prevote_timer = false, precommit_timer = false, seen_valid = false;
};

// A participant's environment: membership, values, transport and timers.
class Table {
 public:
  // These return the number of participants, and the proposer of a round.
  virtual unsigned participants() const = 0;
  virtual unsigned proposer(int round) const = 0;
  // Returns the value that this participant proposes if no earlier round binds it.
  virtual std::uint32_t proposal_of(unsigned id) = 0;
  virtual bool is_a_proposal(std::uint32_t value) const = 0;
  // Returns the first round's timeout. The second round waits twice as long, the third three times, and so on.
  virtual std::uint64_t timeout_us() const = 0;
  // Sends to all others.
  virtual void broadcast(Message message) = 0;
  // Delivers a message back to its sender after a delay.
  virtual void wake(Message message, std::uint64_t delay_us) = 0;
  virtual void decided(std::uint32_t value, int round) = 0;

 protected:
  ~Table() = default;
};

class Participant {
 public:
  Participant(Table& table, unsigned id) : table_(table), id_(id), quorum_(quorum_of(table.participants())) {}

  // Starts a round: round 0 or, after a restart, the round after the last one in which this participant may have voted.
  void start(int round);
  // After a restart, restores the last precommitted value and the prevotes for it.
  void lock(std::uint32_t value, int round, const Voters& prevotes) {
    locked_value_ = valid_value_ = value;
    locked_round_ = valid_round_ = round;
    at(round).prevotes.add(value, prevotes);
  }
  void receive(const Message& message);
  bool decided() const { return decided_; }
  int round() const { return round_; }
  // Returns the prevotes or precommits of the current round, which has to have started.
  const Tally& tally(Kind kind) const {
    const Round& current = rounds_[std::size_t(round_)];
    return kind == prevote ? current.prevotes : current.precommits;
  }

 private:
  enum class Step { propose, prevote, precommit };
  Round& at(int round);
  void say(Kind kind, std::uint32_t value, int valid_round = -1);
  void wait(Kind kind);
  void vote(Kind kind, std::uint32_t value);
  void decide(std::uint32_t value, int round);
  void consider(int round);

  Table& table_;
  unsigned id_, quorum_;
  int round_ = 0, locked_round_ = -1, valid_round_ = -1;
  Step step_ = Step::propose;
  std::uint32_t locked_value_ = nothing, valid_value_ = nothing;
  bool decided_ = false;
  std::deque<Round> rounds_;  // references stay valid when rounds are added
};

}  // namespace workloads::swarm::consensus
