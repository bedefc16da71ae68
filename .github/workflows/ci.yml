# Runs each check of .ci/run as a job. They come from scripts/checks/table.mjs: see docs/testing.md.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - id: list
        shell: bash
        run: echo "steps=$(.ci/run --checks | jq --raw-input . | jq --slurp --compact-output .)" >>"$GITHUB_OUTPUT"

  check:
    name: ${{ matrix.step }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # The steps install packages of Debian 12, and make namespaces and mounts.
    container:
      image: node:26-bookworm
      options: --privileged --init
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.list.outputs.steps) }}
    steps:
      # Upgrades are tested against releases from the history.
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run packages "$STEP"
        env:
          STEP: ${{ matrix.step }}
