// Where the linker puts functions changes how fast some loops run, by several per cent and for no reason of their own.
// So an executable that we built is linked again and again with its sections in random order: what layout does to a
// benchmark becomes spread between pairs, which the interval knows how to treat, instead of a bias that repeats itself.
// The layouts also take turns at the offsets that a function can have in its cache line (function_order.h).
// Source: C. Curtsinger and E. D. Berger, "STABILIZER: statistically sound performance evaluation", 2013.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace harness {

// Layouts whose numbers differ by a multiple of this have their functions at the same offset.
inline constexpr std::size_t alignment_count = 4;

// Most changes reach no benchmark, and then no layout is needed: the build keeps what linking needs, and the layouts
// are linked before the first launch.

// Keeps all that lld needs to link the executable `named` (absolute, built by Ninja in one of the folders above it)
// again, beside `kept`, which may be the same file, and the same for the shared libraries that Ninja built for it. The
// link command is the build system's own. Returns why it cannot be linked by lld, or "". The last two parameters aren't
// used: layouts take their run path from `kept`.
std::string keep_link(const std::string& named, const std::string& kept, const std::string& source = "",
                      const std::string& final = "");

// Removes the layouts of an earlier program at `kept`, and what they were linked from.
void remove_layouts(const std::string& kept);

// Where the linker's input is kept for the program at `kept`: a tar file that lld wrote itself, or a folder with what
// Go's linker read (link_recorder.h).
enum class Linker { lld, go };
std::string link_inputs_of(const std::string& kept, Linker linker);

// Returns the folder with lld's tar files for the project's shared libraries. Each has the name by which the program
// loads the library.
std::string library_inputs_of(const std::string& kept);

// Links the first `count` layouts of a kept executable, each with another order of its text sections, to
// `kept`.layout-NN; without a number, all. Nothing where they are there already, or where it has none.
void link_layouts(const std::string& kept);
void link_layouts(const std::string& kept, int count);
inline constexpr std::size_t layouts_in_lot = 8;  // linked at a time

// Names a library that the program needs and the loader doesn't find; "" if there's none.
std::string missing_library(const std::string& program);

// A file with this name says that a layout of `kept` has worked like the program itself.
std::string layouts_checked_file(const std::string& kept);

// The layouts that a kept executable has or will have, by their names.
std::vector<std::string> layout_names(const std::string& kept);

// Whether a file is kept for layouts or is one.
bool is_for_layouts(const std::string& path);

}  // namespace harness
