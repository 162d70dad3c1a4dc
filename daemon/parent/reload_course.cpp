#include "daemon/parent/reload_course.hpp"

namespace sempervivum::daemon {

void ReloadCourse::begin() { *this = {}; }

void ReloadCourse::answer(ChildKind child, bool taken) {
  if (waiting_.erase(child) > 0 && !taken) refused_ = true;
}

bool ReloadCourse::survives(ChildKind child, bool permanent) {
  if (permanent || ++deaths_ == most_deaths) refused_ = true;
  if (refused_)
    waiting_.erase(child);
  else
    waiting_.insert(child);
  return !refused_;
}

ReloadCourse::Verdict ReloadCourse::verdict() const {
  if (!waiting_.empty()) return Verdict::open;
  return refused_ ? Verdict::refused : Verdict::taken;
}

}  // namespace sempervivum::daemon
