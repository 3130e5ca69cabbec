// The calls of one player's session as a gateway hands them on: bytes for a log, and what judges need to know.
//
// `client.ts`, whose players draw what they do, asks by it. So does `game.call` in a studio's test.
import { InvalidInputError, type Outcome, rejected } from '../../base/errors.ts';
import type { GroupCall } from '../../services/calls/group-calls.ts';
import type { NamedQuery } from '../../services/outside/shard-totals.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import {
  encodeCommand,
  encodeQuery,
  OF_A_SERVICE,
  SERVICE_SESSION_END_MS,
  type Reply,
} from '../../wire/calls/command.ts';
import { CARRY } from '../../wire/economy/journeys.ts';
import { type AckLevel, STORE } from '../../wire/calls/levels.ts';
import type { CommonRefusal } from '../../wire/clients/player.ts';
import { decodeWith, encodeWith } from '../../wire/schema.ts';
import { settlePlayer } from '../../wire/economy/shard-calls.ts';
import type { StoredPart } from '../checks/store-levels.ts';
import type { AnswerChecker, Call, RegionalPart } from '../checks/answer-checker.ts';
import type { Levels } from './deeds.ts';
import type { Ended, Stage } from './stage.ts';

export const RETRY_MS = 60;

/** A call of a region: which one, how safe, how old. */
export type Where = { readonly region: RegionPlan } & Levels;

/** A player as the gateway knows them. */
export interface Identity {
  /** Of whoever plays: judges know players by it. */
  readonly client: number;
  readonly player: number;
  readonly session: number;
  readonly expiresAtMs: number;
  /** Where the player lives, if several logs share the economy. */
  readonly shard: number;
  /** The session has opened in a world with homes. */
  readonly isHome?: boolean;
}

interface SessionCall {
  readonly plan: GroupCall;
  readonly args: unknown;
  readonly where?: Where | undefined;
  /** What the caller asks for, of a feature without one order. */
  readonly ack?: AckLevel | undefined;
}

export function commandCall(
  stage: Stage,
  { client, player, session, expiresAtMs, shard, isHome = false }: Identity,
  asked: SessionCall & { readonly number: number; readonly answeredBelow: number },
): Call {
  const { plan, args, where, ack, number, answeredBelow } = asked;
  const { shards } = stage;
  const bytes = encodeWith(plan.args, args);
  const goesHome = isHome && shard !== 0 && plan.inHomes !== undefined;
  const carried =
    !goesHome && where === undefined && shards?.concerns(plan) === true ? shards.carried(plan, args, bytes) : undefined;
  const body = encodeCommand({
    session,
    sessionExpiresAtMs: expiresAtMs,
    number,
    answeredBelow,
    player,
    call: carried === undefined ? plan.name : CARRY,
    args: carried ?? bytes,
  });
  const id = { session, number };
  if (carried !== undefined) return { ...stage.newCall({ ...plan, group: shard }, body, id), isCarried: true };
  const call = stage.newCall(goesHome ? { ...plan, group: shard } : plan, body, id, regionalPart(plan, client, where));
  return { ...call, stored: storedPart(plan, { client, session, ack }) };
}

export function queryCall(
  stage: Stage,
  { client, player, session, shard }: Identity,
  { plan, args, where, ack }: SessionCall,
): Call {
  const body = encodeQuery({ player, call: plan.name, args: encodeWith(plan.args, args) });
  const isAtHome = stage.shards !== undefined && plan.isAtHome === true;
  const call = stage.newCall(
    isAtHome ? { ...plan, group: shard } : plan,
    body,
    { session: 0, number: 0 },
    regionalPart(plan, client, where),
  );
  return { ...call, stored: storedPart(plan, { client, session, ack }) };
}

/** A command of our own services: it needs no session. */
export function serviceCall(stage: Stage, plan: GroupCall, args: unknown): Call {
  const body = encodeCommand({ ...OF_A_SERVICE, call: plan.name, args: encodeWith(plan.args, args) });
  return stage.newCall(plan, body, { session: 0, number: 0 });
}

/** Asks until there is a decision. */
export function askUntilDecided(
  stage: Stage,
  gateway: () => number,
  call: Call,
  decided: (reply: Reply) => void,
): void {
  stage.ask(gateway(), call, (ended) => {
    if (ended.kind === 'answered') {
      decided(stage.answered(call, ended));
      return;
    }
    noteUndecided(stage.answerChecker, call, ended);
    stage.after(RETRY_MS, () => askUntilDecided(stage, gateway, call, decided));
  });
}

/** Finds the log in which a player lives, where several share the economy; else 0. */
export function settleIn(stage: Stage, gateway: () => number, player: number, settle: (shard: number) => void): void {
  const plan = stage.shards && stage.calls.get('shards.settle');
  if (plan === undefined) return settle(0);
  askUntilDecided(stage, gateway, serviceCall(stage, plan, { player, among: stage.shards?.logs }), (reply) => {
    settle(reply.kind === 'done' ? decodeWith(settlePlayer.value, reply.value).log : 0);
  });
}

// Calls of operators and of a studio's own services, as `bluemarble feature call` makes them: whoever is no player.

/** Neither a session nor a player. */
const NOBODY: Identity = { client: 0, player: 0, session: 0, expiresAtMs: 0, shard: 0 };
/** A call that nobody can decide for so long ends as `unavailable`, unless it may have happened. */
const ASKED_MS_MAX = 15_000;

/** No saga and no staff call has this session. */
const OUTSIDE_SESSION: number = Number.MAX_SAFE_INTEGER;
/** Counts the commands that each run has made in that session. */
const numbers = new WeakMap<Stage, number>();

/** A command that waits for goods from another shard needs a session, or nobody gets its answer. */
function numberedCall(stage: Stage, plan: GroupCall, args: unknown, event = 0): Call {
  const id = { session: OUTSIDE_SESSION - event, number: event > 0 ? 1 : (numbers.get(stage) ?? 0) + 1 };
  if (event === 0) numbers.set(stage, id.number);
  const head = { ...OF_A_SERVICE, ...id, sessionExpiresAtMs: SERVICE_SESSION_END_MS, answeredBelow: 1 };
  const call = stage.newCall(plan, encodeCommand({ ...head, call: plan.name, args: encodeWith(plan.args, args) }), id);
  // A repeated webhook gets its first answer, which is older than the calls in between.
  return event > 0 ? { ...call, notBefore: 0 } : call;
}

export interface OutsideCall {
  readonly name: string;
  readonly args: unknown;
  /** That a call of a regional feature goes to, and whose gateway is asked. */
  readonly region: RegionPlan;
  /** A query goes to this shard instead of the hub. */
  readonly shard?: number | undefined;
  /** The shard gets this query instead. Staff may have no call of its name. */
  readonly other?: NamedQuery | undefined;
  /** Numbers a webhook's event, from 1. Its command runs once for each number. */
  readonly event?: number;
}

/** Asks until there is a decision, or an answer was lost: nothing says then whether a command has happened. */
export function callFromOutside(
  stage: Stage,
  { name, args, region, shard, other, event }: OutsideCall,
  settle: (outcome: Outcome<unknown>) => void,
): void {
  const plan = stage.calls.get(name);
  if (plan === undefined) return settle(rejected('unknown-call' satisfies CommonRefusal));
  if (plan.by !== 'operator' && plan.by !== 'service') {
    throw new InvalidInputError(`${name} is a call of players: make it as one, with game.player('ann')`);
  }
  const asked = {
    plan: { ...plan, ...(shard !== undefined && { group: shard }), ...other },
    args: plan.args.parse(args, 'args'),
    where: plan.group === undefined ? { region, ack: undefined, msOld: undefined } : undefined,
  };
  const isTravelling = plan.travels !== undefined && stage.shards !== undefined;
  const mayWait = plan.mode === 'command' && (isTravelling || event !== undefined);
  const call: Call =
    plan.mode === 'query'
      ? queryCall(stage, NOBODY, asked)
      : asked.where === undefined
        ? (mayWait ? numberedCall : serviceCall)(stage, plan, asked.args, event)
        : commandCall(stage, NOBODY, { ...asked, number: 0, answeredBelow: 0 });
  let leftMs = ASKED_MS_MAX;
  const attempt = (): void =>
    stage.ask(region.copies[0] ?? 0, call, (ended) => {
      if (ended.kind === 'answered') {
        const reply = stage.answered(call, ended);
        return settle(reply.kind === 'done' ? { ...reply, value: decodeWith(asked.plan.value, reply.value) } : reply);
      }
      noteUndecided(stage.answerChecker, call, ended);
      if (ended.kind === 'uncertain' && plan.mode === 'command' && !mayWait) return settle(ended);
      leftMs -= RETRY_MS;
      if (leftMs > 0) stage.after(RETRY_MS, attempt);
      else if (mayWait && call.mayHappen) settle({ kind: 'uncertain' });
      else settle({ kind: 'unavailable', retryAfterMs: RETRY_MS });
    });
  attempt();
}

/** What judges must know of an ask that ended without a decision. */
export function noteUndecided(
  answerChecker: AnswerChecker,
  call: Call,
  ended: Exclude<Ended, { kind: 'answered' }>,
): void {
  if (ended.kind === 'unavailable') answerChecker.unavailable += 1;
  if (ended.kind !== 'uncertain') return;
  answerChecker.uncertain += 1;
  call.mayHappen = true;
}

/** As a gateway understands the player's frame. */
function storedPart(
  { ack: declared, feature, group }: GroupCall,
  { client, session, ack }: { readonly client: number; readonly session: number; readonly ack: AckLevel | undefined },
): StoredPart | undefined {
  if (group !== STORE) return undefined;
  return { client, session, level: feature.promise === 'convergent' ? 'one' : (ack ?? declared ?? 'quorum') };
}

function regionalPart(
  { ack: declared = 'quorum' }: GroupCall,
  client: number,
  where: Where | undefined,
): ({ readonly group: number } & RegionalPart) | undefined {
  if (where === undefined) return undefined;
  const { region, ack, msOld } = where;
  return { group: region.number, regionName: region.name, client, ack, level: ack ?? declared, msOld };
}
