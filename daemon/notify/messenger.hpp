/// Implements base::Messenger with the configured notify FIFOs and mail server.
///
/// A reload keeps unchanged FIFOs open, so their readers see no end of file. It tries a refused FIFO again.
///
/// Thread: one. Never blocks.
#pragma once

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "base/messenger.hpp"
#include "base/problem.hpp"
#include "daemon/config/configuration.hpp"
#include "daemon/notify/mailer.hpp"
#include "daemon/notify/notify_fifo.hpp"
#include "daemon/options/child.hpp"

namespace sempervivum::daemon {

struct MessengerSettings {
  std::vector<FifoSettings> fifos;
  std::optional<MailSettings> mail;
  /// The paths of the FIFOs whose owner does not exist.
  std::vector<std::string> ownerless_fifos{};
};

/// Returns nothing if no mail server or no recipient is configured.
std::optional<MailSettings> mail_settings(const Configuration &configuration);

/// Returns the settings of a child process, which writes to both notify_fifo and its `own` FIFO. `reads_global` is true
/// if this process runs the script of notify_fifo.
MessengerSettings messenger_settings(const Configuration &configuration, const parser::NotifyFifo &own,
                                     bool reads_global);

class Messenger final : public base::Messenger {
 public:
  /// `starter` starts the scripts that read the FIFOs.
  Messenger(boost::asio::io_context &io, base::Log log, ScriptStarter &starter)
      : io_{io}, log_{log}, starter_{starter} {}

  void configure(const MessengerSettings &settings);
  void configure_mail(const std::optional<MailSettings> &settings);
  /// After this call, a reload ends the scripts at once. They must not take the lines that this process writes at
  /// its exit.
  void await_successor() { reader_grace_ = {}; }
  /// Leaves the FIFOs in the file system at exit, for a handover.
  void keep_fifos() {
    for (const auto &fifo : fifos_) fifo->keep();
  }

  /// Adds the configured FIFOs that get no lines.
  void add_problems(base::Problems &problems) const;

  void write_line(std::string_view line) override;
  void send(base::Mail mail) override;

 private:
  std::unique_ptr<NotifyFifo> take(const FifoSettings &settings);

  boost::asio::io_context &io_;
  base::Log log_;
  ScriptStarter &starter_;
  base::Duration reader_grace_ = std::chrono::milliseconds{500};
  std::vector<std::unique_ptr<NotifyFifo>> fifos_;
  std::vector<std::string> ownerless_fifos_;
  std::unique_ptr<Mailer> mailer_;
};

}  // namespace sempervivum::daemon
