import { expect, it } from '@jest/globals';
import { EncodedResource } from './resource-encoder.js';
import { usePlatformProtoFiles } from './proto-files.fake.js';

usePlatformProtoFiles();

it.each(['state-of-the-world', 'incremental'] as const)('a resource keeps no other memory alive: %s', (variant) => {
  const part = new EncodedResource('endpoints', 'pricing', { clusterName: 'pricing' }).partOf(variant);
  expect(part.includes('pricing')).toBe(true);
  expect(part.buffer.byteLength).toBe(part.length);
});
