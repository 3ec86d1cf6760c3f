# Runs what is too slow for every commit, and looks for known vulnerabilities in what users install.
name: Weekly

on:
  schedule:
    - cron: '17 2 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  tiers:
    strategy:
      fail-fast: false
      matrix:
        tier: [long, hadoop, full]
    uses: ./.github/workflows/debian.yml
    with:
      stage: ${{ matrix.tier }}
      minutes: 120

  soak:
    strategy:
      fail-fast: false
      matrix:
        # The suites of tools/scripts/programs.mjs.
        suite: [swarm, exhaustive, hadoop, yarn, clusters]
    uses: ./.github/workflows/debian.yml
    with:
      stage: soak ${{ matrix.suite }}
      minutes: 300

  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm audit --omit=dev
