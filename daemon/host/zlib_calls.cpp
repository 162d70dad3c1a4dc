// What daemon/config/snapshot.cpp needs of zlib.
#include <zlib.h>

#include "base/library_calls.hpp"

#define LIBRARY_FILE "libz.so.1"

extern "C" {

CALL_5(compress2)
CALL_1(compressBound)
CALL_4(uncompress)

}  // extern "C"

#undef LIBRARY_FILE
