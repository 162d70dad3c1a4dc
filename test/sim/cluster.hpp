/// Runs one scenario from its beginning to its end under a virtual clock.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/invariant_checker.hpp"
#include "sim/network.hpp"
#include "sim/node.hpp"
#include "sim/random.hpp"
#include "sim/scenario.hpp"
#include "sim/trace.hpp"

namespace sempervivum::sim {

/// Statistics of a run. Their sums over all seeds show that the scenarios exercise the protocol.
struct Statistics {
  std::uint64_t steps = 0;
  std::uint64_t adverts = 0;
  std::uint64_t missed = 0;
  std::uint64_t elections = 0;

  Statistics &operator+=(const Statistics &other);
};

class Cluster {
 public:
  Cluster(std::uint64_t seed, Defect broken, const Trace &trace);
  Cluster(const Cluster &) = delete;
  Cluster &operator=(const Cluster &) = delete;

  /// Throws Violation.
  Statistics run();

 private:
  base::Instant next_event();
  void step(base::Instant now);
  void inject(const Disturbance &disturbance);
  void apply_disturbance(const Disturbance &disturbance);
  void partition(std::uint64_t cut_off, base::Instant now);
  void deliver(base::Instant now);
  void fire(base::Instant now);
  void post(std::size_t from, base::Instant now);
  void missed(std::size_t from, std::size_t to, base::Instant now);

  Scenario scenario_;
  Random random_;
  const Trace *trace_;
  Network network_;
  InvariantChecker checker_;
  std::vector<Node> nodes_;
  std::size_t next_disturbance_ = 0;
  Statistics statistics_;
};

}  // namespace sempervivum::sim
