# Runs CI on each push and pull request, all tests each night, and the soak tests on request.
name: Tests

on:
  push:
  pull_request:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

# A push ends the run of the push before it, but not that of the night.
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  tests:
    # Has Docker, and sudo without a password.
    runs-on: ubuntu-24.04
    # The forge ends any job after 360 minutes.
    timeout-minutes: 355
    strategy:
      fail-fast: false
      matrix:
        # The soak tests take longer than one job may.
        run: ${{ fromJSON(github.event_name == 'schedule' && '["all"]' || github.event_name == 'workflow_dispatch' && '["1/4", "2/4", "3/4", "4/4"]' || '["ci"]') }}
    steps:
      - uses: actions/checkout@v6
        with:
          # Tests of upgrades deploy earlier commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 20
          package-manager-cache: false
      # Builds actionlint.
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: hashicorp/setup-terraform@v3
        with:
          terraform_version: '~1.11.0'
          # The wrapper adds to the output, which the tests read.
          terraform_wrapper: false
      - name: Let root read the checkout
        run: sudo git config --system --add safe.directory "$GITHUB_WORKSPACE"

      # Root installs what is missing. sudo would drop the PATH with the programs above.
      - name: CI
        if: matrix.run == 'ci'
        timeout-minutes: 40
        run: sudo env "PATH=$PATH" CI=true .ci/run
      - name: All tests
        if: matrix.run == 'all'
        timeout-minutes: 240
        run: sudo env "PATH=$PATH" CI=true npm test -- --all
      - name: Soak tests
        if: matrix.run != 'ci' && matrix.run != 'all'
        timeout-minutes: 345
        run: sudo env "PATH=$PATH" CI=true npm run soak -- --shard ${{ matrix.run }}
