#include "workloads/runtime/economy/bank.h"

#include <gmock/gmock.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <random>

#include "workloads/runtime/agreement/bytes.h"
#include "workloads/runtime/economy/naive_ledger.h"
#include "workloads/runtime/economy/transfers.h"
#include "workloads/runtime/signatures/shifted_signer.h"
#include "workloads/runtime/testing.h"

namespace workloads::economy {
namespace {

using namespace daa;

crypto::KeyPair keys_of(AccountId account) { return crypto::keys_from({std::uint8_t(account + 1)}); }

class Banks : public testing::Test {
 protected:
  const TemporaryFolder folder_;
  const std::string journal_ = folder_.path + "/journal";
};

Order order_of(AccountId from, AccountId to, Amount amount, std::uint64_t number) {
  return sign_order("test", {from, to, amount}, number, keys_of(from).secret);
}

std::vector<Amount> balances_of(const Bank& bank) {
  std::vector<Amount> balances;
  for (AccountId account = 0; account < bank.ledger().accounts(); ++account)
    balances.push_back(*bank.ledger().balance(account));
  return balances;
}

TEST_F(Banks, ApplyEachSignedOrderOnce) {
  {
    Bank bank("test", journal_);
    for (AccountId account = 0; account < 3; ++account) EXPECT_EQ(bank.open(keys_of(account).open, 100), account);
    Order tampered = order_of(0, 1, 10, 2), for_other_bank = order_of(0, 1, 10, 2);
    tampered.transfer.amount = 11;
    for_other_bank.signature = sign_order("other", for_other_bank.transfer, 2, keys_of(0).secret).signature;
    const std::vector<Order> orders = {order_of(0, 1, 10, 1), order_of(0, 1, 10, 1),  tampered,
                                       for_other_bank,        order_of(7, 1, 10, 1),  order_of(1, 1, 10, 1),
                                       order_of(1, 9, 10, 2), order_of(2, 0, 101, 5), order_of(2, 0, 1, 4)};
    EXPECT_THAT(bank.apply(orders),
                testing::ElementsAre(Verdict::done, Verdict::repeated, Verdict::forged, Verdict::forged,
                                     Verdict::unknown_account, Verdict::self_transfer, Verdict::unknown_account,
                                     Verdict::overdraft, Verdict::repeated));
    EXPECT_THAT(balances_of(bank), testing::ElementsAre(90, 110, 100));
    EXPECT_EQ(bank.open(keys_of(0).open, UINT64_MAX), std::nullopt);
    EXPECT_STREQ(name_of(Verdict::overdraft), "overdraft");
    EXPECT_THROW(Bank("test", journal_), std::system_error) << "it is in use";
  }
  Bank reopened("test", journal_);
  EXPECT_THAT(balances_of(reopened), testing::ElementsAre(90, 110, 100));
  EXPECT_THAT(reopened.apply({{order_of(0, 1, 10, 1)}}), testing::ElementsAre(Verdict::repeated));
  EXPECT_EQ(reopened.last_number(2), 5u);
}

TEST_F(Banks, RejectAForeignJournal) {
  {
    Bank bank("test", journal_);
    bank.open(keys_of(0).open, 100);
    bank.open(keys_of(1).open, 100);
    bank.apply({{order_of(0, 1, 10, 1)}});
  }
  EXPECT_THROW(Bank("other", journal_), std::runtime_error);
  agreement::RecordFile(journal_, [](std::string_view) {}).append("something else");
  EXPECT_THROW(Bank("test", journal_), std::runtime_error);
}

// An order is verified in a batch when it's applied, but alone when the journal is replayed. Both must agree.
TEST_F(Banks, ReopenAfterUnusualButValidSignatures) {
  const crypto::ShiftedSigner shifted_signer({7}, false, true);
  const auto shifted_order = [&](std::uint64_t number) {
    Order order{{0, 1, 10}, number, {}};
    const std::string text = agreement::Writer()
                                 .text("transfer")
                                 .text("test")
                                 .number(order.transfer.from)
                                 .number(order.transfer.to)
                                 .number(order.transfer.amount)
                                 .number(number)
                                 .take();
    order.signature = shifted_signer.sign({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
    return order;
  };
  {
    Bank bank("test", journal_);
    bank.open(shifted_signer.open(), 100);
    bank.open(keys_of(1).open, 100);
    EXPECT_THAT(bank.apply({{order_of(1, 0, 1, 1)}}), testing::ElementsAre(Verdict::done));
    const std::vector<Order> with_repeated_order = {shifted_order(1), order_of(1, 0, 1, 1)};
    EXPECT_THAT(bank.apply(with_repeated_order), testing::ElementsAre(Verdict::done, Verdict::repeated));
    EXPECT_THAT(bank.apply({{shifted_order(2)}}), testing::ElementsAre(Verdict::done));
  }
  EXPECT_THAT(balances_of(Bank("test", journal_)), testing::ElementsAre(81, 119));
}

constexpr std::size_t accounts = 50, batch_size = 16;

// Returns the same orders in every process: a seeded batch of transfers, numbered from `first` + 1.
std::vector<Order> orders_from(std::uint64_t first) {
  std::vector<Order> orders;
  std::uint64_t number = first;
  for (const Transfer& transfer : random_transfers(batch_size, accounts, std::uint32_t(first)))
    orders.push_back(sign_order("test", transfer, ++number, keys_of(transfer.from).secret));
  return orders;
}

// BANK_KILLS sets how many processes are killed while they apply orders.
TEST_F(Banks, HaveTheSameBalancesAfterAKill) {
  std::vector<Amount> balances = random_balances(accounts, 1);
  {
    Bank bank("test", journal_);
    for (AccountId account = 0; account < accounts; ++account) bank.open(keys_of(account).open, balances[account]);
  }
  const char* kills_setting = std::getenv("BANK_KILLS");
  const int kills = kills_setting != nullptr ? std::atoi(kills_setting) : 4;
  std::mt19937 random(7);
  std::uint64_t replayed = 0, acknowledged = 0;
  for (int kill_number = 0; kill_number < kills; ++kill_number) {
    int pipe_ends[2];
    ASSERT_EQ(pipe(pipe_ends), 0);
    const pid_t child = fork();
    if (child == 0) {
      Bank bank("test", journal_);
      for (;;) {
        bank.apply(orders_from(bank.orders()));
        const std::uint64_t orders = bank.orders();
        if (write(pipe_ends[1], &orders, sizeof orders) != sizeof orders) _exit(1);
      }
    }
    close(pipe_ends[1]);
    const unsigned reports = 1 + unsigned(random() % 50);
    for (unsigned i = 0; i < reports; ++i) ASSERT_EQ(read(pipe_ends[0], &acknowledged, sizeof acknowledged), 8);
    kill(child, SIGKILL);
    while (read(pipe_ends[0], &acknowledged, sizeof acknowledged) == sizeof acknowledged) {
    }
    close(pipe_ends[0]);
    waitpid(child, nullptr, 0);

    const Bank bank("test", journal_);
    EXPECT_GE(bank.orders(), acknowledged);
    EXPECT_LE(bank.orders(), acknowledged + batch_size) << "at most the batch that was being answered";
    for (; replayed < bank.orders(); replayed += batch_size)
      naive_apply(balances, random_transfers(batch_size, accounts, std::uint32_t(replayed)));
    ASSERT_EQ(balances_of(bank), balances);
    EXPECT_EQ(bank.ledger().audit(), bank.ledger().supply());
  }
}

}  // namespace
}  // namespace workloads::economy
