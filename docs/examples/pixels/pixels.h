// A small library for images with one byte in each pixel.
#pragma once

#include <cstdint>
#include <span>

// Makes each pixel brighter, up to white.
void brighten(std::span<std::uint8_t> pixels, std::uint8_t amount);
