import { Menu, type MenuProps } from '@mantine/core';
import { cloneElement, type ReactElement, type ReactNode, type Ref, useEffect, useRef, useState } from 'react';

/** A button, as JSX has it. */
export type ButtonElement = ReactElement<{
  onClick?: () => void;
  disabled?: boolean;
  'aria-haspopup'?: 'menu';
  ref?: Ref<HTMLButtonElement>;
}>;

interface DeferredMenuProps extends Pick<MenuProps, 'position' | 'width'> {
  /** The button that opens the menu. */
  readonly button: ButtonElement;
  /** The items. */
  readonly children: ReactNode;
}

/** A menu that is made when it is first opened: pages have thousands of buttons with one. */
export function DeferredMenu({ button, ...props }: DeferredMenuProps): React.JSX.Element {
  const [isMade, setIsMade] = useState(false);
  if (isMade) return <OpenedMenu button={button} {...props} />;
  return cloneElement(button, { onClick: () => setIsMade(true), 'aria-haspopup': 'menu' });
}

/** It opens once its own button has the focus, which goes back there in the end. */
function OpenedMenu({ button, children, ...props }: DeferredMenuProps): React.JSX.Element {
  const ref = useRef<HTMLButtonElement>(null);
  const [isOpen, setIsOpen] = useState(false);
  useEffect(() => {
    ref.current?.focus();
    setIsOpen(true);
  }, []);
  // A card that loads late can push the button out of the window, and Mantine would then hide the open menu.
  return (
    <Menu opened={isOpen} onChange={setIsOpen} hideDetached={false} returnFocus {...props}>
      <Menu.Target>{cloneElement(button, { ref })}</Menu.Target>
      <Menu.Dropdown>{children}</Menu.Dropdown>
    </Menu>
  );
}
