/// What the routers of a process were told lately: enough to live it again (replay.hpp).
///
/// There are two halves. When the newer one is full it becomes the older, and what that had is
/// gone. Each has, of every router it tells of, a snapshot from before its first input there; so a
/// half stands for itself, and whoever is told nothing costs nothing.
///
/// Pure; one record for all routers of a thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "vrrp/protocol/router.hpp"

namespace sempervivum::vrrp {

/// An input, and what went before it unsaid: adverts that changed nothing, of the master that is
/// followed or our own.
struct RecordedInput {
  RouterInput input;
  /// Since the input before; 0: none.
  std::uint32_t adverts = 0;
  base::Instant last_advert{};
};

/// What befell one router, in order.
struct RecordedLife {
  std::string name;
  RouterState before;
  std::vector<RecordedInput> inputs;
};

class InputRecord {
 public:
  /// Of one router: where the record has it.
  class Place {
    friend InputRecord;
    std::uint32_t half_ = 0;
    std::uint32_t life_ = 0;
    std::uint64_t adverts_ = 0;
    base::Instant last_{};
  };

  /// Of each half.
  static constexpr std::size_t most_inputs = 1024;
  static constexpr std::size_t most_lives = 512;

  /// `adverts`: how many the router has heard and sent so far.
  void note(std::string_view name, Place &place, const Router &before, const RouterInput &input, std::uint64_t adverts);
  /// By the order in which they began.
  std::vector<RecordedLife> lives() const;

 private:
  struct Beginning {
    std::string name;
    RouterState before;
    /// In the older half; it goes on from there.
    std::optional<std::uint32_t> earlier;
  };
  struct Entry {
    std::uint32_t life;
    RecordedInput recorded;
  };
  struct Half {
    std::vector<Beginning> lives;
    std::vector<Entry> inputs;
  };
  std::uint32_t life_of(std::string_view name, Place &place, const Router &before);

  Half older_;
  Half newer_;
  /// Of the newer; no router has a place in 0.
  std::uint32_t number_ = 1;
};

}  // namespace sempervivum::vrrp
