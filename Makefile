# All commands of Chatterbox Messenger. `make` without a target lists them.
#
# Long steps are scripts (docker/cluster.sh and those in tests); this file holds dependencies and short
# recipes. Settings are variables on the command line: `make up MODE=local PORT=8080`.

# The port of the web app.
PORT ?= 1050
# compose: containers. local: processes on this machine. auto: containers if a Docker engine
# answers. `make chaos` also has k8s, and its auto follows the cluster that is up.
MODE ?= auto
# The build that `make up` starts: quick or release, by default the previous one. Not from the
# environment, in which cross compilers use this name.
BUILD :=
# PGO=1 makes `make package` and `make bench` use the binary of `make dist`.
PGO ?=
OPTIMISED = $(if $(filter-out 0,$(PGO)),dist,release)
# The data directory of the local cluster.
DATA ?= data
# The Kubernetes overlay: dev or prod.
OVERLAY ?= dev
# What `make sim` simulates: the consensus protocol (paxos) and the state machine (life).
OF := paxos life
# What `make test` runs. It is neither read from the environment nor passed on to a nested make.
SUITE := quick
unexport SUITE
MAKEOVERRIDES := $(filter-out SUITE=%,$(MAKEOVERRIDES))
# One seed with its trace, or many.
SEED ?=
SEEDS ?= 1000
SEED_START ?= 0
SIM = $(if $(SEED),--seed $(SEED),--seeds $(SEEDS) --start $(SEED_START))
# A value as one word of the shell, also with an apostrophe in it.
quoted = '$(subst ','\'',$(1))'
CLUSTER = MODE=$(call quoted,$(MODE)) PORT=$(call quoted,$(PORT)) DATA=$(call quoted,$(DATA)) \
	BUILD=$(call quoted,$(BUILD)) docker/cluster.sh

SHELL := /bin/sh
.DEFAULT_GOAL := help
# A recipe that fails must not leave a partial target that looks up to date.
.DELETE_ON_ERROR:

# Links to chatterbox, for scripts that call its parts by their own names.
PARTS := replica gateway membership chatterctl
WEB_SOURCES := $(shell find web docs/use -type f -not -path 'web/node_modules/*' \
	-not -path 'web/dist/*' -not -path 'web/src/generated/texts/*' 2>/dev/null)

##@ Run

.PHONY: help
help: ## Show this list
	@awk 'BEGIN { FS = ":.*## " } \
		/^##@ / { printf "\n%s\n", substr($$0, 5) } \
		/^[a-z0-9-]+:.*## / { printf "  make %-15s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@printf '\nSuites for make test SUITE=NAME\n'
	@tests/run.sh --list
	@printf '\nSettings: MODE=auto|compose|local (chaos: also k8s)  BUILD=quick|release  PORT=%s  DATA=%s\n' '$(PORT)' $(call quoted,$(DATA))

.PHONY: up
up: ## Build and start a cluster: a trial for this computer, unless BUILD=release or CHATTERBOX_TRIAL=0
	@$(CLUSTER) up

.PHONY: demo
demo: ## Like `up`, with sample accounts, rooms and messages
	@$(CLUSTER) demo

.PHONY: down
down: ## Stop the cluster and keep its data
	@$(CLUSTER) down

.PHONY: status
status: ## Show the services and the state of the replicas
	@$(CLUSTER) status

.PHONY: logs
logs: ## Follow the logs of all services
	@$(CLUSTER) logs

##@ On Kubernetes

.PHONY: k8s-up
k8s-up: ## Apply an overlay and wait until it is ready: OVERLAY=dev|prod
	@OVERLAY='$(OVERLAY)' k8s/cluster.sh up

.PHONY: k8s-down
k8s-down: ## Delete the overlay's Kubernetes objects, but keep the volumes
	@OVERLAY='$(OVERLAY)' k8s/cluster.sh down

.PHONY: k8s-status
k8s-status: ## Show pods, replicas and voters
	@OVERLAY='$(OVERLAY)' k8s/cluster.sh status

.PHONY: k8s-scale
k8s-scale: ## Change the number of voters: REPLICAS=3|5|7
	@OVERLAY='$(OVERLAY)' REPLICAS='$(REPLICAS)' k8s/cluster.sh scale

.PHONY: k8s-roll
k8s-roll: ## Restart all pods, one replica at a time
	@OVERLAY='$(OVERLAY)' k8s/cluster.sh roll

##@ Develop

.PHONY: test
test: ## Test the main path of every part; SUITE=NAME runs other tests, which are listed below
	@tests/run.sh $(call quoted,$(SUITE))

.PHONY: lint
lint: ## Check formatting, lints and types
	@tests/run.sh lint

.PHONY: setup
setup: ## Install the tools for the linters and slower tests: FOR="lint browser" installs a subset
	@tests/setup.sh $(FOR)

.PHONY: sbom
sbom: ## Write the image's CycloneDX SBOM to target/sbom; needs cargo-cyclonedx
	@docker/sbom.sh

.PHONY: sim
sim: ## Simulate Paxos (OF=paxos) and the state machine (OF=life): SEED=42 replays one seed, SEEDS=100000 SEED_START=0 runs many
	$(if $(filter-out paxos life,$(or $(OF),none)),$(error OF must be paxos, life or both, not '$(OF)'))
	@$(if $(filter paxos,$(OF)),cargo run --quiet --locked --profile sim -p simulator --features tools --bin sim -- $(SIM))
	@$(if $(filter life,$(OF)),cargo run --quiet --locked --profile sim -p life --features tools --bin lives -- $(SIM))

.PHONY: diagram
diagram: ## Print a Paxos run as a Mermaid sequence diagram: SCRIPT=failover, or SEED=9 FROM=1500 EVENTS=200; HEARTBEATS=1
	@cargo run --quiet --locked -p simulator --features tools --bin diagram -- \
		$(if $(SCRIPT),--script=$(call quoted,$(SCRIPT))) $(if $(SEED),--seed=$(call quoted,$(SEED))) \
		$(if $(FROM),--from=$(call quoted,$(FROM))) $(if $(EVENTS),--events=$(call quoted,$(EVENTS))) \
		$(if $(filter-out 0,$(HEARTBEATS)),--heartbeats)

.PHONY: model
model: ## Model-check the Paxos core on small clusters: WORLD=seal checks one configuration
	@cargo run --quiet --locked --profile model -p model -- check $(or $(WORLD),small)

.PHONY: zoo
zoo: ## Run the mutation tests, which check that tests catch planted bugs: ONLY=061 plants one bug
	@ONLY='$(ONLY)' tests/bugs/run.sh

.PHONY: fuzz
fuzz: ## Fuzz the parsers of untrusted input: MINUTES=5 per parser, ONLY=retry_after selects one
	@MINUTES='$(MINUTES)' ONLY='$(ONLY)' tests/fuzz/run.sh

.PHONY: chaos
chaos: ## Inject faults into a separate test cluster under load: MODE=local|compose|k8s MINUTES=10 SEED=7 FAULTS=kill,replace, or TRIALS=200
	@MODE='$(MODE)' MINUTES='$(MINUTES)' SEED='$(SEED)' FAULTS='$(FAULTS)' \
		REPLICAS='$(REPLICAS)' GATEWAYS='$(GATEWAYS)' STANDBYS='$(STANDBYS)' \
		CLIENTS='$(CLIENTS)' RATE='$(RATE)' ROOMS='$(ROOMS)' UPLOADERS='$(UPLOADERS)' OUT='$(OUT)' \
		TRIALS='$(TRIALS)' KINDS='$(KINDS)' PARALLEL='$(PARALLEL)' \
		HOLD='$(HOLD)' PROGRAM='$(PROGRAM)' RULES='$(RULES)' PROFILE='$(PROFILE)' tests/chaos/run.sh

.PHONY: disaster
disaster: ## Destroy a test cluster under load and faults, and check its restore from S3: ROUNDS=20 SEED=7
	@ROUNDS='$(ROUNDS)' SEED='$(SEED)' MINUTES='$(MINUTES)' FAULTS='$(FAULTS)' CLIENTS='$(CLIENTS)' OUT='$(OUT)' \
		tests/chaos/disaster.sh

.PHONY: soak
soak: ## Run a large team and its features under faults, and look for leaks: MINUTES=120 PEOPLE=10000 SEED=7 PROGRAM=FILE
	@MINUTES='$(MINUTES)' PEOPLE='$(PEOPLE)' SEED='$(SEED)' PROGRAM='$(PROGRAM)' FAULTS='$(FAULTS)' OUT='$(OUT)' \
		tests/chaos/soak/run.sh

.PHONY: bench
bench: ## Benchmark against ejabberd, etcd and NATS: SERIES=chat,team, QUICK=1, PGO=1, PROGRAM=FILE, PUBLISH=1
	@QUICK='$(QUICK)' SERIES='$(SERIES)' SYSTEMS='$(SYSTEMS)' ROUNDS='$(ROUNDS)' OUT='$(OUT)' MESSAGES='$(MESSAGES)' \
		BASELINE='$(BASELINE)' PEOPLE='$(PEOPLE)' CONNECTED='$(CONNECTED)' STEPS='$(STEPS)' PATIENCE='$(PATIENCE)' CACHE='$(CACHE)' \
		LOADS='$(LOADS)' WINDOW='$(WINDOW)' PROGRAM='$(PROGRAM)' PUBLISH='$(PUBLISH)' OPTIMISED=$(OPTIMISED) tests/bench/run.sh

.PHONY: verify
verify: ## Run all static checks: formatting, lints, docs, dependencies, types
	@tests/run.sh verify

.PHONY: fix
fix: ## Format the Rust code and apply Clippy's automatic fixes
	cargo clippy --fix --allow-dirty --allow-staged --workspace --all-targets --all-features --locked
	cargo fmt --all

##@ Build

.PHONY: page
page: web/dist/index.html ## Build the web app into web/dist

.PHONY: programs
programs: web/dist/index.html ## Build target/release/chatterbox
	@docker/cluster.sh need cargo cc
	@docker/compile.sh release
	@for part in $(PARTS); do ln -sf chatterbox target/release/$$part; done

.PHONY: dist
dist: web/dist/index.html ## Build target/dist/chatterbox, with link-time and profile-guided optimisation
	@docker/cluster.sh need cargo cc
	services/cli/package/optimise.sh

.PHONY: package
package: $(OPTIMISED:release=programs) ## Build a .tar.gz and a .deb in target/package: PGO=1 packages the binary of `make dist`
	@services/cli/package/build.sh target/$(OPTIMISED)/chatterbox

.PHONY: images
images: ## Build the container image chatterbox:local
	@$(CLUSTER) images

##@ Clean up

.PHONY: clean
clean: ## Remove build output, but keep the cluster's data
	rm -rf target web/dist web/src/generated/texts web/node_modules tests/node_modules tests/browser/output tests/lint/node_modules

.PHONY: wipe
wipe: ## Stop the cluster and delete its data; asks for confirmation
	@$(CLUSTER) wipe

# npm writes its hidden lock file last: when it is newer than ours, the packages are complete.
%/node_modules/.package-lock.json: %/package-lock.json %/package.json
	@docker/cluster.sh need node npm
	cd $* && npm ci --no-audit --no-fund
	@touch $@

web/dist/index.html: web/node_modules/.package-lock.json $(WEB_SOURCES)
	cd web && npm run build
	@touch $@
