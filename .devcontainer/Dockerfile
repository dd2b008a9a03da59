# The tests and the demo need Linux: their pods listen on all of 127.0.0.0/8. The make targets get the other programs.
FROM debian:trixie
RUN apt-get update \
 && apt-get install -y --no-install-recommends binutils ca-certificates curl default-jdk-headless gcc git libc6-dev make maven \
      openssl procps python3-venv shellcheck \
 && useradd --create-home --shell /bin/bash developer
ENV LANG=C.UTF-8
