#include "WebPage.h"

// #embed is C23; clang knows it in every C, and says so.
#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char index_html[] = {
#embed "page/index.html"
};
static const unsigned char page_css[] = {
#embed "page/page.css"
};
static const unsigned char icon_svg[] = {
#embed "page/icon.svg"
};
static const unsigned char alerting_js[] = {
#embed "page/alerting.js"
};
static const unsigned char api_js[] = {
#embed "page/api.js"
};
static const unsigned char app_js[] = {
#embed "page/app.js"
};
static const unsigned char around_js[] = {
#embed "page/around.js"
};
static const unsigned char changes_js[] = {
#embed "page/changes.js"
};
static const unsigned char chart_js[] = {
#embed "page/chart.js"
};
static const unsigned char complete_js[] = {
#embed "page/complete.js"
};
static const unsigned char dom_js[] = {
#embed "page/dom.js"
};
static const unsigned char editor_js[] = {
#embed "page/editor.js"
};
static const unsigned char export_js[] = {
#embed "page/export.js"
};
static const unsigned char fields_js[] = {
#embed "page/fields.js"
};
static const unsigned char find_js[] = {
#embed "page/find.js"
};
static const unsigned char histogram_js[] = {
#embed "page/histogram.js"
};
static const unsigned char json_js[] = {
#embed "page/json.js"
};
static const unsigned char keys_js[] = {
#embed "page/keys.js"
};
static const unsigned char line_js[] = {
#embed "page/line.js"
};
static const unsigned char list_js[] = {
#embed "page/list.js"
};
static const unsigned char live_js[] = {
#embed "page/live.js"
};
static const unsigned char manage_js[] = {
#embed "page/manage.js"
};
static const unsigned char menu_js[] = {
#embed "page/menu.js"
};
static const unsigned char query_js[] = {
#embed "page/query.js"
};
static const unsigned char results_js[] = {
#embed "page/results.js"
};
static const unsigned char search_js[] = {
#embed "page/search.js"
};
static const unsigned char server_js[] = {
#embed "page/server.js"
};
static const unsigned char state_js[] = {
#embed "page/state.js"
};
static const unsigned char states_js[] = {
#embed "page/states.js"
};
static const unsigned char text_js[] = {
#embed "page/text.js"
};
static const unsigned char time_js[] = {
#embed "page/time.js"
};
static const unsigned char timebox_js[] = {
#embed "page/timebox.js"
};

static const web_page_file files[] = {
    {"index.html", index_html, sizeof index_html},
    {"page.css", page_css, sizeof page_css},
    {"icon.svg", icon_svg, sizeof icon_svg},
    {"alerting.js", alerting_js, sizeof alerting_js},
    {"api.js", api_js, sizeof api_js},
    {"app.js", app_js, sizeof app_js},
    {"around.js", around_js, sizeof around_js},
    {"changes.js", changes_js, sizeof changes_js},
    {"chart.js", chart_js, sizeof chart_js},
    {"complete.js", complete_js, sizeof complete_js},
    {"dom.js", dom_js, sizeof dom_js},
    {"editor.js", editor_js, sizeof editor_js},
    {"export.js", export_js, sizeof export_js},
    {"fields.js", fields_js, sizeof fields_js},
    {"find.js", find_js, sizeof find_js},
    {"histogram.js", histogram_js, sizeof histogram_js},
    {"json.js", json_js, sizeof json_js},
    {"keys.js", keys_js, sizeof keys_js},
    {"line.js", line_js, sizeof line_js},
    {"list.js", list_js, sizeof list_js},
    {"live.js", live_js, sizeof live_js},
    {"manage.js", manage_js, sizeof manage_js},
    {"menu.js", menu_js, sizeof menu_js},
    {"query.js", query_js, sizeof query_js},
    {"results.js", results_js, sizeof results_js},
    {"search.js", search_js, sizeof search_js},
    {"server.js", server_js, sizeof server_js},
    {"state.js", state_js, sizeof state_js},
    {"states.js", states_js, sizeof states_js},
    {"text.js", text_js, sizeof text_js},
    {"time.js", time_js, sizeof time_js},
    {"timebox.js", timebox_js, sizeof timebox_js},
};

web_page_file web_page_file_at(size_t index) {
    const web_page_file none = {0};
    return index < sizeof files / sizeof files[0] ? files[index] : none;
}
