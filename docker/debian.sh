#!/bin/sh
# Makes the image debian:bookworm-slim from Debian's packages, for an engine that reaches no registry.
# The systems that come with schism are built from this image. It needs root and mmdebstrap.
set -e
docker image inspect debian:bookworm-slim >/dev/null 2>&1 && exit
docker pull debian:bookworm-slim && exit
# Through a pipe, a failure would leave an empty image.
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
mmdebstrap --variant=minbase bookworm - >"$folder/debian.tar"
docker import "$folder/debian.tar" debian:bookworm-slim
