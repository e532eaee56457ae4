# Builds the archives, the image and the packages of a tag. It publishes nothing, and keeps them as artifacts of the run.
name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  build:
    strategy:
      matrix:
        include:
          - { runner: ubuntu-24.04, architecture: amd64 }
          - { runner: ubuntu-24.04-arm, architecture: arm64 }
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with: { node-version: 24 }
      - name: Check that the tag names the version
        run: test "$GITHUB_REF_NAME" = "v$(node --print "require('./package.json').version")"
      - run: npm ci --ignore-scripts --no-audit --no-fund
      - run: npm run build
      - run: npm test
      - run: npm run release -- --archive "$RUNNER_TEMP/release"
      - if: matrix.architecture == 'amd64'
        run: npm run release -- --pack "$RUNNER_TEMP/release/packages"
      - name: Build the image
        run: |
          docker build --tag "corral:$GITHUB_REF_NAME" --build-arg "CORRAL_COMMIT=$GITHUB_SHA" .
          docker save "corral:$GITHUB_REF_NAME" | gzip > "$RUNNER_TEMP/release/image.tar.gz"
      - uses: actions/upload-artifact@v4
        with:
          name: corral-${{ github.ref_name }}-${{ matrix.architecture }}
          path: ${{ runner.temp }}/release
