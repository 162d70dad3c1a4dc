// What earlier releases have stored. The samples are named after the commit that wrote them, and never change.
#include <algorithm>
#include <sstream>

#include "catch.hpp"
#include "checkers/service/handover_state.hpp"
#include "checkers/service/server_overrides.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/api/override_files.hpp"
#include "daemon/api/recording_json.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/config/previous_config.hpp"
#include "daemon/ctl/report/report.hpp"
#include "daemon/ipc/byte_stream.hpp"
#include "daemon/ipc/events.hpp"
#include "daemon/ipc/handover_scripts.hpp"
#include "daemon/ipc/handover_snapshot.hpp"
#include "daemon/parent/event_store.hpp"
#include "daemon/temporary_directory.hpp"
#include "parser/load.hpp"
#include "status/data.hpp"
#include "vrrp/engine/handover_state.hpp"

namespace stored_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using test::data_file;
using vrrp::State;

TEST_CASE("the routers that 8b6ba59a hands over are read") {
  const auto state = vrrp::decode_handover_state(data_file("stored/8b6ba59a.handover")).value();
  REQUIRE(state.instances.size() == 5);
  const auto peer = base::IpAddress::parse("10.9.0.2").value();
  const auto &web = state.instances[0];
  CHECK((web.name == "WEB" && web.vrid.value() == 51 && web.memory.state == State::master && web.memory.knows_peer));
  CHECK(web.memory.deadlines[0] == base::Instant{1027188090254ns});
  CHECK(web.entered == 1799424631612938us);
  CHECK(state.instances[1].memory.master == vrrp::HeardAdvert{peer, base::Priority{200}, 300ms});
  CHECK(state.instances[4].memory.state == State::fault);
  CHECK(state.groups.at("G") == State::backup);
  CHECK(state.scripts.at("chk") == vrrp::Verdict::bad);
  CHECK(state.settings.at("ipv4/conf/eth0/arp_ignore") == 0);
}

TEST_CASE("the real servers that 8b6ba59a hands over are read") {
  const auto state = record::from_json<checkers::HandoverState>(data_file("stored/8b6ba59a.checkers")).value();
  CHECK(state.version == checkers::HandoverState::current_version);
  const auto &servers = state.services.at(0).servers;
  REQUIRE(servers.size() == 3);
  CHECK((servers[0].checks.at(0).up && servers[0].checks.at(0).proven));
  CHECK((servers[2].name == "[127.0.1.3]:tcp:8001" && !servers[2].checks.at(0).up));
}

TEST_CASE("the notify scripts that 8b6ba59a hands over are read") {
  const auto events = daemon::decode_handover_scripts(data_file("stored/8b6ba59a.scripts"));
  REQUIRE(events.size() == 3);
  CHECK((events[0].subject == "WEB" && events[0].started && events[0].scripts.at(0).pid > 0));
  CHECK(events[0].scripts.at(0).command.argv.back() == "50");
  CHECK((events[1].is_of_master && !events[1].started && events[1].occasion.state > events[0].occasion.state));
  CHECK(events[2].scripts.empty());
}

TEST_CASE("version 1 of the copy for an undo is read whole, and no part of it is") {
  const auto bytes = data_file("stored/version-1.previous");
  const auto stored = daemon::parse_previous_config(bytes).value();
  CHECK(parser::load_snapshot(stored.source, {}).config.instances.at(0).name == "VI_1");
  CHECK((stored.keys.at(0).path == "/run/lab/key" && stored.keys.at(0).content.starts_with("oldold")));
  CHECK(stored.errors.size() == 1);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    REQUIRE_FALSE(daemon::parse_previous_config(std::string_view{bytes}.substr(0, size)));
}

TEST_CASE("the snapshot in the handover dialogue has 32-bit numbers and counted strings") {
  const std::uint32_t two = 2;
  const std::string number{reinterpret_cast<const char *>(&two), sizeof two};
  CHECK(daemon::ByteWriter{}.put(uid_t{2}, gid_t{2}, "ab").take() == number + number + number + "ab");
}

// The predecessor in an upgrade reads what the successor writes.
TEST_CASE("the configuration of a handover is written as 8b6ba59a reads and writes it") {
  const auto frame = data_file("stored/8b6ba59a.snapshot");
  const auto bytes = daemon::decode_handover_snapshot(frame).value();
  const auto configuration = daemon::from_snapshot(bytes).value();
  const auto &instance = configuration->config.instances.at(0);
  CHECK((instance.name == "WEB" && instance.virtual_routes.size() == 1));
  const auto &script = configuration->config.scripts.at(0);
  const auto command = configuration->commands.find(*script.script, script.user).value();
  CHECK(command == base::Command{"/usr/bin/test", {"/usr/bin/test", "-e", "/run/web"}, 65534, 65534});
  CHECK(configuration->names.mail_server == base::IpAddress::parse("192.0.2.25"));
  CHECK(configuration->files.route_names.find(base::RoutingNameKind::table, "isp") == 77U);

  const auto source = parser::Source::deserialise(daemon::source_of(*configuration)).value();
  CHECK(source.files().back().name.ends_with("site.conf"));
  CHECK(source.files().back().included_at.line == 22);
  CHECK(source.expansions().front().name == "$VRID");
  CHECK(daemon::encode_handover_snapshot(daemon::ByteWriter{}
                                             .put(source.serialise(), configuration->commands.serialise(),
                                                  configuration->names.serialise(), configuration->files.serialise())
                                             .take()) == frame);
}

TEST_CASE("the configuration that 8b6ba59a has put into config_save_dir is read") {
  parser::MemoryFiles files{{{"saved", data_file("stored/8b6ba59a.saved-config")}}};
  parser::LoadOptions options;
  options.source.file = "saved";
  const auto loaded = parser::load(options, files);
  CHECK(loaded.valid());
  CHECK(loaded.config.instances.size() == 5);
  CHECK(loaded.config.virtual_servers.size() == 1);
}

TEST_CASE("the texts that programs of different releases compare are those of e68f3e69") {
  CHECK(daemon::too_many_connections_reply == "too many open connections\n");
  CHECK(daemon::unknown_path_reply == "there is no such order\n");
  CHECK(daemon::unknown_prefix == "UNKNOWN, ");
  CHECK(daemon::other_nodes_limit == "the other nodes and their files: run keepalivedctl -H HOST,... doctor");
  CHECK(daemon::network_limit == "what the network drops, for example by a cloud's source address check");
  CHECK(std::string_view{daemon::no_peer_note} == "no-peer-heard");
  CHECK(daemon::reload_refusal_prefix == "Reload refused: ");
  CHECK(daemon::reload_cancelled_line == "The reload is cancelled, because the daemon stops");
}

TEST_CASE("the reasons for dropping an advert have the names of 5225c69d") {
  for (const std::string name : {"packet too short",
                                 "packet too long",
                                 "invalid TTL or hop limit",
                                 "wrong VRRP version",
                                 "not an advertisement",
                                 "invalid virtual router id",
                                 "wrong checksum",
                                 "advertisement interval mismatch",
                                 "unknown authentication type",
                                 "authentication type mismatch",
                                 "wrong password",
                                 "authentication header seen before",
                                 "no authentication trailer",
                                 "malformed authentication trailer",
                                 "authentication trailer with an unknown key",
                                 "authentication trailer with a wrong HMAC",
                                 "authentication trailer outside the time window",
                                 "authentication trailer seen before",
                                 "address count mismatch",
                                 "address list mismatch",
                                 "wrong address family",
                                 "multicast/unicast mismatch",
                                 "source is not a unicast peer",
                                 "own advert received"}) {
    CAPTURE(name);
    vrrp::RejectReason reason{};
    CHECK(record::from_text(name, reason));
  }
}

TEST_CASE("the holds and the maintenance of each release are read, and written as they were") {
  const auto [release, until] = GENERATE(table<std::string, double>({{"0b6755f", 1798263801.3415}, {"8b6ba59a", 0}}));
  const daemon::OverrideFiles stored{TEST_DATA "/stored/" + release + ".held",
                                     TEST_DATA "/stored/" + release + ".maintenance"};
  const auto record = daemon::load_overrides(stored);
  CHECK(record.damaged.empty());
  REQUIRE(record.overrides.hold_of("HELD") != nullptr);
  CHECK(record.overrides.hold_of("HELD")->by == "root");
  REQUIRE(record.overrides.maintenance_of("AWAY") != nullptr);
  CHECK(std::abs(record.overrides.maintenance_of("AWAY")->until - until) < 1e-3);

  const test::TemporaryDirectory folder;
  const daemon::OverrideFiles files{folder.path("held"), folder.path("maintenance")};
  REQUIRE(daemon::save_overrides(files, record.overrides));
  CHECK(test::normalized(test::contents(files.held)) == test::normalized(test::contents(stored.held)));
  CHECK(test::normalized(test::contents(files.maintenance)) == test::normalized(test::contents(stored.maintenance)));
}

TEST_CASE("the server overrides of each release are read, and written as they were") {
  const auto text = data_file(GENERATE("stored/0b6755f.orders", "stored/8b6ba59a.orders"));
  const checkers::RealServerOverrides overrides{text};
  const auto *entry = overrides.find("[192.0.2.1]:tcp:80", "[127.0.1.2]:tcp:8001");
  REQUIRE(entry != nullptr);
  CHECK(entry->state == checkers::AdminState::drain);
  CHECK(overrides.text() == text);
}

TEST_CASE("the report of 8b6ba59a is read completely, and its decisions are reproduced") {
  std::istringstream input{data_file("stored/8b6ba59a.report")};
  const auto report = ctl::read_report(input).value();
  CHECK(report.damaged == 0);
  CHECK(report.runs.size() == 5);
  CHECK(report.decisions.size() == 19);
  const auto result = ctl::replay_report(report);
  CHECK(result.unreproduced.empty());
  CHECK(result.decisions.size() >= report.decisions.size());
}

TEST_CASE(
    "the report of each release with other rules is read completely, and yields its decisions with their reasons") {
  const auto [release, runs, decisions] = GENERATE(table<std::string, std::size_t, std::size_t>(
      {{"0b6755f", 6, 18}, {"55b95fae", 8, 139}, {"8759a178", 2, 8}, {"e68f3e69", 1, 6}}));
  std::istringstream input{data_file("stored/" + release + ".report")};
  const auto report = ctl::read_report(input).value();
  CHECK(report.damaged == 0);
  CHECK(report.runs.size() == runs);
  CHECK(report.has_other_rules);
  const auto result = ctl::replay_report(report);
  CHECK(result.unreproduced.empty());
  CHECK(result.decisions.size() == decisions);
  for (const auto &decision : result.decisions) {
    CAPTURE(decision.text);
    CHECK((decision.reason && !decision.id));
  }
}

TEST_CASE("the events of a handover keep their ids, and one that was never sent gets the next") {
  const auto text = data_file("stored/7b08784c.events");
  daemon::EventHistory history;
  history.inherit(text);
  const auto all = history.after(0);
  REQUIRE(all.size() == 5);
  CHECK(history.lines_after(0).starts_with(text.substr(0, text.find("{\"at\""))));
  CHECK(all.back().text == "manual failover: now held as backup, without preemption");
}

TEST_CASE("version 1 of the file of events is read, and written as it was") {
  const auto text = data_file("stored/version-1.event-file");
  const std::string boot = "00000000-0000-4000-8000-000000000000";
  daemon::EventHistory history;
  daemon::read_event_file(text, boot, history);
  CHECK(history.after(0).back().to == State::init);
  CHECK(daemon::event_file_text(history, boot) == text);
}

TEST_CASE("the file of events of 8b6ba59a is read, and written as it was") {
  const auto text = data_file("stored/8b6ba59a.event-file");
  const std::string boot = "00000000-0000-4000-8000-000000000000";
  daemon::EventHistory history;
  daemon::read_event_file(text, boot, history);
  REQUIRE(history.after(0).size() == 25);
  CHECK(history.after(0).back().reason == "handover");
  CHECK(daemon::event_file_text(history, boot) == text);
}

TEST_CASE("a report of 8759a178 keeps that release's decisions for a stall and for priority 255") {
  std::istringstream input{data_file("stored/8759a178.report")};
  const auto report = ctl::read_report(input).value();
  CHECK(report.damaged == 0);
  const auto result = ctl::replay_report(report);
  CHECK(result.unreproduced.empty());
  const auto count = [&](const std::string &reason) {
    return std::ranges::count_if(result.decisions, [&](const auto &event) { return event.reason == reason; });
  };
  CHECK(count("stalled_alone") == 1);
  CHECK(count("owner") == 2);
}

TEST_CASE("a replay compares the name of a reason, and not its text") {
  std::istringstream input{data_file("stored/0b6755f.report")};
  auto report = ctl::read_report(input).value();
  report.has_other_rules = false;
  report.decisions = ctl::replay_report(report).decisions;
  for (auto &event : report.decisions) event.text = "reworded";
  CHECK(ctl::replay_report(report).unreproduced.empty());
  report.decisions.back().reason = "owner";
  CHECK(ctl::replay_report(report).unreproduced.size() == 1);
}

namespace {

/// Whether `now` has every key of `before`, with the same value.
bool includes(const boost::json::value &now, const boost::json::value &before) {
  if (!now.is_object() || !before.is_object()) return now == before;
  return std::ranges::all_of(before.get_object(), [&](const auto &member) {
    const auto *found = now.get_object().if_contains(member.key());
    return found != nullptr && includes(*found, member.value());
  });
}

}  // namespace

TEST_CASE("the inputs of a report are written with the keys and values of 0b6755f") {
  const auto text = data_file("stored/0b6755f.report");
  std::istringstream input{text};
  std::istringstream written{daemon::to_lines(ctl::read_report(input).value().runs, base::Instant{})};
  std::istringstream sample{text};
  for (std::string before, now; std::getline(sample, before);) {
    if (!before.starts_with(R"({"kind":"input")")) continue;
    std::getline(written, now);
    CAPTURE(before, now);
    REQUIRE(includes(read_json(now), read_json(before)));
  }
}

}  // namespace stored_test
