// The keys of auth_hmac.

#include <algorithm>
#include <set>
#include <utility>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "parser/check/checks.hpp"
#include "parser/model/defaults.hpp"

namespace sempervivum::parser {
namespace {

bool is_unread(const HmacKey &key, const KeyFiles *files) {
  return key.file && (files == nullptr || !files->contains(*key.file));
}

void check_key(const HmacKey &key, const KeyFiles &files, Diagnostics &diagnostics) {
  if (const auto bytes = decode_key(key, files); !bytes) diagnostics.add(FindingId::hmac_key, key.span, bytes.error());
  if (const auto file = key.file ? files.find(*key.file) : files.end(); file != files.end() && file->second.is_shared)
    diagnostics.add(FindingId::hmac_key_exposed, key.span,
                    base::format("key {} in {} is accessible to group or others", key.id, *key.file),
                    "chmod 600 " + base::for_shell(*key.file));
}

void check_active_key(const Config &config, const VrrpInstance &instance, const KeyFiles *files,
                      Diagnostics &diagnostics) {
  const auto &hmac = *instance.auth_hmac;
  const auto add = [&](std::string_view problem, std::string help) {
    diagnostics.add(FindingId::hmac_key, instance.span,
                    base::format("({}) {}, so the instance cannot leave FAULT", instance.name, problem),
                    std::move(help));
  };
  if (!hmac.active_key) {
    if (!is_already_reported(config, instance, "active_key", diagnostics))
      add("auth_hmac has no active_key", "add `active_key` with the id of the key that signs adverts");
    return;
  }
  const auto is_unknown = [&](const HmacKey &key) { return key.id == *hmac.active_key && is_unread(key, files); };
  if (std::ranges::any_of(hmac.key, is_unknown)) return;
  const KeyFiles none;
  if (!usable_keys(hmac, files != nullptr ? *files : none).contains(*hmac.active_key))
    add(base::format("active_key {} matches no usable key", *hmac.active_key), {});
}

void check_overridden_by_hmac(const Config &config, const VrrpInstance &instance, Diagnostics &diagnostics) {
  const auto ignored = [&](std::string_view why) {
    diagnostics.add(FindingId::ignored_setting, instance.span, base::format("({}) {}", instance.name, why));
  };
  if (instance.authentication && instance.authentication->type)
    ignored("authentication is ignored, because auth_hmac replaces it");
  if (is_strict(config, instance) && instance.auth_hmac->mode != AuthHmac::Mode::enforce)
    ignored("the mode of auth_hmac is ignored, because strict mode requires enforce");
}

}  // namespace

void check_keys(const Config &config, const KeyFiles *files, Diagnostics &diagnostics) {
  const KeyFiles none;
  for (const auto &instance : config.instances) {
    if (!instance.auth_hmac) continue;
    std::set<unsigned> ids;
    for (const auto &key : instance.auth_hmac->key) {
      if (!ids.insert(key.id).second)
        diagnostics.add(FindingId::hmac_key, key.span, base::format("key {} is already defined", key.id));
      if (!is_unread(key, files))
        check_key(key, files != nullptr ? *files : none, diagnostics);
      else if (files != nullptr)
        diagnostics.add(
            FindingId::hmac_key_unread, key.span,
            base::format("key {} in {} is not checked, because this user may not read it", key.id, *key.file),
            "run the check as root");
    }
    check_active_key(config, instance, files, diagnostics);
    check_overridden_by_hmac(config, instance, diagnostics);
  }
}

}  // namespace sempervivum::parser
