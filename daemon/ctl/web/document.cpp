#include "daemon/ctl/web/document.hpp"

#include <algorithm>
#include <utility>

#include "base/escape.hpp"

namespace sempervivum::ctl::web {
namespace {

constexpr const char *security_policy =
    "default-src 'none'; script-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; "
    "frame-ancestors 'none'";

/// Colour only repeats what a word, a height or a pattern says. On a narrow screen each instance becomes a card.
constexpr std::string_view style_sheet = R"(
:root { color-scheme: light dark; --page: #f5f6f4; --card: #fff; --ink: #1d2420; --soft: #5a645e; --line: #dcdfda;
  --good: #2b7149; --calm: #7e9cba; --warn: #8f5d00; --bad: #b8281e }
@media (prefers-color-scheme: dark) {
  :root { --page: #141715; --card: #1d211e; --ink: #e4e8e4; --soft: #a0aaa3; --line: #353b37;
    --good: #68bd8c; --calm: #5c7c9c; --warn: #e3b04f; --bad: #ff8a7e }
}
* { box-sizing: border-box }
html { font: 15px/1.45 system-ui, sans-serif; -webkit-text-size-adjust: 100% }
body { max-width: 84rem; margin: 0 auto; padding: 1.5rem 2rem; background: var(--page); color: var(--ink);
  overflow-wrap: anywhere; font-variant-numeric: tabular-nums }
h1, h2, p, ul { margin: 0 }
h1 { font-size: 1.7rem }
h2 { font-size: 1.1rem }
small, .note, thead { font-size: .85rem; font-weight: 400; color: var(--soft) }
small { display: block }
header, .heading { display: flex; flex-wrap: wrap; justify-content: space-between; align-items: baseline;
  gap: .1rem 1.5rem; margin-bottom: .6rem }
.heading { margin-top: 1.6rem; justify-content: flex-start; column-gap: 1rem }
.health, table { background: var(--card); border: 1px solid var(--line); border-radius: 6px }
.health { padding: .8rem 1rem; border-left: 6px solid var(--tone) }
.health p { font-size: 1.2rem }
.health p.note { font-size: .9rem; margin-top: .3rem }
.health ul { margin-top: .4rem; padding-left: 1.2rem }
.health b, b.warning, b.critical { color: var(--tone) }
.ok, .MASTER, .up { --tone: var(--good) }
.warning, .MAINT, .drain, .off, .sorry, .checked { --tone: var(--warn) }
.critical, .FAULT, .down, .missing, .empty { --tone: var(--bad) }
.unknown, .INIT, .BACKUP, .STANDBY { --tone: var(--soft) }
table { width: 100%; border-spacing: 0; table-layout: fixed }
th, td { padding: .6rem 0 .6rem 1rem; text-align: left; vertical-align: top }
th:last-child, td:last-child { padding-right: 1rem }
thead th { font-weight: 400; padding-block: .4rem; vertical-align: bottom }
tbody tr > * { border-top: 1px solid var(--line) }
.instances thead th:nth-child(1) { width: 16% }
.instances thead th:nth-child(2), .servers thead th:nth-child(2) { width: 11% }
.instances thead th:nth-child(3) { width: 16% }
.instances thead th:nth-child(5) { width: 39% }
.servers thead th:nth-child(1) { width: 32% }
.servers td, .servers tbody th { padding-block: .35rem; vertical-align: baseline }
.servers span.note { white-space: nowrap }
.servers [scope=row] { font-weight: 400; padding-left: 2rem }
.servers .service { background: var(--page) }
.number { text-align: right }
.state { display: inline-block; padding: 0 .45em; border: 1px solid var(--tone); border-radius: 4px;
  color: var(--tone); font-size: .85rem; font-weight: 700; white-space: nowrap; text-transform: uppercase }
.state.MASTER { box-shadow: inset 0 0 0 1px var(--tone) }
.state.FAULT, .state.down, .state.missing, .state.empty { background: var(--tone); color: var(--card) }
.state.FAULT::before, .state.down::before, .state.missing::before, .state.empty::before { content: "! " }
.state.MAINT, .state.drain, .state.off { border-style: dashed }
.state.up { border-color: transparent }
.bar { display: flex; align-items: center; height: 24px }
.bar, .key, .state { print-color-adjust: exact; forced-color-adjust: none }
i.MASTER { height: 14px; background: var(--good) }
i.BACKUP { height: 6px; background: var(--calm) }
i.STANDBY { height: 6px; background: var(--soft) }
i.FAULT { height: 24px; border-block: 2px solid var(--bad);
  background: repeating-linear-gradient(135deg, var(--bad) 0 3px, var(--card) 3px 4.5px) }
i.MAINT { height: 14px; border-block: 2px solid var(--warn);
  background: repeating-linear-gradient(90deg, var(--warn) 0 1px, var(--card) 1px 4px) }
i.unknown { height: 2px; background: repeating-linear-gradient(90deg, var(--soft) 0 2px, transparent 2px 6px) }
.axis { display: flex; font-size: .75rem; color: var(--soft); white-space: nowrap }
.axis span { flex: 1; padding-left: 3px; border-left: 1px solid var(--soft); line-height: 1.2 }
.axis span:last-child { flex: 0 0 0; min-width: 0; padding: 0; border: 0; direction: rtl }
td .axis { display: none }
.legend { display: flex; flex-wrap: wrap; gap: 0 1.1rem; margin-left: auto; align-self: center }
.key { display: inline-flex; align-items: center; gap: .4rem; height: 26px }
.key i { width: 24px }
footer { margin-top: 1.6rem }
@media (min-width: 1800px) { html { font-size: 20px } }
@media (max-width: 860px) {
  body { padding: 1rem .75rem }
  .health p { font-size: 1.1rem }
  .instances, .instances tbody { display: block }
  .instances thead { display: none }
  .instances tr { display: grid; grid-template-columns: minmax(0, 1fr) auto; gap: .45rem .75rem; padding: .75rem }
  .instances tr + tr { border-top: 1px solid var(--line) }
  .instances tbody tr > * { padding: 0; border: 0 }
  .instances td:nth-child(2) { text-align: right }
  .instances td:nth-child(n+3) { grid-column: 1 / -1 }
  .instances td:nth-child(3), .instances td:nth-child(4) { position: relative; padding-left: 4.5rem }
  .instances td:nth-child(3)::before, .instances td:nth-child(4)::before { position: absolute; left: 0;
    color: var(--soft); content: "Master" }
  .instances td:nth-child(4)::before { content: "Checks" }
  td .axis { display: flex; margin: 2px 0 4px }
  .legend { width: 100%; justify-content: space-between; gap: 0 .4rem; font-size: .75rem }
  .key { gap: .25rem }
  .key i { width: 14px }
  .servers { table-layout: auto; font-size: .9rem }
  .servers thead th:nth-child(n) { width: auto }
  .servers tr > *, .servers [scope=row] { padding-left: .5rem }
  .servers tr > :last-child { padding-right: .5rem }
  .servers td, .servers thead th { white-space: nowrap }
}
)";

bool is_plain(char byte) {
  return byte >= ' ' && byte <= '~' && byte != '<' && byte != '>' && byte != '&' && byte != '"';
}

}  // namespace

std::string for_html(std::string_view text) {
  // A large page has tens of thousands of texts, and nearly all are plain.
  if (std::ranges::all_of(text, is_plain)) return std::string{text};
  return base::for_xml(base::for_terminal(text));
}

Document::Document(std::string_view title) {
  add("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
      "<meta name=\"format-detection\" content=\"telephone=no\">\n"
      "<meta http-equiv=\"refresh\" content=\"{}\">\n<title>{}</title>\n<style>",
      refresh_seconds, title);
  html_ += style_sheet;
  add("</style>\n</head>\n<body>\n");
}

daemon::HttpAnswer Document::finish(unsigned status) && {
  add("</body>\n</html>\n");
  return {.status = status,
          .body = std::move(html_),
          .type = "text/html; charset=utf-8",
          .headers = {{"Content-Security-Policy", security_policy}, {"X-Content-Type-Options", "nosniff"}}};
}

}  // namespace sempervivum::ctl::web
