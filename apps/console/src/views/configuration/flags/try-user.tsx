import { type ConfigValue, rulesOf, settingsOf } from '@corral/serving/rules';
import { Fieldset, Group, Text, TextInput } from '@mantine/core';
import { FlagdCore } from '@openfeature/flagd-core';
import { useState } from 'react';

const KEY = 'targetingKey';
const ignore = (): void => undefined;
const SILENT = { debug: ignore, info: ignore, warn: ignore, error: ignore };

/** Shows what a user would get, from the evaluator that the programs have too. */
export default function TryUser({
  name,
  value,
}: {
  readonly name: string;
  readonly value: ConfigValue;
}): React.JSX.Element {
  const [typed, setTyped] = useState<ReadonlyMap<string, string>>(new Map());
  const attributes = [...new Set([KEY, ...attributesIn(value)])];
  const context = new Map([...typed].filter(([attribute, text]) => text !== '' && attributes.includes(attribute)));
  return (
    <Fieldset legend="Try a user" p="sm">
      <Group gap="xs">
        {attributes.map((attribute) => (
          <TextInput
            key={attribute}
            label={attribute === KEY ? 'User id' : attribute}
            size="xs"
            flex="1 1 120px"
            value={typed.get(attribute) ?? ''}
            onChange={(event) => setTyped(new Map(typed).set(attribute, event.currentTarget.value))}
            // Enter would go on to publish the flag.
            onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
          />
        ))}
      </Group>
      <Text size="sm" mt="xs" role="status">
        {answerOf(name, value, context)}
      </Text>
    </Fieldset>
  );
}

function attributesIn(value: ConfigValue): string[] {
  const audience = settingsOf(value)?.audience;
  if (audience !== undefined) return rulesOf(audience).map(({ attribute }) => attribute);
  return [...JSON.stringify(value).matchAll(/"var":\[?"([^"$\\]+)"/gu)].map(([, attribute]) => attribute!);
}

function answerOf(name: string, value: ConfigValue, fields: ReadonlyMap<string, string>): string {
  const who = fields.size === 0 ? 'A user without these attributes' : 'This user';
  const inWords = (answer: unknown): string =>
    `${who} ${answer === true ? 'gets the feature' : answer === false ? 'does not get the feature' : `gets ${JSON.stringify(answer)}`}.`;
  if (typeof value !== 'object' || value === null) return inWords(settingsOf(value)?.isOn ?? value);
  try {
    // The console's content security policy forbids generated code.
    const evaluator = new FlagdCore(undefined, SILENT, { disableDynamicCodeGeneration: true });
    evaluator.setConfigurations(JSON.stringify({ flags: { [name]: value } }));
    const flag = evaluator.getFlag(name)!;
    const details = flag.evaluate(contextOf(fields));
    if (flag.state === 'DISABLED') return `${who} gets the program's own default.`;
    if (details.errorCode !== undefined)
      return 'This definition cannot be tried here: it is faulty, or has shared rules.';
    return details.value === undefined ? `${who} gets the program's own default.` : inWords(details.value);
  } catch {
    return "This is no definition in flagd's format.";
  }
}

/** An attribute such as `company.id` names a field of an object. */
function contextOf(fields: ReadonlyMap<string, string>): Record<string, never> {
  const context = Object.create(null) as Record<string, unknown>;
  for (const [attribute, text] of fields) {
    const steps = attribute.split('.');
    const last = steps.pop()!;
    let parent = context;
    for (const step of steps) parent = (parent[step] ??= Object.create(null)) as typeof context;
    parent[last] = text;
  }
  return context as Record<string, never>;
}
