// What the economy's tables cost, beside the states that 05569ab wrote by hand: the same calls of both, in one process.
//
// The state alone, without the log around it, except where a whole entry is named. Each round does the same work with each
// of them; which comes first changes from round to round.
import { ByteReader, joined } from '../src/base/bytes.ts';
import { playerId } from '../src/base/id.ts';
import { Random } from '../src/base/random.ts';
import type { StateMachine } from '../src/protocols/state-machine.ts';
import { decodeReply, encodeCommand, OF_A_SERVICE } from '../src/wire/calls/command.ts';
import { trimEvents } from '../src/wire/events/events.ts';
import { STORE } from '../src/wire/calls/levels.ts';
import { encodeWith, integer, nothing, object } from '../src/wire/schema.ts';
import * as registry from '../src/presets/registry.ts';
import { onlyThese } from '../src/world/core/feature-versions.ts';
import { type Command, command, type CommandContext, type Feature } from '../src/world/core/feature.ts';
import type { Ledger } from '../src/world/ledger/ledger.ts';
import { give } from '../src/system/trade.ts';
import { createVersionedMachine } from '../src/world/group-machine.ts';
import { formerCode, type StockCode } from '../test/released/former-code.ts';
import { entryContext, NOWHERE } from '../test/support/entry-context.ts';
import { heapBytes } from './heap.ts';
import { mustBeDone, mustEqual } from './proof.ts';
import { spread, table } from './spread.ts';

const RELEASE = '05569ab';
const PLAYERS = 100_000;
const CALLS = 50_000;
/** With three items each, a million rows. */
const SAVED_PLAYERS = 250_000;
/** What may happen while a snapshot is written, for each of its slices. */
const GIFTS_PER_SLICE = 50;

/** Its words are parts of what is measured, such as `gift`; everything when there are none. */
export async function benchTables(rounds: number, words: readonly string[]): Promise<void> {
  const codes = [
    await formerCode(RELEASE),
    { stockFeatures: registry.stockFeatures, onlyThese, createVersionedMachine },
  ] as const;
  const works: readonly (readonly [string, (code: StockCode) => Work])[] = [
    ['a gift of gold, ns', (code) => gifts(code, 0)],
    ['a gift of gold and an item, ns', (code) => gifts(code, 1)],
    ['a parcel claimed and left, ns', parcels],
    ['a whole entry with a gift, ns', entries],
    ['a whole entry with a letter, ns', letters],
    ['a whole entry with a bid, ns', bids],
    ['a whole entry with a parcel, ns', landGiven],
    ['a whole entry with a guild call, ns', guildCalls],
    ['a call that throws, ns', exceptions],
  ];
  const isAsked = (what: string): boolean => words.length === 0 || words.some((word) => what.includes(word));
  const rows: Row[] = [];
  if (isAsked('memory')) rows.push(...measured('memory of a player with three items, bytes', [codes.map(memoryOf)]));
  for (const [what, workOf] of works) if (isAsked(what)) rows.push(...compared(what, rounds, codes.map(workOf)));
  if (isAsked('snapshot')) rows.push(...snapshots(rounds, codes));
  process.stdout.write(table(rows, 'CPU time, min / median / max'));
}

type Row = Readonly<Record<string, string>>;

/** Does some work once, and returns how many calls that were. */
type Work = () => number;

function compared(what: string, rounds: number, works: readonly Work[]): readonly Row[] {
  const runs: number[][] = [];
  // The first two show the engine what is to come.
  for (let round = -2; round < rounds; round++) {
    const times: number[] = [];
    for (let turn = 0; turn < works.length; turn++) {
      const place = (turn + round + 2) % works.length;
      const beganMs = cpuMs();
      const calls = works[place]?.() ?? 1;
      times[place] = ((cpuMs() - beganMs) * 1e6) / calls;
    }
    if (round >= 0) runs.push(times);
  }
  process.stderr.write(`${what}: done\n`);
  return measured(what, runs);
}

/** One line: what both came to, and how many times the former the tables did in each run. */
function measured(what: string, runs: readonly (readonly number[])[]): readonly Row[] {
  const of = (place: number): number[] => runs.map((run) => run[place] ?? Number.NaN);
  const times = runs.map(([former = Number.NaN, tables = Number.NaN]) => tables / former);
  return [{ what, [RELEASE]: spread(of(0)), tables: spread(of(1)), 'times as much': spread(times) }];
}

/** The features of an economy with their states, called without a log. */
class Economy {
  readonly #features: ReadonlyMap<string, Feature>;
  readonly #states = new Map<string, unknown>();
  #order = 0;

  constructor({ stockFeatures }: StockCode, players: number) {
    const features = ['holdings', 'trade', 'land'].map(
      (name) => stockFeatures.find((feature) => feature.name === name) as Feature,
    );
    this.#features = new Map(features.map((feature) => [feature.name, feature]));
    for (const feature of features) this.#states.set(feature.name, feature.create(this.#states));
    for (let player = 1; player <= players; player++) this.call('holdings.open', player, null);
  }

  get ledger(): Ledger {
    return this.#states.get('holdings') as Ledger;
  }

  /** One entry: the call, and what the log asks for at its end. */
  call(name: string, player: number, args: unknown): unknown {
    this.#order += 1;
    const [of = '', call = ''] = name.split('.');
    const context: CommandContext = { ...entryContext(this.#order, 1_000), player: playerId(player) };
    const decision = this.#features.get(of)?.commands[call]?.apply(this.#states.get(of), args, context);
    if (decision?.kind !== 'done') throw new Error(`${name} of player ${player}: ${JSON.stringify(decision)}`);
    for (const [feature, { undoLog, moves, facts }] of this.#features) {
      const state = this.#states.get(feature);
      undoLog?.(state).commit();
      moves?.(state);
      facts?.(state);
    }
    return decision.value;
  }
}

/** To a player and back, so that it can go on for ever. */
function gifts(code: StockCode, items: number): Work {
  const economy = new Economy(code, PLAYERS);
  const random = new Random('gifts');
  const pairs = Array.from({ length: CALLS / 2 }, () => {
    const from = random.integer(1, PLAYERS);
    return { from, to: (from % PLAYERS) + 1, gold: 5, items: items === 0 ? [] : [from * 3] };
  });
  return () => {
    for (const { from, to, ...gift } of pairs) {
      economy.call('trade.give', from, { to, ...gift });
      economy.call('trade.give', to, { to: from, ...gift });
    }
    return CALLS;
  };
}

/** Among as many that stay. */
function parcels(code: StockCode): Work {
  const economy = new Economy(code, PLAYERS);
  const { ledger } = economy;
  const at = (n: number): object => {
    return {
      cell: `8a${n.toString(16).padStart(10, '0')}fff`,
      isLand: true,
      place: { lat: 470_000_000 + n, lon: 80_000_000 },
    };
  };
  for (let n = 1; n <= CALLS; n++) {
    const holder = ledger.holder(n);
    if (holder !== undefined) ledger.move(ledger.mint, holder.gold, 1_000_000);
    economy.call('land.claim', n, { at: at(n) });
  }
  return () => {
    for (let n = 1; n <= CALLS; n++) economy.call('land.claim', n, { at: at(CALLS + n) });
    for (let n = 1; n <= CALLS; n++) economy.call('land.leave', n, { at: at(CALLS + n) });
    return CALLS;
  };
}

/** A log with holdings, trade and one more, as a group's copies have it. */
class Log {
  readonly machine: StateMachine;
  index = 0;

  constructor(
    { stockFeatures, onlyThese: rulesOf, createVersionedMachine: create }: StockCode,
    others: readonly Feature[],
    more: readonly string[] = ['mail'],
  ) {
    const stock = stockFeatures.filter(({ name }) => ['holdings', 'trade', ...more].includes(name));
    // Without events, whose outboxes the economy of one log has no use for. Guilds send some.
    const withoutEvents = (feature: Feature): Feature =>
      Object.create(feature, { events: { value: undefined } }) as Feature;
    const features = more.includes('guilds') ? [...stock, ...others] : [...stock, ...others].map(withoutEvents);
    this.machine = create(rulesOf(features), NOWHERE).machine;
    for (let player = 1; player <= PLAYERS; player++) this.apply(player, 'holdings.open', new Uint8Array(0));
  }

  apply(player: number, call: string, args: Uint8Array): void {
    this.index += 1;
    const number = this.index;
    const head = { session: player, sessionExpiresAtMs: 9e12, number, answeredBelow: number, player };
    const { reply } = this.machine.apply({
      index: this.index,
      timeMs: 1_000,
      command: encodeCommand({ ...head, call, args }),
    });
    if (call !== 'fragile.fail') return void mustBeDone(call, decodeReply(reply));
    mustEqual('the outcome of a call that throws', decodeReply(reply).kind, 'rejected');
  }

  /** Other logs have taken its events. */
  trim(): void {
    this.index += 1;
    const args = encodeWith(trimEvents.args, { to: STORE, upTo: Number.MAX_SAFE_INTEGER });
    this.machine.apply({
      index: this.index,
      timeMs: 1_000,
      command: encodeCommand({ ...OF_A_SERVICE, call: 'events.trim', args }),
    });
  }
}

function entries(code: StockCode): Work {
  const log = new Log(code, []);
  // A prime step picks nobody twice: a player can give their item only once.
  const some = Array.from({ length: CALLS }, (_, place) => 1 + ((place * 7_919) % PLAYERS));
  return () => {
    for (const from of some)
      log.apply(from, 'trade.give', encodeWith(give.args, { to: (from % PLAYERS) + 1, gold: 0, items: [from * 3] }));
    for (const from of some)
      log.apply((from % PLAYERS) + 1, 'trade.give', encodeWith(give.args, { to: from, gold: 0, items: [from * 3] }));
    return 2 * CALLS;
  };
}

/** Each is sent, and returned by whom it is for. */
function letters(code: StockCode): Work {
  const log = new Log(code, []);
  const [mail] = code.stockFeatures.filter(({ name }) => name === 'mail') as [Feature];
  const { args: sent } = mail.commands['send'] as Command;
  const number = object({ letter: integer(0, Number.MAX_SAFE_INTEGER) });
  return () => {
    for (let from = 1; from <= CALLS; from++) {
      log.apply(from, 'mail.send', encodeWith(sent, { to: from + 1, text: 'for you', gold: 5, items: [from * 3] }));
      log.apply(from + 1, 'mail.return', encodeWith(number, { letter: log.index }));
    }
    return 2 * CALLS;
  };
}

/** Each outbids the one before, on one of many lots. */
function bids(code: StockCode): Work {
  const log = new Log(code, [], ['auctions']);
  const [auctions] = code.stockFeatures.filter(({ name }) => name === 'auctions') as [Feature];
  const { open, bid } = auctions.commands as Readonly<Record<string, Command>>;
  if (open === undefined || bid === undefined) throw new Error('lots are opened and bid on');
  const lots: number[] = [];
  for (let seller = 1; seller <= CALLS; seller++) {
    log.apply(seller, 'auctions.open', encodeWith(open.args, { items: [seller * 3], gold: 1, forMs: 86_400_000 }));
    lots.push(log.index);
  }
  let gold = 0;
  return () => {
    gold += 1;
    for (const [place, lot] of lots.entries())
      log.apply(((place + gold) % PLAYERS) + 2, 'auctions.bid', encodeWith(bid.args, { lot, gold }));
    return CALLS;
  };
}

/** Each goes to the next player. */
function landGiven(code: StockCode): Work {
  const log = new Log(code, [], ['land']);
  const at = (n: number): object => ({
    cell: `8a${n.toString(16).padStart(10, '0')}fff`,
    isLand: true,
    place: { lat: 470_000_000 + n, lon: 80_000_000 },
  });
  for (let n = 1; n <= CALLS; n++) log.apply(n, 'land.claim', argsOf(code, 'land.claim', { at: at(n) }));
  let owner = 0;
  return () => {
    owner += 1;
    for (let n = 1; n <= CALLS; n++)
      log.apply(n + owner - 1, 'land.give', argsOf(code, 'land.give', { at: at(n), to: n + owner }));
    return CALLS;
  };
}

/** Players are invited, join and are kicked. */
function guildCalls(code: StockCode): Work {
  const log = new Log(code, [], ['names', 'guilds']);
  const guilds: number[] = [];
  const call = (player: number, name: string, args: unknown): void => {
    if (log.index % 64 === 0) log.trim();
    log.apply(player, `guilds.${name}`, argsOf(code, `guilds.${name}`, args));
  };
  for (let leader = 1; leader <= CALLS / 5; leader++) {
    call(leader, 'found', { name: `The ${leader} wolves` });
    guilds.push(log.index);
  }
  return () => {
    for (const [place, guild] of guilds.entries()) {
      const [leader, player] = [place + 1, place + CALLS];
      call(leader, 'invite', { player });
      call(player, 'accept', { guild });
      call(leader, 'kick', { player });
    }
    return 3 * guilds.length;
  };
}

function argsOf({ stockFeatures }: StockCode, name: string, args: unknown): Uint8Array {
  const [feature = '', call = ''] = name.split('.');
  const found = stockFeatures.find((each) => each.name === feature)?.commands[call];
  if (found === undefined) throw new Error(`there is no ${name}`);
  return encodeWith(found.args, args);
}

/** Of a studio's feature that has moved gold by then. */
function exceptions(code: StockCode): Work {
  const fail = command(
    'player',
    { args: nothing, value: nothing, refusals: [] },
    (ledger: Ledger, _none, { player }) => {
      const holder = ledger.holder(player);
      if (holder !== undefined) ledger.move(holder.gold, ledger.mint, 1);
      throw new Error('as studios do');
    },
  );
  const fragile: Feature<Ledger> = {
    name: 'fragile',
    promise: 'linearizable',
    version: 1,
    needs: ['holdings'],
    commands: { fail },
    queries: {},
    create: (needed) => needed.get('holdings') as Ledger,
    advance() {},
    undoLog: (ledger) => ledger.undoLog,
    save() {},
    *load(_reader, needed) {
      return needed.get('holdings') as Ledger;
    },
  };
  const log = new Log(code, [fragile as Feature]);
  // As after a checkpoint: what was done since the last one is kept to be done again.
  log.machine.restore(log.machine.snapshot());
  const calls = code.stockFeatures.some(({ undoLog }) => undoLog !== undefined) ? 10_000 : 1;
  let player = 0;
  return () => {
    for (let call = 0; call < calls; call++) log.apply((player++ % PLAYERS) + 1, 'fragile.fail', new Uint8Array(0));
    return calls;
  };
}

function memoryOf(code: StockCode): number {
  const before = heapBytes();
  const economy = new Economy(code, PLAYERS);
  const bytes = heapBytes() - before;
  return bytes / economy.ledger.players;
}

/** A million rows, saved while gifts go on, and loaded. */
function snapshots(rounds: number, codes: readonly StockCode[]): readonly Row[] {
  const economies = codes.map((code) => ({ code, economy: new Economy(code, SAVED_PLAYERS) }));
  const figures = { saved: [], savedSlice: [], loaded: [], loadedSlice: [] } as Record<string, number[][]>;
  for (let round = 0; round <= rounds; round++) {
    const costs = economies.map(({ code, economy }) => {
      const random = new Random(`snapshot ${round}`);
      const work = holdingsOf(code).slices?.(economy.ledger) as Generator<undefined, readonly Uint8Array[]>;
      const saved = inSlices(work, () => {
        for (let gift = 0; gift < GIFTS_PER_SLICE; gift++) {
          const from = random.integer(1, SAVED_PLAYERS);
          economy.call('trade.give', from, { to: (from % SAVED_PLAYERS) + 1, gold: 1, items: [] });
        }
      });
      const loaded = inSlices(holdingsOf(code).load(new ByteReader(joined(saved.result)), new Map()), () => {});
      return { saved: saved.allMs, savedSlice: saved.longestMs, loaded: loaded.allMs, loadedSlice: loaded.longestMs };
    });
    if (round > 0)
      for (const [name, runs] of Object.entries(figures))
        runs.push(costs.map((cost) => cost[name as keyof typeof cost]));
  }
  const rows = `${(SAVED_PLAYERS * 4) / 1e6} million rows`;
  return [
    ...measured(`a snapshot of ${rows}, longest slice, ms`, figures['savedSlice'] ?? []),
    ...measured(`the same in all, ms`, figures['saved'] ?? []),
    ...measured(`load of ${rows}, longest slice, ms`, figures['loadedSlice'] ?? []),
    ...measured(`the same in all, ms`, figures['loaded'] ?? []),
  ];
}

function inSlices<Result>(
  work: Generator<undefined, Result>,
  between: () => void,
): { readonly result: Result; readonly allMs: number; readonly longestMs: number } {
  let [allMs, longestMs] = [0, 0];
  for (;;) {
    const beganMs = ownMs();
    const step = work.next();
    const tookMs = ownMs() - beganMs;
    allMs += tookMs;
    longestMs = Math.max(longestMs, tookMs);
    if (step.done === true) return { result: step.value, allMs, longestMs };
    between();
  }
}

function holdingsOf({ stockFeatures }: StockCode): Feature<Ledger> {
  return stockFeatures.find(({ name }) => name === 'holdings') as Feature<Ledger>;
}

/** Of all threads, the collector's too. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** Of the thread that everybody waits for. */
function ownMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}
