import { fileURLToPath } from 'node:url';
import { useProtoOptions } from './resource-encoder.js';

/** Gives the encoder the .proto files, as a platform does. */
export function usePlatformProtoFiles(): void {
  const includeDirs = [fileURLToPath(new URL('../../../../../apps/platform/proto', import.meta.url))];
  useProtoOptions({ includeDirs, longs: Number, defaults: true, arrays: true, objects: true });
}
