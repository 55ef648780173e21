// The swarm of scalability/agents, with Asio's coroutines. Each worker has its own io_context, so agents need no
// strands, and neighbours share a worker. Executors have their concrete type, and a single worker's channels don't
// lock.
#pragma once

#include <utility>  // Asio 1.22 uses std::exchange without including this.
//
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/executor_work_guard.hpp>
#include <asio/experimental/channel.hpp>
#include <asio/experimental/concurrent_channel.hpp>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>
#include <atomic>
#include <deque>
#include <thread>

#include "workloads/scalability/task_routes.h"

namespace peers {

// The executor of all agents, and their mailboxes for one worker and for several.
using AsioExecutor = asio::io_context::executor_type;
using PlainChannel = asio::experimental::channel<AsioExecutor, void(asio::error_code, std::uint32_t)>;
using LockedChannel = asio::experimental::concurrent_channel<AsioExecutor, void(asio::error_code, std::uint32_t)>;

// Runs the jobs of task_routes.h.
template <class Channel>
class AsioSwarm {
 public:
  explicit AsioSwarm(const workloads::swarm::SwarmShape& shape) : jobs(shape), workers_(std::size_t(shape.workers)) {
    for (std::uint32_t i = 0; i < shape.agents; ++i)
      mailboxes_.emplace_back(workers_[i * workers_.size() / shape.agents].io.get_executor(), shape.agents);
    for (std::uint32_t i = 0; i < shape.agents; ++i)
      asio::co_spawn(mailboxes_[i].get_executor(), member(i), asio::detached);
  }
  ~AsioSwarm() {
    for (Worker& worker : workers_) worker.io.stop();
    for (Worker& worker : workers_) worker.thread.join();
  }
  AsioSwarm(const AsioSwarm&) = delete;

  // Performs the tasks 0 to tasks - 1.
  workloads::swarm::Outcome run(std::uint64_t tasks) {
    jobs.reset(tasks);
    running_jobs_ = int(mailboxes_.size());
    asio::post(workers_[0].io, [this] {
      for (std::uint32_t job = 0; job < mailboxes_.size(); ++job) mailboxes_[job].try_send(asio::error_code(), job);
    });
    for (int running = running_jobs_; running > 0; running = running_jobs_) running_jobs_.wait(running);
    return jobs.outcome();
  }

  workloads::swarm::SwarmJobs jobs;

 private:
  struct Worker {
    asio::io_context io{1};
    asio::executor_work_guard<AsioExecutor> work_guard = asio::make_work_guard(io);
    std::thread thread{[this] { io.run(); }};
  };

  // A mailbox has room for all jobs, so sending never waits. The agent only suspends when its mailbox is empty.
  asio::awaitable<void, AsioExecutor> member(std::uint32_t number) {
    const auto handle = [this, number](asio::error_code, std::uint32_t job) {
      if (const auto next = jobs.advance(job, number); next != workloads::swarm::SwarmJobs::finished) {
        mailboxes_[next].try_send(asio::error_code(), job);
      } else if (--running_jobs_ == 0) {
        running_jobs_.notify_one();
      }
    };
    for (;;) {
      const std::uint32_t job = co_await mailboxes_[number].async_receive(asio::use_awaitable_t<AsioExecutor>());
      handle({}, job);
      while (mailboxes_[number].try_receive(decltype(handle)(handle))) {
      }
    }
  }

  std::deque<Worker> workers_;
  std::deque<Channel> mailboxes_;
  std::atomic<int> running_jobs_{0};
};

}  // namespace peers
