/** ZooKeeper's Java client, over TLS: our program that goes through its whole interface. */
import { needsOpenssl } from '../../../system/apache/client/certificates.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';
import { itBehavesTheSameOnBothServers } from './support/compare.js';
import { compileJava, javaCommand } from './support/java.js';
import { needsJavaCompiler } from './support/tools.js';

describeWith('Java client', [needsApache, needsCorral, needsJavaCompiler, needsOpenssl], () => {
  itBehavesTheSameOnBothServers({
    settings: {
      // A short interval keeps the chapter about containers and TTL nodes from waiting for a minute.
      'znode.container.checkIntervalMs': '500',
      enforceQuota: 'true',
    },
    tls: 'itself',
    prepare: (tls) => {
      const classes = compileJava(['common', 'client']);
      const command = javaCommand(classes, 'ClientProgram', ['%direct', '%cuttable'], 240_000);
      return { ...command, arguments: [...(tls?.javaArguments ?? []), ...command.arguments] };
    },
  });
});
