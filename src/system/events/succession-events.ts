// Defines the event by which `moderation` reports a long ban to the stock guilds, if the world has them.
import { schemaOf, t } from '../../wire/columns.ts';
import type { EventShape } from '../../wire/events/events.ts';

/** The feature of this name takes the event. */
export const SUCCESSION = 'succession';

/** This event says that the player has been banned or deleted for a long time. */
export const bannedForLong: EventShape<{ readonly player: number }> = {
  name: `${SUCCESSION}.due`,
  args: schemaOf({ player: t.player }),
};
