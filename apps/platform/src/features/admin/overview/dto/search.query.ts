import { TextField } from '@corral/api/internal';

export class SearchQuery {
  @TextField({
    description: 'Part of a name, an instance id or an address. Case is ignored',
    optional: true,
    max: 256,
    example: 'pricing',
  })
  readonly text?: string;
}
