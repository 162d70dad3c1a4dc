
#include <functional>

#include "base/format.hpp"
#include "parser/output/json.hpp"
#include "vrrp/dump/dump_text.hpp"
#include "vrrp/dump/pages.hpp"
#include "vrrp/dump/shown_instance.hpp"
#include "vrrp/dump/statistics.hpp"

namespace sempervivum::vrrp {
namespace {

using parser::JsonWriter;
using Commands = JsonDump::Commands;

void boolean(JsonWriter &json, std::string_view key, bool value) { json.key(key).boolean(value); }
void bit(JsonWriter &json, std::string_view key, bool value) { json.member(key, value ? 1 : 0); }
void decimal(JsonWriter &json, std::string_view key, base::Duration value) { json.key(key).raw(seconds_text(value)); }
void put_seconds(JsonWriter &json, std::string_view key, base::Duration value) {
  json.member(key, std::chrono::duration_cast<std::chrono::seconds>(value).count());
}

void write_identity(JsonWriter &json, const DumpView &view, const Instance &instance) {
  const auto &plan = instance.plan();
  const auto *link = own_link(view, instance);
  json.member("iname", plan.name);
  bit(json, "dont_track_primary", !plan.track_primary);
  bit(json, "skip_check_adv_addr", plan.skip_check_addresses);
  bit(json, "strict_mode", settings_of(view, instance).strict_mode.value_or(false));
  json.member("vmac_ifname", link != nullptr ? link->name : "");
  if (const auto interface = shown_interface(view, instance); !interface.empty()) json.member("ifp_ifname", interface);
  const auto &master = instance.router().master();
  json.member("master_priority", master ? master->priority.value() : 0);
  json.key("last_transition").raw(base::format("{:.6f}", instance.last_transition()));
}

void write_announcing(JsonWriter &json, const RouterConfig &router) {
  const auto &announce = router.announce;
  put_seconds(json, "garp_delay", announce.delay);
  put_seconds(json, "garp_refresh", announce.refresh);
  json.member("garp_rep", announce.repeat);
  json.member("garp_refresh_rep", announce.refresh_repeat);
  put_seconds(json, "garp_lower_prio_delay", announce.lower_priority_delay);
  json.member("garp_lower_prio_rep", announce.lower_priority_repeat);
  bit(json, "lower_prio_no_advert", router.lower_priority_no_advert);
  bit(json, "higher_prio_send_advert", router.higher_priority_send_advert);
}

void write_protocol(JsonWriter &json, const DumpView &view, const Instance &instance) {
  const auto &plan = instance.plan();
  const auto &router = instance.router();
  const auto &config = router.config();
  const bool master = router.state() == State::master;
  json.member("vrid", config.vrid.value());
  json.member("base_priority", config.priority.value());
  json.member("effective_priority", router.priority().value());
  boolean(json, "vipset", master);
  boolean(json, "promote_secondaries", plan.promote_secondaries && own_link(view, instance) == nullptr);
  decimal(json, "adver_int", config.advert_interval);
  decimal(json, "master_adver_int", router.master() ? router.master()->interval : config.advert_interval);
  bit(json, "accept", accepts(settings_of(view, instance)));
  boolean(json, "nopreempt", config.nopreempt);
  put_seconds(json, "preempt_delay", config.preempt_delay);
  json.member("state", static_cast<std::int64_t>(router.state()));
  json.member("wantstate", static_cast<std::int64_t>(wanted_state(view, instance)));
  json.member("version", config.version == Version::v2 ? 2 : 3);
}

std::string command_text(const base::Command &command, Commands commands) {
  if (commands == Commands::whole || command.argv.empty()) return dump_text(command);
  return dump_text(base::Command{.path = command.path, .argv = {command.argv.front()}});
}

void write_notification(JsonWriter &json, const NotifyPlan &notify, Commands commands) {
  const auto script = [&](std::string_view key, const base::Command *command) {
    if (command) json.member(key, command_text(*command, commands));
  };
  boolean(json, "smtp_alert", notify.mails);
  boolean(json, "notify_deleted", notify.reports_deleted);
  script("script_backup", notify.of(Event::backup));
  script("script_master", notify.of(Event::master));
  script("script_fault", notify.of(Event::fault));
  script("script_stop", notify.of(Event::stop));
  script("script_deleted", notify.of(Event::deleted));
  script("script", notify.any());
  script("script_master_rx_lower_pri", notify.of(Event::master_rx_lower_priority));
}

/// Writes the array only if it is not empty.
template <class Items, class Words = std::identity>
void write_list(JsonWriter &json, std::string_view key, const Items &items, Words words = {}) {
  if (items.empty()) return;
  json.key(key).begin_array();
  for (const auto &item : items) json.string(words(item));
  json.end_array();
}

std::string script_text(const Plan &plan, const TrackRule &tracked, Commands commands) {
  for (const auto &script : plan.scripts)
    if (script.name == tracked.name) return command_text(script.command, commands);
  return tracked.name;
}

void write_resources(JsonWriter &json, const Instance &instance, const DumpView &view, Commands commands) {
  const auto &plan = instance.plan();
  const auto &settings = settings_of(view, instance);
  const auto name = [](const TrackRule &one) { return one.name; };
  write_list(json, "vips", address_texts(view, instance, plan.addresses, true));
  write_list(json, "evips", address_texts(view, instance, plan.excluded, true));
  write_list(json, "vroutes", virtual_route_texts(view, instance, true));
  write_list(json, "vrules", dump_text(plan.rules, settings.virtual_rules));
  write_list(json, "track_ifp", tracked_interfaces(view, instance), name);
  write_list(json, "track_script", own_tracks(plan.trackers_of(TrackKind::script), settings.track_script),
             [&](const auto &one) { return script_text(view.plan, one, commands); });
  if (view.config.global.files.json_version == 2)
    write_list(json, "track_process", plan.trackers_of(TrackKind::process), name);
}

void write_instance(JsonWriter &json, const Instance &instance, const DumpView &view, Commands commands) {
  json.begin_object().key("data").begin_object();
  write_identity(json, view, instance);
  write_announcing(json, instance.router().config());
  write_protocol(json, view, instance);
  write_notification(json, instance.plan().notify, commands);
  write_resources(json, instance, view, commands);
  json.member("auth_type", static_cast<std::int64_t>(instance.plan().auth));
  if (instance.plan().auth != AuthType::none) json.member("auth_data", masked_password);
  json.end_object().key("stats");
  write_statistics(json, instance.history().counters());
  json.end_object();
}

void write_process(JsonWriter &json, const ProcessPlan &plan, const Quorum &quorum, Commands commands) {
  const bool good = quorum.verdict() == Verdict::good;
  json.begin_object().member("process", plan.command.front());
  json.member("parameters", commands == Commands::whole ? parameters(plan) : "");
  json.member("param_match", plan.parameters ? static_cast<std::int64_t>(*plan.parameters) + 1 : 0);
  json.member("min_processes", plan.min_count).member("max_processes", plan.max_count);
  json.member("current_processes", quorum.count());
  boolean(json, "have_quorum", good);
  json.member("weight", 0);
  decimal(json, "terminate_delay", plan.terminate_delay);
  decimal(json, "fork_delay", plan.fork_delay);
  boolean(json, "fork_delay_timer_running", quorum.deadline() && !good);
  boolean(json, "terminate_delay_timer_running", quorum.deadline() && good);
  boolean(json, "full_command", plan.full_command);
  json.end_object();
}

}  // namespace

void JsonDump::begin(const DumpView &view) {
  second_version_ = view.config.global.files.json_version == 2;
  if (second_version_) json_.begin_object().key("vrrp");
  json_.begin_array();
}

bool JsonDump::add(const DumpView &view, std::size_t count) {
  if (next_ == 0) begin(view);
  for (; count > 0 && next_ < view.instances.size(); --count)
    write_instance(json_, *view.instances[next_++], view, commands_);
  const bool last = next_ >= view.instances.size();
  if (last) end(view);
  return last;
}

void JsonDump::end(const DumpView &view) {
  json_.end_array();
  if (!second_version_) return;
  json_.key("track_process").begin_array();
  for (const auto &plan : view.plan.trackers.processes)
    if (const auto *quorum = view.trackers.processes().quorum(plan.name))
      write_process(json_, plan, *quorum, commands_);
  json_.end_array().end_object();
}

std::string json_dump(const DumpView &view) {
  if (view.instances.empty()) return {};
  JsonDump dump{JsonDump::Commands::whole};
  dump.add(view, view.instances.size());
  // keepalived escapes slashes, which JSON allows but does not require. They occur only in strings.
  std::string text;
  for (const char letter : dump.take()) {
    if (letter == '/') text += '\\';
    text += letter;
  }
  return text;
}

std::string statistics_dump(const DumpView &view) {
  std::string text;
  for (const auto &instance : view.instances)
    text += statistics_text(instance->plan().name, instance->history().counters());
  return text;
}

}  // namespace sempervivum::vrrp
