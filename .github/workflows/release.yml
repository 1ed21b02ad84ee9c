# Builds the tarball, the Debian packages and the image for amd64 and arm64, each on a runner of that architecture.
# A tag vVERSION attaches them to a draft release; a manual run on a branch keeps them as artifacts.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    # In a container the default is sh.
    shell: bash

jobs:
  packages:
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    # As in the Dockerfile. The bundle's glibc requirement can be lowered only on Debian 12.
    container: swift:6.3.1-bookworm
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Prepare the container
        run: |
          apt-get update
          apt-get install -y --no-install-recommends make
          # The checkout belongs to the runner's user.
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - name: Check that the tag names the version in the sources
        if: github.ref_type == 'tag'
        run: test "v$(packaging/version)" = "$GITHUB_REF_NAME"
      - name: Build
        run: |
          packaging/pin-dependencies
          make package
      - name: Run the programs of the tarball
        run: |
          tar -xzf .work/packages/sigyn-*.tar.gz -C /tmp
          cd /tmp/sigyn-*-linux-*
          for program in sigyn logq logship; do "./$program" --version; done
      - uses: actions/upload-artifact@v7
        with:
          name: packages-${{ matrix.arch }}
          path: .work/packages/*
          # The name .work counts as hidden.
          include-hidden-files: true
          if-no-files-found: error

  image:
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Build, run and save the image
        env:
          ARCH: ${{ matrix.arch }}
        run: |
          # An image tag cannot contain a tilde.
          version=$(packaging/version | tr '~' -)
          docker build --tag "sigyn:$version" --build-arg "SIGYN_COMMIT=${GITHUB_SHA:0:7}" .
          docker run --rm "sigyn:$version" sigyn --version
          docker save "sigyn:$version" | gzip >"sigyn-$version-image-$ARCH.tar.gz"
      - uses: actions/upload-artifact@v7
        with:
          name: image-${{ matrix.arch }}
          path: sigyn-*-image-*.tar.gz
          if-no-files-found: error

  draft:
    if: github.ref_type == 'tag'
    needs: [packages, image]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - name: Create a draft release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum -- *.deb *.tar.gz >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Sigyn $GITHUB_REF_NAME" --notes "See CHANGELOG.md." \
            ./*.deb ./*.tar.gz SHA256SUMS
