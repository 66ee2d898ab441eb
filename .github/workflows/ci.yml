name: ci

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

permissions:
  contents: read

env:
  CARGO_INCREMENTAL: 0
  CARGO_TERM_COLOR: always
  # Clippy denies warnings, and a new release has new lints. Raise this in a commit that fixes them, also in deploy.yml and release.yml.
  RUST: "1.100.1"
  NETSPLIT_SITE_URL: ${{ vars.NETSPLIT_SITE_URL }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 360 || 90 }}
    steps:
      - uses: actions/checkout@v7
        with:
          # The build is named after the newest tag and commit.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: rustup toolchain install "$RUST" --profile minimal --component clippy,rustfmt --target wasm32-unknown-unknown
      - run: rustup default "$RUST"
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cache/netsplit
            ~/.cargo/registry
            ~/.cargo/git
            target
          key: ${{ runner.os }}-${{ env.RUST }}-${{ hashFiles('Cargo.lock', 'xtask/src/setup/*.rs') }}
          restore-keys: ${{ runner.os }}-${{ env.RUST }}-
      # `--full` installs mdBook and Hugo from conda-forge.
      - if: github.event_name == 'schedule'
        uses: mamba-org/setup-micromamba@v3
      - run: ${{ github.event_name == 'schedule' && 'cargo xtask test --full' || 'bash .ci/run' }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: pictures-of-failures
          path: tests/e2e/results
          if-no-files-found: ignore

  # Each of these stages compiles the core again. The nightly run includes them.
  stage:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        stage: [growth, wasm, release]
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: rustup toolchain install "$RUST" --profile minimal --target wasm32-unknown-unknown
      - run: rustup default "$RUST"
      - run: cargo xtask test ${{ matrix.stage }}
      # The deployed site is the release build that this job has tested.
      - if: matrix.stage == 'release' && github.ref == 'refs/heads/main'
        uses: actions/upload-pages-artifact@v5
        with:
          path: dist

  # A new advisory does not block deployment.
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install "$RUST" --profile minimal
      - run: rustup default "$RUST"
      - run: cargo xtask audit

  # These jobs follow the newest stable Rust, and do not block deployment.
  platform:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: rustup toolchain install stable --profile minimal --target wasm32-unknown-unknown
      - run: rustup default stable
      - run: cargo test
      - run: cargo xtask test journeys

  publish:
    if: github.ref == 'refs/heads/main'
    needs: [check, stage]
    runs-on: ubuntu-24.04
    concurrency: pages
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
