// Runs one program of the bank (workloads/runtime/js/fixture/bank/) on the C++ agents. It reads the program as JSON,
// and prints the record that audit.mjs judges. With --has-nats, it only exits with 0 if it can run remote payments.
//
// A C++ worker can't die, so a crash is an exception in the agent, which restarts it. The request then fails. Transfers
// send it again, as the manual advises, with the payment's id as the key.
#include <algorithm>
#include <atomic>
#include <iostream>
#include <map>
#include <mutex>
#include <nlohmann/json.hpp>
#include <thread>

#include "workloads/runtime/agents/first_of.h"
#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/agents/when_all.h"
#include "workloads/runtime/bank_driver/branch_office.h"
#include "workloads/runtime/testing.h"

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;
using nlohmann::json;

enum Status { untried, pending, refused, sent, answered, rejected };  // These are the values of record.mjs.
enum Counter { clock_ticks, gate, deaths };

struct AccountState {
  int balance = 0;
  std::vector<int> booked;
};

// The program, and the tables of record.mjs. Agents and the main thread share it.
struct Bank {
  explicit Bank(json input) : program(std::move(input)) {
    for (const char* name : {"counters", "status", "madeAt", "arrivedAt", "arrivals", "bookings", "isSaved",
                             "isSenderSaved", "deathsBefore", "isPosthumous", "balances", "isRetired", "threadCounts"})
      tables[name] = std::vector<std::atomic<int>>(program["payments"].size() + parties());
  }
  int parties() const { return program["accounts"].get<int>() + program["clients"].get<int>(); }
  std::atomic<int>& at(const char* table, int index) { return tables.at(table)[index]; }
  int tick() { return ++at("counters", clock_ticks); }
  void report(const char* source, int party, const std::string& message) {
    const std::lock_guard lock(mutex);
    reports.push_back({{"source", source}, {"party", party}, {"message", message}});
  }

  const json program;
  std::map<std::string, std::vector<std::atomic<int>>> tables;
  std::vector<Address> addresses;
  std::mutex mutex;
  json reports = json::array();
};

void misbehave(Bank& bank, const std::string& kind, int closed_gate) {
  if (kind == "return" || kind == "save") return;
  if (kind != "block") throw std::runtime_error("a planned failure");
  bank.at("counters", gate).wait(closed_gate);
}

Agent account(Context& self, Bank* bank, int party) {
  AccountState state = self.saved<AccountState>().value_or(AccountState{});
  const auto publish = [&] {
    bank->at("balances", party) = state.balance;
    for (const json& payment : bank->program["payments"]) {
      const int id = payment["id"];
      if (payment["to"] == party) bank->at("bookings", id) = int(std::ranges::count(state.booked, id));
    }
  };
  publish();
  while (Message message = co_await self.receive()) {
    const json request = json::parse(message.body());
    if (request.contains("kind")) {
      misbehave(*bank, request["kind"], request["gate"]);
      continue;
    }
    const int id = request["id"];
    const bool is_first = bank->at("arrivals", id)++ == 0;
    const std::string trap = is_first ? request["trap"] : "none", how = request["how"];
    if (is_first) bank->at("arrivedAt", id) = bank->tick();
    if (trap == "throw" || trap == "dieBeforeSave") misbehave(*bank, trap, 0);
    if (how != "transfer" || std::ranges::count(state.booked, id) == 0) {
      state.balance += request["amount"].get<int>();
      state.booked.push_back(id);
    }
    co_await self.save(state);
    bank->at("isSaved", id) = 1;
    publish();
    if (trap != "none") misbehave(*bank, trap, 0);
    if (!how.starts_with("send")) self.reply(message, "booked");
  }
}

Task<> pay(Context& self, Bank& bank, const json& payment) {
  const int id = payment["id"];
  const std::string how = payment["how"], body = payment.dump();
  const Address to = bank.addresses[payment["to"].get<std::size_t>()];
  std::atomic<int>& status = bank.at("status", id);
  bank.at("madeAt", id) = bank.tick();
  status = pending;
  try {
    if (how == "send") {
      self.send(to, body);
      status = sent;
    } else if (how == "sendWhenRoom") {
      co_await self.send_when_room(to, body);
      status = sent;
    } else if (how == "cancel") {
      const auto first = co_await first_of(self.ask(to, body, 1h), self.sleep(id % 3 * 100us));
      status = first.index() == 0 && std::get<0>(first) ? answered : rejected;
    } else {
      const Duration timeout = how == "timeout" ? Duration((1 + id % 5) * 100us) : Duration(1h);
      const Message answer = co_await self.ask(to, body, timeout);
      status = answer ? answered : answer.missing() == Missing::refused ? refused : rejected;
    }
  } catch (const MailboxFull&) {
    status = refused;
  } catch (const Cancelled&) {
    status = rejected;
    throw;
  }
}

Task<> transfer(Context& self, Bank& bank, const json& legs) {
  const CancelShield shield(self);
  for (const json& leg : legs) {
    const std::string body = leg.dump();
    const Address to = bank.addresses[leg["to"].get<std::size_t>()];
    while (true) {
      const Message answer = co_await self.ask(to, body, 1h);
      if (answer) break;
      co_await self.sleep(100us);
    }
    bank.at("status", leg["id"]) = answered;
  }
}

Agent client(Context& self, Bank* bank) {
  while (const Message message = co_await self.receive()) {
    const json step = json::parse(message.body());
    if (step["kind"] == "transfer") {
      co_await transfer(self, *bank, step["payments"]);
    } else if (step["kind"] == "pay") {
      std::vector<Task<>> payments;
      for (const json& payment : step["payments"]) {
        payments.push_back(pay(self, *bank, payment));
        // In C++, another task's message can pass one that waits for room, so the client awaits that one first.
        if (payment["how"] != "sendWhenRoom" && &payment != &step["payments"].back()) continue;
        co_await when_all(std::move(payments));
        payments.clear();
      }
      if (step["party"] >= 0) misbehave(*bank, step["ending"], step["gate"]);
    } else {
      misbehave(*bank, step["kind"], step["gate"]);
    }
  }
}

void unblock(Bank& bank) {
  ++bank.at("counters", gate);
  bank.at("counters", gate).notify_all();
}

#if BANK_HAS_NATS
bool has_nats() { return LocalServer::is_installed(); }

// Sends payments through NATS, each padded to its size, and hands those that arrive to their accounts.
void pay_remotely(System& system, Bank& bank, const json& step) {
  BranchOffice branch;
  if (step["hasOutage"]) branch.stop_server();
  for (const json& payment : step["payments"]) {
    std::string body = payment.dump();
    body.resize(std::max(body.size(), payment["size"].get<std::size_t>()), ' ');
    bank.at("madeAt", payment["id"]) = bank.tick();
    bank.at("status", payment["id"]) = branch.send(body) ? sent : refused;
  }
  unblock(bank);
  for (const std::string& body : branch.collect()) {
    const json payment = json::parse(body);
    system.run();  // This makes room in the account's mailbox.
    system.send(bank.addresses[payment["to"].get<std::size_t>()], payment.dump());
  }
}
#else
bool has_nats() { return false; }
void pay_remotely(System&, Bank&, const json&) {
  throw std::runtime_error("this program needs libnats-dev; install it");
}
#endif

// Hands a step to its party. The agent `teller` stands for the main thread, which can't make several asks at once here.
void perform(System& system, Bank& bank, json step, Address teller) {
  const std::string kind = step["kind"];
  if (kind == "unblock" || kind == "settle") unblock(bank);
  if (kind == "settle") system.run();
  if (kind == "pause") std::this_thread::sleep_for(1ms);
  if (kind == "remote") pay_remotely(system, bank, step);
  if (!step.contains("party")) return;
  const int party = step["party"];
  if (kind == "retire") {
    bank.at("isRetired", party) = 1;
    // The manual says that messages to an agent that has ended are dropped. C++ doesn't report them.
    bank.report("undeliverable", party, "");
    return system.dismiss(bank.addresses[party]);
  }
  step["gate"] = bank.at("counters", gate).load();
  try {
    system.send(party < 0 ? teller : bank.addresses[party], step.dump());
  } catch (const MailboxFull&) {
    return;  // The step is left out, and its payments stay untried.
  }
}

}  // namespace

int main(int count, char** arguments) {
  if (count == 2 && std::string_view(arguments[1]) == "--has-nats") return has_nats() ? 0 : 1;
  Bank bank(json::parse(std::cin));
  const json& program = bank.program;
  const workloads::TemporaryFolder folder;
  SystemOptions options{.workers = program["workers"], .turn_limit = 0s, .records = folder.path + "/accounts"};
  if (!program["capacity"].is_null()) options.letters = program["capacity"];
  options.on_end = [&](const AgentExit& exit) {
    if (exit.how != ExitReason::finished) bank.report("handler", -1, exit.why);
  };
  System system(options);
  for (int party = 0; party < bank.parties(); ++party) {
    const SpawnOptions spawn{.restarts = 1000, .record = party, .restart_pause = 0s};
    bank.addresses.push_back(party < program["accounts"] ? system.spawn(spawn, account, &bank, party)
                                                         : system.spawn(spawn, client, &bank));
  }
  const Address teller = system.spawn(client, &bank);
  for (const json& step : program["steps"]) perform(system, bank, step, teller);
  unblock(bank);
  system.run();
  // The teller completes the transfers of clients that were retired or had no room. It repeats the others, which must
  // do no harm.
  for (const json& step : program["steps"]) {
    if (step["kind"] != "transfer") continue;
    system.send(teller, step.dump());
    system.run();
  }
  json record;
  for (const auto& [name, table] : bank.tables) record[name] = std::vector<int>(table.begin(), table.end());
  const std::lock_guard lock(bank.mutex);
  std::cout << json{{"record", record}, {"reports", bank.reports}, {"errors", json::array()}} << '\n';
}
