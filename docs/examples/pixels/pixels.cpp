#include "pixels.h"

#include <algorithm>

void brighten(std::span<std::uint8_t> pixels, std::uint8_t amount) {
  const auto brightest = std::uint8_t(255 - amount);
  for (std::uint8_t& pixel : pixels) pixel = std::uint8_t(std::min(pixel, brightest) + amount);
}
