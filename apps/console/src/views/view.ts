import type { ComponentType, LazyExoticComponent } from 'react';
import type { Topic } from '../common/access/identity.js';

/** A view: one entry of the navigation, one folder, one chunk that is loaded when the view is opened. */
export interface View {
  readonly title: string;
  /** A path of @mdi/js. */
  readonly icon: string;
  /** The pages of the view: a component with `Route`s of wouter, whose paths begin behind the name of the view. */
  readonly pages: LazyExoticComponent<ComponentType>;
  /** Who sees it: users with a role on any of these; `everything`: admins of everything. Without it, all users. */
  readonly isAbout?: Topic;
}
