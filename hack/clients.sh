#!/usr/bin/env bash
# Installs real client libraries into the cache, runs them through maintenances on a real Kubernetes cluster, and writes
# docs/benchmarks/clients.md.
# It needs what hack/e2e.sh needs, and Go, Node.js and Python with its venv module.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. hack/common.sh
read -ra mvn <<<"${MVN:-mvn -B}"
programs=$PWD/hack/clients
boot3=3.5.7 boot4=4.2.1 jedis=8.0.2 redis_py=8.2.1 go_redis=9.24.1 ioredis=6.2.0 node_redis=6.4.0

for program in go node npm python3; do
  command -v "$program" >/dev/null || die "$program is not on the PATH: install it, and run make clients again"
done
hack/cluster/cluster.sh check
out=$cache/clients
lock "$out"

# java_client FOLDER CLASS GROUP ARTIFACT VERSION [SED_SCRIPT]
java_client() {
  local dir=$out/$1
  rm -rf "$dir" && mkdir -p "$dir"
  cat >"$dir/pom.xml" <<END
<project>
  <modelVersion>4.0.0</modelVersion><groupId>clients</groupId><artifactId>$1</artifactId><version>1</version>
  <dependencies><dependency><groupId>$3</groupId><artifactId>$4</artifactId><version>$5</version></dependency></dependencies>
</project>
END
  "${mvn[@]}" -q -f "$dir/pom.xml" dependency:copy-dependencies -DoutputDirectory=lib
  sed "${6:-}" "$programs/$2.java" >"$dir/$2.java"
  javac -proc:none -cp "$dir/lib/*" -d "$dir" "$programs/Workload.java" "$dir/$2.java"
}

# library NAME COMMAND... : adds a line to the list that ClientScenario reads.
library() {
  local IFS=$'\t'
  echo "$*" >>"$CLIENT_LIBRARIES"
}

# java_library NAME FOLDER CLASS
java_library() { library "$1" java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx128m -cp "$out/$2:$out/$2/lib/*" "$3"; }

lettuce_version() { find "$out/$1/lib" -name 'lettuce-core-*' | sed -E 's/.*lettuce-core-([0-9.]+)\.RELEASE.jar/\1/'; }

say "clients: installing the libraries into $out"
java_client boot3 LettuceClient org.springframework.boot spring-boot-starter-data-redis "$boot3"
# Spring Boot 4 has the customizer in another package.
java_client boot4 LettuceClient org.springframework.boot spring-boot-starter-data-redis "$boot4" \
  's/boot\.autoconfigure\.data\.redis/boot.data.redis.autoconfigure/'
java_client jedis JedisClient redis.clients jedis "$jedis"
[ -x "$out/python/bin/pip" ] || python3 -m venv "$out/python"
"$out/python/bin/pip" install -q --disable-pip-version-check "redis==$redis_py"
mkdir -p "$out/node" "$out/go"
npm install --silent --ignore-scripts --prefix "$out/node" "ioredis@$ioredis" "redis@$node_redis"
cp "$programs/node.js" "$out/node/"
cp "$programs/go_redis.go" "$out/go/"
(
  cd "$out/go"
  [ -f go.mod ] || go mod init client
  go get "github.com/redis/go-redis/v9@v$go_redis"
  go build -o client
)

export CLIENT_LIBRARIES=$out/libraries.tsv
: >"$CLIENT_LIBRARIES"
java_library "Lettuce $(lettuce_version boot3), Spring Boot $boot3" boot3 LettuceClient
java_library "Lettuce $(lettuce_version boot4), Spring Boot $boot4" boot4 LettuceClient
java_library "Jedis $jedis" jedis JedisClient
library "redis-py $redis_py" "$out/python/bin/python" "$programs/redis_py.py"
library "go-redis $go_redis" "$out/go/client"
library "ioredis $ioredis" node "$out/node/node.js" ioredis
library "node-redis $node_redis" node "$out/node/node.js" node-redis

E2E_STORIES=clients E2E_SERVER_IMAGES=valkey/valkey:9.1 E2E_WRITE=${E2E_WRITE:-true} hack/e2e.sh
