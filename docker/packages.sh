#!/usr/bin/env bash
# Makes the packages of a release, installs schism in every way, and lets it find its first bug in an
# empty folder. Prints how long each way takes, and the sizes.
set -euo pipefail
cd "$(dirname "$0")/.."
version=${1:-0.1.0}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

try() { # try NAME COMMAND...: runs it, and shows what it printed if it fails
  local began=$SECONDS
  if ! "${@:2}" >"$work/out" 2>&1; then
    cat "$work/out"
    echo "FAIL  $1"
    exit 1
  fi
  printf '%-10s %4d s\n' "$1" $((SECONDS - began))
}

bare() { # bare COMMAND: installs schism in a Debian without anything else
  docker run --rm -v "$PWD/store/packages:/packages:ro" debian:bookworm-slim sh -ec "
    cd \$(mktemp -d)
    $1
    schism run stale-read-local --runtime process"
}

clone() { # as from any Git URL
  git clone --quiet . "$work/clone"
  (cd "$work/clone" && CGO_ENABLED=0 GOBIN=$work/bin go install ./cmd/schism)
  mkdir "$work/empty"
  (cd "$work/empty" && "$work/bin/schism" run stale-read-local)
}

try 'packages' docker/release "$version"
try '.deb' bare 'dpkg -i "/packages/schism_'"$version"'_$(dpkg --print-architecture).deb"'
try 'archive' bare 'tar -C /usr/bin -xzf "/packages/schism-'"$version"'-linux-$(dpkg --print-architecture).tar.gz" schism'
try 'go install' clone
(cd store/packages && du -h -- *)
