/** What the tests on a Kubernetes API server start from: the manual's commands, and the objects that a real cluster already has. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';

/** Returns the block of a page that contains the text. */
export function blockOf(page: string, text: string): string {
  const blocks = readFileSync(join(repositoryRoot(), 'docs', page), 'utf8').matchAll(/^```\w.*\n([^`]+)/gm);
  return [...blocks].map(([, block]) => block!).find((block) => block.includes(text))!;
}

export const node = (id: number) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name: `node-${id}`, labels: { 'kubernetes.io/hostname': `node-${id}` } },
  status: { capacity: { cpu: '8', memory: '8Gi', pods: '20' } },
});

export const volume = (id: number) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: `volume-${id}` },
  spec: {
    storageClassName: 'standard',
    capacity: { storage: '10Gi' },
    accessModes: ['ReadWriteOnce'],
    hostPath: { path: `/volume-${id}` },
  },
});

export const storageClass = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'standard', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  provisioner: 'kubernetes.io/no-provisioner',
  allowVolumeExpansion: true,
};
