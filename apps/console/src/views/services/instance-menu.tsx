import { Menu, NumberInput, Text } from '@mantine/core';
import { mdiDotsVertical, mdiPause, mdiPlay, mdiStop, mdiWeight } from '@mdi/js';
import { useState } from 'react';
import { useMay } from '../../common/access/identity.js';
import { call } from '../../common/api/call.js';
import type { InstanceChange, ServiceInstance } from '../../common/api/types.js';
import { type Action, useAction } from '../../common/api/use-action.js';
import { DeferredMenu } from '../../common/ui/deferred-menu.js';
import { Form, openForm } from '../../common/ui/form.js';
import { Icon } from '../../common/ui/icon.js';
import { shortenIds } from '../../common/ui/words.js';
import classes from './instance-menu.module.css';

/** What an operator can do with an instance; nothing without the role. */
export function InstanceMenu({ instance }: { readonly instance: ServiceInstance }): React.JSX.Element | null {
  const may = useMay();
  if (!may('writer', { services: instance.service })) return null;
  const button = (
    <button type="button" className={classes['button']} aria-label={`Actions for ${shortenIds(instance.id)}`}>
      <Icon path={mdiDotsVertical} />
    </button>
  );
  return (
    <DeferredMenu position="bottom-end" width={220} button={button}>
      <Actions instance={instance} />
    </DeferredMenu>
  );
}

function Actions({ instance }: { readonly instance: ServiceInstance }): React.JSX.Element {
  const { run } = useInstanceChange(instance);
  const { id, status, weight } = instance;
  return (
    <>
      {status !== 'UP' && (
        <Menu.Item leftSection={<Icon path={mdiPlay} />} onClick={() => run({ status: 'UP' })}>
          Enable
        </Menu.Item>
      )}
      {status !== 'DRAINING' && (
        <Menu.Item
          leftSection={<Icon path={mdiPause} />}
          onClick={() => void confirmIfLast(instance, 'Drain', () => run({ status: 'DRAINING' }))}
        >
          Drain
        </Menu.Item>
      )}
      {status !== 'DOWN' && (
        <Menu.Item
          leftSection={<Icon path={mdiStop} />}
          onClick={() => void confirmIfLast(instance, 'Disable', () => run({ status: 'DOWN' }))}
        >
          Disable
        </Menu.Item>
      )}
      <Menu.Item
        leftSection={<Icon path={mdiWeight} />}
        onClick={() =>
          askForWeight(shortenIds(id), weight, (next) =>
            next > 0 ? run({ weight: next }) : void confirmIfLast(instance, 'Take out', () => run({ weight: 0 })),
          )
        }
      >
        Change weight …
      </Menu.Item>
    </>
  );
}

/** Asks first if the instance is the last healthy one of its service, or if that cannot be found out. */
async function confirmIfLast({ id, service }: ServiceInstance, verb: string, run: () => void): Promise<void> {
  const healthy = await call('get', '/v1/registry/services/{service}/instances', {
    path: { service },
    query: { healthy: true },
  }).catch(() => undefined);
  if (healthy !== undefined && (healthy.instances.length !== 1 || healthy.instances[0]?.id !== id)) return run();
  openForm(`${verb} the last instance of ${service}?`, (close) => (
    <Form
      submit={verb.replace(/^\w+/, '$& it')}
      color="red"
      onCancel={close}
      onSubmit={() => {
        close();
        run();
      }}
    >
      <Text size="sm">
        {shortenIds(id)} {healthy === undefined ? 'may be' : 'is'} the last healthy instance. Without it, calls to{' '}
        {service} fail.
      </Text>
    </Form>
  ));
}

const DONE = { UP: 'is enabled', DRAINING: 'is draining', DOWN: 'is disabled' } as const;

/**
 * Describes the result of a status change. Enabling an instance only removes the operator's override, so its own status or an evacuation of
 * its host can still keep it out of service.
 */
function outcomeOf({ ownStatus, status }: ServiceInstance, asked: keyof typeof DONE): string {
  if (asked !== 'UP' || status === 'UP') return DONE[asked];
  return `is still ${status}, because ${ownStatus === status ? 'its process says so' : 'its host is evacuated'}`;
}

/** Overrides the status or weight of an instance. */
function useInstanceChange({ id, service }: ServiceInstance): Action<InstanceChange> {
  return useAction(
    (change: InstanceChange) =>
      call('patch', '/v1/registry/services/{service}/instances/{id}/availability', {
        path: { service, id },
        body: change,
      }),
    {
      done: (changed, { status, weight }) =>
        `${shortenIds(id)} ${status === undefined ? `has weight ${weight}` : outcomeOf(changed, status)}`,
    },
  );
}

const WEIGHT_MAX = 1_000_000;

/** Asks for the weight of an instance. */
function askForWeight(name: string, weight: number, onDone: (weight: number) => void): void {
  openForm(`Weight of ${name}`, (close) => (
    <WeightForm
      weight={weight}
      onDone={(next) => {
        close();
        onDone(next);
      }}
    />
  ));
}

function WeightForm({
  weight,
  onDone,
}: {
  readonly weight: number;
  readonly onDone: (weight: number) => void;
}): React.JSX.Element {
  const [value, setValue] = useState<number | string>(weight);
  return (
    <Form submit="Change" isValid={typeof value === 'number'} onSubmit={() => onDone(Number(value))}>
      <NumberInput
        label="Weight"
        description="Relative share of the load; 0 for none"
        value={value}
        onChange={setValue}
        min={0}
        max={WEIGHT_MAX}
        data-autofocus
      />
    </Form>
  );
}
