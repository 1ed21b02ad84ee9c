#ifndef WEB_PAGE_H
#define WEB_PAGE_H

#include <stddef.h>

/// One file of the page for browsers.
typedef struct {
    const char *name;
    const unsigned char *bytes;
    size_t count;
} web_page_file;

/// The file with this number, counted from 0; one without a name behind the last.
web_page_file web_page_file_at(size_t index);

#endif
