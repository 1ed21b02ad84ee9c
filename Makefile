# `make` alone lists the rules with `##`, under the headings with `##@`.

# Two builds (docs/decisions/0006-two-builds.md). BUILD=dev or BUILD=release on the command line selects the programs that a target uses.
#   dev      only the hot modules of Package.swift are optimized: the default of `run` and `test`
#   release  what ships: the default of most other targets
# The Swift test bundle is always part of the development build.
BUILD         =
# What `make build` builds instead of all programs: sigyn, logq, logship, or tests, which includes the development build's programs.
PRODUCT       =
# Colors are a compiler flag, so a change between a terminal and a pipe would rebuild everything.
COMMON_FLAGS  := -c release --no-color-diagnostics -Xswiftc -no-emit-module-separately-wmo
RELEASE_FLAGS := $(COMMON_FLAGS) -Xswiftc -cross-module-optimization
DEV_FLAGS     := $(COMMON_FLAGS) --scratch-path .build-dev -debug-info-format none \
                 $(addprefix -Xswiftc ,-Onone -enable-testing -cross-module-optimization -assert-config Release) \
                 $(addprefix -Xswiftc -Xfrontend -Xswiftc ,-disable-llvm-verify -sil-verify-none)
# Huge pages and a larger allocation cache save the compiler 5% of its time.
COMPILER_ENV  := env GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=4096:glibc.malloc.top_pad=67108864
DEV_BUILD     := $(COMPILER_ENV) SIGYN_BUILD=dev swift build $(DEV_FLAGS)
$(if $(filter-out dev release,$(BUILD)),$(error invalid BUILD "$(BUILD)": expected dev or release))

IS_DEV      = $(filter dev,$(BUILD))
BINARIES    = $(if $(IS_DEV),.build-dev/release,.build/release)
SWIFT_BUILD = $(if $(IS_DEV),$(DEV_BUILD),$(COMPILER_ENV) swift build $(RELEASE_FLAGS))
TIMED       := scripts/lib/timed
# The test suites. They read their variables from the environment, where make puts those of its command line.
RUN_SUITE   := scripts/test/suite
BENCH       = scripts/setup/python scripts/bench/run --binaries $(BINARIES)
MAKEFLAGS   += --no-print-directory
# Keeps the records of `logship once` out of the home directory.
export XDG_STATE_HOME := $(CURDIR)/.work/state
# Python packages are installed without bytecode, so each process would compile them again.
unexport PYTHONDONTWRITEBYTECODE

TARGET  ?= logql
SECONDS ?= 60
PREFIX  ?= /usr/local
TO      := $(DESTDIR)$(PREFIX)

.DEFAULT_GOAL := help
.PHONY: help run test build quick lint format check crash accidents drill weeks recordings conformance sanitize fuzz bench
.PHONY: install package package-test logship lambda references clean

help:
	@awk -F ':.*## ' '/^##@ / { print (seen++ ? "\n" : "") substr($$0, 5) } \
	  /^[a-z-]+:.* ## / { printf "  make %-13s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@printf '\nrun and test use the development build, most others the release build. BUILD=dev or BUILD=release overrides that.\n'
	@echo 'NO_BUILD=1 uses the programs as they are.'

##@ Start here

run: BUILD = dev
run:              ## start a server on 127.0.0.1:3100 with demo logs [DEMO=0: no demo logs; LISTEN=host:port; DATA_DIR=./data; NODES=3: a local cluster]
	@$(MAKE) build PRODUCT=sigyn BUILD=$(BUILD)
	@$(if $(IS_DEV),echo 'This is the development build; packages and benchmarks use `make build`.')
ifneq ($(filter-out 0 1,$(NODES)),)
	@scripts/lib/with-s3 --table scripts/setup/python scripts/demo/run_nodes.py --binaries $(BINARIES) --nodes $(NODES) --demo $(or $(DEMO),1) \
	  $(if $(LISTEN),--listen $(LISTEN))
else
	@BUILD=$(BUILD) DEMO=$(DEMO) LISTEN=$(LISTEN) DATA_DIR=$(DATA_DIR) scripts/demo/run $(BINARIES)
endif

test:             ## run the Swift tests, and test released stores, logship and the web UI
	@$(RUN_SUITE) test

build:            ## build sigyn, logq and logship for release, into .build/release [PRODUCT=sigyn|logq|logship|tests]
ifneq ($(filter-out 0,$(NO_BUILD)),)
	@true
else ifeq ($(PRODUCT),tests)
	@scripts/setup/system-packages build tests
	@$(TIMED) "build of the tests" $(DEV_BUILD) --build-tests
else ifneq ($(PRODUCT),)
	@scripts/setup/system-packages build
	@$(TIMED) "build of $(PRODUCT)" scripts/lib/build-progress $(BINARIES)/$(PRODUCT) $(SWIFT_BUILD) --product $(PRODUCT)
else
	@scripts/setup/system-packages build
	@$(TIMED) build $(SWIFT_BUILD) --target Programs
endif

quick: export SIGYN_TESTS = all
quick:            ## run matching tests in a debug build [ONLY=regex]
	$(if $(ONLY),,$(error make quick needs the name of a suite or test, as in ONLY=SeriesTests))
	@scripts/setup/system-packages build tests
	@$(TIMED) quick scripts/test/swift-test --filter '$(ONLY)'

lint:             ## run linters and type checkers, except on the files in scripts/lint/exempt.txt [FILES=]
	@$(TIMED) lint scripts/setup/python scripts/lint/lint.py $(FILES)
	@$(if $(FILES),,$(TIMED) "tests of the linters" scripts/setup/python -m pytest --no-skips -q scripts/lint)

format:           ## format at 100 columns; files from 0.5.0 keep their layout [FILES=]
	@scripts/setup/python scripts/lint/lint.py --format $(FILES)

##@ More tests (docs/design/testing.md)

check:            ## run another suite, or a folder of scripts/test; without SUITE, list them [SUITE=name ONLY=word]
	@$(RUN_SUITE) $(SUITE)

crash:            ## kill the server repeatedly, and check for lost or duplicated lines [ROUNDS=500 SEED=n STORE=s3]
	@$(RUN_SUITE) $@

accidents:        ## simulate operator mistakes and corruption, then test the runbook [ROUNDS=300 SEED=n CATALOG=sqlite|s3|dynamodb JOBS=n]
	@$(RUN_SUITE) $@

drill:            ## run a real shop through 13 incidents, with Sigyn as installed; 20 minutes [ONLY=word SHORT=1 SHAPE=ecs]
	@$(RUN_SUITE) $@

weeks:            ## play a healthy week and one with outages to the recommended rules; 8 minutes [SEEDS=1,2]
	@$(RUN_SUITE) $@

recordings:       ## replay recorded incidents of two real systems to the recommended rules, and score them [PART=open ONLY=word RULES=dir]
	@$(RUN_SUITE) $@

conformance:      ## compare with responses and rules recorded from Loki [CHECK= SET= PUSH=json|proto RESTART=1 PLAIN=1 RULES=only STORE=s3 JSON=out.json ARGS='--diff']
	@$(RUN_SUITE) $@

sanitize:         ## run library tests under AddressSanitizer and ThreadSanitizer [SANITIZER=address|thread ONLY=regex]
	@scripts/setup/system-packages build tests
	@for sanitizer in $(or $(SANITIZER),address thread); do $(TIMED) "$$sanitizer sanitizer" scripts/test/sanitize $$sanitizer '$(ONLY)' || exit; done

fuzz:             ## run libFuzzer on one target of Fuzz/Corpus [TARGET=logql SECONDS=60]
	@$(TIMED) fuzz scripts/test/fuzz $(TARGET) $(SECONDS)

# The dry run reports a mistake before the build.
bench: SUITE = standard
bench:            ## measure CPU, memory, disk and latency [SUITE=standard; scripts/bench/README.md lists the others]
	@$(BENCH) --dry-run $(SUITE) $(ARGS) >/dev/null
	@$(MAKE) build
	@$(TIMED) $(SUITE) $(BENCH) $(SUITE) $(ARGS)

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

package-test: package ## test the packages, their upgrade and the tarball on Debian 12 and 13; needs root [RELEASED=directory]
	@$(TIMED) "packages in a fresh Debian" packaging/test .work/packages $(BINARIES)

logship:          ## bundle the agent and its libraries in .work/logship, for machines without Swift
	@$(MAKE) build PRODUCT=logship
	@packaging/bundle $(BINARIES) .work/logship logship

lambda:           ## build the AWS Lambda package .work/logship-lambda.zip
	@$(MAKE) build PRODUCT=logship
	@packaging/lambda-zip $(BINARIES)/logship .work/logship-lambda.zip

##@ Maintenance

references: build ## generate the settings, command and metric references, man pages and config/sigyn.yaml
	@scripts/setup/python scripts/generate/references.py $(BINARIES)

clean:            ## remove build products and benchmark results; keeps ./data and .venv
	rm -rf .build .build-* .work
