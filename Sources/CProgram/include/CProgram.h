#pragma once

#include <stddef.h>

#define TRIVET_STAMP_SIZE 128

/// Returns one byte of the text "VERSION COMMIT", which scripts/build writes into the linked program. The text is
/// empty after a plain `swift build`, and is padded with zeros.
char trivet_stamp_byte(size_t index);

/// Makes the process print its call stack to standard error if it crashes.
void trivet_report_crashes(void);
