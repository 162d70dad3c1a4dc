#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>
#include <vector>

#include "vrrp/dump/data_dump_objects.hpp"
#include "vrrp/dump/dump_page.hpp"
#include "vrrp/dump/dump_words.hpp"
#include "vrrp/dump/pages.hpp"
#include "vrrp/dump/shown_instance.hpp"

namespace sempervivum::vrrp {
namespace {

using std::chrono::duration_cast;

std::int64_t whole(base::Duration duration) { return duration_cast<std::chrono::seconds>(duration).count(); }
std::int64_t micro(base::Duration duration) { return duration_cast<std::chrono::microseconds>(duration).count(); }

/// "1795433003.141847 (Mon Nov 23 11:23:23.141847 2026)"
std::string stamp(double when) {
  const auto seconds = static_cast<std::time_t>(when);
  const auto fraction = fmt::format("{:.6f}", when - static_cast<double>(seconds)).substr(1);
  std::tm local{};
  localtime_r(&seconds, &local);
  std::array<char, 64> before{};
  std::array<char, 16> year{};
  std::strftime(before.data(), before.size(), "%a %b %e %H:%M:%S", &local);
  std::strftime(year.data(), year.size(), "%Y", &local);
  return fmt::format("{:.6f} ({}{} {})", when, before.data(), fraction, year.data());
}

/// A deadline of our clock as the time of day.
double time_of(base::Instant deadline) {
  const auto left = std::chrono::duration<double>(deadline - base::Clock::now());
  return (std::chrono::duration<double>(std::chrono::system_clock::now().time_since_epoch()) + left).count();
}

base::Instant next_deadline(const Router &router) {
  return router.deadline(Timer::advert).value_or(router.deadline(Timer::master_down).value_or(base::Clock::now()));
}

/// One row per AuthType.
constexpr std::array authentication_words{"none", "SIMPLE_PASSWORD", "IPSEC_AH"};

class InstancePage {
 public:
  InstancePage(DumpPage &page, const DumpView &view, const Instance &instance)
      : page_{page},
        view_{view},
        instance_{instance},
        plan_{instance.plan()},
        settings_{settings_of(view, instance)},
        link_{own_link(view, instance)},
        router_{instance.router()} {}

  void write() {
    write_state();
    write_address();
    write_announcing();
    write_priority();
    write_resources();
    write_trackers();
    write_notification();
  }

 private:
  void write_state() {
    page_.line(" VRRP Instance = {}", plan_.name);
    page_.line("   VRRP Version = {}", router_.config().version == Version::v2 ? 2 : 3);
    if (const auto *group = instance_.group()) page_.line("   Sync group = {}", group->plan().name);
    if (plan_.family == base::Family::ipv6) page_.line("   Using Native IPv6");
    page_.line("   State = {}", to_words(router_.state()));
    if (router_.state() == State::backup) write_master();
    write_flags();
    page_.line("   Wantstate = {}", to_words(wanted_state()));
    const auto &faults = instance_.health().faults;
    page_.line("   Number of config faults = 0");
    page_.line("   Number of interface and track script faults = {}", faults.size());
    if (!faults.empty()) page_.line("   Fault reasons = {}", describe(faults));
    page_.line("   Number of track scripts init = {}", instance_.health().ready ? 0 : 1);
    page_.line("   Last transition = {}", stamp(instance_.last_transition()));
    const bool waits = router_.state() != State::fault;
    page_.line("   Read timeout = {}", waits ? stamp(time_of(next_deadline(router_))) : "DISABLED");
    page_.line("   Master down timer = {} usecs", micro(router_.master_down_interval()));
  }

  /// Whom a backup follows.
  void write_master() {
    const auto &master = router_.master();
    page_.line("   Master router = {}", (master ? master->sender : base::IpAddress::any(plan_.family)).to_string());
    page_.line("   Master priority = {}", master ? master->priority.value() : 0);
    if (master && router_.config().version == Version::v3)
      page_.line("   Master advert int = {:.2f} sec", base::in_seconds(master->interval));
  }

  void write_flags() {
    const bool misplaced = settings_.check_unicast_src && !plan_.unicast();
    const bool any = plan_.unicast() || misplaced || plan_.source || !plan_.track_primary || link_ != nullptr ||
                     plan_.skip_check_addresses || plan_.promote_secondaries || router_.config().nopreempt ||
                     settings_.garp_extra_if;
    page_.line("   Flags:{}", any ? "" : " none");
    if (plan_.unicast()) page_.line("     Using unicast");
    if (misplaced) page_.line("     Unicast config option specified but using multicast");
  }

  State wanted_state() const {
    return settings_.state == parser::InitialState::master ? State::master : router_.state();
  }

  void write_address() {
    write_interface();
    if (!plan_.track_primary) page_.line("   VRRP interface tracking disabled");
    if (plan_.skip_check_addresses) page_.line("   Skip checking advert IP addresses");
    if (settings_.strict_mode.value_or(false)) page_.line("   Enforcing strict VRRP compliance");
    const auto source = instance_.source();
    page_.line("   Using src_ip = {}{}", source.is_any() ? "(none)" : source.to_string(),
               plan_.source ? " (from configuration)" : "");
    if (plan_.unicast()) return;
    const auto *link = view_.picture.link(plan_.interface);
    const bool has_scope = plan_.family == base::Family::ipv6 && link != nullptr;
    page_.line("   Multicast address {}{}", plan_.multicast_group.to_string(),
               has_scope ? fmt::format(", ifindex {}", link->index.value()) : "");
  }

  void write_interface() {
    if (link_ == nullptr) return page_.line("   Interface = {}", plan_.interface.view());
    const auto *there = view_.picture.link(link_->name);
    const bool up = there != nullptr && there->is_up();
    if (std::holds_alternative<netlink::Ipvlan>(link_->kind)) {
      page_.line("   Use IPVLAN, i/f {}, is_up = {}", link_->name, true_false(up));
      return page_.line("   Interface = {}, ipvlan on {}", link_->name, link_->base);
    }
    const bool from_base = plan_.interface != link_->name;
    page_.line("   Use VMAC, i/f name {}, is_up = {}, xmit_base = {}", link_->name, true_false(up),
               true_false(from_base));
    page_.line("   Interface = {}, vmac on {}{}", link_->name, link_->base, from_base ? ", xmit base i/f" : "");
  }

  void write_announcing() {
    const auto &config = router_.config();
    const auto &announce = config.announce;
    page_.line("   Gratuitous ARP delay = {}", whole(announce.delay));
    page_.line("   Gratuitous ARP repeat = {}", announce.repeat);
    page_.line("   Gratuitous ARP refresh = {}", whole(announce.refresh));
    page_.line("   Gratuitous ARP refresh repeat = {}", announce.refresh_repeat);
    page_.line("   Gratuitous ARP lower priority delay = {}", whole(announce.lower_priority_delay));
    page_.line("   Gratuitous ARP lower priority repeat = {}", announce.lower_priority_repeat);
    page_.line("   Down timer adverts = {}", config.down_timer_adverts);
    page_.line("   Send advert after receive lower priority advert = {}", true_false(!config.lower_priority_no_advert));
    page_.line("   Send advert after receive higher priority advert = {}",
               true_false(config.higher_priority_send_advert));
  }

  void write_priority() {
    const auto &config = router_.config();
    page_.line("   Virtual Router ID = {}", config.vrid.value());
    page_.line("   Priority = {}", config.priority.value());
    page_.line("   Effective priority = {}", router_.priority().value());
    page_.line("   Total priority = {}", instance_.health().unclamped);
    if (config.version == Version::v2)
      page_.line("   Advert interval = {} sec", whole(config.advert_interval));
    else
      page_.line("   Advert interval = {} milli-sec", micro(config.advert_interval) / 1000);
    const auto &master = router_.master();
    if (config.version == Version::v3 && master && router_.state() == State::backup)
      page_.line("   Master advert interval = {} milli-sec", micro(master->interval) / 1000);
    page_.line("   Accept = {}", enabled(accepts(view_, instance_)));
    page_.line("   Preempt = {}", enabled(!config.nopreempt));
    if (config.preempt_delay > base::Duration::zero())
      page_.line("   Preempt delay = {} secs", seconds_in_words(config.preempt_delay));
    page_.line("   Promote_secondaries = {}", enabled(plan_.promote_secondaries && link_ == nullptr));
    if (settings_.debug > 0) page_.line("   Debug level = {}", settings_.debug);
    if (config.version == Version::v2)
      page_.line("   Authentication type = {}", authentication_words[static_cast<std::size_t>(plan_.auth)]);
    if (plan_.auth != AuthType::none) page_.line("   Password = {}", masked_password);
  }

  void write_resources() {
    const auto write = [this](const PlannedAddress &address) {
      page_.line("     {}", address_words(view_, instance_, address));
    };
    if (!plan_.addresses.empty()) page_.line("   Virtual IP ({}):", plan_.addresses.size());
    std::ranges::for_each(plan_.addresses, write);
    if (!plan_.excluded.empty()) page_.line("   Virtual IP Excluded :");
    std::ranges::for_each(plan_.excluded, write);
    if (plan_.unicast()) write_peers();
    page_.line("   fd_in {}, fd_out {}", instance_.descriptor(), instance_.descriptor());
    if (!plan_.routes.empty()) page_.line("   Virtual Routes :");
    for (const auto &route : plan_.routes) page_.line("     {}", dump_words(route));
    if (!plan_.rules.empty()) page_.line("   Virtual Rules :");
    for (const auto &rule : plan_.rules) page_.line("     {}", dump_words(rule));
  }

  void write_peers() {
    page_.line("   Unicast TTL = {}", plan_.ttl);
    page_.line("   Check unicast src : {}", yes_no(plan_.check_unicast_source));
    page_.line("   Unicast Peer :");
    for (const auto &peer : plan_.peers)
      page_.line("     {} min_ttl {} max_ttl {}", peer.address.to_string(), peer.min_ttl, peer.max_ttl);
    page_.line("   Unicast checksum compatibility = no");
  }

  void write_tracks(std::string_view title, const std::vector<TrackedScript> &tracks, std::string_view comma) {
    if (!tracks.empty()) page_.line("   {} :", title);
    for (const auto &track : tracks)
      page_.line("     {}{} weight {}{}", track.name, comma, track.weight, track.reverse ? " reverse" : "");
  }

  void write_trackers() {
    write_tracks("Tracked interfaces", tracked_interfaces(view_, instance_), "");
    write_tracks("Tracked scripts", plan_.scripts, "");
    write_tracks("Tracked files", plan_.files, ",");
    write_tracks("Tracked processes", plan_.processes, ",");
    write_tracks("Tracked BFDs", plan_.bfds, ":");
  }

  void write_notification() {
    page_.line("   Using smtp notification = {}", yes_no(plan_.notify.mails));
    page_.line("   Notify deleted = {}", plan_.notify.reports_deleted ? "Deleted" : "Fault");
    write_scripts(page_, plan_.notify);
    page_.line("   Notify priority changes = {}", true_false(plan_.notify.tells_priority));
  }

  DumpPage &page_;
  const DumpView &view_;
  const Instance &instance_;
  const InstancePlan &plan_;
  const parser::VrrpInstance &settings_;
  /// Its virtual interface, or null.
  const VirtualLinkPlan *link_;
  const Router &router_;
};

/// One that has none is alone.
bool is_same_socket(const Instance &one, const Instance &other) {
  return &one == &other || (one.descriptor() >= 0 && one.descriptor() == other.descriptor());
}

void write_sockets(DumpPage &page, const DumpView &view) {
  page.section("VRRP Sockpool");
  std::vector<const Instance *> shown;
  for (const auto &instance : view.instances) {
    const auto shares = [&](const auto *other) { return is_same_socket(*other, *instance); };
    if (std::ranges::any_of(shown, shares)) continue;
    shown.push_back(instance.get());
    const auto &plan = instance->plan();
    page.line(" fd_in {} fd_out = {}", instance->descriptor(), instance->descriptor());
    page.line("   Interface = {}", plan.interface.view());
    page.line("   Family = {}", plan.family == base::Family::ipv4 ? "IPv4" : "IPv6");
    page.line("   Protocol = {}", plan.auth == AuthType::ah ? "AH" : "VRRP");
    page.line("   Type = {}", plan.unicast() ? "Unicast" : "Multicast");
    if (plan.unicast()) page.line("   Address = {}", instance->source().to_string());
    page.line("   Rx buf size = 0");
    page.line("   VRRP instances");
    for (const auto &other : view.instances)
      if (is_same_socket(*other, *instance))
        page.line("     {} vrid {}", other->plan().name, other->plan().router.vrid.value());
  }
}

}  // namespace

std::string data_dump(const DumpView &view) {
  DumpPage page;
  write_static_resources(page, view);
  if (!view.instances.empty()) page.section("VRRP Topology");
  for (const auto &instance : view.instances) InstancePage{page, view, *instance}.write();
  write_sockets(page, view);
  write_objects(page, view);
  write_counters(page, view);
  return page.take();
}

}  // namespace sempervivum::vrrp
