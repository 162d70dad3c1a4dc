#include "daemon/dump/global_dump.hpp"

#include <sched.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <utility>

#include "base/format.hpp"
#include "base/text.hpp"
#include "checkers/plan/group_marks.hpp"
#include "daemon/host/daemonise.hpp"
#include "daemon/host/smtp_defaults.hpp"
#include "daemon/options/child.hpp"
#include "daemon/options/runtime_paths.hpp"
#include "parser/model/defaults.hpp"
#include "vrrp/dump/dump_page.hpp"
#include "vrrp/dump/dump_text.hpp"
#include "vrrp/dump/shown_instance.hpp"

namespace sempervivum::daemon {
namespace {

using vrrp::DumpPage;
using vrrp::enabled;
using vrrp::true_false;

std::int64_t truncated_seconds(const std::optional<base::Duration> &duration) {
  return std::chrono::duration_cast<std::chrono::seconds>(duration.value_or(base::Duration::zero())).count();
}
double seconds_or_zero(const std::optional<base::Duration> &duration) {
  return base::in_seconds(duration.value_or(base::Duration::zero()));
}
const char *on_off_unset(const std::optional<bool> &value) { return !value ? "unset" : *value ? "on" : "off"; }

/// The value that keepalived prints for a number whose default has not been applied yet.
constexpr std::uint32_t unset_number = 0xffffffff;
/// One row per parser::FlushOnStop.
constexpr std::array flush_on_stop_names{"disabled", "full", "VS"};

bool needs_nftables(const parser::VrrpInstance &instance) { return instance.use_vmac || !vrrp::accepts(instance); }

class GlobalPage {
 public:
  GlobalPage(const Configuration &configuration, const Options &options, bool in_vrrp, bool in_parent)
      : configuration_{configuration},
        options_{options},
        in_vrrp_{in_vrrp},
        in_parent_{in_parent},
        config_{configuration.config},
        global_{config_.global} {}

  std::string write() {
    page_.section("Global definitions");
    write_names();
    write_mail();
    write_files();
    write_general();
    write_balancing();
    write_fifos();
    write_announcing();
    write_nftables();
    write_protocol();
    write_tuning();
    write_interfaces();
    write_buffers();
    write_rest();
    return page_.take();
  }

 private:
  void write_names() {
    page_.given(" Config save dir", global_.files.config_save_dir);
    const auto space = network_namespace(options_, config_.process);
    page_.line(" Network namespace = {}", space.empty() ? "(default)" : space);
    const auto &ipvs = config_.process.net_namespace_ipvs;
    page_.line(" Network namespace ipvs = {}", !ipvs ? "(main namespace)" : ipvs->empty() ? "(default)" : *ipvs);
    page_.given(" Instance name", config_.process.instance);
    page_.given(" Parent process name", global_.process_name);
    write_process_name(" VRRP process name", global_.vrrp_process_name, "keepalived_vrrp");
    write_process_name(" LVS process name", global_.checker_process_name, "keepalived_lvs");
    write_process_name(" BFD process name", global_.bfd_process_name, "keepalived_bfd");
    page_.line(" Router ID = {}", global_.router_id.value_or(configuration_.names.host));
  }

  void write_process_name(std::string_view title, const std::optional<std::string> &own, std::string_view standard) {
    if (own || global_.process_names) page_.line("{} = {}", title, own ? std::string_view{*own} : standard);
  }

  void write_mail() {
    const auto &names = configuration_.names;
    if (global_.smtp_server) {
      page_.line(" Smtp server = {}", names.mail_server ? names.mail_server->to_string() : *global_.smtp_server);
      page_.line(" Smtp server port = {}", global_.smtp_server_port.value_or(default_smtp_port));
    }
    // keepalived applies the mail defaults only if a server is configured.
    const bool mails = global_.smtp_server.has_value();
    if (mails || global_.smtp_helo_name)
      page_.line(" Smtp HELO name = {}", global_.smtp_helo_name.value_or(names.host));
    if (mails || global_.smtp_connect_timeout)
      page_.line(" Smtp server connection timeout = {}",
                 truncated_seconds(global_.smtp_connect_timeout.value_or(default_smtp_timeout)));
    if (mails || global_.notification_email_from) {
      page_.line(" Email notification from = {}",
                 global_.notification_email_from.value_or(base::format("{}@{}", names.user, names.host)));
      page_.line(" Email notification to:");
      for (const auto &address : global_.notification_email) page_.line("   {}", address);
    }
    page_.line(" Default smtp_alert = {}", on_off_unset(global_.smtp_alert));
    page_.line(" Default smtp_alert_vrrp = {}", on_off_unset(global_.smtp_alert_vrrp));
    page_.line(" Default smtp_alert_checker = {}", on_off_unset(global_.smtp_alert_checker));
    page_.line(" Checkers log all failures = {}", true_false(global_.checker_log_all_failures));
  }

  void write_files() {
    const auto &files = global_.files;
    const auto &test = files.reload_check_config;
    page_.line(" {}", test ? base::format("Test config before reload, log to {}", test->empty() ? "/dev/null" : *test)
                           : "No test config before reload");
    if (files.reload_time_file) {
      page_.line(" Reload time file = {}{}", *files.reload_time_file, files.reload_repeat ? " (repeat)" : "");
      page_.line(" No reload scheduled");
    }
    page_.given(" Reload_file", reload_file_path(options_, config_));
    page_.given(" config save directory", files.tmp_config_directory);
    if (files.data_use_instance) page_.line(" Use instance name in data dumps");
    if (!in_parent_) return;
    write_script("Startup", global_.startup_script, ",", global_.startup_script_timeout);
    write_script("Shutdown", global_.shutdown_script, "", global_.shutdown_script_timeout);
  }

  void write_script(std::string_view title, const parser::OptionalCommand &given, std::string_view comma,
                    const std::optional<base::Duration> &timeout) {
    if (!given) return;
    if (const auto script = configuration_.commands.find(*given, std::nullopt))
      page_.line(" {} script = {}, uid:gid {}:{}{} timeout {}", title, vrrp::dump_text(*script), script->user,
                 script->group, comma, timeout ? truncated_seconds(timeout) : 10);
  }

  /// keepalived shows default_interface only if a static address uses it.
  std::string default_interface() const {
    const bool is_used =
        std::ranges::any_of(config_.static_addresses, [](const auto &address) { return !address.dev; });
    return is_used && global_.default_interface ? *global_.default_interface : "eth0";
  }

  void write_general() {
    const auto dynamic = global_.dynamic_interfaces;
    page_.line(" Dynamic interfaces = {}", true_false(dynamic != parser::DynamicInterfaces::no));
    if (dynamic != parser::DynamicInterfaces::no)
      page_.line(" Allow interface changes = {}", true_false(dynamic == parser::DynamicInterfaces::allow_if_changes));
    if (global_.no_email_faults) page_.line(" Send emails for fault transitions = off");
    // keepalived calls the UDP timeout a TCP timeout too.
    const auto timeouts = global_.lvs_timeouts.value_or(parser::LvsTimeouts{});
    for (const auto &[name, value] :
         {std::pair{"TCP", timeouts.tcp}, {"TCP FIN", timeouts.tcpfin}, {"TCP", timeouts.udp}})
      if (value.value_or(0) != 0) page_.line(" LVS {} timeout = {}", name, *value);
    if (in_vrrp_) page_.line(" Default interface = {}", default_interface());
    page_.line(" Disable local IGMP = {}", vrrp::yes_no(global_.disable_local_igmp));
  }

  void write_sync_daemon(const parser::LvsSyncDaemon &sync) {
    const auto *instance = in_vrrp_ ? parser::find_instance(config_, sync.instance) : nullptr;
    if (!sync.instance.empty())
      page_.line(" LVS syncd vrrp {} = {}", instance != nullptr ? "instance" : "name", sync.instance);
    page_.line(" LVS syncd interface = {}", sync.interface);
    const std::uint32_t vrid = instance != nullptr ? instance->virtual_router_id.value().value() : 0;
    page_.line(" LVS syncd syncid = {}", sync.id ? *sync.id : in_vrrp_ ? vrid : unset_number);
    page_.given(" LVS syncd maxlen", sync.maxlen);
    if (sync.group) page_.line(" LVS mcast group {}", sync.group->to_string());
    page_.given(" LVS syncd mcast port", sync.port);
    page_.given(" LVS syncd mcast ttl", sync.ttl);
  }

  void write_balancing() {
    if (const auto sync = in_vrrp_ ? parser::sync_daemon_setting(config_) : global_.lvs_sync_daemon)
      write_sync_daemon(*sync);
    page_.line(" LVS flush = {}", true_false(global_.lvs_flush));
    page_.line(" LVS flush on stop = {}", flush_on_stop_names[static_cast<std::size_t>(global_.lvs_flush_on_stop)]);
  }

  void write_fifo(std::string_view title, const parser::NotifyFifo &fifo, bool runs_script = true) {
    if (!fifo.path) return;
    const auto owner = configuration_.names.fifo_owners.find(*fifo.path);
    const auto [user, group] = owner != configuration_.names.fifo_owners.end() ? owner->second : UserFacts{};
    page_.line(" {} = {}, uid:gid {}:{}", title, *fifo.path, user, group);
    if (!fifo.script || !runs_script) return;
    const auto script = configuration_.commands.find(*fifo.script, std::nullopt);
    if (script)
      page_.line(" {} script = {}, uid:gid {}:{}", title, vrrp::dump_text(*script), script->user, script->group);
  }

  void write_fifos() {
    const bool has_checkers = needs_checkers(config_, options_);
    write_fifo("Global notify fifo", global_.notify_fifo, !in_vrrp_ || !has_checkers);
    write_fifo("VRRP notify fifo", global_.vrrp_notify_fifo);
    write_fifo("LVS notify fifo", global_.lvs_notify_fifo);
    page_.line(" FIFO write vrrp states on reload = {}", true_false(global_.fifo_write_vrrp_states_on_reload));
    page_.line(" VRRP notify priority changes = {}", true_false(global_.vrrp_notify_priority_changes));
  }

  void write_announcing() {
    const auto &garp = global_.garp;
    page_.line(" VRRP IPv4 mcast group = {}", global_.vrrp_mcast_group4.value().to_string());
    page_.line(" VRRP IPv6 mcast group = {}", global_.vrrp_mcast_group6.value().to_string());
    page_.line(" Gratuitous ARP delay = {}", truncated_seconds(garp.master_delay));
    page_.line(" Gratuitous ARP repeat = {}", garp.master_repeat.value_or(0));
    page_.line(" Gratuitous ARP refresh timer = {}", truncated_seconds(garp.master_refresh));
    page_.line(" Gratuitous ARP refresh repeat = {}", garp.master_refresh_repeat.value_or(0));
    page_.line(" Gratuitous ARP lower priority delay = {}", in_vrrp_ || garp.lower_prio_delay_span.is_set()
                                                                ? truncated_seconds(garp.lower_prio_delay)
                                                                : unset_number);
    page_.line(" Gratuitous ARP lower priority repeat = {}",
               in_vrrp_ || garp.lower_prio_repeat_span.is_set() ? garp.lower_prio_repeat.value_or(0) : unset_number);
    page_.line(" Num adverts before down = {}", global_.vrrp_down_timer_adverts.value_or(0));
    const auto extra = global_.vrrp_garp_extra_if.value_or(parser::ExtraInterfaces{});
    page_.line(" Gratuitous ARP for each secondary {} = {}s", extra.all ? "i/f" : "VMAC",
               truncated_seconds(extra.interval));
    page_.line(" Send advert after receive lower priority advert = {}", true_false(!global_.vrrp_lower_prio_no_advert));
    page_.line(" Send advert after receive higher priority advert = {}",
               true_false(global_.vrrp_higher_prio_send_advert));
    page_.line(" Gratuitous ARP interval = {:.6f}", seconds_or_zero(garp.interval));
    page_.line(" Gratuitous NA interval = {:.6f}", seconds_or_zero(garp.gna_interval));
    page_.line(" VRRP default protocol version = {}", static_cast<int>(global_.vrrp_version));
  }

  void write_nftables() {
    const auto &given = global_.firewall;
    if (given.nftables || (in_vrrp_ && std::ranges::any_of(config_.instances, needs_nftables))) {
      page_.line(" nftables table name = {}", given.nftables.value_or("").empty() ? "keepalived" : *given.nftables);
      page_.line(" nftables base chain priority = {}", given.nftables_priority.value_or(-1));
      page_.line(" nftables {}force use ifindex for link local IPv6", given.nftables_ifindex ? "" : "don't ");
    }
    if (const auto marks = checkers::mark_settings(config_); marks.enabled) {
      page_.line(" ipvs nftables table name = {}", marks.table);
      page_.line(" ipvs nftables base chain priority = {}", marks.priority);
      page_.line(" ipvs nftables start fwmark = {}", marks.first_mark);
    }
    page_.line(" nftables {} counters", given.nftables_counters ? "with" : "without");
    // We do not use libnftnl. The line is printed so that the following lines keep their positions.
    page_.line(" libnftnl version 0.0.0");
  }

  void write_protocol() {
    page_.line(" VRRP check unicast_src = {}", true_false(global_.vrrp_check_unicast_src));
    page_.line(" VRRP skip check advert addresses = {}", true_false(global_.vrrp_skip_check_adv_addr));
    page_.line(" VRRP strict mode = {}", true_false(global_.vrrp_strict));
    const auto highest = global_.max_auto_priority.value_or(0);
    page_.line(" Max auto priority = {}", highest < 0 ? "Disabled" : std::to_string(highest));
    page_.line(" Min auto priority delay = {} usecs", global_.min_auto_priority_delay.value_or(1000000));
  }

  void write_tuning() {
    write_process("VRRP", global_.vrrp_tuning);
    write_process("Checker", global_.checker_tuning);
    write_process("BFD", global_.bfd_tuning);
  }

  void write_process(std::string_view name, const parser::ProcessTuning &tuning) {
    page_.line(" {} process priority = {}", name, tuning.priority.value_or(0));
    page_.line(" {} don't swap = {}", name, true_false(tuning.no_swap));
    page_.line(" {} realtime priority = {}", name, tuning.rt_priority.value_or(0));
    if (const std::set cpus(tuning.cpu_affinity.begin(), tuning.cpu_affinity.end()); !cpus.empty())
      page_.line(" {} CPU Affinity = {} ", name, base::join(cpus, " "));
    page_.line(" {} realtime limit = {}", name, tuning.rlimit_rttime.value_or(10000));
  }

  void write_interfaces() {
    const auto &snmp = global_.snmp;
    page_.line(" SNMP vrrp {}", enabled(snmp.vrrp));
    page_.line(" SNMP checker {}", enabled(snmp.checker));
    page_.line(" SNMP RFCv2 {}", enabled(snmp.rfc || snmp.rfcv2));
    page_.line(" SNMP RFCv3 {}", enabled(snmp.rfc || snmp.rfcv3));
    page_.line(" SNMP traps {}", enabled(snmp.traps));
    page_.line(" SNMP socket = {}", snmp.socket.value_or("default (unix:/var/agentx/master)"));
    page_.line(" DBus {}", enabled(global_.dbus.enable));
    page_.line(" DBus service name = {}", global_.dbus.service_name.value_or(""));
    page_.line(" Script security {}", enabled(global_.enable_script_security));
    page_.line(" Default script uid:gid {}:{}", configuration_.names.script_user.user,
               configuration_.names.script_user.group);
  }

  void write_netlink(std::string_view name, const std::optional<std::uint32_t> &bytes, bool force) {
    page_.line(" {} = {}", name, bytes.value_or(0));
    page_.line(" {}_force = {}", name, force ? 1 : 0);
  }

  void write_buffers() {
    const auto &vrrp = global_.vrrp_netlink;
    const auto &lvs = global_.lvs_netlink;
    write_netlink("vrrp_netlink_cmd_rcv_bufs", vrrp.cmd, vrrp.cmd_force);
    write_netlink("vrrp_netlink_monitor_rcv_bufs", vrrp.monitor, vrrp.monitor_force);
    write_netlink("process_monitor_rcv_bufs", global_.process_monitor_rcv_bufs, global_.process_monitor_rcv_bufs_force);
    write_netlink("lvs_netlink_cmd_rcv_bufs", lvs.cmd, lvs.cmd_force);
    write_netlink("lvs_netlink_monitor_rcv_bufs", lvs.monitor, lvs.monitor_force);
    page_.line(" rs_init_notifies = {}", global_.rs_init_notifies ? 1 : 0);
    page_.line(" no_checker_emails = {}", global_.no_checker_emails ? 1 : 0);
    if (const auto &policy = global_.vrrp_rx_bufs_policy) {
      if (policy->mtu || policy->advert) page_.line(" rx_bufs_policy = {}", policy->mtu ? "MTU" : "ADVERT");
      page_.given(" rx_bufs_size", policy->bytes);
    }
    page_.line(" rx_bufs_multiples = {}", global_.vrrp_rx_bufs_multiplier.value_or(3));
  }

  void write_rest() {
    page_.line(" umask = 0{:o}", options_.umask.value_or(global_.umask.value_or(default_umask)));
    if (const auto delay = seconds_or_zero(global_.vrrp_startup_delay); delay > 0)
      page_.line(" vrrp_startup_delay = {:g}", delay);
    if (global_.log_unknown_vrids) page_.line(" log_unknown_vrids");
    page_.given(" VMAC prefix", global_.vmac_prefix);
    page_.given(" VMAC address prefix", global_.vmac_addr_prefix);
    sched_param scheduling{};
    if (sched_getparam(0, &scheduling) != 0 || scheduling.sched_priority == 0) return;
    page_.line(" current realtime priority = {}", scheduling.sched_priority);
    if (rlimit limit{}; getrlimit(RLIMIT_RTTIME, &limit) == 0 && limit.rlim_max != RLIM_INFINITY)
      page_.line(" current realtime time limit = {}", limit.rlim_max);
  }

  const Configuration &configuration_;
  const Options &options_;
  bool in_vrrp_;
  bool in_parent_;
  const parser::Config &config_;
  const parser::GlobalDefs &global_;
  DumpPage page_;
};

}  // namespace

std::string global_dump(const Configuration &configuration, const Options &options, bool in_vrrp) {
  return GlobalPage{configuration, options, in_vrrp, false}.write();
}

std::string parent_dump(const Configuration &configuration, const Options &options) {
  return GlobalPage{configuration, options, false, true}.write();
}

void log_dump(const base::Log &log, std::string_view text) {
  while (!text.empty()) log.info("{}", base::take_field(text, '\n'));
}

}  // namespace sempervivum::daemon
