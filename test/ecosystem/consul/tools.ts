import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CONSUL_TOOLS } from '../../bench/consul.js';
import type { Requirement } from '../../harness/requirements.js';

export const tool = (path: string): string => join(CONSUL_TOOLS, path);

/** The Consul of conda-forge, which is older than the one that the script compiles. */
export const PACKAGED_CONSUL = tool('conda/bin/consul');

const INSTALL = `run test/ecosystem/consul/install-tools.sh ${CONSUL_TOOLS}`;

/** The script installs the npm client last, so its presence shows that all packaged clients are installed. */
export const needsPackagedClients: Requirement = () =>
  [PACKAGED_CONSUL, tool('node/node_modules/consul')].every(existsSync) ? undefined : `${INSTALL} --packaged`;

export const needsConsulTools: Requirement = () =>
  [tool('consul'), tool('node/node_modules/consul')].every(existsSync) ? undefined : INSTALL;

export const needsKeyClients: Requirement = () =>
  [tool('ansible/bin/ansible-playbook'), tool('nestcloud/node_modules/@nestcloud/config')].every(existsSync)
    ? undefined
    : INSTALL;

export const needsOperatorTools: Requirement = () =>
  [tool('ansible/bin/ansible-playbook'), tool('consul_exporter')].every(existsSync) ? undefined : INSTALL;
