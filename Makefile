# Targets for people and for continuous integration. `make test` is for every change, `make test-all` for releases.
.PHONY: test test-all build dist format docs api install images up down compose-check clean

MVN := mvn -B -ntp

test: install            ## formatting, static checks, the public API, unit tests, and the main paths with real servers
	scripts/check-shell.sh
	$(MVN) -T2 $(if $(wildcard target/unchecked),clean) verify -DskipTests
	$(MVN) -T2 verify -DexcludedGroups=slow $(SEED) $(BUILT)

test-all: test           ## then everything else: long rounds, benchmarks, every version, containers
	scripts/install-kubernetes.sh
	scripts/with-containers.sh $(MVN) -T2 verify -Dgroups='slow|random' -Dpicsou.rounds=5 -Dpicsou.histories=1000 $(SEED) $(BUILT)
	scripts/with-containers.sh scripts/compose.sh check

# Later Maven runs reuse what the first run of `make test` has compiled and checked.
BUILT := -Dmaven.compiler.useIncrementalCompilation=false -Dspotless.check.skip -Denforcer.skip -Dprotoc.skip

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

docs:                    ## rewrites docs/configuration.md from the connectors' definitions
	$(MVN) -q -pl integration-tests -am test -Dtest=ConfigurationDocTest \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dpicsou.docs.write=true

api:                     ## adds new public types and members to integration-tests/public-api.txt
	$(MVN) -q -pl integration-tests -am test -Dtest=PublicApiTest \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dpicsou.api.write=true

install:                 ## what the tests need on a Debian machine; only what is missing
	scripts/install-tools.sh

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
