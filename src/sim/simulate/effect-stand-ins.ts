// Lets a test answer for effects, with its own functions or with the real ones and secrets of its choice.
//
// `game.ts` installs the option `effects` here. Both kinds pass the checks of a real node. No test reads the environment.
import type { Effect, EffectFunction } from '../../authoring/effects/effect.ts';
import type { World } from '../../authoring/world.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { EffectHost, Logger } from '../../runtime/ports.ts';
import { tryEffect } from '../../services/sagas/effect-try.ts';
import type { StepClock } from '../../services/sagas/step-answer.ts';
import { hasEffects, type KnownEffect } from '../../world/sagas/effects.ts';
import type { JudgedWorld } from '../judged-world.ts';
import type { StandIn } from '../play/outside.ts';
import type { Story } from './story.ts';
import { realClock, warn } from './this-process.ts';
import type { VirtualTime } from './virtual-time.ts';

interface WithSecrets {
  readonly secrets: Readonly<Record<string, string>>;
}
export type AnyStandIns = Readonly<Record<string, KnownEffect['run'] | WithSecrets>>;

type NamedIn<Feature, P> = {
  [Part in keyof P]: P[Part] extends Effect<unknown, infer Input, infer Value, infer Reason>
    ? readonly [`${Feature & string}.${Part & string}`, EffectFunction<Input, Value, Reason>]
    : never;
}[keyof P];
type ByName<Named> = {
  readonly [Each in Extract<Named, readonly [string, unknown]> as Each[0]]?: Each[1] | WithSecrets;
};

/**
 * Gives each effect a function that runs in place of its own. With `{ secrets }`, its own function runs with these
 * secrets, and virtual time waits for it. Point them at a server of your test. A feature's name gives secrets to all its
 * effects.
 */
export type EffectStandIns<Of> =
  Of extends World<infer F, infer _Stock>
    ? ByName<{ [Name in keyof F]: NamedIn<Name, F[Name]['parts']> }[keyof F]> & {
        readonly [Name in keyof F]?: WithSecrets;
      }
    : AnyStandIns;

interface TestedWorld {
  readonly judged: JudgedWorld;
  readonly time: VirtualTime;
  readonly story: Story;
}

export function useStandIns(given: AnyStandIns, tested: TestedWorld): void {
  const { features, outside, dice } = tested.judged.cluster.world;
  const known = [...(features.find(hasEffects)?.effects.keys() ?? [])];
  const namesOf = (name: string) =>
    typeof given[name] === 'function' ? known : known.flatMap((each) => [each, featureOf(each)]);
  const unknown = Object.keys(given).find((name) => !namesOf(name).includes(name));
  if (unknown !== undefined)
    throw new InvalidInputError(`the world has no effect "${unknown}": name it as feature.part in effects`);
  if (dice !== undefined) outside.randomFor = (call) => dice.forOutcome(call);
  const logger = failureLogger(tested.story);
  outside.standInFor = ({ effects }, name) => {
    const [effect, own] = [effects.get(name), given[name] ?? given[featureOf(name)]];
    return effect && own && standInOf(effect, own, tested, logger);
  };
}

function featureOf(effect: string): string {
  return effect.slice(0, effect.indexOf('.'));
}

/** A test may want a try to fail, so it goes on. Each effect's first failure is printed, and the story has all. */
function failureLogger(story: Story): Logger {
  const warned = new Set<string>();
  return {
    log(_level, _event, facts) {
      const [at, why] = [String(facts?.['at']), String(facts?.['stack']).split('\n', 1).join()];
      story.happens('world', `${at}: ${why}`);
      if (!warned.has(at)) warn(`A try of the effect ${at} failed: ${why}`);
      warned.add(at);
    },
  };
}

function standInOf(
  effect: KnownEffect,
  own: AnyStandIns[string],
  { judged, time }: TestedWorld,
  logger: Logger,
): StandIn {
  const effects = testEffectHost(typeof own === 'function' ? {} : own.secrets);
  if (typeof own === 'function') {
    const ports = { effects, logger, clock: virtualClock(judged) };
    return (step, answer) => tryEffect({ ...effect, run: own, secrets: [], pretend: undefined }, step, ports, answer);
  }
  return (step, answer) => {
    const release = time.hold();
    tryEffect({ ...effect, pretend: undefined }, step, { effects, logger, clock: realClock }, (said) => {
      answer(said);
      release();
    });
  };
}

export function testEffectHost(secrets: WithSecrets['secrets']): EffectHost {
  return { logsMessages: true, pretends: {}, secret: (name) => secrets[name], contain: (run) => run() };
}

function virtualClock({ queue }: JudgedWorld): StepClock {
  return {
    monotonicMs: () => Math.floor(queue.nowUs / 1_000),
    wakeAt(atMs, run) {
      let isWanted = true;
      queue.at(atMs * 1_000, () => void (isWanted && run()));
      return () => void (isWanted = false);
    },
  };
}
