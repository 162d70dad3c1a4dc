#include "vrrp/router/router_input.hpp"

#include "vrrp/router/router.hpp"

namespace sempervivum::vrrp {

std::string_view input_name(const RouterInput &input) {
  return std::visit([]<class T>(const T &) { return T::name; }, input);
}

bool has_time(const RouterInput &input) {
  return std::visit([]<class T>(const T &) { return !input::Untimed<T>; }, input);
}

void dispatch(Router &router, const RouterInput &input, base::Instant now, Effects &effects) {
  const auto apply = [&]<class T>(const T &typed) {
    if constexpr (input::Untimed<T>)
      router.apply(typed);
    else
      router.apply(typed, now, effects);
  };
  std::visit(apply, input);
}

}  // namespace sempervivum::vrrp
