// Finds the data members of a struct, a class or a union in source text, by their indentation.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace harness {

// If this line, counted from 1, begins a type or declares one of its data members, this returns the names of all its
// data members. Otherwise, it returns nothing.
std::set<std::string> members_laid_out_by(const std::vector<std::string>& lines, int number);

}  // namespace harness
