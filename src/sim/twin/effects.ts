// Notes what one run of a rule does, and says how two runs differ.
//
// `divided-log.ts` and `whole-log.ts` watch their rules with the same class, so both sides are measured alike.
import { nestedContextOf } from '../../world/core/nested-context.ts';
import type { Decision } from '../../base/errors.ts';
import { shortened } from '../../base/shortened.ts';
import { type RoutedEvent, routedEvent } from '../../wire/economy/homes.ts';
import { AWAITS_REPLY } from '../../wire/events/requests.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import type { Ledger } from '../../world/ledger/ledger.ts';
import { STAYS } from '../../world/maps/stays.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';
import { intercept } from './intercept.ts';
import type { TwinDifference } from './twin-report.ts';
import { joined, type JoinedOrder } from '../../wire/economy/orders.ts';

const SHOWN_MAX = 300;
/** A long value is shown from this many characters before its first difference. */
const SHOWN_BEFORE = 80;
const THROWS = 'an exception';

export interface SentEvent {
  readonly name: string;
  readonly value: string;
  readonly to: number;
  /** A region wraps an event for each handler apart, if it sends the event to a player's home. */
  readonly routed?: RoutedEvent | undefined;
}

export interface WrittenRow {
  readonly table: string;
  readonly key: Value;
  /** It's `undefined` if the rule deleted the row. */
  readonly row: object | undefined;
}

export interface Effects {
  /** It's `undefined` if the rule threw. */
  decision: Decision<unknown> | undefined;
  answer: string;
  cause: unknown;
  pushes: string[];
  events: SentEvent[];
  rows: WrittenRow[];
  goods: string[];
  /** Has the rows that the rule found, for each table that it used. */
  readonly found: Map<Table, Set<object>>;
  /** Has those of them that it asked for by key. */
  readonly foundByKey: Set<object>;
}

export function noEffects(): Effects {
  const lists = { pushes: [], events: [], rows: [], goods: [] };
  return { decision: undefined, answer: THROWS, cause: undefined, ...lists, found: new Map(), foundByKey: new Set() };
}

export class EffectWatch {
  ledger: Ledger | undefined;
  #now: Effects | undefined;
  readonly #written = new Map<Table, Set<Value>>();

  /** Reports the table's use from now on. */
  follow(table: Table): void {
    for (const name of ['insert', 'put', 'update', 'updateLast'] as const)
      intercept(table, name, (write, ..._words) => this.#wrote(table, write()));
    intercept(table, 'delete', (remove, key) => {
      const row = table.get(key);
      if (row !== undefined) this.#wrote(table, row);
      return remove();
    });
    for (const name of ['get', 'has', 'count', 'by', 'inOrder', 'first', 'newest'] as const)
      intercept(table, name, (read, ..._words) => this.#found(table, read(), name === 'get'));
  }

  /** Returns a context that also notes pushes and events. */
  heard<Context extends EntryContext>(context: Context): Context {
    const outputs: Pick<EntryContext, 'tell' | 'tellRegion' | 'emit'> = {
      tell: (player, push, value) => {
        this.#now?.pushes.push(`${push}(${textOf(value)}) to player ${player}`);
        context.tell(player, push, value);
      },
      tellRegion: (push, value) => {
        this.#now?.pushes.push(`${push}(${textOf(value)}) to the region`);
        context.tellRegion(push, value);
      },
      emit: (event, args, how) => {
        const isSent = context.emit(event, args, how);
        const routed = event.name === routedEvent.name ? (args as RoutedEvent) : undefined;
        const compared = event.name === joined.name ? unnamed(args as JoinedOrder) : args;
        if (isSent)
          this.#now?.events.push({ name: event.name, value: routed ? '' : textOf(compared), to: how.to, routed });
        return isSent;
      },
    };
    if (!('within' in context)) return { ...context, ...outputs };
    const within = nestedContextOf(context);
    return { ...context, ...outputs, within: { ...within, mark: () => this.#forgetting(within.mark()) } };
  }

  /** A rule that holds its calls back undoes them, and goes on. */
  #forgetting(takeBack: () => void): () => void {
    const { pushes, events } = this.#now ?? noEffects();
    const [told, sent] = [pushes.length, events.length];
    return () => {
      pushes.splice(told);
      events.splice(sent);
      takeBack();
    };
  }

  /** Runs a rule, and fills in its effects. It catches the rule's exception. */
  run(effects: Effects, rule: () => Decision<unknown>): void {
    const moved = this.ledger?.moves.length ?? 0;
    this.#written.clear();
    this.#now = effects;
    try {
      const decision = rule();
      Object.assign(effects, { answer: answerOf(decision), decision });
    } catch (cause) {
      effects.cause = cause;
    }
    this.#now = undefined;
    effects.goods = (this.ledger?.moves ?? []).slice(moved).map(textOf);
    effects.rows = [...this.#written].flatMap(([table, keys]) =>
      [...keys].map((key) => ({ table: table.name, key, row: table.get(key) })),
    );
    if (!hasEffect(effects)) Object.assign(effects, { pushes: [], events: [], rows: [], goods: [] });
  }

  #wrote<Row extends object>(table: Table, row: Row): Row {
    if (this.#now === undefined) return row;
    this.#written.set(table, (this.#written.get(table) ?? new Set<Value>()).add(table.keyOf(row as never)));
    this.#found(table, undefined);
    return row;
  }

  #found<Result>(table: Table, result: Result, isByKey = false): Result {
    if (this.#now === undefined) return result;
    if (isByKey && result !== undefined) this.#now.foundByKey.add(result as object);
    const rows = this.#now.found.get(table) ?? new Set<object>();
    for (const row of [result].flat()) if (typeof row === 'object' && row !== null) rows.add(row);
    this.#now.found.set(table, rows);
    return result;
  }
}

/** Each log names its sets of orders, and its waiting timers and handlers, by its own outbox. */
function unnamed({ by, set, ...order }: JoinedOrder): object {
  return { ...order, set: set.at, by: by.player > 0 ? by : by.call };
}

/** Returns whether the rule's changes stay. A command that has asked another log keeps them, too. */
export function hasEffect({ decision }: Effects): boolean {
  return decision?.kind === 'done' || decision === AWAITS_REPLY;
}

export function answerOf(decision: Decision<unknown>): string {
  if (decision === AWAITS_REPLY) return 'the reply to its request';
  return decision.kind === 'done' ? `done: ${textOf(decision.value)}` : `rejected: ${decision.reason}`;
}

/** Returns the first effect in which two runs differ. `delivered` returns events as their handlers get them. */
export function firstDifference(
  divided: Effects,
  whole: Effects,
  delivered: (events: readonly SentEvent[]) => readonly SentEvent[],
): Omit<TwinDifference, 'rule' | 'where'> | undefined {
  const answer = (each: Effects): string => (each.decision ? each.answer : `${THROWS}: ${String(each.cause)}`);
  if (divided.answer !== whole.answer) return { kind: 'answer', ...contrasted(answer(divided), answer(whole)) };
  const lists = {
    rows: ({ rows }: Effects) => rows.map(textOfRow),
    goods: ({ goods }: Effects) => goods,
    pushes: ({ pushes }: Effects) => pushes,
    events: ({ events }: Effects) => delivered(events).map(({ name, value, to }) => `${name}(${value}) to log ${to}`),
  };
  for (const kind of ['rows', 'goods', 'pushes', 'events'] as const) {
    const [one = '', other = ''] = [divided, whole].map((each) => lists[kind](each).join(', ') || 'none');
    if (one !== other) return { kind, ...contrasted(one, other) };
  }
  return undefined;
}

/** A stay's `moves` is a stamp of its log. Each closing draws one too, and a zone closes only its own instances. */
function textOfRow({ table, key, row }: WrittenRow): string {
  if (row === undefined) return `${table} ${key} deleted`;
  return `${table} ${textOf(table === STAYS ? { ...row, moves: undefined } : row)}`;
}

/** Shortens two texts, so that their first difference stays in sight. */
export function contrasted(divided: string, whole: string): Pick<TwinDifference, 'divided' | 'whole'> {
  let same = 0;
  while (same < divided.length && divided[same] === whole[same]) same += 1;
  const cut = (text: string): string =>
    shortened(same < SHOWN_MAX - SHOWN_BEFORE ? text : `…${text.slice(same - SHOWN_BEFORE)}`, SHOWN_MAX);
  return { divided: cut(divided), whole: cut(whole) };
}

/** Equal values get equal texts, whatever the order of their fields. */
export function textOf(value: unknown): string {
  return JSON.stringify(value ?? null, (_name, each: unknown) => {
    if (typeof each === 'bigint') return String(each);
    if (typeof each !== 'object' || each === null || Array.isArray(each)) return each;
    return Object.fromEntries(Object.entries(each).sort(([one], [other]) => (one < other ? -1 : 1)));
  });
}
