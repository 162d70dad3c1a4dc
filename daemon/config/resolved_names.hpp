/// What only name services know, found out by the parent: the owners of the
/// notify FIFOs, the mail server's address, our own name.
///
/// Asking may block (users over LDAP, hosts over DNS); child processes only look
/// up what is written here. What name servers know comes later, by a NameFinder.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.hpp"
#include "daemon/host/system_view.hpp"
#include "daemon/scripts/script_security.hpp"
#include "parser/model/model.hpp"

namespace sempervivum::daemon {

/// What name servers are to be asked.
struct NameQuestion {
  /// As configured; empty: there is none, or it is an address.
  std::string mail_server;
  /// Whether mails need our name with its domain.
  bool own_name = false;

  bool empty() const { return mail_server.empty() && !own_name; }
};
NameQuestion name_question(const parser::GlobalDefs &global);

/// Their answer; what they do not know is empty.
struct FoundNames {
  std::optional<base::IpAddress> mail_server;
  std::string host;

  std::string serialise() const;
  /// Nothing if the bytes are damaged.
  static std::optional<FoundNames> deserialise(std::string_view bytes);
};

/// Asks, and waits for an answer: up to minutes.
FoundNames find_names(const NameQuestion &question);

struct ResolvedNames {
  /// By the path of the FIFO.
  std::map<std::string, UserFacts> fifo_owners;
  /// None while a name server has still to tell.
  std::optional<base::IpAddress> mail_server;
  /// With its domain, if mails need it, once a name server has told.
  std::string host;
  /// Whose name stands before @host in mails by default.
  std::string user;
  /// Who scripts without a user of their own run as.
  UserFacts script_user;

  void learn(const FoundNames &found);

  std::string serialise() const;
  /// Nothing if the bytes are damaged.
  static std::optional<ResolvedNames> deserialise(std::string_view bytes);
};

/// Looks up users and groups, and leaves name servers alone; `lines` gets what there is to log.
/// What only a dump would show is taken from an `earlier` reading.
ResolvedNames survey_names(const parser::Config &config, ScriptSecurity &security,
                           const std::optional<ResolvedNames> &earlier, std::vector<std::string> &lines);

}  // namespace sempervivum::daemon
