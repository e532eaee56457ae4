import { Button, Menu } from '@mantine/core';
import { mdiChevronDown } from '@mdi/js';
import { useLocation } from 'wouter';
import { environment, otherEnvironments } from '../common/environment.js';
import { Icon } from '../common/ui/icon.js';

/** Names this environment, and leads to the same page in the others. */
export function EnvironmentMenu(): React.JSX.Element | null {
  const [location] = useLocation();
  const { color, name } = environment;
  const look = { size: 'compact-sm', radius: 'xl', bg: `${color}.3`, c: 'black', miw: 0 };
  if (otherEnvironments.length === 0)
    return name === undefined ? null : (
      <Button component="span" {...look} style={{ cursor: 'default' }}>
        {name}
      </Button>
    );
  return (
    <Menu position="bottom-start">
      <Menu.Target>
        <Button {...look} rightSection={<Icon path={mdiChevronDown} size={16} />}>
          {name ?? 'Environments'}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        <Menu.Label>Open this page in</Menu.Label>
        {otherEnvironments.map((other) => (
          <Menu.Item key={other.name} component="a" href={other.url + location}>
            {other.name}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}
