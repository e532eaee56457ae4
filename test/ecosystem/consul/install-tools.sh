#!/bin/sh
# install-tools.sh DIRECTORY [--packaged]: installs Consul and its clients, as far as they are missing. Needs Go, pip, npm and micromamba.
# With --packaged it leaves out Consul 1.14, consul-template and consul_exporter, which take minutes to compile, and Ansible and @nestcloud/config.
set -e
# Debian's Prometheus lacks Consul discovery. Consul 1.7.3 is the newest on conda-forge, and only its command line is used.
[ -x "$1/conda/bin/consul" ] ||
  micromamba create -q -y -p "$1/conda" -c conda-forge consul=1.7.3 traefik=3.7.1 prometheus=2.34.0
[ -d "$1/python/consul" ] || python3 -m pip install -q --target "$1/python" py-consul==1.8.0
[ -d "$1/node/node_modules/consul" ] || npm install --prefix "$1/node" --no-audit --no-fund consul@2.0.1
[ "${2:-}" != --packaged ] || exit 0
# Ansible's older module `consul` needs python-consul, and does not start with py-consul 1.8.
[ -x "$1/ansible/bin/ansible-playbook" ] || python3 -m pip install -q --no-compile --target "$1/ansible" ansible==11.12.0 python-consul==1.1.0
[ -x "$1/consul_exporter" ] || CGO_ENABLED=0 GOBIN=$1 go install github.com/prometheus/consul_exporter/cmd/consul_exporter@v0.13.0
[ -x "$1/consul" ] || "$(dirname "$0")/../../bench/install-consul.sh" "$1"
# @nestcloud/config requires handlebars without declaring it.
[ -d "$1/nestcloud/node_modules/@nestcloud/config" ] ||
  npm install --prefix "$1/nestcloud" --no-audit --no-fund --ignore-scripts consul@0.34.1 handlebars@4.7.8 rxjs@6.6.7 \
    @nestcloud/common@0.7.17 @nestcloud/config@0.7.17 @nestcloud/consul@0.7.17 @nestjs/common@7.6.18 @nestjs/core@7.6.18
