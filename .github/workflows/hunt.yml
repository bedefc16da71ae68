# Each night: the README's tests, and then a hunt with new seeds. See docs/testing.md.
name: Hunt

on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  hunt:
    name: Tests and a hunt
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: npm test
      - run: npm run hunt -- --minutes 45

  releases:
    name: Generated programs on the last release
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The drill installs packages of Debian 12.
    container:
      image: node:26-bookworm
      options: --init
    steps:
      # The release is built from the history.
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm run drill -- releases --minutes 45
