#include "workloads/runtime/agreement/council.h"

#include <algorithm>
#include <random>

#include "kernels/crypto/sha256.h"
#include "workloads/runtime/agreement/bytes.h"

namespace workloads::agreement {
namespace {

using namespace swarm::consensus;
using daa::crypto::message_of, daa::crypto::Signature;

// Message kinds in addition to those of participant.h. The first starts a height, and carries the sender's pending
// values. The second requests the certificate of a height.
constexpr std::uint16_t pending_values_message = 32, certificate_request = 33;

constexpr std::uint64_t resend_interval_us = 200'000, request_interval_us = 20'000;
constexpr std::size_t id_bytes = 16, resend_queue_max = 8;
// Recent decisions stay in memory, because members that lag a little ask for them.
constexpr std::size_t decisions_kept = 64;
// These limit the memory that a hostile member can make the others use.
constexpr std::size_t values_max = 4096, pending_values_max = 16384;
constexpr int rounds_ahead_max = 64;
// Each round waits longer than the previous one, so even with a 1 ms timeout, this many rounds take three weeks. A
// journal with a higher round wasn't written by a member, and restoring it would allocate state for every round.
constexpr int rounds_max = 1 << 16;
// Limits the total size of one decision's values, because a NATS message holds at most a megabyte by default.
constexpr std::size_t decision_bytes_max = 512 * 1024;

daa::crypto::Bytes32 digest_of(std::string_view text) {
  daa::crypto::Bytes32 digest;
  const std::uint8_t* const message = message_of(text).data();
  kernels::sha256(&message, text.size(), 1, digest.data());
  return digest;
}

// Parses the values and ids of a proposal. Returns nullopt if the input is malformed.
std::optional<std::vector<Council::Entry>> parse_entries(std::string_view text) {
  Reader reader(text);
  std::vector<Council::Entry> entries;
  for (std::uint32_t remaining = reader.number<std::uint32_t>(); remaining > 0 && !reader.is_short(); --remaining) {
    const std::string_view id = reader.text(), value = reader.text();
    if (id.size() != id_bytes || value.size() > value_bytes_max) return std::nullopt;
    entries.push_back({std::string(id), std::string(value)});
  }
  if (!reader.ended_well()) return std::nullopt;
  return entries;
}

std::array<char, id_bytes> id_of(const Council::Entry& entry) {
  std::array<char, id_bytes> id{};
  entry.id.copy(id.data(), id.size());
  return id;
}

std::string serialise_entries(const std::deque<Council::Entry>& entries) {
  std::size_t count = 0, bytes = 0;
  for (; count < entries.size(); ++count) {
    bytes += entries[count].value.size() + id_bytes + 8;
    if (bytes > decision_bytes_max && count > 0) break;
  }
  Writer writer;
  writer.number(std::uint32_t(count));
  for (std::size_t i = 0; i < count; ++i) writer.text(entries[i].id).text(entries[i].value);
  return writer.take();
}

}  // namespace

Council::Council(Membership membership) : members_(std::move(membership)) {}

// Returns the bytes that a message's signature covers.
std::string Council::statement(const Parts& parts) const {
  return Writer()
      .text("agreement")
      .text(members_.name)
      .number(parts.kind)
      .number(parts.height)
      .number(parts.round)
      .number(parts.valid_round)
      .bytes(parts.digest)
      .take();
}

std::string Council::pack(Parts parts) const {
  parts.from = std::uint8_t(members_.own);
  const std::string signed_text = statement(parts);
  Writer writer;
  writer.number(parts.from).number(parts.kind).number(parts.height).number(parts.round).number(parts.valid_round);
  writer.bytes(parts.digest).text(parts.text).number(std::uint8_t(parts.proof.size()));
  for (const auto& [member, signature] : parts.proof) writer.number(member).bytes(signature);
  return writer.bytes(daa::crypto::sign(message_of(signed_text), members_.secret)).take();
}

bool Council::unpack(std::string_view message, Parts& parts) {
  Reader reader(message);
  parts.from = reader.number<std::uint8_t>();
  parts.kind = reader.number<std::uint16_t>();
  parts.height = reader.number<std::uint64_t>();
  parts.round = reader.number<std::int32_t>();
  parts.valid_round = reader.number<std::int32_t>();
  parts.digest = reader.bytes<32>();
  parts.text = reader.text();
  for (std::uint8_t remaining = reader.number<std::uint8_t>(); remaining > 0 && !reader.is_short(); --remaining) {
    const std::uint8_t member = reader.number<std::uint8_t>();
    parts.proof.emplace_back(member, reader.bytes<64>());
  }
  parts.signature = reader.bytes<64>();
  return reader.ended_well() && parts.round >= 0 && (parts.text.empty() || digest_of(parts.text) == parts.digest);
}

// Verifies the votes attached to a message, and adds their signers to `voters`. Returns whether they form a quorum.
bool Council::proves(const Parts& parts, std::uint16_t kind, int round, Voters& voters) {
  const std::string vote =
      statement({.kind = kind, .height = parts.height, .round = round, .valid_round = -1, .digest = parts.digest});
  for (const auto& [member, signature] : parts.proof) {
    if (member >= members_.keys.size() || !daa::crypto::verify(message_of(vote), signature, members_.keys[member]))
      return false;
    voters.add(member);
  }
  return voters.count() >= quorum_of(participants());
}

// Returns the number that identifies a value at this height, and assigns one if the digest is new.
std::uint32_t Council::number_of(const Digest& digest) {
  for (std::size_t i = 0; i < values_.size(); ++i) {
    if (values_[i].digest == digest) return std::uint32_t(i + 1);
  }
  values_.push_back({digest});
  return std::uint32_t(values_.size());
}

bool Council::is_valid(std::string_view text) const {
  const auto entries = parse_entries(text);
  if (!entries) return false;
  std::set<std::string_view> seen;
  return std::all_of(entries->begin(), entries->end(),
                     [&](const Entry& entry) { return !ids_.contains(id_of(entry)) && seen.insert(entry.id).second; });
}

// Adds another member's pending values to ours, except for those that are already pending or decided.
void Council::add_wanted(std::string_view text) {
  const auto entries = parse_entries(text);
  if (!entries) return;
  for (const Entry& entry : *entries) {
    if (wanted_.size() >= pending_values_max) return;
    if (!ids_.contains(id_of(entry)) && wanted_ids_.insert(entry.id).second) wanted_.push_back(entry);
  }
}

std::string Council::want(std::string value, std::uint64_t now_us) {
  now_us_ = now_us;
  std::random_device random;
  std::string id;
  while (id.size() < id_bytes) id += char(random());
  wanted_ids_.insert(id);
  wanted_.push_back({id, std::move(value)});
  call();
  go_on();
  return id;
}

// Broadcasts the pending values, so that the round's proposer can propose them.
void Council::call() {
  const std::string text = serialise_entries(wanted_);
  send_all(pack({.kind = pending_values_message, .height = height_, .digest = digest_of(text), .text = text}));
  begin();
}

void Council::greet() { send_all(pack({.kind = certificate_request, .height = height_})); }

void Council::begin() {
  if (participant_) return;
  say_again_us_ = now_us_ + resend_interval_us;
  participant_.emplace(static_cast<Table&>(*this), members_.own);
  if (locked_round_ >= 0) participant_->lock(locked_, locked_round_, locked_by_);
  participant_->start(voted_round_ + 1);
}

std::uint32_t Council::proposal_of(unsigned) {
  std::string text = serialise_entries(wanted_);
  const std::uint32_t value = number_of(digest_of(text));
  values_[value - 1].text = std::move(text);
  values_[value - 1].is_valid = true;
  return value;
}

void Council::broadcast(Message message) {
  Parts parts{.kind = message.kind, .height = height_, .round = message.round, .valid_round = message.valid_round};
  if (message.value != nothing) parts.digest = values_[message.value - 1].digest;
  const bool has_proof = message.kind == proposal || message.kind == certificate;
  if (has_proof) {
    parts.text = values_[message.value - 1].text;
    const std::uint16_t kind = message.kind == proposal ? prevote : precommit;
    const int round = message.kind == proposal ? message.valid_round : message.round;
    for (unsigned member = 0; member < members_.keys.size(); ++member) {
      if ((message.proof[member / 64] >> member % 64 & 1) == 0) continue;
      parts.proof.emplace_back(std::uint8_t(member), votes_.at({kind, round, message.value, member}));
    }
  }
  std::string packed = pack(parts);
  if (message.kind == certificate) {
    certificate_ = packed;
  } else {
    if (!has_proof) {
      Signature& own_signature = votes_[{message.kind, message.round, message.value, members_.own}];
      std::copy_n(packed.end() - 64, 64, own_signature.begin());
    }
    if (message.kind == precommit && message.value != nothing) records_.push_back("l" + lock_on(message));
    records_.push_back(Writer().number('v').number(height_).number(message.round).take());
    said_.push_back(packed);
    if (said_.size() > resend_queue_max) said_.pop_front();
  }
  send_all(packed);
}

// Serialises the value that this member is now locked on, with the prevotes that justify it. After a restart the member
// can then propose it again, even if no other member has kept it.
std::string Council::lock_on(const Message& vote) const {
  const Value& value = values_[vote.value - 1];
  Parts parts{
      .kind = proposal, .height = height_, .valid_round = vote.round, .digest = value.digest, .text = value.text};
  for (unsigned member = 0; member < members_.keys.size(); ++member) {
    const auto found = votes_.find({prevote, vote.round, vote.value, member});
    if (found != votes_.end()) parts.proof.emplace_back(std::uint8_t(member), found->second);
  }
  return pack(std::move(parts));
}

void Council::send_all(const std::string& message) {
  for (unsigned to = 0; to < members_.keys.size(); ++to) {
    if (to != members_.own) messages_.push_back({to, message});
  }
}

void Council::wake(Message message, std::uint64_t delay_us) { timers_.emplace(now_us_ + delay_us, message); }

void Council::decided(std::uint32_t value, int) { decided_ = value; }

void Council::receive(std::string_view message, std::uint64_t now_us) {
  now_us_ = now_us;
  Parts parts;
  if (!unpack(message, parts) || parts.from >= members_.keys.size()) return;
  if (parts.kind == certificate) {  // a certificate may be relayed, and may even have come from this member
    Voters voters;
    if (parts.height != height_ || parts.text.empty() || !proves(parts, precommit, parts.round, voters)) return;
    finish(parts.text, std::string(message));
    messages_.push_back({parts.from, pack({.kind = certificate_request, .height = height_})});
    return go_on();
  }
  if (parts.from == members_.own) return;
  if (!daa::crypto::verify(message_of(statement(parts)), parts.signature, members_.keys[parts.from])) return;
  if (parts.height < height_) {  // the sender is behind, but a late vote needs no reply
    if (parts.kind >= pending_values_message) messages_.push_back({parts.from, certificate_of(parts.height)});
    return;
  }
  if (parts.height > height_) {
    if (now_us < asked_us_) return;
    asked_us_ = now_us + request_interval_us;
    return messages_.push_back({parts.from, pack({.kind = certificate_request, .height = height_})});
  }
  if (parts.kind == certificate_request) return;
  if (parts.kind == pending_values_message) add_wanted(parts.text);
  begin();
  keep_up(parts.from, parts.round);
  if (parts.kind <= precommit && parts.round <= participant_->round() + rounds_ahead_max) {
    Message incoming{.from = parts.from, .kind = parts.kind, .round = parts.round, .valid_round = parts.valid_round};
    if (values_.size() >= values_max) return;
    if (parts.digest != Digest{}) incoming.value = number_of(parts.digest);
    if (parts.kind == proposal) {
      if (incoming.value == nothing || parts.text.empty() || parts.valid_round >= parts.round) return;
      Voters voters;
      if (parts.valid_round >= 0 && !proves(parts, prevote, parts.valid_round, voters)) return;
      incoming.proof = voters.bits;
      for (const auto& [member, signature] : parts.proof)
        votes_[{prevote, parts.valid_round, incoming.value, member}] = signature;
      Value& value = values_[incoming.value - 1];
      value.is_valid = is_valid(parts.text);
      value.text = std::move(parts.text);
    } else {
      if (parts.valid_round != -1) return;  // its signature would prove nothing to others
      votes_[{parts.kind, parts.round, incoming.value, parts.from}] = parts.signature;
    }
    participant_->receive(incoming);
  }
  go_on();
}

// Skips to the highest round that more than `max_faulty` members have reached, so that at least one of them is honest.
// The protocol's own rule only counts members in the same round, but restarted members resume in different rounds.
void Council::keep_up(unsigned member, int round) {
  rounds_.resize(members_.keys.size(), 0);
  rounds_[member] = std::max(rounds_[member], round);
  std::vector<int> sorted = rounds_;
  const std::size_t max_faulty = (members_.keys.size() - 1) / 3;
  std::nth_element(sorted.begin(), sorted.begin() + std::ptrdiff_t(max_faulty), sorted.end(), std::greater<>());
  if (sorted[max_faulty] > participant_->round()) participant_->start(sorted[max_faulty]);
}

// Finishes a decided height and fires expired timers, until there's nothing left to do.
void Council::go_on() {
  for (;;) {
    if (decided_ != nothing) {
      const std::string text = values_[decided_ - 1].text;
      finish(text, std::move(certificate_));
    } else if (!timers_.empty() && timers_.begin()->first <= now_us_) {
      const Message message = timers_.begin()->second;
      timers_.erase(timers_.begin());
      participant_->receive(message);
    } else {
      return;
    }
  }
}

// Appends the decided values to the log, and advances to the next height.
void Council::finish(const std::string& text, std::string certificate) {
  std::vector<Entry> entries = parse_entries(text).value_or(std::vector<Entry>{});
  for (const Entry& entry : entries) {
    ids_.insert(id_of(entry));
    if (wanted_ids_.erase(entry.id) > 0)
      std::erase_if(wanted_, [&](const Entry& wanted) { return wanted.id == entry.id; });
  }
  records_.push_back(record_of_decision + certificate);
  begins_.push_back(size_);
  size_ += entries.size();
  last_.push_back({std::move(certificate), std::move(entries)});
  if (older_ && last_.size() > decisions_kept) last_.pop_front();
  ++height_;
  participant_.reset();
  values_.clear();
  votes_.clear();
  timers_.clear();
  said_.clear();
  decided_ = nothing;
  voted_round_ = locked_round_ = -1;
  rounds_.clear();
  asked_us_ = 0;
  if (!wanted_.empty()) call();
}

std::string Council::certificate_of(std::uint64_t height) const {
  const std::uint64_t first = height_ - last_.size();
  return height < first ? older_(height).substr(1) : last_[height - first].certificate;
}

Council::Entry Council::entry(std::uint64_t index) const {
  // Finds the last decision that starts at or before the index. A decision may have no values.
  const auto after = std::upper_bound(begins_.begin(), begins_.end(), index);
  const std::uint64_t height = std::uint64_t(after - begins_.begin()) - 1, first = height_ - last_.size();
  const std::size_t offset = index - begins_[height];
  if (height >= first) return last_[height - first].entries[offset];
  Parts parts;
  unpack(certificate_of(height), parts);
  return parse_entries(parts.text).value()[offset];
}

void Council::ring(std::uint64_t now_us) {
  now_us_ = now_us;
  if (participant_ && now_us >= say_again_us_) {
    say_again_us_ = now_us + resend_interval_us;
    for (const std::string& message : said_) send_all(message);
    call();
  }
  go_on();
}

std::uint64_t Council::due_us() const {
  if (!participant_) return ~std::uint64_t(0);
  return timers_.empty() ? say_again_us_ : std::min(say_again_us_, timers_.begin()->first);
}

void Council::restore(std::string_view record) {
  if (record.empty()) return;
  const std::string_view message = record.substr(1);
  Parts parts;
  Voters voters;
  if (record[0] == 'v') {
    Reader reader(message);
    const auto height = reader.number<std::uint64_t>();
    const auto round = reader.number<std::int32_t>();
    if (reader.ended_well() && height == height_ && round >= 0 && round < rounds_max) voted_round_ = round;
  } else if (!unpack(message, parts) || parts.height != height_) {
    return;
  } else if (record[0] == record_of_decision) {
    finish(parts.text, std::string(message));  // the certificate was verified before it was recorded
  } else if (proves(parts, prevote, parts.valid_round, voters)) {
    locked_ = number_of(parts.digest);
    locked_round_ = parts.valid_round;
    locked_by_ = voters;
    for (const auto& [member, signature] : parts.proof) votes_[{prevote, locked_round_, locked_, member}] = signature;
    values_[locked_ - 1].is_valid = is_valid(parts.text);
    values_[locked_ - 1].text = std::move(parts.text);
  }
  records_.clear();
}

}  // namespace workloads::agreement
