name: check
on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    container: swift:6.2-bookworm
    steps:
      - uses: actions/checkout@v4
      - uses: actions/cache@v4
        with:
          # BoringSSL's objects, which scripts/helpers/cc stores by toolchain and revision.
          path: .build-objects/[0-9]*
          key: objects-${{ hashFiles('Package.swift', 'scripts/helpers/cc') }}
      - run: scripts/test --unit

  package:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: test
    permissions:
      contents: write
    runs-on: ubuntu-24.04
    container: swift:6.2-bookworm
    steps:
      - uses: actions/checkout@v4
      - run: scripts/prepare --build
      - run: scripts/package
      - uses: softprops/action-gh-release@v2
        with:
          files: '*.deb'
