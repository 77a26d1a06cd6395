#include <stdlib.h>

// Limits how many tests run at once, unless the environment already sets a limit.
//
// Swift Testing starts all tests together. Hundreds of them launch processes, and would reach their timeouts on a small machine.
// Package.swift cannot pass an option to the test runner, and Swift cannot run code before `main`, so this is written in C.
__attribute__((constructor)) static void limit_parallel_tests(void) {
    setenv("SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH", "16", 0);
}
