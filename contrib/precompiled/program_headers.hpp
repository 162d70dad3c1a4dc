/// The headers that most unity files of the daemon's processes and of keepalivedctl include.
#ifndef SEMPERVIVUM_PROGRAM_HEADERS
#define SEMPERVIVUM_PROGRAM_HEADERS

#include "daemon/api/record.hpp"
#include "library_headers.hpp"
#include "vrrp/dump/instance_status.hpp"
#include "vrrp/plan/plan.hpp"

#endif
