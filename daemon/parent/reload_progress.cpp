#include "daemon/parent/reload_progress.hpp"

namespace sempervivum::daemon {

void ReloadProgress::begin() { *this = {}; }

void ReloadProgress::answer(ChildKind child, bool taken) {
  if (waiting_.erase(child) > 0 && !taken) refused_ = true;
}

bool ReloadProgress::survives(ChildKind child, bool permanent) {
  if (permanent || ++deaths_ == max_deaths) refused_ = true;
  if (refused_)
    waiting_.erase(child);
  else
    waiting_.insert(child);
  return !refused_;
}

ReloadProgress::Verdict ReloadProgress::verdict() const {
  if (!waiting_.empty()) return Verdict::open;
  return refused_ ? Verdict::refused : Verdict::taken;
}

}  // namespace sempervivum::daemon
