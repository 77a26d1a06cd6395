# Publishes a release for a version tag. docs/internals/building.md explains the secret that it needs.
name: release
on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  check:
    uses: ./.github/workflows/check.yaml

  build:
    needs: check
    runs-on: ubuntu-24.04
    container: swift:6.3.1-bookworm
    environment: release
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        run: test "v$(scripts/helpers/version | cut -d' ' -f1)" = "$GITHUB_REF_NAME"
      - uses: actions/cache@5a3ec84eff668545956fd18022155c47e93e2684 # v4.2.3
        with:
          # A tag can read only the caches of the main branch and its own, so this falls back to the cache of `check`.
          path: ~/.cache/trivet/libraries
          key: release-objects-6.3.1-${{ hashFiles('Package.swift', 'scripts/helpers/cc', 'scripts/helpers/swiftc', 'scripts/toolchain/*') }}
          restore-keys: objects-6.3.1-
      # The programs are built before the key is imported, so that no library's build script can read it.
      - name: Build for both processors
        run: scripts/prepare --release && scripts/build && scripts/build --processor arm64
      - name: Package and sign
        env:
          SIGNING_KEY: ${{ secrets.RELEASE_SIGNING_KEY }}
        run: |
          printenv SIGNING_KEY | gpg --batch --import
          unset SIGNING_KEY
          scripts/release --key "$(gpg --list-secret-keys --with-colons | awk -F: '$1 == "fpr" { print $10; exit }')"
      - name: Install from the signed repository
        run: |
          cp -r .build-release /srv/trivet-release
          echo 'deb [signed-by=/srv/trivet-release/trivet.gpg] file:/srv/trivet-release ./' > /etc/apt/sources.list.d/trivet.list
          apt-get update && apt-get install -y --no-install-recommends trivet
          test "v$(trivet --version)" = "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: release
          path: /srv/trivet-release

  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          name: release
      - env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag \
            --notes 'CHANGELOG.md lists the changes and the upgrade steps.' ./*
