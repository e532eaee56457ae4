/** The same as `differential.spec.ts`, with clients that connect by TLS and authenticate by certificates and SASL. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from '@jest/globals';
import { Authority, needsOpenssl } from '../../system/apache/client/certificates.js';
import { buildDirectory } from '../programs/foreign/support/tools.js';
import { startApache, startCorral } from '../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../harness/requirements.js';
import { covers, listedDifferences } from '../../system/apache/differential/listed-differences.js';
import { accessScenarios } from '../../system/apache/differential/scenarios/access.js';
import {
  SASL_USERS,
  type SecuredClients,
  securedScenarios,
} from '../../system/apache/differential/scenarios/secured.js';
import { compareTranscripts, describeDifference } from '../../system/apache/differential/stage/compare.js';
import { playGroup, type Transcripts } from '../../system/apache/differential/stage/play.js';
import type { ScenarioGroup } from '../../system/apache/differential/stage/scenario.js';

/** The longest access scenario is left out, because it shows nothing more about TLS. */
const others = accessScenarios.filter(({ name }) => name !== 'access: lists that can be set');
const NAMES = [...securedScenarios({ admin: {}, alice: {}, stranger: {} }), ...others].map(({ name }) => name);

/** Both servers speak TLS on their only port, and know the same certificates and users. */
function secure(directory: string): ScenarioGroup {
  const file = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };
  const authority = new Authority(join(directory, 'ca'));
  const server = authority.issue('IP:127.0.0.1');
  const users = Object.entries(SASL_USERS).map(([name, password]) => `user_${name}="${password}"`);
  const module = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
  const ca = authority.cert;
  const clients: SecuredClients = {
    alice: { ca, ...authority.issue('DNS:alice', '/O=Example/CN=alice') },
    admin: { ca, ...authority.issue('DNS:admin', '/O=Example/CN=admin') },
    stranger: { ca },
  };
  const provider = 'org.apache.zookeeper.server.auth';
  return {
    name: 'secured clients',
    tls: clients.stranger,
    configLines: [
      'extendedTypesEnabled=false',
      'client.portUnification=true',
      'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
      `ssl.keyStore.location=${file('server.pem', server.key + server.cert)}`,
      `ssl.trustStore.location=${file('ca.pem', ca)}`,
      'ssl.clientAuth=want',
      `authProvider.x509=${provider}.X509AuthenticationProvider`,
      `authProvider.sasl=${provider}.SASLAuthenticationProvider`,
      'X509AuthenticationProvider.superUser=CN=admin,O=Example',
    ],
    properties: { 'java.security.auth.login.config': file('jaas', `Server { ${module} ${users.join(' ')}; };`) },
    scenarios: [...securedScenarios(clients), ...others],
  };
}

describeWith(
  'Corral answers secured clients as Apache ZooKeeper does',
  [needsApache, needsCorral, needsOpenssl],
  () => {
    let apache: Transcripts;
    let corral: Transcripts;

    beforeAll(async () => {
      const group = secure(buildDirectory('secured'));
      [apache, corral] = await Promise.all([playGroup(group, startApache), playGroup(group, startCorral)]);
    }, 120_000);

    it.each(NAMES)('%s', (name) => {
      const expected = apache.get(name) ?? [];
      expect(expected.length).toBeGreaterThan(0);
      expect(expected.map(({ label }) => label)).not.toContain('the scenario failed');
      const differences = compareTranscripts(name, expected, corral.get(name) ?? []);
      const unlisted = differences.filter(
        (difference) => !listedDifferences.some((entry) => covers(entry, difference)),
      );
      expect(unlisted.map(describeDifference)).toEqual([]);
    });
  },
);
