/** Derives the input class of a report from the table that its module has declared. */
import type { ReportField, ReportFields, ReportPart } from '@corral/primitives';
import { FastPath } from './fast-path.js';
import {
  allOf,
  ChoiceField,
  FlagField,
  IntegerField,
  IntegersField,
  NameField,
  PartField,
  PartsField,
  TextField,
  TextsField,
} from './fields.js';
import { Converted, type InputClass } from './input-fields.js';

/** A part that occurs twice must be one class, so that the OpenAPI document has one schema for it. */
const partClasses = new Map<ReportPart, InputClass>();

/** Returns a class with the fields of the table, for an input class to extend. */
export function reportClass<Report extends object>(fields: ReportFields<Report>): InputClass<Report> {
  class Declared {}
  for (const [name, field] of Object.entries<ReportField>(fields)) decoratorOf(field)(Declared.prototype, name);
  FastPath()(Declared);
  return Declared as InputClass<Report>;
}

function classOfPart(part: ReportPart): InputClass {
  let known = partClasses.get(part);
  if (known === undefined) {
    known = Object.defineProperty(reportClass<object>(part.fields), 'name', { value: `${part.name}Dto` });
    partClasses.set(part, known);
  }
  return known;
}

function decoratorOf(field: ReportField): PropertyDecorator {
  const optional = field.isRequired !== true;
  switch (field.kind) {
    case 'flag':
      // In proto3, `false` means "not set", which a required flag cannot be.
      return allOf(FlagField({ ...field, optional }), Converted({ mayBeEmpty: !optional }));
    case 'integer':
      return IntegerField({ ...field, optional });
    case 'text':
      return TextField({ ...field, optional });
    case 'choice':
      return ChoiceField({ ...field, optional });
    case 'name':
      return NameField({ ...field, optional });
    case 'texts':
      return TextsField({ ...field, optional });
    case 'integers':
      return IntegersField({ ...field, optional });
    // The class of a part is made at once, because the OpenAPI document knows only the fields that were declared before it began.
    case 'part': {
      const part = classOfPart(field.part);
      return PartField(() => part, { ...field, optional });
    }
    case 'parts': {
      const part = classOfPart(field.part);
      return PartsField(() => part, { ...field, optional });
    }
  }
}
