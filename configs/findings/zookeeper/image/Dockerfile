FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends default-jre-headless libzookeeper-java && \
	rm -rf /var/lib/apt/lists/*
ENV CLASSPATH=/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar
ENTRYPOINT ["java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", \
	"org.apache.zookeeper.server.quorum.QuorumPeerMain"]
