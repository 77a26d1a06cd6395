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
          # These are BoringSSL's objects, which scripts/helpers/cc stores by toolchain and revision.
          path: .build-objects/[0-9]*
          key: objects-6.3.1-${{ hashFiles('Package.swift', 'scripts/helpers/cc') }}
      - run: scripts/test --unit
