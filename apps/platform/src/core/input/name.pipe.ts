import { NAME, nameInPath, type NameRule } from '@corral/api/internal';
import type { PipeTransform } from '@nestjs/common';

/** Checks a name in the path of a request. */
export class NamePipe implements PipeTransform<string, unknown> {
  constructor(
    private readonly field: string,
    private readonly rule: NameRule = NAME,
  ) {}

  transform(value: string): unknown {
    return nameInPath(this.field, value, this.rule);
  }
}
