import type { ServiceInstance } from '@corral/registry';
import { Text } from '@mantine/core';
import { path, request } from '../../common/api/request.js';
import { Form, openForm } from '../../common/ui/form.js';
import { shortenIds } from '../../common/ui/short-ids.js';

/** Asks first if the instance is the last healthy one of its service, or if that cannot be found out. */
export async function confirmIfLast({ id, service }: ServiceInstance, verb: string, run: () => void): Promise<void> {
  const healthy = await request<{ instances: readonly ServiceInstance[] }>(
    path`v1/registry/services/${service}/instances?healthy=true`,
  ).catch(() => undefined);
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
