# Every target is a line or two; the work is in deploy/ and in the program.

.PHONY: help build demo demo-interchain demo-private check test test-full test-mutants test-upgrade test-systemd soak campaign bench bench-once model package format lint install clean

help: ## list the targets
	@sed -n 's/^\([a-z-]*\):.*## /\1\t/p' Makefile | expand -t 18

build: ## the stripped, fully static executable, at .build/novation
	@deploy/build.sh

demo: build ## four validators on this machine, one real session, end to end
	@deploy/dev/demo.sh

demo-interchain: build ## a spread moves between two networks, and a shard's forged checkpoint is reverted
	@deploy/dev/demo-interchain.py

demo-private: build ## a private book: 1,000 off-chain trades in one proof, an expiry, a refused batch and a closure
	@deploy/dev/demo-private.py

check: ## one area's quick tests in an incremental debug build: AREA=Market, optionally FILTER=REGEX
	@deploy/dev/check.sh "$$AREA" $${FILTER:+--filter "$$FILTER"}

test: ## the quick test suite; FILTER=REGEX runs the tests whose names match, FULL=1 is test-full
	@$(if $(FULL),deploy/dev/test-full.sh,deploy/dev/test.sh $${FILTER:+--filter "$$FILTER"})

test-full: ## every suite, with larger seed counts, and the mutants
	@deploy/dev/test-full.sh

test-mutants: ## check that the tests catch every bug that is compiled in on purpose
	@deploy/dev/mutants.sh

test-upgrade: ## upgrade a network of the last release to this checkout, under load
	@deploy/dev/test-upgrade.sh $(ARGS)

test-systemd: package ## the package in a real systemd in containers: the runbooks, kill, hang, upgrade, restore, every service, four hosts (root)
	@Tests/EndToEnd/System/test-systemd.sh
	@Tests/EndToEnd/System/test-services.sh
	@Tests/EndToEnd/System/test-hosts.sh

soak: ## 30 minutes of validators under load, then 30 of all services, each with a fault every minute
	@deploy/dev/soak.sh
	@deploy/dev/soak.sh services

campaign: ## long hunts: simulated networks, disk images of crashes, fuzzing (see deploy/dev/campaign.sh)
	@deploy/dev/campaign.sh

bench: ## compare speed with the releases and etcd; ARGS=--help lists options
	@deploy/dev/bench/compare.py $(ARGS)

bench-once: build ## one run of `novation bench` on four validators, with ARGS
	@deploy/dev/bench.sh $(ARGS)

model: ## train the tuning model again and embed it; needed only when its features or profiles change
	@deploy/dev/model.sh

package: build ## a Debian package, at .build/novation_VERSION_ARCHITECTURE.deb
	@deploy/package.sh

format: ## rewrite the sources in the project's format
	@deploy/dev/lint.sh --fix

lint: ## refuse what the format, the linters or the shell checker object to
	@deploy/dev/lint.sh

install: build ## executable, units, user and configuration into this system (root)
	@deploy/install.sh

clean: ## forget what was built here, not the fetched packages
	@rm -rf .build/novation .build/*/release .build/*/debug .build/release .build/debug
