# Everything a person needs; the scripts behind it are in hack/.
.DEFAULT_GOAL := help
MVN ?= mvn -B
TEST_TOOLS := get-servers kube-binaries promtool rest-tools

help: ## this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-14s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

servers: ## the Redis and Valkey servers that the tests run: from the PATH, Debian or conda-forge, into a cache
	@hack/tools.sh get-servers

kube-binaries: ## kube-apiserver, etcd and kubectl: from the PATH or conda-forge, else downloaded
	@hack/tools.sh kube-binaries

promtool: ## Prometheus and its promtool, from the PATH or Debian, to try alerts and dashboard with
	@hack/tools.sh promtool

rest-tools: ## a client of Redis Enterprise's API and a sender of random requests, of PyPI, into a cache: to try the REST API with
	@hack/tools.sh rest-tools

test-tools: ## all four, and one summary of what is missing; that is an error with REQUIRE_SERVERS=true and REQUIRE_API_SERVER=true
	@hack/tools.sh $(TEST_TOOLS)

earlier-operators: ## the operators of earlier commits, built from the git history into a cache: to run beside this one
	@MVN="$(MVN)" hack/tools.sh earlier-operators

test: test-tools ## test-fast, the CRD and the chart, and the core scenarios on real servers and a real API server
	@MVN="$(MVN)" hack/test.sh -Pshort verify

test-all: ## every test, every seed and every server; SEED=NUMBER starts the property tests at another seed
	@MVN="$(MVN)" hack/tools.sh $(TEST_TOOLS) argocd earlier-operators
	@echo "test-all: property tests start at $(if $(SEED),seed $(SEED),their fixed seeds)"
	@MVN="$(MVN)" hack/test.sh $(if $(SEED),-Dproperties.first=$(SEED)) verify

failure-matrix: servers kube-binaries ## failures during a maintenance against the same ones without it, into docs/benchmarks/failure-matrix.md (root); CELLS=REGEX, UPDATE_PAGE=true, AT_ONCE=4
	@$(MVN) -q test-compile dependency:build-classpath -Dmdep.outputFile=target/matrix.classpath -Dmdep.includeScope=test
	@exec java -XX:TieredStopAtLevel=1 -Djava.util.logging.manager=org.jboss.logmanager.LogManager \
	  -cp target/test-classes:target/classes:$$(cat target/matrix.classpath) dev.redismaintenance.operator.scenario.matrix.FailureMatrix

gitops: ## tries the recipes with argocd (PATH or conda-forge) and Flux's kustomize-controller (PATH); FLUX_CRDS=DIR
	@hack/tools.sh get-servers kube-binaries argocd flux
	REQUIRE_API_SERVER=true $(MVN) test-compile failsafe:integration-test failsafe:verify -Dit.test='FluxIT,ArgoCdIT'

test-fast: ## the tests that need no server, with a twentieth of the seeds
	@MVN="$(MVN)" hack/test.sh -Pshort test

format: ## formats the Java files that are newer than the first release
	@MVN="$(MVN)" hack/format.sh apply

lint: ## actionlint, and shellcheck, Spotless and Error Prone on files that are newer than the first release; after make test or test-fast
	@MVN="$(MVN)" hack/lint.sh

demo: ## a maintenance to watch: cluster, live traffic, operator; ROLL=true for all machines in turn, IMAGE=redis:7.0, SAMPLE=FILE, REPLICAS=0, SPARES=1, LEAVE=FILE for another one; all settings: Demo.java
	@mkdir -p target && hack/get-servers.sh --one "$$IMAGE" >target/demo.image
	@$(MVN) -q -DskipTests package dependency:build-classpath -Dmdep.outputFile=target/demo.classpath -Dmdep.includeScope=test
	@IMAGE=$$(cat target/demo.image) exec java -Djava.util.logging.manager=org.jboss.logmanager.LogManager \
	  -cp target/test-classes:target/classes:$$(cat target/demo.classpath) dev.redismaintenance.tools.demo.Demo

bench: servers ## measures moves and handovers on every server into docs/benchmarks; BENCH_MB, BENCH_SERVERS, BENCH_ROUNDS, BENCH_PARTS, BENCH_CHECK=true
	@$(MVN) -q test-compile dependency:build-classpath -Dmdep.outputFile=target/bench.classpath -Dmdep.includeScope=test
	@exec java -Djava.util.logging.manager=org.jboss.logmanager.LogManager \
	  -cp target/test-classes:target/classes:$$(cat target/bench.classpath) dev.redismaintenance.tools.bench.Bench

bench-operator: servers kube-binaries ## what the operator itself costs (the image where it was made, else the jar), into docs/benchmarks/operator.md; BENCH_PARTS="resources worker planners unrelated webhook protection", BENCH_PROTECTED, BENCH_SERVERS, BENCH_WORKER_PODS, BENCH_CLUSTERS, BENCH_NODES, BENCH_PODS, BENCH_ROUNDS, BENCH_RESOURCES, BENCH_WINDOW, BENCH_BEFORE=IMAGE.tar, BENCH_CHECK=true
	@$(MVN) -q -DskipTests package dependency:build-classpath -Dmdep.outputFile=target/bench.classpath -Dmdep.includeScope=test
	@exec java -Djava.util.logging.manager=org.jboss.logmanager.LogManager \
	  -cp target/test-classes:target/classes:$$(cat target/bench.classpath) dev.redismaintenance.tools.bench.operator.OperatorBench

dashboard: servers kube-binaries promtool ## the dashboard's panels as docs/dashboard.svg, with what Prometheus has of three minutes of real maintenances
	@$(MVN) -q -DskipTests package dependency:build-classpath -Dmdep.outputFile=target/dashboard.classpath -Dmdep.includeScope=test
	@exec java -Djava.util.logging.manager=org.jboss.logmanager.LogManager \
	  -cp target/test-classes:target/classes:$$(cat target/dashboard.classpath) dev.redismaintenance.tools.dashboard.DashboardPicture

e2e: ## the operator in a real Kubernetes cluster that it starts (root, Linux), or that of KUBECONFIG=FILE: Nodes drained for real under traffic; docs/development.md
	@MVN="$(MVN)" hack/e2e.sh

clients: ## real client libraries through maintenances on a real Kubernetes cluster (root, Go, Node.js, Python), into docs/benchmarks/clients.md
	@MVN="$(MVN)" hack/clients.sh

bench-clients: servers ## how long the checks of clients hold up a server with 10,000 connections, into docs/benchmarks/clients.md
	@$(MVN) -q test-compile dependency:build-classpath -Dmdep.outputFile=target/bench.classpath -Dmdep.includeScope=test
	@exec java -cp target/test-classes:target/classes:$$(cat target/bench.classpath) dev.redismaintenance.tools.bench.ClientListBench

image: ## the container image as target/image.tar, without a daemon or a registry; IMAGE_NAME, IMAGE_TAR, IMAGE_BASE, IMAGE_JDK
	@MVN="$(MVN)" hack/image.sh

image-check: kube-binaries ## starts the image that make image has written, against a real API server (root); IMAGE_TAR
	@test -f "$${IMAGE_TAR:-target/image.tar}" || { echo "there is no $${IMAGE_TAR:-target/image.tar}: make image" >&2; exit 2; }
	@$(MVN) -q test-compile dependency:build-classpath -Dmdep.outputFile=target/image.classpath -Dmdep.includeScope=test
	@rm -rf target/image/check
	@exec java -Djava.util.logging.manager=org.jboss.logmanager.LogManager \
	  -cp target/test-classes:target/classes:$$(cat target/image.classpath) dev.redismaintenance.tools.image.ImageCheck \
	  "$${IMAGE_TAR:-target/image.tar}" target/image/check

image-index: ## several images, each made on a machine of its architecture, in one: TARS="amd64.tar arm64.tar"; IMAGE_NAME, IMAGE_TAR
	@test -n "$(TARS)" || { echo 'make image-index TARS="a.tar b.tar": which images?' >&2; exit 2; }
	@$(MVN) -q test-compile dependency:build-classpath -Dmdep.outputFile=target/image.classpath -Dmdep.includeScope=test
	@exec java -cp target/test-classes:target/classes:$$(cat target/image.classpath) dev.redismaintenance.tools.image.ImageIndex \
	  $${IMAGE_TAR:-target/image-index.tar} $${IMAGE_NAME:-redis-maintenance-operator:latest} $(TARS)

dist: ## a release in target/dist: install.yaml, chart, plugin, SBOM, image, checksums; IMAGE_NAME, DIST_URL, DIST_IMAGE=false
	@MVN="$(MVN)" hack/dist.sh

push: dist ## make dist, and its image into the registry of IMAGE_NAME, with Docker or else skopeo; PUSH_WITH, PUSH_OPTIONS
	@hack/push.sh

dist-test: ## checks the files that make dist has written, in seconds; takes the same settings
	@hack/dist-test.sh

dist-check: ## builds a release of the last commit, and installs, uses, upgrades to and removes it in a real cluster (root); DIST_CHECK_PARTS
	@MVN="$(MVN)" hack/dist-check/run.sh

version: ## prints the version
	@bash -c '. hack/common.sh && project_version'

clean: ## removes what was built, not the caches
	$(MVN) clean

.PHONY: help servers kube-binaries promtool rest-tools test-tools test test-fast test-all format lint gitops demo bench bench-operator
.PHONY: earlier-operators
.PHONY: failure-matrix dashboard e2e clients bench-clients image image-check image-index dist push dist-test dist-check version clean
