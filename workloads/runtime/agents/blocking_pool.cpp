#include "workloads/runtime/agents/blocking_pool.h"

#include <algorithm>
#include <system_error>
#include <thread>

namespace workloads::agents {
namespace {

constexpr std::chrono::seconds idle_thread_timeout{10}, shutdown_timeout{5};

}  // namespace

void BlockingPool::run(std::function<void()> call, Address agent, std::uint64_t ticket) {
  const std::lock_guard lock(desk_->mutex);
  if (desk_->ends) return;
  desk_->calls.push_back({std::move(call), agent, ticket});
  const std::size_t max_threads = std::max<std::size_t>(1, core_.plan().helpers);
  if (desk_->calls.size() <= desk_->idle || desk_->threads >= max_threads) return desk_->changed.notify_one();
  try {
    std::thread([&core = core_, queue = desk_] { work(core, queue); }).detach();
    ++desk_->threads;
  } catch (const std::system_error&) {  // No thread could be created, so the existing ones run the call.
    if (desk_->threads > 0) return;
    desk_->calls.pop_back();
    throw;
  }
}

bool BlockingPool::withdraw(Address agent, std::uint64_t ticket) {
  Call withdrawn;  // It's destroyed after the lock is released.
  const std::lock_guard lock(desk_->mutex);
  const auto found = std::find_if(desk_->calls.begin(), desk_->calls.end(),
                                  [&](const Call& call) { return call.agent == agent && call.ticket == ticket; });
  if (found == desk_->calls.end()) return false;
  withdrawn = std::move(*found);
  desk_->calls.erase(found);
  return true;
}

void BlockingPool::work(Core& core, const std::shared_ptr<Desk>& queue) {
  std::unique_lock lock(queue->mutex);
  for (;;) {
    ++queue->idle;
    queue->changed.wait_for(lock, idle_thread_timeout, [&queue] { return queue->ends || !queue->calls.empty(); });
    --queue->idle;
    if (queue->calls.empty()) break;
    Call call = std::move(queue->calls.front());
    queue->calls.pop_front();
    lock.unlock();
    auto completion = std::make_unique<Done>(Kind::answer, nobody, call.agent, call.ticket);
    try {
      call.function();
    } catch (...) {
      completion->failure = std::current_exception();
    }
    call.function = nullptr;
    core.send(std::move(completion));
    lock.lock();
  }
  --queue->threads;
  queue->left.notify_all();
}

void BlockingPool::stop() {
  std::deque<Call> cancelled;  // These are destroyed after the lock is released.
  std::unique_lock lock(desk_->mutex);
  if (std::exchange(desk_->ends, true)) return;
  cancelled.swap(desk_->calls);
  desk_->changed.notify_all();
  const auto all_exited = [this] { return desk_->threads == 0; };
  const Duration timeout = std::min<Duration>(core_.plan().turn_limit, shutdown_timeout);
  if (timeout <= Duration(0)) {
    desk_->left.wait(lock, all_exited);
  } else if (!desk_->left.wait_for(lock, timeout, all_exited)) {
    print_warning("the system ends without " + std::to_string(desk_->threads) +
                  " calls of elsewhere() that have not returned after " + format_duration(timeout));
    core_.lose_threads(desk_->threads);
  }
}

}  // namespace workloads::agents
