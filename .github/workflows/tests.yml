# Runs CI on each push and pull request, all tests each night, and the soak tests each week and on request.
name: Tests

on:
  push:
  pull_request:
  schedule:
    - cron: '17 1 * * *'
    - cron: '17 7 * * 6'
  workflow_dispatch:

permissions:
  contents: read

# A push cancels the run of the previous push. The nightly and the weekly run do not cancel each other.
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.event.schedule || github.ref }}
  cancel-in-progress: true

jobs:
  tests:
    # Has Docker, Chromium, and sudo without a password.
    runs-on: ubuntu-24.04
    # The forge ends any job after 360 minutes.
    timeout-minutes: 355
    strategy:
      fail-fast: false
      matrix:
        # The soak tests take hours, so they run in shards.
        run: ${{ fromJSON((github.event.schedule == '17 7 * * 6' || github.event_name == 'workflow_dispatch') && '["1/4", "2/4", "3/4", "4/4"]' || github.event_name == 'schedule' && '["all"]' || '["ci"]') }}
    steps:
      - uses: actions/checkout@v6
        with:
          # Tests of upgrades deploy earlier commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          package-manager-cache: false
      # Installs actionlint, OpenTofu, an S3 server, and other releases of RabbitMQ and Node.js.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # Installs the release in .python-version.
      - uses: actions/setup-python@v6
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      # Builds the Docker provider and actionlint if they cannot be downloaded.
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          cache: false
      - uses: hashicorp/setup-terraform@v3
        with:
          terraform_version: '~1.11.0'
          # The wrapper adds to the output, which the tests read.
          terraform_wrapper: false
      - name: Install Maven
        env:
          RELEASE: 3.10.3
          SHA512: 7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
        run: |
          cd "$RUNNER_TEMP"
          curl --fail --silent --show-error --retry 3 --output maven.tar.gz \
            "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$RELEASE/apache-maven-$RELEASE-bin.tar.gz"
          echo "$SHA512  maven.tar.gz" | sha512sum --check
          tar -xzf maven.tar.gz
          echo "$PWD/apache-maven-$RELEASE/bin" >> "$GITHUB_PATH"
      - name: Install the clients that tests run
        run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends amqp-tools openssh-client
      - name: Check that root finds the programs
        run: sudo env "PATH=$PATH" which chromium docker go javac keytool micromamba mvn openssl perl script terraform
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

  # The other tests may run Debian's builds. This job verifies the digests, and runs what users pull.
  official-images:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          package-manager-cache: false
      - uses: hashicorp/setup-terraform@v3
        with:
          terraform_version: '~1.11.0'
          terraform_wrapper: false
      - run: npm ci && npm run build
      # The backups that it removes belong to root.
      - run: sudo env "PATH=$PATH" node dist/test/e2e/official-images/main.js
