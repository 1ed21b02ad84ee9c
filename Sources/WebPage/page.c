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
static const unsigned char counts_js[] = {
#embed "page/counts.js"
};
static const unsigned char dashboard_js[] = {
#embed "page/dashboard.js"
};
static const unsigned char dom_js[] = {
#embed "page/dom.js"
};
static const unsigned char drill_js[] = {
#embed "page/drill.js"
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
static const unsigned char message_js[] = {
#embed "page/message.js"
};
static const unsigned char newalert_js[] = {
#embed "page/newalert.js"
};
static const unsigned char pager_js[] = {
#embed "page/pager.js"
};
static const unsigned char panels_js[] = {
#embed "page/panels.js"
};
static const unsigned char patterns_js[] = {
#embed "page/patterns.js"
};
static const unsigned char plot_js[] = {
#embed "page/plot.js"
};
static const unsigned char query_js[] = {
#embed "page/query.js"
};
static const unsigned char results_js[] = {
#embed "page/results.js"
};
static const unsigned char saved_js[] = {
#embed "page/saved.js"
};
static const unsigned char search_js[] = {
#embed "page/search.js"
};
static const unsigned char server_js[] = {
#embed "page/server.js"
};
static const unsigned char split_js[] = {
#embed "page/split.js"
};
static const unsigned char state_js[] = {
#embed "page/state.js"
};
static const unsigned char states_js[] = {
#embed "page/states.js"
};
static const unsigned char tenants_js[] = {
#embed "page/tenants.js"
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
static const unsigned char timeinput_js[] = {
#embed "page/timeinput.js"
};
static const unsigned char translate_js[] = {
#embed "page/translate.js"
};
static const unsigned char alb_json[] = {
#embed "../../dashboards/alb.json"
};
static const unsigned char cloudfront_json[] = {
#embed "../../dashboards/cloudfront.json"
};
static const unsigned char errors_json[] = {
#embed "../../dashboards/errors.json"
};
static const unsigned char logs_json[] = {
#embed "../../dashboards/logs.json"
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
    {"counts.js", counts_js, sizeof counts_js},
    {"dashboard.js", dashboard_js, sizeof dashboard_js},
    {"dom.js", dom_js, sizeof dom_js},
    {"drill.js", drill_js, sizeof drill_js},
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
    {"message.js", message_js, sizeof message_js},
    {"newalert.js", newalert_js, sizeof newalert_js},
    {"pager.js", pager_js, sizeof pager_js},
    {"panels.js", panels_js, sizeof panels_js},
    {"patterns.js", patterns_js, sizeof patterns_js},
    {"plot.js", plot_js, sizeof plot_js},
    {"query.js", query_js, sizeof query_js},
    {"results.js", results_js, sizeof results_js},
    {"saved.js", saved_js, sizeof saved_js},
    {"search.js", search_js, sizeof search_js},
    {"server.js", server_js, sizeof server_js},
    {"split.js", split_js, sizeof split_js},
    {"state.js", state_js, sizeof state_js},
    {"states.js", states_js, sizeof states_js},
    {"tenants.js", tenants_js, sizeof tenants_js},
    {"text.js", text_js, sizeof text_js},
    {"time.js", time_js, sizeof time_js},
    {"timebox.js", timebox_js, sizeof timebox_js},
    {"timeinput.js", timeinput_js, sizeof timeinput_js},
    {"translate.js", translate_js, sizeof translate_js},
    {"alb.json", alb_json, sizeof alb_json},
    {"cloudfront.json", cloudfront_json, sizeof cloudfront_json},
    {"errors.json", errors_json, sizeof errors_json},
    {"logs.json", logs_json, sizeof logs_json},
};

web_page_file web_page_file_at(size_t index) {
    const web_page_file none = {0};
    return index < sizeof files / sizeof files[0] ? files[index] : none;
}
