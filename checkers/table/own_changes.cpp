#include "checkers/table/own_changes.hpp"

namespace sempervivum::checkers {

void OwnChanges::add(std::span<const netlink::IpvsChange> changes) {
  using Change = netlink::IpvsChange::Kind;
  const std::scoped_lock lock{mutex_};
  for (const auto &change : changes) {
    if (change.kind == Change::add_service || change.kind == Change::remove_service)
      services_.insert(change.service.key);
    else if (change.kind != Change::set_service)
      servers_.emplace(change.service.key, change.destination.key);
  }
}

void OwnChanges::add_flush() {
  const std::scoped_lock lock{mutex_};
  is_flushed_ = true;
}

ForeignChanges OwnChanges::subtract_from(ForeignChanges found) const {
  const std::scoped_lock lock{mutex_};
  if (is_flushed_) return {};
  for (const auto &service : services_) found.erase(service);
  for (const auto &[service, server] : servers_)
    if (const auto changed = found.find(service); changed != found.end()) changed->second.servers.erase(server);
  std::erase_if(found, [](const auto &service) { return service.second == ForeignServiceChange{}; });
  return found;
}

}  // namespace sempervivum::checkers
