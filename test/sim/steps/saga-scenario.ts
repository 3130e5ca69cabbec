// Players who buy in a shop: its sagas ask two other logs and a bank.
//
// The shipped dispatcher and the logs' shipped machines play. In the end each purchase is done whole or undone whole,
// nothing was done twice, and nothing is held.
import { type AskOutside, shapeOf } from '../../../src/services/sagas/outside.ts';
import { type Answer, done, failed, refused } from '../../../src/services/sagas/step-answer.ts';
import { encodeCommand } from '../../../src/wire/calls/command.ts';
import { listSagas, type SagaView, stepsToDo, type StepToDo } from '../../../src/wire/calls/saga-calls.ts';
import { decodeWith, encodeExactly, encodeWith } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import type { SagaFeature } from '../../../src/world/sagas/feature.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { Bank, price, shopOf, stockOf, swords, titles } from '../../../src/sim/play/shop.ts';
import { dispatchFor, SteppedGroup } from './group.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';
import { Harness } from './harness.ts';

const HOMES: Readonly<Record<string, number>> = { shop: 1, swords: 2, titles: 3 };
const BANK_MS_MAX = 200;
const FAR_MS = 4_000_000_000_000;

export interface Purchase {
  readonly player: number;
  readonly saga: 'buySword' | 'buyAtOnce';
  readonly cents: number;
  /** How it ends, whatever befalls it once; unsaid where it may end either way. */
  readonly ends?: 'done' | 'undone';
}

export function sagaScenario(name: string, purchases: readonly Purchase[]): Scenario {
  const parties = ['shop', 'swords', 'titles', 'bank'];
  return { name, invariant: 'SAGA', parties, shipped: ['shop'], play: (faults) => new Shop(purchases, faults).play() };
}

class Shop {
  readonly #purchases: readonly Purchase[];
  readonly #faults: readonly InjectedFault[];
  readonly #bank = new Bank();
  readonly #feature: SagaFeature = shopOf(this.#bank);
  readonly #harness: Harness;
  readonly #groups: ReadonlyMap<number, SteppedGroup>;
  #started = 0;

  constructor(purchases: readonly Purchase[], faults: readonly InjectedFault[]) {
    this.#purchases = purchases;
    this.#faults = faults;
    const harness = new Harness(faults, () => this.#groups.forEach((group) => group.changeCode()));
    this.#harness = harness;
    const outside =
      (life: VirtualProcess): AskOutside =>
      (feature, step, answer) =>
        this.#askBank(life, { feature, step, answer });
    const leads = (life: VirtualProcess) =>
      dispatchFor(life, {
        groups: this.#groups,
        number: HOMES['shop'] ?? 0,
        feature: this.#feature,
        outside: outside(life),
      });
    const group = (feature: Feature, more: { readonly leads?: typeof leads } = {}): [number, SteppedGroup] => {
      const number = HOMES[feature.name] ?? 0;
      const here = { number, name: feature.name, otherRegions: [], homeOf: (name: string) => HOMES[name] };
      return [number, new SteppedGroup(harness, { here, features: [feature], ...more })];
    };
    this.#groups = new Map([
      group(swords as Feature),
      group(titles as Feature),
      group(this.#feature as Feature, { leads }),
    ]);
    harness.join('bank', () => {}, true);
    harness.join('players', (life) => purchases.forEach((purchase) => this.#buy(life, purchase)), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#isOver,
      state: () => JSON.stringify(this.#sagas),
      wrong: () => this.#wrong(),
    });
  }

  get #sagas(): readonly SagaView[] {
    return this.#group('shop').see(0, 'shop.sagas', listSagas, null) ?? [];
  }

  get #isOver(): boolean {
    if (this.#started < this.#purchases.length) return false;
    return this.#sagas.every(({ state }) => state === 'done' || state === 'undone');
  }

  #group(name: string): SteppedGroup {
    return this.#groups.get(HOMES[name] ?? 0) as SteppedGroup;
  }

  #buy(life: VirtualProcess, { player, saga, cents }: Purchase): void {
    const session = { session: player, sessionExpiresAtMs: FAR_MS, number: 1, answeredBelow: 1 };
    const command = encodeCommand({ ...session, player, call: `shop.${saga}`, args: encodeWith(price, { cents }) });
    this.#group('shop').askUntil(life, command, () => {
      this.#started += 1;
      return true;
    });
  }

  #askBank(
    life: VirtualProcess,
    o: { readonly feature: SagaFeature; readonly step: StepToDo; readonly answer: (answer: Answer) => void },
  ): void {
    let isOver = false;
    const end = (said: Answer): void => {
      if (!isOver) o.answer(said);
      isOver = true;
    };
    life.clock.wakeAt(life.clock.monotonicMs() + BANK_MS_MAX, () => end(failed('no answer')));
    this.#harness.send('bank', () => {
      const said = answerOf(o.feature, o.step);
      if (said !== undefined) this.#harness.send(life, () => end(said));
    });
  }

  #wrong(): string | undefined {
    const sagas = this.#sagas;
    const isRecoded = this.#faults.some(({ kind }) => kind === 'new-code');
    let earned = 0;
    for (const { player, cents, ends } of this.#purchases) {
      const [saga, ...more] = sagas.filter((each) => each.player === player);
      if (saga === undefined || more.length > 0) return `player ${player} has ${more.length + 1} purchases, or none`;
      const has = ['swords', 'titles'].map((of) => this.#group(of).see(0, `${of}.of`, stockOf, { player })?.now);
      const isDone = saga.state === 'done';
      if (has.some((now) => now !== (isDone ? 1 : 0)))
        return `${story(saga)}, and has [${has.join()}] of sword and title`;
      if (isDone) earned += cents;
      // Other code may not be able to read what was said to the former one: then it is undone.
      if (ends !== undefined && ends !== saga.state && !isRecoded) return story(saga);
    }
    if (this.#bank.earned !== earned) return `the bank has ${this.#bank.earned} cents, and sold for ${earned}`;
    const held = this.#group('shop').see(0, 'shop.steps', stepsToDo, { after: 0 }) ?? [];
    return held.length === 0 ? undefined : `${held.length} steps are asked when all is over`;
  }
}

/** `undefined` where the bank does not say. */
function answerOf(feature: SagaFeature, { call, args, key }: StepToDo): Answer | undefined {
  const shape = shapeOf(feature, call);
  if (shape === undefined) return undefined;
  try {
    const said = feature.outside[call]?.({ key, args: decodeWith(shape.args, args) as never });
    if (said === undefined || !('kind' in said)) return undefined;
    return said.kind === 'rejected' ? refused(said.reason) : done(encodeExactly(shape.value, said.value));
  } catch {
    return undefined;
  }
}

function story({ player, state, reason, steps }: SagaView): string {
  const each = steps.map((step) => `${step.name} ${step.state}`).join(', ');
  return `the purchase of player ${player} is ${state}${reason === '' ? '' : ` (${reason})`}: ${each}`;
}
