# Everything below makes the clone ready first, which takes a moment once it is.

PYTHON ?= python3
DEMO_ARGS ?=
TEST_ARGS ?=
SIM_ARGS ?=
BENCH_ARGS ?=
MUTANT_ARGS ?=
FUZZ_ARGS ?=
RELEASE_ARGS ?=
BIN := .venv/bin
SOLVERS := build/bench/solvers
OPERATORS := build/mutants/operators
FLEET := build/bench/fleet
GAZEBO := gz-sim8 gz-sim8-python gz-math7-python python=3.11
BENCHMARKS := api breadth campaign consensus allocation awards recovery inference learning simulation operators rollout trust talk scale sites startup traffic planner hand_over vda5050 shift radio jobs totes rounds interruptions loads dispatch month people sight python_calls

# A Python that somebody asked for is used as it is; else a better one may be picked (tools/bootstrap).
THIS_PYTHON := $(if $(filter command environment,$(firstword $(origin PYTHON))),--this-python)

# Variables of another ROS 2 or another environment would lead these programs astray.
unexport AMENT_PREFIX_PATH CMAKE_PREFIX_PATH COLCON_PREFIX_PATH LD_LIBRARY_PATH
unexport PYTHONHOME PYTHONPATH RMW_IMPLEMENTATION _ROS_WHEELS_BOOTSTRAP_COMPLETE

.DEFAULT_GOAL := help
.PHONY: help setup ready demo sim gazebo harmonic test test-slow durations soak release-check scenarios coverage coverage-floors mutants mutants-drawn fuzz lint fmt type bench docs lock clean distclean

help: ## List what can be made
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-15s %s\n", $$1, $$2 }' Makefile

setup: ready ## Make .venv with everything in it
	@echo 'Ready. `source .venv/bin/activate` opens the environment; `make demo` shows a team at work.'

ready:
	@command -v $(PYTHON) >/dev/null || \
		{ echo '$(PYTHON) is not on the PATH: install Python 3.14, or name one: make setup PYTHON=...' >&2; exit 1; }
	@$(PYTHON) -I -B tools/bootstrap $(THIS_PYTHON) || { status=$$?; \
		$(PYTHON) -c 'import sys; sys.exit(sys.version_info < (3, 6))' || \
			echo '$(PYTHON) is far too old: install Python 3.14, or name one: make setup PYTHON=...' >&2; \
		exit $$status; }

demo: ready ## Four simulated humanoids share out work and survive losing one (DEMO_ARGS)
	@$(BIN)/muster demo $(DEMO_ARGS)

sim: ready ## A simulated team that waits for work, until Ctrl-C (SIM_ARGS)
	@$(BIN)/muster up $(SIM_ARGS)

gazebo: ready harmonic ## Install Gazebo Harmonic from conda-forge, and run the demo in it (DEMO_ARGS)
	@$(BIN)/muster demo --simulator gazebo $(DEMO_ARGS)

harmonic: ## Only install Gazebo Harmonic, in build/gazebo or GAZEBO_HOME
	@home="$${GAZEBO_HOME:-$$PWD/build/gazebo}"; \
	"$$home/bin/python3" -I -c 'import gz.math7, gz.sim8' 2>/dev/null && exit; \
	command -v micromamba >/dev/null || { echo 'micromamba is not on the PATH: see docs/reference/simulators.md#gazebo' >&2; exit 1; }; \
	echo "Installing Gazebo Harmonic in $$home: 900 MB to download, 3 GB on disk."; \
	if test -d "$$home/conda-meta"; then how=install; else how=create; fi; \
	micromamba $$how -y -q -p "$$home" --override-channels -c conda-forge $(GAZEBO)

test: ready ## The quick tests: logic and one real team (TEST_ARGS)
	@tools/run_tests quick $(TEST_ARGS)

test-slow: ready ## The slow tests: simulations, physics, ROS, the browser, whole teams (TEST_ARGS)
	@tools/run_tests slow $(TEST_ARGS)

durations: ready ## Measure the tests of all turns, for tests/durations.tsv (TEST_ARGS)
	@tools/run_tests all --record-durations $(TEST_ARGS)

soak: ready ## What CI has no time for: all seeds, benchmarks, Jazzy, Gazebo, all scenarios, mutants (TEST_ARGS)
	@$(MAKE) --no-print-directory harmonic || \
		echo 'The tests in Gazebo will be skipped: micromamba could not install it.' >&2
	@failed=; tools/run_tests soak $(TEST_ARGS) || failed=' tests'; \
	for target in $(if $(TEST_ARGS),,scenarios mutants); do \
		$(MAKE) --no-print-directory $$target || failed="$$failed $$target"; \
	done; test -z "$$failed" || { echo "Failed:$$failed" >&2; exit 1; }

release-check: ready ## Every check of a release, on one commit; goes on where it stopped (RELEASE_ARGS)
	@tools/fetch_test_tools
	@$(BIN)/python tools/release_check.py $(RELEASE_ARGS)

scenarios: ready ## Play and judge every scenario in PyBullet, one after the other (DEMO_ARGS)
	@tools/fetch_test_tools --broker || true
	@PATH="$$PATH:$$PWD/build/test-tools/bin"; failed=; for file in config/scenarios/*.yaml; do \
		$(BIN)/muster demo $$file --no-view $(DEMO_ARGS) || failed="$$failed $$file"; \
	done; test -z "$$failed" || { echo "Failed:$$failed" >&2; exit 1; }

coverage: ready ## Lines and branches of the safety code that its own tests do not reach (TEST_ARGS)
	@$(BIN)/python -W 'ignore:Unable to activate pytest branch coverage' -m slipcover \
		-m pytest -W 'ignore:Module already imported:pytest.PytestAssertRewriteWarning' -m 'not slow and not soak' \
		$(patsubst %,tests/core/%,ledger membership raft trust floor progress vehicles test_queues.py) \
		tests/execution tests/runtime/backup $(TEST_ARGS)

coverage-floors: ready ## Judge the coverage that `make test` and `make test-slow` have measured
	@$(BIN)/python tools/coverage_floors.py build/coverage/quick.json build/coverage/lengthy.json

mutants: ready ## Plant known bugs in the safety code; the tests of every commit must notice each (MUTANT_ARGS)
	@cd tools && ../$(BIN)/python -m mutants $(MUTANT_ARGS)

mutants-drawn: ready ## The share of 100 random mutants that the quick tests catch (MUTANT_ARGS)
	@$(BIN)/python -m pip install --quiet --disable-pip-version-check --require-hashes --no-deps \
		--upgrade --target $(OPERATORS) -r requirements/mutants.txt
	@PYTHONPATH="$$PWD/tools:$$PWD/$(OPERATORS)" $(BIN)/python -m mutants.drawn $(MUTANT_ARGS)

fuzz: ready ## Search for input that readers of messages and files do not withstand (FUZZ_ARGS)
	@$(BIN)/python -m pip install --quiet --disable-pip-version-check --require-hashes --no-deps \
		-r requirements/fuzz.txt
	@cd tools && ../$(BIN)/python -m fuzz $(FUZZ_ARGS)

lint: ready ## Style, formatting, import rules and types
	$(BIN)/ruff check .
	$(BIN)/ruff format --check .
	$(BIN)/lint-imports
	@$(MAKE) --no-print-directory type

fmt: ready ## Format the code, and mend what ruff can mend
	$(BIN)/ruff check --fix .
	$(BIN)/ruff format .

type: ready ## Types
	$(BIN)/mypy
	MYPYPATH=tools $(BIN)/mypy --strict -p bootstrap -p mutants -m release_check

bench: ready ## Each benchmark, with a table at its end (BENCH_ARGS)
	@$(BIN)/python -m pip install --quiet --disable-pip-version-check --require-hashes --no-deps \
		-r requirements/bench.txt || \
		echo 'What needs PySyncObj or pyrvo will not be measured: they could not be installed.' >&2
	@{ test -x $(SOLVERS)/bin/python || $(BIN)/python -m venv $(SOLVERS); } && \
		$(SOLVERS)/bin/python -m pip install --quiet --disable-pip-version-check --require-hashes --no-deps \
		-r requirements/solvers.txt || \
		echo 'What is compared with PyVRP and OR-Tools will not be measured: they could not be installed.' >&2
	@{ test -x $(FLEET)/bin/python || $(BIN)/python -m venv $(FLEET); } && \
		$(FLEET)/bin/python -m pip install --quiet --disable-pip-version-check --require-hashes --no-deps \
		-r requirements/fleet.txt || \
		echo 'What is compared with pybullet-fleet will not be measured: it could not be installed.' >&2
	@failed=; for program in $(BENCHMARKS); do \
		echo "bench/$$program.py"; $(BIN)/python bench/$$program.py $(BENCH_ARGS) || failed="$$failed $$program"; \
	done; test -z "$$failed" || { echo "Failed:$$failed" >&2; exit 1; }

docs: ready ## The documentation, in build/docs
	@NO_MKDOCS_2_WARNING=1 $(BIN)/mkdocs build --strict --site-dir build/docs

lock: ready ## Bring the locked packages up to date
	cd requirements && export UV_PYTHON_DOWNLOADS=never UV_CUSTOM_COMPILE_COMMAND='make lock' && \
		../$(BIN)/uv pip compile --quiet --upgrade --universal --generate-hashes --no-emit-index-url \
			--python-version 3.10 ros.in run.in sim.in dask.in vda5050.in opcua.in gr00t.in sdf.in dev.in -o lock.txt && \
		../$(BIN)/uv pip compile --quiet --upgrade --resolution lowest-direct --generate-hashes --no-emit-index-url \
			--python-version 3.10 --python-platform x86_64-manylinux_2_28 jazzy.in run.in -o jazzy.txt && \
		../$(BIN)/uv pip compile --quiet --upgrade --universal --generate-hashes --no-emit-index-url \
			--no-deps --python-version 3.10 robots.in -o robots.txt && \
		../$(BIN)/uv pip compile --quiet --upgrade --universal --generate-hashes --no-emit-index-url \
			--python-version 3.10 --excludes bench-excludes.in bench.in -o bench.txt && \
		../$(BIN)/uv pip compile --quiet --upgrade --universal --generate-hashes --no-emit-index-url \
			--python-version 3.10 solvers.in -o solvers.txt && \
		../$(BIN)/uv pip compile --quiet --upgrade --universal --generate-hashes --no-emit-index-url \
			--python-version 3.10 fleet.in -o fleet.txt && \
		../$(BIN)/uv pip compile --quiet --upgrade --universal --generate-hashes --no-emit-index-url \
			--python-version 3.10 fuzz.in -o fuzz.txt && \
		../$(BIN)/uv pip compile --quiet --upgrade --universal --generate-hashes --no-emit-index-url \
			--no-deps --python-version 3.10 mutants.in -o mutants.txt

clean: ## Remove what was built, but not .venv
	rm -rf build ros2_ws/build ros2_ws/install ros2_ws/log
	rm -rf .hypothesis .import_linter_cache .mypy_cache .pytest_cache .ruff_cache
	find src sim tests bench tools launch -name __pycache__ -type d -prune -exec rm -rf {} +

distclean: clean ## Remove .venv too
	rm -rf .venv src/*.egg-info sim/*.egg-info
