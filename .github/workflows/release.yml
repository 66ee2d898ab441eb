# Builds the artifacts of a release, and attaches them to a tag's GitHub release. It uses no registry, so it needs no secrets.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

env:
  CARGO_INCREMENTAL: 0
  CARGO_TERM_COLOR: always
  # The version that ci.yml tests.
  RUST: "1.100.1"
  NETSPLIT_SITE_URL: ${{ vars.NETSPLIT_SITE_URL }}

defaults:
  run:
    shell: bash

jobs:
  version:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - name: Check that the tag names the version
        if: github.ref_type == 'tag'
        run: |
          expected="v$(sed -n 's/^version = "\(.*\)"$/\1/p' Cargo.toml)"
          if [ "$GITHUB_REF_NAME" != "$expected" ]; then
            echo "::error::expected the tag $expected, as in Cargo.toml, found $GITHUB_REF_NAME"
            exit 1
          fi

  native:
    needs: version
    strategy:
      fail-fast: false
      matrix:
        include:
          # The oldest Ubuntu image, because a binary needs at least the glibc that it was built with.
          - { os: ubuntu-24.04, target: x86_64-unknown-linux-gnu }
          - { os: ubuntu-24.04-arm, target: aarch64-unknown-linux-gnu }
          - { os: macos-15-intel, target: x86_64-apple-darwin }
          - { os: macos-latest, target: aarch64-apple-darwin }
          - { os: windows-latest, target: x86_64-pc-windows-msvc, suffix: .exe }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.12"
      - run: rustup toolchain install "$RUST" --profile minimal
      - run: rustup default "$RUST"
      - run: cargo build --profile dist --locked --package netsplit
      - name: Compare a run with its pinned digest
        run: |
          digest="$(sed -n 's/^start 1 //p' tests/suites/digests.txt)"
          # The lab fails its SLO, which is exit code 1.
          target/dist/netsplit run start > run.txt || [ $? = 1 ]
          grep "Digest ${digest:?}" run.txt
      # An archive keeps the executable permission, which artifacts lose.
      - run: tar -czf netsplit-${{ matrix.target }}.tar.gz LICENSE-* -C target/dist netsplit${{ matrix.suffix }}
      - uses: actions/upload-artifact@v7
        with:
          name: cli-${{ matrix.target }}
          path: netsplit-${{ matrix.target }}.tar.gz
          if-no-files-found: error
      - uses: PyO3/maturin-action@v1
        with:
          working-directory: bindings/python
          target: ${{ matrix.target }}
          rust-toolchain: ${{ env.RUST }}
          manylinux: "2_28"
          args: --profile dist --locked --out wheels
      - name: Install and import the wheel
        run: |
          python -m pip install bindings/python/wheels/*.whl
          python -I -c "import netsplit; netsplit.run('start')"
      - uses: actions/upload-artifact@v7
        with:
          name: wheel-${{ matrix.target }}
          path: bindings/python/wheels/*.whl
          if-no-files-found: error

  web:
    needs: version
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          # The build is named after the newest tag and commit.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: rustup toolchain install "$RUST" --profile minimal --target wasm32-unknown-unknown
      - run: rustup default "$RUST"
      - name: Build the site and test the npm package
        run: "cargo xtask test release --only npm:"
      - run: npm pack ./bindings/npm
      - uses: actions/upload-artifact@v7
        with:
          name: npm
          path: netsplit-*.tgz
          if-no-files-found: error
      - run: tar -czf netsplit-site.tar.gz -C dist .
      - uses: actions/upload-artifact@v7
        with:
          name: site
          path: netsplit-site.tar.gz
          if-no-files-found: error

  attach:
    needs: [native, web]
    # A platform that fails does not hold back the others. A rerun adds its file.
    if: ${{ !cancelled() && github.ref_type == 'tag' && needs.web.result == 'success' }}
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: "{site,npm,cli-*}"
          merge-multiple: true
          path: assets
      - name: Attach the site, the npm package and the CLI
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          if gh release view "$GITHUB_REF_NAME" > /dev/null; then
            gh release upload "$GITHUB_REF_NAME" assets/* --clobber
          else
            gh release create "$GITHUB_REF_NAME" assets/* --verify-tag --notes "See CHANGELOG.md."
          fi
