# Names and functions that the scripts share for the Swift toolchain. Source this file from the project's root.
# shellcheck shell=bash
own_processor=$(dpkg --print-architecture)
own_release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
toolchains=$PWD/.build-toolchain
pinned_toolchain=$toolchains/$own_processor

use_pinned_toolchain() { PATH=$pinned_toolchain/bin:$PATH; }

other_processor() { if [ "$own_processor" = amd64 ]; then echo arm64; else echo amd64; fi; }

# Prints the directory that holds the `bin` and `lib` of the toolchain on the PATH.
toolchain_directory() { swift -print-target-info | sed -n 's|.*"runtimeResourcePath": "\(.*\)/lib/swift".*|\1|p'; }

# target_triple PROCESSOR
target_triple() {
  case $1 in
    amd64) echo x86_64-unknown-linux-gnu ;;
    arm64) echo aarch64-unknown-linux-gnu ;;
    *) echo "${0##*/}: $1 is not a supported processor. Choose amd64 or arm64." >&2; return 2 ;;
  esac
}

# debian_sources RELEASE: prints APT source lines for a Debian release, with this machine's mirrors.
debian_sources() {
  local lines
  lines=$(apt-get indextargets --no-release-info --format '$(REPO_URI) $(RELEASE) $(COMPONENT)' 'Identifier: Packages' \
    | sed -nE "s#^(.*/debian(-security)?)/ $own_release(-updates|-security)? main\$#deb \1 $1\3 main#p" | awk '!seen[$0]++')
  if [ -z "$lines" ]; then
    echo "toolchain: this machine's APT sources contain no Debian mirror. Check /etc/apt/sources.list.d." >&2
    return 1
  fi
  echo "$lines"
}

command -v swift > /dev/null || use_pinned_toolchain
