/// Iteration over the members of a struct that BOOST_DESCRIBE_STRUCT lists.
#pragma once

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>
#include <boost/describe/members.hpp>
#include <boost/mp11/algorithm.hpp>
#include <string_view>
#include <type_traits>

namespace sempervivum::base {

template <class T>
concept Described = boost::describe::has_describe_members<T>::value;

/// Calls visit(name, member) in the order of the description. Members of base classes come first.
template <class T, class Visit>
void for_each_member(T &value, Visit visit) {
  using namespace boost::describe;
  using Members = describe_members<std::remove_const_t<T>, mod_public | mod_inherited>;
  boost::mp11::mp_for_each<Members>([&](auto member) { visit(std::string_view{member.name}, value.*member.pointer); });
}

}  // namespace sempervivum::base
