#include "daemon/parent/reload_trial.hpp"

#include <utility>

#include "base/format.hpp"
#include "daemon/config/previous_config.hpp"
#include "daemon/ipc/byte_stream.hpp"

namespace sempervivum::daemon {

/// What the side process of a ReloadTrial returns.
struct FileWorkResult {
  std::string failure{};
  std::optional<std::uint64_t> edited_files{};
};
BOOST_DESCRIBE_STRUCT(FileWorkResult, (), (failure, edited_files))

namespace {

constexpr std::chrono::seconds file_work_timeout{30};

FileWorkResult result_of(const base::SystemResult<void> &done) {
  return {done ? "" : "cannot " + done.error().message()};
}

FileWorkResult store_copy(const std::string &path, const Options &options, const Configuration &running) {
  const auto files = examine_files(options, running);
  if (!files) return result_of(std::unexpected(files.error()));
  if (!files->has_edit) return result_of(remove_previous_config(path));
  auto result = result_of(store_previous_config(path, running, files->digest));
  result.edited_files = files->digest;
  return result;
}

}  // namespace

ReloadTrial::ReloadTrial(boost::asio::io_context &io, const Options &options, std::string path, base::Log log,
                         Configurations &configurations, Reload &reload, Callbacks callbacks)
    : options_{options},
      path_{std::move(path)},
      log_{log},
      configurations_{configurations},
      reload_{reload},
      callbacks_{std::move(callbacks)},
      job_{io, file_work_timeout, [this] { return do_work(); },
           [this](const std::optional<std::string> &bytes) { on_work_done(bytes); }},
      lease_{io} {}

bool ReloadTrial::is_open() const {
  using enum TrialPhase;
  const auto phase = state_.phase;
  return phase == stored || phase == refused || phase == loaded || phase == confirmed ||
         (phase == not_stored && is_writing_);
}

ReloadTrialReply ReloadTrial::handle(const ReloadTrialRequest &request) {
  if (request.id != id_) return request.action == TrialAction::store ? begin(request.id) : ReloadTrialReply{};
  if (request.action != TrialAction::query && is_open()) renew();
  if (request.action == TrialAction::undo)
    undo("keepalivedctl asks for it");
  else if (!is_busy() && undo_cause_.empty())
    advance(request.action);
  auto reply = state_;
  reply.is_busy = is_busy();
  return reply;
}

ReloadTrialReply ReloadTrial::begin(std::uint32_t id) {
  if (is_open())
    return {.why = base::format("the trial of another command is under way, and ends {} s after that command",
                                trial_lease.count())};
  if (is_busy()) return {.why = "another reload is under way"};
  id_ = id;
  state_ = {.phase = TrialPhase::not_stored};
  edited_files_.reset();
  renew();
  begin_work(FileWork::store);
  return {.phase = state_.phase, .is_busy = true};
}

void ReloadTrial::advance(TrialAction action) {
  using enum TrialPhase;
  const auto phase = state_.phase;
  if (action == TrialAction::load && phase == stored) load();
  if (action == TrialAction::confirm && phase == loaded) begin_work(FileWork::confirm);
  if (action == TrialAction::finish && (phase == confirmed || phase == stored)) finish();
}

void ReloadTrial::renew() {
  lifeline_.call_after(lease_, trial_lease, [this] {
    const bool is_confirmed = state_.phase == TrialPhase::confirmed;
    if (is_confirmed && !is_busy()) return finish();
    // A confirmation that waits for the disk has been given all the same.
    if (is_writing_ && work_ == FileWork::confirm) return renew();
    undo("keepalivedctl has not confirmed it");
  });
}

void ReloadTrial::load() {
  log_.info("The next reload is a trial, which is undone unless keepalivedctl confirms it");
  callbacks_.changed(true);
  reload_.begin_special(ReloadRule::strict, [this](const Reload::Load &read_files) {
    const auto &running = configurations_.running();
    auto loaded = read_files(running, ReloadRule::strict);
    const auto files = examine_files(options_, running);
    if (!files) return LoadedConfiguration{.shortage = files.error().message()};
    const bool is_as_stored = edited_files_ ? files->digest == edited_files_ : !files->has_edit;
    if (!is_as_stored) return LoadedConfiguration{.failure = "the files have changed since the trial began"};
    return loaded;
  });
}

void ReloadTrial::close(TrialPhase phase) {
  lease_.cancel();
  undo_cause_ = {};
  state_.phase = phase;
  callbacks_.changed(false);
}

/// A trial that ends before its reload leaves an earlier undo of the same files in force.
void ReloadTrial::finish() {
  if (state_.phase == TrialPhase::confirmed) log_.info("The reload is confirmed");
  close(TrialPhase::finished);
  auto &undone_files = configurations_.accepted->undone_files;
  if (undone_files != edited_files_) undone_files.reset();
  if (edited_files_ && !undone_files) begin_work(FileWork::remove);
}

void ReloadTrial::undo(std::string_view cause) {
  if (!is_open() || !undo_cause_.empty()) return;
  lease_.cancel();
  undo_cause_ = cause;
  continue_undo();
}

/// Takes the next step of an undo, if one is wanted and nothing else is under way.
void ReloadTrial::continue_undo() {
  if (undo_cause_.empty() || is_busy()) return;
  if (!is_open()) {
    undo_cause_ = {};
  } else if (edited_files_ && state_.phase == TrialPhase::confirmed) {
    begin_work(FileWork::restore);
  } else if (edited_files_ && state_.phase == TrialPhase::loaded) {
    reload_.begin_special(ReloadRule::undo, [this](const Reload::Load &) {
      return load_previous_config(path_, configurations_.running().names);
    });
  } else {
    conclude_undo();
  }
}

void ReloadTrial::conclude_undo() {
  const auto cause = undo_cause_;
  close(TrialPhase::undone);
  state_.why.clear();
  configurations_.accepted->undone_files = edited_files_;
  if (!edited_files_) return;
  log_.warning(
      "The edit of {} is undone, because {}. The last good copy runs, also after a restart, until the files "
      "change or are reloaded",
      options_.config_file, cause);
  callbacks_.undone(base::format("the edit is undone, because {}", cause));
}

void ReloadTrial::fail_undo(const std::string &why) {
  close(TrialPhase::not_undone);
  state_.why = why;
  log_.error("The edit of {} cannot be undone, and still runs: {}", options_.config_file, why);
  callbacks_.undone("the edit cannot be undone, and still runs");
}

void ReloadTrial::on_ordinary_reload() {
  const bool was_open = is_open();
  const bool was_undone = std::exchange(configurations_.accepted->undone_files, std::nullopt).has_value();
  if (!was_open && !was_undone && state_.phase != TrialPhase::not_undone) return;
  log_.info("This reload {}", was_open ? "ends the trial, which cannot be undone now" : "discards the last good copy");
  close(TrialPhase::superseded);
  if (!is_writing_) begin_work(FileWork::remove);
}

void ReloadTrial::on_reload_end(const ReloadResult &result) {
  if (state_.phase == TrialPhase::stored) {
    state_ = {result.taken ? TrialPhase::loaded : TrialPhase::refused, false, result.cause, result.problems};
    continue_undo();
  } else if (state_.phase == TrialPhase::loaded && result.taken) {
    conclude_undo();
  } else if (state_.phase == TrialPhase::loaded) {
    fail_undo(result.cause);
  }
}

void ReloadTrial::begin_work(FileWork work) {
  work_ = work;
  is_writing_ = true;
  job_.request();
}

/// Runs in a side process.
std::string ReloadTrial::do_work() const {
  const auto confirmed = confirmed_config_file(path_);
  switch (work_) {
    case FileWork::store: return to_bytes(store_copy(path_, options_, configurations_.running()));
    case FileWork::confirm:
      return to_bytes(edited_files_ ? result_of(rename_previous_config(path_, confirmed)) : FileWorkResult{});
    case FileWork::restore: return to_bytes(result_of(rename_previous_config(confirmed, path_)));
    case FileWork::remove: break;
  }
  return to_bytes(result_of(remove_previous_config(path_)));
}

void ReloadTrial::on_work_done(const std::optional<std::string> &bytes) {
  is_writing_ = false;
  const auto result = from_bytes<FileWorkResult>(bytes.value_or(""))
                          .value_or(FileWorkResult{"the process that writes " + path_ + " has hung or died"});
  if (work_ == FileWork::remove) {
    if (!result.failure.empty()) log_.error("A start may still run the last good copy: {}", result.failure);
    return;
  }
  if (state_.phase == TrialPhase::superseded) return begin_work(FileWork::remove);
  state_.why = result.failure;
  if (!result.failure.empty() && work_ == FileWork::restore) return fail_undo(result.failure);
  if (result.failure.empty() && work_ == FileWork::store) {
    edited_files_ = result.edited_files;
    state_.phase = TrialPhase::stored;
  } else if (result.failure.empty()) {
    state_.phase = work_ == FileWork::confirm ? TrialPhase::confirmed : TrialPhase::loaded;
  }
  continue_undo();
}

}  // namespace sempervivum::daemon
