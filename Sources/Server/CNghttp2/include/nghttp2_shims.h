#pragma once

#include <nghttp2/nghttp2.h>
#include <stdbool.h>

// Whether a frame is the HEADERS frame that opens a request, as opposed to its trailers. The frame is a union.
bool shim_nghttp2_opens_request(const nghttp2_frame *frame);
// Whether a frame is the last of its sender on its stream.
bool shim_nghttp2_ends_stream(const nghttp2_frame *frame);
