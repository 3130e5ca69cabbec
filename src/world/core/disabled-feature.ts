// A disabled feature: it was removed from its log. Its calls do not work, and its state is kept until it is added again.
//
// `running-features.ts` keeps them beside the enabled features. A state in tables is saved by the next checkpoint,
// slice by slice, so that the entry that takes the feature out need not do it. All others are saved at once, as ever.
// Before the feature returns, its state is loaded in the same way.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { atOnce, type Loading, type Slices } from '../../base/slices.ts';
import type { GoodsCount } from '../../wire/economy/held-goods.ts';
import type { FeatureRegistry, FeatureVersion } from './feature-versions.ts';
import type { Feature, NeededStates } from './feature.ts';
import { countHeld, type GoodsRecord, type HeldRows, type HeldTable, loadHeldTable } from '../goods/held-rows.ts';
import { savedWhole } from './hand-written-bytes.ts';

const NAME_MAX = 64;
const CODE_MAX = 64;

export class DisabledFeature {
  readonly featureVersion: FeatureVersion;
  #bytes: Uint8Array | undefined;
  /** Until it is saved. */
  #saving: Slices | undefined;
  /** Since it was loaded, in a box: any value may be a state. */
  #loaded: { readonly state: unknown } | undefined;

  #held: HeldRows | undefined;
  #heldCount: GoodsCount | undefined;

  constructor(featureVersion: FeatureVersion, state: Uint8Array | Slices, held?: HeldRows) {
    this.#held = held;
    this.featureVersion = { ...featureVersion, isAsleep: true };
    if (state instanceof Uint8Array) this.#bytes = state;
    else this.#saving = state;
  }

  static of({
    feature,
    featureVersion,
    state,
  }: {
    readonly feature: Feature;
    readonly featureVersion: FeatureVersion;
    readonly state: unknown;
  }): DisabledFeature {
    if (feature.tables !== undefined && feature.slices !== undefined) {
      const [rows, undoLog] = [feature.goods?.rowsOf(state), feature.undoLog?.(state)];
      return new DisabledFeature(featureVersion, feature.slices(state), rows && undoLog && { rows, undoLog });
    }
    return new DisabledFeature(featureVersion, savedWhole({ feature, state }));
  }

  static read(reader: ByteReader): DisabledFeature {
    const featureVersion = {
      name: reader.text(NAME_MAX),
      version: reader.varint(),
      code: reader.text(CODE_MAX),
      isAsleep: true,
    };
    return new DisabledFeature(featureVersion, reader.bytes());
  }

  /** What decided it; `undefined` if that isn't kept here. */
  codeIn({ find }: Pick<FeatureRegistry, 'find'>): Feature | undefined {
    return find({ ...this.featureVersion, isAsleep: false });
  }

  /** Loads its state by the code that it had, slice by slice, so that `wake` need not. */
  *load(code: Feature, needed: NeededStates): Loading<unknown> {
    for (const saving = this.slices(); saving.next().done !== true;) yield undefined;
    if (this.#loaded !== undefined) return this.#loaded.state;
    const reader = new ByteReader(this.bytes);
    const state = yield* code.load(reader, needed);
    reader.end();
    this.#loaded = { state };
    return state;
  }

  /** Its state. The caller may change it: nobody else gets the same. */
  wake(code: Feature, needed: NeededStates): unknown {
    const state = atOnce(this.load(code, needed));
    this.#loaded = undefined;
    return state;
  }

  /** Returns its state for reading. The state stays loaded. */
  opened(code: Feature, needed: NeededStates): unknown {
    return this.#loaded === undefined ? atOnce(this.load(code, needed)) : this.#loaded.state;
  }

  /** Returns this feature with changed rows. Only a checkpoint that is under way may use this object afterwards. */
  edited(code: Feature, needed: NeededStates, change: (state: unknown) => void): DisabledFeature {
    const state = this.opened(code, needed);
    // The first slice freezes the rows for that checkpoint.
    this.slices().next();
    change(state);
    const next = DisabledFeature.of({ feature: code, featureVersion: this.featureVersion, state });
    next.#loaded = { state };
    return next;
  }

  /** Returns the goods that it has set aside. Ask only if its code has `goods`. */
  get held(): HeldTable {
    return this.#heldRows.rows;
  }

  get #heldRows(): HeldRows {
    return (this.#held ??= loadHeldTable(this.featureVersion.name, this.bytes));
  }

  /**
   * Returns this feature with a changed record and no other row. `change` returns the goods that it has taken off the record.
   * Only a checkpoint that is under way may use this object afterwards.
   */
  released(goods: GoodsRecord, change: (rows: HeldTable) => GoodsCount): DisabledFeature {
    const [held, before] = [this.#heldRows, this.heldCount];
    // The first slice freezes the rows for that checkpoint.
    this.slices().next();
    const gone = change(held.rows);
    held.undoLog.commit();
    const next = new DisabledFeature(this.featureVersion, goods.saveAlone(held.rows), held);
    // A sum that has reached its limit must be counted again.
    if (before.gold < Number.MAX_SAFE_INTEGER)
      next.#heldCount = { gold: before.gold - gone.gold, items: before.items - gone.items };
    return next;
  }

  get heldCount(): GoodsCount {
    return (this.#heldCount ??= countHeld(this.held));
  }

  /** Its state, as it was saved or is now. */
  get bytes(): Uint8Array {
    atOnce(this.slices());
    return this.#bytes as Uint8Array;
  }

  /** As it stands in a saved log. */
  *slices(): Slices {
    // A checkpoint and whoever asks for the bytes meanwhile take turns with the same work.
    while (this.#saving !== undefined) {
      const step = this.#saving.next();
      if (step.done === true) {
        this.#bytes = joined(step.value);
        this.#saving = undefined;
      } else yield undefined;
    }
    const bytes = this.#bytes as Uint8Array;
    const { name, version, code } = this.featureVersion;
    return [new ByteWriter().text(name).varint(version).text(code).varint(bytes.length).finish(), bytes];
  }
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}
