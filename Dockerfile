# The image schism, for every machine with a Docker engine. docs/container.md says how to run it.
#
#   docker build -t schism .
#   docker build -t schism:replay --target replay .   # with QEMU, gdb and a kernel

# All but schism itself. iptables is also for the containers that schism starts.
FROM debian:bookworm-slim AS tools
RUN echo 'deb http://deb.debian.org/debian trixie main' >/etc/apt/sources.list.d/trixie.list \
 && printf 'Package: *\nPin: release n=trixie\nPin-Priority: 1\n' >/etc/apt/preferences.d/trixie \
 && apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates iptables python3 tini docker-cli docker-compose/trixie \
 && rm -rf /var/lib/apt/lists/*
COPY docker/entrypoint /usr/local/bin/
ENTRYPOINT ["tini", "--", "entrypoint"]

# What `schism record` and `schism replay` need. The kernel is only unpacked.
FROM tools AS emulator
ENV SCHISM_KERNEL=/usr/share/schism/kernel
RUN apt-get update \
 && apt-get install -y --no-install-recommends fuse3 gdb qemu-system-x86 \
 && if [ "$(dpkg --print-architecture)" = amd64 ]; then mkdir -p "$SCHISM_KERNEL" && cd /tmp \
    && apt-get download "$(apt-cache depends linux-image-cloud-amd64 | awk '/Depends/ {print $2}')" \
    && dpkg -x linux-image-*.deb "$SCHISM_KERNEL" && rm linux-image-*.deb; fi \
 && rm -rf /var/lib/apt/lists/*

FROM golang:1.27-bookworm AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -ldflags -s -o /schism ./cmd/schism && docker/licences >/LICENCES

FROM emulator AS replay
COPY --from=build /schism /usr/local/bin/
COPY --from=build /LICENCES /src/LICENSE /usr/share/doc/schism/

FROM tools
COPY --from=build /schism /usr/local/bin/
COPY --from=build /LICENCES /src/LICENSE /usr/share/doc/schism/
