# Runs .ci/run, which has all checks and tests.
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
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # The script installs Debian packages as root; on the runner's Ubuntu, `chromium` is a snap.
    container:
      image: node:20-bookworm
      # The tests kill process trees, whose orphans need an init, and mount a small tmpfs to fill it.
      options: --init --cap-add SYS_ADMIN --security-opt apparmor=unconfined
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Cache the npm packages and Hadoop's jars
        uses: actions/cache@v4
        with:
          path: |
            ~/.npm
            ~/.cache/lisping/hadoop-*
          key: downloads-${{ hashFiles('package-lock.json', 'packages/test-support/hadoop/pom.xml') }}
      - run: .ci/run
