#pragma once

#include <sqlite3.h>

// Binds a copy of `count` bytes of text. SQLITE_TRANSIENT is a macro that Swift cannot import.
int shim_sqlite_bind_text(sqlite3_stmt *statement, int index, const char *text, int count);
