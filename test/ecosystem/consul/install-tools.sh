#!/bin/sh
# install-tools.sh DIRECTORY: installs Consul and its clients, as far as they are missing. Needs Go, pip, npm and micromamba.
set -e
[ -x "$1/consul" ] || "$(dirname "$0")/../../bench/install-consul.sh" "$1"
# Debian's Prometheus lacks Consul discovery.
[ -d "$1/conda/bin" ] || micromamba create -q -y -p "$1/conda" -c conda-forge traefik=3.7.1 prometheus=2.34.0
[ -d "$1/python/consul" ] || python3 -m pip install -q --target "$1/python" py-consul==1.8.0
[ -d "$1/node/node_modules/consul" ] || npm install --prefix "$1/node" --no-audit --no-fund consul@2.0.1
