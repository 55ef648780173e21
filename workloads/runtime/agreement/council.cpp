#include "workloads/runtime/agreement/council.h"

#include <algorithm>
#include <random>
#include <set>

#include "workloads/runtime/agreement/bytes.h"
#include "workloads/runtime/signatures/batch_verifier.h"
#include "workloads/runtime/signatures/digest.h"

namespace workloads::agreement {
namespace {

using namespace swarm::consensus;
using daa::crypto::digest_of, daa::crypto::message_of, daa::crypto::Signature, daa::crypto::Signed;

// Message kinds in addition to those of participant.h.
constexpr std::uint16_t pending_values_message = 32;  // has values of its sender, or none; it also starts the height
constexpr std::uint16_t height_request = 33;   // asks for the certificate of a height, or else for what was said at it
constexpr std::uint16_t height_notice = 34;    // tells a member that it's behind
constexpr std::uint16_t proposal_of_ids = 35;  // has the signature of a proposal, but only the ids of its values

constexpr std::uint64_t resend_interval_us = 200'000, request_interval_us = 20'000;
constexpr int resend_doublings_max = 3, request_doublings_max = 6;
constexpr std::size_t resend_queue_max = 8;
// A shorter proposal costs less than a request for a missing value would.
constexpr std::size_t whole_proposal_bytes_max = 4096;
// Recent decisions stay in memory, because members that lag a little ask for them.
constexpr std::size_t decisions_kept = 64;
// These limit the memory that a hostile member can make the others use.
constexpr std::size_t values_max = 4096;
constexpr int rounds_ahead_max = 64;
// Each round waits longer than the previous one, so even with a 1 ms timeout, this many rounds take three weeks. A
// journal with a higher round wasn't written by a member, and restoring it would allocate state for every round.
constexpr int rounds_max = 1 << 16;

std::array<char, id_bytes> id_of(std::string_view text) {
  std::array<char, id_bytes> id{};
  text.copy(id.data(), id.size());
  return id;
}

bool is_vote(std::uint16_t kind) { return kind == prevote || kind == precommit; }

// The members on one thread share a verifier, because it keeps a table for each key.
std::vector<std::size_t> forged_among(const std::vector<Signed>& all) {
  thread_local daa::crypto::BatchVerifier verifier;
  return verifier.invalid(all);
}

}  // namespace

Council::Council(Membership membership) : members_(std::move(membership)) {}

// Returns the bytes that a message's signature covers.
std::string Council::statement(const Parts& parts) const {
  return Writer()
      .text("agreement")
      .text(members_.name)
      .number(parts.kind == proposal_of_ids ? std::uint16_t(proposal) : parts.kind)
      .number(parts.height)
      .number(parts.round)
      .number(parts.valid_round)
      .bytes(parts.digest)
      .take();
}

std::string Council::pack(Parts parts) const {
  parts.from = std::uint8_t(members_.own);
  parts.signature = daa::crypto::sign(message_of(statement(parts)), members_.secret);
  return serialise(parts);
}

std::string Council::serialise(const Parts& parts) {
  Writer writer;
  writer.number(parts.from).number(parts.kind).number(parts.height).number(parts.round).number(parts.valid_round);
  writer.bytes(parts.digest).text(parts.text).number(std::uint8_t(parts.proof.size()));
  for (const auto& [member, signature] : parts.proof) writer.number(member).bytes(signature);
  return writer.bytes(parts.signature).take();
}

// The text then points into the message. It isn't compared with the digest yet.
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
  return reader.ended_well() && parts.round >= 0;
}

// Verifies the votes attached to a message, and adds their signers to `voters`. Returns whether they form a quorum.
bool Council::proves(const Parts& parts, std::uint16_t kind, int round, Voters& voters) {
  const std::string vote =
      statement({.kind = kind, .height = parts.height, .round = round, .valid_round = -1, .digest = parts.digest});
  std::vector<Signed> signed_votes;
  for (const auto& [member, signature] : parts.proof) {
    if (member >= members_.keys.size()) return false;
    signed_votes.push_back({message_of(vote), signature, members_.keys[member]});
    voters.add(member);
  }
  return voters.count() >= quorum_of(participants()) && forged_among(signed_votes).empty();
}

bool Council::is_signed(const Parts& parts) const {
  return daa::crypto::verify(message_of(statement(parts)), parts.signature, members_.keys[parts.from]);
}

// Returns null unless the value's text has arrived at this height.
const Council::Value* Council::known_value(const Digest& digest) const {
  const auto found = std::ranges::find(values_, digest, &Value::digest);
  return found == values_.end() || found->text.empty() ? nullptr : &*found;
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
  return std::all_of(entries->begin(), entries->end(), [&](const Entry& entry) {
    return !ids_.contains(id_of(entry.id)) && seen.insert(entry.id).second;
  });
}

std::string Council::want(std::string value, std::uint64_t now_us) {
  now_us_ = now_us;
  std::random_device random;
  std::string id;
  while (id.size() < id_bytes) id += char(random());
  pending_.add_own({id, std::move(value)});
  if (const std::string text = pending_.announce(); !text.empty()) send_all(pending_message(text));
  begin();
  go_on();
  return id;
}

std::string Council::pending_message(const std::string& text) const {
  return pack({.kind = pending_values_message, .height = height_, .digest = digest_of(text), .text = text});
}

// Returns what another member needs from this one, if it has missed everything at this height.
std::vector<std::string> Council::resends(Values values) const {
  std::vector<std::string> messages = {pending_message(pending_.announced())};
  for (const std::string& message : said_) messages.push_back(values == Values::whole ? message : abridged(message));
  return messages;
}

void Council::greet() { send_all(pack({.kind = height_request, .height = height_})); }

void Council::begin() {
  if (participant_) return;
  postpone_resend();
  participant_.emplace(static_cast<Table&>(*this), members_.own);
  if (locked_round_ >= 0) participant_->lock(locked_, locked_round_, locked_by_);
  participant_->start(voted_round_ + 1);
}

std::uint32_t Council::proposal_of(unsigned) {
  std::string text = pending_.proposal();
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
  if (message.kind == certificate) {  // Its votes prove it, so it needs no signature of its own.
    parts.from = std::uint8_t(members_.own);
    certificate_ = serialise(parts);
    return send_all(abridged(certificate_));
  }
  std::string packed = pack(parts);
  if (!has_proof) {
    Signature& own_signature = votes_[{message.kind, message.round, message.value, members_.own}];
    std::copy_n(packed.end() - 64, 64, own_signature.begin());
  }
  if (message.kind == precommit && message.value != nothing) records_.push_back("l" + lock_on(message));
  records_.push_back(Writer().number('v').number(height_).number(message.round).take());
  send_all(abridged(packed));
  said_.push_back(std::move(packed));
  if (said_.size() > resend_queue_max) said_.pop_front();
  postpone_resend();
}

// Returns a certificate without its value, and a long proposal with only the ids of its values.
std::string Council::abridged(const std::string& message) {
  Parts parts;
  unpack(message, parts);
  std::string ids;
  if (parts.kind == proposal && parts.text.size() > whole_proposal_bytes_max) {
    for (const std::string_view id : ids_in(parts.text)) ids += id;
    parts.kind = proposal_of_ids;
  } else if (parts.kind != certificate) {
    return message;
  }
  parts.text = ids;
  return serialise(parts);
}

void Council::postpone_resend() { say_again_us_ = now_us_ + (resend_interval_us << resends_); }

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

void Council::wake(Message message, std::uint64_t delay_us) {
  if (message.kind < propose_timeout) return own_messages_.push_back(message);
  timers_.emplace(now_us_ + delay_us, message);
}

void Council::decided(std::uint32_t value, int) { decided_ = value; }

void Council::receive(std::string_view message, std::uint64_t now_us) {
  now_us_ = now_us;
  Parts parts;
  if (!unpack(message, parts) || parts.from >= members_.keys.size()) return;
  if (!is_worth_verifying(parts)) return;
  if (parts.kind == certificate) {
    receive_certificate(std::move(parts));
  } else if (is_vote(parts.kind) && parts.height == height_ && participant_ && parts.round == participant_->round()) {
    parts.text = {};
    parts.proof = {};
    unverified_.push_back(std::move(parts));
  } else if (is_signed(parts)) {
    receive_signed(std::move(parts));
  }
  go_on();
}

// Most messages come too late to matter, and a signature costs far more than these checks.
bool Council::is_worth_verifying(const Parts& parts) const {
  // A certificate may be relayed, and may even have come from this member.
  if (parts.kind == certificate) return parts.height == height_;
  if (parts.from == members_.own) return false;
  if (parts.kind == pending_values_message)
    return parts.height != height_ || !participant_ || has_new_value(parts.text);
  if (parts.height > height_) return now_us_ >= asked_us_;
  if (parts.kind == height_request) return parts.height < height_ || participant_.has_value();
  if (parts.height < height_ || parts.kind == height_notice) return false;
  if (!is_vote(parts.kind)) return parts.kind == proposal || parts.kind == proposal_of_ids;
  // Nobody else could check the signature of a vote that has a valid round.
  if (parts.valid_round != -1) return false;
  const auto value = std::ranges::find(values_, parts.digest, &Value::digest);
  const auto number = value == values_.end() ? nothing : std::uint32_t(value - values_.begin() + 1);
  if (number == nothing && parts.digest != Digest{}) return true;
  if (votes_.contains({parts.kind, parts.round, number, parts.from})) return false;
  const bool is_current = participant_ && parts.round == participant_->round();
  return !is_current || participant_->tally(Kind(parts.kind)).count(number) < quorum_of(participants());
}

bool Council::has_new_value(std::string_view text) const {
  return std::ranges::any_of(ids_in(text),
                             [&](std::string_view id) { return !pending_.contains(id) && !ids_.contains(id_of(id)); });
}

void Council::receive_certificate(Parts parts) {
  Voters voters;
  if (!proves(parts, precommit, parts.round, voters)) return;
  // Only a certificate that was asked for has its value.
  const bool was_asked_for = !parts.text.empty();
  if (const Value* const value = known_value(parts.digest)) {
    parts.text = value->text;
  } else if (!was_asked_for || digest_of(parts.text) != parts.digest) {
    begin();  // If the request is lost, a resend gets a height_notice.
    return ask_for_decision(parts.from);
  }
  finish(parts.text, serialise(parts));
  if (was_asked_for) messages_.push_back({parts.from, pack({.kind = height_request, .height = height_})});
}

void Council::ask_for_decision(unsigned member) {
  if (now_us_ < asked_us_) return;
  asked_us_ = now_us_ + (request_interval_us << requests_);
  requests_ = std::min(requests_ + 1, request_doublings_max);
  messages_.push_back({member, pack({.kind = height_request, .height = height_})});
}

void Council::receive_signed(Parts parts) {
  // A value is only sent once, so it counts even if its sender is at another height.
  const bool has_values = parts.kind == pending_values_message && has_new_value(parts.text);
  const bool starts_height = parts.kind == pending_values_message && !participant_;
  if ((has_values || starts_height) && digest_of(parts.text) != parts.digest) return;
  if (has_values) {
    for (Entry& entry : parse_entries(parts.text).value_or(std::vector<Entry>())) {
      if (!ids_.contains(id_of(entry.id))) pending_.add_other(std::move(entry));
    }
    begin();
  }
  if (parts.height > height_) {
    ask_for_decision(parts.from);
  } else if (parts.height < height_) {
    const bool wants_decision = parts.kind == height_request;
    messages_.push_back(
        {parts.from, wants_decision ? certificate_of(parts.height) : pack({.kind = height_notice, .height = height_})});
  } else if (parts.kind == height_request) {
    for (std::string& message : resends(Values::whole)) messages_.push_back({parts.from, std::move(message)});
  } else if (parts.kind == pending_values_message) {
    begin();
  } else {
    begin();
    keep_up(parts.from, parts.round);
    if (parts.round > participant_->round() + rounds_ahead_max || values_.size() >= values_max) return;
    if (is_vote(parts.kind)) return count_vote(parts);
    receive_proposal(std::move(parts));
  }
}

void Council::receive_proposal(Parts parts) {
  if (parts.from != proposer(parts.round) || parts.valid_round >= parts.round) return;
  Voters voters;
  if (parts.valid_round >= 0 && !proves(parts, prevote, parts.valid_round, voters)) return;
  if (known_value(parts.digest) == nullptr) {
    const bool is_whole = parts.kind == proposal;
    std::string text = is_whole ? std::string(parts.text) : pending_.text_of(parts.text).value_or("");
    if (text.empty() || digest_of(text) != parts.digest) {
      if (!is_whole) messages_.push_back({parts.from, pack({.kind = height_request, .height = height_})});
      return;
    }
    Value& value = values_[number_of(parts.digest) - 1];
    value.is_valid = is_valid(text);
    value.text = std::move(text);
  }
  const std::uint32_t number = number_of(parts.digest);
  for (const auto& [member, signature] : parts.proof) {
    if (parts.valid_round >= 0) votes_[{prevote, parts.valid_round, number, member}] = signature;
  }
  participant_->receive({.from = parts.from,
                         .kind = proposal,
                         .round = parts.round,
                         .valid_round = parts.valid_round,
                         .value = number,
                         .proof = voters.bits});
}

void Council::count_vote(const Parts& vote) {
  const std::uint32_t number = vote.digest == Digest{} ? nothing : number_of(vote.digest);
  votes_[{vote.kind, vote.round, number, vote.from}] = vote.signature;
  participant_->receive({.from = vote.from, .kind = vote.kind, .round = vote.round, .value = number});
}

// Forged and repeated votes only make the batch due earlier.
bool Council::are_unverified_votes_due() const {
  if (unverified_.empty()) return false;
  if (unverified_.front().round != participant_->round()) return true;
  return std::ranges::any_of(std::array{prevote, precommit}, [&](Kind kind) {
    const auto waiting = std::size_t(std::ranges::count(unverified_, std::uint16_t(kind), &Parts::kind));
    return waiting > 0 && waiting + participant_->tally(kind).anyone.count() >= quorum_of(participants());
  });
}

void Council::verify_votes() {
  const std::vector<Parts> votes = std::exchange(unverified_, {});
  std::vector<std::string> statements;
  std::vector<Signed> signed_votes;
  statements.reserve(votes.size());
  for (const Parts& vote : votes)
    signed_votes.push_back(
        {message_of(statements.emplace_back(statement(vote))), vote.signature, members_.keys[vote.from]});
  const std::vector<std::size_t> forged = forged_among(signed_votes);
  for (std::size_t i = 0; i < votes.size(); ++i) {
    if (!std::ranges::binary_search(forged, i)) receive_signed(votes[i]);
  }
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

// Finishes a decided height and counts the votes that are due, until there's nothing left to do.
void Council::go_on() {
  for (;;) {
    if (decided_ != nothing) {
      finish(values_[decided_ - 1].text, std::move(certificate_));
    } else if (are_unverified_votes_due()) {
      verify_votes();
    } else if (!own_messages_.empty()) {
      const Message message = own_messages_.front();
      own_messages_.pop_front();
      participant_->receive(message);
    } else {
      return;
    }
  }
}

// Appends the decided values to the log, and advances to the next height.
void Council::finish(std::string_view text, std::string certificate) {
  std::vector<Entry> entries = parse_entries(text).value_or(std::vector<Entry>{});
  for (const Entry& entry : entries) ids_.insert(id_of(entry.id));
  pending_.remove(entries);
  const bool proposer_had_nothing = entries.empty();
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
  own_messages_.clear();
  said_.clear();
  decided_ = nothing;
  voted_round_ = locked_round_ = -1;
  rounds_.clear();
  asked_us_ = 0;
  resends_ = requests_ = 0;
  unverified_.clear();
  const std::string announced = pending_.announce();
  if (pending_.empty()) return;
  send_all(pending_message(proposer_had_nothing ? pending_.announced() : announced));
  begin();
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
  const std::string stored = certificate_of(height);
  unpack(stored, parts);
  return parse_entries(parts.text).value()[offset];
}

void Council::ring(std::uint64_t now_us) {
  now_us_ = now_us;
  if (participant_ && now_us >= say_again_us_) {
    resends_ = std::min(resends_ + 1, resend_doublings_max);
    postpone_resend();
    for (const std::string& message : resends(Values::named)) send_all(message);
  }
  while (!timers_.empty() && timers_.begin()->first <= now_us_) {
    participant_->receive(timers_.extract(timers_.begin()).mapped());
    go_on();
  }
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
  } else if (!unpack(message, parts) || parts.height != height_ || digest_of(parts.text) != parts.digest) {
    return;
  } else if (record[0] == record_of_decision) {
    finish(parts.text, std::string(message));  // the certificate was verified before it was recorded
  } else if (proves(parts, prevote, parts.valid_round, voters)) {
    locked_ = number_of(parts.digest);
    locked_round_ = parts.valid_round;
    locked_by_ = voters;
    for (const auto& [member, signature] : parts.proof) votes_[{prevote, locked_round_, locked_, member}] = signature;
    values_[locked_ - 1].is_valid = is_valid(parts.text);
    values_[locked_ - 1].text = parts.text;
  }
  records_.clear();
}

}  // namespace workloads::agreement
