// Parses numbers in locale-specific notations, as spreadsheets save them: most of Europe writes 1.170,5, France 1 170,5
// and Switzerland 1'170.5. If nothing in a file shows whether 1.170 means 1170, the number is rejected.
#pragma once

#include <array>
#include <map>
#include <string>

namespace harness {

class Decimals {
 public:
  // `separator` is the column separator. If it's a semicolon, the decimal separator is probably a comma.
  explicit Decimals(char separator = ',') : separator_(separator) {}

  // Records a number's notation. Call it for all numbers of the file before converting any. `group` identifies
  // comparable values, such as all times in ns.
  void see(const std::string& text, const std::string& group = "");
  // Returns the number with a decimal point and no thousands separators. Other text is returned unchanged. Throws
  // BadFormat if the number is ambiguous, such as 1.170 in a file that also has 900.
  std::string with_point(const std::string& text, const std::string& group = "") const;
  // For a column of whole numbers. Returns other text unchanged, such as 1.000 in a file with decimal points.
  std::string without_thousands_separators(const std::string& text) const;
  // Returns the first number whose separator was assumed to be a decimal separator without any evidence in the file, or
  // "". Such guesses are reported only for semicolon-separated files.
  std::string guessed() const;

 private:
  char separator_;
  std::array<bool, 2> part_thousands_ = {}, are_decimal_ = {};  // the evidence for point and for comma
  bool has_other_marks_ = false, has_long_ = false;             // numbers like 1'170 and 1170 were seen
  std::map<std::string, bool> has_short_;                       // whole numbers below 1000, by group
  std::string doubtful_;                                        // the first ambiguous number
};

// Appends a zero if the number is ambiguous: "1.171" becomes "1.1710", which can't be mistaken for 1171.
std::string unmistakable(std::string number);

}  // namespace harness
