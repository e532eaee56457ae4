import { ProblemError } from '@corral/api';
import { isSameOrBelow } from '@corral/model';

/** The ids of leases, each of which is all that it takes to end one, the hashes of passwords and tokens, and the CAs. */
const PRIVATE = [
  '/corral/leases',
  '/corral/registry/leases',
  '/corral/acl',
  '/corral/identity',
  '/corral/tokens',
  '/corral/cluster',
];

const BELOW_PRIVATE = new RegExp(`(${PRIVATE.join('|')})/\\S+`, 'g');

/** Replaces what is below private paths in a text that leaves the platform, such as a trace. */
export function maskPrivatePaths(text: string): string {
  return text.replace(BELOW_PRIVATE, '$1/***');
}

/** @throws ProblemError forbidden, also for an admin */
export function checkReadable(path: string): void {
  const secret = PRIVATE.find((each) => isSameOrBelow(path, each));
  if (secret === undefined) return;
  throw new ProblemError('forbidden', `${secret} holds secrets; the platform neither shows nor changes it`);
}

/** What may not be deleted, because secrets are below it. @throws ProblemError forbidden */
export function checkDeletable(path: string): void {
  checkReadable(path);
  const secret = PRIVATE.find((each) => isSameOrBelow(each, path));
  if (secret === undefined) return;
  throw new ProblemError(
    'forbidden',
    `${secret}, which platforms need, is below ${path}; delete other parts by themselves`,
  );
}
