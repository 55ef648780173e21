// Journals in two streams of JetStream, through the server's documented requests: a request is a question that an agent
// awaits, where the library's own functions would keep a worker. A state begins with the number of the last message
// that it covers. It replaces the state before only where that is the one that this agent knows, so of two agents that
// both believe to have the journal one finds out when it saves.
#include <limits>
#include <nlohmann/json.hpp>

#include "workloads/runtime/agents/time_left.h"
#include "workloads/runtime/remote/link.h"

namespace workloads::agents {
namespace {

using namespace std::chrono_literals;
using nlohmann::json;

// How long the server has for a try; each has twice as long as the one before. Every try has the same number by which
// the server knows it, so none is stored twice.
constexpr Duration first_try = 250ms, last_try = 2s;
constexpr Duration retry_wait = 20ms;   // after an answer that nobody is there
constexpr Duration look_every = 250ms;  // for messages of whoever was killed before it could ring
constexpr Duration ping_every = 50ms, ping_within = 300ms;
constexpr int pings_unanswered = 3;
constexpr Duration open_within = 5s;
// The server looks through all that it stores for a journal's old messages, so that it is asked to rarely.
constexpr std::uint64_t purge_after = 100'000;               // messages of all journals
constexpr std::size_t purge_after_bytes = 64 * 1024 * 1024;  // of this one

constexpr int nobody_there = 503, nothing_there = 404;
constexpr int error_wrong_last = 10071, error_other_configuration = 10058;

std::string stream_of(const Link& link, const char* what) {
  std::string name = link.space() + "_" + what;
  std::replace(name.begin(), name.end(), '/', '_');
  return name;
}

// Asks until there is an answer of somebody. Throws RemoteError where none came in time.
Task<std::unique_ptr<Response>> insist(Context& self, std::shared_ptr<Link> link, std::string subject, std::string body,
                                       std::vector<Header> headers, TimeLeft until) {
  bool is_away = true;
  for (Duration wait = first_try; !until.is_over(); wait = std::min(2 * wait, last_try)) {
    const Duration left = until.left(wait);
    std::unique_ptr<Response> response = co_await ask_server(self, link, subject, body, headers, left);
    if (response && response->status != nobody_there) co_return response;
    if (response || left == wait) is_away = !response;  // the last try may be too short for an answer
    if (response) co_await self.sleep(until.left(retry_wait));
  }
  throw RemoteError(is_away ? "the NATS server has not answered in time; see whether it runs"
                            : "the NATS server stores nothing; start it with: nats-server -js (2.9 or newer)");
}

// Returns the number under which the server has stored it; throws what the server says.
Task<std::uint64_t> store(Context& self, std::shared_ptr<Link> link, std::string subject, std::string body,
                          std::vector<Header> headers, TimeLeft until) {
  headers.push_back({"Nats-Msg-Id", link->unique_id()});
  // The last try ends well before the server forgets the number: a later one would be stored twice.
  const TimeLeft known(until.left(Duration(link->remembers_ns / 5 * 4)));
  const std::unique_ptr<Response> response =
      co_await insist(self, link, subject, std::move(body), std::move(headers), known);
  const json said = json::parse(response->body, nullptr, false);
  if (said.is_object() && said.contains("seq") && !said.contains("error")) co_return said["seq"].get<std::uint64_t>();
  const json error = said.is_object() ? said.value("error", json::object()) : json::object();
  if (error.value("err_code", 0) == error_wrong_last)
    throw Superseded("another agent has opened the journal of " + subject + "; only the newest can save");
  throw RemoteError("the NATS server does not store " + subject + ": " + error.value("description", response->body));
}

// The answer of the server to what is asked of a stream.
Task<json> manage(Context& self, std::shared_ptr<Link> link, std::string subject, std::string body, TimeLeft until) {
  std::vector<Header> none;
  const std::unique_ptr<Response> response = co_await insist(self, link, subject, std::move(body), none, until);
  json said = json::parse(response->body, nullptr, false);
  if (!said.is_object()) said = {{"error", {{"description", response->body}}}};
  co_return said;
}

Task<> make_streams(Context& self, std::shared_ptr<Link> link, TimeLeft until) {
  if (link->remembers_ns > 0) co_return;
  std::int64_t remembers_ns = std::numeric_limits<std::int64_t>::max();
  for (const char* what : {"letters", "states"}) {
    const std::string name = stream_of(*link, what);
    json wanted = {{"name", name},          {"subjects", {link->space() + "." + what + ".>"}},
                   {"retention", "limits"}, {"storage", "file"},
                   {"num_replicas", 1},     {"allow_direct", true}};
    if (what == std::string("states")) wanted["max_msgs_per_subject"] = 1;
    std::string body = wanted.dump(), create = "$JS.API.STREAM.CREATE." + name, look = "$JS.API.STREAM.INFO." + name;
    json said = co_await manage(self, link, std::move(create), std::move(body), until);
    // Somebody has made it otherwise, with more replicas say.
    if (said.value("error", json::object()).value("err_code", 0) == error_other_configuration) {
      std::string nothing;
      said = co_await manage(self, link, std::move(look), std::move(nothing), until);
    }
    if (said.contains("error"))
      throw RemoteError("the NATS server makes no stream " + name + ": " + said["error"].value("description", ""));
    const json config = said.value("config", json::object());
    if (!config.value("allow_direct", false))
      throw RemoteError("the stream " + name +
                        " of the NATS server does not allow direct reading (allow_direct), which takes version 2.9");
    remembers_ns = std::min(remembers_ns, config.value("duplicate_window", std::int64_t(0)));
  }
  if (remembers_ns <= 0)
    throw RemoteError("the NATS server's streams for journals have no duplicate_window, so messages could count twice");
  link->remembers_ns = remembers_ns;
}

// Wakes the agent that waits for messages.
struct Bell {
  Bell(Core& rings_in, Address wakes) : core(rings_in), agent(wakes) {}
  void ring() {
    const std::lock_guard lock(mutex);
    has_rung = true;
    if (std::exchange(waits, false)) core.wake(agent, ticket);
  }
  // False where it has rung since.
  bool wait_with(std::uint64_t with) {
    const std::lock_guard lock(mutex);
    ticket = with;
    waits = !has_rung;
    return waits;
  }
  void expect() {
    const std::lock_guard lock(mutex);
    has_rung = waits = false;
  }
  Core& core;
  const Address agent;
  std::mutex mutex;  // of what follows
  bool has_rung = false, waits = false;
  std::uint64_t ticket = 0;
};

// Whom a reader's bell does not answer: the agent itself, which has been started again after it hung.
std::string signature(const Context& self, const std::string& id) { return id + "/" + std::to_string(self.address()); }

}  // namespace

struct Journal::Place {
  std::shared_ptr<Link> link;
  std::string name, state = {};
  std::uint64_t version = 0, read = 0, purged = 0;
  std::size_t read_bytes = 0;  // since then
  std::shared_ptr<Bell> bell = {};
  std::shared_ptr<void> listens = {};
};

Task<> Remote::write(Context& self, std::string journal, std::string body, Duration within) const {
  const std::shared_ptr<Link> link = link_;
  const TimeLeft until(within);
  const std::string subject = link->messages_of(checked_name(journal));
  co_await make_streams(self, link, until);
  std::vector<Header> none;
  co_await store(self, link, subject, std::move(body), std::move(none), until);
  link->publish(link->reader_of(journal), "");
}

// Whoever has it may save while this looks at the state: then it looks again.
Task<Journal> Journal::open(Context& self, Remote remote, std::string name, Duration within) {
  for (const TimeLeft until(within);;) {
    try {
      co_return co_await take(self, remote, name, until.left(within), Reader::any);
    } catch (const Superseded&) {
      if (until.is_over()) throw;
    }
  }
}

// Who waits for a free journal looks at the state first and then whether somebody reads: a reader listens before it
// writes, so of two who find nobody only one can still write.
Task<Journal> Journal::take(Context& self, Remote remote, std::string name, Duration within, Reader reader) {
  const auto place = std::make_shared<Place>(Place{.link = remote.link_, .name = checked_name(name)});
  const std::shared_ptr<Link> link = place->link;
  const TimeLeft until(within);
  co_await make_streams(self, link, until);
  const std::string subject = link->state_of(name), wanted = json{{"last_by_subj", subject}}.dump();
  std::vector<Header> none;
  const std::unique_ptr<Response> last =
      co_await insist(self, link, "$JS.API.DIRECT.GET." + stream_of(*link, "states"), wanted, none, until);
  std::string stored = "0\n";
  if (last->status != nothing_there) {
    if (last->status != 0) throw RemoteError("the NATS server does not give out the state of " + name);
    place->version = last->sequence;
    stored = last->body;
  }
  const std::size_t end = std::min(stored.find('\n'), stored.size() - 1);
  place->read = place->purged = std::strtoull(stored.c_str(), nullptr, 10);
  place->state = stored.substr(end + 1);
  if (reader != Reader::any) {
    std::string place_of_reader = link->reader_of(name), own = signature(self, link->process());
    const std::unique_ptr<Response> there =
        co_await ask_server(self, link, std::move(place_of_reader), std::move(own), none, ping_within);
    if (there ? there->status != nobody_there : reader == Reader::absent)
      throw Superseded("another agent reads the journal " + name);
  }
  const auto bell = std::make_shared<Bell>(self.core(), self.address());
  place->bell = bell;
  place->listens =
      link->listen(link->reader_of(name), [bell, own = signature(self, link->process())](std::string_view from) {
        bell->ring();
        // One that was given up because it hung still listens, and reads no more.
        const bool reads = from != own && bell->core.lives(bell->agent);
        return reads ? std::optional<std::string>("") : std::nullopt;
      });
  // Written again, it has another number, and who had the journal knows only the last one.
  std::vector<Header> expected{{"Nats-Expected-Last-Subject-Sequence", std::to_string(place->version)}};
  place->version = co_await store(self, link, subject, std::move(stored), std::move(expected), until);
  co_return Journal(place);
}

Task<Journal> Journal::stand_by(Context& self, Remote remote, std::string name) {
  const std::shared_ptr<Link> link = remote.link_;
  const std::string subject = link->reader_of(checked_name(name)), own = signature(self, link->process());
  for (int unanswered = 0;;) {
    std::vector<Header> none;
    const std::unique_ptr<Response> reader = co_await ask_server(self, link, subject, own, none, ping_within);
    unanswered = reader ? 0 : unanswered + 1;
    if ((reader && reader->status == nobody_there) || unanswered == pings_unanswered) {
      const Reader found = std::exchange(unanswered, 0) == 0 ? Reader::absent : Reader::hangs;
      try {
        co_return co_await take(self, remote, name, open_within, found);
      } catch (const Superseded&) {  // another was faster
      }
    }
    co_await self.sleep(ping_every);
  }
}

const std::string& Journal::state() const { return place_->state; }
const std::string& Journal::name() const { return place_->name; }

Task<std::optional<std::string>> Journal::next(Context& self, Duration within) {
  const std::shared_ptr<Place> place = place_;
  const std::shared_ptr<Link> link = place->link;
  const TimeLeft until(within);
  const std::string subject = "$JS.API.DIRECT.GET." + stream_of(*link, "letters"),
                    messages = link->messages_of(place->name);
  for (Duration wait = first_try;; wait = std::min(2 * wait, last_try)) {
    place->bell->expect();
    const std::string wanted = json{{"seq", place->read + 1}, {"next_by_subj", messages}}.dump();
    std::vector<Header> none;
    const std::unique_ptr<Response> response = co_await ask_server(self, link, subject, wanted, none, until.left(wait));
    if (response && response->status == 0) {
      place->read = response->sequence;
      place->read_bytes += response->body.size();
      co_return std::optional<std::string>(std::move(response->body));
    }
    if (until.is_over()) co_return std::nullopt;
    if (!response) continue;
    if (response->status == nobody_there) {
      co_await self.sleep(until.left(retry_wait));
    } else if (response->status == nothing_there) {
      wait = first_try;
      const std::uint64_t ticket = self.new_ticket();
      if (place->bell->wait_with(ticket)) co_await Wait(self, ticket, until.left(look_every));
    } else {
      throw RemoteError("the NATS server does not give out the messages of " + place->name);
    }
  }
}

Task<> Journal::write(Context& self, std::string state, Duration within) {
  const std::shared_ptr<Place> place = place_;
  const std::shared_ptr<Link> link = place->link;
  const TimeLeft until(within);
  std::string body = std::to_string(place->read) + "\n" + state;
  std::vector<Header> expected{{"Nats-Expected-Last-Subject-Sequence", std::to_string(place->version)}};
  place->version = co_await store(self, link, link->state_of(place->name), std::move(body), std::move(expected), until);
  place->state = std::move(state);
  if (place->read - place->purged < purge_after && place->read_bytes < purge_after_bytes) co_return;
  place->purged = place->read;
  place->read_bytes = 0;
  const json done = {{"filter", link->messages_of(place->name)}, {"seq", place->read + 1}};
  link->publish("$JS.API.STREAM.PURGE." + stream_of(*link, "letters"), done.dump());
}

}  // namespace workloads::agents
