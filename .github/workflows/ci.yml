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
  NETSPLIT_SITE_URL: ${{ vars.NETSPLIT_SITE_URL }}

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ github.event_name == 'schedule' && 360 || 90 }}
    steps:
      - uses: actions/checkout@v4
        with:
          # The build is named after the newest tag and commit.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - run: rustup toolchain install stable --profile minimal --component clippy,rustfmt --target wasm32-unknown-unknown
      - run: rustup default stable
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/netsplit
            ~/.cargo/registry
            ~/.cargo/git
            target
          key: ${{ runner.os }}-${{ hashFiles('Cargo.lock', 'xtask/src/setup/*.rs') }}
          restore-keys: ${{ runner.os }}-
      - run: cargo xtask lint
      - run: cargo xtask test ${{ github.event_name == 'schedule' && '--full' || '' }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: pictures-of-failures
          path: tests/e2e/results
          if-no-files-found: ignore
      # The end-to-end tests leave the site that they have tested.
      - if: github.ref == 'refs/heads/main'
        uses: actions/upload-pages-artifact@v3
        with:
          path: dist

  # Each of these parts compiles the core again. The nightly run includes them.
  part:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        part: [growth, wasm]
    steps:
      - uses: actions/checkout@v4
      - run: rustup toolchain install stable --profile minimal --target wasm32-unknown-unknown
      - run: rustup default stable
      - run: cargo xtask test ${{ matrix.part }}

  publish:
    if: github.ref == 'refs/heads/main'
    needs: [check, part]
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v4
