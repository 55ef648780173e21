// Opens two accounts, applies a transfer that the owner has signed, and shows that a replay of it is rejected.
//   example_bank FILE
#include "workloads/runtime/economy/bank.h"

#include <iostream>

using namespace workloads::economy;
using workloads::daa::crypto::keys_from;

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "example_bank: want the name of a journal, which is made if it is missing\n";
    return 2;
  }
  const auto ann = keys_from({1}), bob = keys_from({2});  // use random seeds in real code
  try {
    Bank bank("north", argv[1]);
    if (bank.ledger().accounts() == 0) {
      bank.open(ann.open, 100);
      bank.open(bob.open, 0);
    }
    const Order order = sign_order("north", {.from = 0, .to = 1, .amount = 30}, 1, ann.secret);
    for (const Verdict verdict : bank.apply({{order, order}})) std::cout << name_of(verdict) << '\n';
    std::cout << *bank.ledger().balance(0) << " and " << *bank.ledger().balance(1) << '\n';
  } catch (const std::exception& e) {
    std::cerr << e.what() << '\n';
    return 1;
  }
}
