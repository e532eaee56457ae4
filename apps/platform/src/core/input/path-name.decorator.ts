import { NAME, nameInPath, type NameRule } from '@corral/api/internal';
import { Param } from '@nestjs/common';

/** A name in the path of a request, checked by its rule. */
export function PathName(field: string, rule: NameRule = NAME): ParameterDecorator {
  return Param(field, { transform: (value: string) => nameInPath(field, value, rule) });
}
