#include "shims.h"
#include <re2/re2.h>
#include <algorithm>
#include <atomic>
#include <cctype>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <string>
#include <vector>

struct shim_re2 {
    re2::RE2 re;
    std::vector<std::string> names;  // by group number; "" where unnamed
    size_t size = 0;                 // an upper bound of the steps that one byte of text costs
    size_t reach = SIZE_MAX;         // a match looks at no more bytes than this
    size_t width = 0;                // an estimate of the states that can be live at once
};

namespace {

constexpr size_t steps_per_poll = 1 << 22;
std::atomic<bool (*)(size_t)> should_stop;
thread_local size_t steps_since_poll;

bool stops(size_t slow_bytes) {
    auto callback = should_stop.load(std::memory_order_relaxed);
    return callback && callback(slow_bytes);
}

// Counts the atoms of a valid pattern, with counted repetitions expanded. Of literal characters only the longest run in a group counts:
// a list of thousands of alternatives, as Grafana sends it for a variable, has few of them live.
size_t width_of(const std::string &pattern) {
    struct Group {
        size_t atoms = 0, run = 0, longest = 0, last = 0;
        void add(size_t weight) {
            run = weight == 0 ? run + 1 : 0;
            longest = std::max(longest, run);
            atoms += last = weight;
        }
    };
    std::vector<Group> open(1);
    for (const char *p = pattern.c_str(), *end = p + pattern.size(); p < end; p++) {
        Group &group = open.back();
        if (*p == '\\' && p + 1 < end) {
            group.add(isalnum((unsigned char)*++p) ? 1 : 0);
            if (strchr("pPx", *p) && p[1] == '{') p = std::find(p, end - 1, '}');
        } else if (*p == '[') {
            for (p += p[1] == '^' ? 2 : 1, p += *p == '\\' ? 2 : 1; p < end && *p != ']'; p++) p += *p == '\\';
            group.add(1);
        } else if (*p == '(') {
            open.emplace_back();
        } else if (*p == ')' && open.size() > 1) {
            size_t weight = std::max<size_t>(1, group.atoms + group.longest);
            open.pop_back();
            open.back().add(weight);
        } else if (*p == '{' && isdigit((unsigned char)p[1])) {
            char *rest;
            size_t times = strtoul(p + 1, &rest, 10);
            if (rest[0] == ',' && isdigit((unsigned char)rest[1])) times = strtoul(rest + 1, &rest, 10);
            group.atoms = std::min<size_t>(1 << 24, group.atoms + std::max<size_t>(1, group.last) * std::min<size_t>(times, 1000));
            group.last = group.run = 0;
            p = rest;
        } else if (*p == '|') {
            group.run = 0;
        } else {
            group.add(*p && strchr(".*+?", *p) ? 1 : 0);
        }
    }
    size_t width = 1;
    for (const Group &group : open) width += group.atoms + group.longest;
    return width;
}

// Whether the pattern is anchored at the start of the text and has neither alternatives nor unbounded repetitions.
bool is_bounded(const std::string &pattern) {
    size_t start = pattern.rfind("(?", 0) == 0 ? pattern.find_first_not_of("isU", 2) : std::string::npos;
    start = start != std::string::npos && pattern[start] == ')' ? start + 1 : 0;
    return pattern[start] == '^' && !strchr("?{", pattern[start + 1]) && pattern.find_first_of("*+|") == std::string::npos &&
           pattern.find(",}") == std::string::npos;
}

// RE2 cannot be interrupted, so the budget is polled between matches, and a match that may take too long is not begun.
bool run(const shim_re2 *r, re2::StringPiece text, size_t from, re2::StringPiece *groups, int count) {
    size_t bytes = std::min(r->reach, text.size() - std::min(from, text.size()));
    steps_since_poll += r->size * (bytes + 1);
    if (steps_since_poll > steps_per_poll) {
        if (stops(0)) return false;
        steps_since_poll = 0;
    }
    if (r->width * bytes > SHIM_RE2_STEPS_MAX) {
        // A match at the beginning answers a filter.
        size_t end = from + SHIM_RE2_STEPS_MAX / r->width;
        if (count == 0 && r->re.Match(text, from, end, re2::RE2::UNANCHORED, nullptr, 0)) return true;
        if (stops(bytes)) return false;
    }
    return r->re.Match(text, from, text.size(), re2::RE2::UNANCHORED, groups, count);
}

}  // namespace

// RE2's codes in the words of Go's regexp/syntax package, which Loki shows to its users.
static std::string go_reason(const re2::RE2 &re) {
    std::string arg = re.error_arg();
    const char *text;
    switch (re.error_code()) {
    case re2::RE2::ErrorInternal: text = "regexp/syntax: internal error"; break;
    case re2::RE2::ErrorBadEscape: text = "invalid escape sequence"; break;
    case re2::RE2::ErrorBadCharClass: text = "invalid character class"; break;
    case re2::RE2::ErrorBadCharRange: text = "invalid character class range"; break;
    case re2::RE2::ErrorMissingBracket: text = "missing closing ]"; break;
    case re2::RE2::ErrorMissingParen: text = "missing closing )"; break;
    case re2::RE2::ErrorUnexpectedParen: text = "unexpected )"; break;
    case re2::RE2::ErrorTrailingBackslash: return "trailing backslash at end of expression: ``";
    case re2::RE2::ErrorRepeatArgument: text = "missing argument to repetition operator"; break;
    case re2::RE2::ErrorRepeatSize: text = "invalid repeat count"; break;
    case re2::RE2::ErrorRepeatOp: text = "invalid nested repetition operator"; break;
    case re2::RE2::ErrorBadPerlOp: text = "invalid or unsupported Perl syntax"; break;
    case re2::RE2::ErrorBadUTF8: text = "invalid UTF-8"; break;
    case re2::RE2::ErrorBadNamedCapture: text = "invalid named capture"; break;
    case re2::RE2::ErrorPatternTooLarge: text = "expression too large"; break;
    default: text = "unknown error";
    }
    return std::string(text) + ": `" + arg + "`";
}

extern "C" {

shim_re2 *shim_re2_new(const uint8_t *pattern, size_t count, bool dot_matches_newline, char *message, size_t capacity) {
    re2::RE2::Options options;
    options.set_log_errors(false);
    options.set_encoding(re2::RE2::Options::EncodingUTF8);
    options.set_dot_nl(dot_matches_newline);
    // For the program, and again for the states that a search makes of it: a query may hold 256 of them.
    options.set_max_mem(8 << 20);
    // Go also takes (?<name>…), which this RE2 does not know: the same group in the older spelling.
    std::string text;
    const char *p = reinterpret_cast<const char *>(pattern), *end = p + count;
    bool in_class = false;
    while (p < end) {
        if (*p == '\\' && p + 1 < end) { text.append(p, 2); p += 2; continue; }
        if (*p == '[') in_class = true;
        else if (*p == ']') in_class = false;
        if (!in_class && end - p >= 4 && p[0] == '(' && p[1] == '?' && p[2] == '<' && p[3] != '=' && p[3] != '!') {
            text += "(?P<"; p += 3; continue;
        }
        text += *p++;
    }
    auto *made = new shim_re2{re2::RE2(text, options), {}};
    if (!made->re.ok()) {
        std::string reason = go_reason(made->re);
        strncpy(message, reason.c_str(), capacity - 1);
        message[capacity - 1] = 0;
        delete made;
        return nullptr;
    }
    made->size = (size_t)made->re.ProgramSize();
    made->width = std::min(made->size, width_of(text));
    if (is_bounded(text)) made->reach = made->size;
    made->names.resize((size_t)made->re.NumberOfCapturingGroups() + 1);
    for (auto &pair : made->re.CapturingGroupNames()) made->names[(size_t)pair.first] = pair.second;
    return made;
}

void shim_re2_free(shim_re2 *r) { delete r; }

int shim_re2_groups(const shim_re2 *r) { return r->re.NumberOfCapturingGroups(); }

int shim_re2_program_size(const shim_re2 *r) { return r->re.ProgramSize(); }

size_t shim_re2_steps(const shim_re2 *r, size_t count) { return r->width * std::min(r->reach, count); }

const char *shim_re2_group_name(const shim_re2 *r, int group) {
    if (group < 1 || (size_t)group >= r->names.size() || r->names[(size_t)group].empty()) return nullptr;
    return r->names[(size_t)group].c_str();
}

void shim_re2_set_interrupt(bool (*callback)(size_t)) { should_stop = callback; }

bool shim_re2_match(const shim_re2 *r, const void *bytes, size_t count) {
    return run(r, re2::StringPiece(static_cast<const char *>(bytes), count), 0, nullptr, 0);
}

bool shim_re2_captures(const shim_re2 *r, const void *bytes, size_t count, size_t from, int64_t *bounds, int groups) {
    std::vector<re2::StringPiece> pieces((size_t)groups);
    re2::StringPiece text(static_cast<const char *>(bytes), count);
    if (!run(r, text, from, pieces.data(), groups)) return false;
    for (int i = 0; i < groups; i++) {
        if (pieces[(size_t)i].data() == nullptr) {
            bounds[2 * i] = bounds[2 * i + 1] = -1;
        } else {
            bounds[2 * i] = pieces[(size_t)i].data() - text.data();
            bounds[2 * i + 1] = bounds[2 * i] + (int64_t)pieces[(size_t)i].size();
        }
    }
    return true;
}

}
