#include "daemon/host/heap.hpp"

#include <malloc.h>

namespace sempervivum::daemon {

void share_heap() { mallopt(M_ARENA_MAX, 1); }

void trim_heap() { malloc_trim(0); }

}  // namespace sempervivum::daemon
