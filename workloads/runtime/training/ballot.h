// Lets agents cast the votes of a campaign (campaign.h). Each agent checks independently whether a step is an
// improvement, and signs its vote. Votes are verified in a batch. A bad signature, a late vote or an ended agent counts
// as a no.
//
//   Ballot ballot(system, 10);
//   daa::Campaign campaign({.federation = {.agents = 10}, .poll = ballot.poll()}, 1, now_ns);
#pragma once

#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/latency.h"
#include "workloads/runtime/signatures/batch_verifier.h"
#include "workloads/runtime/training/campaign.h"

namespace workloads::economy {

class Ballot {
 public:
  // Spawns one agent for each voter. `within` is a vote's time limit, measured by `clock`, which any thread may call. A
  // late vote doesn't count, but the poll lasts until the agent has finished, because the agent still uses the model.
  Ballot(agents::System& system, std::size_t voters, agents::Duration within = std::chrono::seconds{10},
         daa::Campaign::Clock clock = now_ns);
  // The returned function must not outlive the ballot.
  daa::Poll poll();
  std::uint64_t votes() const { return votes_; }  // valid votes so far, for and against

 private:
  struct Booth;
  static agents::Agent vote(agents::Context& self, std::shared_ptr<Booth> booth, std::size_t number,
                            daa::crypto::SecretKey secret);
  std::uint64_t hold(std::span<daa::Voter> voters);

  agents::System& system_;
  const agents::Duration within_;
  const daa::Campaign::Clock clock_;
  const std::shared_ptr<Booth> booth_;
  std::vector<agents::Address> agents_;
  std::vector<daa::crypto::PublicKey> keys_;
  daa::crypto::BatchVerifier verifier_;
  std::uint64_t votes_ = 0;
};

}  // namespace workloads::economy
