// What earlier releases have stored. The samples are named after the commit that wrote them, and never change.
#include <algorithm>
#include <sstream>

#include "catch.hpp"
#include "checkers/service/server_overrides.hpp"
#include "daemon/api/fixed_texts.hpp"
#include "daemon/api/override_files.hpp"
#include "daemon/api/recording_json.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/ctl/report/report.hpp"
#include "daemon/ipc/byte_stream.hpp"
#include "daemon/ipc/events.hpp"
#include "daemon/ipc/handover_scripts.hpp"
#include "daemon/parent/event_store.hpp"
#include "daemon/temporary_directory.hpp"
#include "status/data.hpp"
#include "vrrp/engine/handover_state.hpp"

namespace stored_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using test::data_file;
using vrrp::State;

TEST_CASE("the handover state of each release is read, and written as it was") {
  const std::string release = GENERATE("53852c6", "0b6755f");
  const auto text = data_file("stored/" + release + ".handover");
  const auto state = vrrp::decode_handover_state(text).value();
  REQUIRE(state.instances.size() == 2);
  const auto &[name, vrid, master, sequence, unsent, entered, members] = state.instances[0];
  CHECK((name == "WEB" && vrid.value() == 51 && sequence == 77));
  CHECK(unsent == vrrp::UnsentAnnouncements{});
  CHECK(entered.count() == 0);
  CHECK(members.empty());
  CHECK(master.state == State::master);
  CHECK(master.deadlines[0] == base::Instant{1h + 1s});
  const auto &backup = state.instances[1].memory;
  CHECK(backup.master == vrrp::HeardAdvert{base::IpAddress::parse("fe80::7").value(), base::Priority{200}, 100ms});
  CHECK(backup.knows_peer == (release == "0b6755f"));
  CHECK(state.groups.at("G") == State::backup);
  CHECK(state.scripts.at("chk") == vrrp::Verdict::bad);
  CHECK(state.settings.at("ipv4/conf/eth0/rp_filter") == 2);
  CHECK(encode(state) == text);
}

TEST_CASE("the notify scripts that e68f3e69 hands over are read, and written as they were") {
  const auto bytes = data_file("stored/e68f3e69.scripts");
  const auto events = daemon::decode_handover_scripts(bytes);
  REQUIRE(events.size() == 2);
  CHECK((events[0].subject == "VI_1" && events[0].started && events[0].scripts.at(0).pid > 0));
  CHECK(events[0].scripts.at(0).command.argv.back() == "50");
  CHECK((events[1].is_of_master && !events[1].started && events[1].occasion.state > events[0].occasion.state));
  CHECK(daemon::encode_handover_scripts(events) == bytes);
}

TEST_CASE("the snapshot in the handover dialogue has 32-bit numbers and counted strings") {
  const std::uint32_t two = 2;
  const std::string number{reinterpret_cast<const char *>(&two), sizeof two};
  CHECK(daemon::ByteWriter{}.put(uid_t{2}, gid_t{2}, "ab").take() == number + number + number + "ab");
}

TEST_CASE("the configuration that e68f3e69 hands over is read, and written as it was") {
  const auto bytes = data_file("stored/e68f3e69.snapshot");
  const auto configuration = daemon::from_snapshot(bytes, {}).value();
  const auto &instance = configuration->config.instances.at(0);
  CHECK((instance.name == "site" && instance.virtual_routes.size() == 1));
  const auto &script = configuration->config.scripts.at(0);
  const auto command = configuration->commands.find(*script.script, script.user).value();
  CHECK(command == base::Command{"/usr/bin/test", {"/usr/bin/test", "-e", "/run/web"}, 65534, 65534});
  CHECK(configuration->names.mail_server == base::IpAddress::parse("192.0.2.25"));
  CHECK(configuration->names.fifo_owners.at("/run/keepalived.fifo").user == 65534);
  CHECK(configuration->files.keys.at("/etc/keepalived/site.key").content.starts_with("a-key-only-for-this-sample"));
  CHECK(configuration->files.route_names.find(base::RoutingNameKind::table, "isp") == 77U);

  const auto source = parser::Source::deserialise(daemon::source_of(*configuration)).value();
  CHECK(source.files().back().name == "/etc/keepalived/site.conf");
  CHECK(source.files().back().included_at.line == 13);
  CHECK(source.expansions().front().name == "$VRID");
  // The host's files follow. They have gained read errors, which e68f3e69 skips.
  CHECK(bytes.starts_with(
      daemon::ByteWriter{}
          .put(source.serialise(), configuration->commands.serialise(), configuration->names.serialise())
          .take()));
}

TEST_CASE("the texts that programs of different releases compare are those of e68f3e69") {
  CHECK(daemon::too_many_connections_reply == "too many open connections\n");
  CHECK(daemon::unknown_path_reply == "there is no such order\n");
  CHECK(daemon::unknown_prefix == "UNKNOWN, ");
  CHECK(daemon::other_nodes_limit == "the other nodes and their files: run keepalivedctl -H HOST,... doctor");
  CHECK(daemon::network_limit == "what the network drops, for example by a cloud's source address check");
  CHECK(std::string_view{daemon::no_peer_note} == "no-peer-heard");
  CHECK(daemon::reload_refusal_prefix == "Reload refused: ");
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

TEST_CASE("the holds and the maintenance of 0b6755f are read, and written as they were") {
  const auto record =
      daemon::load_overrides({TEST_DATA "/stored/0b6755f.held", TEST_DATA "/stored/0b6755f.maintenance"});
  CHECK(record.damaged.empty());
  REQUIRE(record.overrides.hold_of("HELD") != nullptr);
  CHECK(record.overrides.hold_of("HELD")->by == "root");
  REQUIRE(record.overrides.maintenance_of("AWAY") != nullptr);
  CHECK(std::abs(record.overrides.maintenance_of("AWAY")->until - 1798263801.3415) < 1e-3);

  const test::TemporaryDirectory folder;
  const daemon::OverrideFiles files{folder.path("held"), folder.path("maintenance")};
  REQUIRE(daemon::save_overrides(files, record.overrides));
  CHECK(test::normalized(test::contents(files.held)) == test::normalized(data_file("stored/0b6755f.held")));
  CHECK(test::normalized(test::contents(files.maintenance)) ==
        test::normalized(data_file("stored/0b6755f.maintenance")));
}

TEST_CASE("the server overrides of 0b6755f are read, and written as they were") {
  const auto text = data_file("stored/0b6755f.orders");
  const checkers::RealServerOverrides overrides{text};
  const auto *entry = overrides.find("[192.0.2.1]:tcp:80", "[127.0.1.2]:tcp:8001");
  REQUIRE(entry != nullptr);
  CHECK(entry->state == checkers::AdminState::drain);
  CHECK(overrides.text() == text);
}

TEST_CASE("the report of each release is read completely, and yields its decisions with their reasons") {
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
