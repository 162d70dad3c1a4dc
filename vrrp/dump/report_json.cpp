// The keys of an instance, for operators' programs: new ones go to the end.
#include <fmt/format.h>

#include "parser/json.hpp"
#include "vrrp/dump/instance_report.hpp"
#include "vrrp/dump/statistics.hpp"

namespace sempervivum::vrrp {
namespace {

using parser::JsonWriter;

void put_time(JsonWriter &json, std::string_view key, double at) {
  json.key(key).raw(at > 0 ? fmt::format("{:.3f}", at) : "null");
}

/// `ago` before `now`; null if it never was.
void put_moment(JsonWriter &json, std::string_view key, const std::optional<base::Duration> &ago, double now) {
  put_time(json, key, ago ? now - base::in_seconds(*ago) : 0);
}

template <class Items, class Words>
void put_strings(JsonWriter &json, std::string_view key, const Items &items, Words words) {
  json.key(key).begin_array();
  for (const auto &item : items) json.string(words(item));
  json.end_array();
}

std::string_view kind_of(FaultReason reason) {
  switch (reason) {
    case FaultReason::tracked_interface_down: return "interface";
    case FaultReason::tracked_file: return "file";
    case FaultReason::tracked_process: return "process";
    case FaultReason::tracked_bfd_down: return "bfd";
    default: return "script";
  }
}

/// Whether it speaks for the instance; null while it has said nothing.
std::string_view is_well(const TrackReport &track) {
  if (track.verdict == Verdict::unknown) return "null";
  return (track.verdict == Verdict::good) != track.reverse ? "true" : "false";
}

void write(JsonWriter &json, const TrackReport &track) {
  json.begin_object().member("kind", kind_of(track.reason)).member("name", track.name);
  json.key("ok").raw(is_well(track));
  json.member("weight", track.reverse ? -track.weight : track.weight);
  put_time(json, "since", track.turn ? track.turn->at : 0);
  json.member("why", track.turn ? describe(track.turn->run) : "").key("running").boolean(track.running).end_object();
}

void write(JsonWriter &json, const AddressReport &address) {
  json.begin_object().member("address", fmt::format("{}/{}", address.address.to_string(), address.prefix));
  json.member("interface", address.interface.view()).key("present").boolean(address.present);
  json.key("excluded").boolean(address.excluded).end_object();
}

void write(JsonWriter &json, const HeardRouter &router) {
  json.begin_object().member("address", router.address.to_string());
  put_time(json, "at", base::in_seconds(router.at));
  json.key("priority").raw(router.priority ? std::to_string(router.priority->value()) : "null");
  json.key("rejected");
  (router.rejected ? json.string(describe(*router.rejected).words) : json.raw("null")).end_object();
}

template <class Items>
void put_objects(JsonWriter &json, std::string_view key, const Items &items) {
  json.key(key).begin_array();
  for (const auto &item : items) write(json, item);
  json.end_array();
}

void write_master(JsonWriter &json, const InstanceReport &report) {
  json.key("master");
  if (!report.master_priority) return void(json.raw("null"));
  json.begin_object().member("address", report.status.master.to_string());
  json.member("priority", report.master_priority->value()).end_object();
}

void write_counters(JsonWriter &json, const Counters &counters) {
  json.key("counters").begin_object().member("near_failovers", static_cast<std::int64_t>(counters.near_failovers));
  json.member("second_masters", static_cast<std::int64_t>(counters.second_masters));
  json.key("worst_lag").raw(fmt::format("{:.4f}", base::in_seconds(counters.worst_lag)));
  json.key("rejected").begin_object();
  for (std::size_t at = 0; at < reject_reason_count; ++at) {
    const auto reason = static_cast<RejectReason>(at);
    if (const auto count = counters.of(reason); count > 0)
      json.member(describe(reason).words, static_cast<std::int64_t>(count));
  }
  json.end_object().end_object();
}

void write_identity(JsonWriter &json, const InstanceReport &report) {
  json.member("name", report.name).member("interface", report.interface.view()).member("vrid", report.vrid.value());
  json.member("family", report.family == base::Family::ipv4 ? "ipv4" : "ipv6");
  json.member("state", to_words(report.status.state));
  put_time(json, "since", report.since);
  json.member("why", report.decision ? to_words(*report.decision) : "");
  json.key("priority").begin_object().member("base", report.base_priority.value());
  json.member("effective", report.status.priority.value()).end_object();
}

void put_order(JsonWriter &json, std::string_view key, const std::optional<StandingOrder> &order) {
  json.key(key);
  if (!order) return void(json.raw("null"));
  json.begin_object().member("by", order->by);
  put_time(json, "since", order->since);
  put_time(json, "until", order->until);
  json.end_object();
}

void write_protocol(JsonWriter &json, const InstanceReport &report) {
  write_master(json, report);
  json.key("takes_over_in")
      .raw(report.takes_over_in ? fmt::format("{:.3f}", base::in_seconds(*report.takes_over_in)) : "null");
  put_objects(json, "addresses", report.addresses);
  json.key("group");
  report.status.group.empty() ? json.raw("null") : json.string(report.status.group);
  put_strings(json, "faults", report.faults, [](const Fault &fault) { return describe(FaultSet{fault}); });
  put_order(json, "held", report.held);
  put_objects(json, "tracked", report.tracked);
  write_counters(json, report.status.counters);
}

void write_evidence(JsonWriter &json, const InstanceReport &report, double now) {
  const auto as_text = [](const auto &address) { return address.to_string(); };
  const bool known = report.status.source != base::IpAddress::any(report.family);
  json.key("source");
  known ? json.string(report.status.source.to_string()) : json.raw("null");
  put_strings(json, "peers", report.peers, as_text);
  put_objects(json, "heard", report.heard.all());
  put_strings(json, "refused", report.refused, [](const std::string &text) { return text; });
  json.key("waits").boolean(report.waits).key("second_master").boolean(report.second_master);
  put_moment(json, "second_master_at", report.since_second_master, now);
  put_moment(json, "near_failover_at", report.since_near_failover, now);
  json.key("statistics");
  write_statistics(json, report.status.counters);
  json.key("garp_delay").raw(fmt::format("{:.0f}", base::in_seconds(report.announce_delay)));
  put_order(json, "maintenance", report.maintenance);
}

}  // namespace

std::string to_json(const std::vector<InstanceReport> &reports, double now) {
  JsonWriter json;
  json.begin_array();
  for (const auto &report : reports) {
    json.begin_object();
    write_identity(json, report);
    write_protocol(json, report);
    write_evidence(json, report, now);
    json.end_object();
  }
  json.end_array();
  return json.take();
}

}  // namespace sempervivum::vrrp
