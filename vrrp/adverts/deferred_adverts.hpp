/// Where a backup's usual adverts wait until they matter.
///
/// The master's advert is the same again and again, and all that a backup makes of it is
/// to move a deadline that is seconds away: hardly worth waking up for. So the kernel is
/// told which adverts are the usual ones (advert_filter.hpp). They go to a second socket,
/// which wakes nobody, and are read from there with the times of their arrival
///   * when the first of those who expect them would have to listen closely (Router::rests_until),
///   * before anything else is said to one of them (hear_deferred()),
///   * before too many have gathered.
/// Everything else comes by the first socket at once: resignations, other routers, another
/// priority, and the master itself once its advert is overdue.
///
/// Nobody takes over too early because of this. What was heard late counts from its arrival;
/// but where adverts may have been lost for want of room they count as having just come, and
/// where the clock that stamps them was adjusted they count as no older than they are sure to
/// be. A kernel that will not filter leaves all as it was.
///
/// Thread: the protocol thread only.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "base/fd.hpp"
#include "event/timers.hpp"
#include "vrrp/adverts/advert_socket.hpp"
#include "vrrp/adverts/incoming.hpp"
#include "vrrp/adverts/repeated_advert.hpp"
#include "vrrp/protocol/advert_filter.hpp"

namespace sempervivum::vrrp {

class DeferredAdverts {
 public:
  /// `primary` is where all adverts come in; it outlives this. `receiver` gets those that have waited.
  DeferredAdverts(event::Timers &timers, const AdvertSocket &primary, AdvertSocket::Receiver receiver);
  DeferredAdverts(const DeferredAdverts &) = delete;
  DeferredAdverts &operator=(const DeferredAdverts &) = delete;

  /// The next adverts with this mark may be heard later, as long as it is before `until`.
  void defer(const UsualMark &mark, base::Instant until);
  /// From now on the virtual router's adverts are heard at once.
  void stop_deferring(base::Vrid vrid);
  /// Whether its adverts may be waiting.
  bool is_waiting(base::Vrid vrid) const { return vrid.value() < places_.size() && places_[vrid.value()].open; }
  /// Those that have come so far are heard now.
  void hear_deferred();

 private:
  /// Of a VRID.
  struct Place {
    base::Instant until{};
    std::uint32_t fingerprint = 0;
    bool open = false;
  };

  /// The longest usual advert behind the longest IP header fits; what is longer is none.
  using Batch = IncomingBatch<64, 60 + RepeatedAdvert::longest>;

  void look();
  void look_by(base::Instant when);
  void close_overdue(base::Instant now);
  base::Instant when_full(base::Instant now);
  std::vector<UsualMark> wanted() const;
  void rearrange();
  base::SystemResult<void> arrange(const std::vector<UsualMark> &marks);
  base::SystemResult<void> admit(const std::vector<UsualMark> &marks);
  void begin_hearing();
  base::SystemResult<void> turn_away(const std::vector<UsualMark> &marks);
  void close();
  bool has_lost_some();
  ArrivalClock read_clock(const ArrivalClock &last, bool all_there);
  bool hear_some(Batch &batch, std::size_t room, const ArrivalClock &last, bool all_there);

  const AdvertSocket &primary_;
  AdvertSocket::Receiver receiver_;
  event::Alarm alarm_;
  std::optional<base::Instant> next_look_;
  /// There since adverts waited for the first time; takes nothing while none do.
  base::UniqueFd socket_;
  /// What the kernel has been told.
  std::vector<UsualMark> marks_;
  /// By VRID.
  std::vector<Place> places_;
  bool changed_ = false;
  bool refused_ = false;
  bool reading_ = false;
  /// Of the last reading.
  ArrivalClock clock_{};
  std::uint32_t lost_ = 0;
  /// Since the last look.
  std::size_t heard_ = 0;
  base::Instant looked_{};
};

}  // namespace sempervivum::vrrp
