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
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      # run.sh installs the Deno version that the project requires with npm.
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: .ci/run
        env:
          COMPILER: current # see .ci/compile

  # This job has not run yet, so its failures do not fail the workflow. Remove
  # continue-on-error once it passes.
  macos:
    runs-on: macos-latest
    continue-on-error: true
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: ./run.sh --time-limit 4
      - run: ./run.sh test
