// Accounts whose owners sign their transfers. Orders are verified in batches (signatures/batch_verifier.h), written to
// a journal, and then applied to the ledger in that order. Reopening the journal after a kill restores the same
// balances, including every order for which apply() has returned.
//
//   Bank bank("north", "north.journal");
//   const auto account = *bank.open(keys.open, 1000);
//   bank.apply({{sign_order("north", {account, other, 10}, 1, keys.secret)}});
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "workloads/runtime/agreement/record_file.h"
#include "workloads/runtime/economy/ledger.h"
#include "workloads/runtime/signatures/batch_verifier.h"

namespace workloads::economy {

struct Order {
  daa::Transfer transfer;
  std::uint64_t number;  // must exceed the number of the account's previous order, which prevents replays
  daa::crypto::Signature signature;
};
// Signs a transfer. The signature is valid only at the named bank.
Order sign_order(const std::string& bank, const daa::Transfer& transfer, std::uint64_t number,
                 const daa::crypto::SecretKey& owner);

// The outcome of an order. A forged or repeated order leaves no trace; an order that the ledger refuses uses up its
// number.
enum class Verdict { done, forged, repeated, unknown_account, self_transfer, overdraft, overflow };
const char* name_of(Verdict verdict);

class Bank {
 public:
  // Opens or creates the journal. Throws std::system_error if it can't be used, and std::runtime_error if it's damaged
  // or was tampered with.
  Bank(std::string name, const std::string& journal);

  // Opens an account. Returns nullopt if the ledger has no room for the balance.
  std::optional<daa::AccountId> open(const daa::crypto::PublicKey& owner, daa::Amount balance);
  // Returns a verdict for each order. If the journal can't be written, throws std::system_error and applies none.
  std::vector<Verdict> apply(std::span<const Order> orders);

  const daa::Ledger& ledger() const { return ledger_; }
  std::uint64_t orders() const { return orders_; }  // the number of orders in the journal
  // Returns the number of the account's last order, or 0 if it has none.
  std::uint64_t last_number(daa::AccountId account) const;

 private:
  struct Owner {
    daa::crypto::PublicKey key;
    std::uint64_t last_number = 0;
  };
  std::vector<bool> are_signed(std::span<const Order> orders);
  void replay(std::string_view record);
  Verdict perform(const Order& order);

  const std::string name_;
  daa::crypto::BatchVerifier verifier_;
  daa::Ledger ledger_;
  std::vector<Owner> owners_;  // indexed by account
  std::uint64_t orders_ = 0;
  std::optional<agreement::RecordFile> journal_;  // declared last, because replaying it uses the other members
};

}  // namespace workloads::economy
