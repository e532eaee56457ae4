import type { ListedDeclaredKey } from '@corral/live-config';
import { Select, TextInput } from '@mantine/core';
import { withoutQuotes } from './cells.js';

interface DeclaredInputProps {
  readonly declared: ListedDeclaredKey;
  readonly text: string;
  readonly onChange: (text: string) => void;
}

export const hasOwnInput = (declared: ListedDeclaredKey | undefined): declared is ListedDeclaredKey =>
  declared?.choices !== undefined || ['boolean', 'integer', 'number'].includes(declared?.type ?? '');

/** A text that is no number passes, because the service may convert one such as `5s` itself. */
export function isOutOfRange(declared: ListedDeclaredKey | undefined, text: string): boolean {
  const value = text.trim() === '' ? Number.NaN : Number(text);
  return value < (declared?.minimum ?? -Infinity) || value > (declared?.maximum ?? Infinity);
}

/** Offers the choices of a key, or a number with its limits. The number stays a text, so that no digit is rounded away. */
export function DeclaredInput({ declared, onChange, text }: DeclaredInputProps): React.JSX.Element {
  const { allowed, defaultText, type } = declared;
  const choices = type === 'boolean' ? ['true', 'false'] : declared.choices?.map(withoutQuotes);
  const byDefault = defaultText === undefined ? '' : `The service's default is ${withoutQuotes(defaultText)}.`;
  if (choices !== undefined) {
    const data = [...new Set([...choices, ...(text === '' ? [] : [text])])];
    const choose = (next: string | null): void => onChange(next ?? text);
    return (
      <Select label="Value" description={byDefault} data={data} value={text} onChange={choose} allowDeselect={false} />
    );
  }
  return (
    <TextInput
      label="Value"
      description={`It takes ${allowed}. ${byDefault}`}
      error={isOutOfRange(declared, text) && `It must be ${allowed}`}
      value={text}
      onChange={(event) => onChange(event.currentTarget.value)}
      onFocus={({ currentTarget }) => currentTarget.select()}
      autoComplete="off"
      data-autofocus
    />
  );
}
