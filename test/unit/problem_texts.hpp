/// The problems that components report, in a form that a test can compare.
#pragma once

#include <boost/describe/enum_to_string.hpp>
#include <string>
#include <vector>

#include "base/problem.hpp"

namespace sempervivum::test {

/// Calls add_problems() with the further arguments. Returns texts such as "WARNING shortage: TEXT".
template <class Component, class... Arguments>
std::vector<std::string> problem_texts(const Component &component, const Arguments &...arguments) {
  base::Problems problems;
  component.add_problems(problems, arguments...);
  std::vector<std::string> texts;
  texts.reserve(problems.list.size());
  for (const auto &problem : problems.list)
    texts.push_back(std::string{to_string(problem.level)} + " " + boost::describe::enum_to_string(problem.kind, "?") +
                    ": " + problem.text);
  return texts;
}

}  // namespace sempervivum::test
