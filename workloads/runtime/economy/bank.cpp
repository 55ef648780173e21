#include "workloads/runtime/economy/bank.h"

#include <algorithm>
#include <stdexcept>

#include "workloads/runtime/agreement/bytes.h"

namespace workloads::economy {
namespace {

using namespace daa;
using agreement::Reader, agreement::Writer, crypto::message_of;

// The first byte of a journal record gives its type.
constexpr std::uint8_t open_account_tag = 'a', batch_tag = 't';

std::string signed_order_text(const std::string& bank, const Transfer& transfer, std::uint64_t number) {
  return Writer()
      .text("transfer")
      .text(bank)
      .number(transfer.from)
      .number(transfer.to)
      .number(transfer.amount)
      .number(number)
      .take();
}

// Verdict lists the ledger's refusals in the same order, after the bank's own reasons.
Verdict verdict_of(Refusal refusal) {
  constexpr int offset = int(Verdict::unknown_account) - int(Refusal::unknown_account);
  static_assert(int(Refusal::overflow) + offset == int(Verdict::overflow));
  return refusal == Refusal::none ? Verdict::done : Verdict(int(refusal) + offset);
}

}  // namespace

Order sign_order(const std::string& bank, const Transfer& transfer, std::uint64_t number,
                 const crypto::SecretKey& owner) {
  return {transfer, number, crypto::sign(message_of(signed_order_text(bank, transfer, number)), owner)};
}

const char* name_of(Verdict verdict) {
  constexpr const char* names[] = {"done",          "forged",    "repeated", "unknown account",
                                   "self transfer", "overdraft", "overflow"};
  return names[std::size_t(verdict)];
}

Bank::Bank(std::string name, const std::string& journal) : name_(std::move(name)) {
  journal_.emplace(journal, [this](std::string_view record) { replay(record); });
}

std::uint64_t Bank::last_number(AccountId account) const {
  return account < owners_.size() ? owners_[account].last_number : 0;
}

std::optional<AccountId> Bank::open(const crypto::PublicKey& owner, Amount balance) {
  if (!ledger_.has_room_for(balance)) return std::nullopt;
  journal_->append(Writer().number(open_account_tag).bytes(owner).number(balance).take());
  owners_.push_back({owner});
  return ledger_.open(balance);
}

std::vector<bool> Bank::are_signed(std::span<const Order> orders) {
  std::vector<std::string> signed_texts;
  std::vector<crypto::Signed> signed_messages;
  std::vector<std::size_t> order_indexes;
  std::vector<bool> result(orders.size(), false);
  signed_texts.reserve(orders.size());
  for (std::size_t i = 0; i < orders.size(); ++i) {
    const Order& order = orders[i];
    if (order.transfer.from >= owners_.size()) continue;
    signed_texts.push_back(signed_order_text(name_, order.transfer, order.number));
    signed_messages.push_back({message_of(signed_texts.back()), order.signature, owners_[order.transfer.from].key});
    order_indexes.push_back(i);
    result[i] = true;
  }
  for (const std::size_t invalid_index : verifier_.invalid(signed_messages))
    result[order_indexes[invalid_index]] = false;
  return result;
}

Verdict Bank::perform(const Order& order) {
  owners_[order.transfer.from].last_number = order.number;
  ++orders_;
  const BatchOutcome outcome = ledger_.apply({&order.transfer, 1});
  return verdict_of(Refusal(std::find(outcome.count, outcome.count + refusal_count, 1u) - outcome.count));
}

std::vector<Verdict> Bank::apply(std::span<const Order> orders) {
  const std::vector<bool> is_signed = are_signed(orders);
  std::vector<Verdict> verdicts(orders.size(), Verdict::forged);
  std::vector<std::size_t> accepted;
  std::map<AccountId, std::uint64_t> last_numbers;  // includes the orders of this batch
  Writer record;
  record.number(batch_tag);
  for (std::size_t i = 0; i < orders.size(); ++i) {
    const Order& order = orders[i];
    if (order.transfer.from >= owners_.size()) verdicts[i] = Verdict::unknown_account;
    if (!is_signed[i]) continue;
    std::uint64_t& last = last_numbers.try_emplace(order.transfer.from, last_number(order.transfer.from)).first->second;
    if (order.number <= last) {
      verdicts[i] = Verdict::repeated;
      continue;
    }
    last = order.number;
    accepted.push_back(i);
    record.number(order.transfer.from).number(order.transfer.to).number(order.transfer.amount);
    record.number(order.number).bytes(order.signature);
  }
  if (accepted.empty()) return verdicts;
  journal_->append(record.take());
  for (const std::size_t i : accepted) verdicts[i] = perform(orders[i]);
  return verdicts;
}

// Signatures are verified again, because a checksum detects damage but not tampering.
void Bank::replay(std::string_view record) {
  Reader reader(record);
  const std::uint8_t kind = reader.number<std::uint8_t>();
  bool is_valid = kind == open_account_tag || kind == batch_tag;
  if (kind == open_account_tag) {
    owners_.push_back({reader.bytes<32>()});
    is_valid = ledger_.open(reader.number<Amount>()).has_value() && reader.ended_well();
  } else if (is_valid) {
    std::vector<Order> orders;
    while (!reader.ended_well() && !reader.is_short()) {
      Order& order = orders.emplace_back();
      order.transfer.from = reader.number<AccountId>();
      order.transfer.to = reader.number<AccountId>();
      order.transfer.amount = reader.number<Amount>();
      order.number = reader.number<std::uint64_t>();
      order.signature = reader.bytes<64>();
    }
    const std::vector<bool> is_signed = are_signed(orders);
    for (std::size_t i = 0; i < orders.size() && is_valid; ++i) {
      is_valid = !reader.is_short() && is_signed[i] && orders[i].number > last_number(orders[i].transfer.from);
      if (is_valid) perform(orders[i]);
    }
  }
  if (!is_valid) throw std::runtime_error("the journal of the bank " + name_ + " is not as it was written");
}

}  // namespace workloads::economy
