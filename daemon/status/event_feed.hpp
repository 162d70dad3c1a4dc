/// The status process's copy of the parent's event history.
///
/// The first request fetches the history. After that the parent sends new events, and all clients are served from the
/// copy.
///
/// Thread: that of the io_context.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/descriptor.hpp"
#include "base/fd.hpp"
#include "daemon/api/http_server.hpp"
#include "daemon/ipc/report.hpp"

namespace sempervivum::daemon {

/// The connections that stay open and receive new events.
///
/// Writes never block. A slow client is disconnected when its socket buffer (some hundred kilobytes) is full, and can
/// resume after the last event that it read.
///
/// Thread: that of the io_context.
class Followers {
 public:
  static constexpr std::size_t max_count = 64;
  static constexpr std::size_t max_per_user = 16;

  explicit Followers(boost::asio::io_context &io) : io_{io} {}

  bool has_room_for(uid_t user) const;
  /// `connection` must be non-blocking. `first` is sent at once. The client has the events up to the id `known`.
  void add(base::UniqueFd connection, uid_t user, std::uint64_t known, std::string_view first);
  /// Sends each client the text that `text_after` returns for the id that it knew when it came.
  void broadcast(const std::function<std::string(std::uint64_t known)> &text_after);
  bool empty() const { return all_.empty(); }

 private:
  struct Follower {
    base::Descriptor connection;
    uid_t user;
    std::uint64_t known;
  };
  using Position = std::list<Follower>::iterator;

  void await_end(Position follower);
  /// Returns whether the whole text was sent.
  static bool send_to(Follower &follower, std::string_view text);

  boost::asio::io_context &io_;
  std::list<Follower> all_;
};

class EventFeed {
 public:
  /// Sends a request to the parent. The reply is passed to take().
  using Ask = std::function<void(const ReportRequest &request)>;

  EventFeed(boost::asio::io_context &io, Ask ask) : ask_{std::move(ask)}, followers_{io} {}

  /// GET /v1/events[?follow][&after=ID]
  void answer(const HttpRequest &request, HttpServer::Respond respond);
  /// Receives events from the parent, one JSON object on each line. After a handover they include older ones.
  void take(std::string_view lines);
  bool has_followers() const { return !followers_.empty(); }

 private:
  static constexpr std::size_t max_count = 1000;
  /// The limit of requests that wait for the parent's first reply.
  static constexpr std::size_t max_waiting = 64;

  void respond_now(const HttpRequest &request, const HttpServer::Respond &respond);
  std::string after(std::uint64_t known) const;
  std::uint64_t last() const { return lines_.empty() ? 0 : lines_.rbegin()->first; }

  Ask ask_;
  Followers followers_;
  /// The keys are the ids.
  std::map<std::uint64_t, std::string> lines_;
  std::vector<std::function<void()>> waiting_;
  bool asked_ = false;
  bool known_ = false;
};

}  // namespace sempervivum::daemon
