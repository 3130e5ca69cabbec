// Offers a world's open effects under the calls of a feature with sagas.
//
// `world()` adds this feature to a world with effects. So the outbox of sagas runs their tries, and `sagas` lists them.
import { done, rejected } from '../../base/errors.ts';
import {
  answerSteps,
  describeSaga,
  listSagas,
  SAGAS_TOLD_MAX,
  type SagaView,
  skipUndo,
  STEP_BYTES_MAX,
  STEPS_TOLD_MAX,
  stepsToDo,
  type StepToDo,
} from '../../wire/calls/saga-calls.ts';
import { command, type Feature, query, taker } from '../../world/core/feature.ts';
import { isIdle, vouched } from '../../world/core/idle-promise.ts';
import { EFFECTS, type HasEffects, toJsonBytes } from '../../world/sagas/effects.ts';
import { ofTables } from '../../world/tables/of-tables.ts';
import { canRead, fieldsMark, type Started, started } from './effect-events.ts';
import { EffectQueue, type OpenEffect } from './effect-queue.ts';
import type { Effects } from './effect.ts';

const OUTSIDE_STEP = { home: 0, began: null, session: 0, number: 0, answeredBelow: 0 } as const;

export function effectsFeature(effects: Effects): Feature<EffectQueue> & HasEffects {
  const inputs = Object.fromEntries(Array.from(effects, ([name, { erased }]) => [name, fieldsMark(erased.takes)]));
  const start = {
    ...started,
    personal: { marks: { input: fieldsMark(inputs) } },
    isUnderstood: ({ effect, input }: Started) => canRead(() => effects.get(effect)?.readInput(input[effect])),
  };
  return vouched<Feature<EffectQueue> & HasEffects>({
    ...ofTables(() => new EffectQueue(effects)),
    name: EFFECTS,
    promise: 'linearizable',
    version: 1,
    needs: [],
    effects,
    asksLogs: { bytesMax: STEP_BYTES_MAX },
    tables: ({ tables }) => tables,
    commands: {
      answer: command('service', answerSteps, (queue: EffectQueue, answers, context) => {
        for (const answer of answers) queue.answered(answer, context);
        return done(null);
      }),
      skip: command('operator', skipUndo, (queue: EffectQueue, { saga }, context) =>
        queue.skip(saga, context) ? done(null) : rejected('not-stuck'),
      ),
    },
    queries: {
      steps: query('service', stepsToDo, (queue: EffectQueue, { after }, { nowMs }) =>
        done(stepsIn(queue, after, nowMs)),
      ),
      sagas: { ...query('operator', listSagas, (queue: EffectQueue) => done(listed(queue))), isPublic: true },
      story: query('operator', describeSaga, ({ open }: EffectQueue, { saga }) => {
        const row = open.get(saga);
        return row === undefined ? rejected('no-such-saga') : done({ ...viewOf(row, `key ${row.key}`), history: [] });
      }),
    },
    events: [taker(start, (queue: EffectQueue, event, context) => queue.start(event, context))],
    // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
    advance: (queue, _nowMs, _tell, _here, context) => context && queue.advance(context),
    [isIdle]: () => true,
  });
}

/** After a long downtime, the service may have forgotten a key. So no try begins for work whose time is over. */
function stepsIn({ open }: EffectQueue, after: number, nowMs: number): readonly StepToDo[] {
  return open
    .inOrder('ticket', { from: after + 1, max: STEPS_TOLD_MAX })
    .filter(({ dueMs }) => dueMs > nowMs)
    .map(({ ticket, key, effect, input }) => ({
      ...OUTSIDE_STEP,
      ticket: ticket ?? 0,
      key,
      call: effect,
      args: toJsonBytes(input[effect]),
    }));
}

/** Everybody can read this list, so it has no player, input, key or error message. */
function listed({ open }: EffectQueue): readonly SagaView[] {
  const stuck = open.inOrder('stuckAtMs', { max: SAGAS_TOLD_MAX });
  const others = open.newest(SAGAS_TOLD_MAX).filter(({ stuckAtMs }) => stuckAtMs === null);
  return [...stuck, ...others].slice(0, SAGAS_TOLD_MAX).map((row) => viewOf({ ...row, player: null }, row.effect));
}

function viewOf(row: OpenEffect, step: string): SagaView {
  const { id, effect, player, stuckAtMs, reason, startedAtMs, ticket, failures } = row;
  return {
    saga: id,
    name: effect,
    version: 1,
    player: player ?? 0,
    state: stuckAtMs === null ? 'running' : 'stuck',
    reason,
    startedAtMs,
    steps: [{ name: step, state: ticket === null ? 'waiting' : 'asked', tries: failures, reason }],
  };
}
