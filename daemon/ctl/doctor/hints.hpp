/// The notes about what is normal at one site and an outage at another. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "daemon/ctl/doctor/evidence.hpp"
#include "daemon/ctl/doctor/records.hpp"
#include "vrrp/examination/diagnosis.hpp"

namespace sempervivum::ctl {

/// `diagnoses` has one entry for each instance of the evidence.
std::vector<DoctorNote> doctor_hints(const Evidence &evidence, std::span<const vrrp::Diagnosis> diagnoses);

/// Keeps the first three findings or notes of each name. The last of these says how many more there are.
template <class Item>
std::vector<Item> condensed(std::vector<Item> items) {
  constexpr std::size_t max_alike = 3;
  std::map<std::optional<std::string>, std::pair<std::size_t, std::size_t>> counts;
  for (const auto &item : items) ++counts[item.name].first;
  std::vector<Item> kept;
  for (auto &item : items) {
    auto &[total, shown] = counts[item.name];
    if (++shown > max_alike) continue;
    if (shown == max_alike && total > max_alike)
      item.text += " (and " + std::to_string(total - max_alike) + " more like this)";
    kept.push_back(std::move(item));
  }
  return kept;
}

}  // namespace sempervivum::ctl
