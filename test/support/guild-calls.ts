// Random calls of guilds, mostly possible, with the economy's answers about their gold.
import type { Random } from '../../src/base/random.ts';
import { deliverEvents, encodeEvent } from '../../src/wire/events/events.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { goldCollected, goldPaid } from '../../src/system/events/treasury-events.ts';
import type { Answer } from './asked-group.ts';

export interface GuildCall {
  readonly player: number;
  readonly call: string;
  readonly args: unknown;
}

const ECONOMY = 2;
/** Some can be taken for one another. */
const NAMES = ['Wolves', 'WOLVES', 'Wоlves', 'Bears', 'Foxes', 'F0xes', 'Волки'];
const OF_A_PLAYER = ['invite', 'promote', 'demote', 'kick', 'handOver', 'uninvite', 'ban', 'unban'];
const OFTEN = [
  'invite',
  'invite',
  'accept',
  'accept',
  'accept',
  'accept',
  'promote',
  'promote',
  'demote',
  'demote',
  'decline',
];
const CALLS = [
  ...OF_A_PLAYER,
  ...OFTEN,
  'decline',
  'found',
  'rename',
  'leave',
  'disband',
  'deposit',
  'withdraw',
  'claim',
];
const REMEMBERED = 3;

export class GuildCalls {
  readonly #random: Random;
  readonly #players: number;
  /** Those that were founded last, with their founders. */
  #guilds: readonly { readonly guild: number; readonly founder: number }[] = [{ guild: 1, founder: 1 }];
  /** What the economy has not answered yet, oldest first. */
  readonly #asked: {
    readonly event: typeof goldCollected;
    readonly guild: number;
    readonly player: number;
    readonly gold: number;
  }[] = [];
  #answers = 0;

  constructor(random: Random, players: number) {
    this.#random = random;
    this.#players = players;
  }

  next(): GuildCall {
    const random = this.#random;
    const player = random.integer(1, this.#players);
    const { guild, founder } = random.pick(this.#guilds) ?? { guild: 1, founder: 1 };
    const call = random.pick(CALLS) ?? '';
    if (OF_A_PLAYER.includes(call)) {
      // Whoever founded a guild may mostly do it.
      const by = random.chance(2, 3) ? founder : player;
      return { player: by, call: `guilds.${call}`, args: { player: random.integer(1, this.#players) } };
    }
    if (call === 'accept' || call === 'decline') return { player, call: `guilds.${call}`, args: { guild } };
    if (call === 'found' || call === 'rename')
      return { player, call: `guilds.${call}`, args: { name: random.pick(NAMES) } };
    if (call === 'deposit' || call === 'withdraw')
      return { player, call: `guilds.${call}`, args: { gold: random.integer(1, 9) } };
    if (call === 'claim') return { player, call: 'names.claim', args: { name: `Player ${player}` } };
    return { player, call: `guilds.${call}`, args: null };
  }

  answered({ player, call, args }: GuildCall, answer: Answer, guildOf: (player: number) => number): void {
    if (answer.kind !== 'done') return;
    if (call === 'guilds.found')
      this.#guilds = [...this.#guilds, { guild: answer.order, founder: player }].slice(-REMEMBERED);
    if (call !== 'guilds.deposit' && call !== 'guilds.withdraw') return;
    const event = call === 'guilds.deposit' ? goldCollected : goldPaid;
    this.#asked.push({ event, player, guild: guildOf(player), ...(args as { readonly gold: number }) });
  }

  /** What the economy says next, for `events.deliver`; `undefined` while it owes nothing. */
  nextAnswer(): Uint8Array | undefined {
    const asked = this.#asked.shift();
    if (asked === undefined) return undefined;
    this.#answers += 1;
    const { event, ...gold } = asked;
    const reason = this.#random.chance(1, 4) ? 'not-open' : '';
    const events = [{ number: this.#answers, body: encodeEvent(event, { ...gold, reason }) }];
    return encodeWith(deliverEvents.args, { origin: ECONOMY, events });
  }
}
