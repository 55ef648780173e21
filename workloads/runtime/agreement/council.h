// One member of a group that agrees on an ordered log of values, as long as fewer than a third of the members are
// faulty. It runs the protocol of participant.h once for each decision (or "height"), with byte strings as values. It
// does no I/O and never blocks, so the same code runs over a real network (group.h) and a simulated one.
//
// A decision covers all values that members have submitted so far. Every message is signed by its sender. A member that
// was offline catches up through certificates: a value with the signatures of a quorum. Decisions and votes must
// survive a restart, so they're returned as records. The caller must store the records before it sends the messages
// that depend on them.
//
// A value travels to each member once. Proposals and certificates then name it, and a member that lacks it asks.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <unordered_set>
#include <vector>

#include "workloads/runtime/agreement/participant.h"
#include "workloads/runtime/agreement/pending_values.h"
#include "workloads/runtime/signatures/libsodium.h"

namespace workloads::agreement {

// The members of a group. All members must list the keys in the same order.
struct Membership {
  std::string name;                          // messages from other groups are ignored
  std::vector<daa::crypto::PublicKey> keys;  // 1 to 128; four members tolerate one fault, and seven tolerate two
  unsigned own = 0;                          // this member's index in `keys`
  daa::crypto::SecretKey secret = {};
  std::uint64_t timeout_us = 50'000;  // after this time, the next member replaces a silent proposer
};

class Council final : swarm::consensus::Table {
 public:
  // A message for another member. `to` is an index in Membership::keys.
  struct Outgoing {
    unsigned to;
    std::string letter;  // the message's bytes
  };
  using Entry = agreement::Entry;

  explicit Council(Membership membership);
  Council(const Council&) = delete;

  // Replays a record from this member's previous process. Pass all records in order, before any other call.
  void restore(std::string_view record);
  // Asks the other members for decisions that this one has missed.
  void greet();
  // Submits a value, and returns the id under which it will appear in the log, exactly once.
  std::string want(std::string value, std::uint64_t now_us);
  // Handles a message, which may come from an untrusted source.
  void receive(std::string_view message, std::uint64_t now_us);
  // Fires expired timers. Call it when the time reaches due_us(), but first handle the messages that are waiting.
  void ring(std::uint64_t now_us);
  std::uint64_t due_us() const;

  // Store the records first, then send the outgoing messages ("letters").
  std::vector<std::string> take_records() { return std::exchange(records_, {}); }
  std::vector<Outgoing> take_letters() { return std::exchange(messages_, {}); }
  // size() is the number of decided values, and entry() returns one of them. All honest members have the same log,
  // although some may lag behind.
  std::uint64_t size() const { return size_; }
  Entry entry(std::uint64_t index) const;
  // Returns the number of decisions so far. Each one is a record that starts with record_of_decision.
  std::uint64_t decisions() const { return height_; }
  static constexpr char record_of_decision = 'd';
  // From now on, keeps only recent decisions in memory, and calls `record` with a decision's number to load older ones.
  void find_older_by(std::function<std::string(std::uint64_t)> record) { older_ = std::move(record); }

 private:
  using Message = swarm::consensus::Message;
  using Id = std::array<char, 16>;
  using Digest = daa::crypto::Bytes32;
  struct Value {
    Digest digest;
    std::string text = {};  // empty while only votes for it have arrived
    bool is_valid = false;
  };
  // The fields of a parsed message. A vote's signature can be passed on to others as proof.
  struct Parts {
    std::uint8_t from = 0;
    std::uint16_t kind = 0;
    std::uint64_t height = 0;
    std::int32_t round = 0, valid_round = -1;
    Digest digest{};
    std::string_view text = {};
    std::vector<std::pair<std::uint8_t, daa::crypto::Signature>> proof = {};
    daa::crypto::Signature signature{};
  };

  unsigned participants() const override { return unsigned(members_.keys.size()); }
  unsigned proposer(int round) const override { return unsigned((height_ + unsigned(round)) % members_.keys.size()); }
  std::uint32_t proposal_of(unsigned id) override;
  bool is_a_proposal(std::uint32_t value) const override { return values_[value - 1].is_valid; }
  std::uint64_t timeout_us() const override { return members_.timeout_us; }
  void broadcast(Message message) override;
  void wake(Message message, std::uint64_t delay_us) override;
  void decided(std::uint32_t value, int round) override;

  std::string statement(const Parts& parts) const;
  std::string pack(Parts parts) const;
  static std::string serialise(const Parts& parts);
  static bool unpack(std::string_view message, Parts& parts);
  bool proves(const Parts& parts, std::uint16_t kind, int round, swarm::consensus::Voters& voters);
  std::uint32_t number_of(const Digest& digest);
  bool is_valid(std::string_view text) const;
  const Value* known_value(const Digest& digest) const;
  bool is_signed(const Parts& parts) const;
  bool is_worth_verifying(const Parts& parts) const;
  void receive_certificate(Parts parts);
  void receive_signed(Parts parts);
  void receive_proposal(Parts parts);
  void count_vote(const Parts& vote);
  bool are_unverified_votes_due() const;
  void verify_votes();
  void ask_for_decision(unsigned member);
  std::string pending_message(const std::string& text) const;
  enum class Values { whole, named };
  std::vector<std::string> resends(Values values) const;
  static std::string abridged(const std::string& message);
  void postpone_resend();
  bool has_new_value(std::string_view text) const;
  void begin();
  void go_on();
  void finish(std::string_view text, std::string certificate);
  std::string lock_on(const Message& vote) const;
  void keep_up(unsigned member, int round);
  void send_all(const std::string& message);

  std::string certificate_of(std::uint64_t height) const;

  struct Decision {
    std::string certificate;
    std::vector<Entry> entries;
  };
  struct HashOfId {  // ids are random
    std::size_t operator()(const Id& id) const {
      return std::hash<std::string_view>()({id.data(), sizeof(std::size_t)});
    }
  };

  const Membership members_;
  std::uint64_t now_us_ = 0, height_ = 0;
  std::optional<swarm::consensus::Participant> participant_;  // for the current height, once it has started
  std::vector<Value> values_;                                 // for the current height; value numbers start at 1
  std::map<std::tuple<std::uint16_t, int, std::uint32_t, unsigned>, daa::crypto::Signature> votes_;
  std::uint32_t decided_ = 0;
  std::string certificate_;  // for decided_
  std::multimap<std::uint64_t, Message> timers_;
  std::deque<Message> own_messages_;  // The participant hears what it says, too.
  std::deque<std::string> said_;      // sent at this height; resent if there's no progress
  std::uint64_t say_again_us_ = 0, asked_us_ = 0;
  int resends_ = 0, requests_ = 0;  // at this height; each doubles the pause before the next
  // Votes have no effect until they may make a quorum, so they wait for that, and are then verified in one batch.
  std::vector<Parts> unverified_;
  // Restored from the previous process: this member's last vote and lock at this height.
  int voted_round_ = -1, locked_round_ = -1;
  std::uint32_t locked_ = 0;
  swarm::consensus::Voters locked_by_;
  std::vector<int> rounds_;  // the highest round that each member has reached at this height
  PendingValues pending_;
  std::unordered_set<Id, HashOfId> ids_;  // ids that are already in the log
  std::deque<Decision> last_;             // the most recent decisions
  std::vector<std::uint64_t> begins_;     // for each height, the log index of its first value
  std::uint64_t size_ = 0;
  std::function<std::string(std::uint64_t)> older_;
  std::vector<std::string> records_;
  std::vector<Outgoing> messages_;
};

}  // namespace workloads::agreement
