#include "harness/cli/app.h"

#include <CLI/CLI.hpp>
#include <cstdint>
#include <optional>

namespace cli {

Option Option::required() const { return Option(option_->required()); }
Option Option::repeatable() const { return Option(option_->allow_extra_args(false)); }
Option Option::list() const { return Option(option_->delimiter(',')).repeatable(); }
Option Option::within(int least, int most) const { return Option(option_->check(CLI::Range(least, most))); }
Option Option::within(double least, double most) const { return Option(option_->check(CLI::Range(least, most))); }
Option Option::one_of(const std::vector<std::string>& words) const {
  return Option(option_->check(CLI::IsMember(words)));
}

template <class Value>
Option App::add_option(const std::string& names, Value& value, const std::string& help) const {
  return Option(app_->add_option(names, value, help));
}
template Option App::add_option(const std::string&, std::string&, const std::string&) const;
template Option App::add_option(const std::string&, std::vector<std::string>&, const std::string&) const;
template Option App::add_option(const std::string&, int&, const std::string&) const;
template Option App::add_option(const std::string&, double&, const std::string&) const;
template Option App::add_option(const std::string&, std::int64_t&, const std::string&) const;
template Option App::add_option(const std::string&, std::uint64_t&, const std::string&) const;
template Option App::add_option(const std::string&, std::optional<std::uint64_t>&, const std::string&) const;

Option App::add_option_with(const std::string& names, std::function<void(const std::string&)> take,
                            const std::string& help) const {
  return Option(app_->add_option_function(names, std::move(take), help));
}

void App::add_flag(const std::string& names, bool& value, const std::string& help) const {
  app_->add_flag(names, value, help);
}

App App::add_part(const std::string& name, const std::string& help) const {
  app_->require_subcommand(1);
  return *app_->add_subcommand(name, help);
}

bool App::is_given() const { return app_->parsed(); }
bool App::is_given(const std::string& option) const { return app_->get_option(option)->count() > 0; }

}  // namespace cli
