#include "workloads/runtime/agreement/participant.h"

namespace workloads::swarm::consensus {

// Lines 11 to 21. Line numbers refer to algorithm 1 of the paper cited in participant.h.
void Participant::start(int round) {
  round_ = round;
  step_ = Step::propose;
  if (table_.proposer(round) == id_) {
    const std::uint32_t value = valid_value_ != nothing ? valid_value_ : table_.proposal_of(id_);
    say(proposal, value, valid_round_);
  } else {
    wait(propose_timeout);
  }
  consider(round);
}

void Participant::receive(const Message& message) {
  if (decided_) return;
  const int round = message.round;
  switch (message.kind) {
    case proposal:
      if (message.from != table_.proposer(round) || at(round).value != nothing) break;
      at(round).value = message.value;
      at(round).valid_round = message.valid_round;
      if (message.valid_round >= 0 && message.valid_round < round)
        at(message.valid_round).prevotes.add(message.value, Voters{message.proof});
      break;
    case prevote:
      at(round).prevotes.add(message.value, message.from);
      break;
    case precommit:
      at(round).precommits.add(message.value, message.from);
      break;
    case certificate:
      at(round).precommits.add(message.value, Voters{message.proof});
      if (at(round).precommits.count(message.value) >= quorum_) return decide(message.value, round);
      break;
    case propose_timeout:  // lines 57 to 60
      if (round == round_ && step_ == Step::propose) vote(prevote, nothing);
      break;
    case prevote_timeout:  // lines 61 to 64
      if (round == round_ && step_ == Step::prevote) vote(precommit, nothing);
      break;
    case precommit_timeout:  // lines 65 to 67
      if (round == round_) return start(round_ + 1);
      break;
  }
  if (message.from != id_) at(round).heard.add(message.from);
  consider(round);
}

Round& Participant::at(int round) {
  while (rounds_.size() <= std::size_t(round)) rounds_.emplace_back();
  return rounds_[std::size_t(round)];
}

// Sends a proposal or vote for the current round to all participants.
void Participant::say(Kind kind, std::uint32_t value, int valid_round) {
  const Message message{.from = std::uint16_t(id_),
                        .to = std::uint16_t(id_),
                        .kind = kind,
                        .round = round_,
                        .valid_round = valid_round,
                        .value = value,
                        .proof = valid_round < 0 ? Voters{}.bits : at(valid_round).prevotes.of(value).bits};
  table_.broadcast(message);
  table_.wake(message, 0);  // also delivers the message to this participant
}

// Schedules a timeout for the current round.
void Participant::wait(Kind kind) {
  table_.wake({.from = std::uint16_t(id_), .to = std::uint16_t(id_), .kind = kind, .round = round_},
              table_.timeout_us() * std::uint64_t(round_ + 1));
}

void Participant::vote(Kind kind, std::uint32_t value) {
  step_ = kind == prevote ? Step::prevote : Step::precommit;
  say(kind, value);
}

void Participant::decide(std::uint32_t value, int round) {
  decided_ = true;
  table_.decided(value, round);
  table_.broadcast({.from = std::uint16_t(id_),
                    .kind = certificate,
                    .round = round,
                    .value = value,
                    .proof = at(round).precommits.of(value).bits});
}

// Applies every rule that a new message for `round` may have enabled.
void Participant::consider(int round) {
  const unsigned quorum = quorum_, min_including_one_honest = table_.participants() - quorum + 1;
  Round& message_round = at(round);
  // Lines 49 to 54.
  if (message_round.value != nothing && message_round.precommits.count(message_round.value) >= quorum)
    return decide(message_round.value, round);
  // Lines 55 and 56.
  if (round > round_ && message_round.heard.count() >= min_including_one_honest) return start(round);
  Round& current = at(round_);
  if (step_ == Step::propose && current.value != nothing) {
    // Lines 22 to 27, and 28 to 33 for a value that an earlier round had found valid.
    const bool is_new_value = current.valid_round < 0;
    if (is_new_value ||
        (current.valid_round < round_ && at(current.valid_round).prevotes.count(current.value) >= quorum)) {
      const bool is_allowed =
          locked_value_ == current.value || (is_new_value ? locked_round_ < 0 : locked_round_ <= current.valid_round);
      vote(prevote, is_allowed && table_.is_a_proposal(current.value) ? current.value : nothing);
    }
  }
  const unsigned prevotes_for_value = current.value != nothing ? current.prevotes.count(current.value) : 0;
  // Lines 36 to 43.
  if (prevotes_for_value >= quorum && step_ != Step::propose && !current.seen_valid) {
    current.seen_valid = true;
    valid_value_ = current.value;
    valid_round_ = round_;
    if (step_ == Step::prevote) {
      locked_value_ = current.value;
      locked_round_ = round_;
      vote(precommit, current.value);
    }
  }
  // Lines 44 to 46, then 34 and 35.
  if (step_ == Step::prevote && current.prevotes.count(nothing) >= quorum) vote(precommit, nothing);
  if (step_ == Step::prevote && !current.prevote_timer && current.prevotes.anyone.count() >= quorum) {
    current.prevote_timer = true;
    wait(prevote_timeout);
  }
  // Lines 47 and 48.
  if (!current.precommit_timer && current.precommits.anyone.count() >= quorum) {
    current.precommit_timer = true;
    wait(precommit_timeout);
  }
}

}  // namespace workloads::swarm::consensus
