#!/usr/bin/env bash
# Tests the operator in the Kubernetes cluster of KUBECONFIG, or else in a temporary cluster (hack/cluster).
# docs/reference/tools.md has the settings. For a temporary cluster the image is built, unless E2E_IMAGE_TAR names an existing file.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
mvn=${MVN:-mvn -B}
e2e=(java -Djava.util.logging.manager=org.jboss.logmanager.LogManager dev.redismaintenance.tools.e2e.E2e)

if [ -n "${KUBECONFIG:-}" ]; then
  $mvn -q test-compile dependency:build-classpath -Dmdep.outputFile=target/e2e.classpath -Dmdep.includeScope=test
  CLASSPATH=target/test-classes:target/classes:$(cat target/e2e.classpath) exec "${e2e[@]}"
fi

# The machine is checked first, because building the image takes minutes.
hack/cluster/cluster.sh check
export E2E_OPERATOR_IMAGE=${E2E_OPERATOR_IMAGE:-localhost/redis-maintenance-operator:e2e}
export E2E_SERVER_IMAGES=${E2E_SERVER_IMAGES:-valkey/valkey:8.1 valkey/valkey:9.1}
export E2E_STORIES=${E2E_STORIES:-machine rolling sick webhook} E2E_POWER=$PWD/hack/cluster/node.sh E2E_DISPOSABLE=true CLUSTER_KEEP=${E2E_KEEP:-false}
if [[ $E2E_STORIES == *quickstart* || $E2E_STORIES == *spare-node* ]]; then
  # The quickstart builds and loads the image itself. This process stays in the host's network, which the build needs.
  export E2E_HOST_NETWORK=/proc/$$/ns/net
  E2E_IMAGE_TAR='' E2E_SERVER_IMAGES=valkey/valkey:9.1
elif [ -z "${E2E_IMAGE_TAR:-}" ]; then
  E2E_IMAGE_TAR=target/image.tar
  IMAGE_NAME=$E2E_OPERATOR_IMAGE IMAGE_TAR=$E2E_IMAGE_TAR hack/image.sh
fi
$mvn -q test-compile dependency:build-classpath -Dmdep.outputFile=target/e2e.classpath -Dmdep.includeScope=test
# The sample cluster always needs Valkey 9.1, whichever servers are tested.
read -ra servers <<<"localhost/pause:1 valkey/valkey:9.1 $E2E_SERVER_IMAGES"
# The cases "upgrade" and "canary" begin with Valkey 8.1.
if [[ $E2E_STORIES == *webhook* && ${E2E_CASES:-upgrade} == *upgrade* ]]; then servers+=(valkey/valkey:8.1); fi
if [[ $E2E_STORIES == *holds* ]]; then servers+=(valkey/valkey:8.1); fi
if [[ $E2E_STORIES == *restraint* && ${E2E_RESTRAINT_CASES:-new-image} == *new-image* ]]; then servers+=(valkey/valkey:8.1); fi
if [[ $E2E_STORIES == *restraint* && ${E2E_RESTRAINT_CASES:-no-masterauth} == *no-masterauth* ]]; then servers+=(redis:7.0); fi
CLUSTER_IMAGES="${E2E_IMAGE_TAR:+$(realpath "$E2E_IMAGE_TAR")} $(hack/cluster/images.sh "${servers[@]}" | sort -u | tr '\n' ' ')"
if [[ ($E2E_STORIES == *releases* && ${E2E_RELEASE_CASES:-upgrade} == *upgrade*) ||
  ($E2E_STORIES == *cost* && ${E2E_COST_CASES:-} == *earlier*) ]]; then
  export E2E_EARLIER_IMAGE=localhost/redis-maintenance-operator:earlier E2E_EARLIER_CHART=target/e2e-earlier/helm/redis-maintenance-operator
  hack/cluster/earlier-version.sh "${E2E_EARLIER_COMMIT:-76956e47}" "$E2E_EARLIER_IMAGE" target/e2e-earlier "${E2E_EARLIER_IMAGE_TAR:-}"
  CLUSTER_IMAGES+=" $PWD/target/e2e-earlier/earlier.tar"
fi
CLASSPATH=target/test-classes:target/classes:$(cat target/e2e.classpath)
export CLUSTER_IMAGES CLASSPATH
exec hack/cluster/cluster.sh run "${e2e[@]}"
