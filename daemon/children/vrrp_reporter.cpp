#include "daemon/children/vrrp_reporter.hpp"

#include <boost/asio/post.hpp>
#include <deque>
#include <iterator>

#include "daemon/api/record.hpp"
#include "vrrp/dump/pages.hpp"
#include "vrrp/dump/status.hpp"

namespace sempervivum::daemon {
namespace {

/// Instances per loop iteration. Each batch takes about 0.1 ms.
constexpr std::size_t copied_at_once = 32;
constexpr std::size_t dumped_at_once = 4;

}  // namespace

void VrrpReporter::report(ReportKind kind, const ReportCallback &to) {
  take_turns(std::make_shared<const Step>(kind == ReportKind::json_dump ? dumping(to) : copying(to)));
}

void VrrpReporter::take_turns(const std::shared_ptr<const Step> &step) {
  if ((*step)()) return;
  boost::asio::post(io_, lifeline_.guard([this, step] { take_turns(step); }));
}

VrrpReporter::Step VrrpReporter::copying(const ReportCallback &to) {
  return [this, to, all = std::make_shared<std::deque<vrrp::InstanceStatus>>()] {
    auto part = vrrp::take_instances(view_(), all->size(), copied_at_once);
    const bool last = part.size() < copied_at_once;
    std::ranges::move(part, std::back_inserter(*all));
    if (last) write([to, all] { to(record::to_json(*all)); });
    return last;
  };
}

VrrpReporter::Step VrrpReporter::dumping(const ReportCallback &to) {
  return [this, to, dump = std::make_shared<vrrp::JsonDump>(vrrp::JsonDump::Commands::names)] {
    const bool last = dump->add(view_(), dumped_at_once);
    if (last) write([to, dump] { to(dump->take()); });
    return last;
  };
}

/// If no thread starts, write on the loop: a child that does not reply counts as hung.
void VrrpReporter::write(const std::function<void()> &work) {
  writer_ = std::make_unique<event::SideThread>();
  if (writer_->begin(work, "status")) return;
  writer_.reset();
  work();
}

}  // namespace sempervivum::daemon
