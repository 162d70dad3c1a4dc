#include "daemon/parent/restart_series.hpp"

#include <chrono>
#include <initializer_list>
#include <string>

#include "catch.hpp"
#include "daemon/temporary_directory.hpp"

namespace restart_series_test {

using namespace sempervivum;
using namespace std::chrono_literals;
using daemon::RestartSeries;

namespace {

/// A `script` still runs at the stop. Beside an administrator, a quick script runs.
enum class Asker : unsigned char { administrator, script, last_line_of_script, seen_script };

/// Runs one daemon after the other.
class Host {
 public:
  /// Stops a daemon `after` its start or, for a script, after the script's first run. Returns "h" for a handover, "H"
  /// for one to a daemon that delays its scripts, and "o" for an ordinary stop.
  char restart(Asker asker, base::Duration after) {
    RestartSeries series{path_, now_};
    const auto first_run = now_ + series.script_delay();
    now_ = after + (asker == Asker::administrator ? now_ : first_run);
    const auto first_result = asker == Asker::last_line_of_script ? now_ - 10ms : first_run + 10ms;
    if (asker != Asker::script && first_result <= now_) series.on_first_result(first_result);
    const auto verdict = series.verdict_after_stop(now_, asker == Asker::seen_script);
    series.on_stop(now_, asker == Asker::seen_script);
    CHECK(verdict.delays_scripts == series.delays_scripts());
    now_ += 1s;
    if (verdict.is_by_script) return 'o';
    return series.delays_scripts() ? 'H' : 'h';
  }

  std::string restarts(Asker asker, std::initializer_list<base::Duration> times) {
    std::string kinds;
    for (const auto after : times) kinds += restart(asker, after);
    return kinds;
  }

  void wait(base::Duration time) { now_ += time; }
  void write(std::string_view text) const { directory_.write("restarts", text); }

 private:
  test::TemporaryDirectory directory_;
  std::string path_ = directory_.path("restarts");
  base::Instant now_{1000s};
};

}  // namespace

TEST_CASE("a script that asks at each run gets ordinary stops from its fifth request on") {
  const base::Duration time = GENERATE(base::Duration{20ms}, 900ms, 3s, 25s);
  CHECK(Host{}.restarts(Asker::script, {1h, time, time + 300ms, time, time, time + 2s, time}) == "hhHHooo");
}

TEST_CASE("a script that asks as it ends is found however long its runs take") {
  CHECK(Host{}.restarts(Asker::last_line_of_script, {1h, 20ms, 2s, 500ms, 4s, 9s, 1s}) == "hhHHooo");
}

TEST_CASE("an administrator's restarts hand over with any pauses of whole seconds") {
  for (base::Duration first = 0s; first < 5s; first += 1s)
    for (base::Duration second = 0s; second < 8s; second += 1s)
      for (base::Duration third = 0s; third < 8s; third += 1s)
        REQUIRE(Host{}.restarts(Asker::administrator, {first, first, second, third}).back() != 'o');
}

TEST_CASE("an administrator's loop hands over at any pace") {
  for (base::Duration pace = 0s; pace < 70s; pace += 250ms) {
    Host host;
    for (int restart = 0; restart < 8; ++restart) REQUIRE(host.restart(Asker::administrator, pace) != 'o');
  }
}

TEST_CASE("an administrator's loop hands over with one pause of any length") {
  const base::Duration pace = GENERATE(base::Duration{0s}, 1s, 10s);
  for (base::Duration pause = 0s; pause < 6s; pause += 100ms)
    CHECK(Host{}.restarts(Asker::administrator, {pace, pace, pace + pause, pace, pace, pace}).find('o') ==
          std::string::npos);
}

TEST_CASE("restarts at different intervals delay no script") {
  CHECK(Host{}.restarts(Asker::administrator, {1h, 2s, 5s, 1s, 30s}) == "hhhhh");
}

TEST_CASE("the ordinary stops end when a daemon has run for longer") {
  Host host;
  CHECK(host.restarts(Asker::script, {1s, 1s, 1s, 1s, 1s}) == "hHHoo");
  CHECK(host.restart(Asker::administrator, 10s) == 'h');
}

TEST_CASE("a request that was seen also covers the next one, if that comes at once") {
  Host host;
  CHECK(host.restart(Asker::seen_script, 40s) == 'o');
  CHECK(host.restart(Asker::script, 100ms) == 'o');
  CHECK(host.restart(Asker::administrator, 5s) == 'h');
}

TEST_CASE("a long pause and a reboot end a series of restarts") {
  Host host;
  CHECK(host.restarts(Asker::script, {1s, 1s, 1s, 1s}) == "hHHo");
  host.wait(GENERATE(base::Duration{2min}, -500s));
  CHECK(host.restart(Asker::script, 1s) == 'h');
}

TEST_CASE("a damaged file is no series of restarts") {
  Host host;
  host.write(
      GENERATE("", "4", "9 1000 999000", "4 -5 999000", "4 99999999999999999 999000", "4 1000 -9223372036854775807"));
  CHECK(host.restart(Asker::script, 1s) == 'h');
}

}  // namespace restart_series_test
