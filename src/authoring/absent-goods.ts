// Fails a rule that needs goods which stayed in their player's shard.
//
// The methods of `holdings` call it. Without it, the rule would take a rich player for a poor one.
// A rule that only gives, or only moves goods that are set aside, needs no `spends` and passes.
import { InvalidInputError } from '../base/errors.ts';
import type { Ledger } from '../world/ledger/ledger.ts';
import { isRevised } from '../world/revision.ts';
import type { CallUnderWay } from './capability.ts';

/** The ledger gives these refusals for goods that it can't see. */
const MISSING: readonly string[] = ['not-enough-gold', 'not-yours', 'not-enough-items'];

export class AbsentGoods {
  readonly #ledger: Ledger;
  readonly #call: CallUnderWay;

  constructor(ledger: Ledger, call: CallUnderWay) {
    this.#ledger = ledger;
    this.#call = call;
  }

  /** Throws if the rule hasn't brought this player's goods. */
  mustBeHere(method: string, player: number): void {
    if (this.#isAbsent(player)) throw this.#fault(method, player);
  }

  /** Records and returns a refusal. Throws instead if the goods in the player's own shard might have been enough. */
  refuse<Reason extends string>(method: string, reason: Reason, player: number, gold: number = 0): Reason {
    if (MISSING.includes(reason)) this.mustBeHere(method, player);
    const holder = reason === 'not-enough-gold' && this.#isChecked ? this.#ledger.holder(player) : undefined;
    if (holder !== undefined && gold <= this.#ledger.goldOf(holder)) throw this.#fault(method, player);
    return this.#call.refuse(method, reason);
  }

  /** Returns the result of `holdings.of`. Its fields throw if the rule hasn't brought the player's goods. */
  guarded<View extends object>(view: View | undefined, player: number): View | undefined {
    return view !== undefined && this.#isAbsent(player)
      ? unreadable(view, () => this.#fault('holdings.of', player))
      : view;
  }

  get #isChecked(): boolean {
    return this.#call.author !== undefined && isRevised(this.#call.here);
  }

  #isAbsent(player: number): boolean {
    return this.#ledger.others?.isAbsent?.(player) === true && this.#isChecked;
  }

  #fault(method: string, player: number): InvalidInputError {
    return new InvalidInputError(
      `${this.#call.author?.rule} lacks \`spends\`: ${method}() needs goods that player ${player} has in another shard. ` +
        'Name them in `spends`, or fetch them with holdings.bring() in a timer. See docs/reference/shards.md',
    );
  }
}

/** Returns a view whose fields throw. A rule can still test whether there is one. */
export function unreadable<View extends object>(view: View, fault: () => Error): View {
  const get = (): never => {
    throw fault();
  };
  return Object.defineProperties(view, Object.fromEntries(Object.keys(view).map((field) => [field, { get }])));
}
