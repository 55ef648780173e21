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

std::string statement(std::uint64_t poll, std::size_t voter, bool is_for) {
  return agreement::Writer().text("vote").number(poll).number(std::uint64_t(voter)).number(std::uint8_t(is_for)).take();
}

}  // namespace

// Shares the current poll's voters with the agents, which run in the same process as the training images.
struct Ballot::Booth {
  std::shared_mutex mutex;  // guards the members below; an agent holds it while it votes
  std::uint64_t poll = 0;
  std::span<daa::Voter> voters;  // empty between polls
};

Agent Ballot::vote(Context& self, std::shared_ptr<Booth> booth, std::size_t number, daa::crypto::SecretKey secret) {
  while (Message question = co_await self.receive()) {
    const std::optional<VoteRequest> request = question.as<VoteRequest>();
    bool is_for = false;
    {
      const std::shared_lock lock(booth->mutex);
      if (!request || request->poll != booth->poll || number >= booth->voters.size()) continue;
      is_for = booth->voters[number].votes_for_it();
    }
    const std::string signed_text = statement(request->poll, number, is_for);
    self.reply(question, Vote{is_for, daa::crypto::sign(message_of(signed_text), secret)});
  }
}

Ballot::Ballot(System& system, std::size_t voters, Duration within, daa::Campaign::Clock clock)
    : system_(system), within_(within), clock_(clock), booth_(std::make_shared<Booth>()) {
  std::random_device random;
  for (std::size_t number = 0; number < voters; ++number) {
    daa::crypto::Bytes32 seed;
    for (std::uint8_t& byte : seed) byte = std::uint8_t(random());
    const daa::crypto::KeyPair keys = daa::crypto::keys_from(seed);
    keys_.push_back(keys.open);
    agents_.push_back(system.spawn({.restarts = 100}, vote, booth_, number, keys.secret));
  }
}

daa::Poll Ballot::poll() {
  return [this](std::span<daa::Voter> voters) { return hold(voters); };
}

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
  for (std::size_t number = 0; number < count; ++number) {
    auto answer = std::make_shared<std::promise<std::optional<Vote>>>();
    replies.push_back(answer->get_future());
    const auto ask = [to = agents_[number], within = within_, clock = clock_, poll, begin_ns,
                      answer](Context& self) -> Agent {
      const Message message = co_await self.ask(to, VoteRequest{poll}, within);
      const bool is_late = Duration(clock() - begin_ns) >= within;  // ask() itself may wait a little longer
      answer->set_value(is_late ? std::nullopt : message.as<Vote>());
    };
    system_.spawn(ask);
  }
  if (system_.core().caller_works()) system_.run();
  std::vector<std::string> statements(count);
  std::vector<daa::crypto::Signed> signed_votes;
  std::uint64_t ballots = 0;
  std::vector<std::size_t> signers;
  for (std::size_t number = 0; number < count; ++number) {
    const std::optional<Vote> vote = replies[number].get();
    if (!vote) continue;
    statements[number] = statement(poll, number, vote->is_for);
    signed_votes.push_back({message_of(statements[number]), vote->signature, keys_[number]});
    signers.push_back(number);
    ballots |= std::uint64_t(vote->is_for) << number;
  }
  const std::vector<std::size_t> forged = verifier_.invalid(signed_votes);
  for (const std::size_t wrong : forged) ballots &= ~(std::uint64_t(1) << signers[wrong]);
  votes_ += signed_votes.size() - forged.size();
  return ballots;
}

}  // namespace workloads::economy
