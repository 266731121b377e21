FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends postgresql && rm -rf /var/lib/apt/lists/* \
	&& install -d -o postgres -g postgres /data
ENV PATH="/usr/lib/postgresql/15/bin:$PATH"
USER postgres
# After SIGTERM, PostgreSQL would wait until all its clients have left.
STOPSIGNAL SIGINT
