
#include <algorithm>
#include <array>
#include <cmath>
#include <ranges>
#include <set>

#include "base/escape.hpp"
#include "base/format.hpp"
#include "daemon/ctl/simulate/pages.hpp"

namespace sempervivum::ctl {
namespace {

using simulation::ClusterForecast;
using simulation::Forecast;

// All sizes are pixels at the image's natural size.
constexpr double margin = 24;
constexpr double lanes_width = 564;
/// Generous widths of one character in the sizes 18, 13 and 11, since the viewer chooses the font.
constexpr double title_character = 12;
constexpr double text_character = 8.5;
constexpr double small_character = 7;
constexpr double lane_height = 12;
constexpr double lane_pitch = 18;
constexpr double text_pitch = 17;
constexpr double panel_gap = 18;

/// A timeline of more than this many seconds gets its own scale.
constexpr double max_shared_seconds = 40;

/// One colour of the style sheet. Viewers other than browsers do not support CSS variables, so it has none.
struct Colour {
  std::string_view selector;
  std::string_view property;
  std::string_view light;
  std::string_view dark;
};
constexpr std::array colours{Colour{".paper", "fill", "#fff", "#11161d"},
                             Colour{"text", "fill", "#1d2733", "#e7ecf2"},
                             Colour{".soft,.small", "fill", "#5f6b7a", "#9aa7b6"},
                             Colour{".bad,.none,.FAILING,.FAILING_BACKUP,.endless", "fill", "#c62f2f", "#ff7b72"},
                             Colour{".two,.both", "fill", "#8a4fc9", "#c79bf5"},
                             Colour{".MASTER,.early", "fill", "#2463c4", "#6ba4f5"},
                             Colour{".BACKUP,.INIT", "fill", "#9a9a9a", "#737373"},
                             Colour{".FAULT", "fill", "#d97a1a", "#f0a050"},
                             Colour{".grid", "stroke", "#e3e8ee", "#28313c"},
                             Colour{".now", "stroke", "#1d2733", "#e7ecf2"},
                             Colour{".gone", "stroke", "#5f6b7a", "#9aa7b6"}};

constexpr std::string_view shapes =
    R"(text{font-size:13px;font-family:system-ui,"Segoe UI",Roboto,"DejaVu Sans",sans-serif}
.title{font-size:18px}.small{font-size:11px}.title,.event,.bad,.two{font-weight:600}
.end{text-anchor:end}.middle{text-anchor:middle}.early{opacity:.35}.none{opacity:.15}.both{opacity:.25}
.now{stroke-dasharray:2 2}.gone{stroke-dasharray:1 4})";

std::string style_sheet() {
  std::string light;
  std::string dark;
  for (const auto &colour : colours) {
    light += base::format("{}{{{}:{}}}", colour.selector, colour.property, colour.light);
    dark += base::format("{}{{{}:{}}}", colour.selector, colour.property, colour.dark);
  }
  return base::format("<style>\n{}\n{}\n@media(prefers-color-scheme:dark){{{}}}\n</style>\n", shapes, light, dark);
}

double width_of(std::string_view label, double character) {
  return character * static_cast<double>(base::columns(label));
}

std::string text(double x, double y, std::string_view kind, std::string_view label) {
  return base::format("<text x=\"{:.1f}\" y=\"{:.1f}\" class=\"{}\">{}</text>\n", x, y, kind, base::for_xml(label));
}

std::string bar(double x, double y, double length, double height, std::string_view kind) {
  const double round = height < lane_pitch ? std::min(3.0, height / 2) : 0;
  return base::format("<rect x=\"{:.1f}\" y=\"{:.1f}\" width=\"{:.1f}\" height=\"{:.1f}\" rx=\"{:g}\" class=\"{}\"/>\n",
                      x, y, std::max(length, 1.0), height, round, kind);
}

std::string line(double x, double y, double to_x, double to_y, std::string_view kind) {
  return base::format("<path d=\"M{:.1f} {:.1f}L{:.1f} {:.1f}\" class=\"{}\"/>\n", x, y, to_x, to_y, kind);
}

/// Converts seconds since the event to x coordinates.
struct Scale {
  /// The x coordinate at which the lanes begin.
  double left = 0;
  double end = 1;

  double at(double second) const {
    return left + (std::min(second, end) + seconds_before_event) / (end + seconds_before_event) * lanes_width;
  }
  double step() const {
    for (const double step : {0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0, 20.0, 50.0, 100.0, 200.0, 500.0, 1000.0})
      if (end / step <= 16) return step;
    return end / 10;
  }
  std::vector<double> ticks(int first) const {
    std::vector<double> all;
    for (int count = first; count * step() <= end; ++count) all.push_back(count * step());
    return all;
  }
};

using Spans = std::vector<std::vector<Span>>;

/// Extends the last state of each node to `end`.
Spans extended_to(Spans spans, double end) {
  for (auto &lane : spans)
    if (!lane.empty()) lane.back().to = std::max(lane.back().to, end);
  return spans;
}

double end_of(const Spans &spans) {
  double end = 0;
  for (const auto &lane : spans)
    if (!lane.empty()) end = std::max(end, lane.back().to);
  return end;
}

std::string axis(const Scale &scale, double top) {
  std::string drawn;
  for (const double tick : scale.ticks(0))
    drawn += text(scale.at(tick), top, "small middle", base::format("{:g}{}", tick, tick == 0 ? " s" : ""));
  return drawn;
}

std::string grid(const Scale &scale, double top, double bottom) {
  std::string drawn;
  for (const double tick : scale.ticks(1)) drawn += line(scale.at(tick), top, scale.at(tick), bottom, "grid");
  return drawn;
}

/// Shades the periods of outage, in which no healthy node is master, and of split brain.
std::string bands(const Spans &spans, const Scale &scale, double top, double height) {
  std::set<double> edges{0};
  for (const auto &lane : spans)
    for (const auto &span : lane) edges.insert(std::max(span.from, 0.0));
  edges.insert(end_of(spans));
  std::string drawn;
  for (auto from = edges.begin(); std::next(from) != edges.end(); ++from) {
    const double to = *std::next(from);
    const auto holds = [&](const Span &span) {
      return span.state == SpanState::master && span.from <= *from && span.to >= to;
    };
    const auto is_master = [&](const std::vector<Span> &lane) { return std::ranges::any_of(lane, holds); };
    const auto holders = std::ranges::count_if(spans, is_master);
    if (holders == 1 || scale.at(to) - scale.at(*from) < 1) continue;
    drawn += bar(scale.at(*from), top, scale.at(to) - scale.at(*from), height, holders == 0 ? "none" : "both");
  }
  return drawn;
}

/// How something is drawn in a lane.
struct Appearance {
  enum class Shape : std::uint8_t { full_height, thin, dotted };
  /// The class in the style sheet.
  std::string_view kind;
  Shape shape = Shape::full_height;
};

Appearance appearance_of(SpanState state) {
  using enum Appearance::Shape;
  if (state == SpanState::gone) return {name_of(state), dotted};
  const bool is_thin = state == SpanState::backup || state == SpanState::init || state == SpanState::failing_backup;
  return {name_of(state), is_thin ? thin : full_height};
}

std::string shape_of(const Appearance &appearance, double left, double length, double top) {
  constexpr double thin_height = 4;
  const double middle = top + lane_height / 2;
  const auto &[kind, shape] = appearance;
  if (shape == Appearance::Shape::dotted) return line(left, middle, left + length, middle, kind);
  if (shape == Appearance::Shape::thin) return bar(left, middle - thin_height / 2, length, thin_height, kind);
  return bar(left, top, length, lane_height, kind);
}

std::string lane(const std::vector<Span> &spans, const Scale &scale, double top) {
  std::string drawn;
  for (const auto &span : spans)
    drawn += shape_of(appearance_of(span.state), scale.at(span.from), scale.at(span.to) - scale.at(span.from), top);
  return drawn;
}

/// Draws an arrowhead after the lanes, for an outage that goes on.
std::string arrowhead(const Scale &scale, double top, double height) {
  return base::format("<path d=\"M{:.1f} {:.1f}l12 {:g}l-12 {:g}z\" class=\"endless\"/>\n", scale.at(scale.end) + 2,
                      top, height / 2, height / 2);
}

/// Draws the period in which the new master may already have taken over, depending on timing.
std::string earliest(const Forecast &forecast, const Spans &spans, const Scale &scale, double top) {
  if (!forecast.after) return {};
  const double min = base::in_seconds(forecast.after->min);
  for (std::size_t node = 0; node < spans.size(); ++node)
    for (const auto &span : spans[node])
      if (span.state == SpanState::master && span.from > min && !std::ranges::contains(forecast.before, node))
        return bar(scale.at(min), top + static_cast<double>(node) * lane_pitch, scale.at(span.from) - scale.at(min),
                   lane_height, "early");
  return {};
}

/// Marks the moment at which an event of limited length is over.
std::string end_of_event(const Forecast &forecast, const Scale &scale, double top, double height) {
  if (!forecast.worst.over_at) return {};
  const double x = scale.at(base::in_seconds(*forecast.worst.over_at - forecast.worst.event_at));
  return line(x, top - 2, x, top + height + 2, "now") +
         text(x, top - 5, "small middle", forecast.scenario.is_partition ? "the partition ends" : "the event ends");
}

struct Caption {
  std::string_view kind;
  std::string label;
};

std::vector<Caption> captions(const ClusterForecast &cluster, const Forecast &forecast) {
  const auto label = text_of(cluster, forecast);
  std::vector<Caption> all;
  if (!forecast.moves())
    all.push_back({forecast.is_failure ? "bad" : "soft", label.masters + " master"});
  else if (!label.after)
    all.push_back({"soft", "master: " + label.masters});
  else
    all.push_back({"soft", base::format("master after {}: {}", *label.after, label.masters)});
  if (label.why_no_failover) all.push_back({"bad small", *label.why_no_failover});
  if (label.outage) all.push_back({"bad", base::format("outage: {}", *label.outage)});
  if (label.split_brain) all.push_back({"two", base::format("split brain: {}", *label.split_brain)});
  return all;
}

/// Returns where the lanes begin: after the longest caption and the longest node name.
double lanes_left(ClusterForecasts clusters) {
  double caption_width = 0;
  double name_width = 0;
  for (const auto &cluster : clusters) {
    for (const auto &node : cluster.plan.nodes) name_width = std::max(name_width, width_of(node.name, small_character));
    for (const auto &forecast : cluster.forecasts) {
      caption_width = std::max(caption_width, width_of(title_of(cluster.plan, forecast.scenario), text_character));
      for (const auto &[kind, label] : captions(cluster, forecast))
        caption_width =
            std::max(caption_width, width_of(label, kind.ends_with("small") ? small_character : text_character));
    }
  }
  return std::ceil(2 * margin + caption_width + name_width);
}

/// Builds the image from top to bottom.
class Drawing {
 public:
  explicit Drawing(double left) : left_{left}, right_{left + lanes_width} {}

  void add(const ClusterForecast &cluster) {
    const auto &plan = cluster.plan;
    y_ += 26;
    body_ += text(margin, y_, "title", title_of(cluster));
    y_ += 20;
    body_ += text(margin, y_, "soft", failover_order(cluster));
    right_ = std::max({right_, margin + width_of(title_of(cluster), title_character),
                       margin + width_of(failover_order(cluster), text_character)});
    y_ += 18;
    std::vector<Spans> timelines;
    Scale shared{left_};
    for (const auto &forecast : cluster.forecasts) {
      timelines.push_back(drawn_spans(plan, forecast.worst));
      if (const double end = end_of(timelines.back()); end <= max_shared_seconds)
        shared.end = std::max(shared.end, end);
    }
    body_ += axis(shared, y_);
    y_ += 14;
    for (const auto &[forecast, timeline] : std::views::zip(cluster.forecasts, timelines))
      add(cluster, forecast, timeline, shared);
    y_ += 12;
  }

  std::string finish() {
    add_legend();
    return base::format(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {0:g} {1:g}\" width=\"{0:g}\" "
        "height=\"{1:g}\" role=\"img\">\n<title>What a failure will do</title>\n{2}"
        "<rect width=\"100%\" height=\"100%\" class=\"paper\"/>\n{3}</svg>\n",
        std::ceil(right_ + margin), y_, style_sheet(), body_);
  }

 private:
  void add(const ClusterForecast &cluster, const Forecast &forecast, const Spans &timeline, const Scale &shared) {
    const auto &plan = cluster.plan;
    const bool is_long = end_of(timeline) > max_shared_seconds;
    const Scale scale = is_long ? Scale{left_, end_of(timeline)} : shared;
    const auto spans = extended_to(timeline, scale.end);
    if (is_long) {
      body_ += axis(scale, y_ + 8);
      // The label of the event's end stands between the axis and the lanes.
      y_ += 28;
    }
    const auto labels = captions(cluster, forecast);
    const double lanes = static_cast<double>(spans.size()) * lane_pitch;
    const double height = std::max(lanes, static_cast<double>(labels.size() + 1) * text_pitch);
    body_ += grid(scale, y_, y_ + lanes) + bands(spans, scale, y_, lanes);
    if (forecast.is_outage_endless) body_ += arrowhead(scale, y_, lanes);
    body_ += earliest(forecast, spans, scale, y_ + 3);
    for (std::size_t node = 0; node < spans.size(); ++node) {
      const double top = y_ + 3 + static_cast<double>(node) * lane_pitch;
      body_ += text(left_ - 8, top + 10, "small end", plan.nodes[node].name) + lane(spans[node], scale, top);
    }
    body_ += line(scale.at(0), y_ - 2, scale.at(0), y_ + lanes + 2, "now");
    body_ += end_of_event(forecast, scale, y_, lanes);
    body_ += text(margin, y_ + 13, "event", title_of(plan, forecast.scenario));
    for (std::size_t at = 0; at < labels.size(); ++at)
      body_ += text(margin, y_ + 13 + static_cast<double>(at + 1) * text_pitch, labels[at].kind, labels[at].label);
    y_ += height + panel_gap;
  }

  void add_legend() {
    struct Entry {
      Appearance appearance;
      std::string_view label;
    };
    const auto entries = std::to_array<Entry>({{appearance_of(SpanState::master), "master"},
                                               {{"early"}, "master, depending on timing"},
                                               {appearance_of(SpanState::failing_master), "master, check fails"},
                                               {appearance_of(SpanState::backup), "backup"},
                                               {appearance_of(SpanState::failing_backup), "backup, check fails"},
                                               {appearance_of(SpanState::fault), "fault"},
                                               {appearance_of(SpanState::gone), "not running"},
                                               {{"none"}, "outage"},
                                               {{"both"}, "split brain"}});
    double x = margin;
    for (const auto &[appearance, label] : entries) {
      const double width = 22 + width_of(label, small_character);
      if (x + width > right_) {
        x = margin;
        y_ += lane_pitch;
      }
      body_ += shape_of(appearance, x, 16, y_) + text(x + 22, y_ + 10, "small", label);
      x += width + 20;
    }
    y_ += 30;
    body_ += text(margin, y_, "small", not_simulated);
    y_ += margin;
  }

  double left_;
  double right_;
  std::string body_;
  double y_ = 10;
};

}  // namespace

std::string simulated_svg(ClusterForecasts clusters) {
  Drawing drawing{lanes_left(clusters)};
  for (const auto &cluster : clusters) drawing.add(cluster);
  return drawing.finish();
}

}  // namespace sempervivum::ctl
