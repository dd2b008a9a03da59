# The scripts behind the targets are in hack/, and their settings in docs/reference/tools.md.
# make help prints each "##@ Group" and each "target: ## text".
.DEFAULT_GOAL := help
MVN ?= mvn -B
TEST_TOOLS := get-servers kube-binaries promtool rest-tools
# The shell is replaced, so that a signal from make reaches Java.
RUN_JAVA = MVN="$(MVN)" exec hack/run-java.sh

##@ General
.PHONY: help demo version clean

help: ## Show this list
	@awk -F ':.*## ' '/^##@ / { printf "%s\n", gap substr($$0, 5); gap = "\n" } \
	  /^[a-z0-9-]+:.*## / { printf "  %-18s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@printf '\nSettings: docs/reference/tools.md\n'

demo: ## Watch a maintenance on local servers under traffic
	@mkdir -p target && hack/get-servers.sh --one "$$IMAGE" >target/demo.image
	@IMAGE=$$(cat target/demo.image) $(RUN_JAVA) --package dev.redismaintenance.tools.demo.Demo

version: ## Print the version
	@bash -c '. hack/common.sh && project_version'

clean: ## Remove what was built, but not the caches
	$(MVN) clean

##@ Develop
.PHONY: test-fast test test-all format lint

test-fast: ## Run the tests that need no server
	@MVN="$(MVN)" hack/test.sh -Pshort test

test: test-tools ## Run those, and the core scenarios on real servers
	@MVN="$(MVN)" hack/test.sh -Pshort verify

test-all: ## Run every test on every server; SEEDS=all takes every seed
	@test -z "$(filter-out all,$(SEEDS))" || { echo 'SEEDS can only be "all". SEED=NUMBER sets the first seed.' >&2; exit 2; }
	@MVN="$(MVN)" hack/tools.sh $(TEST_TOOLS) argocd earlier-operators
	@echo "test-all: property tests start at $(if $(SEED),seed $(SEED),their fixed seeds)"
	@MVN="$(MVN)" hack/test.sh $(if $(SEEDS),,-Plong) $(if $(SEED),-Dproperties.first=$(SEED)) verify

format: ## Format the Java files added since the first release
	@MVN="$(MVN)" hack/format.sh apply

lint: ## Run the linters, after test-fast or test
	@MVN="$(MVN)" hack/lint.sh

##@ Longer tests
.PHONY: e2e soak failure-matrix clients gitops

e2e: ## Drain workers of a real Kubernetes cluster (root)
	@MVN="$(MVN)" hack/e2e.sh

soak: ## Run random drains, updates and faults in it (root)
	@MVN="$(MVN)" E2E_STORIES=soak E2E_SERVER_IMAGES=valkey/valkey:9.1 hack/e2e.sh

failure-matrix: servers kube-binaries ## Inject failures into maintenances (root)
	@$(RUN_JAVA) -XX:TieredStopAtLevel=1 dev.redismaintenance.operator.scenario.matrix.FailureMatrix

clients: ## Run real client libraries through maintenances (root)
	@MVN="$(MVN)" hack/clients.sh

gitops: ## Test the recipes for Argo CD and Flux
	@hack/tools.sh get-servers kube-binaries argocd flux
	REQUIRE_API_SERVER=true $(MVN) test-compile failsafe:integration-test failsafe:verify -Dit.test='FluxIT,ArgoCdIT'

##@ Benchmarks and pictures for the docs
.PHONY: bench bench-operator bench-clients dashboard

bench: servers ## Measure slot migrations and failovers
	@$(RUN_JAVA) dev.redismaintenance.tools.bench.Bench

bench-operator: servers kube-binaries ## Measure the operator's memory, CPU and API requests
	@$(RUN_JAVA) --package dev.redismaintenance.tools.bench.operator.OperatorBench

bench-clients: servers ## Measure how long CLIENT LIST holds up a server
	@$(RUN_JAVA) dev.redismaintenance.tools.bench.ClientListBench

dashboard: servers kube-binaries promtool ## Draw docs/dashboard.svg from real maintenances
	@$(RUN_JAVA) --package dev.redismaintenance.tools.dashboard.DashboardPicture

##@ Container image
.PHONY: image image-check image-index

image: ## Build target/image.tar, without Docker
	@MVN="$(MVN)" hack/image.sh

image-check: kube-binaries ## Start that image against a real API server (root)
	@test -f "$${IMAGE_TAR:-target/image.tar}" || { echo "there is no $${IMAGE_TAR:-target/image.tar}: make image" >&2; exit 2; }
	@rm -rf target/image/check
	@$(RUN_JAVA) dev.redismaintenance.tools.image.ImageCheck "$${IMAGE_TAR:-target/image.tar}" target/image/check

image-index: ## Combine the images of several architectures
	@test -n "$(TARS)" || { echo 'make image-index TARS="a.tar b.tar": which images?' >&2; exit 2; }
	@$(RUN_JAVA) dev.redismaintenance.tools.image.ImageIndex \
	  $${IMAGE_TAR:-target/image-index.tar} $${IMAGE_NAME:-redis-maintenance-operator:latest} $(TARS)

##@ Release
.PHONY: dist dist-test dist-check dist-quickstart push

dist: ## Build the files of a release in target/dist
	@MVN="$(MVN)" hack/dist.sh

dist-test: ## Check those files, in seconds
	@hack/dist-test.sh

dist-check: ## Install, upgrade and remove a release in a cluster (root)
	@MVN="$(MVN)" hack/dist-check/run.sh

dist-quickstart: ## Run the quickstart on kind with target/dist (Docker)
	@test -f target/dist/image.tar || { echo "there is no target/dist/image.tar: make dist" >&2; exit 2; }
	@$(RUN_JAVA) dev.redismaintenance.tools.e2e.KindQuickstart

push: dist ## Build a release, and push its image
	@hack/push.sh

##@ Programs for the tests (the tests get them when needed)
.PHONY: test-tools servers kube-binaries promtool rest-tools earlier-operators

test-tools: ## Get the next four, and list what is missing
	@hack/tools.sh $(TEST_TOOLS)

servers: ## Get the Redis and Valkey servers
	@hack/tools.sh get-servers

kube-binaries: ## Get kube-apiserver, etcd and kubectl
	@hack/tools.sh kube-binaries

promtool: ## Get Prometheus and promtool
	@hack/tools.sh promtool

rest-tools: ## Get the clients that test the REST API
	@hack/tools.sh rest-tools

earlier-operators: ## Build earlier versions of the operator from git
	@MVN="$(MVN)" hack/tools.sh earlier-operators
