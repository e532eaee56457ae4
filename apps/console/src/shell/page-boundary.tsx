import { Alert, Button, Text } from '@mantine/core';
import { Component, type ReactNode, useEffect, useRef } from 'react';
import { useDoubt } from '../common/api/freshness.js';

/** Keeps the shell when a page cannot be loaded or shown. React offers this only to a class. */
export class PageBoundary extends Component<{ readonly children: ReactNode }, { readonly error?: Error }> {
  override state: { readonly error?: Error } = {};

  static getDerivedStateFromError(error: Error): { error: Error } {
    return { error };
  }

  override render(): ReactNode {
    return this.state.error === undefined ? this.props.children : <Failure error={this.state.error} />;
  }
}

/** A browser remembers that a script has failed to load, so only a reload brings the page back after an outage. */
function Failure({ error }: { readonly error: Error }): React.JSX.Element {
  const hasOutage = useDoubt()?.problem?.status === 0;
  const hadOutage = useRef(false);
  useEffect(() => {
    if (hadOutage.current && !hasOutage) location.reload();
    hadOutage.current = hasOutage;
  }, [hasOutage]);
  return (
    <Alert color="red" title="This page could not be shown" role="alert">
      <Text size="sm" mb="xs" style={{ overflowWrap: 'anywhere' }}>
        {hasOutage ? 'It appears when the platform answers again.' : error.message}
      </Text>
      <Button size="xs" variant="default" disabled={hasOutage} onClick={() => location.reload()}>
        Reload
      </Button>
    </Alert>
  );
}
