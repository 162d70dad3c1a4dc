/// The headers that most unity files of the tests include. See contrib/precompiled/meson.build.
#ifndef SEMPERVIVUM_TEST_HEADERS
#define SEMPERVIVUM_TEST_HEADERS

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <filesystem>
#include <fstream>
#include <thread>

#include "base/descriptor.hpp"
#include "base/format.hpp"
#include "base/log.hpp"
#include "catch.hpp"
#include "parser/load.hpp"

#endif
