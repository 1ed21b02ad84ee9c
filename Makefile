# `make` alone lists the rules with `##`, under the headings with `##@`. `make help-all` adds those with `###`.

# Two builds (docs/decisions/0006-two-builds.md). BUILD=dev or BUILD=release on the command line selects the programs that a target uses.
#   dev      only the hot modules of Package.swift are optimized: the default of `run` and `test`
#   release  what ships: the default of every other target
# The Swift test bundle is always part of the development build.
BUILD         = release
# Colors are a compiler flag, so a change between a terminal and a pipe would rebuild everything.
COMMON_FLAGS  := -c release --no-color-diagnostics -Xswiftc -no-emit-module-separately-wmo
RELEASE_FLAGS := $(COMMON_FLAGS) -Xswiftc -cross-module-optimization
DEV_FLAGS     := $(COMMON_FLAGS) --scratch-path .build-dev -debug-info-format none \
                 $(addprefix -Xswiftc ,-Onone -enable-testing -cross-module-optimization -assert-config Release) \
                 $(addprefix -Xswiftc -Xfrontend -Xswiftc ,-disable-llvm-verify -sil-verify-none)
# Huge pages and a larger allocation cache save the compiler 5% of its time.
COMPILER_ENV  := env GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=4096:glibc.malloc.top_pad=67108864
DEV_BUILD     := $(COMPILER_ENV) SIGYN_BUILD=dev swift build $(DEV_FLAGS)
$(if $(filter dev release,$(BUILD)),,$(error invalid BUILD "$(BUILD)": expected dev or release))

IS_DEV      = $(filter dev,$(BUILD))
BINARIES    = $(if $(IS_DEV),.build-dev/release,.build/release)
SWIFT_BUILD = $(if $(IS_DEV),$(DEV_BUILD),$(COMPILER_ENV) swift build $(RELEASE_FLAGS))
SWIFT_TEST  = env SIGYN_BINARIES=$(abspath $(BINARIES)) scripts/test/swift-test .build-dev/release/sigynPackageTests.xctest
# A target that defaults to the development build runs this after build-tests, which has compiled those programs already.
BUILD_IF_RELEASE = $(if $(IS_DEV),,$(MAKE) build BUILD=release)
TIMED       := scripts/lib/timed
MAKEFLAGS   += --no-print-directory
# Keeps the records of `logship once` out of the home directory.
export XDG_STATE_HOME := $(CURDIR)/.work/state
# Python packages are installed without bytecode, so each process would compile them again.
unexport PYTHONDONTWRITEBYTECODE

# Paths and arguments of the checkers and benchmarks.
CHECK  ?= ../shared/conformance/check.py
# s3: segments in a bucket of a SeaweedFS that lives as long as the target runs.
STORE  ?=
$(if $(filter-out s3 $(if $(filter bench,$(MAKECMDGOALS)),cluster),$(STORE)),$(error invalid STORE "$(STORE)": expected s3, or cluster for make bench))
WITH_STORE = $(if $(filter s3,$(STORE)),scripts/lib/with-s3)
TARGET ?= logql
SECONDS ?= 60
PREFIX ?= /usr/local
TO     := $(DESTDIR)$(PREFIX)
SAMPLES ?= ../shared/samples
# The targets install what their tests need, so a skipped test is a failure.
# Tests read ROUNDS, SEED and the other variables of the command line from their environment.
PYTEST = env SIGYN_BINARIES=$(BINARIES) scripts/setup/python -m pytest --no-skips $(if $(ONLY),-k '$(ONLY)')
# pytest's workers. Process tests wait for more than half of their time.
JOBS ?= $(shell cores=$$(nproc); echo $$((cores < 6 ? 2 * cores + 1 : 12)))
# Runs targets at once, and prints the output of each when it ends.
TOGETHER = --jobs=4 --keep-going --output-sync=target BUILD=$(BUILD)

.DEFAULT_GOAL := help
.PHONY: help help-all run test build quick lint format server build-tests test-all test-rest test-long web-test shipping-test kubernetes-test stack-test
.PHONY: drill weeks entries recordings record test-recipes test-fluent-bit conformance cluster-conformance samples crash cluster-crash accidents accidents-safeguards upgrade-test
.PHONY: soak cluster-soak streams tenants test-assertions sanitize fuzz bench latency steady install package package-test logship lambda references man dashboards clean image-test

help help-all:
	@awk -F ':.*## ' '/^##@ / { print (seen++ ? "\n" : "") substr($$0, 5) } \
	  /^[a-z-]+:.* ##$(if $(filter help-all,$@),#?) / { printf "  make %-21s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@printf '\nrun, test, web-test and shipping-test use the development build, most others the release build. BUILD=dev or BUILD=release overrides that.\n'
	@$(if $(filter help,$@),echo '`make help-all` lists the other targets.')

##@ Start here

run: BUILD = dev
run:              ## start a server on 127.0.0.1:3100 with demo logs [DEMO=0: no demo logs; LISTEN=host:port; DATA_DIR=./data; NODES=3: a local cluster]
	@$(MAKE) server BUILD=$(BUILD)
	@$(if $(IS_DEV),echo 'This is the development build; packages and benchmarks use `make build`.')
ifneq ($(filter-out 0 1,$(NODES)),)
	@scripts/lib/with-s3 --table scripts/setup/python scripts/demo/run_nodes.py --binaries $(BINARIES) --nodes $(NODES) --demo $(or $(DEMO),1) \
	  $(if $(LISTEN),--listen $(LISTEN))
else
	@BUILD=$(BUILD) DEMO=$(DEMO) LISTEN=$(LISTEN) DATA_DIR=$(DATA_DIR) scripts/demo/run $(BINARIES)
endif

test: BUILD = dev
test: export SIGYN_TESTS = core
# One worker runs all web tests, and ends last if it competes with more than these.
test: JOBS = $(shell cores=$$(nproc); echo $$((cores < 12 ? cores + 1 : 12)))
test: build-tests ## run the Swift tests, and test released stores, logship and the web UI
	@$(BUILD_IF_RELEASE)
	@$(TIMED) "system packages" scripts/setup/system-packages python web
	@scripts/setup/venv .venv requirements-web.txt >/dev/null
	@$(TIMED) "library tests" $(SWIFT_TEST) --skip '^(EndToEnd|LogShipping|Simulation)Tests\.'
	@echo '-- running the agent, end-to-end, simulation and Python tests'
	@$(MAKE) $(TOGETHER) swift-agent swift-end-to-end swift-simulations pytest JOBS=$(JOBS) PYTEST_ARGS='-m core'

build:            ## build sigyn, logq and logship for release, into .build/release
	@scripts/setup/system-packages build
	@$(TIMED) build $(SWIFT_BUILD) --target Programs

quick: export SIGYN_TESTS = all
quick:            ## run matching tests in a debug build [ONLY=regex]
	$(if $(ONLY),,$(error make quick needs the name of a suite or test, as in ONLY=SeriesTests))
	@scripts/setup/system-packages build tests
	@$(TIMED) quick scripts/test/swift-test --filter '$(ONLY)'

lint:             ## run linters and type checkers, except on the files in scripts/lint/exempt.txt [FILES=]
	@$(TIMED) lint scripts/setup/python scripts/lint/lint.py $(FILES)
	@$(if $(FILES),,$(TIMED) "tests of the linters" $(PYTEST) -q scripts/lint)

format:           ## format at 100 columns; files from 0.5.0 keep their layout [FILES=]
	@scripts/setup/python scripts/lint/lint.py --format $(FILES)

server:
	@scripts/setup/system-packages build
	@$(TIMED) server scripts/lib/build-progress $(BINARIES)/sigyn $(SWIFT_BUILD) --product sigyn

build-tests:
	@scripts/setup/system-packages build tests
	@$(TIMED) "build of the tests" $(DEV_BUILD) --build-tests

##@ More tests

test-all: export SIGYN_TEST_ALL_SEEDS = 1
test-all:         ## run all Swift and Python tests but the long ones, with eight times the random seeds; then make test-assertions
	@$(MAKE) test-rest PYTEST_ARGS=
	@$(MAKE) test-assertions

test-rest: export SIGYN_TESTS = all
test-rest: PYTEST_ARGS = -m 'not core'
test-rest: build-tests build ### run all Swift tests, also with outside servers, and the Python tests that make test leaves out
	@$(TIMED) installation scripts/setup/all-tests
	@$(MAKE) swift-libraries swift-simulations
	@echo '-- running the end-to-end and Python tests'
	@$(MAKE) $(TOGETHER) swift-end-to-end pytest PYTEST_ARGS="$(PYTEST_ARGS)"

test-long:        ### make test-all with all rounds, then accidents, soak, streams and fuzz
	@SIGYN_TEST_LONG=1 SIGYN_CRASH_ROUNDS=200 ROUNDS=50 $(MAKE) test-all BUILD=$(BUILD)
	@$(MAKE) accidents SEED=0
	@$(MAKE) soak streams fuzz MINUTES=2 TARGET=logql SECONDS=10

# The two test commands, on what is built and installed. Simulations would starve other Swift tests, and end-to-end tests mostly wait.
.PHONY: swift-libraries swift-agent swift-simulations swift-end-to-end pytest
swift-libraries:
	@$(SWIFT_TEST) --skip '^(EndToEnd|Simulation)Tests\.'
# Part of swift-libraries. `make test` runs them apart, because they block the threads of other tests while they wait.
swift-agent:
	@$(SWIFT_TEST) --filter '^LogShippingTests\.'
# They only compute, so they take the time that other tests leave.
swift-simulations:
	@nice -n 19 $(SWIFT_TEST) --filter '^SimulationTests\.'
swift-end-to-end:
	@$(SWIFT_TEST) --filter '^EndToEndTests\.'
pytest:
	@$(PYTEST) -n $(JOBS) $(PYTEST_ARGS)

.PHONY: web-tools test-servers accident-tools
web-tools:
	@scripts/setup/system-packages web web-rest
	@scripts/setup/venv .venv requirements-web.txt >/dev/null
test-servers:
	@scripts/setup/test-servers >/dev/null
accident-tools:
	@scripts/setup/system-packages accidents

web-test: BUILD = dev
web-test: web-tools ## test the web UI in Chromium and WebKit, and behind nginx [ONLY=word]
	@$(MAKE) build BUILD=$(BUILD)
	@scripts/setup/venv .venv-provider requirements-provider.txt >/dev/null
	@scripts/setup/venv .venv-recipes requirements-recipes.txt >/dev/null
	@$(PYTEST) --pictures scripts/test/web

shipping-test: BUILD = dev
shipping-test:    ### test logship with rotations, outages, reloads, kills and a Docker mock [ROUNDS=3 SEED=1]
	@$(MAKE) build BUILD=$(BUILD)
	@$(PYTEST) -n $(JOBS) scripts/test/shipping -m core

drill: build      ## run a real shop through 13 incidents, with Sigyn as installed; 20 minutes [ONLY=word SHORT=1 SHAPE=ecs]
	@scripts/setup/system-packages drill
	@scripts/setup/venv .venv-drill requirements-drill.txt >/dev/null
	@$(PYTEST) scripts/test/drill -m $(if $(SHORT),drill_short,drill)

weeks: build      ### play a healthy week and one with outages to the recommended rules; 8 minutes [SEEDS=1,2]
	@$(PYTEST) -n 2 -rPfE scripts/test/weeks -m weeks

recordings: build ### replay recorded incidents of two real systems to the recommended rules, and score them [PART=open ONLY=word RULES=dir]
	@env SIGYN_BINARIES=$(BINARIES) scripts/setup/python -m recordings $(if $(PART),--part $(PART)) $(if $(RULES),--rules $(RULES)) $(ONLY)

record:           ### record the scenarios that have no recording, in real time; needs root [ONLY=word records these again]
	@scripts/setup/system-packages record
	@scripts/setup/python -m recordings.record $(ONLY)

kubernetes-test: build ### test logship's discovery against kube-apiserver and etcd, installed with micromamba
	@scripts/setup/conda-tools kubernetes-tools >/dev/null
	@$(PYTEST) -n 3 scripts/test/kubernetes

stack-test: build ### test the AWS deploy command's failures, and the instance's start-up in an isolated root; needs root [ONLY=word]
	@scripts/setup/system-packages bundle stack
	@scripts/setup/venv .venv-provider requirements-provider.txt >/dev/null
	@scripts/setup/venv .venv requirements.txt >/dev/null
	@scripts/setup/test-servers >/dev/null
	@SIGYN_TEST_PATIENCE=900 unshare --net sh -c 'ip link set lo up && exec "$$@"' sh $(PYTEST) scripts/test/aws_stack/lifecycle.py scripts/test/aws_stack/chores.py

test-recipes: build web-tools ### run the logging recipes of each language; needs micromamba
	@scripts/setup/conda-tools language-tools >/dev/null
	@scripts/setup/venv .venv-recipes requirements-recipes.txt >/dev/null
	@$(PYTEST) scripts/test/recipes/languages.py
	@$(PYTEST) scripts/test/web -m toolchain -k 'not Fluent'

test-fluent-bit: build web-tools ### run the Fluent Bit recipes; needs fluent-bit on the PATH
	@$(PYTEST) scripts/test/recipes/fluent_bit.py
	@$(PYTEST) scripts/test/web -m toolchain -k Fluent

entries: build    ### compare entries and error groups by file, pipe, push and export [FILES=directory ONLY=door RATE=lines/s SEED=n]
	@$(if $(FILES),env SIGYN_BINARIES=$(BINARIES) scripts/setup/python -m entries --only '$(ONLY)' $(if $(RATE),--rate $(RATE)) $(FILES),$(PYTEST) -n $(JOBS) scripts/test/entries)

test-assertions:  ### run the tests of parsers and columns with assertions and bounds checks, in a small unoptimized build
	@scripts/setup/system-packages build tests
	@$(TIMED) assertions scripts/test/assertions

sanitize:         ## run library tests under AddressSanitizer and ThreadSanitizer [SANITIZER=address|thread ONLY=regex]
	@scripts/setup/system-packages build tests
	@for sanitizer in $(or $(SANITIZER),address thread); do $(TIMED) "$$sanitizer sanitizer" scripts/test/sanitize $$sanitizer '$(ONLY)' || exit; done

fuzz:             ## run libFuzzer on one target of Fuzz/Corpus [TARGET=logql SECONDS=60]
	@$(TIMED) fuzz scripts/test/fuzz $(TARGET) $(SECONDS)

##@ Checks against data outside the repository (docs/design/testing.md)

# Stops before the build if the path in a variable is missing.
outside-%:
	@[ -e "$($*)" ] || { echo "cannot find $*=$($*): this data is not in the repository (docs/design/testing.md#outside-data)" >&2; exit 2; }

CONFORMANCE = $(PYTEST) -qs scripts/test/conformance -m conformance
# Optimizations, the push encoding and the store make no difference to rules.
OMITS_RULES = $(filter-out 0 json,$(PLAIN) $(PUSH) $(STORE))

conformance: outside-CHECK build $(if $(STORE),test-servers) ## compare with responses and rules recorded from Loki [CHECK= SET= PUSH=json|proto RESTART=1 PLAIN=1 RULES=only STORE=s3 JSON=out.json ARGS='--diff']
	@$(CONFORMANCE) -k '$(if $(filter only,$(RULES)),test_rules,test_single_node $(if $(OMITS_RULES),,or test_rules))'

cluster-conformance: outside-CHECK build test-servers ### run conformance with pushes to one node and queries to another [KILLED=1: kill the first before querying; TABLE=1]
	@$(CONFORMANCE) -k test_cluster

samples: outside-SAMPLES logship-program ### compare logship's parsers with an independent reader [SAMPLES=../shared/samples]
	@$(PYTEST) scripts/test/conformance -m samples

##@ Crashes and load

# In a bucket, a delete request would wait an hour for s3.orphan_grace.
crash: build-tests server ## kill the server repeatedly, and check for lost or duplicated lines [ROUNDS=500 SEED=n STORE=s3]
	@SIGYN_CRASH_ROUNDS=$(or $(ROUNDS),500) SIGYN_CRASH_SEED=$(SEED) \
	  $(TIMED) crash $(WITH_STORE) $(SWIFT_TEST) --filter CrashTests $(if $(STORE),--skip DeleteCrashTests)

cluster-crash: build test-servers ### kill, pause and partition cluster nodes, and check for missing lines [ROUNDS=200 SEED=n TABLE=1]
	@$(PYTEST) -s scripts/test/cluster_soak -m cluster_crash

accidents: server accident-tools ### simulate operator mistakes and corruption, then test the runbook [ROUNDS=300 SEED=n CATALOG=sqlite|s3|dynamodb JOBS=n]
	@ROUNDS=$(or $(ROUNDS),300) SEED=$(or $(SEED),$$(shuf -i 0-999999 -n 1)) $(PYTEST) -v -n $(JOBS) scripts/test/accidents

# Only a debug configuration can disable a safeguard. Rounds are meant to fail here, some by a timeout, which is therefore short.
accidents-safeguards: BINARIES = .build/debug
accidents-safeguards: ### check that disabling each safeguard fails an accident round [ONLY=name SEED=n JOBS=n]
	@scripts/setup/system-packages build accidents
	@$(TIMED) "debug build" swift build --no-color-diagnostics --product sigyn
	@SIGYN_TEST_PATIENCE=60 $(PYTEST) -v -n $(JOBS) scripts/test/accidents -m safeguards

upgrade-test: $(if $(OLD),server accident-tools) ### test a rolling upgrade from a release under load [OLD=directory SEED=n]
	$(if $(OLD),,$(error upgrade-test needs the programs of an earlier release: run `make server` in a checkout of it, and set OLD to its .build/release))
	@$(PYTEST) -sv scripts/test/upgrades -m upgrade

soak: build       ## overload a server with 256 MB of memory, and check its limits and data [MINUTES=30 SEED=1 STREAMS=300000]
	@$(PYTEST) -s scripts/test/load -m soak

cluster-soak: build test-servers ### load, kill and pause three nodes, and check results and leaks against a model [MINUTES=60 SEED=n TABLE=1]
	@$(PYTEST) -s scripts/test/cluster_soak -m cluster_soak

streams: build    ### test memory, open files and results with high cardinality [STREAMS=100000]
	@$(PYTEST) -s scripts/test/load -m streams

tenants: build    ### test the flush of many small tenants [TENANTS=10000]
	@$(PYTEST) -s scripts/test/load -m tenants

##@ Benchmarks (variables of each suite: scripts/bench/README.md)

SUITE = standard
BENCH = scripts/setup/python scripts/bench/run --binaries $(BINARIES)

bench: bench-$(SUITE) ## measure CPU, memory, disk and latency [SUITE=standard; `scripts/bench/run --help` lists the others]
latency steady: %: bench-%

bench-%: check-suite-% build
	@$(TIMED) $@ $(BENCH) $* $(ARGS)

# Reports a mistake before the build.
check-suite-%:
	@$(BENCH) --dry-run $* $(ARGS) >/dev/null

##@ Packages

install: build    ## install the programs, man pages and shell completions [PREFIX=/usr/local DESTDIR=]
	install -d $(TO)/bin $(TO)/share/man/man1 $(TO)/share/bash-completion/completions $(TO)/share/zsh/site-functions \
	  $(TO)/share/fish/vendor_completions.d
	install -m 755 $(BINARIES)/sigyn $(BINARIES)/logq $(BINARIES)/logship $(TO)/bin
	install -m 644 docs/man/*.1 $(TO)/share/man/man1
	$(BINARIES)/logq completions bash > $(TO)/share/bash-completion/completions/logq
	$(BINARIES)/logq completions zsh > $(TO)/share/zsh/site-functions/_logq
	$(BINARIES)/logq completions fish > $(TO)/share/fish/vendor_completions.d/logq.fish

package: build    ## build the Debian packages and the tarball in .work/packages [VERSION=]
	@$(TIMED) packages packaging/build $(BINARIES) .work/packages

package-test: package ### test the packages, their upgrade and the tarball on Debian 12 and 13; needs root [RELEASED=directory]
	@$(TIMED) "packages in a fresh Debian" packaging/test .work/packages $(BINARIES)

image-test:       ### build and run the Dockerfile without Docker, which compiles everything again; needs root
	@$(TIMED) Dockerfile packaging/test-dockerfile

logship: logship-program ### bundle the agent and its libraries in .work/logship, for machines without Swift
	@packaging/bundle $(BINARIES) .work/logship logship

lambda: logship-program ### build the AWS Lambda package .work/logship-lambda.zip
	@packaging/lambda-zip $(BINARIES)/logship .work/logship-lambda.zip

.PHONY: logship-program
logship-program:
	@scripts/setup/system-packages build
	@$(TIMED) logship $(SWIFT_BUILD) --product logship

##@ Maintenance

references: build ## generate the settings, command and metric references, man pages and config/sigyn.yaml
	@scripts/setup/python scripts/generate/references.py $(BINARIES)

man: references

dashboards:       ### generate dashboards/*.json
	@scripts/setup/python scripts/generate/dashboards.py

clean:            ## remove build products and benchmark results; keeps ./data and .venv
	rm -rf .build .build-* .work
