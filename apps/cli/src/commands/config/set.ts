import { type Command, InvalidArgumentError } from '@commander-js/extra-typings';
import {
  checkScope,
  isRespelled,
  type NumberType,
  parseContent,
  type SettableFormat,
  setValue,
  valueAt,
} from '@corral/live-config/internal';
import { CommandFailedError } from '../../command.js';
import { notes } from '../../command-line/help-text.js';
import {
  emergencyOption,
  keyFileOption,
  keyOf,
  ofScope,
  printRelease,
  releasing,
  rolloutOf,
} from './document-options.js';
import { dryRunOption, publishOrPlan } from './dry-run.js';
import { numberTypeOf } from './number-type.js';
import { warnIfOverridden } from './overridden-values.js';
import { editableDocument, warnIfSimilar, withWritableStore } from './with-store.js';

const DESCRIPTION = `Set values in a document and publish it. Other values and comments are kept. A
value is parsed as JSON if possible, and is otherwise a string. A number gets the
type that the schema or the replaced value has. Without either, one that would lose its
spelling, such as 1.10, is a string. A value that is encrypted stays encrypted.`;

export function defineSet(parent: Command): void {
  releasing(ofScope(parent, 'set', 'set values in a document'))
    .description(DESCRIPTION)
    .argument('<name=value...>', 'such as currency=EUR, server.port=8080 or hosts[1]=b', assignments)
    .option('--document <name>', 'document name; created if missing', 'main')
    .option('--profile <name>', 'the document of a profile')
    .addOption(dryRunOption())
    .addOption(emergencyOption())
    .addOption(keyFileOption())
    .addHelpText(
      'after',
      notes({ examples: ['corral config set shop/web currency=EUR', 'corral config set shop/web server.port=8080'] }),
    )
    .action(async (scope, values, { comment, document: name, profile, ...options }) => {
      const result = await withWritableStore(options, scope, async (store) => {
        const key = keyOf(name, profile);
        const status = await store.status(checkScope(scope));
        await warnIfSimilar(store, status);
        const { content = '', format = 'yaml' } = (await editableDocument(store, scope, key)) ?? {};
        if (format === 'text') {
          throw new CommandFailedError(
            `${name} is a document of format ${format}; run: corral config edit ${scope} ${name}`,
          );
        }
        const before = parseContent(format, content, 'the document');
        let edited = content;
        for (const one of values) {
          const place = { scope: checkScope(scope), key, own: valueAt(before, one.name) };
          const type = format === 'properties' ? 'string' : await numberTypeOf(store, place, one);
          if (type === undefined && isRespelled(one.value))
            console.error(
              `corral: ${one.name} is set to a string; write a number without trailing zeros or an exponent`,
            );
          edited = withValue(edited, one, format, type);
        }
        const names = values.map((one) => one.name);
        const shown = status.release > 0 ? await warnIfOverridden(store, scope, key, names) : [];
        const changes = [{ ...key, format, content: edited }];
        const made = await publishOrPlan(store, options, {
          ...checkScope(scope),
          changes,
          comment,
          expectedRelease: status.release,
          emergency: options.emergency,
          ...rolloutOf(options),
        });
        if (made.warnings === undefined) return made;
        return { ...made, warnings: made.warnings.filter((each) => !shown.includes(each)) };
      });
      await printRelease(options, scope, result);
    });
}

interface Assignment {
  readonly name: string;
  readonly value: string;
}

function assignments(text: string, before: readonly Assignment[] = []): readonly Assignment[] {
  const [, name, value] = /^([^=]+)=([^]*)$/.exec(text) ?? [];
  if (name === undefined || value === undefined) throw new InvalidArgumentError('Write it as currency=EUR.');
  return [...before, { name, value }];
}

function withValue(
  content: string,
  { name, value }: Assignment,
  format: SettableFormat,
  type: NumberType | undefined,
): string {
  try {
    return setValue(content, name, value, format, type);
  } catch (error) {
    if (error instanceof RangeError) throw new CommandFailedError(error.message, { cause: error });
    throw error;
  }
}
