# Every target is a line or two; the work is in deploy/ and in the program.

.PHONY: help build executable lab demo demo-interchain demo-private demo-vault check test test-checked test-release test-full test-mutants test-upgrade test-systemd soak campaign search-profit search-margin bench bench-page bench-once package dist docs contract format lint install clean

selected = $${FILTER:+--filter "$$FILTER"}

##@ Getting started

help: ## list the targets
	@sed -n -e 's/^##@ \(.*\)/\n\1/p' -e 's/^\([a-z-]*\):.*## /  \1\t/p' Makefile | expand -t 20 | tail -n +2

demo: executable ## four validators on this machine, one real session, end to end
	@deploy/dev/demo.sh

demo-interchain: ## a spread moves between two networks, and a shard's forged checkpoint is reverted
	@deploy/build.sh any --lab
	@deploy/dev/demo-interchain.py

demo-private: ## a private book: 1,000 off-chain trades in one proof, an expiry, a refused batch and a closure
	@deploy/build.sh any --lab
	@deploy/dev/demo-private.py

demo-vault: executable ## USDC goes from a wallet through the vault and a trade to another wallet, on a local Ethereum
	@deploy/dev/vault-tools.sh
	@.build/vault-python/bin/python deploy/dev/demo-vault.py

##@ A working day (docs/contributing.md); FILTER=REGEX selects tests by name, in every tier

check: ## one area's quick tests in an incremental debug build: AREA=Market
	@deploy/dev/test.sh area "$$AREA" $(selected)

format: ## rewrite the sources in the project's format
	@deploy/dev/lint.sh --fix

lint: ## refuse what the format, the linters or the shell checker object to
	@deploy/dev/lint.sh

test: ## the quick tier: every area and system, on the quick build; CHECKED=1 adds the checked tier, as in CI
	@deploy/dev/test.sh $(if $(FULL),full,$(if $(CHECKED),both,quick)) $(selected)

##@ Slower tests

test-checked: ## the checked tier: simulations, model checks, long unit tests and mutants, on optimised cores
	@deploy/dev/test.sh checked $(selected)

test-release: ## the release tier: all end-to-end tests and the package tests, on the optimised executable
	@deploy/dev/test.sh release $(selected)

test-full: ## all three tiers on optimised code, with larger seed counts and the longest scenarios
	@deploy/dev/test.sh full $(selected)

test-mutants: ## only the mutants: the tests must catch every bug that is compiled in on purpose
	@deploy/dev/test.sh checked --filter '^MutantTests\.'

test-upgrade: ## upgrade a network of each supported release to this checkout, under load
	@deploy/dev/test-upgrade.sh $(ARGS)

test-systemd: dist lab ## the package, the tarball and the Ansible role on a real systemd in containers: runbooks, faults and upgrades (root)
	@Tests/EndToEnd/System/test-systemd.sh
	@Tests/EndToEnd/System/test-units.sh
	@Tests/EndToEnd/System/test-services.sh
	@Tests/EndToEnd/System/test-hosts.sh
	@Tests/EndToEnd/System/test-turnover.sh
	@Tests/EndToEnd/System/test-tarball.sh
	@Tests/EndToEnd/System/test-ansible.sh
	@Tests/EndToEnd/System/test-lost-disk.sh
	@Tests/EndToEnd/System/test-vault.sh

##@ Long searches and benchmarks

soak: ## three hours under load: faults of validators and of all services, then replacements and new group keys
	@deploy/dev/soak.sh
	@deploy/dev/soak.sh services
	@deploy/dev/soak.sh replacements
	@deploy/dev/soak.sh successions

campaign: lab ## long hunts: simulated networks, disk images of crashes, fuzzing (see deploy/dev/campaign.sh)
	@deploy/dev/campaign.sh

search-profit: ## let a coalition of keys look for profit at others' expense; ARGS=--help lists options
	@deploy/dev/compile.sh checked --product FindProfit
	@.build/builds/checked/release/FindProfit $(ARGS)

search-margin: ## solve for the portfolio that loses most for its margin; ARGS=--help lists options
	@deploy/dev/compile.sh checked --product MarginProbe
	@PATH="$$PWD/.build/python/bin:$$PATH" deploy/dev/margin/search_margin.py $(ARGS)

bench: ## compare speed with the releases and etcd; ARGS=--help lists options
	@deploy/dev/bench/compare.py $(ARGS)

bench-page: ## measure every figure of docs/benchmarks.md, and write its tables
	@deploy/dev/bench/compare.py --page $(ARGS)

bench-once: build ## one run of `novation bench` on four validators, with ARGS
	@deploy/dev/bench.sh $(ARGS)

##@ Building and installing

build: ## the optimised, fully static executable, at .build/novation
	@deploy/build.sh

executable: ## .build/bin/novation: the optimised executable if it is up to date, or else a quick build
	@deploy/build.sh any

lab: ## the optimised laboratory, at .build/novation-lab: simulations, attacks and special benchmarks
	@deploy/build.sh release --lab

package: build ## a Debian package, at .build/novation_VERSION_ARCHITECTURE.deb
	@deploy/package.sh

dist: build ## a release's files in .build/dist: the Debian package, a tarball for other hosts, the Python wheel and SHA256SUMS
	@deploy/dist.sh

install: ## executable, units, user and configuration into this system (root)
	@deploy/build.sh install
	@deploy/install.sh

docs: ## write the reference tables of docs/spec, the API's schemas and the Python models from the sources
	@deploy/dev/reference.py
	@deploy/dev/answers/generate.py

contract: ## compile the vault's contract into the Python package
	@deploy/dev/vault-tools.sh
	@.build/vault-python/bin/python deploy/dev/contract.py

clean: ## forget what was built here, not the fetched packages
	@rm -rf .build/novation .build/novation-lab .build/quick .build/bin .build/builds/*/*/release .build/builds/*/*/debug
	@rm -rf .build/*/release .build/*/debug .build/release .build/debug
