#!/bin/sh
# Makes the image schism around a program that is compiled already, without the image of Go:
#   CGO_ENABLED=0 GOOS=linux go build ./cmd/schism && docker/image.sh schism
# More files are licences, which the image gets too. With --replay first, it makes schism:replay.
set -e
base=tools tag=schism
if [ "$1" = --replay ]; then
  base=emulator tag=schism:replay
  shift
fi
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cp "$1" "$folder/schism"
shift
mkdir "$folder/doc"
cp "$(dirname "$0")/../LICENSE" "$@" "$folder/doc"
printf 'FROM schism/%s\nCOPY schism /usr/local/bin/\nCOPY doc /usr/share/doc/schism\n' $base >"$folder/Dockerfile"
docker build --target $base --tag schism/$base "$(dirname "$0")/.."
docker build --tag $tag "$folder"
