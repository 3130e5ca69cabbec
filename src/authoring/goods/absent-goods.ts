// Fails a rule that needs goods which stayed in their player's shard.
//
// The methods of `holdings` call it. Without it, the rule would take a rich player for a poor one.
// A rule that only gives, or only moves goods that are set aside, needs no `spends` and passes.
// So does a rule that looks first, and then calls `bring`.
import { InvalidInputError } from '../../base/errors.ts';
import type { Ledger } from '../../world/ledger/ledger.ts';
import type { CallUnderWay } from '../core/capability.ts';
import { ownerIn } from './item-owners.ts';
import type { Bag } from '../../wire/economy/bags.ts';

/** The ledger gives these refusals for goods that it can't see. */
const MISSING: readonly string[] = ['not-enough-gold', 'not-yours', 'not-enough-items'];

export class AbsentGoods {
  readonly #ledger: Ledger;
  readonly #call: CallUnderWay;

  constructor(ledger: Ledger, call: CallUnderWay) {
    this.#ledger = ledger;
    this.#call = call;
  }

  /** The rule reads a player's goods. If they are elsewhere, it fails at its end, unless it calls `bring`. */
  noteRead(method: string, player: number): void {
    if (this.#isAbsent(player)) this.#call.lacksGoods(player, () => this.#fault(method, player));
  }

  /** Returns the owner that a method's further arguments name. The rule reads their goods if an item isn't here. */
  ownerOf(method: string, items: readonly number[], further: readonly unknown[]): number | Bag | undefined {
    const owner = ownerIn(further);
    if (typeof owner !== 'number' || !this.#isAbsent(owner)) return owner;
    if (items.some((id) => this.#ledger.rows.item(id) === undefined)) this.noteRead(method, owner);
    return owner;
  }

  /** Records and returns a refusal. Throws instead if the goods in the player's own shard might have been enough. */
  refuse<Reason extends string>(method: string, reason: Reason, player: number, gold: number = 0): Reason {
    if (MISSING.includes(reason) && this.#isAbsent(player)) throw this.#fault(method, player);
    const holder = reason === 'not-enough-gold' && this.#isChecked ? this.#ledger.holder(player) : undefined;
    if (holder !== undefined && gold <= this.#ledger.goldOf(holder)) throw this.#fault(method, player);
    return this.#call.refuse(method, reason);
  }

  /** Returns the result of `holdings.of`. Only reading one of its fields counts as reading goods. */
  guarded<View extends object>(view: View | undefined, player: number): View | undefined {
    return view !== undefined && this.#isAbsent(player)
      ? watchedView(view, () => this.#call.lacksGoods(player, () => this.#fault('holdings.of', player)))
      : view;
  }

  get #isChecked(): boolean {
    return this.#call.author !== undefined;
  }

  #isAbsent(player: number): boolean {
    return this.#ledger.others?.isAbsent?.(player) === true && this.#isChecked;
  }

  #fault(method: string, player: number): InvalidInputError {
    return new InvalidInputError(
      `${this.#call.author?.rule} lacks \`spends\`: ${method}() needs goods that player ${player} has in another shard. ` +
        'Name them in `spends`, or fetch them with holdings.bring() in a timer. See docs/reference/older-shards.md',
    );
  }
}

/** Returns a view that calls `onRead` before each read of a field. */
export function watchedView<View extends object>(view: View, onRead: () => void): View {
  for (const [field, value] of Object.entries(view)) {
    Object.defineProperty(view, field, {
      get(): unknown {
        onRead();
        return value;
      },
    });
  }
  return view;
}
