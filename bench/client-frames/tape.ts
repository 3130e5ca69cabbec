// The frames that one bot has received, with its calls and with what its game has heard.
//
// `record.ts` makes tapes, and `replay.ts` plays them. Times are on the clients' virtual clock.
import { createHash } from 'node:crypto';
import type { Me } from '../../examples/quest/bots/bot.ts';

export type TapeEvent =
  | { readonly kind: 'enter' | 'open'; readonly atMs: number }
  | { readonly kind: 'message'; readonly atMs: number; readonly data: unknown }
  | { readonly kind: 'call'; readonly atMs: number; readonly call: string; readonly args: unknown };

export interface Tape {
  readonly events: readonly TapeEvent[];
  /** The result of `digestEvents` at the end. */
  readonly digest: string;
}

export interface Recording {
  readonly tapes: readonly Tape[];
  /** The bots have entered and spread out by this time. */
  readonly warmAtMs: number;
  readonly endAtMs: number;
}

/** A real clock has fractions, and V8 stores those in another way than whole numbers. */
export const START_MS = 0.25;
/** The sockets of tapes never dial this address. */
export const ADDRESS = 'ws://127.0.0.1:1';

/** Listens as a game does. The result returns a digest of all events in their order, and of all that is in sight. */
export function digestEvents({ position, field, holdings, parties, market, seasons, chat }: Me): () => string {
  const hash = createHash('sha256');
  const note = (value: unknown): void => void hash.update(JSON.stringify(value));
  position.onThing(note);
  // Corrections depend on the bot's steps, which a tape lacks.
  position.on((motion) => motion.kind === 'correction' || note(motion.kind === 'map' ? motion.map.id : motion));
  for (const push of [field.slew, chat.said]) push.on(note);
  for (const query of [field.me, holdings.mine, parties.mine, market.lots]) query.watch(note);
  for (const query of [seasons.top, seasons.around]) query.watch({}, note);
  return () => {
    note([...position.things, ...position.others]);
    return hash.copy().digest('hex');
  };
}
