// Measures what the step budget adds to a studio's command on one copy of its log.
//
// One side is the shipped engine with counted code. The other has uncounted code, and an engine whose budget does nothing.
import { join } from 'node:path';
import { loadModule } from '../src/adapters/node/code/module-file.ts';
import type { StateMachine } from '../src/protocols/state-machine.ts';
import { decodeReply, encodeCommand, encodeQuery } from '../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../src/wire/schema.ts';
import type { Feature } from '../src/world/core/feature.ts';
import { withChangedSources } from '../tools/changed-sources.ts';
import { mustApply, mustBeDone, mustEqual, prove } from './proof.ts';
import { realLog } from './real-log.ts';
import { spread, table } from './spread.ts';

const WORLD = 'bench/transfers/world.ts';
const ACCOUNTS = 1_000;
const BALANCE = 1_000_000;
/** Short turns let both sides meet the same noise. */
const TURNS = 60;
const TRANSFERS = 2_000;
const BEGAN_MS = 1_790_000_000_000;
/** The query loads the real module once more, for all exports that this text doesn't replace. */
const NO_BUDGET = `export * from './step-budget.ts?real';
  export function addSteps() {}
  export function addReadSteps() {}
  export function useStepLimits() {}
  export function withinBudget(rule, run, given) { return run(given); }`;

export async function benchSteps(rounds: number): Promise<void> {
  const textOf = (path: string): string | undefined => (path === 'src/base/step-budget.ts' ? NO_BUDGET : undefined);
  const without = await withChangedSources({ mark: 'no-budget', textOf }, async (load) => {
    const { default: own } = await load<{ default: readonly Feature[] }>(WORLD);
    return new Bank(own, (await load<{ realLog: typeof realLog }>('bench/real-log.ts')).realLog);
  });
  const { exports } = await loadModule(join(import.meta.dirname, '..', WORLD), 'run it in a clone');
  const counted = new Bank(exports['default'] as readonly Feature[], realLog);
  // The first round warms up.
  const results = Array.from({ length: rounds + 1 }, () => {
    const turns = Array.from({ length: TURNS }, () => [without.turn(), counted.turn()] as const);
    return { before: median(turns.map(([us]) => us)), after: median(turns.map(([, us]) => us)) };
  }).slice(1);
  for (const bank of [without, counted]) bank.mustBalance();
  const row = {
    'µs without the budget': spread(results.map(({ before }) => before)),
    'µs with it': spread(results.map(({ after }) => after)),
    '% added': spread(results.map(({ before, after }) => (after / before - 1) * 100)),
  };
  process.stdout.write(table([row]));
}

function median(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[values.length >> 1] ?? NaN;
}

class Bank {
  readonly #feature: Feature | undefined;
  readonly #machine: StateMachine;
  #entries = 0;

  constructor(own: readonly Feature[], open: typeof realLog) {
    this.#feature = own[0];
    this.#machine = open('economy', own);
    mustApply(this.#machine, this.#entry('open', { from: 0, count: ACCOUNTS + 1, balance: BALANCE }));
  }

  /** Returns the microseconds of one transfer. */
  turn(): number {
    const entries = Array.from({ length: TRANSFERS }, (_, at) =>
      this.#entry('transfer', { from: 1 + (at % ACCOUNTS), to: 0, amount: 1 }),
    );
    const beganMs = performance.now();
    for (const entry of entries) mustApply(this.#machine, entry);
    return ((performance.now() - beganMs) * 1_000) / TRANSFERS;
  }

  mustBalance(): void {
    const query = this.#feature?.queries['balances'];
    prove(query !== undefined, 'the bank has no balances');
    const request = encodeQuery({
      player: 1,
      call: 'bank.balances',
      args: encodeWith(query.args, { from: 0, count: 1 }),
    });
    const bytes = mustBeDone('bank.balances', decodeReply(this.#machine.query(request, this.#entries, BEGAN_MS)));
    mustEqual("the receiver's balance", String(decodeWith(query.value, bytes)), String(BALANCE + this.#entries - 1));
  }

  #entry(name: string, args: object): Parameters<StateMachine['apply']>[0] {
    const shape = this.#feature?.commands[name];
    prove(shape !== undefined, `the bank has no ${name}`);
    const index = ++this.#entries;
    const head = {
      session: 1,
      sessionExpiresAtMs: BEGAN_MS + 86_400_000,
      number: index,
      answeredBelow: index,
      player: 1,
    };
    return {
      index,
      timeMs: BEGAN_MS,
      command: encodeCommand({ ...head, call: `bank.${name}`, args: encodeWith(shape.args, args) }),
    };
  }
}
