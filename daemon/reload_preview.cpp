#include "daemon/reload_preview.hpp"

#include <fmt/format.h>

#include <array>
#include <boost/json/serialize.hpp>
#include <set>

#include "checkers/reload_preview.hpp"
#include "daemon/check_command.hpp"
#include "daemon/checkers_process.hpp"
#include "daemon/config/changed_settings.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/config/host_facts.hpp"
#include "daemon/log/messages.hpp"
#include "daemon/status/json.hpp"
#include "daemon/vrrp_process.hpp"
#include "parser/dump.hpp"
#include "vrrp/notify/reload_preview.hpp"

namespace sempervivum::daemon {
namespace {

namespace json = boost::json;

constexpr std::array<std::string_view, 3> kinds{"added", "removed", "changed"};
constexpr std::array<std::string_view, 4> server_kinds{"added", "removed", "drained", "changed"};

template <class Kind, std::size_t count>
std::string_view word(const std::array<std::string_view, count> &words, Kind kind) {
  return words[static_cast<std::size_t>(kind)];
}

json::array list(const std::vector<std::string> &texts) { return json::array(texts.begin(), texts.end()); }

/// Both as --dump-config=json has them, to compare keywords.
struct Dumps {
  json::value before;
  json::value after;
};

std::vector<std::string> settings_of(const Dumps &dumps, const vrrp::InstanceChange &change) {
  if (change.before == nullptr || change.after == nullptr) return {};
  constexpr std::array<std::string_view, 4> told{"NAME", "priority", "virtual_ipaddress", "virtual_ipaddress_excluded"};
  auto before = block_called(as_object(dumps.before), "vrrp_instance", change.before->name);
  auto after = block_called(as_object(dumps.after), "vrrp_instance", change.after->name);
  for (const auto key : told) {
    before.erase(key);
    after.erase(key);
  }
  return changed_settings(before, after);
}

json::value priority_of(const vrrp::InstancePlan *instance) {
  return instance == nullptr ? json::value{} : json::value(instance->router.priority.value());
}

json::object to_json(const Dumps &dumps, const vrrp::InstanceChange &change) {
  const auto *known = change.after != nullptr ? change.after : change.before;
  return {{"name", known->name},
          {"change", word(kinds, change.kind)},
          {"was", change.before == nullptr ? json::value{} : json::value(change.before->name)},
          {"priority", json::array{priority_of(change.before), priority_of(change.after)}},
          {"preempts", !known->router.nopreempt},
          {"new_addresses", list(change.new_addresses)},
          {"lost_addresses", list(change.lost_addresses)},
          {"settings", list(settings_of(dumps, change))},
          {"scripts", list(change.scripts)}};
}

json::object to_json(const checkers::ServerChange &change) {
  return {{"server", change.server},
          {"change", word(server_kinds, change.kind)},
          {"weight", json::array{change.weight_before, change.weight}}};
}

json::object to_json(const Dumps &dumps, const checkers::ServiceChange &change) {
  json::array servers;
  for (const auto &server : change.servers) servers.push_back(to_json(server));
  std::vector<std::string> settings;
  if (change.kind == checkers::ServiceChange::Kind::changed)
    settings = changed_settings(block_at(as_object(dumps.before), "virtual_server", change.given_before),
                                block_at(as_object(dumps.after), "virtual_server", change.given));
  return {{"service", change.service},  {"change", word(kinds, change.kind)}, {"loses_quorum", change.loses_quorum},
          {"settings", list(settings)}, {"servers", std::move(servers)},      {"scripts", list(change.scripts)}};
}

template <class Changes>
json::array to_json(const Dumps &dumps, const Changes &changes) {
  json::array all;
  for (const auto &change : changes) all.push_back(to_json(dumps, change));
  return all;
}

/// What the VRRP process would refuse: an interface that is not there, and was not before.
std::string missing_interface(const parser::Config &running, const parser::Config &config) {
  if (config.global.dynamic_interfaces != parser::DynamicInterfaces::no) return {};
  std::set<std::string> known;
  for (const auto &instance : running.instances)
    if (instance.interface) known.insert(*instance.interface);
  const ThisHost host;
  for (const auto &instance : config.instances)
    if (instance.interface && !known.contains(*instance.interface) && !host.interface_exists(*instance.interface))
      return fmt::format(messages::reload_failed,
                         fmt::format(messages::no_such_interface, *instance.interface, instance.name));
  return {};
}

void compare(const Configuration &running, const Configuration &fresh, json::object &told) {
  const Dumps dumps{read_json(parser::dump_json(running.config)), read_json(parser::dump_json(fresh.config))};
  const auto vrrp_before = VrrpProcess::plan(running);
  const auto vrrp_after = VrrpProcess::plan(fresh);
  const auto balanced_before = checkers_plan(running);
  const auto balanced_after = checkers_plan(fresh);
  auto instances = to_json(dumps, vrrp::preview_reload(vrrp_before, vrrp_after));
  auto services = to_json(dumps, checkers::preview_reload(balanced_before, balanced_after));
  auto settings = changed_blocks(as_object(dumps.before), as_object(dumps.after), {"vrrp_instance", "virtual_server"});
  told["changes"] = instances.size() + services.size() + settings.size();
  told["instances"] = std::move(instances);
  told["services"] = std::move(services);
  told["settings"] = list(settings);
  told["instance_count"] = vrrp_after.instances.size();
  told["service_count"] = balanced_after.services.size();
}

}  // namespace

std::string reload_preview(const Options &options, const Configuration &running, const std::string &file,
                           ReloadRule rule) {
  auto chosen = options;
  if (!file.empty()) chosen.config_file = file;
  const auto loaded = load_configuration(chosen, {}, &running);
  auto why = reason_to_refuse(running, loaded, rule);
  if (why.empty()) why = missing_interface(running.config, loaded.configuration->config);
  json::object told{{"ok", why.empty()},
                    {"file", chosen.config_file},
                    {"why", why},
                    {"findings", findings_of(chosen)},
                    {"changes", nullptr}};
  if (why.empty()) compare(running, *loaded.configuration, told);
  return json::serialize(told) + "\n";
}

}  // namespace sempervivum::daemon
