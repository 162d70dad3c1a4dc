#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/wall_time.hpp"
#include "vrrp/dump/data_dump_objects.hpp"
#include "vrrp/dump/dump_page.hpp"
#include "vrrp/dump/dump_text.hpp"
#include "vrrp/dump/pages.hpp"
#include "vrrp/dump/shown_instance.hpp"

namespace sempervivum::vrrp {
namespace {

using std::chrono::duration_cast;

std::int64_t whole(base::Duration duration) { return duration_cast<std::chrono::seconds>(duration).count(); }
std::int64_t micro(base::Duration duration) { return duration_cast<std::chrono::microseconds>(duration).count(); }

std::string stamp(double when) { return stamp_text(when, StampForm::fraction_in_time); }

base::Instant next_deadline(const Router &router) {
  return router.deadline(Timer::advert).value_or(router.deadline(Timer::master_down).value_or(base::Clock::now()));
}

/// One row per AuthType.
constexpr std::array authentication_names{"none", "SIMPLE_PASSWORD", "IPSEC_AH"};

/// One row per OldChecksum.
constexpr std::array old_checksum_names{"no", "config", "never"};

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
    if (page_.shows_state()) page_.line("   State = {}", to_string(router_.state()));
    if (follows_master()) write_master();
    write_flags();
    const auto wanted = page_.shows_state() ? wanted_state(view_, instance_) : configured_state(view_, instance_);
    page_.line("   Wantstate = {}", to_string(wanted));
    page_.line("   Number of config faults = {}", plan_.fault_without_peer && !plan_.unicast() ? 1 : 0);
    if (page_.shows_state()) write_timers();
  }

  void write_timers() {
    const auto is_pending = [this](const TrackRule &script) {
      return script.weight == 0 && view_.scripts.verdict(script.name) == Verdict::unknown;
    };
    page_.line("   Number of interface and track script faults = {}", instance_.health().faults.size());
    page_.line("   Number of track scripts init = {}",
               std::ranges::count_if(plan_.trackers_of(TrackKind::script), is_pending));
    page_.line("   Last transition = {}", stamp(instance_.last_transition()));
    const bool waits = router_.state() != State::fault;
    page_.line("   Read timeout = {}", waits ? stamp(base::wall_time(next_deadline(router_))) : "DISABLED");
    // keepalived makes an owner master by letting it wait for one microsecond.
    const bool is_owner = router_.state() == State::master && router_.config().priority == base::owner_priority &&
                          configured_state(view_, instance_) == State::master;
    page_.line("   Master down timer = {} usecs", is_owner ? 1 : micro(router_.master_down_interval()));
  }

  bool follows_master() const { return page_.shows_state() && router_.state() == State::backup; }

  base::Duration master_interval() const {
    return router_.master() ? router_.master()->interval : router_.config().advert_interval;
  }

  /// Writes the master that a backup follows.
  void write_master() {
    const auto &master = router_.master();
    page_.line("   Master router = {}", master ? master->sender.to_string() : "(null)");
    page_.line("   Master priority = {}", master ? master->priority.value() : 0);
    if (router_.config().version == Version::v3)
      page_.line("   Master advert int = {:.2f} sec", base::in_seconds(master_interval()));
  }

  const std::optional<parser::ExtraInterfaces> &extra_interfaces() const {
    return settings_.garp_extra_if ? settings_.garp_extra_if : view_.config.global.vrrp_garp_extra_if;
  }

  /// keepalived does not show the global vrrp_check_unicast_src with each instance.
  bool checks_source_itself() const {
    return settings_.check_unicast_src && !view_.config.global.vrrp_check_unicast_src;
  }

  void write_flags() {
    // keepalived does not count unicast_ttl among these options.
    const bool unicast_option = plan_.unicast() || checks_source_itself() || settings_.unicast_src_ip ||
                                settings_.unicast_fault_no_peer ||
                                settings_.old_unicast_checksum != parser::OldUnicastChecksum::automatic;
    const bool any = unicast_option || plan_.source || !plan_.track_primary || link_ != nullptr ||
                     plan_.skip_check_addresses || plan_.promote_secondaries || router_.config().nopreempt ||
                     settings_.use_vmac_addr || settings_.linkbeat_use_polling ||
                     (extra_interfaces() && extra_interfaces()->all);
    page_.line("   Flags:{}", any ? "" : " none");
    if (plan_.unicast()) page_.line("     Using unicast");
    if (unicast_option && !plan_.unicast()) page_.line("     Unicast config option specified but using multicast");
    if (plan_.fault_without_peer) page_.line("     If unicast go to fault state if no peers");
  }

  void write_address() {
    write_virtual_link();
    write_interface();
    if (!plan_.vrf.empty()) page_.line("   VRF = {}", plan_.vrf.view());
    if (!plan_.track_primary) page_.line("   VRRP interface tracking disabled");
    if (plan_.skip_check_addresses) page_.line("   Skip checking advert IP addresses");
    if (settings_.strict_mode.value_or(false)) page_.line("   Enforcing strict VRRP compliance");
    const auto source = instance_.source();
    page_.line("   Using src_ip = {}{}", source.is_any() ? "(none)" : source.to_string(),
               plan_.source ? " (from configuration)" : "");
    if (plan_.unicast()) return;
    const auto *link = view_.link_cache.link(plan_.interface);
    const bool has_scope = plan_.family == base::Family::ipv6 && link != nullptr;
    page_.line("   Multicast address {}{}", plan_.multicast_group.to_string(),
               has_scope ? base::format(", ifindex {}", link->index.value()) : "");
  }

  bool sends_from_base() const { return link_ != nullptr && plan_.interface != link_->name; }

  void write_virtual_link() {
    const auto *exists = true_false(link_ != nullptr && view_.link_cache.link(link_->name) != nullptr);
    const auto *ipvlan = link_ == nullptr ? nullptr : std::get_if<netlink::Ipvlan>(&link_->kind);
    if (link_ != nullptr && ipvlan == nullptr) {
      page_.line("   Use VMAC, i/f name {}, is_up = {}, xmit_base = {}", link_->name, exists,
                 true_false(sends_from_base()));
      if (settings_.use_vmac && settings_.use_vmac->address) page_.line("     MAC = {}", link_->hardware.to_string());
    }
    if (settings_.use_vmac_addr) return page_.line("   Use VMAC for VIPs on other interfaces");
    if (ipvlan != nullptr)
      page_.line("   Use IPVLAN, i/f {}, is_up = {}{}, type {}", link_->name, exists,
                 link_->address ? ", i/f address = " + dump_text(*link_->address) : "", dump_text(*ipvlan));
  }

  void write_interface() {
    if (link_ == nullptr)
      return page_.line("   Interface = {}", plan_.interface.empty() ? "not configured" : plan_.interface.view());
    const auto *lower = lower_link(view_, link_->base);
    const bool has_mac = std::holds_alternative<netlink::Macvlan>(link_->kind);
    page_.line("   Interface = {}, {} on {}{}", link_->name, has_mac ? "vmac" : "ipvlan",
               lower != nullptr ? lower->name : link_->base, has_mac && sends_from_base() ? ", xmit base i/f" : "");
    if (lower != nullptr) page_.line("   Configured interface = {}", link_->base);
  }

  void write_extra_announcing() {
    if (plan_.extra.interfaces.empty() || plan_.extra.interval == base::Duration::zero()) return;
    page_.line("   Gratuitous ARP for each secondary {} = {}",
               extra_interfaces() && extra_interfaces()->all ? "i/f" : "VMAC", whole(plan_.extra.interval));
    // The GARPs are sent at this interval, counted from the last transition.
    const auto interval = base::in_seconds(plan_.extra.interval);
    const auto rounds = std::ceil((base::seconds_since_1970() - instance_.last_transition()) / interval);
    const bool sends = page_.shows_state() && router_.state() == State::master;
    page_.line("   Next gratuitous ARP for such secondary = {}",
               stamp_text(sends ? instance_.last_transition() + rounds * interval : 0, StampForm::fraction_after_year));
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
    write_extra_announcing();
    page_.line("   Send advert after receive lower priority advert = {}", true_false(!config.lower_priority_no_advert));
    page_.line("   Send advert after receive higher priority advert = {}",
               true_false(config.higher_priority_send_advert));
  }

  void write_priority() {
    const auto &config = router_.config();
    page_.line("   Virtual Router ID = {}", config.vrid.value());
    page_.line("   Priority = {}", config.priority.value());
    if (page_.shows_state()) {
      page_.line("   Effective priority = {}", router_.priority().value());
      page_.line("   Total priority = {}", instance_.health().unclamped);
    }
    if (config.version == Version::v2)
      page_.line("   Advert interval = {} sec", whole(config.advert_interval));
    else
      page_.line("   Advert interval = {} milli-sec", micro(config.advert_interval) / 1000);
    if (config.version == Version::v3 && follows_master())
      page_.line("   Master advert interval = {} milli-sec", micro(master_interval()) / 1000);
    page_.line("   Accept = {}", enabled(accepts(settings_)));
    page_.line("   Preempt = {}", enabled(!config.nopreempt));
    if (config.preempt_delay > base::Duration::zero())
      page_.line("   Preempt delay = {} secs", seconds_text(config.preempt_delay));
    page_.line("   Promote_secondaries = {}", enabled(plan_.promote_secondaries && link_ == nullptr));
    if (config.version == Version::v2)
      page_.line("   Authentication type = {}", authentication_names[std::to_underlying(plan_.auth)]);
    if (plan_.auth != AuthType::none && plan_.auth != AuthType::ah) page_.line("   Password = {}", masked_password);
    page_.given("   Kernel rx buffer size", settings_.kernel_rx_buf_size);
    if (settings_.debug > 0) page_.line("   Debug level = {}", settings_.debug);
  }

  void write_list(std::string_view title, const std::vector<std::string> &items) {
    if (!items.empty()) page_.line("   {}:", title);
    for (const auto &item : items) page_.line("     {}", item);
  }

  void write_resources() {
    write_list(base::format("Virtual IP ({})", plan_.addresses.size()),
               address_texts(view_, instance_, plan_.addresses, page_.shows_state()));
    write_list("Virtual IP Excluded ", address_texts(view_, instance_, plan_.excluded, page_.shows_state()));
    if (plan_.unicast()) write_peers();
    if (page_.shows_state())
      page_.line("   fd_in {}, fd_out {}", instance_.descriptor(), instance_.descriptor());
    else
      page_.line("   No sockets allocated");
    write_list("Virtual Routes ", virtual_route_texts(view_, instance_, page_.shows_state()));
    write_list("Virtual Rules ", dump_text(plan_.rules, settings_.virtual_rules));
  }

  void write_peers() {
    if (settings_.unicast_ttl || plan_.family == base::Family::ipv4) page_.line("   Unicast TTL = {}", plan_.ttl);
    const auto has_limits = [](const parser::UnicastPeer &peer) { return peer.min_ttl || peer.max_ttl; };
    page_.line("   Check unicast src : {}",
               yes_no(checks_source_itself() || std::ranges::any_of(settings_.unicast_peer, has_limits)));
    page_.line("   Unicast Peer :");
    for (const auto &peer : plan_.peers)
      page_.line("     {} min_ttl {} max_ttl {}", peer.address.to_string(), peer.min_ttl, peer.max_ttl);
    page_.line("   Unicast checksum compatibility = {}",
               old_checksum_names[static_cast<std::size_t>(settings_.old_unicast_checksum)]);
  }

  void write_trackers() {
    write_tracks(page_, "Tracked interfaces", tracked_interfaces(view_, instance_), "");
    write_tracks(page_, "Tracked scripts", own_tracks(plan_.trackers_of(TrackKind::script), settings_.track_script),
                 "");
    write_tracks(page_, "Tracked files", own_tracks(plan_.trackers_of(TrackKind::file), settings_.track_file), ",");
    write_tracks(page_, "Tracked processes", own_tracks(plan_.trackers_of(TrackKind::process), settings_.track_process),
                 ",");
    write_tracks(page_, "Tracked BFDs", own_tracks(plan_.trackers_of(TrackKind::bfd), settings_.track_bfd), ":");
  }

  void write_notification() {
    page_.line("   Using smtp notification = {}", yes_no(plan_.notify.mails));
    page_.line("   Notify deleted = {}", plan_.notify.reports_deleted ? "Deleted" : "Fault");
    write_scripts(page_, plan_.notify);
    page_.line("   Notify priority changes = {}", true_false(plan_.notify.notifies_priority));
  }

  DumpPage &page_;
  const DumpView &view_;
  const Instance &instance_;
  const InstancePlan &plan_;
  const parser::VrrpInstance &settings_;
  /// The instance's VMAC or ipvlan, or null.
  const VirtualLinkPlan *link_;
  const Router &router_;
};

}  // namespace

std::string data_dump(const DumpView &view, DumpTarget target) {
  DumpPage page{target};
  write_garp_delays(page, view);
  write_static_resources(page, view);
  if (!view.instances.empty()) page.section("VRRP Topology");
  for (const auto &instance : view.instances) InstancePage{page, view, *instance}.write();
  if (page.shows_state()) write_sockets(page, view);
  write_objects(page, view);
  write_interfaces(page, view);
  if (page.shows_state()) write_counters(page, view);
  return page.take();
}

}  // namespace sempervivum::vrrp
