// Which moves of an entry belong to which cause: a timer, the entry's command, or a command that came with an event.
//
// `entry-work` reports after each of them how many moves there are. `group-machine` writes the audit log with it.
import type { AttributedMoves, MoveSource } from '../../wire/staff/audit-log.ts';
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import type { NestedCommandHead } from './nested-context.ts';

/** As `runtime/applied-state` calls an entry of its own. */
const TIME: MoveSource = { call: 'time', player: 0, commandId: '' };
/** It names no command: a stock feature's, or several of a studio's. */
const EVENT: MoveSource = { call: '', player: 0, commandId: '' };

const NO_NAMES: readonly NamedMoves[] = [];

interface NamedMoves extends AttributedMoves {
  readonly from: number;
}

export class MoveAttribution {
  /** These names replace those of the shares. Where two overlap, the earlier one wins. */
  #named: readonly NamedMoves[] = NO_NAMES;
  readonly #heads: NestedCommandHead[] = [];
  readonly #shares: AttributedMoves[] = [];
  /** Of the heads, those whose moves have a share. */
  #shared = 0;
  /** Whose the entry is where it took events, and none of them names a command. */
  #event: MoveSource | undefined;

  get isUsed(): boolean {
    return this.#event !== undefined || this.#heads.length + this.#shares.length + this.#named.length > 0;
  }

  /** A command that did not come as the entry's own. */
  add({ session, number, player, call }: NestedCommandHead): void {
    this.#heads.push({ session, number, player, call });
  }

  /** The work that was due is done, and there are so many moves. */
  timePassed(moves: number): void {
    this.#share(TIME, moves);
  }

  /** The moves between these two counts belong to a timer's rule, except those that the rule has named itself. */
  name({ call, commandId }: Omit<MoveSource, 'player'>, from: number, upTo: number): void {
    // A rule that rejects has taken its moves back.
    if ((this.#named.at(-1)?.upTo ?? 0) > upTo) this.#named = this.#named.filter((each) => each.upTo <= upTo);
    if (upTo > from) this.#named = [...this.#named, { call, player: 0, commandId, from, upTo }];
  }

  /** The moves so far belong to this command, and not to the rules that it's about to start. */
  movedBy(command: NestedCommandHead, moves: number): void {
    this.#share(moveSourceOf(command), moves);
  }

  /** `name`: of a studio's event, which mostly names no command. */
  eventTaken(moves: number, name: string): void {
    const event = { ...EVENT, call: name };
    this.#event = this.#event === undefined || this.#event.call === name ? event : EVENT;
    this.#share(together(this.#heads.slice(this.#shared), event), moves);
    this.#shared = this.#heads.length;
  }

  /** A shard with homes has decided a command. It's `undefined` if it changed nothing. As in one log, a nested command wins. */
  jobDecided(moves: number, command: NestedCommandHead | undefined): void {
    if (command === undefined) return void (this.#heads.length = this.#shared);
    if (this.#heads.length === this.#shared) this.add(command);
    this.eventTaken(moves, '');
  }

  /** To be called before what may be done anew; the answer is to be called then. */
  mark(): () => void {
    const [heads, shares, shared, event] = [this.#heads.length, this.#shares.length, this.#shared, this.#event];
    const named = this.#named;
    return () => {
      this.#named = named;
      this.#heads.length = heads;
      this.#shares.length = shares;
      this.#shared = shared;
      this.#event = event;
    };
  }

  /** Of the entry of this command, with so many moves in all. */
  of(
    command: CommandEnvelope | undefined,
    moves: number,
  ): MoveSource & { readonly shares?: readonly AttributedMoves[] } {
    const own = this.#event ?? (command === undefined ? EVENT : moveSourceOf(command));
    const all = this.#heads.length === 0 ? own : together(this.#heads, own);
    // As nearly always: one command, and nothing else.
    if (this.#shares.length === 0 && this.#named.length === 0) return all;
    // What is sent home at the end of an entry belongs to what came last.
    this.#share(this.#event === undefined ? all : (this.#shares.at(-1) ?? this.#event), moves);
    const shares = this.#named.length === 0 ? this.#shares : withNames(this.#shares, this.#named);
    return shares.some((share) => !isSame(share, all)) ? { ...all, shares } : all;
  }

  #share({ call, player, commandId }: MoveSource, upTo: number): void {
    if (upTo > (this.#shares.at(-1)?.upTo ?? 0)) this.#shares.push({ call, player, commandId, upTo });
  }
}

function withNames(shares: readonly AttributedMoves[], named: readonly NamedMoves[]): readonly AttributedMoves[] {
  const sources: MoveSource[] = [];
  for (const share of shares) while (sources.length < share.upTo) sources.push(share);
  for (const each of named.toReversed()) sources.fill(each, each.from, each.upTo);
  return sources.flatMap((source, at) => {
    const [{ call, player, commandId }, next] = [source, sources[at + 1]];
    return next !== undefined && isSame(source, next) ? [] : [{ call, player, commandId, upTo: at + 1 }];
  });
}

function moveSourceOf({ session, number, player, call }: NestedCommandHead): MoveSource {
  return { call, player, commandId: session === 0 ? '' : `${session}.${number}` };
}

/** Several are named as far as they are alike, with the ids of all. */
function together(heads: readonly NestedCommandHead[], none: MoveSource): MoveSource {
  const movers = heads.map(moveSourceOf);
  const [first] = movers;
  if (first === undefined) return none;
  return {
    call: movers.every(({ call }) => call === first.call) ? first.call : none.call,
    player: movers.every(({ player }) => player === first.player) ? first.player : 0,
    commandId: movers.flatMap(({ commandId }) => (commandId === '' ? [] : [commandId])).join(' '),
  };
}

function isSame(one: MoveSource, other: MoveSource): boolean {
  return one.call === other.call && one.player === other.player && one.commandId === other.commandId;
}
