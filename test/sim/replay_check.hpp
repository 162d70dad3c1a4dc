/// Records a router's inputs and replays them at the end: the decisions must be the same.
#pragma once

#include <string>
#include <vector>

#include "vrrp/router/input_record.hpp"
#include "vrrp/router/replay.hpp"

namespace sempervivum::sim {

class ReplayCheck final : public vrrp::RouterObserver {
 public:
  void on_input(const vrrp::Router &router, const vrrp::RouterInput &input, base::Instant at) override;
  void on_decision(const vrrp::Explain &decision, base::Instant at) override;

  /// Describes how the replay differs; empty if it does not.
  std::string difference() const;

 private:
  vrrp::InputRecord record_;
  vrrp::InputRecord::Cursor cursor_;
  std::vector<vrrp::ReplayedDecision> decisions_;
};

}  // namespace sempervivum::sim
