/// Encodes a sequence of netlink requests into one buffer.
///
/// Encoders such as add_address() fill a Batch, and Socket::send() sends it. A batch allocates only when its buffer
/// grows; clear() keeps the memory for reuse.
///
///     batch.begin(RTM_NEWADDR, NLM_F_CREATE, ifaddrmsg{...});
///     batch.put(IFA_LOCAL, address.bytes());
///
/// libmnl writes the headers and the attributes. Strings and nests are ours: libmnl needs a string with a terminating
/// NUL, and keeps a pointer to an open nest, which would dangle when the buffer grows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <type_traits>
#include <vector>

namespace sempervivum::netlink {

class Batch {
 public:
  /// Opens the next request and adds NLM_F_REQUEST to `flags`. The socket sets NLM_F_ACK, sequence number and port.
  template <class Header>
  void begin(std::uint16_t type, std::uint16_t flags, const Header &header) {
    static_assert(std::is_trivially_copyable_v<Header>);
    open(type, flags, std::as_bytes(std::span{&header, 1}));
  }

  /// Adds an attribute to the open request.
  void put(std::uint16_t attribute, std::span<const std::byte> value);
  template <class T>
    requires std::is_integral_v<T>
  void put(std::uint16_t attribute, T value) {
    put(attribute, std::as_bytes(std::span{&value, 1}));
  }
  /// Adds a string attribute, including its terminating zero.
  void put_text(std::uint16_t attribute, std::string_view text);

  /// A nested attribute or a record. It contains everything that is put until it is destroyed.
  class Nest {
   public:
    Nest(const Nest &) = delete;
    Nest &operator=(const Nest &) = delete;
    ~Nest();

   private:
    friend class Batch;
    Nest(Batch &batch, std::size_t offset) : batch_{batch}, offset_{offset} {}

    Batch &batch_;
    std::size_t offset_;
  };
  [[nodiscard]] Nest nest(std::uint16_t attribute);
  /// Like nest() without NLA_F_NESTED, for attributes that are older than that flag.
  [[nodiscard]] Nest nest_unmarked(std::uint16_t attribute);
  /// Opens a record: a plain struct whose first 16 bits are its length (rtnexthop), followed by its attributes.
  template <class Header>
  [[nodiscard]] Nest record(const Header &header) {
    static_assert(std::is_trivially_copyable_v<Header>);
    return append(std::as_bytes(std::span{&header, 1}));
  }

  /// Number of requests.
  std::size_t size() const { return count_; }
  bool empty() const { return count_ == 0; }
  void clear();

  /// The encoded requests.
  std::span<const std::byte> bytes() const { return buffer_; }

  /// Gives the requests consecutive sequence numbers.
  void number(std::uint32_t first);

  /// A run of whole requests.
  struct Slice {
    std::span<const std::byte> bytes;
    std::size_t requests = 0;
  };
  /// Returns the requests from byte `offset` on that fit into `limit` bytes, but at least one, and sets NLM_F_ACK on
  /// the last of them. At the end of the batch the slice is empty.
  Slice slice(std::size_t offset, std::size_t limit);

 private:
  void open(std::uint16_t type, std::uint16_t flags, std::span<const std::byte> header);
  Nest append(std::span<const std::byte> record);
  std::size_t grow(std::size_t size);

  std::vector<std::byte> buffer_;
  std::size_t request_offset_ = 0;  // of the open request
  std::size_t count_ = 0;
};

}  // namespace sempervivum::netlink
