#pragma once
#include <stddef.h>
#include <stdint.h>

/// Returns the first position at or after `from` where a redaction preset may match or an escape may hide a match, or else `count`.
///
/// `anchors` has an element for each pair of bytes, read as a little-endian number. Bit `separator & 7` is set if the pair
/// and that separator are part of a token's prefix.
size_t redaction_next_candidate(const void *text, size_t count, size_t from, const uint8_t *anchors);
