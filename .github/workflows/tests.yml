# Runs CI's selection for each pull request, and every test each night. See "Tiers" in test/README.md.
name: tests
on:
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'pull_request' && 60 || 360 }}
    # The tests install the packages of Debian 12, and create network and mount namespaces as root.
    container:
      image: node:20-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        # The upgrade tests build the released commits.
        with: { fetch-depth: 0, persist-credentials: false }
      - name: Let root use the runner's clone
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        with: { init-shell: none, micromamba-binary-path: /usr/local/bin/micromamba }
      - if: github.event_name == 'pull_request'
        run: .ci/run
      - if: github.event_name != 'pull_request'
        run: npm run test:all
