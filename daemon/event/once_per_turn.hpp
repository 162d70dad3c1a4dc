/// Runs a callback once in the next turn of the event loop, however often it is requested until then.
///
/// Declare it as the last member of its owner. Its destruction cancels a pending call.
///
/// Not thread-safe.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <functional>
#include <utility>

#include "base/lifeline.hpp"

namespace sempervivum::event {

class OncePerTurn {
 public:
  OncePerTurn(boost::asio::io_context &io, std::function<void()> work) : io_{io}, work_{std::move(work)} {}

  void ask() {
    if (std::exchange(requested_, true)) return;
    boost::asio::post(io_, lifeline_.guard([this] {
      requested_ = false;
      work_();
    }));
  }
  bool is_requested() const { return requested_; }

 private:
  boost::asio::io_context &io_;
  std::function<void()> work_;
  bool requested_ = false;
  base::Lifeline lifeline_;
};

}  // namespace sempervivum::event
