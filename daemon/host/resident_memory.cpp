#include "daemon/host/resident_memory.hpp"

#include <link.h>
#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <span>
#include <string_view>

// From daemon/hot_code.ld; at address 0 in a program that is linked without it.
extern "C" [[gnu::weak]] const char hot_code_begin, hot_code_end, hot_data_begin, hot_data_end;

namespace sempervivum::daemon {
namespace {

/// A library this small costs less than the faults that bring it back: libmnl, in a take-over.
constexpr std::size_t worth_returning = 64UL << 10U;

std::size_t size_of(const dl_phdr_info &object) {
  std::size_t end = 0;
  for (const auto &header : std::span{object.dlpi_phdr, object.dlpi_phnum})
    if (header.p_type == PT_LOAD) end = std::max<std::size_t>(end, header.p_vaddr + header.p_memsz);
  return end;
}

/// Every process of the host keeps the C library in memory.
bool is_everybodys(const dl_phdr_info &object) {
  return std::string_view{object.dlpi_name}.find("/libc.so") != std::string_view::npos;
}

MemoryRange whole_pages(std::uintptr_t begin, std::uintptr_t end) {
  const auto within = static_cast<std::uintptr_t>(sysconf(_SC_PAGESIZE)) - 1;
  return {begin & ~within, (end + within) & ~within};
}

MemoryRange whole_pages(const char *begin, const char *end) {
  return whole_pages(reinterpret_cast<std::uintptr_t>(begin), reinterpret_cast<std::uintptr_t>(end));
}

// What is never written, and so is as it is in the file.
int find_segments(dl_phdr_info *object, std::size_t, void *found) {
  if (size_of(*object) < worth_returning || is_everybodys(*object)) return 0;
  for (const auto &header : std::span{object->dlpi_phdr, object->dlpi_phnum}) {
    if (header.p_type != PT_LOAD || (header.p_flags & PF_W) != 0) continue;
    const auto begin = object->dlpi_addr + header.p_vaddr;
    static_cast<std::vector<MemoryRange> *>(found)->push_back(whole_pages(begin, begin + header.p_memsz));
  }
  return 0;
}

void advise_kernel(MemoryRange pages, int advice) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader tells addresses as numbers
  madvise(reinterpret_cast<void *>(pages.begin), pages.end - pages.begin, advice);
}

/// A child has none of its parent's. Before Linux 5.14 they come with the first reload.
void map_pages([[maybe_unused]] MemoryRange pages) {
#ifdef MADV_POPULATE_READ
  advise_kernel(pages, MADV_POPULATE_READ);
#endif
}

}  // namespace

void share_heap() {
#ifdef __GLIBC__
  mallopt(M_ARENA_MAX, 1);
#endif
}

void return_memory() {
#ifdef __GLIBC__
  malloc_trim(0);
#endif
}

// Pages go last: whatever ran after that would bring some of them back.
void return_program() {
  std::vector<MemoryRange> unused;
  dl_iterate_phdr(find_segments, &unused);
  for (const auto hot : {whole_pages(&hot_code_begin, &hot_code_end), whole_pages(&hot_data_begin, &hot_data_end)}) {
    map_pages(hot);
    unused = without(unused, hot);
  }
  for (const auto pages : unused) advise_kernel(pages, MADV_DONTNEED);
}

std::vector<MemoryRange> without(const std::vector<MemoryRange> &ranges, MemoryRange gap) {
  std::vector<MemoryRange> left;
  for (const auto [begin, end] : ranges) {
    if (begin < gap.begin) left.push_back({begin, std::min(end, gap.begin)});
    if (end > gap.end) left.push_back({std::max(begin, gap.end), end});
  }
  return left;
}

}  // namespace sempervivum::daemon
