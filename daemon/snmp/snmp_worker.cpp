#include "daemon/snmp/snmp_worker.hpp"

#include <poll.h>
#include <syslog.h>

#include <algorithm>
#include <boost/algorithm/string/trim.hpp>
#include <mutex>
#include <utility>

namespace sempervivum::daemon {
namespace {

constexpr auto application = "keepalived";
/// The interval of AgentX pings, and of attempts to reconnect to the master agent.
constexpr int ping_seconds = 5;
constexpr std::chrono::seconds max_snapshot_age{1};
constexpr std::chrono::milliseconds snapshot_timeout{2000};
/// Limits each select, so that the timers of net-snmp run.
constexpr timeval max_select_wait{1, 0};

const Oid trap_oid{1, 3, 6, 1, 6, 3, 1, 1, 4, 1, 0};

struct Bytes {
  u_char type;
  const void *data;
  std::size_t size;
};

u_char asn_type(SnmpType type) {
  switch (type) {
    case SnmpType::integer: return ASN_INTEGER;
    case SnmpType::gauge: return ASN_GAUGE;
    case SnmpType::counter32: return ASN_COUNTER;
    case SnmpType::counter64: return ASN_COUNTER64;
    case SnmpType::ticks: return ASN_TIMETICKS;
    case SnmpType::octets: return ASN_OCTET_STR;
    case SnmpType::address: return ASN_IPADDRESS;
    case SnmpType::object: break;
  }
  return ASN_OBJECT_ID;
}

/// Holds a number in net-snmp's representation until the library has copied it.
class EncodedNumber {
 public:
  EncodedNumber(SnmpType type, std::int64_t number)
      : type_{type},
        number_{static_cast<long>(type == SnmpType::integer ? number : number & 0xffffffff)},
        wide_{static_cast<u_long>(static_cast<std::uint64_t>(number) >> 32), static_cast<u_long>(number & 0xffffffff)} {
  }

  Bytes bytes() const {
    if (type_ == SnmpType::counter64) return {ASN_COUNTER64, &wide_, sizeof wide_};
    return {asn_type(type_), &number_, sizeof number_};
  }

 private:
  SnmpType type_;
  long number_;
  struct counter64 wide_;
};

std::vector<::oid> library_oid(const Oid &name) { return {name.begin(), name.end()}; }
Oid own_oid(const ::oid *name, std::size_t length) { return {name, name + length}; }

/// Calls use(Bytes) with the value in net-snmp's representation.
template <class Use>
void with_bytes(const SnmpValue &value, Use use) {
  if (const auto *text = std::get_if<std::string>(&value.value))
    return use(Bytes{asn_type(value.type), text->data(), text->size()});
  const EncodedNumber encoded{value.type, std::get<std::int64_t>(value.value)};
  use(encoded.bytes());
}

}  // namespace

// net-snmp has global state, so the thread of the agent from before a reload must finish first.
void serve_snmp(SnmpChannel &channel) {
  static std::mutex one_at_a_time;
  const std::lock_guard lock{one_at_a_time};
  if (const auto library = event::load_library<SnmpLibrary>(channel.closed)) return SnmpWorker{*library, channel}.run();
  channel.lacks_library = true;
  if (!channel.closed.exchange(true))
    channel.log_line(base::Severity::error, "SNMP: " + event::load_failure_text<SnmpLibrary>());
}

SnmpWorker::SnmpWorker(const SnmpLibrary &library, SnmpChannel &channel)
    : library_{library}, channel_{channel}, table_cache_{channel.settings.tree.tables} {
  library_.large_fd_set_init(&descriptors_, FD_SETSIZE);
}

SnmpWorker::~SnmpWorker() { library_.large_fd_set_cleanup(&descriptors_); }

void SnmpWorker::run() {
  begin();
  while (!closing_) serve();
  // Unregister first: snmp_shutdown() frees the argument of every registered callback, which here is `this`.
  library_.unregister_callback(SNMP_CALLBACK_LIBRARY, SNMP_CALLBACK_LOGGING, on_log, this, 1);
  library_.snmp_shutdown(application);
}

void SnmpWorker::begin() {
  redirect_log();
  library_.ds_set_boolean(NETSNMP_DS_APPLICATION_ID, NETSNMP_DS_AGENT_ROLE, 1);
  library_.ds_set_string(NETSNMP_DS_APPLICATION_ID, NETSNMP_DS_AGENT_X_SOCKET, channel_.settings.socket.c_str());
  library_.ds_set_int(NETSNMP_DS_APPLICATION_ID, NETSNMP_DS_AGENT_AGENTX_PING_INTERVAL, ping_seconds);
  library_.ds_set_boolean(NETSNMP_DS_LIBRARY_ID, NETSNMP_DS_LIB_ALARM_DONT_USE_SIG, 1);
  library_.ds_set_boolean(NETSNMP_DS_LIBRARY_ID, NETSNMP_DS_LIB_DONT_PERSIST_STATE, 1);
  library_.ds_set_string(NETSNMP_DS_LIBRARY_ID, NETSNMP_DS_LIB_MIBDIRS, "");
  suppress_log_ = true;
  library_.init_mib();
  suppress_log_ = false;
  library_.init_agent(application);
  register_trees();
  library_.init_snmp(application);
}

// Without a log handler, net-snmp writes to standard error.
void SnmpWorker::redirect_log() {
  library_.disable_log();
  library_.register_callback(SNMP_CALLBACK_LIBRARY, SNMP_CALLBACK_LOGGING, on_log, this);
  library_.enable_calllog();
}

int SnmpWorker::on_log(int, int, void *message, void *worker) {
  const auto &entry = *static_cast<const snmp_log_message *>(message);
  static_cast<SnmpWorker *>(worker)->log_line(entry.priority, entry.msg);
  return SNMP_ERR_NOERROR;
}

void SnmpWorker::log_line(int priority, std::string line) {
  boost::algorithm::trim_right(line);
  if (suppress_log_ || line == last_log_line_) return;
  const auto severity = priority <= LOG_ERR       ? base::Severity::error
                        : priority == LOG_WARNING ? base::Severity::warning
                                                  : base::Severity::info;
  channel_.log_line(severity, line);
  last_log_line_ = std::move(line);
}

void SnmpWorker::register_trees() {
  const int access = channel_.settings.tree.writable.empty() ? HANDLER_CAN_RONLY : HANDLER_CAN_RWRITE;
  for (const auto &root : channel_.settings.tree.roots) {
    const auto name = library_oid(root);
    auto *registration =
        library_.create_handler_registration(application, on_request, name.data(), name.size(), access);
    if (registration == nullptr) continue;
    registration->my_reg_void = this;
    if (std::ranges::contains(channel_.settings.tree.shared_roots, root))
      registration->priority = DEFAULT_MIB_PRIORITY + 1;
    library_.register_handler(registration);
  }
}

void SnmpWorker::serve() {
  int count = 0;
  int block = 0;
  timeval left = max_select_wait;
  library_.large_fd_set_cleanup(&descriptors_);
  library_.large_fd_set_init(&descriptors_, FD_SETSIZE);
  library_.snmp_select_info2(&count, &descriptors_, &left, &block);
  const int message_queue = channel_.message_queue.descriptor().number();
  library_.large_fd_setfd(message_queue, &descriptors_);
  count = std::max(count, message_queue + 1);
  if (library_.large_fd_set_select(count, &descriptors_, nullptr, nullptr, &left) > 0)
    library_.snmp_read2(&descriptors_);
  else
    library_.snmp_timeout();
  library_.run_alarms();
  library_.check_outstanding_agent_requests();
  handle_messages();
}

// Messages from the event loop.

void SnmpWorker::handle_messages() {
  for (auto &message : channel_.message_queue.take())
    std::visit([this](auto &one) { handle(std::move(one)); }, message);
}

void SnmpWorker::handle(SnmpSnapshot snapshot) {
  table_cache_.set_snapshot(std::move(snapshot));
  snapshot_time_ = base::Clock::now();
}

void SnmpWorker::handle(const SnmpTraps &traps) {
  snapshot_time_ = {};
  for (const auto &trap : traps()) send(trap);
}

void SnmpWorker::send(const SnmpTrap &trap) {
  netsnmp_variable_list *list = nullptr;
  const auto add = [&](const Oid &at, const Bytes &bytes) {
    const auto name = library_oid(at);
    library_.snmp_varlist_add_variable(&list, name.data(), name.size(), bytes.type, bytes.data, bytes.size);
  };
  const auto kind = library_oid(trap.kind);
  add(trap_oid, {ASN_OBJECT_ID, kind.data(), kind.size() * sizeof(::oid)});
  for (const auto &[at, value] : trap.values)
    with_bytes(value, [&, &where = at](const Bytes &bytes) { add(where, bytes); });
  library_.send_v2trap(list);
  library_.snmp_free_varbind(list);
}

// Requests.

void SnmpWorker::refresh() {
  if (base::Clock::now() - snapshot_time_ < max_snapshot_age) return;
  const auto before = snapshot_time_;
  channel_.request_snapshot();
  const auto end = base::Clock::now() + snapshot_timeout;
  while (snapshot_time_ == before && !closing_ && base::Clock::now() < end) wait_for_snapshot();
}

void SnmpWorker::wait_for_snapshot() {
  pollfd source{channel_.message_queue.descriptor().number(), POLLIN, 0};
  poll(&source, 1, static_cast<int>(snapshot_timeout.count()));
  handle_messages();
}

int SnmpWorker::on_request(netsnmp_mib_handler *, netsnmp_handler_registration *registration,
                           netsnmp_agent_request_info *request_info, netsnmp_request_info *requests) {
  auto &worker = *static_cast<SnmpWorker *>(registration->my_reg_void);
  const bool sets = MODE_IS_SET(request_info->mode);
  if (!sets || request_info->mode == MODE_SET_RESERVE1) worker.refresh();
  const auto root = own_oid(registration->rootoid, registration->rootoid_len);
  for (auto *request = requests; request != nullptr; request = request->next) {
    if (request->processed != 0) continue;
    if (!sets) {
      worker.answer(request_info, request, root);
    } else if (const int error = worker.handle_set_phase(request_info->mode, request); error != SNMP_ERR_NOERROR) {
      worker.library_.set_request_error(request_info, request, error);
    }
  }
  return SNMP_ERR_NOERROR;
}

// RESERVE1 validates all variables of a SET request. COMMIT then applies them and cannot fail.
int SnmpWorker::handle_set_phase(int mode, netsnmp_request_info *request) {
  const auto &variable = *request->requestvb;
  if (mode == MODE_SET_RESERVE1) return check(variable);
  if (mode != MODE_SET_COMMIT) return SNMP_ERR_NOERROR;
  channel_.set(own_oid(variable.name, variable.name_length), static_cast<std::int32_t>(*variable.val.integer));
  snapshot_time_ = {};
  return SNMP_ERR_NOERROR;
}

int SnmpWorker::check(const netsnmp_variable_list &variable) {
  const auto name = own_oid(variable.name, variable.name_length);
  const bool writable =
      std::ranges::any_of(channel_.settings.tree.writable, [&](const Oid &column) { return is_below(name, column); });
  if (!writable || table_cache_.find(name) == nullptr) return SNMP_ERR_NOTWRITABLE;
  if (variable.type != ASN_INTEGER) return SNMP_ERR_WRONGTYPE;
  return *variable.val.integer < 0 ? SNMP_ERR_WRONGVALUE : SNMP_ERR_NOERROR;
}

void SnmpWorker::answer(netsnmp_agent_request_info *request_info, netsnmp_request_info *request, const Oid &root) {
  auto *variable = request->requestvb;
  const auto name = own_oid(variable->name, variable->name_length);
  const bool exact = request_info->mode == MODE_GET;
  auto found = exact || request->inclusive != 0 ? table_cache_.find(name) : nullptr;
  if (!exact && found == nullptr) found = table_cache_.next(name, root);
  if (found != nullptr) {
    const auto at = library_oid(found->first);
    library_.snmp_set_var_objid(variable, at.data(), at.size());
    return set_value(variable, found->second);
  }
  if (exact) library_.set_request_error(request_info, request, SNMP_NOSUCHINSTANCE);
}

void SnmpWorker::set_value(netsnmp_variable_list *variable, const SnmpValue &value) const {
  with_bytes(value, [&](const Bytes &bytes) {
    library_.snmp_set_var_typed_value(variable, bytes.type, bytes.data, bytes.size);
  });
}

}  // namespace sempervivum::daemon
