import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CONSUL_TOOLS } from '../../bench/consul.js';
import type { Requirement } from '../../harness/requirements.js';

export const tool = (path: string): string => join(CONSUL_TOOLS, path);

/** The script installs this last. */
export const needsConsulTools: Requirement = () =>
  existsSync(tool('node/node_modules/consul'))
    ? undefined
    : `run test/ecosystem/consul/install-tools.sh ${CONSUL_TOOLS}`;
