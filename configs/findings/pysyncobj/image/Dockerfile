FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends python3-pysyncobj && rm -rf /var/lib/apt/lists/*
COPY server.py /
WORKDIR /data
ENTRYPOINT ["python3", "/server.py"]
