// What a gift to many players costs the log of the economy: entries, bytes, processor time, and memory.
//
// In one process, without disks and links. Its words are numbers of players. The log of staff calls has the same bytes once more.
import { PARTS_MAX, PlayerSet } from '../src/wire/player-sets.ts';
import { encodeCommand, OF_A_SERVICE, serviceQuery, serviceValue } from '../src/wire/calls/command.ts';
import { encodeWith } from '../src/wire/schema.ts';
import type { Feature } from '../src/world/core/feature.ts';
import { gifts } from '../src/system/gifts.ts';
import { callOf } from '../src/world/core/named-calls.ts';
import { mustApply, mustEqual } from './proof.ts';
import { realLog } from './real-log.ts';
import { spread, table } from './spread.ts';

const NOW_MS = 1_700_000_000_000;
const TAKERS = 1_000;
const PLAYERS: readonly number[] = [10_000, 100_000, 1_000_000];

export function benchGift(rounds: number, words: readonly string[]): Promise<void> {
  const counts = words.length > 0 ? words.map(Number) : PLAYERS;
  process.stdout.write(table(counts.map((players) => rowOf(players, rounds))));
  return Promise.resolve();
}

function rowOf(players: number, rounds: number): Readonly<Record<string, string>> {
  const sending: number[] = [];
  const taking: number[] = [];
  let [entries, bytes, saved] = [0, 0, 0];
  for (let round = 0; round < rounds; round++) {
    const machine = realLog('economy');
    let index = 0;
    [entries, bytes] = [0, 0];
    const apply = (command: Uint8Array): Uint8Array => mustApply(machine, { index: ++index, timeMs: NOW_MS, command });
    for (let player = 1; player <= TAKERS; player++) {
      const session = {
        session: 2 * players + player,
        sessionExpiresAtMs: 2 * NOW_MS,
        number: 1,
        answeredBelow: 1,
        player,
      };
      apply(encodeCommand({ ...session, call: 'holdings.open', args: new Uint8Array(0) }));
    }
    const before = machine.snapshot().length;
    const { parts } = new PlayerSet(Array.from({ length: players }, (_, place) => place + 1));
    const send = (command: Uint8Array): void => {
      apply(command);
      entries += 1;
      bytes += command.length;
    };
    sending.push(
      timed(() => {
        for (let first = 0; first < parts.length; first += PARTS_MAX)
          send(ask('address', { list: 'a list', parts: parts.slice(first, first + PARTS_MAX) }));
        send(
          ask('open', { gift: 1, players, text: 'Sorry for the restart.', gold: 100, items: ['lantern'], days: 30 }),
        );
      }),
    );
    saved = machine.snapshot().length - before;
    const takes = Array.from({ length: TAKERS }, (_, place) => ask('take', { gift: 1 }, place + 1));
    taking.push((timed(() => takes.forEach(apply)) * 1_000) / TAKERS);
    const sent = callOf<null, readonly { readonly left: number }[]>(gifts as Feature, 'sent');
    const [gift] = serviceValue(sent, machine.query(serviceQuery(sent, null), index, NOW_MS)) ?? [];
    mustEqual('the number of players who have the gift left', gift?.left, players - TAKERS);
  }
  return {
    players: String(players),
    entries: String(entries),
    'kB in the log': (bytes / 1_000).toFixed(1),
    'kB in a snapshot': (saved / 1_000).toFixed(1),
    'ms to send': spread(sending),
    'µs to take': spread(taking),
  };
}

function ask(call: string, args: object, player = 0): Uint8Array {
  const { shape } = callOf<object, unknown>(gifts as Feature, call);
  const session =
    player === 0
      ? OF_A_SERVICE
      : { session: player, sessionExpiresAtMs: 2 * NOW_MS, number: 1, answeredBelow: 1, player };
  return encodeCommand({ ...session, call: `gifts.${call}`, args: encodeWith(shape.args, args) });
}

/** Processor time in milliseconds. */
function timed(work: () => void): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}
