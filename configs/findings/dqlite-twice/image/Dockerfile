FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends go-dqlite && rm -rf /var/lib/apt/lists/*
ENTRYPOINT ["dqlite-demo"]
