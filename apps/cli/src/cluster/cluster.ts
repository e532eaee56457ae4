/** The state of a cluster whose hosts each run `corral serve DIRECTORY`. */
import { formatHost } from '@corral/primitives';
import { createHmac } from 'node:crypto';
import { type DigestIdentity, makeIdentity } from '../acls/make-identity.js';

export const PORTS = { clients: 2281, quorum: 2888, election: 3888, http: 8181 } as const;

export interface ClusterHost {
  /** The id of the host's member. */
  readonly id: number;
  /** The name or IP address by which the others reach it. */
  readonly host: string;
}

/** Allows a host to make itself a voter. A host that was removed has none, so it cannot come back by being started. */
export interface Invitation extends ClusterHost {
  /** The id of the member that leaves in the same step. */
  readonly replaces?: number | undefined;
}

/** The cluster's CA, in PEM. */
export interface Authority {
  /** Each rotation raises it by one. */
  readonly generation: number;
  readonly cert: string;
  readonly key: string;
  /** Each of these certifies a CA with the key of the one before it. The newest comes first. */
  readonly crossCerts: readonly string[];
  /** The earlier CAs that are trusted until the rotation is finished. */
  readonly earlierCerts: readonly string[];
}

/** A program that connects to the members, with what it may use beside the service of its own name. */
export interface DirectClient {
  readonly name: string;
  readonly identity: DigestIdentity;
  /** The hosts in the client's file `env`, which are all that it knows when it starts. */
  readonly hosts: readonly string[];
  readonly installedAt?: string | undefined;
  /** The generation of the CA that signed the client's certificate. Corral 0.6.0 did not record it. */
  readonly caGeneration?: number | undefined;
  readonly config: readonly string[];
  readonly failover: readonly string[];
  readonly sharding: readonly string[];
  readonly paths: readonly string[];
}

/** What the cluster stores about itself, beside its members. */
export interface ClusterRecord {
  /** The names that lead to any host, through DNS or a load balancer. */
  readonly names: readonly string[];
  readonly authority: Authority;
  readonly invitations: readonly Invitation[];
  /** The member id that was given out last. */
  readonly lastId: number;
  readonly clients: readonly DirectClient[];
  /** The hashes of the tokens that the operator has had. Only the last is valid. */
  readonly operatorTokens?: readonly string[] | undefined;
}

/** What a directory knows of its cluster. Only the secret is original; the rest is a copy that serves to reach the cluster again. */
export interface Cluster {
  readonly secret: string;
  readonly record: ClusterRecord;
  readonly members: readonly ClusterHost[];
  /** This is false until the tree has its ACLs and the record. */
  readonly isFounded: boolean;
}

/** Returns 32 bytes in base64 that reveal neither the cluster's secret nor what is derived for another purpose. */
export function deriveSecret({ secret }: Cluster, purpose: 'ensemble' | 'operator' | 'platform' | 'record'): string {
  return createHmac('sha256', secret).update(purpose).digest('base64');
}

export function identityOf(cluster: Cluster, name: 'operator' | 'platform'): DigestIdentity {
  return makeIdentity(name, deriveSecret(cluster, name));
}

export const connectStringOf = (hosts: readonly string[]): string =>
  hosts.map((host) => formatHost({ host, port: PORTS.clients })).join();

export const peerAddressOf = (host: string): string => `${formatHost({ host, port: PORTS.quorum })}:${PORTS.election}`;

/** Invited hosts are included, because they may have become members since the directory was updated. */
export const hostsOf = ({ members, record }: Cluster): string[] => [
  ...new Set([...members, ...record.invitations].map(({ host }) => host)),
];
