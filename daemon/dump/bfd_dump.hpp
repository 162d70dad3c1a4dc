/// The sessions in keepalived_bfd.data, with keepalived's names and order.
#pragma once

#include <string>

#include "bfd/engine.hpp"
#include "parser/model/model.hpp"
#include "vrrp/dump/dump_page.hpp"

namespace sempervivum::daemon {

std::string bfd_dump(const bfd::Engine &engine, const parser::Config &config, vrrp::DumpTarget target);

}  // namespace sempervivum::daemon
