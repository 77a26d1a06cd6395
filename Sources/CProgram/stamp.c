#include "CProgram.h"

// scripts/build replaces this section after linking, so that a new commit compiles nothing. The array is volatile,
// because the compiler must not assume that it stays empty.
__attribute__((section(".trivet_stamp"), used)) static const volatile char stamp[TRIVET_STAMP_SIZE] = {0};

char trivet_stamp_byte(size_t index) { return index < sizeof stamp ? stamp[index] : 0; }
