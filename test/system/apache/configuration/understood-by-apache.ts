/** Reads configuration files with Apache ZooKeeper's own `QuorumPeerConfig`. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { JAR_DIRECTORY } from '../../../ecosystem/programs/foreign/support/tools.js';
import { repositoryRoot } from '../../../harness/repository.js';
import type { Understood } from './understood-by-corral.js';

const SOURCE = join(repositoryRoot(), 'test/system/apache/configuration/ReadZooCfg.java');
const CLASS_PATH = ['zookeeper.jar', 'zookeeper-jute.jar', 'slf4j-api.jar', 'slf4j-nop.jar']
  .map((jar) => join(JAR_DIRECTORY, jar))
  .join(':');
const OUTPUT_BYTES_MAX = 100_000_000;

/** Reads all files in one JVM; the answers are in the order of the files. */
export function understoodByApache(files: readonly string[]): Understood[] {
  const text = execFileSync('java', ['-Xmx256m', '-cp', CLASS_PATH, SOURCE, ...files], {
    encoding: 'utf8',
    maxBuffer: OUTPUT_BYTES_MAX,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  return text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Understood);
}
