import '@mantine/core/styles.css';
import '@mantine/notifications/styles.css';
import '@mantine/spotlight/styles.css';
import { createRoot } from 'react-dom/client';
import { watchFreshness } from './common/api/freshness.js';
import { resumeSignIn } from './common/api/openid.js';
import { App } from './shell/app.js';

// The base is relative to the first page. It must not move when the path does.
const base = new URL(document.baseURI);
document.querySelector('base')?.setAttribute('href', base.href);

watchFreshness();
const element = document.getElementById('root');
void resumeSignIn().then(() => {
  if (element !== null) createRoot(element).render(<App root={base.pathname.replace(/\/$/, '')} />);
});
