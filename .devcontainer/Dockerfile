# The tests and the demo need Linux: their pods listen on all of 127.0.0.0/8. The make targets get the other programs.
FROM mambaorg/micromamba:2.6.1 AS micromamba

FROM debian:trixie
# Valkey 9.1 and Redis 8.8 come from conda-forge, because no stable release of Debian has them.
COPY --from=micromamba /bin/micromamba /usr/local/bin/
RUN apt-get update \
 && apt-get install -y --no-install-recommends binutils ca-certificates curl gcc git jq libc6-dev make maven \
      openjdk-25-jdk-headless openssl procps python3-venv shellcheck \
 && useradd --create-home --shell /bin/bash developer
ENV LANG=C.UTF-8
