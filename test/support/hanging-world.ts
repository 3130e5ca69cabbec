// A studio's world whose rules hang in a regular expression that the count of steps misses.
import { CallError, type CallOptions, connect } from '../../src/client/index.ts';
import type { Outcome } from '../../src/base/errors.ts';
import type { Ending } from './players.ts';
import { PATIENCE_MS, waitUntil } from './wait-until.ts';

/** The faulty pattern needs years for this word. */
export const POISON: string = `${'a'.repeat(60)}!`;
export const FAULTY = "new Function('word', 'return /^(a+)+$/.test(word)')(word)";
export const CORRECTED = '/^a+$/.test(word)';

/** `check` is an expression about `word`. `top` runs while the file loads. */
export function hangingWorld(check: string, top: string = ''): string {
  return `
import { event, feature, t, table, takes, world } from 'bluemarble';
${top}
const check = (word) => ${check};
const said = { word: t.text(80) };
const words = (guarantee) =>
  feature(guarantee, {
    counts: table({ player: t.player.key, count: t.counter }),
    alarms: table({ id: t.id, player: t.player, word: t.text(80), at: t.time }),
    shouted: event({ player: t.player, ...said }),
  })
    .commands({
      say: takes(said, ({ counts, player }, { word }) => [counts.add(player, { count: 1 }).count, check(word)][0], {
        ...(guarantee === 'regional' && { anyRegion: true }),
      }),
      later: takes(said, ({ alarms, player, now }, { word }) => alarms.insert({ player, word, at: now + 500 }).id),
      shout: takes(said, ({ send, player }, { word }) => void send('shouted', { player, word })),
    })
    .queries({ count: takes(said, ({ counts, player }, { word }) => [counts.get(player)?.count ?? 0, check(word)][0]) })
    .at('alarms.at', ({ alarms, counts }, { id, player, word }) => {
      alarms.delete(id);
      counts.add(player, { count: 100 });
      check(word);
    });
const local = words('regional');
const shared = words('linearizable').on(local, 'shouted', ({ counts }, { player, word }) => {
  counts.add(player, { count: 10 });
  check(word);
});
export default world({ shared, local }, { stock: [] });`;
}

/** Adds the convergent feature `notes`, whose command `note` and query `find` run the check. */
export function hangingStore(check: string): string {
  const notes = `feature('convergent', { seen: table({ player: t.player.key, count: t.counter }) })
    .commands({ note: takes(said, (_, { word }) => check(word)) })
    .queries({ find: takes(said, (_, { word }) => check(word)) })`;
  return hangingWorld(check).replace('{ shared, local }', `{ shared, local, notes: ${notes} }`);
}

type Calls = Record<
  string,
  Record<string, (args: { word: string }, options: CallOptions) => Promise<Outcome<unknown>>>
>;

/** Makes a call such as `shared.say`, and returns its value or the reason of its rejection. */
export type Speaker = (call: string, word?: string) => Promise<unknown>;

/** The player's client repeats each call until it's decided. Regional calls get `options`. */
export async function speaker(t: Ending, url: string | readonly string[], options: CallOptions = {}): Promise<Speaker> {
  const me = await connect(url, { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS }).enter();
  t.after(() => me.session.close());
  return async (call, word = 'a') => {
    const [feature = '', name = ''] = call.split('.');
    const outcome = await waitUntil(`${call} is decided`, async () => {
      const found = await (me as unknown as Calls)[feature]
        ?.[name]?.({ word }, feature === 'local' ? options : {})
        .catch(asRejection);
      return (found?.kind === 'done' || found?.kind === 'rejected') && found;
    });
    return outcome.kind === 'done' ? outcome.value : outcome.reason;
  };
}

type Watch = (args: { word: string }, shown: (value: unknown) => void, failed: (error: CallError) => void) => void;

/** A new player watches `shared.count`. Returns the first value, or the reason of its rejection. */
export async function firstShown(t: Ending, url: string, word: string): Promise<unknown> {
  const me = await connect(url, { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS }).enter();
  t.after(() => me.session.close());
  const shown: unknown[] = [];
  const { count } = (me as unknown as { shared: { count: { watch: Watch } } }).shared;
  count.watch(
    { word },
    (value) => shown.push(value),
    ({ reason }) => shown.push(reason),
  );
  await waitUntil('the live query shows something', () => shown.length > 0);
  return shown[0];
}

/** The client throws for a faulty call. */
function asRejection(cause: unknown): Outcome<unknown> {
  if (cause instanceof CallError) return { kind: 'rejected', reason: cause.reason };
  throw cause;
}
