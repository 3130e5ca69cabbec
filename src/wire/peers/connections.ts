// What region nodes tell each other about players' connections: which one is a player's latest, and that one has ended.
//
// `services/space/connections.ts` sends these as the body of a `space` message for `NO_REGION`. Each may be lost, doubled
// or late.
import { type Infer, integer, list, object, oneOf } from '../schema.ts';
import { PRESENT_MAX } from '../space/space.ts';

/** No region has this number. */
export const NO_REGION = 0;

const count = integer(0, Number.MAX_SAFE_INTEGER);

/**
 * `claim`: the sender's connections have these players in the world. `heard`: the sender has got these claims. `quit`:
 * these players are leaving the world from `region`. The other kinds name `NO_REGION`.
 */
export const connectionNews = object({
  kind: oneOf(['claim', 'heard', 'quit']),
  region: count,
  stays: list(object({ player: integer(1, Number.MAX_SAFE_INTEGER), epoch: count }), PRESENT_MAX),
});
export type ConnectionNews = Infer<typeof connectionNews>;
