/// Sends GARPs and unsolicited neighbour advertisements (announcement_frame.hpp) in bursts.
///
/// Nothing blocks, and nothing is allocated per packet. First rounds are sent at once. Further rounds, and frames
/// beyond the limit per turn, are sent in the following turns of the event loop. Every address of every burst is
/// announced once before any is repeated.
///
/// Frames that fail for a shortage are sent again later, for as long as their burst exists. They hold up no others.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "base/system_error.hpp"
#include "vrrp/announce/echo_counter.hpp"
#include "vrrp/packet/announcement_frame.hpp"

namespace sempervivum::vrrp {

class Announcer {
 public:
  struct Options {
    /// The maximum number of frames in one turn of the event loop.
    std::size_t slice = 128;
  };
  struct Counters {
    std::uint64_t sent = 0;
    std::uint64_t failed = 0;
    /// The errno of the last failure.
    int last_error = 0;
  };
  using Addresses = std::shared_ptr<const std::vector<Announcement>>;

  /// A handle to a burst. Destroying or replacing it cancels the frames that have not been sent.
  class Burst {
   public:
    Burst() = default;
    Burst(Burst &&) noexcept = default;
    Burst &operator=(Burst &&) noexcept = default;
    Burst(const Burst &) = delete;
    Burst &operator=(const Burst &) = delete;
    ~Burst() = default;

    /// Returns whether all frames have been passed to the kernel, which is also true of an empty burst.
    bool done() const { return !job_ || (rounds_left() == 0 && !has_failed()); }
    /// Returns whether frames wait for the end of a shortage.
    bool has_failed() const;

   private:
    friend class Announcer;
    struct Job;
    explicit Burst(std::shared_ptr<Job> job) : job_{std::move(job)} {}
    unsigned rounds_left() const;

    std::shared_ptr<Job> job_;
  };

  static base::SystemResult<Announcer> open(boost::asio::io_context &loop, const Options &options);
  static base::SystemResult<Announcer> open(boost::asio::io_context &loop) { return open(loop, Options{}); }
  Announcer(Announcer &&) noexcept;
  Announcer(const Announcer &) = delete;
  Announcer &operator=(const Announcer &) = delete;
  ~Announcer();

  /// Announces all `addresses`, `rounds` times. The first round is sent within this call, unless the turn's limit is
  /// reached. A frame that cannot be sent (interface deleted or down) is counted and skipped.
  [[nodiscard]] Burst announce(Addresses addresses, unsigned rounds);

  /// `observer` is called for each frame that the kernel has accepted. It must not announce anything.
  void on_sent(std::function<void(const Announcement &)> observer);

  const Counters &counters() const;
  EchoCounter &echoes();

 private:
  class Impl;
  explicit Announcer(std::shared_ptr<Impl> impl);

  std::shared_ptr<Impl> impl_;
};

}  // namespace sempervivum::vrrp
