#include "workloads/runtime/training/ballot.h"

#include <future>
#include <mutex>
#include <random>
#include <shared_mutex>
#include <stdexcept>

#include "workloads/runtime/agents/core.h"
#include "workloads/runtime/agreement/bytes.h"

namespace workloads::economy {
namespace {

using namespace agents;
using daa::crypto::message_of;

// The request that voters receive, and their reply.
struct VoteRequest {
  std::uint64_t poll = 0;
};
struct Vote {
  bool is_for = false;
  daa::crypto::Signature signature = {};
};

std::string signed_vote_text(std::uint64_t poll, std::size_t voter, bool is_for) {
  return agreement::Writer().text("vote").number(poll).number(std::uint64_t(voter)).number(std::uint8_t(is_for)).take();
}

}  // namespace

// Shares the current poll's voters with the agents, which run in the same process as the training images.
struct Ballot::Booth {
  std::shared_mutex mutex;  // guards the members below; an agent holds it while it votes
  std::uint64_t poll = 0;
  std::span<daa::Voter> voters;  // empty between polls
};

Agent Ballot::vote(Context& self, std::shared_ptr<Booth> booth, std::size_t voter_index,
                   daa::crypto::SecretKey secret) {
  while (Message question = co_await self.receive()) {
    const std::optional<VoteRequest> request = question.as<VoteRequest>();
    bool is_for = false;
    {
      const std::shared_lock lock(booth->mutex);
      if (!request || request->poll != booth->poll || voter_index >= booth->voters.size()) continue;
      is_for = booth->voters[voter_index].votes_for_it();
    }
    const std::string signed_text = signed_vote_text(request->poll, voter_index, is_for);
    self.reply(question, Vote{is_for, daa::crypto::sign(message_of(signed_text), secret)});
  }
}

Ballot::Ballot(System& system, std::size_t voters, Duration timeout, daa::Campaign::Clock clock)
    : system_(system), within_(timeout), clock_(clock), booth_(std::make_shared<Booth>()) {
  std::random_device random;
  for (std::size_t voter_index = 0; voter_index < voters; ++voter_index) {
    daa::crypto::Bytes32 seed;
    for (std::uint8_t& byte : seed) byte = std::uint8_t(random());
    const daa::crypto::KeyPair keys = daa::crypto::keys_from(seed);
    keys_.push_back(keys.open);
    agents_.push_back(system.spawn({.restarts = 100}, vote, booth_, voter_index, keys.secret));
  }
}

daa::Poll Ballot::poll() {
  return [this](std::span<daa::Voter> voters) { return hold(voters); };
}

// Runs one poll, and returns a bit mask of the voters that cast a valid vote in favour.
std::uint64_t Ballot::hold(std::span<daa::Voter> voters) {
  struct OpenPoll {
    OpenPoll(Booth& shared_booth, std::span<daa::Voter> poll_voters) : booth(shared_booth) {
      const std::lock_guard lock(booth.mutex);
      ++booth.poll;
      booth.voters = poll_voters;
    }
    // Waits for late agents that are still voting, because the campaign changes the model next.
    ~OpenPoll() {
      const std::lock_guard lock(booth.mutex);
      booth.voters = {};
    }
    Booth& booth;
  };
  const OpenPoll open(*booth_, voters);
  const std::uint64_t poll = booth_->poll, begin_ns = clock_();
  const std::size_t count = std::min(voters.size(), agents_.size());
  if (count > 64) throw std::invalid_argument("a poll can have at most 64 voters, not " + std::to_string(count));
  std::vector<std::future<std::optional<Vote>>> replies;
  for (std::size_t voter_index = 0; voter_index < count; ++voter_index) {
    auto answer = std::make_shared<std::promise<std::optional<Vote>>>();
    replies.push_back(answer->get_future());
    const auto ask = [to = agents_[voter_index], within = within_, clock = clock_, poll, begin_ns,
                      answer](Context& self) -> Agent {
      const Message message = co_await self.ask(to, VoteRequest{poll}, within);
      const bool is_late = Duration(clock() - begin_ns) >= within;  // ask() itself may wait a little longer
      answer->set_value(is_late ? std::nullopt : message.as<Vote>());
    };
    system_.spawn(ask);
  }
  if (system_.core().caller_works()) system_.run();
  std::vector<std::string> signed_texts(count);
  std::vector<daa::crypto::Signed> signed_votes;
  std::uint64_t yes_votes = 0;
  std::vector<std::size_t> signers;
  for (std::size_t voter_index = 0; voter_index < count; ++voter_index) {
    const std::optional<Vote> vote = replies[voter_index].get();
    if (!vote) continue;
    signed_texts[voter_index] = signed_vote_text(poll, voter_index, vote->is_for);
    signed_votes.push_back({message_of(signed_texts[voter_index]), vote->signature, keys_[voter_index]});
    signers.push_back(voter_index);
    yes_votes |= std::uint64_t(vote->is_for) << voter_index;
  }
  const std::vector<std::size_t> forged = verifier_.invalid(signed_votes);
  for (const std::size_t invalid_index : forged) yes_votes &= ~(std::uint64_t(1) << signers[invalid_index]);
  votes_ += signed_votes.size() - forged.size();
  return yes_votes;
}

}  // namespace workloads::economy
