/// In the process that answers operators: what has happened, as the parent keeps it.
///
/// The first who asks has it fetched; from then on the parent tells what is new, and everybody is
/// answered from here.
///
/// Thread: that of the io_context.
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <string>
#include <string_view>
#include <vector>

#include "base/fd.hpp"
#include "base/lifeline.hpp"
#include "daemon/api/http_server.hpp"

namespace sempervivum::daemon {

/// Connections that stay open and get what happens, as it happens.
///
/// Nobody waits for a reader: who has not read what a socket holds, some hundred kilobytes, is
/// let go, and may ask again from where it was.
///
/// Thread: that of the io_context.
class Followers {
 public:
  static constexpr std::size_t most = 64;
  static constexpr std::size_t most_of_a_user = 16;

  explicit Followers(boost::asio::io_context &io) : io_{io} {}

  bool has_room_for(uid_t user) const;
  /// `connection` does not block.
  void add(base::UniqueFd connection, uid_t user, std::string_view first);
  void tell(std::string_view text);
  bool empty() const { return all_.empty(); }

 private:
  struct Follower {
    boost::asio::posix::stream_descriptor connection;
    uid_t user;
  };
  using Place = std::list<Follower>::iterator;

  void await_end(Place follower);
  /// Whether all of it has been taken.
  static bool give(Follower &follower, std::string_view text);

  boost::asio::io_context &io_;
  std::list<Follower> all_;
  base::Lifeline lifeline_;
};

class EventFeed {
 public:
  /// Asks the parent; the answer comes by take().
  using Ask = std::function<void(const std::string &what)>;

  EventFeed(boost::asio::io_context &io, Ask ask) : ask_{std::move(ask)}, followers_{io} {}

  /// GET /v1/events[?follow][&after=ID]
  void answer(const HttpRequest &request, HttpServer::Respond respond);
  /// A JSON object a line.
  void take(std::string_view lines);
  bool has_followers() const { return !followers_.empty(); }

 private:
  struct Line {
    std::uint64_t id;
    std::string text;
  };
  static constexpr std::size_t most = 1000;
  /// As long as the parent says nothing.
  static constexpr std::size_t most_waiting = 64;

  void respond_now(const HttpRequest &request, const HttpServer::Respond &respond);
  std::string after(std::uint64_t known) const;
  std::uint64_t last() const { return lines_.empty() ? 0 : lines_.back().id; }

  Ask ask_;
  Followers followers_;
  std::deque<Line> lines_;
  std::vector<std::function<void()>> waiting_;
  bool asked_ = false;
  bool known_ = false;
};

}  // namespace sempervivum::daemon
