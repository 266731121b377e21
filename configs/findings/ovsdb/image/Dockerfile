FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends openvswitch-common && rm -rf /var/lib/apt/lists/*
COPY node.sh ctl.sh /
WORKDIR /data
ENTRYPOINT ["sh", "/node.sh"]
