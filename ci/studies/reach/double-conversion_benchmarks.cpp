// Converts numbers to text and back, which exercises tables of powers, constants and operators.
#include <cstring>

#include "benchmarks.h"
#include "double-conversion/double-conversion.h"

namespace {

using double_conversion::DoubleToStringConverter;
using double_conversion::StringBuilder;
using double_conversion::StringToDoubleConverter;

constexpr double numbers[] = {0.1,     1.0 / 3,     123456789.125, 5e-324, 1.7976931348623157e308,
                              -2.5e-7, 1e21,        6.02e23,       4.35,   9007199254740993.0,
                              1e-5,    299792458.0, 0.5,           3.0e100};

template <class Write>
void write_all(benchmark::State& state, Write write) {
  char buffer[400];
  for (const double number : numbers) {
    StringBuilder builder(buffer, sizeof buffer);
    state.take(std::uint64_t(write(number, &builder)));
    state.take(builder.Finalize());
  }
}
void BM_shortest(benchmark::State& state) {
  write_all(state, [](double n, StringBuilder* to) {
    return DoubleToStringConverter::EcmaScriptConverter().ToShortest(n, to);
  });
}
void BM_fixed(benchmark::State& state) {
  write_all(state, [](double n, StringBuilder* to) {
    return DoubleToStringConverter::EcmaScriptConverter().ToFixed(n, 7, to);
  });
}
void BM_precision(benchmark::State& state) {
  write_all(state, [](double n, StringBuilder* to) {
    return DoubleToStringConverter::EcmaScriptConverter().ToPrecision(n, 30, to);
  });
}
void BM_read(benchmark::State& state) {
  const StringToDoubleConverter converter(
      StringToDoubleConverter::ALLOW_HEX | StringToDoubleConverter::ALLOW_TRAILING_JUNK, 0.0, 1.0, "inf", "nan");
  for (const char* text : {"3.14159", "1e-320", "0x1F", "123456789012345678901234567890", "2.2250738585072011e-308",
                           "-inf", "9.5e5x", "1.00000000000000011102230246251565404236316680908203125"}) {
    int used = 0;
    const double number = converter.StringToDouble(text, int(std::strlen(text)), &used);
    std::uint64_t bits = 0;
    std::memcpy(&bits, &number, sizeof bits);
    state.take(bits + std::uint64_t(used));
  }
}

const Named all[] = {
    {"BM_shortest", BM_shortest}, {"BM_fixed", BM_fixed}, {"BM_precision", BM_precision}, {"BM_read", BM_read}};

}  // namespace

int main(int arguments, char** values) { return run_named(all, arguments, values); }
