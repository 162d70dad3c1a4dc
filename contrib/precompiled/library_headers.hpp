/// The headers that most unity files of the libraries include. GCC warns about `#pragma once` in a precompiled header.
#ifndef SEMPERVIVUM_LIBRARY_HEADERS
#define SEMPERVIVUM_LIBRARY_HEADERS

#include <algorithm>
#include <array>
#include <bitset>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <deque>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <span>
#include <string>
#include <thread>
#include <variant>
#include <vector>

#include "base/describe.hpp"
#include "base/descriptor.hpp"
#include "base/format.hpp"
#include "base/log.hpp"
#include "base/retry.hpp"
#include "base/script.hpp"
#include "parser/load.hpp"

#endif
