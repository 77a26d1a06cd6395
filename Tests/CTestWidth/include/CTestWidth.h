// This target has no interface. It takes effect by being linked into the test runner.
