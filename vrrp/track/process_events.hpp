/// Receives fork, exec, rename and exit events from the kernel's proc connector (linux/cn_proc.h).
///
/// The connector works only in the initial network and PID namespaces. From another network namespace the socket is
/// opened in the initial one, which needs CAP_SYS_ADMIN, so call open_socket() before dropping that capability. There
/// is no workaround for another PID namespace.
///
/// A kernel without the connector accepts the subscription and never sends an event. Other kernels acknowledge it,
/// which is reported as `confirmed`.
///
/// Thread: any single thread. Nothing blocks.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>

#include "base/descriptor.hpp"
#include "base/fd.hpp"
#include "base/system_error.hpp"
#include "vrrp/plan/tracker_plan.hpp"

namespace sempervivum::vrrp {

struct ProcessEvent {
  enum class Kind : std::uint8_t { confirmed, forked, changed, ended, lost };
  /// `changed` is an exec or a new name. `lost` means that events were dropped and /proc must be scanned.
  Kind kind = Kind::lost;
  pid_t process = 0;
  /// The parent of a forked process.
  pid_t parent = 0;
};

class ProcessEvents {
 public:
  using Callback = std::function<void(const ProcessEvent &)>;

  /// Returns whether the connector is in another network namespace, which takes CAP_SYS_ADMIN to enter.
  static bool needs_setns();
  /// Opens a socket that open() can use for any number of subscriptions.
  static base::SystemResult<base::UniqueFd> open_socket();
  /// Subscribes, on `socket` if it is given. Fails if the connector is not available to this process.
  static base::SystemResult<std::unique_ptr<ProcessEvents>> open(boost::asio::io_context &io,
                                                                 const ProcessBuffer &buffer, Callback callback,
                                                                 base::Fd socket = {});
  ProcessEvents(boost::asio::io_context &io, base::UniqueFd socket, Callback callback);
  ProcessEvents(const ProcessEvents &) = delete;
  ProcessEvents &operator=(const ProcessEvents &) = delete;
  ~ProcessEvents();

 private:
  void wait();
  void receive();
  void on_datagram(std::span<const std::byte> datagram);

  base::Descriptor socket_;
  Callback callback_;
};

}  // namespace sempervivum::vrrp
