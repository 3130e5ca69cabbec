// The guilds' log and copies of the roster, with what they say to each other carried when the test says so.
import { decodeReply, encodeQuery } from '../../src/wire/calls/command.ts';
import { pendingEvents, trimEvents } from '../../src/wire/events/events.ts';
import { decodeWith, encodeWith } from '../../src/wire/schema.ts';
import { STORE } from '../../src/wire/calls/levels.ts';
import { guilds } from '../../src/stock/guilds.ts';
import { names } from '../../src/system/names.ts';
import { registrar } from '../../src/stock/registrar.ts';
import { type OwnWish, roster, type RosterMember, type Wish } from '../../src/stock/roster.ts';
import { AskedCopies } from './asked-copies.ts';
import { AskedGroup, reasonOf, serviceCommand } from './asked-group.ts';
import { NOWHERE } from './entry-context.ts';

const GUILD = 3;

export class RosteredGuilds {
  readonly log: AskedGroup = new AskedGroup([names, guilds, registrar], { ...NOWHERE, number: GUILD });
  readonly world: AskedCopies;

  constructor(copies = 2) {
    this.world = new AskedCopies([roster], copies);
  }

  /** Player 1 founds one, the others join; all copies know. Answers its number. */
  found(...members: readonly number[]): number {
    const answer = this.log.ask(1, 'guilds.found', { name: 'Sea Wolves' });
    const { guild } = (answer as { readonly value: { readonly guild: number } }).value;
    for (const player of members) this.join(player, guild);
    this.notify(0);
    this.world.join();
    return guild;
  }

  join(player: number, guild: number): void {
    this.act(1, 'invite', { player });
    this.act(player, 'accept', { guild });
  }

  /** In the log, right now. */
  act(by: number, call: string, args: unknown = null): string {
    this.wait(1_000);
    return reasonOf(this.log.ask(by, `guilds.${call}`, args));
  }

  wait(ms: number): void {
    this.log.timeMs += ms;
    this.world.timeMs += ms;
  }

  /** What the log has for the store arrives at one copy: in order, or in the one that is given. */
  notify(copy: number, ordered: <Event>(events: readonly Event[]) => readonly Event[] = (events) => events): void {
    for (let batch = this.#pending(); batch !== undefined; batch = this.#pending()) {
      this.world.deliver(copy, { origin: GUILD, events: ordered(batch.events) });
      const upTo = batch.events.at(-1)?.number ?? 0;
      this.log.apply(serviceCommand('events.trim', encodeWith(trimEvents.args, { to: STORE, upTo })));
    }
  }

  /** What the log has for the store is lost. */
  lose(): void {
    for (let batch = this.#pending(); batch !== undefined; batch = this.#pending()) {
      const upTo = batch.events.at(-1)?.number ?? 0;
      this.log.apply(serviceCommand('events.trim', encodeWith(trimEvents.args, { to: STORE, upTo })));
    }
  }

  /** One copy does the errands that it knows of; it may forget that it has. */
  run(copy: number, isSettled = true): void {
    for (const { id, call, args } of this.world.errands(copy)) {
      this.log.apply(serviceCommand(call, args));
      if (isSettled) this.world.settle(copy, id);
    }
  }

  members(copy: number, guild: number): readonly RosterMember[] {
    const { members } = this.world.value(copy, 9, 'roster.members', { guild, after: 0 }) as {
      readonly members: readonly RosterMember[];
    };
    return members;
  }

  /** By player, as the roster has them. */
  ranks(copy: number, guild: number): Readonly<Record<number, string>> {
    return Object.fromEntries(this.members(copy, guild).map(({ player, rank }) => [player, rank]));
  }

  /** The same, as the log has them. */
  truth(guild: number): Readonly<Record<number, string>> {
    const answer = this.log.query(9, 'guilds.members', { guild, after: 0 });
    if (answer.kind === 'rejected') return {};
    const { members } = answer.value as {
      readonly members: readonly { readonly player: number; readonly rank: string }[];
    };
    return Object.fromEntries(
      members.toSorted((a, b) => a.player - b.player).map(({ player, rank }) => [player, rank]),
    );
  }

  pending(copy: number, guild: number): readonly Wish[] {
    return this.world.value(copy, 9, 'roster.pending', { guild }) as readonly Wish[];
  }

  wishes(copy: number, player: number): readonly OwnWish[] {
    return this.world.value(copy, player, 'roster.wishes') as readonly OwnWish[];
  }

  wish(copy: number, by: number, call: string, args: unknown = null): string {
    this.wait(1_000);
    return reasonOf(this.world.ask(copy, by, `roster.${call}`, args));
  }

  #pending(): { readonly events: readonly { readonly number: number; readonly body: Uint8Array }[] } | undefined {
    const args = encodeWith(pendingEvents.args, { committed: this.log.index, busy: [], taken: [] });
    const request = encodeQuery({ player: 0, call: 'events.pending', args });
    const reply = decodeReply(this.log.machine.query(request, this.log.index, this.log.timeMs));
    if (reply.kind === 'rejected') throw new Error(`refused: ${reply.reason}`);
    return decodeWith(pendingEvents.value, reply.value).find(({ to }) => to === STORE);
  }
}
