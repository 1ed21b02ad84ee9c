# `make` alone lists the targets.
#
# Everything is built once, in release mode, for the tests and for the programs.

SWIFT_FLAGS := -c release -Xswiftc -enable-testing -Xswiftc -cross-module-optimization
TESTS       := scripts/test/swift-test $(SWIFT_FLAGS) --skip-build
BINARIES    := .build/release
TIMED       := scripts/lib/timed

# Paths and arguments of the checkers and benchmarks.
CHECK  ?= ../shared/conformance/check.py
SET    ?= public
PUSH   ?= json
BENCH  ?= scripts/bench/bench.py
# Recorded results of other stores exist for the benchmark's own corpus and for 2 GB.
PEERS  ?= scripts/bench/peers/$(if $(filter 2G,$(BYTES)),results-2G.json,peers-quick.json)
# LOKI and VLOGS name programs that run in place of their recorded results.
PEER_PROGRAMS = $(if $(LOKI),--loki-bin $(abspath $(LOKI))) $(if $(VLOGS),--vlogs-bin $(abspath $(VLOGS)))
LOKI_ENCODINGS := gzip,snappy
ROUNDS ?= 500
# s3: segments in a bucket of a SeaweedFS that lives as long as the target runs.
STORE  ?=
$(if $(filter-out s3 $(if $(filter bench,$(MAKECMDGOALS)),cluster),$(STORE)),$(error invalid STORE "$(STORE)": expected s3, or cluster for make bench))
WITH_STORE = $(if $(filter s3,$(STORE)),scripts/lib/with-s3)
TARGET ?= logql
SECONDS ?= 60
PREFIX ?= /usr/local
TO     := $(DESTDIR)$(PREFIX)
MINUTES ?= 30
SAMPLES ?= ../shared/samples
FAULTS  ?= ../shared/faults
INSIGHT ?= ../shared/bench/insight.py
SHIPPING := env SIGYN_BINARIES=$(BINARIES) scripts/setup/python -m unittest
SHIPPING_TESTS := shipping.test_files shipping.test_reload shipping.test_docker
ACCIDENTS := scripts/setup/python -m accidents
RELEASED_STORES := scripts/setup/python scripts/test/upgrade_fixtures.py --binaries $(BINARIES) Tests/EndToEndTests/Fixtures/af7b7e8

.DEFAULT_GOAL := help
.PHONY: quick sanitize shipping-test kubernetes-test
.PHONY: accidents accidents-safeguards upgrade-test cluster-conformance cluster-crash help build server run test test-long build-tests conformance crash bench soak dashboards fuzz references man install clean samples logship lambda bench-ship bench-rules streams tenants latency steady faults lint web-test package package-test

help:             ## list the targets
	@grep -hE '^[a-z-]+: .*## ' $(MAKEFILE_LIST) | sed -E 's/^([a-z-]+): .*## /  make \1\t/' | expand -t 29

build: server     ## build sigyn, logq and logship into .build/release
	@$(TIMED) logq swift build $(SWIFT_FLAGS) --product logq
	@$(TIMED) logship swift build $(SWIFT_FLAGS) --product logship

# All that `make run` needs: the first time it is what somebody waits for.
server:
	@scripts/setup/system-packages build
	@[ -e $(BINARIES)/sigyn ] || echo "The first build compiles the server and its dependencies: 10 to 15 minutes on two cores. Later ones take seconds."
	@$(TIMED) server swift build $(SWIFT_FLAGS) --product sigyn

run: server       ## start a server on 127.0.0.1:3100 with demo logs [DEMO=0: no demo logs; LISTEN=host:port; NODES=3: a local cluster]
ifneq ($(filter-out 0 1,$(NODES)),)
	@scripts/lib/with-s3 --table scripts/setup/python scripts/demo/run_nodes.py --binaries $(BINARIES) --nodes $(NODES) --demo $(or $(DEMO),1) \
	  $(if $(LISTEN),--listen $(LISTEN))
else
	@DEMO=$(DEMO) LISTEN=$(LISTEN) DATA_DIR=$(DATA_DIR) scripts/demo/run $(BINARIES)
endif

build-tests:      ## build the programs and tests
	@$(TIMED) "system packages" scripts/setup/system-packages build tests
	@$(TIMED) build swift build $(SWIFT_FLAGS) --build-tests

quick:            ## run matching tests in a debug build [ONLY=regex]
	$(if $(ONLY),,$(error make quick needs the name of a suite or test, as in ONLY=SeriesTests))
	@scripts/setup/system-packages build tests
	@$(TIMED) quick scripts/test/swift-test --filter '$(ONLY)'

test: build-tests ## run every test, with fewer rounds for long ones
	@$(TIMED) "library tests" $(TESTS) --skip EndToEndTests
	@$(TIMED) "end-to-end tests" $(TESTS) --filter EndToEndTests
	@$(TIMED) "stores of af7b7e8" $(RELEASED_STORES)
	@$(TIMED) accidents $(ACCIDENTS) --binaries $(BINARIES) --seed 800
	@$(TIMED) shipping $(SHIPPING) $(SHIPPING_TESTS)
	@$(TIMED) migration $(SHIPPING) migration.test_import migration.test_service
	@$(TIMED) manual $(SHIPPING) manual.test_references manual.test_tasks
	@$(TIMED) "AWS stack" scripts/test/aws-stack $(BINARIES)
	@$(TIMED) arm64 scripts/test/arm64-kernels
	@$(TIMED) "web UI" scripts/test/web-test $(BINARIES)

test-long: build-tests ## run every test, with all rounds
	@SIGYN_TEST_LONG=1 $(TIMED) "library tests" $(TESTS) --skip EndToEndTests
	@SIGYN_TEST_LONG=1 SIGYN_CRASH_ROUNDS=200 $(TIMED) "end-to-end tests" $(TESTS) --filter EndToEndTests
	@$(TIMED) "stores of af7b7e8" $(RELEASED_STORES)
	@$(TIMED) accidents $(ACCIDENTS) --binaries $(BINARIES) --seed 0 --rounds 300
	@ROUNDS=50 $(TIMED) shipping $(SHIPPING) $(SHIPPING_TESTS)
	@$(TIMED) soak scripts/setup/python scripts/test/soak.py --binaries $(BINARIES) --minutes 2
	@$(TIMED) "web UI" scripts/test/web-test $(BINARIES)
	@$(TIMED) streams scripts/setup/python scripts/test/streams.py --binaries $(BINARIES)
	@$(TIMED) fuzz scripts/test/fuzz logql 10

sanitize:         ## run library tests under AddressSanitizer and ThreadSanitizer [SANITIZER=address|thread ONLY=regex]
	@scripts/setup/system-packages build tests
	@for sanitizer in $(or $(SANITIZER),address thread); do $(TIMED) "$$sanitizer sanitizer" scripts/test/sanitize $$sanitizer '$(ONLY)' || exit; done

web-test: build   ## test the web UI in a browser [ONLY=word]
	@$(TIMED) "web UI" scripts/test/web-test $(BINARIES) $(if $(ONLY),--only "$(ONLY)")

shipping-test: build ## test logship with rotations, outages, reloads, kills and a Docker mock [ROUNDS=3 SEED=1]
	@$(TIMED) shipping $(SHIPPING) $(SHIPPING_TESTS)

kubernetes-test: build ## test logship's discovery against kube-apiserver and etcd, installed with micromamba
	@programs=$$(scripts/setup/conda-tools kubernetes-tools) && KUBERNETES_PROGRAMS=$$programs $(TIMED) kubernetes $(SHIPPING) shipping.kubernetes

lint:             ## run linters and type checkers, except on the files in scripts/lint/exempt.txt [FILES=]
	@$(TIMED) lint scripts/setup/python scripts/lint/lint.py $(FILES)
	@$(if $(FILES),,$(TIMED) "tests of the linters" scripts/setup/python scripts/lint/test_lint.py)

crash: build-tests ## kill the server repeatedly, and check for lost or duplicated lines [ROUNDS=500 SEED=n STORE=s3]
	@SIGYN_CRASH_ROUNDS=$(ROUNDS) SIGYN_CRASH_SEED=$(SEED) \
	  $(TIMED) crash $(WITH_STORE) $(TESTS) --filter CrashTests

conformance: build ## compare with responses and rules recorded from Loki [CHECK= SET= PUSH=json|proto RESTART=1 PLAIN=1 RULES=only STORE=s3 JSON=out.json ARGS='--diff']
	@$(WITH_STORE) scripts/setup/python scripts/test/conformance.py --binaries $(BINARIES) --check $(CHECK) --set $(SET) --push $(PUSH) \
	  $(if $(filter-out 0,$(RESTART)),--restart) $(if $(filter-out 0,$(PLAIN)),--plain) $(if $(filter only,$(RULES)),--only-rules) $(if $(JSON),--json $(JSON)) -- $(ARGS)

cluster-conformance: build ## run conformance with pushes to one node and queries to another [KILLED=1: kill the first before querying; TABLE=1]
	@scripts/lib/with-s3 $(if $(filter-out 0,$(TABLE)),--table) scripts/setup/python scripts/test/conformance.py --binaries $(BINARIES) --check $(CHECK) --set $(SET) --push $(PUSH) \
	  --cluster $(if $(filter-out 0,$(KILLED)),killed,both) $(if $(filter-out 0,$(PLAIN)),--plain) $(if $(JSON),--json $(JSON)) -- $(ARGS)

cluster-crash: build ## kill, pause and partition cluster nodes, and check for missing lines [ROUNDS=200 SEED=n TABLE=1]
	@$(TIMED) "cluster crash" scripts/lib/with-s3 $(if $(filter-out 0,$(TABLE)),--table) scripts/setup/python scripts/test/cluster_crash.py --binaries $(BINARIES) \
	  --rounds $(if $(filter file,$(origin ROUNDS)),200,$(ROUNDS)) $(if $(SEED),--seed $(SEED))

accidents: server ## simulate operator mistakes and corruption, then test the runbook [ROUNDS=300 SEED=n CATALOG=sqlite|s3|dynamodb JOBS=n]
	@scripts/setup/system-packages accidents
	@$(TIMED) accidents $(ACCIDENTS) --binaries $(BINARIES) --rounds $(if $(filter file,$(origin ROUNDS)),300,$(ROUNDS)) \
	  $(if $(SEED),--seed $(SEED)) $(if $(CATALOG),--catalog $(CATALOG)) $(if $(JOBS),--jobs $(JOBS))

accidents-safeguards: ## check that disabling each safeguard fails an accident round [ONLY=name SEED=n JOBS=n]
	@scripts/setup/system-packages build accidents
	@$(TIMED) "debug build" swift build --product sigyn
	@$(TIMED) safeguards $(ACCIDENTS).safeguards --binaries .build/debug \
	  $(if $(ONLY),--only $(ONLY)) $(if $(SEED),--seed $(SEED)) $(if $(JOBS),--jobs $(JOBS))

upgrade-test: $(if $(OLD),server) ## test a rolling upgrade from a release under load [OLD=directory SEED=n]
	$(if $(OLD),,$(error upgrade-test needs the programs of af7b7e8: run `make server` in a checkout of it, and set OLD to its .build/release))
	@scripts/setup/system-packages accidents
	@$(TIMED) upgrade scripts/setup/python scripts/test/upgrade.py --binaries $(BINARIES) --old $(OLD) $(if $(SEED),--seed $(SEED))

faults: build     ## run the regression scripts for reported faults [FAULTS= DIR=data ONLY=name JOBS=1]
	@scripts/setup/system-packages faults
	@$(TIMED) faults scripts/setup/python scripts/test/faults.py --binaries $(BINARIES) --faults $(FAULTS) --directory "$(DIR)" --only "$(ONLY)" \
	  $(if $(JOBS),--jobs $(JOBS))

bench: build      ## compare CPU, memory and disk with Loki and VictoriaLogs [BYTES=2G RUNS=3 LOKI=program VLOGS=program LOGHUB=directory STORE=s3|cluster ARGS=--help]
	@scripts/setup/system-packages bench
ifneq ($(filter s3 cluster,$(STORE)),)
	@scripts/lib/with-s3 $(if $(filter cluster,$(STORE)),--table) scripts/setup/python scripts/bench/store.py --binaries $(abspath $(BINARIES)) \
	  $(if $(RUNS),--runs $(RUNS)) $(if $(filter cluster,$(STORE)),--cluster) $(ARGS)
else
	@scripts/setup/python scripts/bench/targets.py --binaries $(abspath $(BINARIES)) --bench $(BENCH) --peers $(PEERS) \
	  $(if $(BYTES),--bytes $(BYTES)) $(if $(RUNS),--runs $(RUNS)) -- $(PEER_PROGRAMS) \
	  $(if $(LOKI),--loki-encoding $(LOKI_ENCODINGS)) $(if $(VLOGS),--vlogs-columns) $(if $(LOGHUB),--loghub $(LOGHUB)) $(ARGS)
endif

.PHONY: bench-shapes bench-remote bench-insight
bench-insight: server ## measure the accuracy of patterns and compare [INSIGHT=script SEED=1]
	@$(TIMED) bench-insight scripts/setup/python $(INSIGHT) $(BINARIES) $(if $(SEED),--seed $(SEED))

bench-shapes: server ## benchmark Grafana's queries on 13 log shapes [ONLY=wide,otlp MB=30 SEED=1 LOKI=program VLOGS=program]
	@scripts/setup/system-packages bench
	@$(TIMED) bench-shapes scripts/setup/python -m shapes $(BINARIES) --json $(or $(JSON),.work/bench-shapes.json) $(PEER_PROGRAMS) \
	  $(if $(filter-out file,$(origin PEERS)),--peers $(PEERS)) $(if $(ONLY),--only $(ONLY)) $(if $(MB),--megabytes $(MB)) $(if $(SEED),--seed $(SEED)) $(ARGS)

bench-remote: server ## benchmark a cluster on a bucket with 30 ms of latency [ONLY='cold push' ARGS='--segments 60']
	@$(TIMED) bench-remote scripts/setup/python -m remote $(BINARIES) --json $(or $(JSON),.work/bench-remote.json) $(if $(ONLY),--only $(ONLY)) $(ARGS)

fuzz:             ## run libFuzzer on one target of Fuzz/Corpus [TARGET=logql SECONDS=60]
	@$(TIMED) fuzz scripts/test/fuzz $(TARGET) $(SECONDS)

.PHONY: $(BINARIES)/logship
$(BINARIES)/logship: ; @$(TIMED) build swift build $(SWIFT_FLAGS) --product logship

samples: $(BINARIES)/logship ## compare logship's parsers with an independent reader [SAMPLES=../shared/samples]
	@scripts/setup/python scripts/test/samples.py --logship $(BINARIES)/logship $(SAMPLES)

logship: $(BINARIES)/logship ## bundle the agent and its libraries in .work/logship, for machines without Swift
	@packaging/bundle $(BINARIES) .work/logship logship

lambda: $(BINARIES)/logship ## build the AWS Lambda package .work/logship-lambda.zip
	@packaging/lambda-zip $(BINARIES)/logship .work/logship-lambda.zip

bench-ship: $(BINARIES)/logship ## measure logship's CPU, memory and CloudWatch polling [MB=1000]
	@scripts/setup/python scripts/bench/ship.py --logship $(BINARIES)/logship $(if $(MB),--megabytes $(MB))

bench-rules: build ## measure the CPU of 1,000 rule evaluations per minute [BENCH= BYTES=300M]
	@scripts/setup/python scripts/bench/rules.py --binaries $(BINARIES) --bench $(BENCH) $(if $(BYTES),--bytes $(BYTES)) $(ARGS)

references: build ## generate the settings, command and metric references, man pages and config/sigyn.yaml
	@scripts/setup/python scripts/generate/references.py $(BINARIES)

man: references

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

package-test: package ## test the packages, their upgrade from 0.2.0, the Dockerfile and the tarball; needs root [RELEASED=directory]
	@$(TIMED) "packages in a fresh Debian" packaging/test .work/packages

dashboards:       ## generate dashboards/*.json
	@scripts/setup/python scripts/generate/dashboards.py

soak: build       ## overload a server with 256 MB of memory, and check its limits and data [MINUTES=30 SEED=1 STREAMS=300000]
	@$(TIMED) soak scripts/setup/python scripts/test/soak.py --binaries $(BINARIES) --minutes $(MINUTES) $(if $(SEED),--seed $(SEED)) \
	  $(if $(STREAMS),--streams $(STREAMS))

streams: build    ## test memory, open files and results with high cardinality [STREAMS=100000]
	@$(TIMED) streams scripts/setup/python scripts/test/streams.py --binaries $(BINARIES) $(if $(STREAMS),--streams $(STREAMS))

tenants: build    ## test the flush of many small tenants [TENANTS=10000]
	@$(TIMED) tenants scripts/setup/python scripts/test/tenants.py --binaries $(BINARIES) $(if $(TENANTS),--tenants $(TENANTS))

latency: build    ## measure the latency of light queries during heavy ones
	@$(TIMED) latency scripts/setup/python scripts/bench/latency.py --binaries $(BINARIES)

steady: build     ## measure push latency at 80 MB/s, with the corpus of make bench [BYTES=3G RUNS=3]
	@$(TIMED) steady scripts/setup/python scripts/bench/steady.py --binaries $(BINARIES) $(if $(BYTES),--bytes $(BYTES)) $(if $(RUNS),--runs $(RUNS))

clean:            ## remove build products and benchmark results; keeps ./data and .venv
	rm -rf .build .build-* .work
