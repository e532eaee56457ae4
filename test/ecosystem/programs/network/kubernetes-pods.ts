/** The pods that config/kubernetes/corral.yaml describes. */
import { chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { repositoryRoot } from '../../../harness/repository.js';
import type { ContainerOptions } from './image.js';

interface EnvironmentVariable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { readonly secretKeyRef?: { readonly name: string; readonly key: string } };
}

interface PodSpec {
  readonly securityContext: { readonly runAsUser: number };
  readonly volumes: readonly {
    readonly name: string;
    readonly configMap?: { readonly name: string };
    readonly secret?: { readonly secretName: string };
  }[];
  readonly containers: readonly [
    {
      readonly args?: readonly string[];
      readonly env?: readonly EnvironmentVariable[];
      readonly readinessProbe: { readonly exec?: { readonly command: readonly string[] } };
      readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
    },
  ];
}

interface Resource {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec: {
    readonly replicas: number;
    readonly serviceName?: string;
    readonly ordinals?: { readonly start: number };
    readonly template: { readonly spec: PodSpec };
  };
}

/** A pod with its name in the cluster. */
export interface Pod {
  readonly host: string;
  readonly container: ContainerOptions;
  /** The command of its readiness probe, if that is a command. */
  readonly probe: readonly string[];
}

/** What `helm template` makes of the chart. */
export const readManifest = (): string => readFileSync(join(repositoryRoot(), 'config/kubernetes/corral.yaml'), 'utf8');

/**
 * Resolves variables as Kubernetes does: `$(NAME)` stands for an earlier variable. Any field of the pod resolves to the pod's ordinal here.
 */
function environmentOf(
  variables: readonly EnvironmentVariable[],
  ordinal: number,
  secrets: Readonly<Record<string, string>>,
): Record<string, string> {
  const environment: Record<string, string> = {};
  for (const { name, value, valueFrom } of variables) {
    const secret = valueFrom?.secretKeyRef;
    const text =
      secret === undefined
        ? (value ?? String(ordinal))
        : readFileSync(join(secrets[secret.name] ?? '', secret.key), 'utf8');
    environment[name] = text.replace(/\$\((\w+)\)/g, (_, other: string) => environment[other] ?? '');
  }
  return environment;
}

/** Makes the volumes of the pods in `directory`; `secrets` has a directory for each secret. */
export function readPods(text: string, directory: string, secrets: Readonly<Record<string, string>>): Pod[] {
  const resources = parseAllDocuments(text).map((document) => document.toJS() as Resource);
  const podOf = (spec: PodSpec, host: string, ordinal = 0): Pod => {
    const [{ args, env = [], readinessProbe, volumeMounts }] = spec.containers;
    const user = spec.securityContext.runAsUser;
    const place = (name: string): string => {
      const { configMap, secret } = spec.volumes.find((volume) => volume.name === name) ?? {};
      if (secret !== undefined) return secrets[secret.secretName] ?? '';
      const volume = join(directory, 'volumes', host, name);
      mkdirSync(volume, { recursive: true });
      chownSync(volume, user, user);
      const data = resources.find(
        ({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === configMap?.name,
      )?.data;
      for (const [file, content] of Object.entries(data ?? {})) writeFileSync(join(volume, file), content);
      return volume;
    };
    return {
      host,
      probe: readinessProbe.exec?.command ?? [],
      container: {
        user,
        ...(args && { command: args }),
        environment: environmentOf(env, ordinal, secrets),
        volumes: Object.fromEntries(volumeMounts.map(({ name, mountPath }) => [mountPath, place(name)])),
      },
    };
  };
  return resources.flatMap(({ kind, metadata: { name }, spec }) => {
    if (kind === 'Deployment') return [podOf(spec.template.spec, name)];
    if (kind !== 'StatefulSet') return [];
    const start = spec.ordinals?.start ?? 0;
    return Array.from({ length: spec.replicas }, (_, at) =>
      podOf(spec.template.spec, `${name}-${start + at}.${spec.serviceName}`, start + at),
    );
  });
}
