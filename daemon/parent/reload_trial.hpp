/// A node's part in `keepalivedctl -H ... reload`: stores the running configuration, reloads, and returns to the stored
/// copy unless the command confirms the edit (api/reload_trial.hpp).
///
/// The copy is on the disk only (config/previous_config.hpp), and side processes write and read it. From `store` until
/// `confirm`, a start runs the copy, so a crash has the effect of an undo. An ordinary reload ends the trial, and
/// removes the copy.
///
/// Thread: that of the io_context.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/lifeline.hpp"
#include "base/log.hpp"
#include "daemon/api/reload_trial.hpp"
#include "daemon/ipc/side_job.hpp"
#include "daemon/parent/control_service.hpp"
#include "daemon/parent/reload.hpp"

namespace sempervivum::daemon {

class ReloadTrial {
 public:
  struct Callbacks {
    /// The reload on trial begins (true), or the trial has ended (false).
    std::function<void(bool is_on_trial)> changed;
    /// An undo has ended. `text` is that of its event.
    std::function<void(const std::string &text)> undone;
  };

  /// `path` is that of the copy.
  ReloadTrial(boost::asio::io_context &io, const Options &options, std::string path, base::Log log,
              Configurations &configurations, Reload &reload, Callbacks callbacks);

  ReloadTrialReply handle(const ReloadTrialRequest &request);
  /// A signal, a command or reload_time_file has asked for a reload.
  void on_ordinary_reload();
  void on_reload_end(const ReloadResult &result);
  /// Returns whether an undo would still change something.
  bool is_open() const;

 private:
  /// What the side process does to the copy.
  enum class FileWork : std::uint8_t { store, confirm, restore, remove };

  bool is_busy() const { return is_writing_ || reload_.is_busy(); }
  ReloadTrialReply begin(std::uint32_t id);
  void advance(TrialAction action);
  void renew();
  void load();
  void close(TrialPhase phase);
  void finish();
  void undo(std::string_view cause);
  void conclude_undo();
  void fail_undo(const std::string &why);
  void begin_work(FileWork work);
  std::string do_work() const;
  void on_work_done(const std::optional<std::string> &bytes);
  void continue_undo();

  const Options &options_;
  std::string path_;
  base::Log log_;
  Configurations &configurations_;
  Reload &reload_;
  Callbacks callbacks_;
  std::uint32_t id_ = 0;
  ReloadTrialReply state_;
  /// The digest of the files on trial. It is empty if they have no edit, and then nothing is stored.
  std::optional<std::uint64_t> edited_files_;
  /// Why the trial is to be undone; empty unless an undo waits or is under way.
  std::string_view undo_cause_;
  FileWork work_ = FileWork::remove;
  bool is_writing_ = false;
  SideJob job_;
  boost::asio::steady_timer lease_;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::daemon
