/// Settings of the C library's heap.
#pragma once

namespace sempervivum::daemon {

/// Makes all later threads allocate from the main arena, which saves memory. A process whose
/// main thread must never wait for another one does not call this.
void share_heap();

/// Returns free heap memory to the kernel. Reading a configuration with thousands of instances
/// needs more memory than running it.
void trim_heap();

}  // namespace sempervivum::daemon
