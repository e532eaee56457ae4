#!/bin/sh
# install-tools.sh DIRECTORY: openapi-generator, and the Python packages of its client and of the sample service.
set -e
python3 -m venv "$1/python"
"$1/python/bin/pip" install --quiet --no-compile urllib3 python-dateutil pydantic \
  -r "$(dirname "$0")/../../../docs/integrations/services/python/requirements.txt"
[ -f "$1/openapi-generator-cli.jar" ] || mvn --quiet --batch-mode dependency:copy \
  -Dartifact=org.openapitools:openapi-generator-cli:7.14.0 -Dmdep.stripVersion -DoutputDirectory="$1"
