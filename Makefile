# Targets for people and for continuous integration. `make test` is for every change, `make test-all` for releases.
.PHONY: test test-all build dist format docs install images up down compose-check clean

MVN := mvn -B -ntp

test: install            ## format, warnings, rules, unit tests, and the main paths with real servers
	$(MVN) -T2 $(if $(wildcard target/unchecked),clean) verify -DskipTests
	$(MVN) -T2 verify -DexcludedGroups=slow $(DRAW) $(BUILT)

test-all: test           ## then everything else: long rounds, benchmarks, every version, compose
	scripts/install-kubernetes.sh
	scripts/with-containers.sh $(MVN) -T2 verify -Dgroups='slow|random' -Dpicsou.rounds=5 -Dpicsou.histories=1000 $(DRAW) $(BUILT)
	scripts/with-containers.sh scripts/compose.sh check

# What the first line of `make test` has compiled and checked stays as it is.
BUILT := -Dmaven.compiler.useIncrementalCompilation=false -Dspotless.check.skip -Denforcer.skip -Dprotoc.skip

# Continuous integration draws the histories of its commit, so that a failure can be repeated.
DRAW := $(if $(CI),-Dpicsou.first=$(shell printf %d 0x$$(git rev-parse HEAD | cut -c1-7)))

build:                   ## jars and plugin archives, unpacked in build/plugins, without tests
	$(MVN) -DskipTests package
	scripts/unpack-plugins.sh

dist: build              ## build/dist: the picsou command for any machine with Java 17, the plugin archives, and their checksums
	scripts/dist.sh

format:                  ## rewrites the sources in the project's format
	$(MVN) -q spotless:apply

docs:                    ## rewrites docs/configuration.md from the connectors' definitions
	$(MVN) -q -pl integration-tests -am test -Dtest=ConfigurationDocTest \
	  -Dsurefire.failIfNoSpecifiedTests=false -Dpicsou.docs.write=true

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
