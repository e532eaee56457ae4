/** What generators need of the OpenAPI document. The suite `clients` runs the generators themselves. */
import { UpdateInstanceDto, validateInput } from '@corral/api/internal';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { createConfig, lintFromString } from '@redocly/openapi-core';
import type { Body } from '../support/http-api.js';
import { VirtualStage } from '../support/virtual-stage.js';

function objectsIn(node: unknown): Record<string, Body>[] {
  if (typeof node !== 'object' || node === null) return [];
  return [node, ...Object.values({ ...node, example: undefined }).flatMap(objectsIn)];
}

describe('the OpenAPI document', () => {
  let document: Body;
  const operations = (): Body[] => objectsIn(document.paths).filter((each) => 'operationId' in each);

  beforeAll(async () => {
    const stage = new VirtualStage();
    document = (await stage.http((await stage.startPlatform()).url).get('/openapi.json')).body;
    await stage.stop();
  });

  it('is valid', async () => {
    const names = [
      'struct',
      'no-unresolved-refs',
      'operation-operationId-unique',
      'operation-parameters-unique',
      'path-parameters-defined',
      'no-enum-type-mismatch',
    ];
    const config = await createConfig({ rules: Object.fromEntries(names.map((name) => [name, 'error' as const])) });
    const problems = await lintFromString({ source: JSON.stringify(document), config });
    expect(problems.map(({ location, message }) => `${location[0]?.pointer} ${message}`)).toEqual([]);
  });

  it('gives each operation one tag, because Go declares its types once for each', () => {
    expect(new Set(operations().map(({ tags }) => Number(tags.length)))).toEqual(new Set([1]));
  });

  it('gives every number 64 bits', () => {
    const numbers = objectsIn(document).filter(({ type }) => type === 'integer' || type === 'number');
    expect(new Set(numbers.map(({ format, type }) => `${type} ${format}`))).toEqual(
      new Set(['integer int64', 'number double']),
    );
  });

  it('lets answers gain fields, and leaves no doubt about their types', () => {
    const { Instance, RegisterDto, Release } = document.components.schemas;
    expect([Instance.additionalProperties, RegisterDto.additionalProperties]).toEqual([true, undefined]);
    expect(Instance.properties.check).toMatchObject({
      required: ['kind'],
      properties: { kind: { enum: ['http', 'tcp', 'grpc'] } },
    });
    expect(Release.properties.staged).not.toHaveProperty('enum');
  });

  it('lets a request leave a list or a map unset with null, as the platform does', () => {
    const { metadata, tags, weight } = document.components.schemas.UpdateInstanceDto.properties;
    expect([metadata.nullable, tags.nullable, weight.nullable]).toEqual([true, true, undefined]);
    expect(validateInput(UpdateInstanceDto, { metadata: null, tags: null, checks: null, weight: 2 })).toEqual({
      weight: 2,
    });
  });

  it('has the header Corral-Caller', () => {
    const naming = operations().filter(({ parameters }) =>
      (parameters as Body[]).some(({ name }) => name === 'Corral-Caller'),
    );
    expect(naming.map(({ operationId }) => String(operationId))).toEqual(['listInstances', 'watchInstances']);
  });
});
