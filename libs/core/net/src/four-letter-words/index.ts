import { connect, isIP } from 'node:net';
import { connect as connectTls, type ConnectionOptions } from 'node:tls';

export {
  ADDRESSES_WORD,
  answerFourLetterWord,
  type FourLetterWordContext,
  fourLetterWords,
  TIME_WORD,
} from './answer-four-letter-word.js';
export type { WordContext } from './four-letter-word.js';
export { monitorValues } from './mntr.js';
export { type MemberProblem, problemsIn } from './problems.js';
export type {
  ActivityFigures,
  ConnectionFigures,
  DurationFigures,
  LatencyFigures,
  ReportSource,
  ServerFigures,
  SessionFigures,
} from './report-source.js';
export type {
  ConfigurationFacts,
  DirectorySizes,
  EnsembleConfigurationFacts,
  FileDescriptors,
  ServerFacts,
} from './server-facts.js';
export { summarizeWatches, type WatchSummary } from './watches.js';

/** The words sent here are answered in a few lines. */
const ANSWER_BYTES_MAX = 1024 * 1024;
const TIMEOUT_MS = 3_000;

/** The answer to a four-letter word, or the reason why there is none. A frozen server accepts the connection, but does not answer. */
export type WordReply =
  | { readonly kind: 'answer'; readonly text: string }
  | { readonly kind: 'silent'; readonly reason: string; readonly isFrozen?: true };

/** Sends a four-letter word to a server, by TLS if there are options for it. */
export function sendFourLetterWord(
  host: string,
  port: number,
  word: string,
  tls?: ConnectionOptions,
): Promise<WordReply> {
  return new Promise((resolve) => {
    const servername = isIP(host) === 0 ? host : '';
    const socket = tls === undefined ? connect({ host, port }) : connectTls({ host, port, servername, ...tls });
    const chunks: Buffer[] = [];
    let sizeBytes = 0;
    const fail = (reason: string, isFrozen = false): void => {
      socket.destroy();
      resolve({ kind: 'silent', reason, ...(isFrozen && { isFrozen }) });
    };
    // A lookup is not part of the time to connect.
    socket.once('connectionAttempt', () => socket.setTimeout(TIMEOUT_MS));
    socket.once('timeout', () => {
      fail(`${socket.connecting ? 'no connection' : 'no answer'} in ${String(TIMEOUT_MS)} ms`, !socket.connecting);
    });
    socket.once(tls === undefined ? 'connect' : 'secureConnect', () => socket.write(word));
    socket.on('error', (error: NodeJS.ErrnoException) => {
      fail(error.code ?? error.message);
    });
    socket.on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      sizeBytes += chunk.length;
      if (sizeBytes > ANSWER_BYTES_MAX) fail('not a ZooKeeper server');
    });
    socket.once('close', () => {
      resolve({ kind: 'answer', text: Buffer.concat(chunks).toString('utf8') });
    });
  });
}
