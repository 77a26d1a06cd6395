name: check
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    container: swift:6.3.1-bookworm
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/cache@5a3ec84eff668545956fd18022155c47e93e2684 # v4.2.3
        with:
          # These are the compiled libraries, which scripts/build stores by toolchain and version.
          path: ~/.cache/trivet/libraries
          key: objects-6.3.1-${{ hashFiles('Package.swift', 'scripts/helpers/cc', 'scripts/helpers/swiftc') }}
      - run: scripts/test --unit
