// A feature that is nothing but sagas: each is a command that starts one, and is answered when it is in the log.
//
// Promise: linearizable. `services/sagas` asks what is to do, on whichever node leads the group.
import { type Decision, done, InvalidInputError, rejected } from '../../base/errors.ts';
import { playerId } from '../../base/id.ts';
import { encodeWith } from '../../wire/schema.ts';
import {
  answerSteps,
  findSaga,
  listSagas,
  type SagaState,
  type SagaHistory,
  SAGAS_TOLD_MAX,
  skipUndo,
  startedSaga,
  stepsToDo,
  describeSaga,
} from '../../wire/calls/saga-calls.ts';
import { type Command, command, type EntryContext, type Feature, query } from '../core/feature.ts';
import { isIdle, vouched } from '../core/idle-promise.ts';
import { isRevised } from '../core/revision.ts';
import { lostNumbers } from '../rewinds/lost-numbers.ts';
import type { Saga } from './saga.ts';
import type { RunningSaga } from './running-saga.ts';
import { type SagaContext, SagaStates } from './saga-states.ts';

/** Beyond it no other is started. */
export const SAGAS_RUNNING_MAX = 10_000;
/** One player may have this many of them. */
export const PLAYER_SAGAS_MAX = 256;
const ENDED_PER_ENTRY_MAX = 256;
/** What every feature with sagas can be asked besides. */
const CALLS: readonly string[] = ['answer', 'skip', 'steps', 'saga', 'sagas', 'story'];

/**
 * A function by which a saga step calls an external service. The leader may call it several times with the same `key`,
 * so the service must act once per key. Return `done` with the step's result, or `rejected` if nothing happened. If it
 * throws, the result is unknown and it's called again.
 */
export type OutsideCall = (o: {
  readonly key: string;
  readonly args: never;
}) => Decision<unknown> | PromiseLike<Decision<unknown>>;

/** A feature that runs sagas. `sagaFeature()` makes one. */
export interface SagaFeature extends Feature<SagaStates> {
  /** The functions that call external services, by the names that steps use. They run outside the log. */
  readonly outside: Readonly<Record<string, OutsideCall>>;
  /** All versions of the feature's sagas. */
  readonly sagas: readonly Saga[];
}

/** The value of the push `feature.ended`, which the player who started a saga gets when it ends. */
export interface SagaEnded {
  /** The saga's number, as its start returned it. */
  readonly saga: number;
  /** How the saga ended. */
  readonly state: SagaState;
  /** Why the saga failed. It's empty if the saga succeeded. */
  readonly reason: string;
}

/** The description that you pass to `sagaFeature()`. */
export interface SagaFeatureDescription {
  /** The feature's name. Each saga becomes a command of this feature. */
  readonly name: string;
  /** The version of the feature's saved state. */
  readonly version: number;
  /** Every version of a saga that may still be running. New sagas use the highest version. */
  readonly sagas: readonly Pick<Saga, Exclude<keyof Saga, 'step'>>[];
  /** The functions that call external services, by the names that steps use. */
  readonly outside?: Readonly<Record<string, OutsideCall>>;
}

/**
 * Builds a linearizable feature that runs sagas. Each saga becomes a command that starts it. Up to 10,000 sagas can run
 * at once.
 */
export function sagaFeature({ name, version, sagas: given, outside = {} }: SagaFeatureDescription): SagaFeature {
  const sagas = given as readonly unknown[] as readonly Saga[];
  for (const each of sagas) mustBeSound(each, sagas);
  const newest = new Map<string, Saga>();
  for (const saga of sagas) if ((newest.get(saga.name)?.version ?? -1) < saga.version) newest.set(saga.name, saga);
  const contextOf = ({ nowMs, here, tell: notify }: Pick<EntryContext, 'nowMs' | 'here' | 'tell'>): SagaContext => ({
    log: here.number,
    nowMs,
    homeOf: here.homeOf,
    ended({ saga, player, state, reason }) {
      const ended: SagaEnded = { saga, state, reason };
      if (player > 0) notify(playerId(player), `${name}.ended`, ended);
    },
  });
  return vouched<SagaFeature>({
    name,
    promise: 'linearizable',
    version,
    needs: [],
    sagas,
    outside,
    commands: {
      ...Object.fromEntries([...newest].map(([word, saga]) => [word, starter(saga, contextOf)])),
      answer: command('service', answerSteps, (states: SagaStates, answers, context) => {
        const ofSagas = contextOf(context);
        for (const answer of answers) states.answered(answer, ofSagas);
        return done(null);
      }),
      skip: command('operator', skipUndo, (states: SagaStates, { saga, why }, context) =>
        states.skip(saga, why, contextOf(context)) ? done(null) : rejected('not-stuck'),
      ),
    },
    queries: {
      steps: query('service', stepsToDo, (states: SagaStates, { after }) => done(states.toDo(after, name))),
      saga: query('player', findSaga, (states: SagaStates, { saga }, { player }) => {
        const found = states.find(saga);
        return found?.player === player ? done(found) : rejected('no-such-saga');
      }),
      story: query('operator', describeSaga, storyFor),
      sagas: query('operator', listSagas, (states: SagaStates) => done(states.list(SAGAS_TOLD_MAX))),
    },
    create: () => new SagaStates(sagas),
    advance(states, nowMs, notify, here) {
      // Logs always say; where none is, nothing can be asked.
      if (here === undefined) return;
      for (let count = 0; count < ENDED_PER_ENTRY_MAX; count++) {
        const timer = states.timers.take(nowMs);
        if (timer === undefined) return;
        states.timeOver(timer, contextOf({ nowMs, here, tell: notify }));
      }
    },
    due: ({ timers }) => timers.dueMs,
    [isIdle]: () => true,
    undoLog: ({ undoLog }) => undoLog,
    save: (states, writer) => states.save(writer),
    load: (reader) => SagaStates.load(reader, sagas),
  });
}

export function isSagaFeature(feature: Feature): feature is SagaFeature {
  return 'sagas' in feature && 'outside' in feature;
}

/** `world()` adds this to a feature with sagas. Their idempotency keys then have the saga's start. */
export const UNIQUE_KEYS = { '~hasUniqueKeys': true } as const;

export function hasUniqueKeys(feature: object | undefined): boolean {
  return feature !== undefined && '~hasUniqueKeys' in feature;
}

function storyFor(states: SagaStates, { saga }: { readonly saga: number }): Decision<SagaHistory, 'no-such-saga'> {
  const found = states.describe(saga);
  return found === undefined ? rejected('no-such-saga') : done(found);
}

function mustBeSound({ name, version }: Saga, sagas: readonly Saga[]): void {
  if (CALLS.includes(name)) throw new InvalidInputError(`"${name}" means something else: give your saga another name`);
  if (sagas.filter((each) => each.name === name && each.version === version).length === 1) return;
  throw new InvalidInputError(`"${name}" has two versions ${version}: raise the one that is newer`);
}

function starter(saga: Saga, contextOf: (context: EntryContext) => SagaContext): Command<SagaStates> {
  const { name, version, by, input, withinMs } = saga;
  const shape = { args: input, value: startedSaga, refusals: ['too-many-sagas'] as const };
  return command(by, shape, (states: SagaStates, args, context) => {
    if (states.running >= SAGAS_RUNNING_MAX) return rejected('too-many-sagas');
    const { order, player, nowMs, here } = context;
    if (states.runsAtLeast(player, PLAYER_SAGAS_MAX) && isRevised(here, 'player-shares'))
      return rejected('too-many-sagas');
    // A lost saga's number may be in a player's receipt, or in a key. Its time alone repeats if the log's clock stands.
    const number = order + (isRevised(here, 'unused-keys') ? lostNumbers(here) : 0);
    const running: RunningSaga = {
      saga: number,
      name,
      version,
      player,
      input: encodeWith(input, args),
      startedAtMs: nowMs,
      stepCount: saga.steps.length,
      state: 'running',
      reason: '',
      steps: [],
      history: [],
    };
    states.start(running, withinMs, contextOf(context));
    return done({ saga: number });
  });
}
