/// The interface through which HTTP_GET and SSL_GET run.
///
/// They parse whatever a server sends, so they do not run in the checker process. daemon/fetch/fetcher implements the
/// interface with a confined process, and tests implement it in their own.
///
/// Thread: that of the io_context.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>

#include "base/clock.hpp"
#include "checkers/probes/probe.hpp"
#include "checkers/probes/tls_keys.hpp"

namespace sempervivum::checkers {

/// What the web checks of a plan need.
struct FetchSetup {
  bool uses_tls = false;
  /// Empty without TLS.
  TlsKeys keys{};
  /// A file of the SSL block has never been loaded, so an SSL_GET that fails after the connect is `untried`.
  bool lacks_file = false;

  bool operator==(const FetchSetup &) const = default;
};

/// Returns nothing if the plan has no web check.
std::optional<FetchSetup> fetch_setup(const Plan &plan, const TlsFiles &files);

/// One probe of a web check.
struct PageOrder {
  std::shared_ptr<const HttpProbe> plan;
  /// The index of the url.
  std::size_t index = 0;
  /// The time from the connect after which the probe is given up.
  base::Duration limit{0};
  /// May be null. It receives the response, and must outlive the probe.
  ProbeTrace *trace = nullptr;

  const HttpPage &page() const { return plan->pages.at(index); }
};

class PageFetcher {
 public:
  using Done = std::function<void(Outcome outcome)>;

  /// Call it before the first fetch(), and at each reload. Without a setup, the running probes end without an outcome.
  virtual void configure(std::optional<FetchSetup> setup) = 0;
  /// Connects, fetches the page and evaluates it. `done` is called later, from the event loop.
  virtual void fetch(PageOrder order, Done done) = 0;

 protected:
  ~PageFetcher() = default;
};

/// Runs one probe with the PageFetcher of `tools`, and adds the url to the reason of a failure.
void probe_page(PageOrder order, const ProbeTools &tools, PageFetcher::Done done);

}  // namespace sempervivum::checkers
