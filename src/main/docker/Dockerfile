# mvn -DskipTests package, then docker build -f src/main/docker/Dockerfile -t redis-maintenance-operator .
# The base has its package database and gets its updates. make image needs neither a daemon nor a registry.
# The tag names Ubuntu 24.04, because 26.04 adds the Go program pebble, which the operator does not need and which has failed scans.
ARG BASE=eclipse-temurin:25-jre-noble
FROM ${BASE}
WORKDIR /app
COPY target/quarkus-app/ /app/
ENV JDK_JAVA_OPTIONS="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:MaxRAMPercentage=30 -XX:MinRAMPercentage=40"
USER 65532:65532
EXPOSE 8080
ENTRYPOINT ["java", "-jar", "quarkus-run.jar"]
