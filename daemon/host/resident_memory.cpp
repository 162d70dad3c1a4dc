#include "daemon/host/resident_memory.hpp"

#include <dlfcn.h>
#include <link.h>
#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <span>
#include <string_view>

// From daemon/hot_code.ld; at address 0 in a program that is linked without it.
extern "C" [[gnu::weak]] const char hot_code_begin, hot_code_end, hot_data_begin, hot_data_end;

namespace sempervivum::daemon {
namespace {

/// A library this small costs less than the faults that bring it back: libmnl, in a take-over.
constexpr std::size_t worth_returning = 64UL << 10U;

/// What a daemon at rest and a reload call in libstdc++, a few pages of its five hundred. A name that
/// the library does not have costs a page fault and nothing else.
constexpr std::array hot_library_functions{
    "_Znwm",
    "_ZdlPvm",
    "_ZNSt6chrono3_V212steady_clock3nowEv",
    "_ZNSt18condition_variable10notify_allEv",
    "_ZSt29_Rb_tree_insert_and_rebalancebPSt18_Rb_tree_node_baseS0_RS_",
    "_ZNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEE9_M_createERmm",
};
constexpr std::size_t longest_library_function = 1024;

std::size_t size_of(const dl_phdr_info &object) {
  std::size_t end = 0;
  for (const auto &header : std::span{object.dlpi_phdr, object.dlpi_phnum})
    if (header.p_type == PT_LOAD) end = std::max<std::size_t>(end, header.p_vaddr + header.p_memsz);
  return end;
}

/// Every process of the host keeps the C library in memory, and every log line needs fmt.
bool stays_whole(const dl_phdr_info &object) {
  const std::string_view path = object.dlpi_name;
  return size_of(object) < worth_returning || path.find("/libc.so") != path.npos ||
         path.find("/libfmt.so") != path.npos;
}

MemoryRange whole_pages(std::uintptr_t begin, std::uintptr_t end) {
  const auto within = static_cast<std::uintptr_t>(sysconf(_SC_PAGESIZE)) - 1;
  return {begin & ~within, (end + within) & ~within};
}

MemoryRange whole_pages(const char *begin, const char *end) {
  return whole_pages(reinterpret_cast<std::uintptr_t>(begin), reinterpret_cast<std::uintptr_t>(end));
}

std::vector<MemoryRange> find_hot_pages() {
  std::vector hot{whole_pages(&hot_code_begin, &hot_code_end), whole_pages(&hot_data_begin, &hot_data_end)};
  for (const auto *name : hot_library_functions)
    if (const auto *function = static_cast<const char *>(dlsym(RTLD_DEFAULT, name)))
      hot.push_back(whole_pages(function, function + longest_library_function));
  return hot;
}

/// Found before there are threads: dlsym() would wait for one that is loading a library.
const auto hot_pages = find_hot_pages();

// What is never written, and so is as it is in the file.
int find_segments(dl_phdr_info *object, std::size_t, void *found) {
  if (stays_whole(*object)) return 0;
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
  for (const auto hot : hot_pages) {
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
