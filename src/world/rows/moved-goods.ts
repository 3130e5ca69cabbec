// Runs a command or an event's handlers as a preview does, and adds up the goods that would move.
//
// `feature-reads.ts` asks here for the query `$moved-goods`. A region moves goods by orders, so these count too.
// The answer lists the rule's other events, and the gateway tries those in their own logs.
import { done } from '../../base/errors.ts';
import { decodeReply, OF_A_SERVICE, type QueryEnvelope } from '../../wire/calls/command.ts';
import { shape } from '../../wire/calls/call-shape.ts';
import { isDeferred } from '../../wire/economy/journeys.ts';
import { joined, ordered, type SentOrder } from '../../wire/economy/orders.ts';
import { encodeEvent } from '../../wire/events/events.ts';
import { wideFormOf } from '../../wire/events/wide-events.ts';
import { nothing } from '../../wire/schema.ts';
import type { Move } from '../../wire/staff/audit-log.ts';
import {
  type Amounts,
  largerOf,
  type MovedGoods,
  movedGoods,
  sumOf,
  TRIED_EVENTS_MAX,
  type TriedWork,
} from '../../wire/staff/moved-goods.ts';
import { readEvent } from '../core/events.ts';
import { type Command, command, type Emit } from '../core/feature.ts';
import { argsOf, refusal, valueReply } from '../core/replies.ts';
import type { LocatedCall } from '../core/rollback-scope.ts';
import { isOwnFeature } from '../core/stock-mark.ts';
import type { PreviewedLog } from './preview.ts';

type Tried = LocatedCall<Command> & { readonly name: string; readonly args: Uint8Array };

/** Counts what a rule sends. */
interface Sent {
  /** An effect draws its key, so its start counts too. */
  hasDrawn: boolean;
  readonly orders: Amounts[];
  readonly events: MovedGoods['events'][number][];
}

/** These are the fields of an order's JSON that have amounts. */
interface OrderedGoods {
  readonly kind: string;
  readonly gold?: number;
  readonly options?: { readonly count?: number };
  readonly stake?:
    | 'all'
    | {
        readonly gold?: number;
        readonly items?: readonly number[];
        readonly stacks?: Readonly<Record<string, number>> | readonly { readonly count: number }[];
      };
}

export function movedGoodsReply({ player, args }: QueryEnvelope, log: PreviewedLog): Uint8Array {
  const { work, scopes, index, timeMs } = log;
  const asked = argsOf(movedGoods.args, args);
  if (asked instanceof Error) return refusal('unreadable-command', index);
  if (player > 0) return refusal('not-allowed', index);
  const [amounts, events]: [Amounts[], Sent['events']] = [[], []];
  let isUnsure = false;
  for (const { part, call, name, args: bytes } of rulesOf(asked, log)) {
    const sent: Sent = { hasDrawn: false, orders: [], events: [] };
    const scope = scopes.find((each) => each.parts.includes(part));
    const envelope = { ...OF_A_SERVICE, call: name, args: bytes };
    const tried =
      scope && work.tryOut(scope, { index, timeMs, command: envelope, asked: { part, call: watched(call, sent) } });
    const reply = tried && decodeReply(tried.reply);
    const { payingTables, needs } = part.feature;
    const reachesGoods = payingTables !== undefined || needs?.includes('holdings') === true;
    if (tried === undefined || reply === undefined || isDeferred(reply)) {
      isUnsure ||= reachesGoods;
      continue;
    }
    isUnsure ||= reachesGoods && sent.hasDrawn;
    if (reply.kind !== 'done') continue;
    isUnsure ||= tried.rows.some(({ of, row }) => row !== null && payingTables?.includes(of) === true);
    amounts.push(amountsOf(tried.moves), sumOf(sent.orders));
    for (const event of sent.events) events.push(event);
  }
  const value = { ...sumOf(amounts), events: events.slice(0, TRIED_EVENTS_MAX), eventCount: events.length, isUnsure };
  return valueReply(movedGoods.value, done(value), index);
}

/** Returns the command, or a command for each of a studio's handlers of the event. */
function rulesOf({ call, body, origin }: TriedWork, { parts }: PreviewedLog): readonly Tried[] {
  if (call !== '') {
    const found = parts.command(call);
    return found === undefined ? [] : [{ ...found, name: call, args: body }];
  }
  const own = parts.all.filter(({ feature }) => isOwnFeature(feature));
  return own.flatMap((part) =>
    (part.feature.events ?? []).flatMap(({ event, take }) => {
      const read = readEvent(body, (name) => (name === event.name ? wideFormOf(event) : undefined));
      if (read.kind !== 'read') return [];
      const handler = command('service', shape(nothing, nothing, []), (state, _none, context) => {
        take(state, read.args, { ...context, origin });
        return done(null);
      });
      return [{ part, call: handler as Command, name: event.name, args: new Uint8Array(0) }];
    }),
  );
}

/** Returns a command that notes its orders, events and draws in `sent`. */
function watched(call: Command, sent: Sent): Command {
  const apply: Command['apply'] = (state, args, context) => {
    const emit: Emit = (event, values, how) => {
      if (!context.emit(event, values, how)) return false;
      if (event.name === ordered.name || event.name === joined.name)
        sent.orders.push(amountsOfOrder(JSON.parse((values as SentOrder).work) as OrderedGoods));
      else if (!event.name.startsWith('$')) sent.events.push({ to: how.to, body: encodeEvent(event, values) });
      return true;
    };
    const chance =
      context.chance &&
      new Proxy(context.chance, {
        get(real, name): unknown {
          sent.hasDrawn = true;
          const member: unknown = Reflect.get(real, name);
          return typeof member === 'function' ? member.bind(real) : member;
        },
      });
    return call.apply(state, args, { ...context, emit, ...(chance && { chance }) });
  };
  return { ...call, apply };
}

/** Goods that go from one player to another by way of the mint count once. A lock moves nothing. */
function amountsOf(moves: readonly Move[]): Amounts {
  const sum = (end: 'from' | 'to'): Amounts =>
    sumOf(
      moves
        .filter((move) => move.from !== move.to && move[end] !== 0)
        .map((move) =>
          'gold' in move ? { gold: move.gold, items: 0 } : { gold: 0, items: 'count' in move ? move.count : 1 },
        ),
    );
  return largerOf(sum('from'), sum('to'));
}

/** Only the economy knows what `all` is. It counts as one item, so that a limit of 0 holds. */
function amountsOfOrder({ kind, gold = 0, options, stake }: OrderedGoods): Amounts {
  if (kind === 'give' || stake === 'all') return { gold: 0, items: options?.count ?? 1 };
  const counts = Object.values(stake?.stacks ?? {}).map((each) => (typeof each === 'number' ? each : each.count));
  return { gold: stake?.gold ?? gold, items: counts.reduce((sum, each) => sum + each, stake?.items?.length ?? 0) };
}
