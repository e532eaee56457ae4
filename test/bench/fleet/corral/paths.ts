/** The URL paths at which a platform serves the resources of a fleet. */
import type { Application } from '../application.js';
import type { LiveService } from '../service.js';

export function servicePath({ name }: LiveService): string {
  return `/v1/registry/services/${name}`;
}

export function applicationPath({ name, namespace }: Application): string {
  return `/v1/config/namespaces/${namespace}/applications/${name}`;
}
