import type { ClientOptions } from '@corral/client';
import { placeOf } from '@corral/coordinator';
import { sendFourLetterWord, TIME_WORD } from '@corral/net';
import type { ConnectionOptions } from 'node:tls';
import { memberStateOf } from '../../ensemble/member-state.js';
import type { MemberFacts, PartialFacts, PortFacts, StrangerAccess } from '../facts.js';
import { ANY_CERTIFICATE, certificateFacts, peerCertificate } from '../probes/ask-http.js';
import { isExposed } from '../probes/outside.js';
import { readTree, type TreeReading } from '../probes/read-tree.js';

/** What the operator authenticates with, where strangers are rejected. */
export type Credentials = Pick<ClientOptions, 'auth' | 'tls'>;

/** A port for ZooKeeper's clients. */
export interface ClientPlace {
  readonly host: string;
  readonly port: number;
  /** What the server listens at, if that is known. */
  readonly address?: string;
  /** What the configuration says, for a server that does not answer. */
  readonly configured?: Pick<PortFacts, 'plain' | 'tls'>;
  /** Hosts that the certificate has to name; without them it is not judged. */
  readonly certificateHosts?: readonly string[];
}

/** This word is cheap, and no operator lists it: a server that answers it answers all. */
const RARE_WORD = 'gtmk';
const RARE_ANSWER = /^\d+\s*$/;

/** Connects as a stranger, with TLS and without, and reads ACLs. Sessions are opened, and nothing is written. */
export async function surveyClientPort(place: ClientPlace, own: Credentials): Promise<PartialFacts> {
  const { address = place.host, certificateHosts, configured, host, port } = place;
  const connect = placeOf(host, port);
  const name = placeOf(address, port);
  const [exposed, certificate, plain] = await Promise.all([
    isExposed(address, port),
    peerCertificate(host, port),
    stranger(host, port, undefined),
  ]);
  const tls = certificate && (await stranger(host, port, ANY_CERTIFICATE));
  const isAnswering = plain !== undefined || certificate !== undefined;
  const reading =
    (isAnswering && hasAny(own) ? await readTree({ connect, ...own }) : undefined) ?? plain?.reading ?? tls?.reading;
  // The certificate is judged separately, and a member with an expired one has the most to say.
  const secure = plain === undefined ? { ...tlsOptionsOf(own), ...ANY_CERTIFICATE } : undefined;
  const said = isAnswering ? await askMember(host, port, secure) : { clockOffsetMs: undefined };
  const found = { plain: plain?.access, tls: certificate && (tls?.access ?? 'rejected') };
  return {
    ports: [
      { kind: 'client', place: name, isExposed: exposed, isAnswering, ...found, ...(!isAnswering && configured) },
    ],
    trees: reading === undefined ? [] : [{ place: name, isExposed: exposed, openPaths: reading.openPaths }],
    members: [{ place: name, members: reading?.members, ...said }],
    placesWithAllWords: [plain, tls].some((each) => each?.answersAllWords === true) ? [name] : [],
    certificates:
      certificate === undefined || certificateHosts === undefined
        ? []
        : [certificateFacts(name, certificate, certificateHosts)],
  };
}

interface Stranger {
  readonly access: StrangerAccess;
  readonly reading: TreeReading | undefined;
  readonly answersAllWords: boolean;
}

/** `undefined`: the port does not accept such connections. */
async function stranger(
  host: string,
  port: number,
  tls: typeof ANY_CERTIFICATE | undefined,
): Promise<Stranger | undefined> {
  const answer = async (word: string): Promise<string> => {
    const reply = await sendFourLetterWord(host, port, word, tls);
    return reply.kind === 'answer' ? reply.text : '';
  };
  if ((await answer('srvr')) === '') return undefined;
  const [reading, rare] = await Promise.all([
    readTree({ connect: placeOf(host, port), ...(tls !== undefined && { tls }) }),
    answer(RARE_WORD),
  ]);
  return { access: reading === undefined ? 'rejected' : 'served', reading, answersAllWords: RARE_ANSWER.test(rare) };
}

const hasAny = ({ auth = [], tls }: Credentials): boolean => auth.length > 0 || tls !== undefined;

/** The operator's options for TLS, as they are now. */
export const tlsOptionsOf = ({ tls }: Credentials): ConnectionOptions | undefined =>
  typeof tls === 'function' ? tls() : tls;

/** Apache ZooKeeper would log `TIME_WORD` as a broken request. */
const APACHE_VERSION = /^Zookeeper version: (?!.*-corral-)/;

/** What a member says of itself at its client port. */
async function askMember(
  host: string,
  port: number,
  tls: ConnectionOptions | undefined,
): Promise<Pick<MemberFacts, 'clockOffsetMs' | 'problems' | 'state'>> {
  const reply = await sendFourLetterWord(host, port, 'srvr', tls);
  const { problems, state } = memberStateOf(reply);
  if (reply.kind === 'silent' || state === 'silent') return { clockOffsetMs: undefined };
  const clockOffsetMs = APACHE_VERSION.test(reply.text) ? undefined : await askClockOffset(host, port, tls);
  return { state, problems, clockOffsetMs };
}

/** 0 if its time lies within the time of the request. */
async function askClockOffset(
  host: string,
  port: number,
  tls: ConnectionOptions | undefined,
): Promise<number | undefined> {
  const beganAtMs = Date.now();
  const reply = await sendFourLetterWord(host, port, TIME_WORD, tls);
  if (reply.kind === 'silent' || !/^\d+\n$/.test(reply.text)) return undefined;
  const timeMs = Number(reply.text);
  return timeMs - Math.min(Math.max(timeMs, beganAtMs), Date.now());
}
