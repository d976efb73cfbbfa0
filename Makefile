# Targets for people and for continuous integration. `make test` is for every change, `make test-all` for releases.
.NOTPARALLEL:
.PHONY: test test-all check build dist format docs api install install-all images up down compose-check clean

MVN := mvn -B -ntp

test: check              ## the checks, unit tests, and the main paths with real servers; needs no root
	scripts/main-tests.sh $(MVN) -T2 verify $(SEED) $(BUILT)

# The random tests run only once, because the longer run includes the seeds of the short one.
test-all: install-all check  ## also long rounds, benchmarks, every version, containers; needs root
	$(MVN) -T2 verify -DexcludedGroups='slow|random' $(BUILT)
	scripts/with-containers.sh $(MVN) -T2 verify -Dgroups='slow|random' -Dpicsou.rounds=5 -Dpicsou.histories=1000 $(SEED) $(BUILT)
	scripts/with-containers.sh scripts/compose.sh check

check: install           ## formatting, static checks and ShellCheck, without tests
	scripts/check-shell.sh
	$(MVN) -T2 $(if $(wildcard target/unchecked),clean) verify -DskipTests

# Later Maven runs reuse what `make check` has compiled, checked and packed.
BUILT := -Dmaven.compiler.useIncrementalCompilation=false -Dspotless.check.skip -Denforcer.skip -Dprotoc.skip \
  -Dassembly.skipAssembly -Dcyclonedx.skip -Dmdep.analyze.skip

# Continuous integration derives the seeds of random tests from the commit, so that a failure can be reproduced.
SEED := $(if $(CI),-Dpicsou.first=$(shell printf %d 0x$$(git rev-parse HEAD | cut -c1-7)))

build:                   ## jars and plugin archives, unpacked in build/plugins, without tests
	$(MVN) -DskipTests package
	scripts/unpack-plugins.sh

# It starts from scratch, so that no file of an earlier build gets into the release. The marker makes `make test` run the checks later.
dist:                    ## build/dist: the picsou command for any machine with Java 17, the plugin archives, picsou-testcontainers, SBOMs and checksums
	$(MVN) -T2 -Dunchecked -Psbom -DskipTests clean package; status=$$?; mkdir -p target; touch target/unchecked; exit $$status
	scripts/unpack-plugins.sh
	scripts/dist.sh

format:                  ## rewrites the sources in the project's format
	$(MVN) -q spotless:apply

docs:                    ## rewrites docs/configuration.md and docs/commands.md from the code
	$(MVN) -q -pl integration-tests -am test -Dtest=ConfigurationDocTest,CommandsDocTest \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dpicsou.docs.write=true

api:                     ## adds new public types and members to integration-tests/public-api.txt
	$(MVN) -q -pl integration-tests -am test -Dtest=PublicApiTest \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dpicsou.api.write=true

install:                 ## etcd and ShellCheck in the user's cache, unless they are on PATH
	scripts/install-tools.sh

install-all:             ## also what test-all needs; installs missing Debian packages as root
	scripts/install-tools.sh --all

images: dist             ## picsou:VERSION with the command, and picsou-connect:VERSION with Kafka Connect and the plugins
	scripts/release-images.sh

up: build                ## two etcd clusters, Kafka, two Connect workers, connectors registered
	scripts/with-containers.sh scripts/compose.sh up

down:                    ## stops them and removes their data
	scripts/with-containers.sh scripts/compose.sh down

compose-check: build     ## up, an entry from A to B, down
	scripts/with-containers.sh scripts/compose.sh check

clean:
	$(MVN) -q clean
