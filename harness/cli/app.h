// The door to CLI11, by which a verb says its options: CLI11's own headers take seconds to compile, in every file.
#pragma once

#include <functional>
#include <string>
#include <vector>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace cli {

// An option that was added, to say more of it.
class Option {
 public:
  explicit Option(CLI::Option* option) : option_(option) {}
  Option required() const;
  Option repeatable() const;  // --filter a --filter b, one value each time
  Option list() const;        // repeatable, and a,b are two values
  Option within(int least, int most) const;
  Option within(double least, double most) const;
  Option one_of(const std::vector<std::string>& words) const;

 private:
  CLI::Option* option_;
};

// A verb's command line, or that of a part of it. Names are as CLI11 takes them: "--out,-o"; without dashes it is by
// place.
class App {
 public:
  App(CLI::App& app) : app_(&app) {}
  // Value is text, texts or a number: app.cpp names them.
  template <class Value>
  Option add_option(const std::string& names, Value& value, const std::string& help) const;
  // Calls `take` with the text that was given.
  Option add_option_with(const std::string& names, std::function<void(const std::string&)> take,
                         const std::string& help) const;
  void add_flag(const std::string& names, bool& value, const std::string& help) const;
  // The part of a verb that is named after it, as merge of db; one of them must be.
  App add_part(const std::string& name, const std::string& help) const;
  // Once the command line is parsed: whether this part, or an option, was given.
  bool is_given() const;
  bool is_given(const std::string& option) const;

 private:
  CLI::App* app_;
};

}  // namespace cli
