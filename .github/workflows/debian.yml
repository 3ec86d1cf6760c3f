# Runs a stage of .ci/run that needs Hadoop, Chromium or S3. Other workflows call this one.
name: Stage on Debian

on:
  workflow_call:
    inputs:
      stage:
        description: The arguments of .ci/run
        type: string
        required: true
      minutes:
        description: The time limit
        type: number
        required: true

permissions:
  contents: read

jobs:
  debian:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.minutes }}
    # The script installs Debian packages as root; on the runner's Ubuntu, `chromium` is a snap.
    container:
      image: node:26-bookworm
      # The tests kill process trees, whose orphans need an init, and mount a small tmpfs to fill it.
      # The soak on three Hadoop workers creates network namespaces.
      options: --init --cap-add SYS_ADMIN --cap-add NET_ADMIN --security-opt apparmor=unconfined
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Cache the npm packages and Hadoop's jars
        uses: actions/cache@v4
        with:
          path: |
            ~/.npm
            ~/.cache/lisping/hadoop-*
          key: downloads-${{ hashFiles('package-lock.json', 'test/support/hadoop/pom.xml') }}
      - name: Install micromamba, with which .ci/run installs the S3 server
        uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Fail rather than skip the tests on S3
        run: micromamba --version
      - run: .ci/run ${{ inputs.stage }}
