#include "vrrp/announce/announce.hpp"

#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <deque>
#include <span>
#include <utility>

#include "base/descriptor.hpp"
#include "base/fd.hpp"
#include "base/retry.hpp"
#include "base/shortage.hpp"

namespace sempervivum::vrrp {
namespace {

/// The kernel accepts a hardware address that extends beyond the eight bytes of sockaddr_ll.
constexpr socklen_t destination_size = offsetof(sockaddr_ll, sll_addr) + max_hardware_size;
constexpr int send_buffer = 1 << 20;

}  // namespace

struct Announcer::Burst::Job {
  Addresses addresses;
  unsigned rounds = 0;
  std::size_t next = 0;
  /// The frames that have failed for a shortage.
  std::vector<Announcement> unsent{};
};

bool Announcer::Burst::has_failed() const { return job_ && !job_->unsent.empty(); }

unsigned Announcer::Burst::rounds_left() const { return job_->rounds; }

class Announcer::Impl : public std::enable_shared_from_this<Impl> {
 public:
  using Job = Burst::Job;

  Impl(boost::asio::io_context &loop, base::UniqueFd fd, const Options &options)
      : loop_{loop}, fd_{std::move(fd)}, waiter_{loop, fd_.borrow()}, slice_{options.slice}, retry_{loop, [this] {
                                                                                                      repeat_unsent();
                                                                                                    }} {}
  Impl(const Impl &) = delete;
  Impl &operator=(const Impl &) = delete;

  void add(const std::shared_ptr<Job> &job);

  Counters counters;
  EchoCounter echoes;
  std::function<void(const Announcement &)> on_sent;

 private:
  static constexpr std::size_t slots_at_once = 64;

  /// A frame that is ready to send, with its destination.
  struct Slot {
    std::weak_ptr<Job> owner;
    Announcement announcement;
    AnnouncementFrame frame;
    sockaddr_storage destination;
    iovec buffer;
  };
  using Queue = std::deque<std::weak_ptr<Job>>;
  /// What the unsent frames wait for: nothing, the next turn, or space in the send buffer.
  enum class Pause : std::uint8_t { none, turn, full };

  void pump(bool further_rounds);
  bool gather(bool further_rounds);
  bool fill(Queue &queue);
  void prepare(const std::shared_ptr<Job> &job, const Announcement &announcement);
  bool transmit();
  void keep_unsent(const Slot &slot);
  void repeat_unsent();
  std::size_t collect_headers();
  static msghdr header_of(Slot &slot);
  void resume();
  void pause();
  void wait_until_writable();

  boost::asio::io_context &loop_;
  base::UniqueFd fd_;
  base::Descriptor waiter_;
  std::size_t slice_;
  base::Retry retry_;
  /// The jobs with unsent frames.
  Queue failed_;
  Queue first_rounds_;
  Queue further_rounds_;
  std::array<Slot, slots_at_once> slots_{};
  std::array<mmsghdr, slots_at_once> headers_{};
  std::size_t first_ = 0;  // the first filled slot that is not sent yet
  std::size_t filled_ = 0;
  std::size_t used_ = 0;  // frames in this turn
  Pause pause_ = Pause::none;
};

// Only first rounds are sent here, so that all bursts of one turn send their first round before any sends its second.
void Announcer::Impl::add(const std::shared_ptr<Job> &job) {
  first_rounds_.push_back(job);
  if (pause_ == Pause::full) return;
  if (pause_ == Pause::none) used_ = 0;
  pump(false);
  if (filled_ != 0) pause_ = Pause::none;
  pause();
}

void Announcer::Impl::pump(bool further_rounds) {
  while (used_ < slice_ && gather(further_rounds))
    if (!transmit()) return;
}

/// Fills the slots. Returns whether there is anything to send.
bool Announcer::Impl::gather(bool further_rounds) {
  if (filled_ != 0) return true;
  const auto limit = std::min(slots_at_once, slice_ - used_);
  while (filled_ < limit && (fill(first_rounds_) || (further_rounds && fill(further_rounds_)))) continue;
  return filled_ != 0;
}

/// Fills one slot from the first job of the queue. The job leaves the queue after the last address of a round.
bool Announcer::Impl::fill(Queue &queue) {
  while (!queue.empty() && queue.front().expired()) queue.pop_front();
  if (queue.empty()) return false;
  const auto job = queue.front().lock();
  prepare(job, (*job->addresses)[job->next++]);
  if (job->next < job->addresses->size()) return true;
  queue.pop_front();
  job->next = 0;
  if (--job->rounds != 0)
    further_rounds_.push_back(job);
  else
    job->addresses.reset();
  return true;
}

void Announcer::Impl::prepare(const std::shared_ptr<Job> &job, const Announcement &announcement) {
  auto &slot = slots_[filled_++];
  slot.owner = job;
  slot.announcement = announcement;
  slot.buffer = {slot.frame.data(), build_announcement(announcement, slot.frame)};
  const auto hardware = announcement_destination(announcement);
  const bool ipv4 = announcement.address.family() == base::Family::ipv4;
  sockaddr_ll address{};
  address.sll_family = AF_PACKET;
  address.sll_protocol = htons(ipv4 ? ETHERTYPE_ARP : ETHERTYPE_IPV6);
  address.sll_ifindex = static_cast<int>(announcement.link.value());
  address.sll_halen = static_cast<unsigned char>(hardware.bytes().size());
  std::memcpy(&slot.destination, &address, offsetof(sockaddr_ll, sll_addr));
  auto *target = reinterpret_cast<std::byte *>(&slot.destination) + offsetof(sockaddr_ll, sll_addr);
  std::ranges::copy(hardware.bytes(), target);
}

/// Sends the filled slots. Returns false if the send buffer is full. A frame with an error other than a shortage is
/// dropped.
bool Announcer::Impl::transmit() {
  while (first_ < filled_) {
    const auto count = collect_headers();
    if (count == 0) continue;
    const auto sent = sendmmsg(fd_.number(), headers_.data(), static_cast<unsigned>(count), 0);
    if (sent < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) return false;
    if (sent < 0) counters.last_error = errno;
    if (sent < 0 && base::is_shortage(counters.last_error)) keep_unsent(slots_[first_]);
    const auto now = base::Clock::now();
    for (const auto &slot : std::span{slots_}.subspan(first_, static_cast<std::size_t>(std::max(sent, 0)))) {
      echoes.on_sent(slot.announcement.hardware, now);
      if (on_sent) on_sent(slot.announcement);
    }
    // An error applies only to the first frame of the batch.
    (sent < 0 ? counters.failed : counters.sent) += static_cast<std::uint64_t>(std::max(sent, 1));
    const auto gone = static_cast<std::size_t>(std::max(sent, 1));
    first_ += gone;
    used_ += gone;
  }
  first_ = filled_ = 0;
  return true;
}

void Announcer::Impl::keep_unsent(const Slot &slot) {
  const auto job = slot.owner.lock();
  if (job->unsent.empty()) failed_.push_back(job);
  job->unsent.push_back(slot.announcement);
  retry_.schedule();
}

/// The unsent frames of a job become its last round, once its other rounds have been tried.
void Announcer::Impl::repeat_unsent() {
  for (const auto &weak : std::exchange(failed_, {})) {
    const auto job = weak.lock();
    if (!job) continue;
    if (job->rounds != 0) {
      failed_.push_back(job);
      retry_.schedule();
      continue;
    }
    job->addresses = std::make_shared<const std::vector<Announcement>>(std::exchange(job->unsent, {}));
    job->rounds = 1;
    add(job);
  }
  if (!retry_.is_pending()) retry_.reset();
}

/// Fills headers_ with the slots from first_ up to the next cancelled one, and returns their number. If the first slot
/// is cancelled, it is skipped.
std::size_t Announcer::Impl::collect_headers() {
  std::size_t count = 0;
  for (auto at = first_; at < filled_ && !slots_[at].owner.expired(); ++at)
    headers_[count++].msg_hdr = header_of(slots_[at]);
  if (count == 0) ++first_;
  return count;
}

msghdr Announcer::Impl::header_of(Slot &slot) {
  msghdr header{};
  header.msg_name = &slot.destination;
  header.msg_namelen = destination_size;
  header.msg_iov = &slot.buffer;
  header.msg_iovlen = 1;
  return header;
}

void Announcer::Impl::resume() {
  pause_ = Pause::none;
  used_ = 0;
  pump(true);
  pause();
}

void Announcer::Impl::pause() {
  if (pause_ != Pause::none) return;
  if (filled_ != 0) return wait_until_writable();
  if (first_rounds_.empty() && further_rounds_.empty()) return;
  pause_ = Pause::turn;
  boost::asio::post(loop_, [weak = weak_from_this()] {
    if (const auto self = weak.lock(); self && self->pause_ == Pause::turn) self->resume();
  });
}

void Announcer::Impl::wait_until_writable() {
  pause_ = Pause::full;
  waiter_.when_writable([this] { shared_from_this()->resume(); });
}

Announcer::Announcer(std::shared_ptr<Impl> impl) : impl_{std::move(impl)} {}
Announcer::Announcer(Announcer &&) noexcept = default;
Announcer::~Announcer() = default;

base::SystemResult<Announcer> Announcer::open(boost::asio::io_context &loop, const Options &options) {
  // Protocol 0: this socket receives nothing.
  base::UniqueFd fd{socket(AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  if (!fd) return std::unexpected(base::SystemError{errno, "open packet socket"});
  const int buffer = send_buffer;
  // With the default buffer a large burst only waits more often.
  setsockopt(fd.number(), SOL_SOCKET, SO_SNDBUFFORCE, &buffer, sizeof buffer);
  return Announcer{std::make_shared<Impl>(loop, std::move(fd), options)};
}

Announcer::Burst Announcer::announce(Addresses addresses, unsigned rounds) {
  if (!addresses || addresses->empty() || rounds == 0) return {};
  auto job = std::make_shared<Burst::Job>(Burst::Job{std::move(addresses), rounds, 0});
  impl_->add(job);
  return Burst{std::move(job)};
}

void Announcer::on_sent(std::function<void(const Announcement &)> observer) { impl_->on_sent = std::move(observer); }

const Announcer::Counters &Announcer::counters() const { return impl_->counters; }

EchoCounter &Announcer::echoes() { return impl_->echoes; }

}  // namespace sempervivum::vrrp
